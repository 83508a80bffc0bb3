//go:build linux

package soak

import (
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"

	"mirrornet/pkg/test/e2e/soak/checker"
)

const (
	firstRelease = 115 // also that of the other datasets, so that a number does not tell them apart
	// keptReleases is how many releases have a reference. An answer of an older one is a violation.
	keptReleases = 3
)

var pinnedReference = host{name: "reference-pinned", role: origin, number: 99}

// A genome is the source of one species.
type genome struct {
	species, assembly string
	fasta             string // a file
	gtf               string // the text
	// marked matches the attributes that get a mark. The first group ends before the closing quote.
	marked *regexp.Regexp
	genes  []gene
}

type gene struct {
	id, symbol, transcript string
	chromosome             string
	start, end             int
}

var (
	sources         = regexp.MustCompile(`((?:gene|transcript)_source "[^"]*)"`)
	sourcesAndNames = regexp.MustCompile(`((?:gene|transcript)_(?:source|name) "[^"]*)"`)
	attribute       = regexp.MustCompile(`(gene_id|gene_name|transcript_id) "([^"]*)"`)
)

var realAnnotations = []string{"yeast/ensembl115.gtf.gz", "human-chr22/ensembl111.gtf.gz"}

// readGenomes reads yeast and the end of human chromosome 22. Yeast keeps its symbols for lookups.
func (s *soak) readGenomes() error {
	s.genomes = []*genome{
		{species: "saccharomyces_cerevisiae", assembly: "R64-1-1", marked: sources},
		{species: "homo_sapiens", assembly: "GRCh38", marked: sourcesAndNames},
	}

	for i, file := range realAnnotations {
		g := s.genomes[i]
		file = filepath.Join(os.Getenv("MIRRORNET_SHARED"), "genomes", file)
		g.fasta = filepath.Join(filepath.Dir(file), "genome.fa.gz")

		err := g.readAnnotation(file)
		if errors.Is(err, os.ErrNotExist) {
			s.logf("%s is missing (see MIRRORNET_SHARED), so an invented genome replaces it", file)
			err = g.invent(s.path("data", g.species+".fa"), uint64(i))
		}
		if err != nil {
			return err
		}
		g.findGenes()
	}
	return nil
}

func (g *genome) readAnnotation(file string) error {
	packed, err := os.ReadFile(file)
	if err != nil {
		return err
	}

	reader, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		return err
	}

	text, err := io.ReadAll(reader)
	g.gtf = string(text)
	return err
}

// invent makes a chromosome of random bases, with genes of one exon.
func (g *genome) invent(fasta string, number uint64) error {
	const genes, spacing = 1000, 1500
	random := rand.New(rand.NewPCG(number, 0))

	bases := make([]byte, (genes+1)*spacing)
	for i := range bases {
		bases[i] = "ACGT"[random.IntN(4)]
	}

	var gtf strings.Builder
	for i := range genes {
		names := fmt.Sprintf(`gene_id "G%[1]d_%[2]d"; transcript_id "T%[1]d_%[2]d"; gene_name "S%[2]d"; `+
			`gene_source "invented"; transcript_source "invented"; gene_biotype "lncRNA";`, number, i)
		for _, feature := range []string{"gene", "transcript", "exon"} {
			fmt.Fprintf(&gtf, "1\tinvented\t%s\t%d\t%d\t.\t+\t.\t%s\n", feature, i*spacing+100, i*spacing+1000, names)
		}
	}

	g.gtf, g.fasta = gtf.String(), fasta
	return os.WriteFile(fasta, fmt.Appendf(nil, ">1\n%s\n", bases), 0o644)
}

// findGenes lists each gene with its first transcript.
func (g *genome) findGenes() {
	seen := map[string]bool{}

	for line := range strings.Lines(g.gtf) {
		columns := strings.Split(line, "\t")
		if len(columns) < 9 || columns[2] != "transcript" {
			continue
		}

		values := map[string]string{}
		for _, match := range attribute.FindAllStringSubmatch(columns[8], -1) {
			values[match[1]] = match[2]
		}
		if seen[values["gene_id"]] {
			continue
		}
		seen[values["gene_id"]] = true

		start, _ := strconv.Atoi(columns[3])
		end, _ := strconv.Atoi(columns[4])
		g.genes = append(g.genes, gene{id: values["gene_id"], symbol: values["gene_name"],
			transcript: values["transcript_id"], chromosome: columns[0], start: start, end: end})
	}
}

