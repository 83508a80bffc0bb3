package registrytest

import (
	"bytes"
	"database/sql"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/test/kit/mariadbtest"
)

const (
	humanCore      = "homo_sapiens_core_116_38"
	humanVariation = "homo_sapiens_variation_116_38"

	// wholeFingerprint is what version 0.9.0 reports for the databases of beginImport, whatever their rows.
	wholeFingerprint = "49b98356f5711c94"
)

// tablesOf has the required tables by kind of database, except those that coreOf creates.
var tablesOf = map[string]string{
	"core": "analysis assembly attrib_type exon exon_transcript external_db gene object_xref seq_region transcript " +
		"translation xref",
	"variation":  "allele attrib source variation variation_feature",
	"funcgen":    "feature_type regulatory_feature",
	"compara":    "genome_db method_link method_link_species_set",
	"ontology":   "closure ontology relation term",
	"stable_ids": "species stable_id_lookup",
}

// createTables gives a database the tables of a kind. Each has a row, except the empty ones.
func createTables(t *testing.T, s *mariadbtest.Server, database, kind string, empty ...string) {
	t.Helper()

	statements := "CREATE DATABASE IF NOT EXISTS " + database + ";"
	for table := range strings.FieldsSeq(tablesOf[kind]) {
		statements += "CREATE TABLE " + database + "." + table + " (canonical_translation_id INT) ENGINE=MyISAM;"
		if !slices.Contains(empty, table) {
			statements += "INSERT INTO " + database + "." + table + " VALUES (1);"
		}
	}
	execute(t, s, statements)
}

// beginImport creates a core and a variation database anew. All their tables have rows, except the empty ones.
func beginImport(t *testing.T, s *mariadbtest.Server, empty ...string) {
	t.Helper()

	execute(t, s, "DROP DATABASE IF EXISTS "+humanCore+"; DROP DATABASE IF EXISTS "+humanVariation+";"+
		coreOf(humanCore, "homo_sapiens", "GRCh38", 116))
	createTables(t, s, humanCore, "core", empty...)
	createTables(t, s, humanVariation, "variation", empty...)
}

func qualified(table string) string {
	if slices.Contains(strings.Fields(tablesOf["variation"]), table) {
		return humanVariation + "." + table
	}
	return humanCore + "." + table
}

func fill(t *testing.T, s *mariadbtest.Server, table string) {
	t.Helper()
	execute(t, s, "INSERT INTO "+qualified(table)+" VALUES (1)")
}

func execute(t *testing.T, s *mariadbtest.Server, statements string) {
	t.Helper()
	if err := s.Exec(t.Context(), "", statements); err != nil {
		t.Fatal(err)
	}
}

// otherClient returns a pool of its own, whose sessions last until the test ends.
func otherClient(t *testing.T, s *mariadbtest.Server) *sql.DB {
	t.Helper()
	db, err := sql.Open("mysql", s.DSN())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { db.Close() })
	return db
}

func TestSignsOfAnUnfinishedImport(t *testing.T) {
	s := mariadbtest.Start(t)
	lockTranscript := "LOCK TABLES " + qualified("transcript") + " WRITE"

	for _, c := range []struct {
		name    string
		empty   string
		then    string // a statement of a session that stays open
		isWhole bool   // has the fingerprint of a whole database, and nothing in the log
		refused string // the tables whose queries fail
	}{
		{name: "whole", isWhole: true},
		{name: "no cross-references", empty: "object_xref xref", isWhole: true},
		{name: "no proteins", empty: "translation", isWhole: true,
			then: "UPDATE " + qualified("transcript") + " SET canonical_translation_id = NULL"},
		{name: "no contigs", empty: "assembly", isWhole: true,
			then: "UPDATE " + qualified("coord_system") + " SET attrib = 'default_version,sequence_level'"},
		{name: "a locked table", then: lockTranscript, isWhole: true},

		{name: "no genes", empty: "exon exon_transcript gene transcript translation"},
		{name: "before assembly", empty: "assembly"},
		{name: "before gene", empty: "gene transcript translation", refused: "gene transcript"},
		{name: "before transcript", empty: "transcript translation xref", refused: "transcript"},
		{name: "during transcript", empty: "translation xref", then: lockTranscript, refused: "translation"},
		{name: "before translation", empty: "translation xref", refused: "translation"},
		{name: "before xref", empty: "xref"},
		{name: "an SQL dump before transcript", then: "DROP TABLE " + qualified("transcript"), refused: "transcript"},
		{name: "before variation", empty: "variation", refused: "variation"},
		{name: "before variation_feature", empty: "variation_feature"},
	} {
		t.Run(c.name, func(t *testing.T) {
			beginImport(t, s, strings.Fields(c.empty)...)
			if c.then != "" {
				if _, err := otherClient(t, s).ExecContext(t.Context(), c.then); err != nil {
					t.Fatal(err)
				}
			}

			r, log := openWithLog(t, genomedb.Config{DSN: s.DSN()})
			got, _ := r.Fingerprints()
			if (got == wholeFingerprint) != c.isWhole || (c.isWhole && log != "") {
				t.Errorf("fingerprint %s, and that of whole databases is %s; log:\n%s", got, wholeFingerprint, log)
			}

			var refused []string
			for _, d := range r.Databases() {
				for table := range strings.FieldsSeq(tablesOf[d.Kind]) {
					if d.CheckFilled(table) != nil && strings.Contains(log, "table="+table+"\n") {
						refused = append(refused, table)
					}
				}
			}
			if strings.Join(refused, " ") != c.refused {
				t.Errorf("%q are refused and logged, want %q; log:\n%s", refused, c.refused, log)
			}
		})
	}
}

