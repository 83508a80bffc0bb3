package replica

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"

	"aead.dev/minisign"

	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/protocol/advice"
	"mirrornet/pkg/protocol/manifest"
	"mirrornet/pkg/protocol/published"
)

// RollbackConfig configures [Rollback].
type RollbackConfig struct {
	PublishConfig       // its key file must exist, and NoHistory has no effect
	To            int64 // the serial of a kept release; 0 is the previous publication

	// Done is called as soon as the rollback has taken effect. The compression follows.
	Done func(RollbackReport)
}

// RollbackReport tells what [Rollback] did.
type RollbackReport struct {
	Serial    int64   `json:"serial"`    // of the new publication
	Restored  int64   `json:"restored"`  // the serial that its data had before
	Withdrawn []int64 `json:"withdrawn"` // the serials of the releases that it has left

	Archives []string `json:"archives,omitempty"` // that still serve data of those releases
}

// Rollback publishes a kept release again, under a higher serial. It signs first and compresses afterwards, because
// replicas can fetch the plain files.
func Rollback(ctx context.Context, c RollbackConfig) (err error) {
	w, err := lockPublisher(c.PublishConfig)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, unlockPublisher(w)) }()

	before := w.History()
	target, err := chooseRelease(before, w.Manifest(), c)
	if err != nil {
		return err
	}

	key, err := loadSigningKey(ctx, c.PublishConfig)
	if err != nil {
		return err
	}

	// Withdrawn loads have never passed the checks of a publication, and a linked file may have gone since.
	m := target.Clone()
	if i := slices.IndexFunc(m.Databases, func(d manifest.Database) bool { return len(d.Deferred) > 0 }); i >= 0 {
		return fmt.Errorf("%d cannot be published, because its database %s lacks groups of tables", target.Serial,
			m.Databases[i].Name)
	}
	if err := prepare(ctx, w, m, c.PublishConfig); err != nil {
		return err
	}

	m.Serial = nextSerial(w, c.PublishConfig)
	if err := w.RollBack(target, m, signer(key, m.Serial, archivesForRollback(ctx, c.Dir))); err != nil {
		return err
	}
	c.Done(describeRollback(c.Dir, target, before, w.History()))

	tidy(ctx, w, c.PublishConfig)
	w.KeepReserve() // the compressed copies must not take its room

	if _, err := compressAll(ctx, w, m, c.Progress); err != nil {
		c.Note("the rollback is complete, but replicas fetch uncompressed files until you run origin publish again: %v",
			err)
	}
	return nil
}

// chooseRelease returns the release to which a folder with the manifest current goes back.
func chooseRelease(h folder.History, current *manifest.Manifest, c RollbackConfig) (*folder.Release, error) {
	if c.To != 0 {
		return findRelease(h, current.Serial, c.Dir, c.To)
	}
	if h.Published == nil {
		return nil, noHistoryError(c.Dir)
	}

	hasLoads := !h.Published.Has(current)
	switch {
	case len(h.Previous) == 0 && hasLoads:
		return nil, fmt.Errorf("%s keeps no previous publication; to take back its unpublished loads, name the serial %d",
			c.Dir, h.Published.Serial)

	case len(h.Previous) == 0:
		return nil, fmt.Errorf("%s keeps no previous publication; %s", c.Dir, advice.History(c.Dir))

	// An interrupted rollback has left the previous data in the folder, and the same command completes it.
	case h.Previous[0].Has(current):

	// The operator may mean only to take back the loads, and would then give all clients older data by surprise.
	case hasLoads:
		return nil, fmt.Errorf("%s has unpublished loads, so name a serial: %d takes back only those loads, and %d also "+
			"returns to the previous publication", c.Dir, h.Published.Serial, h.Previous[0].Serial)
	}
	return h.Previous[0], nil
}

// loadSigningKey reads the key of the folder's publication. Replicas would refuse a rollback under any other.
func loadSigningKey(ctx context.Context, c PublishConfig) (minisign.PrivateKey, error) {
	key, err := readKey(c.KeyFile)
	if errors.Is(err, fs.ErrNotExist) {
		return key, fmt.Errorf("there is no file %s; give --key-file the key of origin publish", c.KeyFile)
	}
	if err != nil {
		return key, err
	}

	if id, ok := signingKeyID(ctx, c.Dir); ok && id != key.ID() {
		return key, fmt.Errorf("%s was published with the key %s, and %s holds the key %s; replicas would refuse that",
			c.Dir, published.KeyID(id), c.KeyFile, published.KeyID(key.ID()))
	}
	return key, nil
}

// describeRollback compares the histories of the folder dir before and after a rollback to target.
func describeRollback(dir string, target *folder.Release, before, after folder.History) RollbackReport {
	report := RollbackReport{Serial: after.Published.Serial, Restored: target.Serial, Withdrawn: []int64{}}

	var withdrawn []*folder.Release
	for _, r := range after.Withdrawn {
		isSame := func(old *folder.Release) bool { return old.Serial == r.Serial }
		if !slices.ContainsFunc(before.Withdrawn, isSame) {
			withdrawn, report.Withdrawn = append(withdrawn, r), append(report.Withdrawn, r.Serial)
		}
	}

	report.Archives = folder.ArchivesOfReleases(dir, withdrawn, []*folder.Release{target})
	return report
}
