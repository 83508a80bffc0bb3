package replica

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"

	"aead.dev/minisign"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/protocol/advice"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/manifest"
	"mirrornet/pkg/protocol/published"
	"mirrornet/pkg/util/lists"
)

// This file makes, publishes and retires a publisher's archives. pull_archives.go brings them to replicas.

// maxArchives keeps the list of a publication within maxSignature, which is all that a replica reads.
const maxArchives = 150

// ArchiveContent tells what an archive makes public.
type ArchiveContent struct {
	Name         string            `json:"name"`
	Serial       int64             `json:"serial"`        // of the release that it keeps
	Species      map[string]string `json:"species"`       // the release of each
	VariantFiles []string          `json:"variant_files"` // their names
}

// ContentOf describes an archive that could be read.
func ContentOf(a folder.Archive) ArchiveContent {
	content := ArchiveContent{Name: a.Name, Serial: a.Held.Serial, Species: map[string]string{}}
	for _, e := range editionsOf(a.Held) {
		content.Species[e.Species] = e.Release
	}

	for _, d := range a.Held.Databases {
		for _, vcf := range d.VariantFiles() {
			content.VariantFiles = append(content.VariantFiles, vcf.Name)
		}
	}
	content.VariantFiles = lists.OrEmpty(lists.SortedSet(content.VariantFiles))
	return content
}

func editionsOf(m *manifest.Manifest) (editions []apispec.Edition) {
	for _, d := range m.Databases {
		if d.Kind == "core" {
			editions = append(editions, apispec.Edition{Species: d.Owner, Release: genomedb.ReleaseOf(d), Assembly: d.Assembly})
		}
	}
	return editions
}

// ArchiveReport tells what [Archive] did.
type ArchiveReport struct {
	ArchiveContent
	IsNew    bool  `json:"new"` // false if the same archive existed
	OwnBytes int64 `json:"own_bytes"`
}

// Archive keeps a release of the folder dir under a name. The serial 0 stands for the release that is served.
func Archive(ctx context.Context, dir, name string, serial int64) (_ ArchiveReport, err error) {
	w, err := lockToArchive(dir)
	if err != nil {
		return ArchiveReport{}, err
	}
	defer func() { err = errors.Join(err, unlockPublisher(w)) }()

	m, err := releaseToArchive(w, dir, serial)
	if err != nil {
		return ArchiveReport{}, err
	}
	if err := checkArchivable(name, m); err != nil {
		return ArchiveReport{}, err
	}
	if err := completeManifest(ctx, w, m); err != nil {
		return ArchiveReport{}, err
	}

	isNew, err := w.MakeArchive(ctx, name, m)
	if err != nil {
		return ArchiveReport{}, err
	}

	a := folder.ReadArchive(dir, name)
	if a.Err != nil {
		return ArchiveReport{}, a.Err
	}
	return ArchiveReport{ArchiveContent: ContentOf(a), IsNew: isNew, OwnBytes: a.OwnBytes()}, nil
}

func lockToArchive(dir string) (*folder.Writer, error) {
	snapshot, err := folder.Open(dir)
	if err != nil {
		return nil, err
	}
	defer snapshot.Close()

	switch {
	case snapshot.IsArchive():
		return nil, fmt.Errorf("%s is an archive already; give --db the folder around it", dir)
	case snapshot.IsReplica():
		return nil, fmt.Errorf("%s is a replica; archive the release at its publisher and pull with --archives, or copy "+
			"the folder with cp -a", dir)
	}

	w, err := folder.Lock(dir)
	if errors.Is(err, fs.ErrPermission) {
		return nil, fmt.Errorf("%w; run this command as the folder's owner, or copy the folder with cp -a", err)
	}
	return w, err
}

// releaseToArchive returns a copy of the manifest of a release.
func releaseToArchive(w *folder.Writer, dir string, serial int64) (*manifest.Manifest, error) {
	history, current := w.History(), w.Manifest()

	switch {
	case history.Published == nil && (serial == 0 || serial == current.Serial):
		return current, nil
	case serial == 0:
		return history.Published.Clone(), nil
	}

	release, err := findRelease(history, current.Serial, dir, serial)
	if err != nil {
		return nil, err
	}
	if slices.Contains(history.Withdrawn, release) {
		return nil, fmt.Errorf("%d is withdrawn, and an archive would make it public; %s", serial, advice.History(dir))
	}
	return release.Clone(), nil
}

// checkArchivable fails if m must not stay for ever under a name.
func checkArchivable(name string, m *manifest.Manifest) error {
	if len(m.Databases) == 0 {
		return errors.New("the release has no databases")
	}
	if i := slices.IndexFunc(m.Databases, func(d manifest.Database) bool { return len(d.Deferred) > 0 }); i >= 0 {
		return fmt.Errorf("%s lacks groups of tables, which an archive could never gain; origin data list tells how to "+
			"load them", m.Databases[i].Name)
	}

	pin, isPinned := apispec.LabelPin(name)
	if !isPinned {
		return nil
	}
	if contradictions, _ := pin.Compare(editionsOf(m)); len(contradictions) > 0 {
		return fmt.Errorf("%s; choose another name", strings.Join(contradictions[:min(len(contradictions), 3)], ", and "))
	}
	return nil
}

