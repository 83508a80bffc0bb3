package revision

import (
	"os"
	"path/filepath"
	"slices"

	"mirrornet/pkg/protocol/problem"
	"mirrornet/pkg/util/writefile"
)

// A keyring keeps a node's keyState in its state folder, and knows what is wrong with the keys.
type keyring struct {
	dir   string // the state folder; may be empty
	state keyState
	saved string // the text of the state on disk

	fileErr   error // the key file is invalid
	stateErr  error // the saved state was invalid
	chosenErr error // the file of Choose is invalid
	chosen    bool  // the file of Choose has been read, and can go

	loaded  []ID  // the records that were valid on disk
	ignored []ID  // the others
	loadErr error // why they were not
}

// openKeyring reads the state folder, and returns the records that the node had accepted or accepts now. file and
// fileErr are the result of reading the key file.
func openKeyring(dir string, file Trust, fileErr error) (keyring, History) {
	k := keyring{dir: dir}
	k.state, k.stateErr = readKeyState(dir)
	k.saved = k.state.text()

	before := k.state.savedVerifier(file.Network)
	k.readFiles(file.Keys, fileErr)
	return k, History{}.With(k.load(before)...)
}

// readFiles takes in the key file and the keys of [Choose]. An invalid file changes nothing.
func (k *keyring) readFiles(file Keys, fileErr error) {
	k.fileErr = fileErr
	if fileErr == nil {
		k.state = k.state.withFile(file)
	}

	var chosen Keys
	chosen, k.chosenErr = readChosen(k.dir)
	k.chosen = len(chosen) > 0
	if k.chosen {
		k.state.Chosen = chosen
		k.state.ChosenOver = k.state.File
		k.stateErr = nil
	}
}

// load returns the saved records that are valid now, or were so before. The others stay on disk, because the key file
// may be at fault.
func (k *keyring) load(before Verifier) []Record {
	now := k.state.savedVerifier(before.Network)
	either := Verifier{Trust{now.Network, slices.Concat(now.Keys, before.Keys)}, joinKept(before.Kept, now.Kept)}

	var records []Record
	records, k.ignored, k.loadErr = folderIn(k.dir).load(either)

	k.loaded = nil
	for _, record := range records {
		k.loaded = append(k.loaded, record.ID)
	}
	return records
}

// save writes the state if it has changed.
func (k *keyring) save() error {
	text := k.state.text()
	if k.dir == "" || text == k.saved {
		return nil
	}

	path := filepath.Join(k.dir, keyStateFile)
	if k.stateErr != nil {
		_ = os.Link(path, path+".unread") // for a later version or a person; the first copy stays
	}
	if err := writefile.Replace(path, []byte(text), 0o644); err != nil {
		return err
	}

	k.saved = text
	return nil
}

// removeChosen deletes the file of [Choose] once the saved state has its keys.
func (k *keyring) removeChosen() {
	if k.chosen && k.saved == k.state.text() {
		_ = os.Remove(filepath.Join(k.dir, chosenFile)) // one that remains is read again
		k.chosen = false
	}
}

// problems tells what is wrong with the keys.
func (k *keyring) problems(a authority, history History) (list []problem.Problem) {
	add := func(p problem.Problem) { list = append(list, p) }

	if k.fileErr != nil {
		add(problem.New(problem.KeysUnreadable, "", "%s", oneLine(k.fileErr)).Of("operator.public_key_file").
			Advise("the node keeps its revision and its previous keys"))
	}
	if k.chosenErr != nil {
		add(problem.New(problem.KeysUnreadable, "trusted key", "state: %s", oneLine(k.chosenErr)).
			Advise("run %s again", problem.Command("edge keys operator trust")))
	}
	if k.stateErr != nil {
		add(problem.New(problem.KeysUnreadable, keyStateFile, "state: %s", oneLine(k.stateErr)).
			Advise("the node trusts its %s until another node or %s tells it of a newer key",
				PublicKeyFile, problem.Command("edge keys operator trust")))
	}
	if outgoing := a.outgoingKeys(); len(outgoing) > 0 {
		add(problem.New(problem.KeyRotationUnfinished, "operator",
			"the rotation of the operator's key is unfinished, so the old key %s is still valid", outgoing).
			Advise("run %s again", problem.Command("edge keys rotate operator")))
	}

	essential := history.recordsInForce()
	i := slices.IndexFunc(essential, func(r Record) bool { return !a.vouchesFor(r) })
	switch {
	case i >= 0 && len(a.trust.Keys) == 0:
		add(problem.New(problem.RevisionUntrusted, essential[i].name(),
			"%s is missing: %s stays in force, but the node accepts no new revision", PublicKeyFile, essential[i].name()).
			Advise("put the file back, and run %s", problem.Command("edge reload")))
	case i >= 0:
		add(problem.New(problem.RevisionUntrusted, essential[i].name(),
			"%s stays in force, but the node no longer trusts its key %s, only %s",
			essential[i].name(), Fingerprint(essential[i].Signer), a.trust.Keys).
			Advise("run %s through this node with the new key, or put the previous %s back",
				problem.Command("edge regions apply"), PublicKeyFile))
	}

	newest := history.Current().ID.number()
	i = slices.IndexFunc(k.ignored, func(id ID) bool { return id.number() > max(newest, 0) })
	if i >= 0 {
		id := string(k.ignored[i])
		add(problem.New(problem.RevisionUntrusted, id,
			"the saved revision %s is not in force, because it is damaged or the node does not know its key", id).
			Advise("add that key to %s and run %s, or delete %s",
				PublicKeyFile, problem.Command("edge reload"), folderIn(k.dir).path(id+recordExtension)))
	}
	return list
}
