package vcfscan

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb/linkedfile"
)

// This file decides which loaded files stay.

// Older tells what becomes of a loaded file if the path of a new one differs from its own only by a date or a version.
type Older int

const (
	RefuseOlder  Older = iota // the load fails, because the old records would stay in force unnoticed
	ReplaceOlder              // the loaded file goes
	KeepOlder                 // both are served
)

// Going returns the names of the files that [Extend] would drop for paths, and fails if it could not decide that. It
// reads only samples of the new files.
func (l Loaded) Going(ctx context.Context, paths []string) (names []string, err error) {
	files, _, err := l.plan(ctx, paths)
	for _, f := range files {
		if f.goes {
			names = append(names, f.Name())
		}
	}
	return names, err
}

// newFile is a file that is to be loaded.
type newFile struct {
	path string
	whereabouts
	isLoaded bool // a loaded file has its content or its path, and gives it its position
}

// plan returns the loaded files with their fates, and the paths that take the position of none.
func (l Loaded) plan(ctx context.Context, paths []string) (files []*loadedFile, further []string, err error) {
	files, err = l.readFiles(ctx)
	if err != nil {
		return nil, nil, err
	}

	for _, name := range l.Unwanted {
		f, err := l.find(files, name)
		if err != nil {
			return nil, nil, err
		}
		f.goes = true
	}

	for _, path := range paths {
		if err := recoverSeries(files, path); err != nil {
			return nil, nil, err
		}
	}

	// Files of one command are no rivals, so each claims its own loaded copy before any looks for other versions.
	added, err := claimOwnCopies(ctx, files, paths)
	if err != nil {
		return nil, nil, err
	}

	for _, n := range added {
		hasPosition, err := l.settle(ctx, files, n)
		if err != nil {
			return nil, nil, err
		}
		if !hasPosition {
			further = append(further, n.path)
		}
	}
	return files, further, nil
}

// claimOwnCopies lets each path succeed the loaded file with its content, or else the one that was loaded from it.
func claimOwnCopies(ctx context.Context, files []*loadedFile, paths []string) ([]newFile, error) {
	added := make([]newFile, len(paths))

	for i, path := range paths {
		identity, err := linkedfile.Identify(ctx, path)
		if err != nil {
			return nil, err
		}
		where, err := whereaboutsOf(path)
		if err != nil {
			return nil, err
		}

		same := slices.IndexFunc(files, func(f *loadedFile) bool { return !f.goes && f.identity == identity })
		if same >= 0 {
			files[same].goes, files[same].successor = true, path
		}
		added[i] = newFile{path: path, whereabouts: where, isLoaded: same >= 0}
	}

	for i, n := range added {
		same := slices.IndexFunc(files, func(f *loadedFile) bool { return !f.goes && f.isAt(n.place, n.path) })
		if same >= 0 && !n.isLoaded {
			files[same].yieldTo(n.path)
			added[i].isLoaded = true
		}
	}
	return added, nil
}

// isAt reports whether the file was loaded from a path, whose folder has the digest place.
func (f File) isAt(place, path string) bool {
	return f.place == place && f.Name() == filepath.Base(path)
}

// yieldTo gives the file's position to one with other content.
func (f *loadedFile) yieldTo(path string) {
	f.goes = true
	f.successor, f.outdatedBy = path, path
}

// isVersionOf reports whether the file's path is known to differ from another only by dates and versions.
func (f File) isVersionOf(where whereabouts, path string) bool {
	return f.series == where.series && !f.isAt(where.place, path)
}

// mayBeVersionOf reports whether the file has the name of another version of a path, and its folder cannot tell.
func (f File) mayBeVersionOf(path string) bool {
	return f.series == "" && withoutVersions(f.Name()) == withoutVersions(filepath.Base(path))
}

