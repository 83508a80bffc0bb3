package folder

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"

	"mirrornet/pkg/protocol/manifest"
	"mirrornet/pkg/util/writefile"
)

// LockToPull is like [Lock], but mends a replica whose manifest is lost or damaged, or whose replica.json is damaged.
func LockToPull(dir string) (*Writer, error) { return lockAndRead(dir, (*Writer).readOrMend) }

func (w *Writer) readOrMend() error {
	damage := w.readCurrent()

	_, unreadable := errors.AsType[*fs.PathError](damage) // the content may be right
	if damage == nil || unreadable || errors.Is(damage, manifest.ErrNewer) {
		return damage
	}

	text, err := os.ReadFile(w.join(replicaName))
	if err != nil { // it is no replica
		return damage
	}

	states, err := decodeReplica(bytes.NewReader(text))
	if err == nil {
		err = w.restoreManifest(states[0])
	} else {
		err = w.restoreHoldings()
	}
	if err != nil {
		return errors.Join(damage, err)
	}
	return w.readCurrent()
}

// restoreManifest replaces the manifest with the published copy of the one that a state describes.
func (w *Writer) restoreManifest(state replicaState) error {
	entries, err := w.list(manifest.PublishedDir)
	if err != nil {
		return err
	}

	for _, e := range entries {
		path := manifest.PublishedDir + "/" + e.Name()
		if !manifest.IsPublishedPath(path) {
			continue
		}

		text, err := os.ReadFile(w.join(path))
		if err == nil && fmt.Sprintf("%x", sha256.Sum256(text)) == state.Manifest {
			return writefile.Replace(w.join(manifest.Name), text, 0o644)
		}
	}
	return errors.New("its copy is lost too: pull into an empty folder")
}

// restoreHoldings writes a replica.json that lists the databases whose files exist.
func (w *Writer) restoreHoldings() error {
	text, err := os.ReadFile(w.join(manifest.Name))
	if err != nil {
		return err
	}
	m, err := manifest.Decode(text)
	if err != nil {
		return err
	}

	var lacks []string
	for _, d := range m.Databases {
		if w.CheckFiles(d) != nil {
			lacks = append(lacks, d.Name)
		}
	}
	return w.writeReplica([]replicaState{newReplicaState(text, m, lacks)})
}
