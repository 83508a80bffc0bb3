package folder

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"mirrornet/pkg/protocol/advice"
	"mirrornet/pkg/protocol/manifest"
	"mirrornet/pkg/util/bytesize"
	"mirrornet/pkg/util/writefile"
)

// This file makes, signs and removes archives. An archive comes and goes by one rename, so a kill leaves it whole or
// absent. The lock of the folder around it covers these hidden entries of archives/:
const (
	// newArchive is being made.
	newArchive = ".new"

	// A removed archive is renamed to retiredPrefix and its name, and is then emptied. That needs no room on a full disk.
	// The empty directory stays until the next publication, which thus tells a retired archive from a lost one.
	retiredPrefix = ".retired-"
)

// MakeArchive keeps the data of m, a state of the folder whose linked files have their SHA-256, under a name. It
// reports false if the archive exists already. It fails if the name has other data.
func (w *Writer) MakeArchive(ctx context.Context, name string, m *manifest.Manifest) (isNew bool, err error) {
	if err := w.sweepArchives(); err != nil {
		return false, err
	}

	target := ArchiveDir(string(w.root), name)
	if exists(target) {
		return false, ReadArchive(string(w.root), name).checkHas(m)
	}

	work := ArchiveDir(string(w.root), newArchive)
	defer os.RemoveAll(work) // no effect after the rename

	if err := w.fillArchive(ctx, work, m); err != nil {
		return false, err
	}
	if err := w.passOnRights(newArchive); err != nil {
		return false, err
	}
	if err := os.Rename(work, target); err != nil {
		return false, err
	}
	return true, writefile.SyncFolder(filepath.Dir(target))
}

// checkHas fails unless the archive is whole, and has the databases of m.
func (a Archive) checkHas(m *manifest.Manifest) error {
	home, _ := HomeOf(a.Dir)
	remedy := "choose another name, or first " + advice.RetireArchive(home, a.Name)
	if a.Err != nil {
		return fmt.Errorf("%w; %s", a.Err, remedy)
	}

	hasSameFiles := func(a, b manifest.Database) bool { return slices.Equal(a.Files(), b.Files()) }
	if !slices.EqualFunc(a.Manifest.Databases, m.Databases, hasSameFiles) {
		return fmt.Errorf("the archive %s has other data, and never changes; %s", a.Name, remedy)
	}

	if err := a.CheckFiles(a.Manifest); err != nil {
		return fmt.Errorf("%w; %s", err, remedy)
	}
	return nil
}

// fillArchive makes dir a replica of m.
func (w *Writer) fillArchive(ctx context.Context, dir string, m *manifest.Manifest) (err error) {
	text, err := manifest.Encode(m)
	if err != nil {
		return err
	}

	archive, err := Lock(dir)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, archive.Close()) }()

	for _, f := range m.OwnFiles() {
		if _, err := w.Stat(f); err != nil {
			return err
		}
		if err := archive.AddPulled(w.Path(f), f); err != nil {
			return explainLink(err)
		}
	}

	if err := w.addUsersFiles(ctx, archive, m); err != nil {
		return err
	}
	if err := archive.syncLinked(); err != nil {
		return err
	}
	return archive.commitReplica(text, nil, Selection{})
}

// explainLink adds advice if Linux refuses a link to another user's file, or if the file system has no links.
func explainLink(err error) error {
	isRefused := errors.Is(err, fs.ErrPermission) || errors.Is(err, errors.ErrUnsupported) || errors.Is(err, syscall.EXDEV)
	if !isRefused {
		return err
	}
	return fmt.Errorf("%w; an archive needs hard links, so run this command as the owner of the files, or copy the "+
		"folder with cp -a", err)
}

// addUsersFiles gives an archive the VCF files that m reads in place. A link would change when the user overwrites the
// file. So each is copied, unless another archive has done that.
func (w *Writer) addUsersFiles(ctx context.Context, archive *Writer, m *manifest.Manifest) error {
	toCopy := map[manifest.File]*manifest.Linked{}
	for f, linked := range linkedFiles(m) {
		if linked.IsOwned() {
			continue
		}

		copies := Copies(string(w.root), f)
		if len(copies) == 0 {
			toCopy[f] = linked
			continue
		}
		if err := archive.AddPulled(copies[0], f); err != nil {
			return explainLink(err)
		}
	}

	var needed int64
	for f := range toCopy {
		needed += f.Size
	}
	if free := FreeSpace(string(w.root)); free >= 0 && needed > free {
		return fmt.Errorf("the archive needs %s for its copies of the VCF files that are read in place, and %s are free",
			bytesize.Text(needed), bytesize.Text(free))
	}

	for f, linked := range toCopy {
		from, err := w.FindLinked(ctx, linked)
		if err != nil {
			return fmt.Errorf("%w; put the loaded file back, or load it again", err)
		}
		if err := archive.addCopy(ctx, from, f); err != nil {
			return err
		}
	}
	return nil
}

// linkedFiles returns the VCF files of m that lie outside its databases, by their copies.
func linkedFiles(m *manifest.Manifest) map[manifest.File]*manifest.Linked {
	files := map[manifest.File]*manifest.Linked{}
	for i := range m.Databases {
		for _, vcf := range m.Databases[i].VariantFiles() {
			if f, ok := vcf.LinkedCopy(); ok {
				files[f] = vcf.Linked
			}
		}
	}
	return files
}

