package load_test

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/schema/coreschema"
	"mirrornet/pkg/genome/genomedb/schema/variationschema"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/genome/reader/annotation/database"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/variation"
	"mirrornet/pkg/test/kit/mariadbtest"
)

const (
	variantSpan = 20_000 // the length of the sequences 1 and MT
	variantDump = "ape/variation/"
	null        = `\N`
)

// variantDumps holds the files of a species with variants.
type variantDumps map[string]string

// definitions returns the CREATE TABLE statements of some tables.
func definitions(schema string, tables ...string) (text string) {
	for _, table := range tables {
		statement := schema[strings.Index(schema, "CREATE TABLE "+table+" ("):]
		text += statement[:strings.Index(statement, ";")+1] + "\n"
	}
	return text
}

// newVariantDumps has no variants yet. longest is their stated maximum length.
func newVariantDumps(longest string) variantDumps {
	return variantDumps{
		"ape/core/table.sql": definitions(coreschema.SQL, "meta", "coord_system", "seq_region", "seq_region_attrib",
			"attrib_type"),
		"ape/core/meta.txt":              "1\t\\N\tschema_version\t115\n2\t1\tspecies.production_name\tape\n",
		"ape/core/coord_system.txt":      "1\t1\tchromosome\tv1\t1\tdefault_version,sequence_level\n",
		"ape/core/seq_region.txt":        fmt.Sprintf("1\t1\t1\t%d\n2\tMT\t1\t%[1]d\n", variantSpan),
		"ape/core/attrib_type.txt":       "1\ttoplevel\t\t\n2\tcircular_seq\t\t\n",
		"ape/core/seq_region_attrib.txt": "1\t1\t1\n2\t1\t1\n2\t2\t1\n",

		variantDump + "table.sql": strings.ReplaceAll(definitions(variationschema.SQL, "meta", "meta_coord", "source",
			"attrib", "attrib_type", "variation", "variation_feature", "variation_synonym", "failed_variation",
			"failed_description", "allele", "allele_code", "population", "publication", "variation_citation",
			"phenotype", "phenotype_feature", "phenotype_feature_attrib"), "set('1','2')", "set('1','2','3')"),
		variantDump + "meta.txt":               "1\t\\N\tschema_version\t115\n",
		variantDump + "meta_coord.txt":         "variation_feature\t1\t" + longest + "\n",
		variantDump + "source.txt":             "1\tdbSNP\t1\tAll\t\t\t\t\n2\tClinVar\t1\t\\N\t\t\t\t\n",
		variantDump + "attrib.txt":             "1\t1\tPhenotype_or_Disease\n2\t1\tCited\n3\t1\tgnomAD\n4\t1\tSNV\n",
		variantDump + "attrib_type.txt":        "1\trisk_allele\t\t\n2\tclinvar_clin_sig\t\t\n",
		variantDump + "failed_description.txt": "1\tAlleles differ\n",
		variantDump + "allele_code.txt":        "1\tT\n2\tAC\n3\t\\N\n",
		variantDump + "publication.txt":        "1\t\t\t77\t\\N\t2020\t\t\n",
		variantDump + "phenotype.txt":          "1\t\\N\t\\N\tGout\t1\n",

		variantDump + "population.txt": "1\tgnomADe:afr\t5\t\t0\tLD\n2\tHapMap\t5\t\t0\tLD\n3\tgnomADg:ALL\t5\t\t0\tLD\n",
	}
}

func (d variantDumps) add(table string, fields ...any) {
	var row []string
	for _, field := range fields {
		row = append(row, fmt.Sprint(field))
	}
	d[variantDump+table+".txt"] += strings.Join(row, "\t") + "\n"
}

// addSNV adds a variant with one feature.
func (d variantDumps) addSNV(variantID, featureID any, name string, position int) {
	d.add("variation", variantID, 1, name, 0, 4, 0, null, null, null, null, null, 1)
	d.add("variation_feature", featureID, 1, position, position, 1, variantID, "A/T", null, name, 1, null, 1,
		"intergenic_variant", "", 4, 0, null, null, null, null, null, null, 1)
}

// place is where a generated feature lies.
type place struct {
	id, sequence, start, end int
	name                     string
	failed                   bool
}

