package compara

import (
	"context"
	"maps"
	"slices"
	"unicode"
	"unicode/utf8"

	"mirrornet/pkg/genome/genomedb"
)

// Taxon holds the names of an NCBI taxon. Unknown fields are empty.
type Taxon struct {
	Name       string // scientific name
	CommonName string
	Age        string // divergence time in millions of years, as stored
}

// commonClasses are the name classes that supply a common name, best first.
var commonClasses = []string{"ensembl alias name", "blast name", "genbank common name", "common name",
	"equivalent name"}

// readTaxa reads the taxa whose IDs are the keys of ids.
func (db *DB) readTaxa(ctx context.Context, ids map[int64]int) (map[int64]Taxon, error) {
	taxa := map[int64]Taxon{}
	if !db.HasTable("ncbi_taxa_name") {
		return taxa, nil
	}
	best := map[int64]int{}
	const query = "SELECT taxon_id, name, name_class FROM {ncbi_taxa_name} WHERE taxon_id IN (%s)"
	return taxa, genomedb.EachOf(ctx, db.Database, query, nil, slices.Sorted(maps.Keys(ids)),
		func(scan func(...any) error) error {
			var id int64
			var name, class string
			if err := scan(&id, &name, &class); err != nil || name == "" {
				return err
			}
			t := taxa[id]
			switch rank := slices.Index(commonClasses, class); {
			case class == "scientific name":
				t.Name = name
			case class == "ensembl timetree mya" && name != "0":
				t.Age = name
			case rank < 0:
			case t.CommonName == "" || rank < best[id] || (rank == best[id] && len(name) < len(t.CommonName)):
				first, size := utf8.DecodeRuneInString(name)
				t.CommonName, best[id] = string(unicode.ToUpper(first))+name[size:], rank
			}
			taxa[id] = t
			return nil
		})
}
