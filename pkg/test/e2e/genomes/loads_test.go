package genomes

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/genome/load/vcfscan"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl/all"
	"mirrornet/pkg/test/kit/tabixtest"
)

const (
	labGenes = `1|s|gene|1|21|.|+|.|ID=G1;Name=ABC;gene_synonym=OLD1
1|s|mRNA|1|21|.|+|.|ID=T1;Parent=G1;Name=ABC-201;ccdsid=CCDS7.1
1|s|CDS|1|21|.|+|0|ID=P1;Parent=T1;protein_id=P1
1|s|gene|31|39|.|+|.|ID=G2
1|s|lnc_RNA|31|39|.|+|.|ID=T2;Parent=G2
`
	labVCFHeader = "##fileformat=VCFv4.2\n#CHROM|POS|ID|REF|ALT|QUAL|FILTER|INFO\n"
)

// labFiles are the files that the loads choose from. Those in v2/ are later versions. Each | is a tab.
var labFiles = map[string]string{
	"genes.gff3":    labGenes,
	"v2/genes.gff3": strings.ReplaceAll(labGenes, "|39|", "|40|"),
	"genome.fa":     ">1\nATGGCTAGAAAAATAGCTTAACCCCCCCCCGGGGGGGGGG\n>NC_000099.1\nACGT\n",
	"pep.fa":        ">P1\nMARKIW\n",

	"entrez.tsv": "gene_stable_id|xref|db_name\nG1|11|EntrezGene\nG2|NA|EntrezGene\n",
	"go.tsv": "gene_stable_id|transcript_stable_id|xref_id|xref_label|db_name|source|xref_identity\n" +
		"G1|T1|GO:0005515|GO:0005515|GO|a:IPI; b:IEA|\nG1|T1|NM_000001|NM_000001.2|RefSeq_mRNA||90\n",

	"a.vcf":    labVCFHeader + "1|4|rsA|G|T|.|.|AF=0.25\n",
	"v2/a.vcf": labVCFHeader + "1|4|rsA|G|C|.|.|AF=0.5\n",
	"b.vcf.gz": labVCFHeader + "1|10|rsB|A|G|.|.|.\n", // it is read in place
	"c.vcf":    labVCFHeader + "chr1|35|rsC|G|A|.|.|.\n",

	"old.chain":   "chain 1 x 20 + 0 4 1 40 + 0 4\n4\n",
	"older.chain": "chain 1 x 30 + 0 4 1 40 + 5 9\n4\n",

	"homo_sapiens.tsv": paralogueTable("homo_sapiens"),
	"mus_musculus.tsv": paralogueTable("mus_musculus"),

	"dump/pongo_abelii_core_115_1/table.sql": "CREATE TABLE meta (meta_id int, meta_key text, meta_value text);",
	"dump/pongo_abelii_core_115_1/meta.txt":  "1|species.production_name|pongo_abelii\n",
}

func paralogueTable(species string) string {
	return "gene_stable_id|protein_stable_id|species|identity|homology_type|homology_gene_stable_id|" +
		"homology_protein_stable_id|homology_species|homology_identity\n" +
		"G1|P1|" + species + "|90|within_species_paralog|G2|P2|" + species + "|80\n"
}

// labAnswer is a request about a species, which @ stands for.
type labAnswer struct {
	target string
	file   string   // that gives the answer; empty for one that the genome gives
	has    string   // a part of the answer
	causes []string // words of a report that explain a change, besides the name of file
}

// A VCF file changes the result of any variant, because colocated_variants is null without one.
var vepCauses = []string{"the assembly", "the genetic code", ".vcf"}

var labAnswers = []labAnswer{
	{"/lookup/symbol/@/ABC?expand=1", "", `"P1"`, []string{"the assembly"}},
	{"/lookup/id/G2?species=@", "", `"G2"`, []string{"the assembly", "the genes"}},
	{"/xrefs/symbol/@/OLD1", "", `"G1"`, nil},
	{"/xrefs/id/T1?species=@&external_db=CCDS", "", "CCDS7", nil},
	{"/sequence/region/@/1:1..40?content-type=text/plain", "", "ATGGCTAGA", nil},
	{"/sequence/id/P1?species=@&content-type=text/plain", "", "MA", []string{"the genetic code", "pep.fa"}},
	{"/vep/@/region/1:8-8/C", "", "_variant", vepCauses},
	{"/info/assembly/@?synonyms=1", "", "NC_000099", []string{"the assembly", ".chain", "--replace"}},

	{"/xrefs/id/G1?species=@&external_db=EntrezGene", "entrez.tsv", `"11"`, nil},
	{"/xrefs/id/T1?species=@&external_db=GO", "go.tsv", `["IEA","IPI"]`, nil},
	{"/xrefs/id/T1?species=@&external_db=RefSeq_mRNA", "go.tsv", `"xref_identity":90`, nil},
	{"/vep/@/hgvs/T1:c.8G>C?xref_refseq=1", "go.tsv", "NM_000001", vepCauses},

	{"/variation/@/rsA?pops=1", "a.vcf", `"frequency"`, []string{"the assembly"}},
	{"/variation/@/rsB", "b.vcf.gz", "A/G", []string{"the assembly"}},
	{"/overlap/region/@/1:31-40?feature=variation", "c.vcf", "rsC", []string{"the assembly"}},

	{"/map/@/old/x:1..4/v1", "old.chain", `"mapped"`, []string{"the liftover", "removed the earlier chains", "--replace"}},
	{"/map/@/older/x:1..4/v1", "older.chain", `"mapped"`, []string{"the liftover", "removed the earlier chains", "--replace"}},

	{paralogueQuery, "@.tsv", "G2", []string{"--replace"}},
}

