package homology

import (
	"context"
	"errors"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/util/lists"
)

// Homologue is a gene that is related to a query gene. Numbers are text, and an unknown value is empty.
type Homologue struct {
	Type          string // ortholog_one2one, within_species_paralog …
	Gene, Protein string // stable IDs; a non-coding gene has a transcript in place of the protein
	QueryProtein  string

	// Identity is a percentage of this gene's sequence, and QueryIdentity one of the query gene's.
	Identity, QueryIdentity string

	GeneOrder, GenomeCoverage string // percentages
	HighConfidence            string // 0 or 1
	Ancestor                  string

	Name, Sequence, Start, End string // of the gene
}

// Details is a set of the fields of a [Homologue] that not all sources have.
type Details uint

const (
	WithGene Details = 1 << iota // Name, Sequence, Start and End
	WithAncestor
	WithGeneOrder
	WithGenomeCoverage
	WithConfidence
)

// Reader gives the homologues that the genes of one species have in another. They are orthologues, or paralogues if
// both species are the same.
type Reader interface {
	// Of returns the homologues of some genes by their stable IDs. Each list is sorted by ID.
	Of(ctx context.Context, genes []string) (map[string][]Homologue, error)
}

// Open returns a reader that fills the wanted details. other is a production name, and need not be loaded.
//
// It reads Ensembl's homology files if all that may have such pairs are loaded, and else the compara database. If
// neither can give a complete result, the error is a [genomedb.Refusal] that says what to load.
func Open(ctx context.Context, r *genomedb.Registry, s *genomedb.Species, other string, want Details) (Reader, error) {
	files, filesErr := openFiles(ctx, r, s, other, want)
	if !isRefusal(filesErr) {
		return files, filesErr
	}

	database, err := openCompara(ctx, r, s, other)
	if database == nil && err == nil {
		return nil, filesErr
	}
	return database, err
}

func isRefusal(err error) bool {
	_, is := errors.AsType[*genomedb.Refusal](err)
	return is
}

// Partners returns the sorted production names of the species that the loaded homology files and compara databases
// name. [Open] tells whether the data has all pairs with one of them.
func Partners(ctx context.Context, r *genomedb.Registry) ([]string, error) {
	files, err := loadedFiles(ctx, r)
	if err != nil {
		return nil, err
	}
	names := slices.Clone(files.named)

	for _, d := range r.Databases() {
		if d.Kind != "compara" {
			continue
		}

		compared, err := d.ComparedSpecies(ctx)
		if err != nil {
			return nil, err
		}
		names = append(names, compared...)
	}

	return slices.DeleteFunc(lists.SortedSet(names), func(name string) bool { return name == "ancestral_sequences" }), nil
}

// sortByGene sorts each list, and removes repeated genes. Early files have a pair in both directions.
func sortByGene(found map[string][]Homologue) {
	for gene, list := range found {
		slices.SortStableFunc(list, func(a, b Homologue) int { return strings.Compare(a.Gene, b.Gene) })
		found[gene] = slices.CompactFunc(list, func(a, b Homologue) bool { return a.Gene == b.Gene })
	}
}
