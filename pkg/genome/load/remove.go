package load

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/protocol/advice"
	"mirrornet/pkg/protocol/manifest"
	"mirrornet/pkg/util/lists"
)

// RemoveConfig configures [Remove].
type RemoveConfig struct {
	// DB is a data folder or a single file.
	DB string
	// Names are names of databases, or of species as in [Config]. Or they are serials of a folder's kept releases.
	Names []string
	// Kinds selects kinds of database, such as variation. The default is all.
	Kinds []string
	// KeepArchives allows the removal although an archive goes on serving the data.
	KeepArchives bool

	// Confirm, if not nil, is called before databases leave the releases with these serials. Its error ends the removal.
	Confirm func(databases []string, serials []int64) error
}

// RemoveReport tells what [Remove] did.
type RemoveReport struct {
	Databases  []string `json:"databases"`
	Unfinished []string `json:"unfinished_loads"`   // databases whose unfinished work was deleted
	Releases   []int64  `json:"releases,omitempty"` // serials
	Notes      []string `json:"notes"`
}

// ErrHalfRemoved is wrapped by the error of a removal that has changed a folder's history, but not its manifest.
var ErrHalfRemoved = errors.New("the publication has lost the databases, but the folder has not; repeat the command")

// Remove removes databases from a data folder or a single file in one step, and deletes their unfinished loads. A
// folder's kept releases lose them too. If a name matches nothing, Remove changes nothing.
func Remove(ctx context.Context, c RemoveConfig) (report RemoveReport, err error) {
	if len(c.Names) == 0 {
		return report, errors.New("name at least one species or database to remove")
	}
	want, err := newSelection(Config{Species: c.Names, Kinds: c.Kinds})
	if err != nil {
		return report, err
	}
	if !folder.Is(c.DB) {
		return removeFromFile(ctx, c, want)
	}
	if err := checkIsDataFolder(c.DB); err != nil {
		return report, err
	}

	l := newLoader(Config{DB: c.DB})
	if err := l.lockTarget(ctx, c.DB, false); err != nil {
		return report, err
	}
	defer func() { err = errors.Join(err, l.unlockTarget()) }()

	if slices.ContainsFunc(c.Names, isSerial) {
		report, err = l.change.removeReleases(ctx, c)
	} else {
		report, err = l.change.removeDatabases(ctx, c, want)
	}
	if err != nil {
		return RemoveReport{}, err
	}

	report.Notes = append([]string{}, l.notes...)
	return report, nil
}

// checkIsDataFolder fails unless dir holds data or an unfinished load.
func checkIsDataFolder(dir string) error {
	if len(Unfinished(dir)) > 0 {
		return nil
	}

	snapshot, err := folder.Open(dir)
	if err != nil {
		return err
	}
	return snapshot.Close()
}

// selectRemoved finds the databases and unfinished loads of c.Names. want holds them as production names. hint tells
// where to find the right names.
func selectRemoved(c RemoveConfig, entries []genomedb.Entry, want selection, hint string) (RemoveReport, error) {
	var loaded, unfinished []dumpFolder
	for _, e := range entries {
		loaded = append(loaded, dumpFolder{entry: e})
	}
	for _, name := range Unfinished(c.DB) {
		entry, _, _ := genomedb.ParseName(name)
		entry.Name = name
		unfinished = append(unfinished, dumpFolder{entry: entry})
	}
	all := slices.Concat(loaded, unfinished)
	want = want.among(all)

	selected := map[string]bool{}
	for i, name := range c.Names {
		one := selection{species: []string{preferExact(all, name, want.species[i])}, kinds: want.kinds}
		if !slices.ContainsFunc(all, one.matches) {
			return RemoveReport{}, fmt.Errorf("no database in %s matches %s; %s", c.DB, one, hint)
		}
		for _, s := range all {
			selected[s.entry.Name] = selected[s.entry.Name] || one.matches(s)
		}
	}

	namesOf := func(sources []dumpFolder) []string {
		found := []string{}
		for _, s := range sources {
			if selected[s.entry.Name] {
				found = append(found, s.entry.Name)
			}
		}
		return found
	}
	report := RemoveReport{Databases: namesOf(loaded), Unfinished: namesOf(unfinished)}
	return report, nil
}

