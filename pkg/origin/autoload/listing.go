package autoload

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"mirrornet/pkg/transport/sitefetch"
	"mirrornet/pkg/util/redact"
	"mirrornet/pkg/util/writefile"
)

// DefaultSite has Ensembl's dumps.
const DefaultSite = "https://ftp.ensembl.org/pub/"

var divisionsSite = &url.URL{Scheme: "https", Host: "ftp.ebi.ac.uk", Path: "/ensemblgenomes/pub/"}

var divisions = []string{"plants", "metazoa", "fungi", "protists"}

const (
	genomesLag     = 53 // of the divisions' release numbers
	listingVersion = 1
	briefAttempts  = 3 // of a request that does not wait for its site
)

// address returns the folder of an edition on its site. Another site than the default stands for all of Ensembl's.
func (e Edition) address(from *url.URL) *url.URL {
	part, release := "", e.Release

	switch {
	case e.Division != "":
		part, release = e.Division, release-genomesLag
		if from.String() == DefaultSite {
			from = divisionsSite
		}
	case e.GRCh37:
		part = "grch37"
	}
	return from.JoinPath(part, fmt.Sprintf("release-%d/", release))
}

// listing is the stored list of an edition's species. A release does not change, so the list never expires.
// The cache keeps the lists in .species/. Delete that folder if a copy of the site has grown.
type listing struct {
	Version int      `json:"version"`
	Site    string   `json:"site"`
	Species []string `json:"species"` // empty if the site lacks the division; each run then asks again
}

type listingKey struct {
	Edition
	waits bool // a site that refuses is waited for
}

// Species returns the production names of an edition's genomes. The summary tells of a failure. A folder that has data
// can answer without the list, so it does not wait for the site.
func (r *Run) Species(e Edition, hasData bool) ([]string, error) {
	species, err := r.listOnce(listingKey{Edition: e, waits: !hasData})
	if err != nil {
		r.note(err.Error())
	}
	return species, err
}

func (r *Run) listOnce(key listingKey) ([]string, error) {
	r.mu.Lock()
	if r.listings[key] == nil {
		r.listings[key] = sync.OnceValues(func() ([]string, error) { return r.list(key.Edition, key.waits) })
	}
	list := r.listings[key]
	r.mu.Unlock()

	return list()
}

func (r *Run) list(e Edition, waits bool) ([]string, error) {
	at := e.address(r.From).JoinPath("mysql/")
	address := redact.URL(at.String())

	stored, isStored := r.storedListing(e)
	if stored.Site == address && len(stored.Species) > 0 {
		return stored.Species, nil
	}

	// A stored list stands in for a site that fails, so one attempt is enough.
	client := &sitefetch.Client{HTTP: &http.Client{Transport: r.Transport}, Tries: 1}
	if !isStored {
		client.Tries = briefAttempts
	}

	shown := &progress{run: r, patience: r.patienceWith(e)}
	if !isStored && waits {
		client.Patience = shown.patience
		client.Retrying = func(_ string, err error, _ time.Duration) { shown.show(state{Retrying: err.Error()}, time.Now()) }
	}

	species, err := ListSpecies(r.ctx, client, at)
	if err == nil {
		shown.patience.NoteSent(at.Host)
		r.storeListing(e, listing{listingVersion, address, species})
		return species, nil
	}
	if len(stored.Species) > 0 {
		return stored.Species, nil
	}

	// The search for a species that no site has passes through all divisions, and must end alike while a site fails.
	if isStored && (sitefetch.StatusOf(err) == 0 || errors.Is(err, sitefetch.ErrMayPass)) {
		err = fmt.Errorf("%s: %w", stored.Site, &sitefetch.StatusError{Code: http.StatusNotFound})
	} else if e.Division != "" && sitefetch.StatusOf(err) == http.StatusNotFound {
		r.storeListing(e, listing{Version: listingVersion, Site: address})
	}

	if r.ctx.Err() != nil {
		return nil, fmt.Errorf("%s. %s", interruptedWait(cmp.Or(shown.last.Retrying, address)), siteRemedy)
	}
	if errors.Is(err, sitefetch.ErrMayPass) {
		return nil, fmt.Errorf("the species of %s cannot be listed: %s. %s", e, withoutAdvice(err.Error()), siteRemedy)
	}
	return nil, fmt.Errorf("the species of %s cannot be listed: %w. %s", e, err, lastingRemedy)
}

