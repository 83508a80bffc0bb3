package main

import (
	"bufio"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/test/kit/mariadbtest"
)

// release is the SQL that creates a small core database. Its argument is the release number.
const release = `
CREATE DATABASE homo_sapiens_core_%[1]d_38;
CREATE TABLE homo_sapiens_core_%[1]d_38.meta (meta_id INT PRIMARY KEY, species_id INT, meta_key VARCHAR(40), meta_value VARCHAR(255));
INSERT INTO homo_sapiens_core_%[1]d_38.meta VALUES (1, NULL, 'schema_version', '%[1]d'), (2, 1, 'species.production_name', 'homo_sapiens'), (3, 1, 'species.alias', 'human');
CREATE TABLE homo_sapiens_core_%[1]d_38.coord_system (coord_system_id INT PRIMARY KEY, species_id INT, name VARCHAR(40), version VARCHAR(40), ` + "`rank`" + ` INT, attrib SET('default_version','sequence_level'));
CREATE TABLE homo_sapiens_core_%[1]d_38.external_db (external_db_id INT PRIMARY KEY, db_name VARCHAR(100), db_release VARCHAR(255), db_display_name VARCHAR(255), description TEXT, status ENUM('KNOWN'), priority INT, type ENUM('MISC'), secondary_db_name VARCHAR(255), secondary_db_table VARCHAR(255));
INSERT INTO homo_sapiens_core_%[1]d_38.external_db VALUES (1, 'HGNC', '1', 'HGNC of %[1]d', NULL, 'KNOWN', 1, 'MISC', NULL, NULL);
`

// TestServeDSN runs an origin while its database server stops, restarts and gains a new release.
func TestServeDSN(t *testing.T) {
	if testing.Short() {
		t.Skip("database: starts MariaDB")
	}
	s := mariadbtest.Start(t)
	load := func(n int) {
		t.Helper()
		must(t, s.Exec(t.Context(), "", fmt.Sprintf(release, n)))
	}
	load(115)
	password := filepath.Join(t.TempDir(), "password")
	must(t, os.WriteFile(password, []byte("any\n"), 0o600))

	c := exec.Command("origin", "serve", "--listen", "127.0.0.1:0", "--dsn", s.DSN(), "--dsn-password-file", password)
	var log strings.Builder
	c.Stderr = &log
	out, err := c.StdoutPipe()
	must(t, err)
	must(t, c.Start())
	defer func() {
		c.Process.Signal(syscall.SIGTERM)
		if err := c.Wait(); err != nil || t.Failed() {
			t.Errorf("origin: %v\n%s", err, &log)
		}
	}()
	line, err := bufio.NewReader(out).ReadString('\n')
	must(t, err)
	url := strings.TrimSpace(strings.TrimPrefix(line, "serving "))
	get := func(target string) (*http.Response, string) {
		t.Helper()
		r, err := http.Get(url + target)
		must(t, err)
		defer r.Body.Close()
		body, err := io.ReadAll(r.Body)
		must(t, err)
		return r, string(body)
	}
	const dbs = "/info/external_dbs/human"
	expect := func(target string, status int, in string) *http.Response {
		t.Helper()
		r, body := get(target)
		if r.StatusCode != status || !strings.Contains(body, in) {
			t.Errorf("%s: %d %s, want %d with %s", target, r.StatusCode, body, status, in)
		}
		return r
	}
	expect(dbs, 200, "HGNC of 115")
	expect("/-/healthz", 200, `"release":"115"`)
	s.Kill()
	if r := expect(dbs, 503, "The database cannot be reached"); r.Header.Get("Retry-After") == "" ||
		r.Header.Get("Cache-Control") != "no-store" {
		t.Errorf("without a server: %v", r.Header)
	}
	expect("/-/healthz", 503, "unreachable")
	expect("/info/ping", 410, "Database is unavailable")
	must(t, s.Start())
	expect(dbs, 200, "HGNC of 115")
	expect("/info/ping", 200, "1")
	load(116)
	must(t, c.Process.Signal(syscall.SIGHUP))
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	for end := time.Now().Add(time.Minute); ; <-tick.C {
		if r, body := get(dbs); strings.Contains(body, "HGNC of 116") && r.Header.Get("Ensembl-Release") == "116" {
			break
		} else if time.Now().After(end) {
			t.Fatalf("after SIGHUP: release %s, %s", r.Header.Get("Ensembl-Release"), body)
		}
	}
}

func TestFingerprintsOfDSN(t *testing.T) {
	if testing.Short() {
		t.Skip("database: starts MariaDB")
	}
	s := mariadbtest.Start(t)
	after := func(statements string) [3]string {
		must(t, s.Exec(t.Context(), "", statements))
		r, err := genomedb.Open(t.Context(), genomedb.Config{DSN: s.DSN()})
		must(t, err)
		defer r.Close()
		all, species := r.Fingerprints()
		return [3]string{all, species["homo_sapiens"], species["mus_musculus"]}
	}
	human := fmt.Sprintf(release, 115)
	first := after(human + strings.NewReplacer("homo_sapiens", "mus_musculus", "human", "mouse").Replace(human))
	if again := after("DO 1"); again != first {
		t.Errorf("without a change: %v, then %v", first, again)
	}
	got := after("INSERT INTO mus_musculus_core_115_38.meta VALUES (4, NULL, 'edited', '1')")
	if got[0] == first[0] || got[1] != first[1] || got[2] == first[2] {
		t.Errorf("after a new meta row of the mouse: %v; before it: %v", got, first)
	}
}
