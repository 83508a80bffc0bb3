package invite

import (
	"cmp"
	"crypto/rand"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/netip"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/util/writefile"
)

const (
	storeVersion = 1

	// The files of an invitation are named by its ID and these extensions.
	recordFile = ".json"
	grantFile  = ".grant"
	endFile    = ".end"
	// returnFile is empty. It marks an invitation that was issued after its region's removal, until the region is back.
	returnFile = ".return"

	// recentFor is how long the port stays open after an invitation has ended, so that its token is told why it fails.
	recentFor = time.Hour
	// listedFor is how long an ended invitation is kept.
	listedFor = 7 * 24 * time.Hour
)

// A State tells whether an invitation can be redeemed.
type State string

const (
	Open    State = "open"
	Used    State = "used"
	Revoked State = "revoked"
	Expired State = "expired"
)

// An Invitation lets one node join one region. It holds no secret.
type Invitation struct {
	ID      string         `json:"id"`
	Region  region.Name    `json:"region"`
	State   State          `json:"state"`
	Created time.Time      `json:"created"`
	Expires time.Time      `json:"expires"`
	Port    uint16         `json:"port"`            // on which the node listens for it
	Ended   time.Time      `json:"ended,omitzero"`  // zero while it is open
	Node    string         `json:"node,omitempty"`  // the node that used it
	Gossip  netip.AddrPort `json:"gossip,omitzero"` // that node's address

	RegionRemoved bool `json:"region_removed,omitempty"` // that is why it was revoked
}

// needsPort reports whether the node must listen for the invitation's token.
func (i Invitation) needsPort(now time.Time) bool {
	return i.State == Open || now.Sub(i.Ended) < recentFor
}

// mayReopen reports whether the admission of the invitation's newcomer may still fail.
func (i Invitation) mayReopen(now time.Time) bool {
	return i.State == Used && now.Sub(i.Ended) < requestTime
}

// refusal returns nil if the invitation is open.
func (i Invitation) refusal() error {
	const remedy = "run edge invite again for a new one"
	at := i.Ended.UTC().Format(time.RFC3339)

	switch {
	case i.State == Open:
		return nil
	case i.RegionRemoved:
		return fmt.Errorf("the token was revoked at %s, because region %s was removed; %s", at, i.Region, remedy)
	case i.State == Used:
		return fmt.Errorf("the token was already used by node %s at %s; %s", i.Node, at, remedy)
	case i.State == Expired:
		return fmt.Errorf("the token expired at %s; %s", at, remedy)
	default:
		return fmt.Errorf("the token was revoked at %s; %s", at, remedy)
	}
}

// A record is the saved form of a new invitation.
type record struct {
	Version int `json:"version"`
	Invitation
	SecretHash []byte `json:"secret_sha256"`

	claimHash []byte // of the ending
}

// An ending records that an invitation was used or revoked.
type ending struct {
	Version int            `json:"version"`
	State   State          `json:"state"`
	Time    time.Time      `json:"time"`
	Node    string         `json:"node,omitempty"`
	Gossip  netip.AddrPort `json:"gossip,omitzero"`

	ClaimHash     []byte `json:"claim_sha256,omitempty"`
	RegionRemoved bool   `json:"region_removed,omitempty"`
}

// parseEnding takes damaged data for a revocation, because it must not open the invitation again.
func parseEnding(data []byte) (e ending) {
	if json.Unmarshal(data, &e) != nil || e.State != Used {
		e.State = Revoked
	}
	return e
}

var (
	errUnknown = errors.New("this node has no such invitation")
	errSecret  = errors.New("the token was altered: its secret is not that of the invitation; " +
		"copy it again from the output of edge invite")
)

var idText = regexp.MustCompile(`^[0-9a-f]{8}$`)

// ValidID reports whether id has the form of an invitation's ID.
func ValidID(id string) bool { return idText.MatchString(id) }

// A store keeps invitations in a folder, and nothing in memory. Two processes share the folder during a handover. Only
// one of them can create an invitation's end file, so a token works once.
type store struct{ dir string }

func (s store) path(id, extension string) string { return filepath.Join(s.dir, id+extension) }

