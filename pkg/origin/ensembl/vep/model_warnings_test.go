package vep_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"

	"mirrornet/pkg/genome/bio"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/vep"
	"mirrornet/pkg/protocol/apispec"
)

// locus is a sequence with one transcript. Its exons are 101-350 and 501-700, and its start codon is at 201.
type locus struct {
	name       string
	attributes string         // of the mRNA
	cds        []string       // rows as "start end attributes"; nil means 201-350 and 501-650
	matches    []string       // cDNA_match rows; @ is the accession
	otherIn    string         // the gene of another transcript, which has the usual CDS; g@ is the locus's own
	bases      map[int]string // replace random ones, which have no T and so no stop codon
}

const locusLength = 900

// loci serves some loci on one strand. All positions are given as on the forward strand.
type loci struct {
	*testServer
	strand     int
	bases      map[string]string // in the direction of the transcript
	accessions map[string]string
}

func serveLoci(t *testing.T, strand int, all ...locus) *loci {
	t.Helper()
	l := &loci{strand: strand, bases: map[string]string{}, accessions: map[string]string{}}

	var matches, genes, fasta strings.Builder
	for i, c := range all {
		id := fmt.Sprintf("NM_%06d.2", i+1)
		row := func(to *strings.Builder, kind, text string) {
			f := strings.SplitN(strings.ReplaceAll(text, "@", id), " ", 3)
			start, _ := strconv.Atoi(f[0])
			end, _ := strconv.Atoi(f[1])
			start, end = l.place(start), l.place(end)
			fmt.Fprintf(to, "%s\t.\t%s\t%d\t%d\t.\t%c\t0\t%s\n", c.name, kind, min(start, end), max(start, end),
				"-.+"[strand+1], f[2])
		}

		attributes := c.attributes
		if strand < 0 {
			attributes = strings.NewReplacer("start_range", "end_range", "end_range", "start_range").Replace(attributes)
		}
		row(&genes, "gene", "101 700 ID=g@;gene_biotype=protein_coding")
		row(&genes, "mRNA", "101 700 ID=rna-@;Parent=g@;transcript_id=@;"+attributes)
		row(&genes, "exon", "101 350 Parent=rna-@")
		row(&genes, "exon", "501 700 Parent=rna-@")

		if c.otherIn != "" {
			if c.otherIn != "g@" {
				row(&genes, "gene", "101 700 ID="+c.otherIn+";gene_biotype=protein_coding")
			}
			row(&genes, "mRNA", "101 700 ID=sibling@;Parent="+c.otherIn)
			row(&genes, "CDS", "201 350 Parent=sibling@")
			row(&genes, "CDS", "501 650 Parent=sibling@")
		}

		if c.cds == nil {
			c.cds = []string{"201 350 ", "501 650 "}
		}
		for _, text := range c.cds {
			row(&genes, "CDS", text+";Parent=rna-@;protein_id=P@")
		}
		for _, text := range c.matches {
			row(&matches, "cDNA_match", text)
		}

		random := rand.New(rand.NewPCG(1, 2))
		bases := make([]byte, locusLength)
		for i := range bases {
			bases[i] = "ACG"[random.IntN(3)]
		}
		copy(bases[200:], "ATG")
		copy(bases[647:], "TAA")
		for position, text := range c.bases {
			copy(bases[position-1:], text)
		}

		l.bases[c.name], l.accessions[c.name] = string(bases), id
		fmt.Fprintf(&fasta, ">%s\n%s\n", c.name, l.forward(string(bases)))
	}

	dir := t.TempDir()
	config := load.GenomeConfig{Species: "homo_sapiens", Assembly: "v1", DB: filepath.Join(dir, "g.sqlite"),
		Annotation: filepath.Join(dir, "g.gff3")}
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}

	must(os.WriteFile(config.Annotation, []byte(matches.String()+genes.String()+"##FASTA\n"+fasta.String()), 0o600))
	_, err := load.Genome(t.Context(), config)
	must(err)

	registry, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: config.DB})
	must(err)
	t.Cleanup(func() { registry.Close() })

	handler, err := origin.New(origin.Config{Modules: []ensembl.Module{vep.Module()}, Genome: registry})
	must(err)
	l.testServer = newServer(t, handler)
	return l
}

