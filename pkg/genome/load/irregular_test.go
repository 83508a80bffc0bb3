package load_test

import (
	"fmt"
	"strings"
	"testing"

	"mirrornet/pkg/genome/load"
)

func TestDumpPublishedWithoutATable(t *testing.T) {
	const (
		name   = "homo_sapiens_variation_115_37"
		schema = tinySchema + "CREATE TABLE variation (variation_id int);"
	)
	present := sums(name+".sql", schema) + sums("gene.txt", "") + sums("meta.txt", tinyMeta)

	for title, c := range map[string]struct {
		checksums string
		remote    bool
	}{
		"a site":                      {"", true},
		"a site that lists its sum":   {present + sums("variation.txt", "1\n"), true},
		"a local copy with every sum": {present, false},
	} {
		t.Run(title, func(t *testing.T) {
			files := map[string]string{name + "/" + name + ".sql": schema, name + "/gene.txt": "", name + "/meta.txt": tinyMeta}
			if c.checksums != "" {
				files[name+"/CHECKSUMS"] = c.checksums
			}

			config := load.Config{From: tree(t, files), DB: newFolder(t)}
			if c.remote {
				config.From, _ = recordingSite(t, config.From)
			}

			_, err := load.Run(t.Context(), config)
			wantError(t, err, "--allow-missing-tables")
			if strings.Contains(err.Error(), "fetch") || !strings.Contains(err.Error(), "/vep/SPECIES/id") {
				t.Errorf("error %v", err)
			}

			config.AllowMissing = true
			report, err := load.Run(t.Context(), config)
			if err != nil || !strings.Contains(fmt.Sprint(report.Notes), "/vep/SPECIES/id") {
				t.Errorf("notes %q, error %v", report.Notes, err)
			}
		})
	}
}

func TestSchemaWithAnotherNameOfTheSpecies(t *testing.T) {
	const name = "ovis_aries_core_115_3"
	root := tree(t, map[string]string{
		name + "/ovis_aries_rambouillet_core_115_3.sql.gz": tinySchema, name + "/gene.txt": "", name + "/meta.txt": tinyMeta,
	})
	site, _ := recordingSite(t, root)

	for _, from := range []string{root, site} {
		report, err := load.Run(t.Context(), load.Config{From: from, DB: newFolder(t), Species: []string{"ovis_aries"}})
		if err != nil || report.Databases[0].Name != name {
			t.Errorf("%s: %+v, %v", from, report, err)
		}
	}
}
