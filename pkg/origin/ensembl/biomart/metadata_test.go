package biomart

import (
	"compress/gzip"
	"encoding/xml"
	"fmt"
	"io"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/sqlwatch"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/martquery"
	"mirrornet/pkg/test/kit/goldentest"
	"mirrornet/pkg/test/kit/sharedtest"
)

func metadataText(t *testing.T, genome *genomedb.Registry, r martquery.Metadata) string {
	t.Helper()

	a, err := metadata(t.Context(), ensembl.Call{Genome: genome}, r)
	if err != nil && !isUsageError(err) {
		t.Fatal(err)
	}
	if err != nil {
		return "ERROR " + err.Error() + "\n"
	}
	return string(a.Text)
}

func TestMartsAndDatasets(t *testing.T) {
	databases := map[string]string{}
	for name, division := range map[string]string{
		"homo_sapiens":                 "EnsemblVertebrates",
		"halo_sapiens":                 "EnsemblVertebrates", // precedes human, and has its initials
		"canis_lupus_familiaris":       "EnsemblVertebrates",
		"cavia_longa_familiaris":       "EnsemblVertebrates",
		"arabidopsis_thaliana":         "EnsemblPlants",
		"saccharomyces_cerevisiae":     "EnsemblFungi",
		"escherichia_coli_gca_0000058": "EnsemblBacteria",
		"labstrain":                    unassigned,
	} {
		databases[name+"_core_115_1"] = "meta (meta_id int, species_id int, meta_key varchar(64), meta_value text)\n" +
			"1|\\N|schema_version|115\n2|1|species.production_name|" + name + "\n3|1|species.division|" + division +
			"\n4|1|assembly.default|A\"1\n5|1|genebuild.last_geneset_update|2024-11"
	}

	genome := goldentest.FolderOf(t, databases)

	stop := sqlwatch.Start(func(s sqlwatch.Statement) { t.Errorf("a list queries %s: %s", s.Database, s.Query) })
	defer stop()

	var got strings.Builder
	for _, r := range []martquery.Metadata{
		{Type: "registry", Host: "mart.example.org", Port: 8000, Path: martquery.ServicePath},
		{Type: "version", Mart: "ensembl"},
		{Type: "datasets", Mart: "ensembl"},
		{Type: "datasets", Mart: "plants_mart"},
		{Type: "datasets", Mart: "fungi_mart"},
		{Type: "datasets", Mart: "ENSEMBL_MART_SNP"},
		{Type: "configuration", Dataset: "hsapiens_snp"},
	} {
		fmt.Fprintf(&got, "> %s\n%s\n", strings.TrimSpace(r.Type+" "+r.Mart+r.Dataset), metadataText(t, genome, r))
	}
	checkGoldenFile(t, "testdata/marts.txt", got.String())

	for _, m := range marts {
		for _, d := range m.datasets(ensembl.Call{Genome: genome}) {
			if findDataset(ensembl.Call{Genome: genome}, d.name).species != d.species {
				t.Errorf("%s does not lead to %s", d.name, d.species.Name)
			}
		}
	}
}

// listFields returns the fields of a list of attributes or filters.
func listFields(t *testing.T, list string, width int) (lines [][]string) {
	t.Helper()

	text, isEnded := strings.CutSuffix(list, "\n\n")
	if !isEnded {
		t.Fatalf("no empty line ends the list: %.200s", list)
	}

	for line := range strings.SplitSeq(text, "\n") {
		fields := strings.Split(line, "\t")
		if len(fields) != width {
			t.Fatalf("%q has %d fields, want %d", line, len(fields), width)
		}
		lines = append(lines, fields)
	}
	return lines
}

func humanList(t *testing.T, genome *genomedb.Registry, kind string) string {
	return metadataText(t, genome, martquery.Metadata{Type: kind, Dataset: humanDataset})
}

// Clients find a column by its name and by its display name.
func TestListsAndConfigurationAgree(t *testing.T) {
	check := func(t *testing.T, genome *genomedb.Registry) {
		displays, names, listed := map[string]string{}, map[string]string{}, map[[2]string]bool{}
		for _, f := range listFields(t, humanList(t, genome, "attributes"), 7) {
			name, display, onPage := f[0], f[1], [2]string{f[0], f[3]}

			// Ensembl gives the query's side of each homology the same display name.
			isShared := names[display] != "" && names[display] != name && f[3] != "homologs"

			// Scripts know this column by its title under both of its names.
			isShared = isShared && name != "transcript_primary_basic"
			if listed[onPage] || isShared || f[2] == "" {
				t.Errorf("%q is listed twice, has no description, or has the display name of %s", f, names[display])
			}
			displays[name], names[display], listed[onPage] = display, name, true
		}

		isBoolean := map[string]bool{}
		for _, f := range listFields(t, humanList(t, genome, "filters"), 9) {
			_, isRepeated := isBoolean[f[0]]
			if isRepeated {
				t.Errorf("the filter %s is listed twice", f[0])
			}
			isBoolean[f[0]] = strings.HasPrefix(f[5], "boolean")
		}

		checkConfiguration(t, humanList(t, genome, "configuration"), displays, isBoolean)
	}

	t.Run("sample", func(t *testing.T) { check(t, goldentest.SampleGenome(t)) })
	t.Run("awkward", func(t *testing.T) { check(t, goldentest.FolderOf(t, awkwardDatabases(t))) })
}