func (l *loci) place(position int) int {
	if l.strand < 0 {
		return locusLength + 1 - position
	}
	return position
}

func (l *loci) forward(bases string) string {
	if l.strand < 0 {
		return string(bio.ReverseComplement([]byte(bases)))
	}
	return bases
}

// change returns the line of a variant that replaces the bases from start to end.
func (l *loci) change(name string, start, end int, alt string) string {
	ref := l.bases[name][start-1 : end]
	if l.strand < 0 {
		start, end = l.place(end), l.place(start)
	}

	dash := func(bases string) string { return l.forward(bases) + "-"[:1-min(len(bases), 1)] }
	return fmt.Sprintf("%s %d %d %s/%s +", name, start, end, dash(ref), dash(alt))
}

type doubted struct {
	warned
	Start       int
	Term        string `json:"most_severe_consequence"`
	Transcripts []struct {
		HGVSc string
	} `json:"transcript_consequences"`
}

// name returns the transcript name without its accession.
func (d doubted) name() string {
	if len(d.Transcripts) == 0 {
		return ""
	}
	_, name, _ := strings.Cut(d.Transcripts[0].HGVSc, ":")
	return name
}

func (l *loci) annotate(t *testing.T, options, line string) (result doubted) {
	t.Helper()
	_, text := post(t, l.testServer, "/vep/homo_sapiens/region?"+options, apispec.NDJSON, line)
	if err := json.Unmarshal([]byte(text), &result); err != nil {
		t.Fatalf("%s: %v in %.300s", line, err, text)
	}
	return result
}

const indelNote = "Note=The RefSeq transcript has 1 non-frameshifting indel compared to this genomic sequence;" +
	"exception=annotated by transcript or proteomic data"

var alignedLoci = []locus{
	{name: "deleted", attributes: indelNote, matches: []string{
		"501 700 ID=a;Target=@ 242 441 +", "101 350 ID=a;Target=@ 1 241 +;Gap=M130 D9 M111"}},
	{name: "inserted", attributes: indelNote, matches: []string{
		"101 350 ID=a;Target=@ 1 253 +;Gap=M130 I3 M120", "501 700 ID=a;Target=@ 254 453 +"}},
	{name: "frameshift", attributes: indelNote, cds: []string{"201 350 ", "501 651 "},
		bases:   map[int]string{648: "CTAA", 240: "TAAC"},
		matches: []string{"101 350 ID=a;Target=@ 1 249 +;Gap=M130 D1 M119", "501 700 ID=b;Target=@ 250 449 +"}},
	{name: "hole", matches: []string{"101 350 Target=@ 1 250 +", "501 700 Target=@ 281 480 +"}},
	{name: "utr", attributes: indelNote, matches: []string{
		"101 350 ID=a;Target=@ 41 288 +;Gap=M50 D2 M198", "501 700 ID=a;Target=@ 289 492 +;Gap=M150 I4 M50"}},
	{name: "noncoding", attributes: "transcript_biotype=lncRNA", cds: []string{}, matches: []string{
		"101 350 ID=a;Target=@ 41 290 +", "501 700 ID=a;Target=@ 291 490 +"}},
	{name: "several", attributes: indelNote, matches: []string{
		"751 850 ID=copy;Target=@ 1 100 +", "101 350 ID=part;Target=@ 1 250 +",
		"101 350 ID=a;Target=@ 1 247 +;Gap=M130 D3 M117", "501 700 ID=a;Target=@ 248 447 +",
		"101 350 ID=old;Target=NM_000007.1 1 250 +", "501 700 ID=old;Target=NM_000007.1 251 450 +"}},
}

