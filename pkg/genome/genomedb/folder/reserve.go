package folder

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"syscall"

	"mirrornet/pkg/genome/genomedb/folder/sharing"
	"mirrornet/pkg/protocol/manifest"
)

// A removal needs a new manifest, a link to the old one and a directory for that link, before it may delete any file.
// The reserve holds their space, and its directory and files hold their inodes. With a history, a removal also writes
// each kept manifest anew, and a rollback writes three further copies of a manifest and the signatures.
//
// Deleting the database first is no way out. Its readers would fail, an open or published file frees no space, and if
// another program took the space, the folder would be left with a manifest that names a missing file.
const (
	reserveDir    = ".reserve"
	reserveSpace  = reserveDir + "/space"
	reserveInode  = reserveDir + "/inode"
	reserveMargin = 32 << 10 // for each manifest, beside its size

	rollbackManifests = 3
	rollbackFiles     = 6 // beside those manifests
)

// IsFull reports whether an error means that a disk or a quota is full.
func IsFull(err error) bool { return errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT) }

// KeepReserve sets aside what a later removal or rollback needs on a full disk. It takes what it can get, because the
// folder works without a reserve.
func (w *Writer) KeepReserve() {
	manifest, err := os.Stat(w.join(manifest.Name))
	if err != nil || w.Manifest().Serial == 0 {
		return
	}

	largest := manifest.Size()
	for _, r := range w.history.Releases() {
		largest = max(largest, int64(len(r.text)))
	}

	manifests, emptyFiles := 1, 1
	if w.history.Published != nil {
		manifests += len(w.history.Releases()) + rollbackManifests
		emptyFiles = manifests + rollbackFiles
	}
	size := int64(manifests) * (largest + reserveMargin)

	kept, err := os.Stat(w.join(reserveSpace))
	if err == nil && kept.Size() >= size {
		return
	}

	// The files may be another user's, so they are made anew.
	if err := errors.Join(os.RemoveAll(w.join(reserveDir)), sharing.MkdirAll(w.join(reserveDir))); err != nil {
		return
	}

	// A file system that compresses would store zeros in no space.
	noise := make([]byte, size)
	_, _ = rand.NewChaCha8([32]byte{}).Read(noise)

	for i := range emptyFiles {
		_ = os.WriteFile(w.join(reserveInode+strconv.Itoa(i)), nil, 0o644)
	}
	_ = os.WriteFile(w.join(reserveSpace), noise, 0o644)
}

// addsDatabase reports whether m has a database file that the current manifest lacks.
func (w *Writer) addsDatabase(m *manifest.Manifest) bool {
	listed := map[manifest.File]bool{}
	for _, f := range w.Manifest().Files() {
		listed[f] = true
	}

	isNew := func(f manifest.File) bool { return !listed[f] }
	return slices.ContainsFunc(m.Databases, func(d manifest.Database) bool {
		return slices.ContainsFunc(d.Files(), isNew)
	})
}

// withReserve runs a step. If the disk is full, it frees the reserve and repeats the step.
func (w *Writer) withReserve(step func() error) error {
	err := step()
	if !IsFull(err) {
		return err
	}

	if err := os.RemoveAll(w.join(reserveDir)); err != nil {
		return err
	}

	err = step()
	if IsFull(err) {
		return fmt.Errorf("%w: free enough space for a few copies of %s, and try again", err, manifest.Name)
	}
	return err
}
