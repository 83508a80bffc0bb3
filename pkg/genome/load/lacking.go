package load

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/genome/genomedb/schema/coregroup"
	"mirrornet/pkg/genome/genomedb/schema/homologyschema"
)

// Lacking returns those owners for which a data folder has nothing of a kind, so that their load would replace nothing.
// An owner is a production name, or multi. The folder need not exist. An incomplete core database counts as lacking.
func Lacking(ctx context.Context, dir, kind string, owners []string) ([]string, error) {
	return LackingGroups(ctx, dir, kind, owners, nil)
}

// LackingGroups is like [Lacking], but a core database needs only the groups of [Config.Groups].
func LackingGroups(ctx context.Context, dir, kind string, owners, groups []string) ([]string, error) {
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
		lacksGroups := len(d.Deferred) > 0 && (len(groups) == 0 || coregroup.Covers(groups, d.Deferred...))
		if (d.Kind == kind && !lacksGroups) || takesNoDump {
			present = append(present, d.Owner)
		}
	}

	if kind == homologyschema.Kind && len(present) > 0 {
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

	db, found := genome.Owned(homologyschema.Owner, homologyschema.Kind)
	if !found {
		return nil, nil
	}

	parts, err := homologyschema.Parts(db.Meta)
	for _, part := range parts {
		species = append(species, part.Species)
	}
	return species, err
}

// Incomplete is a core database that lacks groups of tables.
type Incomplete struct {
	Species string   `json:"species"`
	Lacks   []string `json:"lacking_groups"`
	Remedy  string   `json:"remedy"`
}

func (i Incomplete) String() string {
	return fmt.Sprintf("%s lacks groups of tables (%s); %s", i.Species, strings.Join(i.Lacks, ", "), i.Remedy)
}

// IncompleteIn lists the incomplete databases of a data folder. It finds none in a folder that cannot be served.
func IncompleteIn(ctx context.Context, dir string) (list []Incomplete) {
	genome, err := genomedb.Open(ctx, genomedb.Config{SQLite: dir})
	if err != nil {
		return nil
	}
	defer genome.Close()

	for _, core := range genome.Incomplete() {
		list = append(list, describeIncomplete(core, dir))
	}
	return list
}

func describeIncomplete(core *genomedb.Database, dir string) Incomplete {
	var from string
	if files, _ := core.Sources(); len(files) > 0 { // without them, the advice names Ensembl's site
		from = files[0].URL[:strings.LastIndex(files[0].URL, "/")+1]
	}

	lacks := slices.DeleteFunc(coregroup.All(), func(group string) bool { return core.RefuseGroups(group) == nil })
	return Incomplete{core.Owner, lacks, core.Advice().Complete(from, dir)}
}
