package load_test

import (
	"cmp"
	"database/sql"
	"path/filepath"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/genome/reader/compara/homology"
)

const (
	mainFolder, mainURL       = "/pub/", "https://ftp.ensembl.org/pub/"
	metazoaFolder, metazoaURL = "/ensemblgenomes/pub/metazoa/", "https://ftp.ebi.ac.uk/ensemblgenomes/pub/metazoa/"

	fruitFly, mosquito = "drosophila_melanogaster", "aedes_aegypti"
	fruitFlyDump       = fruitFly + "_core_63_116_11"
)

var siteURLs = map[string]string{mainFolder: mainURL, metazoaFolder: metazoaURL}

// twoSites returns a copy of the main site and that of metazoa. Both have the fly, each with its own homologies.
func twoSites(t *testing.T) string {
	const schema = `CREATE TABLE meta (meta_id int, meta_key varchar(40), meta_value varchar(255));
		CREATE TABLE gene (stable_id varchar(40), seq_region_id int, seq_region_start int, seq_region_end int,
			display_xref_id int, is_current int);
		CREATE TABLE seq_region (seq_region_id int, name varchar(40));
		CREATE TABLE xref (xref_id int, display_label varchar(40));`

	files := map[string]string{}

	addDump := func(dir, division string) {
		files[dir+"/table.sql"] = schema
		files[dir+"/gene.txt"] = "G1\t1\t1\t9\t\\N\t1\n"
		files[dir+"/seq_region.txt"] = "1\tX\n"
		files[dir+"/xref.txt"] = "1\tgene1\n"
		files[dir+"/meta.txt"] = "1\tschema_version\t116\n2\tspecies.division\t" + division + "\n"
	}
	addHomologies := func(release, species, other string) {
		const header = "gene_stable_id protein_stable_id species identity homology_type homology_gene_stable_id " +
			"homology_protein_stable_id homology_species homology_identity\n"

		text := header + "G1 P1 " + species + " 50 ortholog_one2one G2 P2 " + other + " 50\n"
		path := "tsv/ensembl-compara/homologies/" + species + "/Compara.116.protein_default.homologies.tsv.gz"
		files[release+path] = strings.ReplaceAll(text, " ", "\t")
	}

	const main, metazoa = mainFolder + "release-116/", metazoaFolder + "release-63/"
	addDump(main+"mysql/homo_sapiens_core_116_38", "EnsemblVertebrates")
	addDump(metazoa+"mysql/"+mosquito+"_core_63_116_3", "EnsemblMetazoa")
	for _, dir := range []string{main + "mysql/", metazoa + "mysql/", "/dumps/"} {
		addDump(dir+fruitFlyDump, "EnsemblMetazoa")
	}

	addHomologies(main, fruitFly, "homo_sapiens")
	addHomologies(metazoa, fruitFly, mosquito)
	addHomologies(metazoa, mosquito, fruitFly)
	return tree(t, files)
}

// openLoaded runs some loads into one target, and opens it.
func openLoaded(t *testing.T, db string, loads ...load.Config) *genomedb.Registry {
	t.Helper()

	for _, config := range loads {
		config.DB, config.Release = db, 116
		if _, err := load.Run(t.Context(), config); err != nil {
			t.Fatalf("the load from %s: %v", config.From, err)
		}
	}

	genome, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: db})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { genome.Close() })
	return genome
}

func loadOf(from, species, kinds string) load.Config {
	return load.Config{From: from, Species: []string{species}, Kinds: strings.Split(kinds, ",")}
}

func wantAdvisedSite(t *testing.T, data string, genome *genomedb.Registry, site string) {
	t.Helper()

	got := genome.RefuseWithoutVariants(fruitFly).Message
	if !strings.Contains(got, " --from "+site+" --release 116 ") {
		t.Errorf("%s gives %q, want the site %s", data, got, site)
	}
}

func TestAdviceNamesTheSiteOfTheDump(t *testing.T) {
	root := twoSites(t)
	url, _ := recordingSite(t, root)

	for from, site := range map[string]string{
		url + mainFolder:     mainURL,
		root + mainFolder:    mainURL,
		url + metazoaFolder:  metazoaURL,
		root + metazoaFolder: metazoaURL,
		root + "/dumps":      metazoaURL,
	} {
		for _, db := range []string{"/data/", "/genome.sqlite"} {
			wantAdvisedSite(t, db+" from "+from, openLoaded(t, t.TempDir()+db, loadOf(from, fruitFly, "core")), site)
		}
	}
}

