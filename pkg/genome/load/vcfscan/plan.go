package vcfscan

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"mirrornet/pkg/genome/load/urlfile"
	"mirrornet/pkg/util/lists"
)

// This file decides which loaded files stay. older.go tells how a loaded file relates to a new one.

// Older tells what becomes of a loaded file that is an older version of a new one.
type Older int

const (
	RefuseOlder  Older = iota // the load fails, because the old records would stay in force unnoticed
	ReplaceOlder              // the loaded file goes
	KeepOlder                 // both are served
)

// Plan holds the fates of the loaded files.
type Plan struct {
	Loaded
	files   []*loadedFile
	further []string // the new paths that take the position of no loaded file
}

// NewPlan returns a plan in which all files stay.
func NewPlan(ctx context.Context, l Loaded) (*Plan, error) {
	files, err := l.readFiles(ctx)
	if err != nil {
		return nil, err
	}
	return &Plan{Loaded: l, files: files}, nil
}

// Going returns the names of the files that do not stay.
func (p *Plan) Going() (names []string) {
	for _, f := range p.files {
		if f.goes {
			names = append(names, f.Name())
		}
	}
	return names
}

// StayingSequences returns the IDs of the sequences on which the files that stay have variants.
func (p *Plan) StayingSequences(ctx context.Context) ([]int64, error) {
	return p.sequencesOf(ctx, p.staying()...)
}

func (p *Plan) sequencesOf(ctx context.Context, files ...*loadedFile) (all []int64, err error) {
	for _, f := range files {
		ids, err := f.home.Sequences(ctx, p.DB, f.firstChunk, f.lastChunk)
		if err != nil {
			return nil, err
		}
		all = append(all, ids...)
	}
	return lists.SortedSet(all), nil
}

func (p *Plan) staying() []*loadedFile {
	return slices.DeleteFunc(slices.Clone(p.files), func(f *loadedFile) bool { return f.goes })
}

// Add decides what the files of c replace, and fails if only the user can tell. c.Genome is the one for which the
// loaded files were loaded. withGenes has the SHA-256 of those that go anyway, because their genes do.
func (p *Plan) Add(ctx context.Context, c Config, older Older, withGenes []string) error {
	added, err := p.readNewFiles(ctx, c)
	if err != nil {
		return err
	}

	// Files of one command are no rivals, so each claims its own loaded copy before any looks for other versions.
	for _, n := range added {
		if err := p.claimByContent(ctx, n); err != nil {
			return err
		}
	}
	for _, n := range added {
		if err := p.checkNotBack(n, older); err != nil {
			return err
		}
	}
	for _, n := range added {
		p.claimByPath(n)
	}

	// The load's report names the files of the earlier genes by itself.
	for _, f := range p.files {
		if slices.Contains(withGenes, f.Kept.SHA256) {
			f.goes, f.outdatedBy = true, ""
		}
	}

	for _, n := range added {
		if err := p.settle(ctx, c, n, older); err != nil {
			return err
		}
		if !n.hasPosition {
			p.further = append(p.further, n.path)
		}
	}
	return nil
}

func (p *Plan) readNewFiles(ctx context.Context, c Config) (added []*newFile, err error) {
	for _, path := range c.Paths {
		n, err := readNewFile(ctx, c, path)
		if err != nil {
			return nil, err
		}
		added = append(added, n)

		if err := recoverSeries(p.files, path); err != nil {
			return nil, err
		}
	}
	return added, nil
}

// claimByContent lets a new file succeed the loaded one with its content, whatever their names are.
func (p *Plan) claimByContent(ctx context.Context, n *newFile) error {
	for _, f := range p.staying() {
		isSame, err := n.hasContentOf(ctx, f)
		if err != nil {
			return err
		}

		if isSame {
			f.goes, f.successor = true, n.path
			n.hasPosition = true
			return nil
		}
	}
	return nil
}

// checkNotBack refuses a ClinVar that is earlier than the loaded one, as from a site that lags.
func (p *Plan) checkNotBack(n *newFile, older Older) error {
	// Renewing a loaded file changes no verdict.
	if older == KeepOlder || n.hasPosition {
		return nil
	}

	for _, f := range p.staying() {
		isRelated := !n.isOfOtherSource(f) && (n.isDatedLike(f) || f.series.is(n.series))
		if isRelated && n.predates(f) {
			return fmt.Errorf("%s is ClinVar of %s, and the loaded %s is of %s. To serve both, load it with "+
				"--keep-older, and without --replace-older. To go back, first %s", n.label, n.traits.Edition(), f.Name(),
				f.Traits.Edition(), p.HowToDrop(f.Name()))
		}
	}
	return nil
}

// claimByPath lets a new file succeed the one that was loaded from its path or URL.
func (p *Plan) claimByPath(n *newFile) {
	for _, f := range p.staying() {
		if !n.hasPosition && n.renews(f) {
			n.replace(f)
		}
	}
}

// replace makes a loaded file go for one with other content, which takes its position unless it has one.
func (n *newFile) replace(f *loadedFile) {
	f.goes, f.outdatedBy = true, n.path
	if !n.hasPosition {
		f.successor, n.hasPosition = n.path, true
	}
}

