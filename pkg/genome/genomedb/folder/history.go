package folder

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"time"

	"mirrornet/pkg/protocol/manifest"
)

// Release is a state of a folder whose files the folder keeps.
type Release struct {
	*manifest.Manifest           // must not be modified
	Date               time.Time // of its publication; for loads that were never published, of the last one
	text               []byte
}

func newRelease(m *manifest.Manifest, date time.Time) (*Release, error) {
	text, err := manifest.Encode(m)
	return &Release{m.Clone(), date, text}, err
}

// History lists what a published folder keeps beside its current manifest.
//
//	a release is   it is served   it returns by          it is deleted by
//	Published      and offered    -                      -
//	Previous       no             any rollback           a publication of other data, or Forget
//	Withdrawn      no             a rollback that        the same
//	                              names its serial
//	Spared         no             the same               Forget
//
// A spared release may be in one of the other states too, and outlasts that. The removal of a database takes it out of
// all releases.
type History struct {
	Published *Release   // nil if the folder keeps no history
	Previous  []*Release // the latest is first
	Withdrawn []*Release // the latest is first
	Spared    []*Release // see [Writer.Spare]

	signature string    // the digest of the signature under which this history applies
	isStored  bool      // the history's file describes it
	isTrimmed bool      // Published lacks databases that its signed manifest has
	changed   time.Time // of the first change since the publication
}

// Releases returns each kept release once.
func (h History) Releases() []*Release {
	if h.Published == nil {
		return nil
	}

	listed := slices.Concat([]*Release{h.Published}, h.Previous, h.Withdrawn)
	return append(listed, without(h.Spared, listed...)...)
}

// afterPublishing returns the history that follows from the publication of a release.
func (h History) afterPublishing(release *Release) History {
	after := History{Published: release, Spared: h.Spared}

	switch {
	case h.Published == nil: // the history begins

	// A job that publishes each night must not displace the release to which its operator may want to return.
	case h.Published.Has(release.Manifest):
		after.Previous, after.Withdrawn = h.Previous, h.Withdrawn

	default:
		after.Previous = []*Release{h.Published}
	}
	return after
}

// LostByPublishing returns the releases to which no rollback leads after [Writer.Release] of m. If keepsHistory is
// false, it returns those of [Writer.ReleaseWithoutHistory].
func (h History) LostByPublishing(m *manifest.Manifest, keepsHistory bool) []*Release {
	lost := h.Releases()
	if keepsHistory {
		lost = without(lost, h.afterPublishing(&Release{Manifest: m}).Releases()...)
	}

	// This data only gets another serial.
	return slices.DeleteFunc(lost, func(r *Release) bool { return r.Has(m) })
}

// Find returns the kept release with a serial, or nil.
func (h History) Find(serial int64) *Release {
	for _, r := range h.Releases() {
		if r.Serial == serial {
			return r
		}
	}
	return nil
}

// Has reports whether the release has the databases of m. The index follows from those, so it is not compared.
func (r *Release) Has(m *manifest.Manifest) bool {
	return slices.EqualFunc(r.Databases, m.Databases, func(a, b manifest.Database) bool {
		return slices.Equal(a.Files(), b.Files()) && reflect.DeepEqual(a.VariantFiles(), b.VariantFiles())
	})
}

// awaitsPublication reports whether a folder with the manifest current has other data than its signature covers.
func (h History) awaitsPublication(current *manifest.Manifest) bool {
	return h.Published != nil && (h.isTrimmed || !h.Published.Has(current))
}

// History returns the folder's history.
func (w *Writer) History() History { return w.history }

// historyBeforeChange returns the history to store before a change of the folder.
func (w *Writer) historyBeforeChange() History {
	h := w.history
	if !h.awaitsPublication(w.current) {
		h.changed = time.Now()
	}
	return h
}

// noteChange must precede a commit that is no publication. It records since when the folder is unpublished.
func (w *Writer) noteChange() error {
	if w.history.Published == nil || w.history.awaitsPublication(w.current) {
		return nil
	}
	return w.storeHistory(w.historyBeforeChange())
}

// A Signer returns the signature of a manifest's text.
type Signer func(text []byte) []byte

// Release commits m and publishes it. m has the folder's databases, and a higher serial than the folder.
func (w *Writer) Release(m *manifest.Manifest, sign Signer) error {
	before := w.historyBeforeChange()

	release, err := newRelease(m, time.Now())
	if err != nil {
		return err
	}
	return w.commitSigned(release, sign, before, before.afterPublishing(release))
}

// ReleaseWithoutHistory is like Release, but ends the history until the next call of Release.
func (w *Writer) ReleaseWithoutHistory(m *manifest.Manifest, sign Signer) error {
	release, err := newRelease(m, time.Now())
	if err != nil {
		return err
	}
	return w.commitSigned(release, sign, w.historyBeforeChange(), History{})
}

