package load

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/format/mysqldump"
)

func TestDatabasesByTheirFolders(t *testing.T) {
	for name, want := range map[string]string{
		"Homo sapiens core 115 38 (1)":        "homo_sapiens core 115 0",
		"aedes_aegypti_lvpagwg_core_62_115_3": "aedes_aegypti_lvpagwg core 115 62",
		"ensembl_compara_115":                 "multi compara 115 0",
		"ensembl_compara_plants_62_115":       "plants compara 115 62",
		"ensemblgenomes_stable_ids_62_115":    "multi stable_ids 115 62",
		"ncbi_taxonomy_115":                   "multi taxonomy 115 0",
		"multi_ontology_115":                  "multi ontology 115 0",
		"ensembl_ancestral_115":               "ancestral_sequences core 115 0",
		"variation":                           "ape variation 0 0",
	} {
		e, release, genomes, err := identify(name, name, "Ape")
		if got := fmt.Sprint(e.Owner, " ", e.Kind, " ", release, genomes); err != nil || got != want {
			t.Errorf("%s: got %s, %v, want %s", name, got, err, want)
		}
	}
}

func TestSelectionByKindAndRelease(t *testing.T) {
	names := strings.Fields("ape_core_115_1 ape_variation_116_1 rice_core_62_115_1 ensembl_ancestral_114")

	for want, c := range map[string]Config{
		"ape_core_115_1 rice_core_62_115_1":         {Release: 115},
		"rice_core_62_115_1":                        {Release: 62},
		"ape_variation_116_1 ensembl_ancestral_114": {Kinds: []string{"variation", "ancestral"}},
		"ape_core_115_1":                            {Species: []string{"Ape"}, Kinds: []string{"core", "ancestral"}},
	} {
		s, err := newSelection(c)
		got := slices.DeleteFunc(slices.Clone(names), func(name string) bool {
			entry, release, genomes, _ := identify(name, name, "")
			return !s.matches(dumpFolder{entry: entry, release: release, genomes: genomes})
		})

		if err != nil || strings.Join(got, " ") != want {
			t.Errorf("got %v, %v, want %s", got, err, want)
		}
	}
}

func TestSchemaVersionFitsTheRelease(t *testing.T) {
	for _, c := range []struct {
		named, selected int
		fits            bool
	}{{0, 0, true}, {0, 115, true}, {0, 62, true}, {115, 7, true}, {0, 114, false}, {0, 168, false}} {
		s := plannedDump{release: c.named}

		got, err := schemaVersion(s, map[string][]string{metaVersion: {"115"}}, selection{release: c.selected})
		if (err == nil && got == 115) != c.fits {
			t.Errorf("%+v: got %d, %v", c, got, err)
		}
	}
}

func TestFoldersThatTheCrawlerFollows(t *testing.T) {
	at, err := folderURL("HTTP://site.invalid/pub")
	if err != nil || !isSite("HTTPS://site.invalid") || isSite("ftp://site.invalid") {
		t.Fatal(at, err)
	}

	for _, c := range []struct {
		release       int
		folders, want string
	}{
		{0, "a b", "[a b]"},
		{0, "a mysql", "[mysql]"},
		{0, "a release-7", "[release-7]"},
		{115, "release-62 release-115", "[release-115]"},
		{115, "release-61 release-62", "[release-62]"},
		{115, "a ape_core_114_1 ape_core_115_1", "[ape_core_115_1]"},
	} {
		got, err := (&crawler{want: selection{release: c.release}}).follow(at, strings.Fields(c.folders))
		if err != nil || fmt.Sprint(got) != c.want {
			t.Errorf("%+v: got %v, %v", c, got, err)
		}
	}

	for _, from := range []string{"http:///pub", "http://site.invalid/?a=1", "http://site.invalid/#a"} {
		if _, err := folderURL(from); err == nil {
			t.Errorf("%s is accepted", from)
		}
	}
}

func TestTablesThatAFolderLeavesOut(t *testing.T) {
	for name, want := range map[string]bool{
		"ontology aux_GO_map": true, "core aux_x": false, "variation MTMP_phenotype": true, "cdna marker": true,
		"variation marker": false, "core gene": false,
	} {
		kind, table, _ := strings.Cut(name, " ")
		if isUnread(kind, table) != want {
			t.Errorf("%s: want %v", name, want)
		}
	}
}

func TestDiskThatFits(t *testing.T) {
	for free, want := range map[int64]bool{-1: true, 0: false, 9: false, 10: true} {
		if (Disk{Needed: 10, Free: free}).Fits() != want {
			t.Errorf("10 bytes in %d: want %v", free, want)
		}
	}
}

func TestEstimateOfDownloadedTables(t *testing.T) {
	schema, err := mysqldump.ParseSchema("s", strings.NewReader(
		"CREATE TABLE dna (seq_region_id int PRIMARY KEY, sequence longtext NOT NULL)"))
	if err != nil {
		t.Fatal(err)
	}

	from, _ := folderURL("http://site.invalid/")

	var planned plannedDump
	for _, size := range []int64{2_000_000, -1, 4_000_000} {
		planned.tables = append(planned.tables,
			plannedTable{Table: &schema.Tables[0], file: file{name: "dna.txt.gz", from: from, size: size}})
	}

	var got Disk
	(&loader{compact: true}).estimateDatabase(&got, planned)

	// The peak comes with the last table: all that is stored, a second copy of that table, and its download.
	const perByte = dnaExpansion * 0.27
	const tables = 6_000_000*perByte + 3*pageSize

	want := Disk{Needed: tables + 4_000_000*perByte + 4_000_000, Download: 6_000_000, Stored: tables + databaseBytes,
		UnknownFiles: 1}
	if got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestFilesThatMayBeARenamedTable(t *testing.T) {
	files := []string{"gene", "gene.sql", "gene_attrib.txt", "Gene (1).txt", "gene.txt.bz2", "exon.txt"}
	if got := renamed(files, "gene"); !slices.Equal(got, []string{"Gene (1).txt", "gene.txt.bz2"}) {
		t.Errorf("got %q", got)
	}
}

func TestKeysBecomeIndexes(t *testing.T) {
	for definition, want := range map[string]string{
		"t (a varchar(9), PRIMARY KEY (a))":       `UNIQUE INDEX "d.t.PRIMARY" ON "d.t" ("a")`,
		"t (a varchar(9), UNIQUE KEY k (a(9)))":   `UNIQUE INDEX "d.t.k" ON "d.t" ("a")`,
		"sample (name text, KEY k (name))":        `INDEX "d.sample.k" ON "d.sample" ("name")`,
		"sample (id int PRIMARY KEY, name text)":  `INDEX "d.sample.asked.name" ON "d.sample" ("name")`,
		"phenotype_feature_attrib (value text)":   "",
		"transcript_variation (cds_start double)": "",
	} {
		schema, err := mysqldump.ParseSchema("s", strings.NewReader("CREATE TABLE "+definition))
		if err != nil {
			t.Fatal(err)
		}

		got := strings.Join(createIndexes("d", &schema.Tables[0]), "; ")
		if strings.TrimPrefix(got, "CREATE ") != want {
			t.Errorf("%s: got %s, want %s", definition, got, want)
		}
	}
}