// checkNoOrphans refuses to remove a core database without the other databases of its species, which need it.
func checkNoOrphans(entries []genomedb.Entry, names []string) error {
	isRemoved := func(d genomedb.Entry) bool { return slices.Contains(names, d.Name) }

	lostCore := map[string]string{}
	for _, d := range entries {
		if d.Kind == "core" && isRemoved(d) {
			lostCore[d.Owner] = d.Name
		}
	}

	for _, d := range entries {
		if d.Kind != "core" && !isRemoved(d) && lostCore[d.Owner] != "" {
			return fmt.Errorf("%s needs %s: remove both, or the species %s", d.Name, lostCore[d.Owner], d.Owner)
		}
	}
	return nil
}

// removeDatabases removes the selected databases from the folder and from its history.
func (c *change) removeDatabases(ctx context.Context, cfg RemoveConfig, want selection) (RemoveReport, error) {
	if !cfg.KeepArchives {
		if err := checkNamesNotArchived(cfg); err != nil {
			return RemoveReport{}, err
		}
	}

	manifests := []*manifest.Manifest{c.next}
	for _, r := range c.writer.History().Releases() {
		manifests = append(manifests, r.Manifest)
	}

	// A species must leave the publication even if a later load has renamed its databases, or has dropped them.
	stored, err := c.writer.Compressed()
	if err != nil {
		return RemoveReport{}, err
	}
	for _, m := range manifests {
		stored = append(stored, m.Databases...)
	}
	stored = slices.Concat(c.next.Databases, stored) // the report keeps the folder's order

	report, err := selectRemoved(cfg, distinctEntries(stored), want, advice.List(cfg.DB))
	if err != nil {
		return RemoveReport{}, err
	}

	for _, m := range manifests {
		if err := checkNoOrphans(distinctEntries(m.Databases), report.Databases); err != nil {
			return RemoveReport{}, err
		}
	}

	if err := c.confirmLoss(cfg, report.Databases); err != nil {
		return RemoveReport{}, err
	}
	return report, c.remove(ctx, report)
}

// confirmLoss calls cfg.Confirm if the publication or a kept release has one of the databases.
func (c *change) confirmLoss(cfg RemoveConfig, databases []string) error {
	if cfg.Confirm == nil {
		return nil
	}

	// Without a history, only the signed manifest tells what is published.
	offered, err := c.writer.Offered()
	if err != nil {
		return err
	}

	releases := []*manifest.Manifest{offered}
	for _, r := range c.writer.History().Releases() {
		releases = append(releases, r.Manifest)
	}

	isRemoved := func(d manifest.Database) bool { return slices.Contains(databases, d.Name) }
	var serials []int64
	for _, m := range releases {
		if m != nil && slices.ContainsFunc(m.Databases, isRemoved) {
			serials = append(serials, m.Serial)
		}
	}

	if len(serials) == 0 {
		return nil
	}
	return cfg.Confirm(databases, lists.SortedSet(serials))
}

// distinctEntries describes the first database of each name.
func distinctEntries(databases []manifest.Database) (entries []genomedb.Entry) {
	seen := map[string]bool{}
	for _, d := range databases {
		if !seen[d.Name] {
			seen[d.Name] = true
			entries = append(entries, entryOf(d))
		}
	}
	return entries
}

func (c *change) remove(ctx context.Context, selected RemoveReport) error {
	for _, name := range selected.Unfinished {
		if err := errors.Join(removeWork(c.path(loadDir, name)), removeWork(c.path(fetchDir, name))); err != nil {
			return err
		}
	}
	if len(selected.Databases) == 0 {
		return nil
	}

	// The history goes first. After a kill between the steps, the next rollback could otherwise revive the databases.
	if err := c.writer.Strike(selected.Databases); err != nil {
		return err
	}

	c.next.Databases = slices.DeleteFunc(c.next.Databases, func(d manifest.Database) bool {
		return slices.Contains(selected.Databases, d.Name)
	})

	hasHistory := c.writer.History().Published != nil
	err := c.commit(ctx, func(string) {})
	switch {
	case !hasHistory:
		return err
	case err != nil:
		return fmt.Errorf("%w: %w", ErrHalfRemoved, err)
	}

	c.note("the removal also applies to the publication and all kept releases, so no rollback undoes it")
	return nil
}
