package revision

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"mirrornet/pkg/protocol/problem"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/rollout"
)

// Config configures [Open]. All fields but KeyError, State and Network are required.
type Config struct {
	Self  rollout.Peer
	Trust Trust // with the keys of the key file
	// KeyError tells why the key file cannot be read. The saved keys then apply.
	KeyError error
	State    string // the node's state folder; if empty, records are kept in memory

	// Folder supplies the files in Dir, which apply until the first revision.
	Folder interface{ Map() *region.Map }
	Dir    string

	Network Network // nil for a node without gossip
	// Accept is that of [Node]. It must not call the Store's methods.
	Accept func(region.Defaults) error
	// Remarks tells the operator what the node has not taken from the defaults in force, or returns "".
	Remarks func() string
	// Frozen returns an error while the node cannot accept records.
	Frozen func() error
	// OnChange is called after the records or the Map may have changed. Calls do not overlap.
	OnChange func()
	Logger   *slog.Logger
}

// A Store holds a node's records and the Map that follows from them. Its methods are safe for concurrent use.
type Store struct {
	config  Config
	folder  folder
	view    atomic.Pointer[view]
	notice  chan struct{} // capacity 1: wakes Run
	refused atomic.Uint64

	unsaved  atomic.Pointer[error]  // nil if all records are saved
	baseline atomic.Pointer[string] // see baselineFile

	mu    sync.Mutex // serializes changes; guards keys and saved
	keys  keyring
	saved map[ID]bool
}

// Open loads the saved keys and records. It logs the records that are invalid, and the node fetches them again.
func Open(c Config) *Store {
	r := &Store{config: c, folder: folderIn(c.State), notice: make(chan struct{}, 1), saved: map[ID]bool{}}
	r.baseline.Store(new(r.folder.baseline()))

	var history History
	r.keys, history = openKeyring(c.State, c.Trust, c.KeyError)
	r.noteLoaded()

	r.view.Store(r.newView(r.keys.state.authority(c.Trust.Network), history))

	// The node has refused the revision until now, so the folder was not edited in vain.
	if r.Applied() != "" && *r.baseline.Load() == "" {
		r.baseline.Store(new(c.Folder.Map().Revision()))
		r.folder.saveBaseline(*r.baseline.Load())
	}

	r.saveKeys()
	r.keys.removeChosen()
	r.logKeyWarnings()
	return r
}

// newView also notes which records must outlast their key. The caller holds st.mu.
func (st *Store) newView(a authority, history History) *view {
	st.keys.state.Kept = keptOf(history, a.trust.Keys)

	v := newView(a, history, st.config.Folder.Map(), Node{region.Name(st.config.Self.Region), st.config.Accept})
	v.keyProblems = st.keys.problems(a, history)
	return v
}

// Map returns the regions in force, without those that other nodes only announce.
func (st *Store) Map() *region.Map { return st.view.Load().m }

// Files returns the files of Map.
func (st *Store) Files() Files { return st.view.Load().files(st.config.Dir) }

// Applied returns the revision in force. It is empty while the regions folder applies.
func (st *Store) Applied() ID { return st.view.Load().applied.ID }

// Trust returns the network's name and the operator's public keys.
func (st *Store) Trust() Trust { return st.view.Load().trust }

// Removed reports whether the operator has removed a region.
func (st *Store) Removed(name region.Name) bool { return st.view.Load().removed(name) }

// Refused returns the number of records that failed verification.
func (st *Store) Refused() uint64 { return st.refused.Load() }

// Find returns a record.
func (st *Store) Find(id ID) (Signed, bool) {
	record, ok := st.view.Load().history.find(id)
	return record.Signed, ok
}

// Refresh takes a change of the regions folder, or of what the node accepts, into account.
func (st *Store) Refresh() {
	st.mu.Lock()
	defer st.mu.Unlock()

	v := st.view.Load()
	st.publish(v.authority, v.history)
}

