package ctl

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"strings"

	"aead.dev/minisign"

	"mirrornet/pkg/edge/admin/adminapi"
	"mirrornet/pkg/edge/ctl/livecheck"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/manifest"
	"mirrornet/pkg/protocol/published"
	"mirrornet/pkg/util/bytesize"
	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/shellquote"
	"mirrornet/pkg/util/words"
)

// offerPath is where an origin with --offer, and so each of its edges, serves the published files.
const offerPath = "/data/"

// An invitedReplica is a replica that the network's publication can fill.
type invitedReplica struct {
	Species   []string `json:"species"` // production names
	Archives  []string `json:"archives,omitempty"`
	PublicKey string   `json:"public_key"`
	Bytes     int64    `json:"bytes"` // of the uncompressed files
}

// joinFlags returns the flags for edge join, each after a space. r may be nil.
func (r *invitedReplica) joinFlags() string {
	if r == nil {
		return ""
	}
	return " --replica " + shellquote.Word(strings.Join(r.Species, ",")) + archivesFlag(r.Archives) +
		" --public-key " + r.PublicKey
}

func (r *invitedReplica) describe(out io.Writer) {
	fmt.Fprintf(out, "Its replica needs %s of disk, for all databases of these species, including any variation.\n"+
		"The disk tiers of the edges on its way also store the pulled files.\n", bytesize.Text(r.Bytes))
}

// inviteReplica checks the flags against what the node serves. It returns nil if they ask for no replica.
func inviteReplica(cl *client) (*invitedReplica, error) {
	wanted, err := readReplicaFlags(cl.command)
	if wanted == nil {
		return nil, err
	}

	var node livecheck.Node
	if err := cl.status(cl.command, &node); err != nil {
		return nil, err
	}
	if node.Setup == nil {
		return nil, errors.New("the response lacks a node's settings; name a node's admin listener with --admin")
	}

	base := "http://" + adminapi.LocalAddress(node.Setup.HTTP)
	if !cl.onLoopback() {
		base = cmp.Or(node.Setup.Advertise, base)
	}

	ctx, cancel := context.WithTimeout(cl.command.Context(), inviteTimeout)
	defer cancel()
	return wanted.checkAt(ctx, strings.TrimSuffix(base, "/"))
}

// checkAt reads the publication through an edge, as the replica will.
func (r *replicaFlags) checkAt(ctx context.Context, base string) (*invitedReplica, error) {
	var catalogue struct {
		Published *apispec.Published `json:"published"`
	}
	text, err := fetchPublic(ctx, base+apispec.WellKnown)
	if err := cmp.Or(err, json.Unmarshal(text, &catalogue)); err != nil {
		return nil, fmt.Errorf("--replica needs the origin's catalogue: %w; edge check --live tells more", err)
	}

	switch id := published.KeyID(r.key.ID()); {
	case catalogue.Published == nil:
		return nil, errors.New("--replica: the leading origin serves no published data folder, or has unpublished " +
			"changes; origin publish must sign its folder first, which the node notices within seconds")
	case catalogue.Published.Key != id:
		return nil, cli.Usagef("--public-key has the ID %s, but the origin's data is signed by the key %q; "+
			"give the last line that origin publish prints", id, catalogue.Published.Key)
	}

	offered, archives, err := fetchManifest(ctx, base+offerPath, r.key)
	if err != nil {
		return nil, fmt.Errorf("--replica: %w", err)
	}

	invited := &invitedReplica{PublicKey: r.key.String(), Archives: r.archives}
	for _, name := range r.species {
		owner, err := findSpecies(offered, name)
		if err != nil {
			return nil, cli.Usagef("--replica: %w", err)
		}
		if !slices.Contains(invited.Species, owner) {
			invited.Species = append(invited.Species, owner)
		}
	}

	// An archive shares most files with the next release.
	files := replicaFiles(offered, invited.Species)
	for _, name := range archives.Select(r.archives).Names() {
		archived, _, err := fetchManifest(ctx, base+offerPath+manifest.ArchivePath(name), r.key)
		if err != nil {
			return nil, fmt.Errorf("--archives: the leading origin does not offer %s, which its publication lists; "+
				"origin publish tells more", name)
		}
		maps.Copy(files, replicaFiles(archived, invited.Species))
	}

	for _, size := range files {
		invited.Bytes += size
	}
	return invited, nil
}