// inheritedSource returns the name of the loaded file that a new one replaces, or "".
func (p *Plan) inheritedSource(path string) (name string) {
	for _, f := range p.files {
		isPreferred := f.successor == path || (f.outdatedBy == path && name == "")
		if isPreferred && f.Traits.Source != "" {
			name = f.Traits.Source
		}
	}
	return name
}

// settle decides on the loaded files that a new one may outdate.
func (p *Plan) settle(ctx context.Context, c Config, n *newFile, older Older) error {
	// If the new file only renews a loaded one, the operator has chosen to serve that beside the other versions.
	if n.hasPosition && older != ReplaceOlder {
		return nil
	}

	kin, err := p.kinOf(ctx, c, n, older)
	if err != nil {
		return err
	}

	if !n.hasPosition {
		namesake, err := p.outdatedNamesake(ctx, kin.unknown, n)
		if err != nil {
			return err
		}
		if namesake != nil {
			n.replace(namesake)
		}
	}

	if len(kin.older) > 0 && older == RefuseOlder && !n.hasPosition {
		return fmt.Errorf("%s may be a newer version of the loaded %s, because %s. If it has other data, such as "+
			"another plate or chromosome, add --keep-older to serve both. If it is an update, add --replace-older, "+
			"which removes all variants of %[2]s", n.label, namesOf(kin.older), kin.reason)
	}
	if older != KeepOlder && !n.hasPosition {
		if err := p.checkUnknownFolders(kin.unknown, n); err != nil {
			return err
		}
	}

	if older == ReplaceOlder {
		for _, f := range kin.older {
			n.replace(f)
		}
	}
	return nil
}

// checkUnknownFolders refuses a new file if only a guess could tell its older version. A file of a like name from an
// unknown folder may as well be another lab's, so --replace-older never drops it.
func (p *Plan) checkUnknownFolders(files []*loadedFile, n *newFile) error {
	if slices.ContainsFunc(p.files, func(f *loadedFile) bool { return f.series.is(n.series) }) {
		return nil
	}

	for _, f := range files {
		// Files in different folders often share a name, so that gets only a warning.
		if f.Name() == n.name() || !f.mayBeVersionOf(n.path) {
			continue
		}
		return fmt.Errorf("%s may be another version of the loaded %s, whose folder is unknown. To serve both, load it "+
			"with --keep-older, and without --replace-older. If %[2]s is outdated, first %s", n.label, f.Name(),
			p.HowToDrop(f.Name()))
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

// outdatedNamesake returns the file that n replaces although it is not known to lie in the same folder, or nil.
// Files in different folders may share a name. So one that is read in place and still intact is another file. So is a
// copy from another folder, unless it is ClinVar's and lacks a date.
func (p *Plan) outdatedNamesake(ctx context.Context, files []*loadedFile, n *newFile) (*loadedFile, error) {
	var copies []*loadedFile // from unknown folders
	for _, f := range files {
		if f.Name() != n.name() {
			continue
		}

		switch {
		case f.inPlace != nil && !f.IsOwned:
			if f.inPlace.Check(ctx) != nil {
				return f, ctx.Err()
			}
		case f.Traits.ClinVar && f.Traits.Source == n.traits.Source:
			return f, nil
		case !f.place.isKnown():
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
		"load the wanted files again after you %s", n.label, len(copies), p.HowToDrop(""))
}

// Drop makes the file with a name, a path or a URL go. The file itself may be gone.
func (p *Plan) Drop(given string) error {
	f, err := p.find(given)
	if err == nil {
		f.goes = true
	}
	return err
}

func (p *Plan) find(given string) (*loadedFile, error) {
	name, label := filepath.Base(given), given
	where, err := whereaboutsOfPath(given, p.Folder)

	if urlfile.Is(given) {
		var source urlfile.Source
		source, err = urlfile.Parse(given)
		name, label = filepath.Base(source.Path), source.Label
		where = whereaboutsOfURL(source)
	}
	if err != nil {
		return nil, err
	}

	named := slices.DeleteFunc(slices.Clone(p.files), func(f *loadedFile) bool { return f.Name() != name })
	if len(named) == 0 {
		return nil, fmt.Errorf("no loaded file of %s has the name %s: its files are %s", p.DB.Owner, name,
			namesOf(p.files))
	}

	// A path must not remove a namesake that is known to come from another folder.
	if len(named) == 1 && (given == name || !named[0].place.isKnown()) {
		return named[0], nil
	}

	there := slices.DeleteFunc(slices.Clone(named), func(f *loadedFile) bool { return !f.place.is(where.place) })
	switch {
	case len(there) == 1:
		return there[0], nil
	case len(there) > 1:
		return nil, fmt.Errorf("%d loaded files came from %s: load the wanted one again with --replace-older, or %s",
			len(there), label, p.HowToDrop(""))
	case len(named) == 1:
		return nil, fmt.Errorf("the loaded %s came from another folder than %s: if you mean that file, %s", name, label,
			p.HowToDrop(name))
	}
	return nil, fmt.Errorf("%d loaded files have the name %s: give the path from which one was loaded, or load the "+
		"wanted files again after you %s", len(named), name, p.HowToDrop(""))
}