func TestNamesFollowTheAlignment(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, strand := range []int{1, -1} {
			l := serveLoci(t, strand, alignedLoci...)

			for _, c := range []struct {
				locus    string
				position int
				number   string
			}{
				{"deleted", 220, "c.20"}, {"deleted", 246, "c.37"}, {"deleted", 510, "c.151"}, {"deleted", 495, "c.142-6"},
				{"deleted", 655, "c.*5"}, {"inserted", 227, "c.27"}, {"inserted", 240, "c.43"}, {"inserted", 356, "c.153+6"},
				{"frameshift", 510, "c.159"}, {"frameshift", 652, "c.*1"}, {"hole", 510, "c.190"},
				{"utr", 150, "c.-49"}, {"utr", 153, "c.-48"}, {"utr", 510, "c.160"}, {"utr", 651, "c.*5"},
				{"noncoding", 101, "n.41"}, {"noncoding", 510, "n.300"}, {"several", 510, "c.157"},
			} {
				want := fmt.Sprintf("%s%c>T", c.number, l.bases[c.locus][c.position-1])
				got := l.annotate(t, "hgvs=1", l.change(c.locus, c.position, c.position, "T"))
				if got.name() != want || got.Codes != nil {
					t.Errorf("strand %d, %s %d: %+v, want %s", strand, c.locus, c.position, got, want)
				}

				back := l.annotate(t, "", l.accessions[c.locus]+":"+want)
				if back.Start != l.place(c.position) || back.Codes != nil {
					t.Errorf("strand %d, %s %s: %+v, want %d", strand, c.locus, want, back, l.place(c.position))
				}
			}

			if got := l.annotate(t, "", l.accessions["inserted"]+":c.32del"); !strings.Contains(got.Error, "genome lacks") {
				t.Errorf("strand %d: a base that only the record has gives %+v", strand, got)
			}

			for _, c := range []struct {
				locus      string
				start, end int
				alt        string
				term, name string
				warns      bool
			}{
				{"deleted", 235, 235, "T", "coding_sequence_variant", "", true},
				{"utr", 151, 151, "T", "5_prime_UTR_variant", "", true},
				{"deleted", 231, 239, "", "synonymous_variant", "c.30_31=", false},
				{"inserted", 231, 230, "TTT", "", "c.31_33delinsTTT", true},
			} {
				got := l.annotate(t, "hgvs=1", l.change(c.locus, c.start, c.end, c.alt))
				wrongTerm := c.term != "" && got.Term != c.term
				if wrongTerm || got.name() != c.name || slices.Contains(got.Codes, "refseq_mismatch") != c.warns {
					t.Errorf("strand %d, %+v: %+v", strand, c, got)
				}
			}
		}
	})
}