// add verifies, adds and saves records. It returns the first error, but adds the valid ones. The caller holds st.mu.
func (st *Store) add(list []Signed) error {
	before := st.view.Load()
	err := st.addUnsaved(list)

	if v := st.view.Load(); v != before {
		st.save(v.history)
	}
	return err
}

// addUnsaved is add for the issuer of the records, which saves them while it sends them. The caller holds st.mu.
func (st *Store) addUnsaved(list []Signed) (first error) {
	v := st.view.Load()

	var records []Record
	for _, signed := range list {
		record, err := v.verifier().Open(signed)
		if err == nil {
			records = append(records, record)
			continue
		}

		st.refused.Add(1)
		first = cmp.Or(first, err)
	}

	history := v.history.With(records...)
	if history.digest() != v.history.digest() {
		st.putInForce(v.authority, history)
	}
	return first
}

// publish puts a history in force, and then saves it, so that a slow disk does not delay the routing. The caller holds
// st.mu. A receipt therefore still waits for the disk.
func (st *Store) publish(a authority, history History) {
	st.putInForce(a, history)
	st.save(history)
}

// putInForce makes the node route by a history. The caller holds st.mu.
func (st *Store) putInForce(a authority, history History) {
	v := st.newView(a, history)
	old := st.view.Swap(v)
	st.config.OnChange()
	st.Notice()

	if v.applied.ID != "" && v.applied.ID != old.applied.ID {
		st.config.Logger.Info("revision applied", "id", v.applied.ID, "was", old.applied.ID,
			"author", v.applied.Revision.Author, "message", v.applied.Revision.Message)

		st.baseline.Store(new(v.folder.Revision()))
	}
	if !v.trust.Keys.Same(old.trust.Keys) {
		st.config.Logger.Info("operator's keys changed", "keys", v.trust.Keys.String(), "were", old.trust.Keys.String())
	}
	if !maps.Equal(v.joined, old.joined) {
		st.config.Logger.Info("joined regions changed", "regions", v.joined.Regions())
	}
}

// saveKeys reports whether the state folder holds the keys. The caller holds st.mu.
func (st *Store) saveKeys() bool {
	err := st.keys.save()
	if err != nil {
		st.unsaved.Store(&err)
	}
	return err == nil
}

// save makes the folder hold the keys and the history. The keys come first, because they verify the records after a
// restart. The caller holds st.mu.
func (st *Store) save(history History) {
	keysSaved := st.saveKeys()

	for _, record := range history.records() {
		if st.saved[record.ID] {
			continue
		}

		if err := st.folder.save(record); err != nil {
			st.unsaved.Store(&err)
			return
		}
		st.saved[record.ID] = true
	}
	if keysSaved {
		st.unsaved.Store(nil)
	}
	st.folder.saveBaseline(*st.baseline.Load())

	kept := history.ids()
	for id := range st.saved {
		if !slices.Contains(kept, id) {
			st.folder.remove(id)
			delete(st.saved, id)
		}
	}
}

// saveCurrent saves what is in force.
func (st *Store) saveCurrent() {
	st.mu.Lock()
	defer st.mu.Unlock()

	st.save(st.view.Load().history)
}

// Problems returns the conditions that need an operator's attention.
func (st *Store) Problems() (list []problem.Problem) {
	v := st.view.Load()
	list = slices.Clone(v.keyProblems)

	if v.unusable != nil {
		list = append(list, problem.New(problem.RevisionRefused, "", "%s", oneLine(v.unusable)))
	}
	if err := st.unsaved.Load(); err != nil {
		list = append(list, problem.New(problem.StateUnsaved, "revisions",
			"state: cannot save a revision or the operator's keys, so a restart may undo a change: %s", oneLine(*err)))
	}
	if v.removed(region.Name(st.config.Self.Region)) {
		list = append(list, problem.New(problem.RegionRemoved, "", "region %s was removed from the network",
			st.config.Self.Region).
			Advise("run %s, or stop this node", problem.Command("edge members leave")))
	}

	edited := v.folder.Revision() != *st.baseline.Load() && v.folder.Revision() != v.m.Revision()
	if v.applied.ID != "" && edited {
		list = append(list, problem.New(problem.RegionFilesNotApplied, "",
			"the files in %s have changed, but revision %s is in force", st.config.Dir, v.applied.ID).Of("regions").
			Advise("put them in force with %s", problem.Command("edge regions apply")))
	}
	return list
}

