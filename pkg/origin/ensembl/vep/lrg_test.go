package vep_test

import (
	"database/sql"
	"strings"
	"testing"

	_ "modernc.org/sqlite"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/vep"
	"mirrornet/pkg/test/kit/fixture"
)

// withLRG returns the sample genome plus LRG_1, the reverse complement of 7:43001-44000.
func withLRG(t *testing.T) *genomedb.Registry {
	file := fixture.Sample(t, t.TempDir()+"/sample.sqlite")
	db, err := sql.Open("sqlite", file)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	for _, text := range []string{
		`INSERT INTO {coord_system} (coord_system_id, species_id, name, "rank", attrib) VALUES (9, 1, 'lrg', 9, 'default_version')`,
		`INSERT INTO {meta} (species_id, meta_key, meta_value) VALUES (1, 'assembly.mapping', 'chromosome:GRCh38#lrg'), (1, 'assembly.mapping', 'lrg#contig')`,
		`INSERT INTO {seq_region} (seq_region_id, name, coord_system_id, length) VALUES (999999, 'LRG_1', 9, 1000)`,
		`INSERT INTO {attrib_type} (attrib_type_id, code, name) VALUES (999, 'non_ref', 'No part of the assembly')`,
		`INSERT INTO {seq_region_attrib} (seq_region_id, attrib_type_id, value) VALUES (999999, 999, '1')`,
		`INSERT INTO {assembly} SELECT 999999, a.cmp_seq_region_id, 1, 1000,
			CASE a.ori WHEN 1 THEN a.cmp_start + 43001 - a.asm_start ELSE a.cmp_end - 44000 + a.asm_start END,
			CASE a.ori WHEN 1 THEN a.cmp_start + 44000 - a.asm_start ELSE a.cmp_end - 43001 + a.asm_start END, -a.ori
			FROM {assembly} a JOIN {seq_region} s ON s.seq_region_id = a.asm_seq_region_id JOIN {seq_region} c ON c.seq_region_id = a.cmp_seq_region_id
			WHERE s.name = '7' AND s.coord_system_id = 1 AND c.coord_system_id = 2 AND a.asm_start <= 43001 AND a.asm_end >= 44000`,
		`INSERT INTO {assembly} SELECT seq_region_id, 999999, 43001, 44000, 1, 1000, -1 FROM {seq_region} WHERE name = '7' AND coord_system_id = 1`,
	} {
		text = strings.NewReplacer("{", `"homo_sapiens_core_115_38.`, "}", `"`).Replace(text)
		if r, err := db.Exec(text); err != nil {
			t.Fatalf("%s: %v", text, err)
		} else if n, _ := r.RowsAffected(); n == 0 {
			t.Fatalf("%s adds nothing", text)
		}
	}
	genome, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: file})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { genome.Close() })
	return genome
}

// The recoder names a variant on both the chromosome and the LRG, starting with the input's sequence.
func TestRecoderLRG(t *testing.T) {
	h, err := origin.New(origin.Config{Modules: []ensembl.Module{vep.Module()}, Genome: withLRG(t)})
	if err != nil {
		t.Fatal(err)
	}
	for target, want := range map[string]string{
		"7:43809:C:A":         `"hgvsg":["NC_000007.14:g.43810C>A","LRG_1:g.191G>T"],"spdi":["NC_000007.14:43809:C:A","LRG_1:190:G:T"]`,
		"LRG_1:190:G:T":       `"hgvsg":["LRG_1:g.191G>T","NC_000007.14:g.43810C>A"],"spdi":["LRG_1:190:G:T","NC_000007.14:43809:C:A"]`,
		"7:43809::AC":         `"spdi":["NC_000007.14:43809::AC","LRG_1:191::GT"]`,
		"7:43809:CA:":         `"spdi":["NC_000007.14:43809:CA:","LRG_1:189:TG:"]`,
		"7:43990:21:":         `"spdi":["NC_000007.14:43990:21:"]`,
		"7:43810-43820:1/DEL": `[{"deletion":{"input":"7:43810-43820:1/DEL"}}]`,
		"7:45000::AC":         `"spdi":["NC_000007.14:45000::AC"]`,
	} {
		if status, got := recode(h, "human/"+target+"?fields=hgvsg,spdi", ""); status != 200 || !strings.Contains(got, want) {
			t.Errorf("%s: %d %s\nwant %s", target, status, got, want)
		}
	}
}