// listingPaths returns the place of the list that a cache's users share, and that of a user who may not write there.
func (r *Run) listingPaths(e Edition) (common, own string) {
	dir, name := filepath.Join(r.Cache, ".species"), e.Name()+".json"
	return filepath.Join(dir, name), filepath.Join(fmt.Sprintf("%s-%d", dir, os.Geteuid()), name)
}

// storedListing reports false for a list that cannot be read, which is then fetched again.
func (r *Run) storedListing(e Edition) (stored listing, isStored bool) {
	common, own := r.listingPaths(e)

	text, err := os.ReadFile(own)
	if err != nil {
		text, _ = os.ReadFile(common)
	}

	if json.Unmarshal(text, &stored) != nil || stored.Version != listingVersion {
		return listing{}, false
	}
	return stored, true
}

func (r *Run) storeListing(e Edition, l listing) {
	common, own := r.listingPaths(e)
	text, _ := json.Marshal(l) // it has only strings and a number

	store := func(path string) error {
		if err := os.MkdirAll(filepath.Dir(path), 0o777); err != nil {
			return err
		}
		return writefile.Replace(path, text, 0o644)
	}

	err := store(common)
	if err == nil {
		_ = os.Remove(own) // it would hide the new list
	}

	// The common folder has the umask of the first user, whose run may even have failed.
	if errors.Is(err, fs.ErrPermission) {
		err = store(own)
	}
	if err != nil {
		r.note(fmt.Sprintf("the list of species is not stored, so the next run needs the site: %v. %s", err,
			cacheRemedy))
	}
}

// patienceWith returns the one count of the run's wait for an edition's site.
func (r *Run) patienceWith(e Edition) *sitefetch.Patience {
	patience, _ := r.sites.LoadOrStore(e.address(r.From).Host, new(sitefetch.Patience))
	return patience.(*sitefetch.Patience)
}

var coreDatabase = regexp.MustCompile(`^([a-z0-9_]+)_core(_\d+){1,2}_\w+$`)

// ListSpecies returns the production names of the loadable genomes in a release's folder mysql/.
func ListSpecies(ctx context.Context, client *sitefetch.Client, at *url.URL) (species []string, err error) {
	names, _, err := client.List(ctx, at)
	if err != nil {
		return nil, err
	}

	for _, name := range names.Folders {
		parts := coreDatabase.FindStringSubmatch(name)
		if parts != nil && !strings.HasSuffix(parts[1], "_collection") {
			species = append(species, parts[1])
		}
	}

	if len(species) == 0 {
		return nil, fmt.Errorf("%s has no core database", at)
	}
	return slices.Compact(species), nil
}

// editionWith finds the site of a species. The REST API has the divisions' species too, and a division's orthologues
// include species of other sites. waits tells whether a site that refuses is waited for.
func (r *Run) editionWith(species string, first Edition, waits bool) (found Edition, isListed bool, err error) {
	editions := []Edition{first}
	if !first.GRCh37 {
		for _, division := range slices.Concat([]string{""}, divisions) {
			editions = append(editions, Edition{Release: first.Release, Division: division})
		}
	}

	for _, e := range editions {
		list, err := r.listOnce(listingKey{Edition: e, waits: waits})
		isUnpublished := e != first && sitefetch.StatusOf(err) == http.StatusNotFound

		if err != nil && !isUnpublished {
			return e, false, err
		}
		if slices.Contains(list, species) {
			return e, true, nil
		}
	}
	return first, false, nil
}
