package load_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load"
)

// genomeOf has the sequences of a FASTA text, and a gene on the one named 2.
func genomeOf(t *testing.T, fasta string, c load.GenomeConfig) load.GenomeConfig {
	texts := oneCDS("2", "ATGAAATAG", "")
	texts.fasta = fasta
	return texts.write(t, c)
}

// describeVariants returns the release, the files and the sequences of the variants of my_species.
func describeVariants(t *testing.T, db string) string {
	t.Helper()

	registry, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: db})
	must(t, err)
	defer registry.Close()

	core, _ := registry.Owned("my_species", "core")
	variation, found := registry.Owned("my_species", "variation")
	if !found {
		return "none"
	}

	words := []string{variation.ReleaseName()}
	sources, err := variation.Sources()
	must(t, err)
	for _, source := range sources {
		words = append(words, source.Name)
	}

	for _, row := range values(t, variation, "SELECT seq_region_id FROM {vcf_chunk} ORDER BY chunk_id") {
		words = append(words, fmt.Sprint(values(t, core, fmt.Sprint("SELECT name FROM {seq_region} WHERE seq_region_id = ",
			row[0]))[0][0]))
	}
	return strings.Join(words, " ")
}

func variantsOnTwoSequences(t *testing.T) string {
	return tabFile(t, "a.vcf", vcfHeader+"1|2|rs1|C|G|.|.|.\n2|4|rs2|A|G|.|.|.\n")
}

const threeSequences = ">1\nCCCC\n>2\nATGAAATAG\n>3\nGGGG\n"

func TestNewGenesKeepTheVariants(t *testing.T) {
	skipWithDetector(t)

	for _, test := range []struct{ name, fasta, refusal string }{
		{name: "the same sequences", fasta: threeSequences},
		{name: "another order", fasta: ">2\nATGAAATAG\n>1\nCCCC\n"},
		{name: "soft masking", fasta: ">1\nccCC\n>2\nATGAAATAG\n"},
		{name: "a change where no variant is", fasta: ">0\nAA\n>1\nCCCC\n>2\nATGAAATAG\n>3\nTT\n"},
		{name: "another base", fasta: ">1\nCCCT\n>2\nATGAAATAG\n", refusal: "sequence 1 has other bases"},
		{name: "another length", fasta: ">1\nCCCCC\n>2\nATGAAATAG\n", refusal: "5 bases instead of 4"},
		{name: "another name", fasta: ">chr1\nCCCC\n>2\nATGAAATAG\n", refusal: "no sequence named 1"},
		{name: "a lost sequence", fasta: ">2\nATGAAATAG\n", refusal: "no sequence named 1"},
	} {
		t.Run(test.name, func(t *testing.T) {
			for _, db := range []string{newFolder(t), ""} {
				first := genomeOf(t, threeSequences, load.GenomeConfig{DB: db, Release: 115})
				first.Variants = variantsOnTwoSequences(t)
				mustLoadGenome(t, first)
				must(t, os.Remove(first.Variants))
				before := describeVariants(t, first.DB)

				_, err := load.Genome(t.Context(), genomeOf(t, test.fasta, load.GenomeConfig{DB: first.DB, Release: 116}))

				want := "116 a.vcf 1 2"
				if test.refusal != "" {
					wantError(t, err, test.refusal)
					want = before
				} else {
					must(t, err)
					mustAdd(t, load.AddConfig{DB: first.DB, Variants: []string{tabFile(t, "b.vcf", vcfHeader+"2|5|.|A|G|.|.|.\n")}})
					want = "116 a.vcf b.vcf 1 2 2"
				}

				if got := describeVariants(t, first.DB); got != want {
					t.Errorf("%s has the variants %q, want %q", first.DB, got, want)
				}
			}
		})
	}
}

func TestKeptVariantsAreStillReadInPlace(t *testing.T) {
	dir := newFolder(t)
	c := genomeWithVariants(t, dir)
	mustLoadGenome(t, c)
	before := tidyManifest(t, dir).Databases[0]

	c.Variants, c.Release = "", 116
	mustLoadGenome(t, c)

	after := tidyManifest(t, dir).Databases[0]
	if after.File == before.File || after.Linked == nil || *after.Linked != *before.Linked {
		t.Errorf("the variants are listed as %+v, and were %+v", after, before)
	}
}