func TestDoubtfulTranscripts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const exception = "exception=annotated by transcript or proteomic data"
		stop := map[int]string{231: "TGA"}

		l := serveLoci(t, 1,
			locus{name: "stop", bases: stop},
			locus{name: "seleno", bases: stop, cds: []string{"201 350 transl_except=(pos:231..233%2Caa:Sec)", "501 650 "}},
			locus{name: "pseudo", bases: stop, attributes: "transcript_biotype=polymorphic_pseudogene"},
			locus{name: "note", attributes: indelNote},
			locus{name: "exception", attributes: exception},
			locus{name: "misfit", matches: []string{"101 350 ID=a;Target=@ 1 250 +"}},
			locus{name: "substitution",
				attributes: exception + ";Note=The RefSeq transcript has 2 substitutions compared to this genomic sequence"},
			locus{name: "partial", attributes: "partial=true;start_range=.,101;end_range=700,."},
			locus{name: "tail", attributes: exception + ";partial=true;end_range=700,."},
			locus{name: "head", attributes: exception + ";partial=true;start_range=.,101",
				cds:     []string{"101 350 start_range=.,101", "501 650 "},
				bases:   map[int]string{201: "CCC", 648: "CCC"},
				matches: []string{"101 350 ID=a;Target=@ 801 1050 +", "501 700 ID=a;Target=@ 1051 1250 +"}},
		)

		const upstream, utr, intron, coding = 50, 150, 420, 510
		for name, c := range map[string]struct {
			code string
			at   []int
		}{
			"stop": {"inner_stop", []int{coding}}, "seleno": {}, "pseudo": {},
			"note":         {"refseq_mismatch", []int{utr, intron, coding}},
			"exception":    {"refseq_mismatch", []int{utr, intron, coding}},
			"misfit":       {"refseq_mismatch", []int{utr, intron, coding}},
			"head":         {"refseq_mismatch", []int{utr, intron, coding}},
			"substitution": {}, "partial": {}, "tail": {},
		} {
			for _, position := range []int{upstream, utr, intron, coding} {
				want := ""
				if slices.Contains(c.at, position) {
					want = c.code
				}

				got := l.annotate(t, "hgvs=1", l.change(name, position, position, "T"))
				if strings.Join(got.Codes, ",") != want || got.Error != "" || got.Term == "intergenic_variant" {
					t.Errorf("%s %d: %+v, want the codes %q", name, position, got, want)
				}
			}
			if c.code == "" {
				continue
			}

			line := l.change(name, coding, coding, "T")
			for _, format := range []string{apispec.VCF, apispec.TSV} {
				if got := postFile(t, l.testServer, "/vep/homo_sapiens/region", format, line); !strings.Contains(got, c.code) {
					t.Errorf("%s as %s lacks %s", name, format, c.code)
				}
			}

			_, recoded := postList(t, l.testServer, "/variant_recoder/homo_sapiens", line)
			status, _ := postList(t, l.testServer, "/vep/homo_sapiens/region?strict=1", line)
			if !slices.Contains(recoded[0].Codes, c.code) || status != http.StatusBadRequest {
				t.Errorf("%s: the recoder gives %+v, and strict=1 the status %d", name, recoded, status)
			}
		}

		if got := l.annotate(t, "", l.change("note", intron, intron, "T")); got.Codes != nil {
			t.Errorf("an intronic variant without a name has no number, but gives %+v", got)
		}
		if got := l.annotate(t, "", l.accessions["note"]+":c.150+70del"); !slices.Contains(got.Codes, "refseq_mismatch") {
			t.Errorf("a name on a doubtful transcript gives %+v", got)
		}
	})
}

func TestExonWithoutItsCDSGetsNoTerm(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := serveLoci(t, 1,
			locus{name: "biotype", cds: []string{}, attributes: "biotype=protein_coding"},
			locus{name: "mrna", cds: []string{}},
			locus{name: "sibling", cds: []string{}, otherIn: "g@"},
			locus{name: "overlap", cds: []string{}, otherIn: "other@"},
		)

		for _, c := range []struct {
			locus    string
			position int
			term     string // "" for an error
		}{
			{"biotype", 510, ""}, {"mrna", 150, ""}, {"mrna", 510, ""},
			{"mrna", 50, "upstream_gene_variant"}, {"mrna", 351, "splice_donor_variant"}, {"mrna", 420, "intron_variant"},
			{"sibling", 201, "start_lost"}, {"overlap", 201, "start_lost"},
		} {
			got := l.annotate(t, "", l.change(c.locus, c.position, c.position, "T"))
			if got.Term != c.term || strings.Contains(got.Error, "no CDS") != (c.term == "") {
				t.Errorf("%+v gives %+v", c, got)
			}
		}
	})
}

