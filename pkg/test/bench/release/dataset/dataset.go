// Package dataset generates data with the counts and density of an Ensembl release. All sequences and names are
// invented. The schemas are Ensembl's own, read from its test databases. The same [Size] gives the same files.
package dataset

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"mirrornet/pkg/test/bench/internal/dumps"
	"mirrornet/pkg/test/bench/internal/genemodel"
)

// Version changes whenever this package writes other files for the same [Size].
const Version = 3

// The files and folders of a data set.
const (
	Dumps       = "dumps" // SPECIES/KIND
	FASTA       = "genome.fa"
	GFF3        = "genes.gff3"
	PersonVCF   = "person.vcf" // sorted; the INFO field RS has the number of a known variant
	DenseVCF    = "dense.vcf"  // the lines of PersonVCF that lie in dense stretches
	Collections = "vcf_config.json"
	VEPCache    = "vep"
)

// Size says how much of everything a data set has.
type Size struct {
	Bases, Chromosomes, Transcripts int

	// DenseVariants lie at one in 3 bp: a sixth in one long stretch, and the rest in islands of 10 kb.
	DenseVariants int
	// PersonVariants are spread over the genome. 95% of them are further known variants.
	PersonVariants int
	// StoredIslands is the number of islands whose variants have rows in transcript_variation.
	StoredIslands int

	Phenotypes int
	// Families is the number of gene trees. With 0, there is no compara or ontology database, and no cohort.
	Families, Relatives, Taxa, Terms int
	VEPCache                         bool
}

// Release returns the size of a human release, multiplied by a scale from 0.001 to 1.
func Release(scale float64) Size {
	scaled := func(full, least int) int { return max(int(float64(full)*scale), least) }
	bases := scaled(3_100_000_000, 0)

	return Size{
		Bases: bases, Chromosomes: min(bases/3_000_000+1, 24), Transcripts: scaled(670_670, 0),
		DenseVariants: scaled(10_000_000, 25_000), PersonVariants: scaled(4_000_000, 0),
		Phenotypes: scaled(50_000, 0),
		Families:   scaled(3000, 4), Relatives: scaled(99, 3), Taxa: scaled(500_000, 10_000), Terms: scaled(100_000, 0),
	}
}

// Chromosome returns the size of a small human chromosome with its VEP cache. Below a scale of 0.1, it shrinks.
func Chromosome(scale float64) Size {
	scaled := func(full, least int) int { return max(int(float64(full)*min(10*scale, 1)), least) }
	bases := scaled(50_000_000, 2_000_000)

	return Size{
		Bases: bases, Chromosomes: 1, Transcripts: bases / 6000,
		DenseVariants: scaled(800_000, 12_000), PersonVariants: bases / 750, StoredIslands: scaled(10, 1),
		Phenotypes: scaled(1000, 10), VEPCache: true,
	}
}

// Variant is a variant in VCF form.
type Variant struct {
	genemodel.Change
	Chromosome string
	Name       string // empty if the variant is not known
}

// Summary counts what was written, and lists the keys that the dumps do not reveal quickly.
type Summary struct {
	Genes, Transcripts                     int
	KnownVariants, StoredConsequences      int
	PersonVariants, PersonVariantsDense    int
	PersonVariantsInGenes, RowsInsideGenes int // the transcripts within 5 kb of those variants

	// Probes are known SNVs in islands, in random order. An island recurs only after all others.
	Probes []Variant
	// Scattered is a sample of the person's variants, in random order.
	Scattered []Variant
	// LongStretch is the longest dense stretch. It lies on chromosome 1.
	LongStretch genemodel.Span
	// StoredProteins have variants with rows in transcript_variation.
	StoredProteins []string
	// Cohort lists common variants that have genotypes, by position.
	Cohort []Variant
	// CohortTranscripts are the first coding transcripts from where the genotypes begin.
	CohortTranscripts []string
}

// schemas holds Ensembl's schema of each kind of database.
type schemas struct{ core, variation, funcgen, compara, ontology *dumps.Schema }

func readSchemas(testDatabases string) (s schemas, err error) {
	for dir, schema := range map[string]**dumps.Schema{
		"homo_sapiens/core": &s.core, "homo_sapiens/variation": &s.variation, "homo_sapiens/funcgen": &s.funcgen,
		"homology/compara": &s.compara, "multi/ontology": &s.ontology,
	} {
		*schema, err = dumps.ReadSchema(filepath.Join(testDatabases, dir))
		if err != nil {
			return s, err
		}
	}
	return s, nil
}