// RemoveArchive retires an archive of the folder dir. It reports whether the last publication lists it.
func RemoveArchive(ctx context.Context, dir, name string) (isPublished bool, err error) {
	// Lock would accept any directory.
	snapshot, err := folder.Open(dir)
	if err != nil {
		return false, err
	}
	snapshot.Close()

	w, err := folder.Lock(dir)
	if err != nil {
		return false, err
	}
	defer func() { err = errors.Join(err, w.Close()) }()

	isPublished = !w.IsReplica() && listedArchives(ctx, dir)[name] != ""
	_, statErr := os.Lstat(folder.ArchiveDir(dir, name))

	// The same command completes a removal that was interrupted.
	if statErr != nil && !isPublished && !folder.IsRetired(dir, name) {
		return false, fmt.Errorf("%s has no archive %s; %s", dir, name, advice.List(dir))
	}
	return isPublished, w.RemoveArchive(name)
}

// listedArchives returns the archives of a folder's last signature. A new publication repairs a damaged one.
func listedArchives(ctx context.Context, dir string) published.Archives {
	s, err := readSignature(ctx, diskSource(dir))
	if err != nil {
		return published.Archives{}
	}
	return s.archives
}

// archiveOffer compares the archives of a folder with those of its last publication.
type archiveOffer struct {
	all     []folder.Archive
	added   []folder.Archive // those that replicas do not know
	retired []string
}

// planArchiveOffer returns the archives of a folder's next publication. It fails if one is lost, because the replicas
// would delete what may be its last copies.
func planArchiveOffer(ctx context.Context, dir string, note func(string, ...any)) (archiveOffer, error) {
	var offer archiveOffer
	listed := listedArchives(ctx, dir)

	for _, name := range listed.Names() {
		a := folder.ReadArchive(dir, name)

		switch {
		case a.SHA256 == listed[name]:
		case folder.IsRetired(dir, name):
			offer.retired = append(offer.retired, name)
		case a.Err != nil:
			return offer, lostArchiveError(dir, name, a.Err)
		default:
			return offer, lostArchiveError(dir, name, fmt.Errorf("%s has other data than was published", a.Dir))
		}
	}

	archives, others := folder.Archives(dir)
	for _, a := range others {
		note("%v, so it is neither served nor published", a.Err)
	}
	if len(archives) > maxArchives {
		return offer, fmt.Errorf("%s has %d archives, and a publication lists at most %d; remove some", dir, len(archives),
			maxArchives)
	}

	for _, a := range archives {
		if err := a.CheckFiles(a.Manifest); err != nil {
			return offer, lostArchiveError(dir, a.Name, err)
		}
		if a.SHA256 != listed[a.Name] {
			offer.added = append(offer.added, a)
		}
	}
	offer.all = archives
	return offer, nil
}

func lostArchiveError(dir, name string, cause error) error {
	return fmt.Errorf("%s cannot be published without its whole archive %s, because replicas would delete their copies: "+
		"%w. origin pull gets it back into %s/ from a replica's URL or folder, followed by /%s. Or %s",
		dir, name, cause, folder.ArchiveDir(dir, name), manifest.ArchivePath(name), advice.RetireArchive(dir, name))
}

// checkFiles refuses an archive that would hand out samples, and names the VCF files that become public.
func (o archiveOffer) checkFiles(ctx context.Context, c PublishConfig) error {
	for _, a := range o.added {
		snapshot, err := folder.Open(a.Dir)
		if err != nil {
			return err
		}

		inPlace, err := load.FilesInPlace(ctx, snapshot, a.Manifest)
		if err := errors.Join(err, snapshot.Close()); err != nil {
			return err
		}

		for _, f := range inPlace {
			if f.Sign != "" {
				return fmt.Errorf("%s cannot be published, because anyone could then download %s from the archive %s, and %s; %s",
					c.Dir, f.Name, a.Name, f.Sign, advice.RetireArchive(c.Dir, a.Name))
			}
			c.Note("the archive %s publishes %s whole, with its header; check that for private names, in %s", a.Name, f.Name,
				f.Path)
		}
	}
	return nil
}

// sign signs each archive, and returns the list for the folder's own signature.
func (o archiveOffer) sign(w *folder.Writer, key minisign.PrivateKey) (published.Archives, error) {
	listed := published.Archives{}
	for _, a := range o.all {
		err := w.SignArchive(a.Name, func(text, present []byte) []byte {
			// With a new signature, the origin would open the archive again at each publication.
			if minisign.Verify(publicHalf(key), text, present) {
				return present
			}
			return signer(key, a.Manifest.Serial, nil)(text)
		})
		if err != nil {
			return nil, fmt.Errorf("cannot sign the archive %s: %w", a.Name, explainFullDisk(err))
		}
		listed[a.Name] = a.SHA256
	}
	return listed, nil
}

// archivesForRollback returns the last list without the retired archives. A rollback is urgent, so it checks none.
func archivesForRollback(ctx context.Context, dir string) published.Archives {
	listed := listedArchives(ctx, dir)
	for name, sum := range listed {
		if folder.IsRetired(dir, name) && folder.ReadArchive(dir, name).SHA256 != sum {
			delete(listed, name)
		}
	}
	return listed
}
