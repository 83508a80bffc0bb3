package registrytest

import (
	"bytes"
	"database/sql"
	"log/slog"
	"strings"
	"testing"

	"mirrornet/pkg/genomedb"
	"mirrornet/pkg/genomedb/mariadbtest"
)

const (
	humanCore      = "homo_sapiens_core_116_38"
	humanVariation = "homo_sapiens_variation_116_38"
	allTables      = "gene object_xref transcript translation xref allele variation variation_feature"

	// wholeFingerprint is what version 0.9.0 reports for the databases of beginImport, whatever their rows.
	wholeFingerprint = "49b98356f5711c94"
)

// beginImport creates a core and a variation database anew. Only their meta data and the named tables have rows.
func beginImport(t *testing.T, s *mariadbtest.Server, filled ...string) {
	t.Helper()

	statements := "DROP DATABASE IF EXISTS " + humanCore + "; DROP DATABASE IF EXISTS " + humanVariation + ";" +
		coreOf(humanCore, "homo_sapiens", "GRCh38", 116) + "CREATE DATABASE " + humanVariation + ";"
	for _, table := range strings.Fields(allTables) {
		statements += "CREATE TABLE " + qualified(table) + " (id INT) ENGINE=MyISAM;"
	}
	execute(t, s, statements)

	for _, table := range filled {
		fill(t, s, table)
	}
}

func qualified(table string) string {
	if table == "allele" || strings.HasPrefix(table, "variation") {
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

	for _, c := range []struct {
		name     string
		filled   string
		then     string // a statement of a session that stays open
		unfilled string // the table that the log names, or "" if the fingerprint must be the whole database's
	}{
		{name: "whole", filled: allTables},
		{name: "no translations, cross-references or variants", filled: "gene transcript"},
		{name: "no genes"},
		{name: "before transcript", filled: "gene object_xref", unfilled: "transcript"},
		{name: "before xref", filled: "gene object_xref transcript translation", unfilled: "xref"},
		{name: "after allele", filled: "allele", unfilled: "variation_feature"},
		{name: "after variation, without alleles", filled: "variation", unfilled: "variation_feature"},
		{name: "a missing table", filled: "gene object_xref transcript", then: "DROP TABLE " + qualified("xref")},
		{name: "a locked table", filled: "gene transcript", then: "LOCK TABLES " + qualified("transcript") + " WRITE"},
		{name: "a locked table before an empty one", filled: "gene object_xref",
			then: "LOCK TABLES " + qualified("transcript") + " WRITE", unfilled: "xref"},
	} {
		t.Run(c.name, func(t *testing.T) {
			beginImport(t, s, strings.Fields(c.filled)...)
			if c.then != "" {
				if _, err := otherClient(t, s).ExecContext(t.Context(), c.then); err != nil {
					t.Fatal(err)
				}
			}

			var log bytes.Buffer
			r, err := genomedb.Open(t.Context(),
				genomedb.Config{DSN: s.DSN(), Logger: slog.New(slog.NewTextHandler(&log, nil))})
			if err != nil {
				t.Fatal(err)
			}
			defer r.Close()

			got, _ := r.Fingerprints()
			if c.unfilled == "" && (got != wholeFingerprint || log.Len() > 0) {
				t.Errorf("fingerprint %s, want %s and an empty log:\n%s", got, wholeFingerprint, &log)
			}
			named := strings.Contains(log.String(), "table="+c.unfilled+"\n")
			if c.unfilled != "" && (got == wholeFingerprint || !named) {
				t.Errorf("fingerprint %s, want another, and the table %s in the log:\n%s", got, c.unfilled, &log)
			}
		})
	}
}

func TestReloadAfterAnImport(t *testing.T) {
	s := mariadbtest.Start(t)
	beginImport(t, s, "gene", "object_xref")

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
