package replica

import (
	"fmt"
	"maps"
	"slices"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/protocol/manifest"
)

// This file has the part of TestRandomHistory that concerns archives.

// An archiveSight is all from which an archive's answers follow. Its files have been verified.
type archiveSight struct {
	sha256      string // of its manifest
	data        string // its dataSet
	fingerprint string // as an origin states it
}

func (tr *trial) lookAtArchives(dir string) map[string]archiveSight {
	whole, others := folder.Archives(dir)
	for _, a := range others {
		tr.Errorf("half an archive is left: %v", a.Err)
	}

	seen := map[string]archiveSight{}
	for _, a := range whole {
		for _, f := range a.Manifest.FilesAndCopies() {
			if err := a.Verify(tr.Context(), f); err != nil {
				tr.Error(err)
			}
		}
		if slices.ContainsFunc(a.Manifest.Databases, func(d manifest.Database) bool { return len(d.Segments) > 0 }) {
			tr.counts["archive with segments"]++
		}

		genome, err := genomedb.Open(tr.Context(), genomedb.Config{SQLite: a.Dir})
		must(tr, err)
		fingerprint, _ := genome.Fingerprints()
		must(tr, genome.Close())

		seen[a.Name] = archiveSight{a.SHA256, fmt.Sprint(dataSetOf(a.Manifest)), fingerprint}
	}
	return seen
}

// checkArchives requires that an archive comes or goes only by its own command, and never changes.
func (tr *trial) checkArchives(c command, err error, before, after sight) {
	want := maps.Clone(before.archives)
	got, exists := after.archives[c.Archive]

	switch {
	case c.Verb == archives && (exists || err == nil):
		got.data = fmt.Sprint(dataSetOf(before.history.Find(c.Serial).Manifest))
		want[c.Archive] = got
	case c.Verb == retires && (!exists || err == nil):
		delete(want, c.Archive)
	}

	if !maps.Equal(after.archives, want) {
		tr.Errorf("the archives are %v, want %v", after.archives, want)
	}
}

// checkReplicasArchives requires that a replica holds just the archives of the last signature.
func (tr *trial) checkReplicasArchives() {
	held := map[string]string{}
	for name, a := range tr.lookAtArchives(tr.replica.Dir) {
		held[name] = a.sha256
		tr.counts["archive on the replica"]++
	}

	if listed := listedArchives(tr.Context(), tr.Dir); !maps.Equal(held, listed) {
		tr.Errorf("the replica has the archives %v, want %v", held, listed)
	}
}