func openWithLog(t *testing.T, c genomedb.Config) (*genomedb.Registry, string) {
	t.Helper()

	var log bytes.Buffer
	c.Logger = slog.New(slog.NewTextHandler(&log, nil))
	r, err := genomedb.Open(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { r.Close() })
	return r, log.String()
}

func TestImportOfEveryKindChangesTheFingerprint(t *testing.T) {
	s := mariadbtest.Start(t)
	beginImport(t, s)

	for _, c := range []struct{ database, schema, last string }{
		{"homo_sapiens_otherfeatures_116_38", "core", "xref"},
		{"homo_sapiens_funcgen_116_38", "funcgen", "regulatory_feature"},
		{"ensembl_compara_116", "compara", "method_link_species_set"},
		{"ensembl_ontology_116", "ontology", "term"},
		{"ensembl_stable_ids_116", "stable_ids", "stable_id_lookup"},
	} {
		createTables(t, s, c.database, c.schema, c.last)
		during, _ := openWithLog(t, genomedb.Config{DSN: s.DSN()})
		execute(t, s, "INSERT INTO "+c.database+"."+c.last+" VALUES (1)")
		after, _ := openWithLog(t, genomedb.Config{DSN: s.DSN()})

		_, before := during.Fingerprints()
		_, now := after.Fingerprints()
		if before["homo_sapiens"] == now["homo_sapiens"] {
			t.Errorf("%s: the rows of %s leave the fingerprint as it was", c.database, c.last)
		}
	}
}

func TestUnfinishedReleaseIsPassedOver(t *testing.T) {
	s := mariadbtest.Start(t)

	type core struct {
		species string
		release int
		empty   string
	}
	human := func(release int, empty string) core { return core{"homo_sapiens", release, empty} }
	mouse := func(release int, empty string) core { return core{"mus_musculus", release, empty} }

	for _, c := range []struct {
		name        string
		cores       []core
		asked, want int
	}{
		{"no transcripts", []core{human(115, ""), human(116, "transcript")}, 0, 115},
		{"no proteins", []core{human(115, ""), human(116, "translation")}, 0, 115},
		{"no names", []core{human(115, ""), human(116, "xref")}, 0, 116},
		{"asked for", []core{human(115, ""), human(116, "transcript")}, 116, 116},
		{"no earlier release", []core{human(116, "transcript")}, 0, 116},
		{"no better release", []core{human(115, "transcript"), human(116, "transcript")}, 0, 116},
		{"two imports", []core{human(114, ""), human(115, "transcript"), human(116, "transcript")}, 0, 114},
		{"one species of two", []core{human(115, ""), mouse(115, ""), human(116, ""), mouse(116, "transcript")}, 0, 115},
		{"a further species", []core{mouse(90, ""), human(115, ""), human(116, ""), mouse(116, "transcript")}, 0, 116},
	} {
		t.Run(c.name, func(t *testing.T) {
			for _, d := range c.cores {
				name := fmt.Sprintf("%s_core_%d_1", d.species, d.release)
				execute(t, s, coreOf(name, d.species, "A", d.release))
				createTables(t, s, name, "core", d.empty)
				defer execute(t, s, "DROP DATABASE "+name)
			}

			r, log := openWithLog(t, genomedb.Config{DSN: s.DSN(), Release: c.asked})
			if r.Release() != c.want || strings.Contains(log, "passed over") != (c.want < 116) {
				t.Errorf("release %d, want %d; log:\n%s", r.Release(), c.want, log)
			}
		})
	}
}

func TestReloadAfterAnImport(t *testing.T) {
	s := mariadbtest.Start(t)
	beginImport(t, s, "transcript", "xref")

	f := follow(t, genomedb.Config{DSN: s.DSN()})
	defer f.end()

	for _, step := range []struct {
		imported string
		switches bool
		warns    bool
	}{
		{warns: true},
		{imported: "transcript", switches: true, warns: true},
		{imported: "xref", switches: true},
		{},
	} {
		if step.imported != "" {
			fill(t, s, step.imported)
		}
		before := f.current()
		_, speciesBefore := before.Fingerprints()

		f.log.Reset()
		f.reload <- struct{}{}
		f.next("")

		// Edges drop a species' answers when its fingerprint changes.
		_, species := f.current().Fingerprints()
		renewed := species["homo_sapiens"] != speciesBefore["homo_sapiens"]
		switched := f.current() != before
		warned := strings.Contains(f.log.String(), "database="+humanCore)
		if switched != step.switches || renewed != step.switches || warned != step.warns {
			t.Errorf("%+v: switched %t, new fingerprint %t, log:\n%s", step, switched, renewed, &f.log)
		}
	}

	if got, _ := f.current().Fingerprints(); got != wholeFingerprint {
		t.Errorf("after the import, the fingerprint is %s, want %s", got, wholeFingerprint)
	}
}

func TestRefusedConnectionNamesTheFlag(t *testing.T) {
	s := mariadbtest.Start(t)
	beginImport(t, s)
	f := follow(t, genomedb.Config{DSN: s.DSN(), Connections: 12})

	// Another client takes all connections that are left.
	other := otherClient(t, s)
	if _, err := other.ExecContext(t.Context(), "SET GLOBAL max_connections = 10"); err != nil {
		t.Fatal(err)
	}
	for range 20 {
		if c, err := other.Conn(t.Context()); err == nil {
			defer c.Close()
		}
	}

	f.reload <- struct{}{}
	f.next("Too many connections")
	f.end()

	if strings.Count(f.log.String(), "--dsn-connections from 12") != 1 {
		t.Errorf("want the flag and its value once in the log:\n%s", &f.log)
	}
}