func TestInnerStopGetsNoTerm(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, strand := range []int{1, -1} {
			l := serveLoci(t, strand, locus{name: "stop", bases: map[int]string{230: "CTGAC"}})

			for position, isRefused := range map[int]bool{230: false, 231: true, 233: true, 234: false, 648: false} {
				line := l.change("stop", position, position, "G")
				if got := l.annotate(t, "", line); (got.Error != "") != isRefused || (got.Term == "") != isRefused {
					t.Errorf("%s: %+v", line, got)
				}

				names := postFile(t, l.testServer, "/variant_recoder/homo_sapiens", apispec.NDJSON, line)
				if !strings.Contains(names, `"hgvsc"`) || strings.Contains(names, `"hgvsp"`) == isRefused {
					t.Errorf("%s is recoded as %s", line, names)
				}

				for _, format := range []string{apispec.VCF, apispec.TSV} {
					got := postFile(t, l.testServer, "/vep/homo_sapiens/region", format, line)
					if strings.Contains(got, "selenocysteine") != isRefused || (isRefused && strings.Contains(got, "stop_lost")) {
						t.Errorf("%s as %s: %s", line, format, got)
					}
				}
			}
		}
	})
}

func TestUnknownReferenceAllele(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := serveLoci(t, 1, locus{name: "c", bases: map[int]string{207: "CAA"}})

		for line, want := range map[string]string{
			"c 207 . N T": "stop_gained", "c 207 . n t": "stop_gained", "c 207 207 N/A -": "stop_gained",
			"c 206 . NCN NTN": "stop_gained", "c 207 . N T,G": "stop_gained", "c 206 . NNNN N": "inframe_deletion",
		} {
			if got := l.annotate(t, "", line); got.Term != want || got.Codes != nil {
				t.Errorf("%s: %+v, want %s", line, got, want)
			}
		}

		for _, line := range []string{"c 207 . N C", "c 207 209 N/T +"} {
			if got := l.annotate(t, "hgvs=1", line); !slices.Equal(got.Codes, []string{"ambiguous_input"}) {
				t.Errorf("%s: %+v, want a warning", line, got)
			}
		}
	})
}

func TestOtherAssemblyNeedsEvidence(t *testing.T) {
	synctest.Test(t, testOtherAssemblyNeedsEvidence)
}

func testOtherAssemblyNeedsEvidence(t *testing.T) {
	l := serveLoci(t, 1, locus{name: "c"}, locus{name: "d"})

	// The loci have no T here.
	lines := func(alleles func(base byte) string) (text string) {
		for position := 10; position < 30; position++ {
			text += fmt.Sprintf("c %d . %s\n", position, alleles(l.bases["c"][position-1]))
		}
		return text
	}
	right := lines(func(base byte) string { return string(base) + " T" })
	swapped := lines(func(base byte) string { return "T " + string(base) })
	wrong := lines(func(byte) string { return "T TT" })
	const structural = "c 10 . N <DEL> . . END=20\n"

	for input, want := range map[string]int{
		"##contig=<ID=c,length=30>\n" + right:                                 0,
		"##contig=<ID=c,length=5000>\n" + right + structural:                  0,
		"##contig=<ID=c,length=30>\n" + swapped:                               0,
		"##source=PLINKv1.90\n##contig=<ID=c,length=30>\n" + structural:       0,
		"##contig=<ID=c,length=2147483645>\n" + structural:                    0,
		"##contig=<ID=c,length=99>\n##contig=<ID=d,length=99>\n" + structural: 0,
		"##contig=<ID=c,length=901>\n" + wrong:                                20,
		"##contig=<ID=c,length=950>\n" + structural:                           1,
		"##source=PLINKv1.90\n##contig=<ID=c,length=30>\n" + wrong:            20,
	} {
		got := postFile(t, l.testServer, "/vep/homo_sapiens/region", apispec.NDJSON, input)

		n := 0
		for line := range strings.Lines(got) {
			n += min(strings.Count(line, "another assembly"), 1)
		}
		if n != want {
			t.Errorf("%.90q: %d doubts, want %d: %.300s", input, n, want, got)
		}
	}

	_, results := postList(t, l.testServer, "/vep/homo_sapiens/region", strings.Split(strings.TrimSpace(swapped), "\n")...)
	if !slices.Equal(results[0].Codes, []string{"ref_mismatch", "not_annotated"}) {
		t.Errorf("a list of swapped alleles gives %+v", results[0])
	}
}