// addRandom adds variants with shuffled IDs. Most lie in a crowded stretch across the end of a window of 4,096 bases.
func (d variantDumps) addRandom(random *rand.Rand, count int) (places []place) {
	choose := func(values ...any) any { return values[random.IntN(len(values))] }
	featureIDs := random.Perm(3 * count)

	for _, id := range random.Perm(count) {
		id++
		name := fmt.Sprintf(choose("rs%d", "rs%d", "CM%06d", "v%d_A_T").(string), 7*id)
		source, class, somatic := choose(1, 1, 1, 2, 2, 9), choose(4, 4, 0, null), choose(0, 0, 0, 1)
		minor, frequency := choose("T", null), choose(null, "0.5", "0.000199681", "0.25")
		clinical, evidence := choose(null, null, null, "benign,likely benign"), choose(null, "", "3", "3", "1,2", "2,3")
		d.add("variation", id, source, name, 0, class, somatic, minor, frequency, choose(null, 0, 12), clinical, evidence,
			choose(1, 1, 1, 0, null))

		failed := id%9 == 0
		if failed {
			d.add("failed_variation", id, id, 1)
		}
		if id%5 == 0 {
			for i := range 4 {
				d.add("allele", 4*id-i, id, id, choose(1, 2, 3, 4), choose(1, 2, 3, null), choose("0.125", "0.3", null), 1, null)
			}
			d.add("variation_citation", id, 1, null)
			d.add("variation_synonym", id, id, null, 1, fmt.Sprint("old", id))
		}

		for range choose(1, 1, 1, 1, 0, 2).(int) {
			p := place{id: featureIDs[len(places)] + 1, sequence: choose(1, 1, 1, 1, 1, 2, 3).(int), name: name,
				start: randomPosition(random), failed: failed}
			p.end = max(p.start+choose(0, 0, 0, 0, 0, 0, 0, -1, -1, -2, 3, 20, 5000, -3000).(int), 0)
			places = append(places, p)

			d.add("variation_feature", p.id, p.sequence, p.start, p.end, choose(1, -1), id,
				choose("A/T", "-/G/GG", "A//C", "(LARGE DELETION)/-", null), choose("A", "", null), name, 1, null, source,
				choose("intergenic_variant", "stop_gained,missense_variant"), choose("", "1", "1,2"), class, somatic, minor,
				frequency, null, null, clinical, evidence, choose(1, 1, 1, 0, null))

			if p.id%4 == 0 {
				d.add("phenotype_feature", p.id, 1, 2, null, "Variation", name, 1, p.sequence, p.start, p.end, 1)
				d.add("phenotype_feature_attrib", p.id, 1, "T")
				d.add("phenotype_feature_attrib", p.id, 2, "likely benign")
			}
		}
	}
	return places
}

func randomPosition(random *rand.Rand) int {
	if random.IntN(20) == 0 {
		return 1 + random.IntN(variantSpan)
	}
	return 3500 + random.IntN(1200)
}

// variantReaders reads the variants of one copy of the dumps.
type variantReaders struct {
	*variation.Reader
	vep *database.Source
}

func openVariants(t *testing.T, c genomedb.Config) variantReaders {
	t.Helper()
	registry, err := genomedb.Open(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { registry.Close() })

	ape, _ := registry.Resolve("ape")
	core, _ := ape.Database("core")
	db, _ := ape.Database("variation")
	a, err := assembly.Of(t.Context(), core)
	if err != nil {
		t.Fatal(err)
	}

	vep, err := new(database.Cache).Source(t.Context(), registry, ape, annotation.Ensembl)
	if err != nil {
		t.Fatal(err)
	}
	return variantReaders{&variation.Reader{DB: db, Assembly: a}, vep}
}

// loadVariants loads dumps into a new target of the given name. A folder's name ends in a slash.
func loadVariants(t *testing.T, from, name string) (target string, report load.Report, err error) {
	target = t.TempDir() + "/" + name
	report, err = load.Run(t.Context(), load.Config{From: from, DB: target, AllowMissing: true, Memory: 1})
	return target, report, err
}

func loadAndOpenVariants(t *testing.T, from, name string) variantReaders {
	t.Helper()
	target, _, err := loadVariants(t, from, name)
	if err != nil {
		t.Fatal(err)
	}
	return openVariants(t, genomedb.Config{SQLite: target})
}

// variantQuestion holds the arguments of one call to each reader.
type variantQuestion struct {
	sequence   string
	start, end int
	filter     variation.Filter
	names      []string
	ids        []int64
}

func randomQuestion(random *rand.Rand, places []place) variantQuestion {
	q := variantQuestion{sequence: []string{"1", "1", "1", "MT"}[random.IntN(4)], start: randomPosition(random)}
	q.end = min(q.start+[]int{0, 0, 0, -1, 1, 9, 40, 300}[random.IntN(8)], variantSpan)
	q.filter = []variation.Filter{{}, {}, {Somatic: true}, {Set: &variation.Set{ID: 2, Name: "failed"}},
		{Terms: variation.Terms{"stop_gained": true}}}[random.IntN(5)]

	number := random.IntN(len(places))
	q.names = []string{strings.ToUpper(places[number].name), fmt.Sprint("old", number), fmt.Sprint("ss", number), "rs0"}
	q.ids = []int64{int64(number), 3, int64(number)}
	return q
}

// variantAnswers holds the results of all readers.
type variantAnswers struct {
	VEP       []annotation.Known
	Variants  []*variation.Variant
	Sites     []*variation.Site
	Named     map[string]*variation.Known
	WithIDs   []*variation.Known
	Displayed []variation.Mapping
	AnyName   string
}