// annotation returns the GTF file with a mark in each gene and transcript.
func (g *genome) annotation(mark string) []byte {
	var text []byte
	for line := range strings.Lines(g.gtf) {
		columns := strings.SplitN(line, "\t", 4)
		if len(columns) == 4 && (columns[2] == "gene" || columns[2] == "transcript") {
			columns[1] += mark
			line = g.marked.ReplaceAllString(strings.Join(columns, "\t"), "${1}"+mark+`"`)
		}
		text = append(text, line...)
	}
	return text
}

// loadGenomes loads all genomes into a file or a folder.
func (s *soak) loadGenomes(db string, release int, mark string) error {
	annotation := s.path("data", mark+".gtf")
	defer os.Remove(annotation)

	for _, g := range s.genomes {
		if err := os.WriteFile(annotation, g.annotation(mark), 0o644); err != nil {
			return err
		}

		_, err := s.execute(s.path("bin", "origin"), "load", "--annotation", annotation, "--fasta", g.fasta,
			"--species", g.species, "--assembly", g.assembly, "--release", fmt.Sprint(release), "--db", db)
		if err != nil {
			return err
		}
	}
	return nil
}

func (s *soak) prepareData() error {
	if err := s.readGenomes(); err != nil {
		return err
	}

	s.release.Store(firstRelease - 1)
	return inParallel([]func() error{s.preparePinned, s.publishRelease}, func(f func() error) error { return f() })
}

func (s *soak) preparePinned() error {
	db := s.path("data", "pinned") + "/"
	if err := s.loadGenomes(db, firstRelease, checker.PinnedMark); err != nil {
		return err
	}

	s.checker.SetReference(checker.Pinned, firstRelease, "http://"+pinnedReference.address())
	s.checker.SetReference(checker.Relayed, firstRelease, "http://"+pinnedReference.address())
	return s.launch(s.reference(pinnedReference, db))
}

// reference returns an origin that no fault touches and no edge knows.
func (s *soak) reference(h host, db string) *process {
	command := []string{s.path("bin", "origin"), "serve", "--listen", h.address(), "--db", db, "--memory", "256MiB"}
	return &process{host: h, command: command}
}

func (s *soak) releaseFile(release int) string {
	return s.path("data", fmt.Sprintf("release-%d.sqlite", release))
}

// publishRelease loads the next release into a file for its reference. It then replaces the leader's data in one step,
// and publishes it to the replicas.
func (s *soak) publishRelease() error {
	s.switching.Lock()
	defer s.switching.Unlock()

	release := int(s.release.Load()) + 1
	file, folder := s.releaseFile(release), s.path("data", leader)+"/"
	if err := s.loadGenomes(file, release, checker.ReleaseMark(release)); err != nil {
		return err
	}

	h := host{name: fmt.Sprint("reference-", release), role: origin, number: 100 + release%100}
	reference := s.reference(h, file)
	if err := s.launch(reference); err != nil {
		return err
	}
	s.references = append(s.references, reference)
	s.checker.SetReference(checker.Default, release, "http://"+reference.address())

	if _, err := s.execute(s.path("bin", "origin"), "data", "convert", file, "--db", folder, "--replace"); err != nil {
		return err
	}
	s.release.Store(int64(release))

	out, err := s.execute(s.path("bin", "origin"), "publish", "--db", folder, "--key-file", s.path("publish.key"))
	if err != nil {
		return err
	}
	words := strings.Fields(string(out))
	s.publicKey = words[len(words)-1]

	if len(s.references) <= keptReleases {
		return nil
	}

	oldest := s.references[0]
	s.references = s.references[1:]
	s.checker.SetReference(checker.Default, release-keptReleases, "")
	return errors.Join(oldest.end(syscall.SIGKILL), os.Remove(s.releaseFile(release-keptReleases)))
}
