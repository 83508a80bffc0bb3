package revision

import (
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"mirrornet/pkg/protocol/region"
)

// maxJoinFile limits the file of a joining region, like an announcement.
const maxJoinFile = 16 << 10

// A Grant lets its holder add one region to the network. It is a secret: whoever steals it from the inviting node
// could add the region first. It becomes useless once a revision has settled it, or the operator's key is replaced.
type Grant struct {
	// Certificate is signed with the operator's key. It names the region and the public half of Key.
	Certificate Signed             `json:"certificate"`
	Key         ed25519.PrivateKey `json:"key"`
}

type certificate struct {
	header
	Region region.Name       `json:"region"`
	Key    ed25519.PublicKey `json:"key"`
	Time   time.Time         `json:"time"`
}

type joinContent struct {
	header
	Certificate Signed `json:"certificate"`
	File        string `json:"file"`
}

// join is a verified join record.
type join struct {
	grant   string // identifies the certificate
	granted time.Time
	region  region.Region
	file    string
}

// NewGrant returns a grant for one region. network is the gossip label.
func NewGrant(operator ed25519.PrivateKey, network string, name region.Name, now time.Time) (Grant, error) {
	public, private, err := ed25519.GenerateKey(nil)
	if err != nil {
		return Grant{}, err
	}

	signed, err := sign(operator, certificate{header{format, grantKind, network}, name, public, now.UTC()})
	return Grant{signed, private}, err
}

// CheckGrant returns an error unless the grant is valid for the region.
func (t Trust) CheckGrant(g Grant, name region.Name) error {
	var c certificate
	_, err := verify(t, g.Certificate, grantKind, &c)
	if errors.Is(err, errSignature) {
		return errors.New("its signature is by a key that has been replaced, or that this node never trusted; " +
			"run edge invite again with the network's " + PrivateKeyFile)
	}
	if err != nil {
		return err
	}

	switch {
	case c.Region != name:
		return fmt.Errorf("the grant is for the region %s, not %s", c.Region, name)
	case len(g.Key) != ed25519.PrivateKeySize || !PublicKey(g.Key).Equal(c.Key):
		return errors.New("the grant's key does not match its certificate")
	}
	return nil
}

// signJoin returns the join record for a region's file.
func (t Trust) signJoin(g Grant, file []byte) (Record, error) {
	if len(g.Key) != ed25519.PrivateKeySize {
		return Record{}, errors.New("the grant has no key")
	}

	var c certificate
	if _, err := verify(t, g.Certificate, grantKind, &c); err != nil {
		return Record{}, err
	}

	_, text, err := parseJoining(c.Region, file)
	if err != nil {
		return Record{}, err
	}

	signed, err := sign(g.Key, joinContent{header{format, joinKind, t.Network}, g.Certificate, text})
	if err != nil {
		return Record{}, err
	}
	return t.openJoin(signed)
}

func (t Trust) openJoin(s Signed) (Record, error) {
	var content joinContent
	if err := json.Unmarshal(s.Content, &content); err != nil {
		return Record{}, fmt.Errorf("the record is damaged: %w", err)
	}

	var c certificate
	operator, err := verify(t, content.Certificate, grantKind, &c)
	if err != nil {
		return Record{}, err
	}
	if _, err := verify(Trust{t.Network, Keys{c.Key}}, s, joinKind, &content); err != nil {
		return Record{}, err
	}

	r, text, err := parseJoining(c.Region, []byte(content.File))
	if err != nil {
		return Record{}, err
	}

	j := &join{grant: content.Certificate.hash()[:16], granted: c.Time, region: r, file: text}
	return Record{ID: ID("join-" + s.hash()[:32]), Signed: s, Signer: operator, join: j}, nil
}

// parseJoining parses the file of a joining region. Rules that take clients from other regions are the operator's.
// So are replicas: the returned text lacks them, so that no export or later revision takes them over.
func parseJoining(name region.Name, file []byte) (_ region.Region, text string, _ error) {
	if len(file) > maxJoinFile {
		return region.Region{}, "", fmt.Errorf("the file of region %s has more than %d bytes", name, maxJoinFile)
	}

	r, err := region.ParseRegion(name, FileName(name), file)
	if err != nil {
		return region.Region{}, "", err
	}

	rules := len(r.Serves.Continents) + len(r.Serves.Countries) + len(r.Serves.Networks) + len(r.Serves.ASNs)
	if rules > 0 || r.Parent != "" {
		return region.Region{}, "", errors.New("a joining region cannot set serves or parent; " +
			"add them afterwards with edge regions apply")
	}

	if region.HasReplicasKey(file) {
		r = r.WithoutReplicas()
		return r, r.Text(), nil
	}
	return r, string(file), nil
}
