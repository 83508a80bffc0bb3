package gff

import (
	"cmp"
	"compress/gzip"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"mirrornet/pkg/test/kit/sharedtest"
)

func genomesFolder(t testing.TB) string {
	t.Helper()
	return sharedtest.Path(t, "genomes")
}

func gunzip(t testing.TB, path string) string {
	t.Helper()

	file, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()

	unpacked, err := gzip.NewReader(file)
	if err != nil {
		t.Fatal(err)
	}

	text, err := io.ReadAll(unpacked)
	if err != nil {
		t.Fatal(err)
	}

	return string(text)
}

// plainModels reads the exons and CDS of a regular file, without the package's code. It returns a line a transcript.
func plainModels(text string) []string {
	owner := regexp.MustCompile(`(?:Parent=|\btranscript_id ")([^;"]+)`)
	exons, coding := map[string][]Segment{}, map[string][]Segment{}

	for line := range strings.Lines(text) {
		columns := strings.Split(strings.TrimSpace(line), "\t")
		if len(columns) < 9 || line[0] == '#' {
			continue
		}

		start, _ := strconv.Atoi(columns[3])
		end, _ := strconv.Atoi(columns[4])

		segment := Segment{uint32(start), uint32(end), 1}
		if columns[6] == "-" {
			segment.Strand = -1
		}

		parents, _, _ := strings.Cut(columns[8], ";")

		match := owner.FindStringSubmatch(columns[8])
		if match != nil {
			parents = match[1]
		}

		for parent := range strings.SplitSeq(parents, ",") {
			switch strings.ToLower(columns[2]) {
			case "exon":
				exons[parent] = append(exons[parent], segment)
			case "cds", "stop_codon":
				coding[parent] = append(coding[parent], segment)
			}
		}
	}

	var models []string

	for parent := range exons {
		models = append(models, model(exons[parent], coding[parent]))
	}

	for parent := range coding {
		if exons[parent] == nil {
			models = append(models, model(coding[parent], coding[parent]))
		}
	}

	return models
}

// model describes the bases that the exons and the CDS cover.
func model(exons, coding []Segment) string {
	join := func(segments []Segment) (joined []Segment) {
		slices.SortFunc(segments, func(a, b Segment) int { return cmp.Compare(a.Start, b.Start) })

		for _, s := range segments {
			last := len(joined) - 1
			if last >= 0 && s.Start <= joined[last].End+1 {
				joined[last].End = max(joined[last].End, s.End)
			} else {
				joined = append(joined, s)
			}
		}

		return joined
	}

	return fmt.Sprint(join(exons), " CDS ", join(coding))
}

func modelsOf(annotation *Annotation) []string {
	var models []string

	for _, gene := range annotation.Genes {
		for _, transcript := range gene.Transcripts {
			var exons []Segment
			for _, exon := range transcript.Exons {
				exons = append(exons, exon.Segment)
			}

			models = append(models, model(exons, codingSegments(transcript)))
		}
	}

	return models
}

func modelsByGene(annotation *Annotation) []string {
	var genes []string

	for _, gene := range annotation.Genes {
		models := modelsOf(&Annotation{Genes: []*Gene{gene}})
		slices.Sort(models)
		genes = append(genes, fmt.Sprint(gene.ID, gene.Symbol, gene.Biotype, models))
	}

	slices.Sort(genes)

	return genes
}

func codingSegments(transcript *Transcript) (segments []Segment) {
	if transcript.CDS == nil {
		return nil
	}

	before := 0

	for _, exon := range transcript.Exons {
		left, right := max(transcript.CDS.Start-1-before, 0), max(before+exon.Len()-transcript.CDS.End, 0)
		before += exon.Len()

		if exon.Strand < 0 {
			left, right = right, left
		}

		if left+right < exon.Len() {
			segments = append(segments, Segment{exon.Start + uint32(left), exon.End - uint32(right), exon.Strand})
		}
	}

	return segments
}

// without returns the models that others lacks.
func without(models, others []string) []string {
	known := map[string]bool{}
	for _, other := range others {
		known[other] = true
	}

	return slices.DeleteFunc(slices.Clone(models), func(model string) bool { return known[model] })
}

