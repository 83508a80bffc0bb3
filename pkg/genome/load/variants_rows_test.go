package load_test

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
)

func TestRepeatedVariantKeys(t *testing.T) {
	for want, ids := range map[string][2]int{
		"variation.txt:3: rows repeat the primary key (variation_id) 5 of line 1":                 {5, 3},
		"variation_feature.txt:3: rows repeat the primary key (variation_feature_id) 8 of line 1": {7, 8},
	} {
		dumps := newVariantDumps("1")
		dumps.addSNV(5, 8, "rs1", 10)
		dumps.addSNV(6, 2, "rs2", 20)
		dumps.addSNV(ids[0], ids[1], "rs3", 30)

		_, _, err := loadVariants(t, tree(t, dumps), "data/")
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("the error is %v, want %s", err, want)
		}
	}
}

// As in MySQL, the first row of a name stays, and a row without an ID gets the next one.
func TestRepeatedVariantNameIsIgnored(t *testing.T) {
	dumps := newVariantDumps("1")
	dumps.addSNV(5, 8, "rs1", 10)
	dumps.addSNV(2, null, "RS1", 20)
	dumps.addSNV(3, null, "rs3", 30)

	target, report, err := loadVariants(t, tree(t, dumps), "data/")
	if err != nil || !strings.Contains(strings.Join(report.Notes, " "), "ignored 1 row that") {
		t.Fatalf("%v, %v", report.Notes, err)
	}

	found, err := openVariants(t, genomedb.Config{SQLite: target}).WithIDs(t.Context(), []int64{5, 2, 3})
	if err != nil || len(found) != 2 || found[0].Name != "rs1" || found[1].Mappings[0].ID != 10 {
		t.Errorf("%+v, %v", found, err)
	}
}

func TestUnusualVariantTableStaysPlain(t *testing.T) {
	for plain, change := range map[string][2]string{
		"variation":         {"name varchar(255), flipped", "name varchar(255) BINARY, flipped"},
		"variation_feature": {"KEY pos_idx", "UNIQUE KEY pos_idx"},
	} {
		dumps := newVariantDumps("1")
		dumps[variantDump+"table.sql"] = strings.Replace(dumps[variantDump+"table.sql"], change[0], change[1], 1)
		dumps.addSNV(5, 8, "rs1", 10)

		r := loadAndOpenVariants(t, tree(t, dumps), "data/")
		if !r.DB.HasTable(plain) || r.DB.HasTable("variation") == r.DB.HasTable("variation_feature") {
			t.Errorf("%s is not the one plain table", plain)
		}

		a := r.answer(t, variantQuestion{sequence: "1", start: 10, end: 10, names: []string{"rs1"}, ids: []int64{5}})
		if len(a.VEP) != 1 || len(a.Variants) != 1 || len(a.Named) != 1 || len(a.Displayed) != 1 {
			t.Errorf("with a plain %s: %+v", plain, a)
		}
	}
}

func TestDamagedVariantsGiveAnError(t *testing.T) {
	dumps := newVariantDumps("1")
	dumps.addSNV(5, 8, "rs1", 10)
	target, _, err := loadVariants(t, tree(t, dumps), "data/")
	if err != nil {
		t.Fatal(err)
	}

	files, _ := filepath.Glob(target + "databases/ape_variation*")
	data, err := os.ReadFile(files[0])
	if err != nil {
		t.Fatal(err)
	}
	if err := os.Remove(files[0]); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(files[0], bytes.ReplaceAll(data, []byte("A/T"), []byte("A/G")), 0o644); err != nil {
		t.Fatal(err)
	}

	found, err := openVariants(t, genomedb.Config{SQLite: target}).vep.Known(t.Context(), "1", 10, 10)
	if err == nil || !strings.Contains(err.Error(), "variation_feature_blocks: the stored variants are damaged") {
		t.Errorf("%+v, %v", found, err)
	}
}