// paralogueQuery asks BioMart, which knows a species by a short name. A ~ stands for that.
var paralogueQuery = "/biomart/martservice?query=" + url.QueryEscape(`<Query><Dataset name="~_gene_ensembl">`+
	`<Attribute name="ensembl_gene_id"/><Attribute name="~_paralog_ensembl_gene"/></Dataset></Query>`)

var labSpecies = map[string]string{"homo_sapiens": "hsapiens", "mus_musculus": "mmusculus"}

// lab loads files at random into one target.
type lab struct {
	t       *testing.T
	random  *rand.Rand
	dir, db string
	loaded  map[string]string // the assembly of each species
}

// labLoad is one load.
type labLoad struct {
	kind    string
	species string
	files   []string // those that add something to the genome
	run     func() (notes []string, err error)
}

func newLab(t *testing.T, db string, seed uint64) *lab {
	l := &lab{t: t, random: rand.New(rand.NewPCG(seed, 72)), dir: t.TempDir(), loaded: map[string]string{}}
	l.db = l.dir + "/" + db

	for name, text := range labFiles {
		path, text := filepath.Join(l.dir, name), strings.ReplaceAll(text, "|", "\t")
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}

		if strings.HasSuffix(name, ".gz") {
			tabixtest.Write(t, path, text, 1, 2, 2)
		} else if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return l
}

func (l *lab) oneIn(n int) bool { return l.random.IntN(n) == 0 }

// chooseAdditions draws files of every kind that a genome can get.
func (l *lab) chooseAdditions(species string) (c load.AddConfig, names []string) {
	c = load.AddConfig{DB: l.db, Species: species, Older: vcfscan.ReplaceOlder}

	draw := func(candidates ...string) (paths []string) {
		for _, name := range candidates {
			if l.oneIn(4) {
				names = append(names, filepath.Base(name))
				paths = append(paths, filepath.Join(l.dir, name))
			}
		}
		return paths
	}

	c.Xrefs = draw("entrez.tsv", "go.tsv")
	c.Variants = draw([]string{"a.vcf", "v2/a.vcf"}[l.random.IntN(2)], "b.vcf.gz", "c.vcf")
	for _, path := range draw("old.chain", "older.chain") {
		c.Chains = append(c.Chains, load.ChainFile{Assembly: strings.TrimSuffix(filepath.Base(path), ".chain"), Path: path})
	}
	for _, path := range draw(species + ".tsv") {
		c.Homologies = append(c.Homologies, load.HomologyFile{Path: path})
	}
	return c, names
}

func (l *lab) chooseLoad() labLoad {
	species := "homo_sapiens"
	if l.oneIn(4) {
		species = "mus_musculus"
	}
	added, names := l.chooseAdditions(species)

	switch {
	case l.loaded[species] == "" || l.oneIn(4):
		return l.chooseGenome(added, names)
	case len(names) == 0:
		return labLoad{kind: "dump", run: func() ([]string, error) {
			report, err := load.Run(l.t.Context(), load.Config{DB: l.db, From: l.dir + "/dump"})
			return report.Notes, err
		}}
	}

	return labLoad{"addition", species, names, func() ([]string, error) {
		report, err := load.Add(l.t.Context(), added)
		return report.Notes, err
	}}
}