func TestDialectsEqualTheirRepairs(t *testing.T) {
	folder := filepath.Join(genomesFolder(t), "agat-dialects")

	refused := map[string]string{"15": "has no genes, but 12 rows of type match_part"}
	explained := map[string]string{
		"28": "genes without children get an exon here, and none in the repair",
		"36": "the repair stretches an exon to the start of its transcript's row",
	}

	paths, _ := filepath.Glob(filepath.Join(folder, "in", "*.gz"))
	equal := 0

	for _, path := range paths {
		name, _, _ := strings.Cut(filepath.Base(path), ".")
		name = strings.TrimSuffix(name, "_test")

		annotation, err := Read(t.Context(), strings.NewReader(gunzip(t, path)), name)
		if err != nil || refused[name] != "" {
			if err == nil || refused[name] == "" || !strings.Contains(err.Error(), refused[name]) {
				t.Errorf("%s: got error %v, want %q", name, err, refused[name])
			}

			continue
		}

		checkPromises(t, annotation)

		hasNoRepair := name == "24" || name == "26" || name == "47"
		if hasNoRepair {
			continue
		}

		got := modelsOf(annotation)
		want := plainModels(gunzip(t, filepath.Join(folder, "out", name+"_correct_output.gff.gz")))
		extra, missing := without(got, want), without(want, got)

		same := len(extra)+len(missing) == 0
		if same {
			equal++
		}

		if same != (explained[name] == "") {
			t.Errorf("%s: expected difference %q\nextra   %q\nmissing %q", name, explained[name], extra, missing)
		}
	}

	t.Logf("%d of %d equal their repairs", equal, len(paths))

	if equal < 40 {
		t.Error("want at least 40")
	}
}

func TestRealFiles(t *testing.T) {
	folder := genomesFolder(t)
	paths, _ := filepath.Glob(filepath.Join(folder, "*", "*.g[ft]f*.gz"))
	singles, _ := filepath.Glob(filepath.Join(folder, "single-genes", "*", "*.gff.gz"))

	// The numbers of models that a plain reading has and Read has not.
	differences := map[string]int{
		"ecoli-refseq/refseq.gff3.gz": 17,     // CDS of pseudogenes
		"yeast/genbank.gff3.gz":       6 + 47, // the same, and exons cut at a frameshift

		"clinvar-names/brca2.gff3.gz":         1, // exons of the gene itself, which repeat those of its mRNA
		"clinvar-names/tp53.gff3.gz":          1, // the same, for all isoforms together
		"viruses/hepatitis-a.gff3.gz":         1, // the mature peptides of a polyprotein stay apart
		"viruses/sars-cov-2-peptides.gff3.gz": 1, // the same
	}

	for _, path := range append(paths, singles...) {
		name, _ := filepath.Rel(folder, path)

		t.Run(name, func(t *testing.T) {
			text := gunzip(t, path)
			annotation := mustRead(t, text)

			isRegular := slices.Contains(paths, path)
			if isRegular && len(annotation.Warnings)+len(annotation.Omitted) > 0 {
				t.Errorf("got %+v and %d omitted transcripts, want none", annotation.Warnings, len(annotation.Omitted))
			}

			missing := without(plainModels(text), modelsOf(annotation))
			if len(missing) != differences[name] {
				t.Errorf("%d models differ, want %d: %.400s", len(missing), differences[name], fmt.Sprint(missing))
			}

			// The order of trans-spliced exons is that of their rows, so only genes and positions are compared.
			rows, _, _ := strings.Cut(text, "##FASTA")
			lines := strings.Split(rows, "\n")
			rand.New(rand.NewPCG(1, 2)).Shuffle(len(lines), func(i, j int) { lines[i], lines[j] = lines[j], lines[i] })

			got, want := modelsByGene(mustRead(t, strings.Join(lines, "\n")+"\n")), modelsByGene(annotation)
			if !slices.Equal(got, want) {
				t.Errorf("shuffled rows give other genes: %.400s", fmt.Sprint(without(got, want)))
			}
		})
	}
}

func BenchmarkRead(b *testing.B) {
	for _, name := range []string{
		"yeast/ensembl115.gtf.gz", "yeast/genbank.gff3.gz", "human-chr22/gencode44.gtf.gz",
		"annotation-only/mouse-chr19.ensembl.gff3.gz",
	} {
		b.Run(name, func(b *testing.B) {
			text := gunzip(b, filepath.Join(genomesFolder(b), name))
			b.SetBytes(int64(len(text)))
			b.ReportAllocs()

			for b.Loop() {
				if _, err := Read(b.Context(), strings.NewReader(text), name); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