// settle decides on the loaded files that a new one may outdate, and reports whether it takes the position of one.
func (l Loaded) settle(ctx context.Context, files []*loadedFile, n newFile) (hasPosition bool, err error) {
	var versions, others []*loadedFile
	for _, f := range files {
		switch {
		case f.goes:
		case f.isVersionOf(n.whereabouts, n.path):
			versions = append(versions, f)
		default:
			others = append(others, f)
		}
	}

	hasPosition = n.isLoaded
	if !hasPosition {
		namesake, err := l.outdatedNamesake(ctx, others, n.path)
		if err != nil {
			return false, err
		}
		if namesake != nil {
			namesake.yieldTo(n.path)
			hasPosition = true
		}
	}

	// If the new file only renews a loaded one, the operator has chosen to serve that beside the other versions.
	if len(versions) > 0 && l.Older == RefuseOlder && !hasPosition {
		return false, fmt.Errorf("the path %s differs from that of the loaded %s only by what looks like a date or a "+
			"version. If it has other data, such as another plate or chromosome, add --keep-older to serve both. If it is "+
			"an update, add --replace-older, which removes all variants of %[2]s", n.path, namesOf(versions))
	}
	if l.Older != KeepOlder && !hasPosition {
		if err := l.checkUnknownFolders(files, n); err != nil {
			return false, err
		}
	}
	if l.Older != ReplaceOlder {
		return hasPosition, nil
	}

	for _, f := range versions {
		f.yieldTo(n.path)
		if hasPosition {
			f.successor = ""
		}
		hasPosition = true
	}
	return hasPosition, nil
}

// checkUnknownFolders refuses a new file if only a guess could tell its older version. A file of a like name from an
// unknown folder may as well be another lab's, so --replace-older never drops it.
func (l Loaded) checkUnknownFolders(files []*loadedFile, n newFile) error {
	if slices.ContainsFunc(files, func(f *loadedFile) bool { return f.series == n.series }) {
		return nil
	}

	for _, f := range files {
		// Files in different folders often share a name, so that gets only a warning.
		if f.goes || f.Name() == filepath.Base(n.path) || !f.mayBeVersionOf(n.path) {
			continue
		}
		return fmt.Errorf("%s may be another version of the loaded %s, whose folder is unknown. To serve both, load it "+
			"with --keep-older, and without --replace-older. If %[2]s is outdated, first %s", n.path, f.Name(),
			l.HowToDrop(f.Name()))
	}
	return nil
}

func namesOf(files []*loadedFile) string {
	var names []string
	for _, f := range files {
		names = append(names, f.Name())
	}
	return strings.Join(names, ", ")
}

// outdatedNamesake returns the file that path replaces although it is not known to lie in the same folder, or nil.
// Files in different folders may share a name. So one that is read in place and still intact is another file. So is a
// copy from another folder, unless it is ClinVar's.
func (l Loaded) outdatedNamesake(ctx context.Context, files []*loadedFile, path string) (*loadedFile, error) {
	var copies []*loadedFile // from unknown folders
	for _, f := range files {
		if f.Name() != filepath.Base(path) {
			continue
		}

		switch {
		case f.inPlace != nil:
			if f.inPlace.Check(ctx) != nil {
				return f, ctx.Err()
			}
		case f.Traits.ClinVar:
			return f, nil
		case f.place == "":
			copies = append(copies, f)
		}
	}

	switch len(copies) {
	case 0:
		return nil, nil
	case 1:
		return copies[0], nil
	}
	return nil, fmt.Errorf("%s has the name of %d loaded files, and could replace any of them: rename it to add it, or "+
		"load the wanted files again after you %s", path, len(copies), l.HowToDrop(""))
}

// find returns the loaded file with a name or a path. The file itself may be gone.
func (l Loaded) find(files []*loadedFile, path string) (*loadedFile, error) {
	name := filepath.Base(path)
	named := slices.DeleteFunc(slices.Clone(files), func(f *loadedFile) bool { return f.Name() != name })

	if len(named) == 0 {
		return nil, fmt.Errorf("no loaded file of %s has the name %s: its files are %s", l.DB.Owner, name, namesOf(files))
	}

	// A path must not remove a namesake that is known to come from another folder.
	if len(named) == 1 && (path == name || named[0].place == "") {
		return named[0], nil
	}

	where, err := whereaboutsOf(path)
	if err != nil {
		return nil, err
	}
	for _, f := range named {
		if f.place == where.place {
			return f, nil
		}
	}

	if len(named) == 1 {
		return nil, fmt.Errorf("the loaded %s came from another folder than %s: if you mean that file, %s", name, path,
			l.HowToDrop(name))
	}
	return nil, fmt.Errorf("%d loaded files have the name %s: give the path from which one was loaded, or load the "+
		"wanted files again after you %s", len(named), name, l.HowToDrop(""))
}
