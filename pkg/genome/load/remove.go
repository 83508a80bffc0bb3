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
)

// RemoveConfig configures [Remove].
type RemoveConfig struct {
	// DB is a data folder or a single file.
	DB string
	// Names are names of databases, or of species as in [Config].
	Names []string
	// Kinds selects kinds of database, such as variation. The default is all.
	Kinds []string
}

// RemoveReport tells what [Remove] did.
type RemoveReport struct {
	Databases  []string `json:"databases"`
	Unfinished []string `json:"unfinished_loads"` // databases whose unfinished work was deleted
	Notes      []string `json:"notes"`
}

// Remove removes databases from a data folder or a single file in one step, and deletes their unfinished loads. If a
// name matches nothing, it changes nothing.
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

	var entries []genomedb.Entry
	for _, d := range l.change.next.Databases {
		entries = append(entries, entryOf(d))
	}

	report, err = selectRemoved(c, entries, want, advice.List(c.DB))
	if err != nil {
		return RemoveReport{}, err
	}
	if err := l.change.remove(ctx, report); err != nil {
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
	return report, checkNoOrphans(entries, selected)
}

// checkNoOrphans refuses to remove a core database without the other databases of its species, which need it.
func checkNoOrphans(entries []genomedb.Entry, removed map[string]bool) error {
	lostCore := map[string]string{}
	for _, d := range entries {
		if d.Kind == "core" && removed[d.Name] {
			lostCore[d.Owner] = d.Name
		}
	}

	for _, d := range entries {
		if d.Kind != "core" && !removed[d.Name] && lostCore[d.Owner] != "" {
			return fmt.Errorf("%s needs %s: remove both, or the species %s", d.Name, lostCore[d.Owner], d.Owner)
		}
	}
	return nil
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

	c.next.Databases = slices.DeleteFunc(c.next.Databases, func(d manifest.Database) bool {
		return slices.Contains(selected.Databases, d.Name)
	})
	return c.commit(ctx, func(string) {})
}
