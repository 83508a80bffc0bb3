package load_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mirrornet/pkg/genomedb/load"
)

// wholeCore has a chromosome of one contig, and a contig without DNA in a clone and an earlier assembly.
var wholeCore = map[string][2]string{
	"coord_system": {"coord_system_id int, attrib text, version text, `rank` int, species_id int, name text",
		"1 default_version B 1 1 chromosome\n2 sequence_level  2 1 contig\n3  A 3 1 chromosome\n" +
			"4 default_version  4 1 clone\n"},
	"seq_region": {"seq_region_id int, coord_system_id int, length int, name text",
		"1 1 20000 a\n2 2 20000 b\n3 3 9 a\n4 2 9 c\n5 4 9 d\n"},
	"seq_region_attrib":  {"seq_region_id int, attrib_type_id int", "1 6\n"},
	"attrib_type":        {"attrib_type_id int, code text", "6 toplevel\n"},
	"assembly":           {"asm_seq_region_id int, cmp_seq_region_id int", "1 2\n3 4\n5 4\n"},
	"assembly_exception": {"seq_region_id int", ""},
	"dna":                {"seq_region_id int PRIMARY KEY, sequence text", "2 " + strings.Repeat("A", 20000) + "\n"},
	"gene":               {"gene_id int, seq_region_id int, display_xref_id int", "1 1 1\n"},
	"transcript":         {"transcript_id int, gene_id int, canonical_translation_id int", "1 1 1\n"},
	"translation":        {"translation_id int", "1\n"},
	"exon_transcript":    {"exon_id int, transcript_id int", "1 1\n"},
	"exon":               {"exon_id int", "1\n"},
	"xref":               {"xref_id int", "1\n"},
}

func TestDamagedCore(t *testing.T) {
	const dir, omitted = "ape_core_115_1/", "no file"
	files := map[string]string{}
	for name, table := range wholeCore {
		files[dir+"table.sql.gz"] += fmt.Sprintf("CREATE TABLE %s (%s);\n", name, table[0])
		files[dir+name+".txt"] = strings.ReplaceAll(table[1], " ", "\t")
	}

	for _, c := range []struct{ table, rows, want string }{
		{"dna", "", "error"}, {"dna", "2\tACGT\n", "error"}, {"assembly", "", "error"}, {"exon", "22\n", "error"},
		{"exon_transcript", "", "error"}, {"xref", "22\n", "note"}, {"dna", omitted, ""}, {"exon", omitted, ""},
		{"translation", "22\n", "note"}, {"gene", "22\t1\t1\n", "note"},
	} {
		for _, target := range []string{"/data/", "/g.db"} {
			config := load.Config{From: tree(t, files), DB: t.TempDir() + target, AllowMissing: true}
			path := filepath.Join(config.From, dir, c.table+".txt")
			os.Remove(path)
			if c.rows != omitted {
				os.WriteFile(path, []byte(c.rows), 0o644)
			}

			for range 2 { // the second load resumes the first
				report, err := load.Run(t.Context(), config)
				isNamed := strings.Contains(fmt.Sprint(err, report.Notes), "the table "+c.table+" ")
				if (err != nil) != (c.want == "error") || isNamed != (c.want != "") {
					t.Errorf("%+v into %s: got %v and the notes %q", c, target, err, report.Notes)
				}
			}

			os.WriteFile(path, []byte(files[dir+c.table+".txt"]), 0o644)
			mustLoad(t, config)
		}
	}
}

func TestTwoCoresOfOneSpecies(t *testing.T) {
	files := map[string]string{}
	for _, name := range []string{"homo_sapiens_core_112_37", "homo_sapiens_core_112_38", "ape_core_112_1",
		"ape_core_112_2"} {
		files[name+"/table.sql"], files[name+"/t.txt"] = "CREATE TABLE t (id int);", "1\n"
	}
	from := tree(t, files)

	for species, want := range map[string]string{"human": "_38", "homo_sapiens_core_112_37": "_37"} {
		report, err := load.Run(t.Context(), load.Config{From: from, DB: t.TempDir(), Species: []string{species}})
		if err != nil || len(report.Databases) != 1 || !strings.HasSuffix(report.Databases[0].Name, want) {
			t.Errorf("%s: got %v, %v; want only %s", species, report.Databases, err, want)
		}
	}

	_, err := load.Estimate(t.Context(), load.Config{From: from, DB: t.TempDir(), Species: []string{"ape"}})
	if !strings.Contains(fmt.Sprint(err), "ape_core_112_2") {
		t.Errorf("the plan for two cores: got %v, want their conflict", err)
	}
}