func TestRepairOfAGenomeKeepsItsVariants(t *testing.T) {
	dir := newFolder(t)
	c := genomeOf(t, threeSequences, load.GenomeConfig{DB: dir})
	mustLoadGenome(t, c)
	mustAdd(t, load.AddConfig{DB: dir, Variants: []string{variantsOnTwoSequences(t)}})

	whole := tidyManifest(t, dir)
	must(t, os.Remove(dir+whole.Databases[0].File.Path))

	mustLoadGenome(t, c)
	checkSameFiles(t, "after the repair", tidyManifest(t, dir), whole)
}

// dumpOfSequences returns a core dump of my_species whose sequences 1 and 2 have the IDs 12 and 11.
func dumpOfSequences(t *testing.T, name, first string) string {
	const schema = tinySchema + `
		CREATE TABLE coord_system (coord_system_id int, species_id int, name text, version text, rank int, attrib text);
		CREATE TABLE seq_region (seq_region_id int, name text, coord_system_id int, length int);
		CREATE TABLE seq_region_synonym (seq_region_id int, synonym text, external_db_id int);
		CREATE TABLE seq_region_attrib (seq_region_id int, attrib_type_id int, value text);
		CREATE TABLE attrib_type (attrib_type_id int, code text);
		CREATE TABLE dna (seq_region_id int NOT NULL, sequence longtext, PRIMARY KEY (seq_region_id));`

	return tree(t, map[string]string{
		name + "/table.sql":              schema,
		name + "/meta.txt":               "1\t1\tspecies.production_name\tmy_species\n2\t\\N\tschema_version\t115\n",
		name + "/gene.txt":               otherGenes,
		name + "/coord_system.txt":       "1\t1\tchromosome\tv1\t1\tdefault_version,sequence_level\n",
		name + "/seq_region.txt":         "11\t2\t1\t9\n12\t1\t1\t4\n",
		name + "/seq_region_synonym.txt": "",
		name + "/seq_region_attrib.txt":  "11\t6\t1\n12\t6\t1\n",
		name + "/attrib_type.txt":        "6\ttoplevel\n",
		name + "/dna.txt":                "11\tATGAAATAG\n12\t" + first + "\n",
	})
}

func TestDumpsKeepTheVariants(t *testing.T) {
	skipWithDetector(t)

	for _, db := range []string{newFolder(t), ""} {
		genome := genomeOf(t, threeSequences, load.GenomeConfig{DB: db})
		genome.Variants = variantsOnTwoSequences(t)
		mustLoadGenome(t, genome)
		db = genome.DB

		wantVariants := func(when, want string) {
			t.Helper()
			if got := describeVariants(t, db); got != want {
				t.Errorf("%s, %s has the variants %q, want %q", when, db, got, want)
			}
		}

		mustLoad(t, load.Config{DB: db, From: dumpOfSequences(t, "my_species_core_115_1", "CCCC")})
		wantVariants("after a dump of the same sequences", "115 a.vcf 1 2")

		_, err := load.Run(t.Context(), load.Config{DB: db,
			From: tinyDumps(t, tinyGenes, "my_species_core_116_1", "my_species_variation_116_1")})
		wantError(t, err, "either from a dump or from VCF files")

		other := load.Config{DB: db, From: dumpOfSequences(t, "my_species_core_115_2", "CCCT")}
		_, err = load.Estimate(t.Context(), other)
		wantError(t, err, "has another assembly")
		_, err = load.Run(t.Context(), other)
		wantError(t, err, "sequence 1 has other bases")
		wantVariants("after the refusals", "115 a.vcf 1 2")
	}
}

func TestDryRunJudgesByTheAssemblysName(t *testing.T) {
	first := genomeOf(t, threeSequences, load.GenomeConfig{DB: newFolder(t), Assembly: "GRCh38"})
	first.Variants = variantsOnTwoSequences(t)
	mustLoadGenome(t, first)

	for _, test := range []struct {
		header    string
		config    load.GenomeConfig
		isRefused bool
	}{
		{config: load.GenomeConfig{Assembly: "hg38"}},
		{config: load.GenomeConfig{Assembly: "GRCh37"}, isRefused: true},
		{config: load.GenomeConfig{Assembly: "GRCh37", Replace: true}},
		{config: load.GenomeConfig{Assembly: "GRCh37", Variants: first.Variants}},
		{config: load.GenomeConfig{Assembly: "GRCh37", Species: "another"}},
		{header: "#!genome-build GRCh38.p14\n"},
		{header: "##sequence-region 2 1 9\r\n#!genome-build GRCh37.p13\r\n", isRefused: true},
	} {
		texts := oneCDS("2", "ATGAAATAG", "")
		texts.annotation = test.header + texts.annotation
		c := texts.write(t, test.config)
		c.DB, c.Assembly = first.DB, test.config.Assembly

		if err := load.CheckKeepsVariants(t.Context(), c); (err != nil) != test.isRefused {
			t.Errorf("%+v: got %v", test, err)
		}
	}
}

