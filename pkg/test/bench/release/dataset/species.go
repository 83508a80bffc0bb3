package dataset

import (
	"context"
	"fmt"
	"path/filepath"

	"mirrornet/pkg/test/bench/internal/dumps"
	"mirrornet/pkg/test/bench/internal/genemodel"
)

const release = 116

// species names a genome. Human has the number 0.
type species struct {
	number, taxon                 int
	name, alias, assembly, prefix string
}

var human = species{taxon: 9606, name: "homo_sapiens", alias: "human", assembly: "GRCh38", prefix: "ENS"}

// smallSpecies returns one of the further species. Their numbers start at 1.
func smallSpecies(number int) species {
	letters := []byte{byte(number / 26 / 26), byte(number / 26 % 26), byte(number % 26)}

	return species{
		number:   number,
		taxon:    5000 + number,
		name:     fmt.Sprintf("avis_%c%c%c", 'a'+letters[0], 'a'+letters[1], 'a'+letters[2]),
		alias:    fmt.Sprint("bird", number),
		assembly: fmt.Sprint("Avis", number),
		prefix:   fmt.Sprintf("ENS%c%c%c", 'A'+letters[0], 'A'+letters[1], 'A'+letters[2]),
	}
}

// Each purpose has its own random numbers, so that a change to one leaves the other data as it is.
const (
	geneStream = iota
	coreStream
	variantStream
	variationStream
	funcgenStream
	cohortStream
	cacheStream
	comparaStream
	keyStream
)

func (s species) random(chromosome int, stream uint64) genemodel.Random {
	return genemodel.NewRandom(uint64(s.number<<8|chromosome), stream)
}

// scatter maps the numbers below limit to each other, far from their order. limit must be less than 2^31.
func scatter(n, limit int) int {
	const prime = 2_654_435_761
	return n * prime % limit
}

// stableID returns the ID of the n-th gene (G), transcript (T), protein (P) or exon (E). As in Ensembl, neighbours have
// distant numbers.
func (s species) stableID(kind byte, n int) string {
	return fmt.Sprintf("%s%c%011d", s.prefix, kind, scatter(n, 4_000_037))
}

// A small species has one chromosome with the gene density of the human genome.
const (
	smallGenomeBases       = 120_000
	smallGenomeTranscripts = 20
)

// WriteSpecies writes the core databases of the small species from first to last to dir, as SPECIES/core.
func WriteSpecies(ctx context.Context, dir, testDatabases string, first, last int) error {
	schemas, err := readSchemas(testDatabases)
	if err != nil {
		return err
	}

	for number := first; number <= last && ctx.Err() == nil; number++ {
		s := smallSpecies(number)
		db := newCore(dumps.Create(filepath.Join(dir, s.name, "core"), schemas.core), s)
		db.addChromosome(newChromosome(s, 1, smallGenomeBases, smallGenomeTranscripts))
		if err := db.close(); err != nil {
			return err
		}
	}
	return ctx.Err()
}

// FirstGene returns the name of a small species and the stable ID of its first gene.
func FirstGene(number int) (speciesName, geneID string) {
	s := smallSpecies(number)
	return s.name, s.stableID('G', 1)
}

// addMeta adds the rows that every database of Ensembl has.
func addMeta(db *dumps.Writer, kind string) {
	db.Add("meta", metaColumns, nil, "schema_type", kind)
	db.Add("meta", metaColumns, nil, "schema_version", release)
}

const metaColumns = "species_id meta_key meta_value"
