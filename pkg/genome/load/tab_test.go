package load_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/test/kit/mariadbtest"
)

// TestDumpByMariaDBTool loads the output of mariadb-dump --tab, including tool comments, views and newer
// keywords. Output without --tab is refused with advice.
func TestDumpByMariaDBTool(t *testing.T) {
	skipWithDetector(t)

	tool, err := exec.LookPath("mariadb-dump")
	if err != nil {
		t.Skip("mariadb-dump is not installed (Debian, Ubuntu: apt-get install mariadb-client)")
	}
	s := mariadbtest.Start(t)
	const database = "pongo_abelii_core_115_3"
	if err := s.Exec(t.Context(), "", "CREATE DATABASE "+database); err != nil {
		t.Fatal(err)
	}
	if err := s.Exec(t.Context(), database, `
CREATE TABLE meta (meta_id int PRIMARY KEY AUTO_INCREMENT, species_id int, meta_key varchar(40) NOT NULL, meta_value varchar(255)) COMMENT 'keys; and values';
INSERT INTO meta VALUES (1, NULL, 'schema_version', '115'), (2, 1, 'species.production_name', 'pongo_abelii');
CREATE TABLE gene (gene_id int unsigned PRIMARY KEY, stable_id varchar(128) CHECK (stable_id <> ''), note text DEFAULT ('none'),
  made datetime(3) DEFAULT current_timestamp(3) ON UPDATE current_timestamp(3), KEY id (stable_id DESC), CONSTRAINT positive CHECK (gene_id > 0)
) DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_unicode_ci;
INSERT INTO gene VALUES (7, 'ENSG1', 'a\tb\\c\nd', '2024-01-02 03:04:05'), (8, 'ENSG2', NULL, NULL);
CREATE VIEW genes AS SELECT gene_id, stable_id FROM gene;
CREATE TRIGGER dated BEFORE INSERT ON gene FOR EACH ROW BEGIN SET NEW.made = now(); END;`); err != nil {
		t.Fatal(err)
	}
	socket := regexp.MustCompile(`unix\((.*)\)`).FindStringSubmatch(s.DSN())[1]
	root := t.TempDir()
	dir := filepath.Join(root, database)
	if err := os.Mkdir(dir, 0o777); err != nil {
		t.Fatal(err)
	}
	run := func(args ...string) {
		t.Helper()
		args = append([]string{"--no-defaults", "--socket=" + socket, "--user=anyone"}, append(args, database)...)
		if out, err := exec.Command(tool, args...).CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
	}
	run("--tab=" + dir)
	r, report := loaded(t, load.Config{From: root})
	d, ok := r.Owned("pongo_abelii", "core")
	if !ok {
		t.Fatalf("no database: %+v", report)
	}
	got := values(t, d, "SELECT gene_id, stable_id, note, made FROM {gene} ORDER BY gene_id")
	if len(got) != 2 || got[0][1] != "ENSG1" || got[0][2] != "a\tb\\c\nd" || got[0][3] != "2024-01-02 03:04:05.000" ||
		got[1][2] != nil {
		t.Errorf("rows %v", got)
	}

	whole := filepath.Join(t.TempDir(), database)
	if err := os.Mkdir(whole, 0o777); err != nil {
		t.Fatal(err)
	}
	run("--result-file=" + filepath.Join(whole, database+".sql"))
	_, err = load.Run(t.Context(), load.Config{From: whole, DB: filepath.Join(t.TempDir(), "g.db")})
	if err == nil || !strings.Contains(err.Error(), "import it into a MySQL or MariaDB server") {
		t.Errorf("a dump with INSERT: %v", err)
	}
}