// RollBack commits m and publishes it. m has the databases of target, a release of [Writer.History], and a higher
// serial than the folder. All other releases stay, and so do the folder's unpublished loads.
func (w *Writer) RollBack(target *Release, m *manifest.Manifest, sign Signer) error {
	before := w.historyBeforeChange()

	// The loads enter the old history too, because the commit replaces them before the new signature applies.
	isKept := slices.ContainsFunc(before.Releases(), func(r *Release) bool { return r.Has(w.current) })
	if !isKept {
		loads, err := newRelease(w.current, w.modTimeOf(manifest.Name))
		if err != nil {
			return err
		}
		before.Withdrawn = slices.Concat([]*Release{loads}, before.Withdrawn)
	}

	release, err := newRelease(m, time.Now())
	if err != nil {
		return err
	}
	after := History{Published: release, Spared: before.Spared}

	line := slices.Concat([]*Release{before.Published}, before.Previous)
	if i := slices.Index(line, target); i >= 0 {
		after.Previous, after.Withdrawn = line[i+1:], slices.Concat(line[:i], before.Withdrawn)
	} else { // a withdrawn or spared release returns, so the next rollback must undo that
		after.Previous, after.Withdrawn = line, without(before.Withdrawn, target)
	}
	return w.commitSigned(release, sign, before, after)
}

// commitSigned commits and publishes a release. Its signature switches the folder from one history to the other.
func (w *Writer) commitSigned(release *Release, sign Signer, before, after History) error {
	if err := w.checkNext(release.Manifest); err != nil {
		return err
	}
	if release.Serial <= w.current.Serial {
		return fmt.Errorf("the serial %d is not above that of %s", release.Serial, w.root)
	}

	signature := sign(release.text)
	after.signature = digest(signature)

	for _, step := range []func() error{
		func() error { return w.storeHistory(before, after) },
		func() error { return w.commit(release.Clone()) },
		func() error { return w.Publish(release.text, signature) },
	} {
		if err := w.withReserve(step); err != nil {
			return err
		}
	}
	return w.readCurrent()
}

// Spare makes releases of [Writer.History] outlast all publications and rollbacks, under their present serials.
func (w *Writer) Spare(releases ...*Release) error {
	h := w.history
	for _, r := range releases {
		h.Spared = append(without(h.Spared, r), r)
	}
	return w.withReserve(func() error { return w.storeHistory(h) })
}

// Forget takes releases out of the history. The next Clean deletes their files.
func (w *Writer) Forget(releases ...*Release) error {
	h := w.history
	if slices.Contains(releases, h.Published) {
		return errors.New("the published release cannot be forgotten")
	}

	h.Previous, h.Withdrawn = without(h.Previous, releases...), without(h.Withdrawn, releases...)
	h.Spared = without(h.Spared, releases...)
	return w.withReserve(func() error { return w.storeHistory(h) })
}

func without(list []*Release, gone ...*Release) []*Release {
	return slices.DeleteFunc(slices.Clone(list), func(r *Release) bool { return slices.Contains(gone, r) })
}

// Strike takes databases out of all kept releases, and stops offering them. It needs no key, so the signed manifest
// still lists them. The caller then commits a manifest without them.
func (w *Writer) Strike(names []string) error {
	isNamed := func(d manifest.Database) bool { return slices.Contains(names, d.Name) }

	// This comes first, because it makes room on a full disk.
	if err := w.removeCompressed(isNamed); err != nil {
		return err
	}
	if w.history.Published == nil {
		return nil
	}

	h := w.historyBeforeChange()
	successors := map[*Release]*Release{}
	for _, r := range h.Releases() {
		successors[r] = r
		if !slices.ContainsFunc(r.Databases, isNamed) {
			continue
		}

		// The index stays. It holds only hashes, and readers skip the databases that only it names.
		rest := r.Clone()
		rest.Databases = slices.DeleteFunc(rest.Databases, isNamed)

		var err error
		successors[r], err = newRelease(rest, r.Date)
		if err != nil {
			return err
		}
	}

	h.isTrimmed = h.isTrimmed || successors[h.Published] != h.Published
	h.Published = successors[h.Published]
	h.Previous = lookUp(successors, h.Previous)
	h.Withdrawn = lookUp(successors, h.Withdrawn)
	h.Spared = lookUp(successors, h.Spared)
	return w.withReserve(func() error { return w.storeHistory(h) })
}

// lookUp returns the release of each key.
func lookUp[K comparable](releases map[K]*Release, keys []K) (found []*Release) {
	for _, key := range keys {
		found = append(found, releases[key])
	}
	return found
}