func (l *lab) chooseGenome(added load.AddConfig, names []string) labLoad {
	c := load.GenomeConfig{
		DB: l.db, Species: added.Species, Assembly: "v1", Annotation: l.dir + "/genes.gff3", FASTA: l.dir + "/genome.fa",
		MoreXrefs: added.Xrefs, MoreVariants: added.Variants, Chains: added.Chains, Homologies: added.Homologies,
		Replace: l.oneIn(8),
	}
	if l.oneIn(3) {
		c.Annotation = l.dir + "/v2/genes.gff3"
	}
	if l.oneIn(4) {
		c.Assembly = "v2"
	}

	switch l.random.IntN(3) {
	case 0:
		c.GeneticCode = 5
	case 1:
		c.Proteins, names = l.dir+"/pep.fa", append(names, "pep.fa")
	}

	return labLoad{"genome", c.Species, names, func() ([]string, error) {
		if c.Replace {
			clear(l.loaded)
		}
		l.loaded[c.Species] = c.Assembly

		report, err := load.Genome(l.t.Context(), c)
		return report.Notes, err
	}}
}

// answers returns the responses of each species, in the order of labAnswers. One that lacks its part is "".
func (l *lab) answers() map[string][]string {
	registry, err := genomedb.Open(l.t.Context(), genomedb.Config{SQLite: l.db})
	if err != nil {
		l.t.Fatal(err)
	}
	defer registry.Close()

	handler, err := origin.New(origin.Config{Modules: withoutExamples(all.Modules()), Genome: registry})
	if err != nil {
		l.t.Fatal(err)
	}

	bodies := map[string][]string{}
	for species, short := range labSpecies {
		for _, a := range labAnswers {
			request := httptest.NewRequest(http.MethodGet, strings.NewReplacer("@", species, "~", short).Replace(a.target), nil)
			if !request.URL.Query().Has("content-type") {
				request.Header.Set("Content-Type", "application/json")
			}

			response := httptest.NewRecorder()
			handler.ServeHTTP(response, request)

			body := response.Body.String()
			if response.Code != http.StatusOK || !strings.Contains(body, a.has) {
				if a.file == "" && l.loaded[species] != "" {
					l.t.Logf("%s gives %d %s", request.URL, response.Code, body)
				}
				body = ""
			}
			bodies[species] = append(bodies[species], body)
		}
	}
	return bodies
}

// check compares the answers of a species before and after a load.
func (l *lab) check(step labLoad, notes []string, species string, before, after []string) (faults []string) {
	var said []string
	if step.species == species {
		said = slices.Concat(step.files, notes)
	}

	// A species that --replace has removed, or that is new, has no answers to keep.
	told := strings.Join(notes, "\n")
	isRemoved := l.loaded[species] == "" && strings.Contains(told, "--replace") && strings.Contains(told, species)
	isNew := step.species == species && before[0] == ""
	if strings.Contains(told, "--replace") {
		said = append(said, "--replace")
	}

	for i, a := range labAnswers {
		file := strings.ReplaceAll(a.file, "@", species)
		isGiven := step.species == species && (file == "" || slices.Contains(step.files, file))
		isServed := !strings.HasSuffix(file, ".chain") || l.loaded[species] == "v1"

		isExplained := slices.ContainsFunc(append(slices.Clone(a.causes), file), func(cause string) bool {
			return cause != "" && strings.Contains(strings.Join(said, "\n"), cause)
		})

		switch {
		case isGiven && isServed && after[i] == "":
			faults = append(faults, fmt.Sprintf("%s of %s lacks %s", a.target, species, a.has))
		case before[i] != after[i] && !isExplained && !isRemoved && !isNew:
			faults = append(faults, fmt.Sprintf("%s of %s was %q, and is %q", a.target, species, before[i], after[i]))
		}
	}
	return faults
}

// After each load, every answer is unchanged, unless the load has named its file or the report has named the change.
func TestLoadsChangeOnlyWhatTheyName(t *testing.T) {
	steps := 30
	if testing.Short() {
		steps = 16
	}

	for db, seed := range map[string]uint64{"data/": 1, "genome.sqlite": 2} {
		t.Run(filepath.Clean(db), func(t *testing.T) {
			t.Parallel()
			newLab(t, db, seed).walk(steps)
		})
	}
}

func (l *lab) walk(steps int) {
	before := map[string][]string{}
	for species := range labSpecies {
		before[species] = make([]string, len(labAnswers))
	}

	var step labLoad
	for n := range steps {
		isRepeat := n > 0 && l.oneIn(5)
		if !isRepeat {
			step = l.chooseLoad()
		}

		notes, err := step.run()
		l.t.Logf("%d: %s %s %v: %q", n, step.kind, step.species, step.files, notes)
		if err != nil {
			l.t.Fatal(err)
		}

		after := l.answers()
		for species := range labSpecies {
			if faults := l.check(step, notes, species, before[species], after[species]); faults != nil {
				l.t.Fatalf("after load %d:\n%s", n, strings.Join(faults, "\n"))
			}
			if isRepeat && !slices.Equal(before[species], after[species]) {
				l.t.Fatalf("the repeated load %d changes %q\nto %q", n, before[species], after[species])
			}
		}
		before = after
	}
}