// Released versions record only the URLs.
func TestAdviceNamesTheSiteOfAnEarlierLoad(t *testing.T) {
	url, _ := recordingSite(t, twoSites(t))
	file, dir := filepath.Join(t.TempDir(), "genome.sqlite"), t.TempDir()
	openLoaded(t, file, loadOf(url+mainFolder, fruitFly, "core")).Close()

	db, err := sql.Open("sqlite", file)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()

	const forget = `UPDATE "mirrornet.loads_1" SET sources = replace(sources, '"site":"main",', '')`
	if _, err := db.Exec(forget); err != nil {
		t.Fatal(err)
	}
	wantAdvisedSite(t, "the file", openLoaded(t, file), mainURL)

	mustConvert(t, load.ConvertConfig{From: file, DB: dir})
	wantAdvisedSite(t, "the converted file", openLoaded(t, dir), mainURL)
}

func TestAdviceNamesTheSiteOfAPartner(t *testing.T) {
	url, _ := recordingSite(t, twoSites(t))
	genome := openLoaded(t, t.TempDir(), loadOf(url+mainFolder, fruitFly, "core"),
		loadOf(url+metazoaFolder, fruitFly, "homologies"), loadOf(url+metazoaFolder, mosquito, "homologies"))

	fly, _ := genome.Resolve(fruitFly)
	_, err := homology.Open(t.Context(), genome, fly, mosquito, homology.WithGene)

	const want = "--from " + metazoaURL + " --release 116 --species " + mosquito + " --kinds core "
	if err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("the names of the mosquito's genes: got %v, want a command with %s", err, want)
	}
}

func TestAdviceOnHomologiesLosesNone(t *testing.T) {
	skipWithDetector(t)

	root := twoSites(t)
	url, _ := recordingSite(t, root)

	for _, c := range []struct {
		name       string
		dump       string // the folder from which the fly's is loaded
		homologies string // the same for its homologies, if they are loaded
		other      string
		site, db   string // in the advice; the default folder is data/
	}{
		{name: "the site of the dump", dump: mainFolder, other: "homo_sapiens", site: mainURL},
		{name: "paralogues", dump: metazoaFolder, other: fruitFly, site: metazoaURL},
		{name: "only the main site has human", dump: metazoaFolder, other: "homo_sapiens", site: mainURL},
		{name: "only metazoa has the mosquito", dump: mainFolder, other: mosquito, site: metazoaURL},
		{name: "the site of the loaded files", dump: metazoaFolder, homologies: mainFolder, other: "homo_sapiens",
			site: mainURL},
		{name: "human would replace the mosquito", dump: metazoaFolder, homologies: metazoaFolder,
			other: "homo_sapiens", site: mainURL, db: "DIR/"},
		{name: "the mosquito would replace human", dump: mainFolder, homologies: mainFolder, other: mosquito,
			site: metazoaURL, db: "DIR/"},
	} {
		for _, source := range []string{url, root} {
			loads := []load.Config{
				loadOf(source+c.dump, fruitFly, "core"),
				loadOf(source+metazoaFolder, mosquito, "core"),
			}
			if c.homologies != "" {
				loads = append(loads, loadOf(source+c.homologies, fruitFly, "homologies"))
			}

			genome := openLoaded(t, t.TempDir(), loads...)
			fly, _ := genome.Resolve(fruitFly)
			_, err := homology.Open(t.Context(), genome, fly, c.other, 0)

			species := strings.TrimSuffix(fruitFly+","+c.other, ","+fruitFly)
			want := "--from " + c.site + " --release 116 --species " + species + " --kinds homologies --db " +
				cmp.Or(c.db, "data/")
			if err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("%s, from %s: got %v, want a command with %s", c.name, source, err, want)
			}

			again, err := homology.LackOfFiles(t.Context(), genome, fly)
			want = siteURLs[cmp.Or(c.homologies, c.dump)]
			if err != nil || !strings.Contains(again.Remedy, want) {
				t.Errorf("%s, from %s: the fly's own files get %q, %v; want %s", c.name, source, again.Remedy, err, want)
			}
		}
	}
}