func (r variantReaders) answer(t *testing.T, q variantQuestion) (a variantAnswers) {
	t.Helper()
	ctx := t.Context()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatalf("%+v: %v", q, err)
		}
	}

	on, err := r.Assembly.Find(ctx, q.sequence, nil)
	check(err)
	slice := assembly.Slice{On: on, Start: int64(q.start), End: int64(q.end), Strand: 1 - 2*(q.start%2)}

	a.VEP, err = r.vep.Known(ctx, q.sequence, q.start, q.end)
	check(err)
	a.Variants, err = r.Variants(ctx, slice, q.filter)
	check(err)
	check(r.EachSites(ctx, slice, variation.ShortSites, func(batch []*variation.Site) error {
		a.Sites = append(a.Sites, batch...)
		return nil
	}))

	a.Named, err = r.Named(ctx, q.names)
	check(err)
	a.WithIDs, err = r.WithIDs(ctx, q.ids)
	check(err)
	a.AnyName, err = r.AnyName(ctx)
	check(err)

	if len(a.WithIDs) > 0 {
		a.Displayed, err = r.Displayed(ctx, a.WithIDs[0])
		check(err)
	}
	return a
}

// wantKnown lists the features that VEP must find, without any index.
func wantKnown(places []place, q variantQuestion, longest int) (want []string) {
	from, to := min(q.start, q.end), max(q.start, q.end)
	sequence := map[string]int{"1": 1, "MT": 2}[q.sequence]
	if q.sequence == "MT" {
		longest = variantSpan
	}

	found := slices.DeleteFunc(slices.Clone(places), func(p place) bool {
		outside := min(p.start, p.end) > to || max(p.start, p.end) < from
		return p.sequence != sequence || outside || p.start > p.end+2 || p.start < from-1-longest
	})
	slices.SortFunc(found, func(a, b place) int {
		return cmp.Or(cmp.Compare(min(a.start, a.end), min(b.start, b.end)), cmp.Compare(a.id, b.id))
	})

	for _, p := range found {
		want = append(want, fmt.Sprint(p.name, p.start, p.end, p.failed))
	}
	return want
}

// compareVariants asks a folder and a reference the same questions about random variants.
func compareVariants(t *testing.T, longest, questions int, openReference func(dumps string) variantReaders) {
	random := rand.New(rand.NewPCG(uint64(longest), 1))
	dumps := newVariantDumps(fmt.Sprint(longest))
	places := dumps.addRandom(random, 800)

	from := tree(t, dumps)
	folder, reference := loadAndOpenVariants(t, from, "data/"), openReference(from)
	if folder.DB.HasTable("variation") || folder.DB.HasTable("variation_feature") {
		t.Fatal("the folder has plain tables")
	}

	seen := map[string]int{}
	for range questions {
		q := randomQuestion(random, places)
		got, want := folder.answer(t, q), reference.answer(t, q)
		if !reflect.DeepEqual(got, want) {
			t.Fatalf("%+v:\n%+v\nwant\n%+v", q, got, want)
		}

		var known []string
		for _, k := range got.VEP {
			known = append(known, fmt.Sprint(k.Name, k.Start, k.End, k.Failed))
			seen["frequencies"] += len(k.Frequencies)
			seen["citations"] += len(k.PubMed)
			seen["assertions"] += len(k.ClinicalByAllele)
		}
		if want := wantKnown(places, q, cmp.Or(longest, variantSpan)); !slices.Equal(known, want) {
			t.Fatalf("%+v: VEP finds\n%v\nwant\n%v", q, known, want)
		}

		seen["variants"] += len(got.Variants)
		seen["sites"] += len(got.Sites)
		seen["names"] += len(got.Named)
		seen["displayed mappings"] += len(got.Displayed)
	}

	for what, count := range seen {
		if count == 0 {
			t.Errorf("no answer had %s", what)
		}
	}
}

func TestFolderAndFileHaveEqualVariants(t *testing.T) {
	skipWithDetector(t)

	stated := []int{5001, 10, 0} // the true maximum length, too short a one, and none
	questions := 300
	if testing.Short() {
		questions = 50
	}

	for _, longest := range stated {
		compareVariants(t, longest, questions, func(from string) variantReaders {
			return loadAndOpenVariants(t, from, "g.sqlite")
		})
	}
}

func TestFolderAndMariaDBHaveEqualVariants(t *testing.T) {
	skipWithDetector(t)

	if testing.Short() {
		t.Skip("database: the same questions on MariaDB")
	}

	server := mariadbtest.Start(t)
	compareVariants(t, 5001, 100, func(from string) variantReaders {
		if err := server.LoadAll(t.Context(), from); err != nil {
			t.Fatal(err)
		}
		return openVariants(t, genomedb.Config{DSN: server.DSN()})
	})
}