func oneLine(err error) string { return strings.ReplaceAll(err.Error(), "\n", "; ") }

// Apply puts revisions in force on all nodes. Each must follow the previous one, and the first the current one. If the
// last is current already, Apply only sends it again. After an error, nothing has changed.
func (st *Store) Apply(ctx context.Context, list []Signed) (rollout.Receipt, error) {
	id, err := st.acceptRevisions(list)
	if err != nil {
		return rollout.Receipt{}, err
	}
	return st.broadcast(ctx, id, list), nil
}

func (st *Store) acceptRevisions(list []Signed) (ID, error) {
	st.mu.Lock()
	defer st.mu.Unlock()

	if len(list) == 0 {
		return "", errors.New("the request holds no revision")
	}
	if err := st.config.Frozen(); err != nil {
		return "", err
	}

	v := st.view.Load()
	previous := v.history.Current()
	for _, signed := range list {
		record, err := v.trust.openRevision(signed)
		if err != nil {
			st.refused.Add(1)
			return "", err
		}

		if err := checkSuccessor(previous, record); err != nil {
			return "", err
		}
		previous = record
	}

	return previous.ID, st.addUnsaved(list)
}

// checkSuccessor returns an error unless next may replace current, whose ID may be empty.
func checkSuccessor(current, next Record) error {
	if next.ID == current.ID {
		return nil
	}

	switch {
	case current.ID != "" && next.Revision.Number < current.Revision.Number:
		return fmt.Errorf("revision %s is older than the current revision %s; edge regions rollback returns to its files",
			next.ID, current.ID)
	case next.Revision.Parent != current.ID, current.ID != "" && next.Revision.Number != current.Revision.Number+1:
		return fmt.Errorf("revision %s does not follow this node's current revision; "+
			"the network has changed meanwhile, so run the command again", next.ID)
	}

	_, err := next.Revision.Files.Map()
	return err
}

// CanAdmit returns an error unless a region with this file can join.
func (st *Store) CanAdmit(name region.Name, file []byte) error {
	joining, _, err := parseJoining(name, file)
	if err != nil {
		return err
	}

	m := st.Map()
	if _, taken := m.Region(name); taken {
		return fmt.Errorf("region %s exists already", name)
	}

	_, err = extend(m, joining)
	if problems, ok := errors.AsType[region.Problems](err); ok { // the position refers to no real file
		return fmt.Errorf("%s; %s", problems[0].What, problems[0].Advice)
	}
	return err
}

// Admit adds the region of a grant on all nodes. After an error, nothing has changed.
func (st *Store) Admit(ctx context.Context, grant Grant, file []byte) (rollout.Receipt, error) {
	record, err := st.acceptJoin(grant, file)
	if err != nil {
		return rollout.Receipt{}, err
	}
	return st.broadcast(ctx, record.ID, []Signed{record.Signed}), nil
}

func (st *Store) acceptJoin(grant Grant, file []byte) (Record, error) {
	st.mu.Lock()
	defer st.mu.Unlock()

	record, err := st.Trust().signJoin(grant, file)
	if err != nil {
		return Record{}, err
	}
	if err := errors.Join(st.config.Frozen(), st.CanAdmit(record.join.region.Name, file)); err != nil {
		return Record{}, err
	}

	return record, st.addUnsaved([]Signed{record.Signed})
}
