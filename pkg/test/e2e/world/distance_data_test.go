//go:build linux

package world

import (
	"bufio"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"time"

	"mirrornet/pkg/test/kit/sharedtest"
)

const yeastAnnotation = "yeast/ensembl115.gtf.gz"

func (r *rig) genomeFile(name string) string { return sharedtest.Path(r.t, "genomes/"+name) }

func (r *rig) loadYeast() {
	r.originCommand("load", "--db", r.at(r.origin, dataFolder)+"/", "--species", "saccharomyces_cerevisiae",
		"--assembly", "R64-1-1", "--annotation", r.genomeFile(yeastAnnotation), "--fasta", r.genomeFile("yeast/genome.fa.gz"))
}

// loadGenomes gives the origin yeast and a part of human chromosome 22, and copies them to the replica.
func (r *rig) loadGenomes() {
	data := r.at(r.origin, dataFolder) + "/"

	r.loadYeast()
	r.originCommand("load", "--db", data, "--species", "homo_sapiens", "--assembly", "GRCh38",
		"--annotation", r.genomeFile("human-chr22/ensembl111.gtf.gz"),
		"--fasta", r.genomeFile("human-chr22/genome.fa.gz"))
	r.originCommand("load", "--db", data, "--species", variedHuman, "--assembly", "GRCh38",
		"--annotation", r.genomeFile("human-chr22/ensembl111.gtf.gz"),
		"--fasta", r.genomeFile("human-chr22/genome.fa.gz"), "--variants", r.genomeFile("human-chr22/hg002.vcf.gz"))

	out := r.originCommand("publish", "--db", data, "--key-file", r.at(r.origin, "publish.key"))
	r.publicKey = out[strings.LastIndexByte(out, '\n')+1:]
	r.pullFirst(r.replica, nil)
}

// unpackedGenomeFile returns the text of a file of the reference data.
func (r *rig) unpackedGenomeFile(name string) string {
	file, err := os.Open(r.genomeFile(name))
	if err != nil {
		r.t.Fatal(err)
	}
	defer file.Close()

	text, err := gunzip(file)
	if err != nil {
		r.t.Fatalf("%s: %v", name, err)
	}
	return string(text)
}

func gunzip(packed io.Reader) ([]byte, error) {
	plain, err := gzip.NewReader(packed)
	if err != nil {
		return nil, err
	}
	return io.ReadAll(plain)
}

// yeastGenes returns the IDs of all genes, in the order of the annotation.
func (r *rig) yeastGenes() (ids []string) {
	geneRow := regexp.MustCompile(`\tgene\t.*gene_id "([^"]+)"`)

	for _, match := range geneRow.FindAllStringSubmatch(r.unpackedGenomeFile(yeastAnnotation), -1) {
		ids = append(ids, match[1])
	}
	return ids
}

// humanVariants returns the variants of the sample HG002 as VCF rows, with spaces between the columns.
func (r *rig) humanVariants() (rows []string) {
	for line := range strings.Lines(r.unpackedGenomeFile("human-chr22/hg002.vcf.gz")) {
		if !strings.HasPrefix(line, "#") {
			rows = append(rows, strings.Join(strings.Fields(line), " "))
		}
	}
	return rows
}

// shuffled returns the items in an order that depends only on the seed.
func shuffled(items []string, seed uint64) []string {
	items = slices.Clone(items)
	rand.New(rand.NewPCG(seed, 0)).Shuffle(len(items), func(i, j int) { items[i], items[j] = items[j], items[i] })
	return items
}

const (
	cohortFile        = "/files/cohort.vcf.gz"
	cohortChromosomes = 20
	cohortSamples     = 100
)

// publishCohort puts a bgzipped VCF file and its index on the origin's host.
func (r *rig) publishCohort() {
	path := r.at(r.origin, cohortFile)

	text, err := os.Create(strings.TrimSuffix(path, ".gz"))
	if err != nil {
		r.t.Fatal(err)
	}
	if err := errors.Join(writeCohort(text, r.humanVariants()), text.Close()); err != nil {
		r.t.Fatal(err)
	}

	for _, args := range [][]string{{"bgzip", "-f", "-l", "2", text.Name()}, {"tabix", "-f", "-p", "vcf", path}} {
		if out, err := exec.Command(args[0], args[1:]...).CombinedOutput(); err != nil {
			r.t.Fatalf("%v: %v: %s", args, err, out)
		}
	}

	// A download site sends no Cache-Control, so a file's age decides how long it is fresh.
	released := time.Now().AddDate(0, -1, 0)
	for _, name := range []string{path, path + ".tbi"} {
		if err := os.Chtimes(name, released, released); err != nil {
			r.t.Fatal(err)
		}
	}
}

// writeCohort repeats real variants on each chromosome, and makes up their genotypes.
func writeCohort(file io.Writer, variants []string) error {
	out := bufio.NewWriter(file)
	out.WriteString("##fileformat=VCFv4.2\n#CHROM\tPOS\tID\tREF\tALT\tQUAL\tFILTER\tINFO\tFORMAT")
	for sample := range cohortSamples {
		fmt.Fprintf(out, "\tS%d", sample)
	}

	random := rand.New(rand.NewPCG(1, 0))
	genotypes := make([]string, 1<<14)
	for i := range genotypes {
		genotypes[i] = fmt.Sprintf("\t%d/%d:%d:%d", random.IntN(2), random.IntN(2), random.IntN(60), random.IntN(100))
	}

	for chromosome := 1; chromosome <= cohortChromosomes; chromosome++ {
		for _, variant := range variants {
			fmt.Fprintf(out, "\n%d\t%s\tGT:DP:GQ", chromosome, strings.Join(strings.Fields(variant)[1:], "\t"))
			for range cohortSamples {
				out.WriteString(genotypes[random.IntN(len(genotypes))])
			}
		}
	}

	out.WriteString("\n")
	return out.Flush()
}