// addCopy copies the file at a path into the folder. It fails unless that has the content of f.
func (w *Writer) addCopy(ctx context.Context, path string, f manifest.File) error {
	in, err := os.Open(path)
	if err != nil {
		return err
	}
	defer in.Close()

	out, err := os.Create(w.join(probeName))
	if err != nil {
		return err
	}
	defer out.Close()

	copied, err := hashFile(ctx, io.TeeReader(in, out))
	if err != nil {
		return err
	}
	if copied.SHA256 != f.SHA256 {
		return fmt.Errorf("%s has changed since it was loaded; put the loaded file back, or load it again", path)
	}
	return w.AddLinked(out.Name(), f)
}

// passOnRights gives an entry of archives/ the modes of the folder, whatever the umask, and its owner if root has made
// the entry. Otherwise the origin might be unable to read an archive, or the owner to remove it.
func (w *Writer) passOnRights(entry string) error {
	home, err := os.OpenRoot(string(w.root))
	if err != nil {
		return err
	}
	defer home.Close()

	ofDirs, dirErr := home.Stat(".")
	ofFiles, fileErr := home.Stat(manifest.Name)
	if err := errors.Join(dirErr, fileErr); err != nil {
		return err
	}
	owner := ofDirs.Sys().(*syscall.Stat_t)

	passOn := func(path string) error {
		info, err := home.Lstat(path)
		if err != nil {
			return err
		}

		// A linked file is also the folder's, and another user's is not this one's to change.
		isOwn := int(info.Sys().(*syscall.Stat_t).Uid) == os.Geteuid()
		isOnlyHere := info.Mode().IsRegular() && !hasOtherLinks(info)
		if !isOwn || (!info.IsDir() && !isOnlyHere) {
			return nil
		}

		mode := ofFiles.Mode()
		if info.IsDir() {
			mode = ofDirs.Mode()
		}
		if err := home.Chmod(path, mode); err != nil || os.Geteuid() != 0 {
			return err
		}
		return home.Lchown(path, int(owner.Uid), int(owner.Gid))
	}

	err = fs.WalkDir(home.FS(), manifest.ArchivesDir+"/"+entry, func(path string, _ fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		return passOn(path)
	})
	return errors.Join(err, passOn(manifest.ArchivesDir))
}

func hasOtherLinks(info fs.FileInfo) bool { return info.Sys().(*syscall.Stat_t).Nlink > 1 }

// SignArchive lets replicas pull an archive. sign gets its manifest, and the signature that it has so far or nil.
func (w *Writer) SignArchive(name string, sign func(text, present []byte) []byte) (err error) {
	archive, err := Lock(ArchiveDir(string(w.root), name))
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, archive.Close()) }()

	text, present, err := archive.Signed()
	if err != nil {
		return err
	}
	return errors.Join(archive.Publish(text, sign(text, present)), w.passOnRights(name))
}

// RemoveArchive deletes an archive, which may be missing already.
func (w *Writer) RemoveArchive(name string) error {
	if err := w.sweepArchives(); err != nil {
		return err
	}

	mark := ArchiveDir(string(w.root), retiredPrefix+name)
	err := syscall.Rename(ArchiveDir(string(w.root), name), mark) // unlike os.Rename, it replaces an earlier mark
	if errors.Is(err, fs.ErrNotExist) {
		err = w.withReserve(func() error { return os.MkdirAll(mark, 0o755) })
	}
	if err != nil {
		return fmt.Errorf("cannot remove the archive %s: %w", name, err)
	}
	if err := writefile.SyncFolder(filepath.Dir(mark)); err != nil {
		return err
	}

	// A replica only drops its copy. If it becomes the publisher, it must not retire the archive unasked.
	if w.IsReplica() {
		return os.RemoveAll(mark)
	}
	return errors.Join(w.sweepArchives(), w.passOnRights(retiredPrefix+name))
}

// IsRetired reports whether an archive of a folder was removed since the last publication. It may have been made again.
func IsRetired(dir, name string) bool { return exists(ArchiveDir(dir, retiredPrefix+name)) }

// ForgetRetired ends [IsRetired]. Call it after a publication.
func (w *Writer) ForgetRetired() error {
	marks, err := w.retiredMarks()
	for _, mark := range marks {
		err = errors.Join(err, os.RemoveAll(w.join(mark)))
	}
	return errors.Join(err, w.sweepArchives())
}

func (w *Writer) retiredMarks() (paths []string, err error) {
	entries, err := w.list(manifest.ArchivesDir)
	for _, e := range entries {
		if strings.HasPrefix(e.Name(), retiredPrefix) {
			paths = append(paths, manifest.ArchivePath(e.Name()))
		}
	}
	return paths, err
}

// sweepArchives deletes the files of retired archives, and of one whose making was interrupted.
func (w *Writer) sweepArchives() error {
	marks, err := w.retiredMarks()
	for _, mark := range marks {
		entries, listErr := w.list(mark)
		err = errors.Join(err, listErr)

		for _, e := range entries {
			err = errors.Join(err, os.RemoveAll(w.join(mark+e.Name())))
		}
	}
	return errors.Join(err, os.RemoveAll(ArchiveDir(string(w.root), newArchive)))
}
