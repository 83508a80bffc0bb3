package oracle

import (
	"flag"
	"fmt"
	"maps"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/test/kit/sharedtest"
)

var (
	cases  = flag.Int("cases", 3000, "number of alleles, and of records at borders, on all genomes together")
	seed   = flag.Uint64("seed", 1, "seed of the alleles")
	sample = flag.Int("sample", 1, "one allele in N gets all spellings, and the others get two; "+
		"the server reads one name in N back, and the oracle all")
	examples = flag.Int("examples", 2, "number of examples that are printed for each kind of failure or exemption")
)

// plan says what is drawn on a genome.
type plan struct {
	name string
	read func(*testing.T) dataSet
	// These are percentages of the cases. The viruses get no alleles, because the oracle cannot number a base that is
	// skipped or read twice.
	alleles, records int
	// A round has its own known variants and scores, so that a long run does not heap them up at the same places.
	casesOfRound int
}

var plans = []plan{
	{"human-chr22", readHuman, 50, 50, 40_000},
	{"yeast", readYeast, 50, 25, 250_000},
	{"viruses", readViruses, 0, 25, 250_000},
}

// batchSize is the number of alleles whose spellings go into one stream.
const batchSize = 500

// dataSet is a genome and its files.
type dataSet struct {
	annotation, fasta string
	gtf               string // the text of the annotation, unless that is GFF3
	genome            *genome
	codes             map[string]int // the genetic codes that the files do not imply
}

// genomeFile returns the path of a file or folder among the real genomes.
func genomeFile(t *testing.T, name string) string {
	t.Helper()
	return sharedtest.Path(t, "genomes/"+name)
}

func readHuman(t *testing.T) dataSet { return readEnsembl(t, "human-chr22/ensembl111.gtf.gz") }

func readYeast(t *testing.T) dataSet { return readEnsembl(t, "yeast/ensembl115.gtf.gz") }

func readEnsembl(t *testing.T, annotation string) dataSet {
	t.Helper()

	gtf := genomeFile(t, annotation)
	fasta := filepath.Join(filepath.Dir(gtf), "genome.fa.gz")
	text := unpack(t, gtf)
	return dataSet{annotation: gtf, fasta: fasta, gtf: text, genome: readGTF(t, unpack(t, fasta), text)}
}

func TestProperties(t *testing.T) {
	before := debug.SetGCPercent(300) // the responses are mostly garbage
	t.Cleanup(func() { debug.SetGCPercent(before) })

	reports := make([]*report, len(plans))
	t.Run("on", func(t *testing.T) {
		for i, p := range plans {
			t.Run(p.name, func(t *testing.T) {
				t.Parallel()
				reports[i] = p.run(t)
			})
		}
	})

	all := newReport()
	for _, own := range reports {
		all.merge(own)
	}
	all.print(t)

	if !slices.Contains(reports, nil) {
		all.requireKinds(t)
	}
}

// run checks the genome's share of the cases.
func (p plan) run(t *testing.T) *report {
	set, found := p.read(t), newReport()

	var mirror server
	if set.gtf != "" {
		mirror = mirrorOf(t, set, 116)
	}

	for done := 0; done < *cases; done += p.casesOfRound {
		t.Run(fmt.Sprint("from case ", done), func(t *testing.T) {
			size := min(p.casesOfRound, *cases-done)
			r := newRound(t, set, uint64(done), size*p.alleles/100, size*p.records/100)
			r.mirror = mirror
			r.run(t, found, r.alleles)
			r.runRecords(t, found, r.records)

			if done == 0 && !testing.Short() { // this tests the oracle, and not the server
				r.plantFaults(t)
			}
		})
	}

	found.checks["allele or record on "+p.name] = found.checks["allele"] + found.checks["record at a border"]
	found.require(t, slices.Collect(maps.Keys(set.genome.bordersByLabel())))
	return found
}

// round holds some alleles and records, and the servers that know some of the alleles.
type round struct {
	*generator
	alleles   []*allele
	records   []*spelling
	catalogue *catalogue
	servers   []server
	mirror    server // of the reverse complement of the genome, if there is one
}

func newRound(t *testing.T, set dataSet, stream uint64, alleles, records int) *round {
	r := &round{generator: newGenerator(set.genome, *seed, stream)}
	r.alleles = r.generator.alleles(alleles)
	r.catalogue = r.generator.catalogue(r.alleles)
	r.records = newGenerator(set.genome, ^*seed, stream).records(records)
	r.servers = []server{serve(t, set, r.catalogue, 115), serve(t, set, r.catalogue, 116)}

	if strings.HasSuffix(set.annotation, ".gff3") {
		set.genome.adoptIDs(t, r.servers[0].database)
	}
	return r
}

// runRecords sends each record to both releases.
func (r *round) runRecords(t *testing.T, to *report, records []*spelling) {
	to.checks["record at a border"] += len(records)

	for batch := range slices.Chunk(records, batchSize) {
		for _, s := range r.servers {
			c := checker{report: to, server: s, t: t, round: r}
			c.checkRecords(batch)
		}

		for _, record := range batch {
			record.readings = nil
		}
	}
}

// run sends each allele left-aligned to both releases. One of them, in turn, also gets the other spellings.
func (r *round) run(t *testing.T, to *report, alleles []*allele) {
	to.checks["allele"] += len(alleles)

	for batch := range slices.Chunk(alleles, batchSize) {
		sent := map[string]bool{}
		r.servers[0], r.servers[1] = r.servers[1], r.servers[0] // the first reads most names back

		for turn, s := range r.servers {
			c := checker{report: to, server: s, t: t, round: r, read: map[namedAllele]bool{}, sent: sent}
			c.check(r.spellings(batch, turn))
		}

		for _, a := range batch {
			a.readings = nil
		}
	}
}

// spellings returns what one of the servers gets for /vep and for the recoder.
func (r *round) spellings(alleles []*allele, turn int) (predicted, recoded []*spelling) {
	for i, a := range alleles {
		standard := a.leftAligned()
		predicted = append(predicted, standard)
		if i%len(r.servers) != turn {
			continue
		}

		others := r.otherSpellings(a)
		one := pick(r.generator, others...)
		if !r.sampled() {
			others = []*spelling{one}
		}

		predicted = append(predicted, others...)
		recoded = append(recoded, standard)
		if one.line == nil || one.line.hasDistinctLabel() {
			recoded = append(recoded, one)
		}
	}
	return predicted, recoded
}

// sampled reports whether to run a costly check.
func (r *round) sampled() bool { return r.IntN(*sample) == 0 }
