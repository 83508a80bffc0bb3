package load

import (
	"context"
	"errors"
	"io/fs"
	"slices"

	"mirrornet/pkg/genomedb"
	"mirrornet/pkg/genomedb/folder"
	"mirrornet/pkg/genomedb/internal/homologystore"
)

// Lacking returns those owners for which a data folder has nothing of a kind, so that their load would replace nothing.
// An owner is a production name, or multi. The folder need not exist.
func Lacking(ctx context.Context, dir, kind string, owners []string) ([]string, error) {
	snapshot, err := folder.Open(dir)
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, folder.ErrNoManifest) {
		return owners, nil
	}
	if err != nil {
		return nil, err
	}
	defer snapshot.Close()

	var present []string
	for _, d := range snapshot.Manifest.Databases {
		takesNoDump := kind == "otherfeatures" && d.Meta[genomedb.ReleaseKey] != nil // it is from an annotation file
		if d.Kind == kind || takesNoDump {
			present = append(present, d.Owner)
		}
	}

	if kind == homologystore.Kind && len(present) > 0 {
		if present, err = speciesWithHomologies(ctx, dir); err != nil {
			return nil, err
		}
	}
	return slices.DeleteFunc(slices.Clone(owners), func(o string) bool { return slices.Contains(present, o) }), nil
}

func speciesWithHomologies(ctx context.Context, dir string) (species []string, err error) {
	genome, err := genomedb.Open(ctx, genomedb.Config{SQLite: dir})
	if err != nil {
		return nil, err
	}
	defer genome.Close()

	db, found := genome.Owned(homologystore.Owner, homologystore.Kind)
	if !found {
		return nil, nil
	}

	parts, err := homologystore.Parts(db.Meta)
	for _, part := range parts {
		species = append(species, part.Species)
	}
	return species, err
}