func checkConfiguration(t *testing.T, text string, displays map[string]string, isBoolean map[string]bool) {
	type description struct {
		Name    string `xml:"internalName,attr"`
		Display string `xml:"displayName,attr"`
		Type    string `xml:"type,attr"`
		Default bool   `xml:"default,attr"`
	}
	var config struct {
		Attributes []description `xml:"AttributePage>AttributeGroup>AttributeCollection>AttributeDescription"`
		Filters    []description `xml:"FilterPage>FilterGroup>FilterCollection>FilterDescription"`
	}
	if err := xml.Unmarshal([]byte(text), &config); err != nil {
		t.Fatal(err)
	}

	configured := map[string]string{}
	var defaults []string
	for _, a := range config.Attributes {
		configured[a.Name] = a.Display

		// pybiomart keeps the last description of a name.
		defaults = slices.DeleteFunc(defaults, func(name string) bool { return name == a.Name })
		if a.Default {
			defaults = append(defaults, a.Name)
		}
	}
	if diff := cmp.Diff(displays, configured) + cmp.Diff(defaultAttributes, defaults); diff != "" {
		t.Errorf("attributes (-list +configuration)\n%s", diff)
	}

	missing := maps.Clone(isBoolean)
	for _, f := range config.Filters {
		delete(missing, f.Name)
		if isBoolean[f.Name] != (f.Type == "boolean") {
			t.Errorf("the filter %s has the type %s", f.Name, f.Type)
		}
	}
	if len(missing) > 0 {
		t.Errorf("the configuration lacks the filters %v", missing)
	}
}

func recordedList(t *testing.T, name string, width int) [][]string {
	f, err := os.Open(sharedtest.Path(t, "biomart/"+name))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()

	unzipped, err := gzip.NewReader(f)
	if err != nil {
		t.Fatal(err)
	}
	text, err := io.ReadAll(unzipped)
	if err != nil {
		t.Fatal(err)
	}
	return listFields(t, strings.TrimRight(string(text), "\n")+"\n\n", width)
}

var exampleInTitle = regexp.MustCompile(` \[e\.g\. .*\]$`)

// The lists have all that Ensembl's have, but for variants and the homologues in species that are not loaded.
func TestListsHaveTheRecordedNames(t *testing.T) {
	attributes := recordedList(t, "attributes-111-human.tsv.gz", 7)
	filters := recordedList(t, "filters-111-human.tsv.gz", 9)

	genome := goldentest.SampleGenome(t)
	s := humanSchema(t, genome)
	isLeftOut := func(name string) bool {
		isOfOtherSpecies := strings.Contains(name, "_homolog") && !strings.Contains(name, "mmusculus_")
		return isOfOtherSpecies || (s.attribute(name) == nil && s.filter(name) == nil && explainUnsupported(name) != nil)
	}

	ours := listFields(t, humanList(t, genome, "attributes"), 7)
	for _, want := range attributes {
		name, display, page := want[0], want[1], want[3]

		// Ensembl lists these twice on one page, with two display names.
		isSecondName := strings.HasSuffix(display, "(within cDNA)")
		if strings.HasPrefix(page, "snp") || isLeftOut(name) || isSecondName {
			continue
		}
		if !slices.ContainsFunc(ours, func(f []string) bool { return f[0] == name && f[1] == display && f[3] == page }) {
			t.Errorf("the page %s lacks %s, %q", page, name, display)
		}
	}

	ours = listFields(t, humanList(t, genome, "filters"), 9)
	for _, want := range filters {
		name, display, kind, operators := want[0], exampleInTitle.ReplaceAllString(want[1], ""), want[5], want[6]

		isIt := func(f []string) bool { return f[0] == name && f[1] == display && f[5] == kind && f[6] == operators }
		if !isLeftOut(name) && !slices.ContainsFunc(ours, isIt) {
			t.Errorf("the filters lack %s, %q, %s, %s", name, display, kind, operators)
		}
	}
}

// A dump's lists leave out what the species lacks, so this test reads the schema.
func TestNamesAndTitlesOfRelease116(t *testing.T) {
	schemaOf := func(release string) *schema {
		core := strings.Replace(fileText(t, "testdata/awkward_core.txt"), "version|115", "version|"+release, 1)
		return humanSchema(t, goldentest.FolderOf(t, map[string]string{"homo_sapiens_core_" + release + "_38": core}))
	}
	s := schemaOf("116")

	// Only the usual partners are listed without their homologies.
	isLeftOut := func(name string) bool {
		isDeclared := s.attribute(name) != nil || s.filter(name) != nil
		return !isDeclared && (strings.Contains(name, "_homolog") || explainUnsupported(name) != nil)
	}

	for _, want := range recordedList(t, "release-116/attributes.hsapiens_gene_ensembl.txt.gz", 7) {
		name, display := want[0], want[1]
		if strings.HasPrefix(want[3], "snp") || isLeftOut(name) || strings.HasSuffix(display, "(within cDNA)") {
			continue
		}
		if a := s.attribute(name); a == nil || a.display != display {
			t.Errorf("the attribute %s is %+v, want the title %q", name, a, display)
		}
	}

	for _, want := range recordedList(t, "release-116/filters.hsapiens_gene_ensembl.txt.gz", 9) {
		name, display := want[0], exampleInTitle.ReplaceAllString(want[1], "")
		if f := s.filter(name); !isLeftOut(name) && (f == nil || f.display != display) {
			t.Errorf("the filter %s is %+v, want the title %q", name, f, display)
		}
	}

	if got := schemaOf("115").attribute("rnorvegicus_homolog_associated_gene_name").display; got != "Rat gene name" {
		t.Errorf("release 115 has the title %q, want that of release 111", got)
	}
}
