package load_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mirrornet/pkg/genome/load"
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

func TestDumpThatLacksManyRowsFails(t *testing.T) {
	const core = "ape_core_115_1"

	// Each gene has one transcript and one protein of its own ID. The cases give the IDs that a table lacks.
	type span struct{ first, last int }
	for _, c := range []struct {
		name, dir string
		genes     int
		lacks     map[string]span
		fails     bool
	}{
		{"five", core, 20, map[string]span{"transcript": {1, 5}}, false},
		{"six transcripts", core, 20, map[string]span{"transcript": {1, 6}}, true},
		{"six genes", core, 20, map[string]span{"gene": {1, 6}}, true},
		{"six proteins", core, 20, map[string]span{"translation": {1, 6}}, true},
		{"one percent", core, 600, map[string]span{"translation": {1, 6}}, false},
		{"over one percent", core, 599, map[string]span{"translation": {1, 6}}, true},
		{"three and three", core, 20, map[string]span{"gene": {1, 3}, "translation": {4, 6}}, true},
		{"the same three", core, 20, map[string]span{"gene": {1, 3}, "translation": {1, 3}}, false},
		{"other features", "ape_otherfeatures_115_1", 20, map[string]span{"transcript": {1, 6}}, true},
		{"an excerpt", "ape/core", 20, map[string]span{"transcript": {1, 10}}, false},
	} {
		files := map[string]string{}
		for table, columns := range map[string]string{
			"gene":        "gene_id int, canonical_transcript_id int",
			"transcript":  "transcript_id int, gene_id int, canonical_translation_id int",
			"translation": "translation_id int",
		} {
			files[c.dir+"/table.sql"] += fmt.Sprintf("CREATE TABLE %s (%s);\n", table, columns)
			for id := 1; id <= c.genes; id++ {
				if id < c.lacks[table].first || id > c.lacks[table].last {
					row := fmt.Sprint(id) + strings.Repeat(fmt.Sprint("\t", id), strings.Count(columns, ","))
					files[c.dir+"/"+table+".txt"] += row + "\n"
				}
			}
		}

		for _, target := range []string{"/data/", "/g.db"} {
			config := load.Config{From: tree(t, files), DB: t.TempDir() + target}
			_, err := load.Run(t.Context(), config)
			if (err != nil) != c.fails || (c.fails && !strings.Contains(err.Error(), "--allow-missing-tables")) {
				t.Errorf("%s into %s: got %v, want a failure: %t", c.name, target, err, c.fails)
			}

			config.AllowMissing = true
			if _, err := load.Run(t.Context(), config); err != nil {
				t.Errorf("%s into %s, with the flag: %v", c.name, target, err)
			}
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