// Write writes a data set to dir. testDatabases is the folder test-genome-DBs of Ensembl's REST server.
func Write(ctx context.Context, dir, testDatabases string, size Size) (*Summary, error) {
	schemas, err := readSchemas(testDatabases)
	if err != nil {
		return nil, err
	}

	g := &generator{dir: dir, size: size, layout: newLayout(size), summary: &Summary{}}
	g.core = newCore(dumps.Create(g.dumpDir(human.name, "core"), schemas.core), human)
	g.variation = newVariation(dumps.Create(g.dumpDir(human.name, "variation"), schemas.variation), size)
	g.funcgen = newFuncgen(dumps.Create(g.dumpDir(human.name, "funcgen"), schemas.funcgen))

	err = g.writeGenome(ctx)
	if err = errors.Join(err, g.core.close(), g.variation.close(), g.funcgen.close()); err != nil {
		return nil, err
	}

	if size.Families > 0 {
		err = errors.Join(
			writeCompara(dumps.Create(g.dumpDir("multi", "compara"), schemas.compara), g.layout, g.families),
			writeOntology(dumps.Create(g.dumpDir("multi", "ontology"), schemas.ontology), size.Terms))
	}

	g.finishSummary()
	return g.summary, err
}

// generator writes the human genome, one chromosome at a time.
type generator struct {
	dir     string
	size    Size
	layout  layout
	summary *Summary

	core      *core
	variation *variation
	funcgen   *funcgen

	families []family
	probes   [][]Variant // the first of each island, the second of each, and so on
}

func (g *generator) dumpDir(species, kind string) string {
	return filepath.Join(g.dir, Dumps, species, kind)
}

// textFiles are the open files that hold the whole genome.
type textFiles struct{ fasta, gff3, person, dense *bufio.Writer }

func (g *generator) writeGenome(ctx context.Context) (err error) {
	var text textFiles
	for name, out := range map[string]**bufio.Writer{
		FASTA: &text.fasta, GFF3: &text.gff3, PersonVCF: &text.person, DenseVCF: &text.dense,
	} {
		f, failed := os.Create(filepath.Join(g.dir, name))
		if failed != nil {
			return failed
		}
		*out = bufio.NewWriterSize(f, 1<<20)
		defer func() { err = errors.Join(err, (*out).Flush(), f.Close()) }()
	}

	text.gff3.WriteString("##gff-version 3\n")
	text.person.WriteString(g.layout.vcfHeader() + "\n")
	text.dense.WriteString(g.layout.vcfHeader() + "\n")

	for number := 1; number <= g.size.Chromosomes; number++ {
		if err := ctx.Err(); err != nil {
			return err
		}
		if err := g.writeChromosome(number, text); err != nil {
			return fmt.Errorf("chromosome %d: %w", number, err)
		}
	}
	return nil
}

func (g *generator) writeChromosome(number int, text textFiles) error {
	c := newChromosome(human, number, g.layout.length(number), g.layout.share(g.size.Transcripts, number))
	g.core.addChromosome(c)

	genemodel.WriteFASTA(text.fasta, c.name, c.bases)
	for _, gene := range c.genes {
		gene.WriteGFF3(text.gff3, c.name)
	}

	v := newVariants(c, g.layout)
	v.writeVCF(text.person, text.dense)
	g.variation.addChromosome(v)
	regulatory := g.funcgen.addChromosome(c)

	g.families = append(g.families, c.families(g.layout.share(g.size.Families, number))...)
	g.noteKeys(v)

	if g.size.VEPCache {
		return writeVEPCache(filepath.Join(g.dir, VEPCache), v, regulatory)
	}
	if number == 1 {
		var err error
		g.summary.Cohort, err = writeCohort(g.dir, v, g.layout)
		return err
	}
	return nil
}

const (
	wantedProbes   = 1200
	scatteredOneIn = 200 // of the person's variants
)

// noteKeys adds a chromosome's variants to the summary.
func (g *generator) noteKeys(v *variants) {
	s := g.summary
	if v.number == 1 {
		s.LongStretch, s.CohortTranscripts = v.long, v.codingTranscripts(v.long.From, 50)
	}

	genes := sweep{genes: v.genes}
	for i, own := range v.person {
		s.PersonVariants++
		if v.isDense(own.At) {
			s.PersonVariantsDense++
		}
		if i%scatteredOneIn == 0 {
			s.Scattered = append(s.Scattered, own)
		}

		rows, inGene := genes.countTranscripts(own.At)
		if inGene {
			s.PersonVariantsInGenes++
			s.RowsInsideGenes += rows
		}
	}

	if g.probes == nil {
		g.probes = make([][]Variant, wantedProbes/g.layout.islands()+1)
	}
	for _, island := range v.islands {
		for rank, probe := range v.pickSNVs(island, len(g.probes)) {
			g.probes[rank] = append(g.probes[rank], probe)
		}
	}
}

func (g *generator) finishSummary() {
	s := g.summary
	s.Genes, s.Transcripts = g.core.Rows("gene"), g.core.Rows("transcript")
	s.KnownVariants, s.StoredConsequences = g.variation.Rows("variation"), g.variation.Rows("transcript_variation")
	s.StoredProteins = g.variation.storedProteins

	r := human.random(0, keyStream)
	shuffle := func(list []Variant) {
		r.Shuffle(len(list), func(i, j int) { list[i], list[j] = list[j], list[i] })
	}

	shuffle(s.Scattered)
	for _, probes := range g.probes {
		shuffle(probes)
		s.Probes = append(s.Probes, probes...)
	}
}
