package load

import (
	"context"
	"errors"
	"fmt"
	"os"

	"mirrornet/pkg/genome/genomedb"
)

// removeFromFile is [Remove] for a single file. Like a load, it changes a copy and renames that over the file.
func removeFromFile(ctx context.Context, c RemoveConfig, want selection) (report RemoveReport, err error) {
	if _, err := os.Stat(c.DB); err != nil {
		return report, err
	}

	p, err := openPartial(c.DB)
	if err != nil {
		return report, err
	}

	// Until the copy begins, the folder may hold the work of a load.
	hasUnfinishedLoad := p.holdsDumps()
	release := p.close
	if hasUnfinishedLoad {
		release = p.unlock
	}
	defer func() { err = errors.Join(err, release()) }()

	report, err = selectRemovedInFile(ctx, c, want)
	if err != nil {
		return RemoveReport{}, err
	}

	report.Notes = []string{}
	if hasUnfinishedLoad {
		report.Notes = append(report.Notes, "the unfinished load of "+c.DB+" will start anew, because the file has changed")
	}

	release = p.close
	return report, p.replaceWithout(ctx, report.Databases)
}

func selectRemovedInFile(ctx context.Context, c RemoveConfig, want selection) (RemoveReport, error) {
	db, err := openReadOnly(ctx, c.DB)
	if err != nil {
		return RemoveReport{}, err
	}
	defer db.close()

	entries, err := genomedb.Catalogue(ctx, db.conn)
	if err != nil {
		return RemoveReport{}, fmt.Errorf("%s is no genome file: %w", c.DB, err)
	}

	var names []string
	for _, e := range entries {
		names = append(names, e.Name)
	}

	report, err := selectRemoved(c, entries, want, fmt.Sprintf("it has %s", firstOf(names)))
	if err != nil {
		return RemoveReport{}, err
	}
	return report, checkNoOrphans(entries, report.Databases)
}

// replaceWithout replaces the target by a copy that lacks some databases.
func (p *partial) replaceWithout(ctx context.Context, databases []string) error {
	if err := p.beginWithoutResume(ctx, p.target); err != nil {
		return err
	}
	if err := p.closeFile(); err != nil {
		return err
	}

	err := p.amend(ctx, func(ctx context.Context, db *sqlite) error {
		for _, name := range databases {
			if err := db.drop(ctx, name); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	return replace(p.path(fileName), p.target)
}