// add saves an open invitation under a new ID. The result lacks the address and the pin.
func (s store) add(i Invitation, grant []byte, returns bool) (Token, error) {
	var id [idBytes]byte
	rand.Read(id[:])
	t := Token{ID: hex.EncodeToString(id[:]), Expires: i.Expires}
	rand.Read(t.Secret[:])

	if returns {
		if err := writefile.Replace(s.path(t.ID, returnFile), nil, 0o600); err != nil {
			return Token{}, err
		}
	}

	i.ID, i.State = t.ID, Open
	hash := sha256.Sum256(t.Secret[:])
	if err := s.create(i.ID, recordFile, record{Version: storeVersion, Invitation: i, SecretHash: hash[:]}); err != nil {
		return Token{}, err
	}
	if len(grant) == 0 {
		return t, nil
	}

	if err := writefile.Replace(s.path(i.ID, grantFile), grant, 0o600); err != nil {
		os.Remove(s.path(i.ID, recordFile))
		return Token{}, err
	}
	return t, nil
}

func (s store) create(id, extension string, v any) error {
	data, err := json.Marshal(v)
	if err != nil {
		return err
	}
	return writefile.Create(s.path(id, extension), append(data, '\n'), 0o600)
}

// read returns an invitation with its state at the given time.
func (s store) read(id string, now time.Time) (record, error) {
	if !ValidID(id) {
		return record{}, errUnknown
	}

	path := s.path(id, recordFile)
	data, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return record{}, errUnknown
	} else if err != nil {
		return record{}, err
	}

	var r record
	if json.Unmarshal(data, &r) != nil || r.Version != storeVersion || r.ID != id {
		return record{}, fmt.Errorf("%s is damaged or comes from a newer version; remove it", path)
	}

	data, err = os.ReadFile(s.path(id, endFile))
	switch {
	case err == nil:
		e := parseEnding(data)
		r.State = e.State
		r.Ended = cmp.Or(e.Time, r.Expires)
		r.Node = e.Node
		r.Gossip = e.Gossip
		r.claimHash, r.RegionRemoved = e.ClaimHash, e.RegionRemoved
	case !errors.Is(err, fs.ErrNotExist):
		return record{}, err
	case !now.Before(r.Expires):
		r.State, r.Ended = Expired, r.Expires
	}
	return r, nil
}

// authenticate returns the invitation of a token. Only the right secret learns why an invitation has ended.
func (s store) authenticate(id string, secret []byte, now time.Time) (record, error) {
	r, err := s.read(id, now)
	if err != nil {
		return record{}, err
	}

	hash := sha256.Sum256(secret)
	if subtle.ConstantTimeCompare(hash[:], r.SecretHash) != 1 {
		return record{}, errSecret
	}
	return r, nil
}

// grant returns nil if the invitation has none.
func (s store) grant(id string) ([]byte, error) {
	data, err := os.ReadFile(s.path(id, grantFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return data, err
}

// end saves the end of an invitation. If it has ended before, the error says how.
func (s store) end(id string, e ending) error {
	e.Version = storeVersion
	err := s.create(id, endFile, e)
	if !errors.Is(err, fs.ErrExist) {
		return err
	}

	r, readErr := s.read(id, e.Time)
	return cmp.Or(readErr, r.refusal(), err)
}

// reopen undoes end.
func (s store) reopen(id string) error { return os.Remove(s.path(id, endFile)) }

// dropGrant deletes the one-time key of an invitation that has ended.
func (s store) dropGrant(id string) { os.Remove(s.path(id, grantFile)) }

// list returns the readable invitations, newest first. The error names the others.
func (s store) list(now time.Time) ([]Invitation, error) {
	entries, err := os.ReadDir(s.dir)
	if errors.Is(err, fs.ErrNotExist) {
		err = nil
	}

	all := []Invitation{}
	for _, e := range entries {
		id, isRecord := strings.CutSuffix(e.Name(), recordFile)
		if !isRecord {
			continue
		}

		r, readErr := s.read(id, now)
		if readErr == nil {
			all = append(all, r.Invitation)
		} else if !errors.Is(readErr, errUnknown) {
			err = errors.Join(err, readErr)
		}
	}

	slices.SortStableFunc(all, func(a, b Invitation) int { return b.Created.Compare(a.Created) })
	return all, err
}

// prune deletes what an ended invitation no longer needs. It is tried again later, so it ignores errors.
func (s store) prune(i Invitation, now time.Time) {
	if i.State == Open || i.mayReopen(now) {
		return
	}

	s.dropGrant(i.ID)
	os.Remove(s.path(i.ID, returnFile))
	if now.Sub(i.Ended) > listedFor && os.Remove(s.path(i.ID, recordFile)) == nil {
		os.Remove(s.path(i.ID, endFile))
	}
}