func removeVariants(t *testing.T, db string) {
	t.Helper()
	_, err := load.Remove(t.Context(), load.RemoveConfig{DB: db, Names: []string{"my_species"}, Kinds: []string{"variation"}})
	must(t, err)
}

// damage cuts a file of a folder short.
func damage(t *testing.T, dir, database string) {
	t.Helper()
	for _, d := range tidyManifest(t, dir).Databases {
		if d.Name == database {
			must(t, os.Truncate(dir+d.File.Path, 100))
			return
		}
	}
	t.Fatalf("%s lacks %s", dir, database)
}

func TestBothRemediesRepairADamagedSpecies(t *testing.T) {
	skipWithDetector(t)

	for _, database := range []string{"my_species_core", "my_species_variation"} {
		for _, want := range []string{"115 a.vcf 1 2", "none"} {
			whole := genomeOf(t, threeSequences, load.GenomeConfig{DB: newFolder(t), Release: 115})
			genes := whole
			whole.Variants = variantsOnTwoSequences(t)
			mustLoadGenome(t, whole)
			damage(t, whole.DB, database)

			_, err := load.Genome(t.Context(), genes)
			wantError(t, err, database+" is damaged")
			wantError(t, err, "--variants")
			wantError(t, err, "origin data remove my_species --kinds variation")

			if want == "none" {
				removeVariants(t, whole.DB)
				mustLoadGenome(t, genes)
			} else {
				mustLoadGenome(t, whole)
				want = "115 1 2" // the core database lists the file
			}
			if got := describeVariants(t, whole.DB); got != want {
				t.Errorf("after the repair of %s, the variants are %q, want %q", database, got, want)
			}
		}
	}
}

func TestSameGenesDoNotHideDamagedVariants(t *testing.T) {
	c := genomeOf(t, threeSequences, load.GenomeConfig{DB: newFolder(t)})
	mustLoadGenome(t, c)
	mustAdd(t, load.AddConfig{DB: c.DB, Variants: []string{variantsOnTwoSequences(t)}})
	damage(t, c.DB, "my_species_variation")

	_, err := load.Genome(t.Context(), c)
	wantError(t, err, "my_species_variation is damaged")
}

func TestDamageElsewhereDoesNotStopNewGenes(t *testing.T) {
	skipWithDetector(t)

	for _, db := range []string{newFolder(t), ""} {
		other := genomeWithVariants(t, db)
		other.Species = "other_species"
		mustLoadGenome(t, other)

		first := genomeOf(t, threeSequences, load.GenomeConfig{DB: other.DB, Release: 115})
		first.Variants = variantsOnTwoSequences(t)
		mustLoadGenome(t, first)

		must(t, os.Rename(other.Variants, other.Variants+".away"))
		if db != "" {
			damage(t, db, "other_species_core")
		}
		mustLoadGenome(t, genomeOf(t, threeSequences, load.GenomeConfig{DB: other.DB, Release: 116}))

		must(t, os.Rename(other.Variants+".away", other.Variants))
		mustLoadGenome(t, other)
		if got, want := describeVariants(t, other.DB), "116 a.vcf 1 2"; got != want {
			t.Errorf("%s has the variants %q, want %q", other.DB, got, want)
		}
	}
}

// The refused load leaves its work behind, which must not stand in the way of the remedy.
func TestRemovalLetsASingleFileTakeOtherSequences(t *testing.T) {
	skipWithDetector(t)

	genome := genomeOf(t, threeSequences, load.GenomeConfig{})
	genome.Variants = variantsOnTwoSequences(t)
	mustLoadGenome(t, genome)

	dump := load.Config{DB: genome.DB, From: dumpOfSequences(t, "my_species_core_115_2", "CCCT")}
	_, err := load.Run(t.Context(), dump)
	wantError(t, err, "origin data remove my_species --kinds variation")

	_, err = load.Remove(t.Context(), load.RemoveConfig{DB: genome.DB, Names: []string{"yeti"}})
	wantError(t, err, "my_species_variation")
	_, err = os.Stat(genome.DB + ".partial")
	must(t, err)

	removeVariants(t, genome.DB)
	mustLoad(t, dump)
	if got := describeVariants(t, genome.DB); got != "none" {
		t.Errorf("the variants are %q", got)
	}
}