// fetchManifest returns the published manifest and the list of archives, if key has signed them.
func fetchManifest(
	ctx context.Context, offer string, key minisign.PublicKey,
) (*manifest.Manifest, published.Archives, error) {
	// Edges store the 404 of an origin without --offer. It must meet neither the next try nor the replica.
	signature, err := fetchPublic(ctx, offer+manifest.SignatureName+"?attempt="+rand.Text())
	if errors.Is(err, errNotServed) {
		return nil, nil, errors.New("the leading origin does not offer its files; start it with --offer, " +
			"which makes the data public: anyone who reaches an edge can download it")
	} else if err != nil {
		return nil, nil, err
	}

	path := manifest.Name
	for field := range strings.FieldsSeq(string(signature)) {
		if named := strings.TrimPrefix(field, "file:"); manifest.IsPublishedPath(named) {
			path = named
		}
	}

	text, err := fetchPublic(ctx, offer+path)
	if err != nil {
		return nil, nil, err
	}
	if !minisign.Verify(key, text, signature) {
		return nil, nil, errors.New("--public-key has not signed the offered files; check the key, or publish again")
	}

	m, err := manifest.Decode(text)
	return m, published.ArchivesIn(string(signature)), err
}

var errNotServed = errors.New("not found")

// fetchPublic gets a file from a node's public listener, without a proxy.
func fetchPublic(ctx context.Context, url string) ([]byte, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return nil, err
	}
	request.Header.Set("User-Agent", "mirrornet-check") // no block matches it

	response, err := (&http.Client{Transport: &http.Transport{DisableKeepAlives: true}}).Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()

	switch response.StatusCode {
	case http.StatusOK:
		return io.ReadAll(io.LimitReader(response.Body, manifest.MaxBytes))
	case http.StatusNotFound:
		return nil, fmt.Errorf("%s: %w", url, errNotServed)
	}
	return nil, fmt.Errorf("%s: status %d", url, response.StatusCode)
}

// findSpecies returns the production name for a name or an alias.
func findSpecies(m *manifest.Manifest, name string) (string, error) {
	const mostListed = 8
	isName := func(other string) bool { return strings.EqualFold(strings.ReplaceAll(other, " ", "_"), name) }

	for _, key := range []string{"", "species.alias", "species.common_name", "species.display_name"} {
		var found []string
		for _, d := range m.Databases {
			named := isName(d.Owner) || slices.ContainsFunc(d.Meta[key], isName)
			if named && !slices.Contains(found, d.Owner) {
				found = append(found, d.Owner)
			}
		}

		if len(found) == 1 {
			return found[0], nil
		} else if len(found) > 1 {
			return "", fmt.Errorf("%q names several species; write one of %s", name, strings.Join(found, ", "))
		}
	}

	var all []string
	for _, d := range m.Databases {
		if d.Kind == "core" {
			all = append(all, d.Owner)
		}
	}
	return "", fmt.Errorf("the origin has no species %q; it has %s: %s%s", name,
		words.Count(len(all), "species", "species"), strings.Join(all[:min(len(all), mostListed)], ", "),
		textIf(len(all) > mostListed, " …"))
}

// replicaFiles returns the size of each file that a replica of some species gets, by its path.
func replicaFiles(m *manifest.Manifest, species []string) map[string]int64 {
	held := m.Clone()
	held.Databases = slices.DeleteFunc(held.Databases, func(d manifest.Database) bool {
		return !slices.Contains(species, d.Owner) && !slices.Contains(published.SharedKinds, d.Kind)
	})

	sizes := map[string]int64{}
	for _, f := range held.FilesAndCopies() {
		sizes[f.Path] = f.Size
	}
	return sizes
}
