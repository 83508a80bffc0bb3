package main

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// unpackOlderCohort gives a shell the folder data/ of version 0.10.0. It reads three VCF files in place, with the
// variants rs1 to rs3. Only sites.vcf.gz has no samples.
func unpackOlderCohort(sh *shell) {
	archive, err := filepath.Abs("testdata/samples-in-place-0.10.0.tar.gz")
	must(sh.t, err)
	sh.must("tar -xzf '" + archive + "'")
}

func TestOlderFolderIsPublishedOnlyWithoutSamples(t *testing.T) {
	sh := &shell{t, t.TempDir(), adviceEnvironment(t)}
	unpackOlderCohort(sh)

	wantVariants := func(db string) {
		address, stop := sh.serve("origin serve --db " + db)
		defer stop()

		for _, id := range []string{"rs1", "rs2", "rs3"} {
			if status, body := sh.get(address + "/variation/human/" + id); status != http.StatusOK {
				t.Errorf("%s of %s: %d %s", id, db, status, body)
			}
		}
	}
	wantVariants("data/")

	const publish = "origin publish --db data/ --key-file secret"
	refusal, err := sh.run(publish)
	mend := recommended.FindStringSubmatch(refusal)
	if err == nil || mend == nil || strings.Contains(refusal, "sites.vcf.gz") {
		t.Fatalf("got %v, want a refusal that names only the files with samples:\n%s", err, refusal)
	}
	sh.must("test ! -e data/published")

	sh.must(mend[1])
	printed := strings.Fields(sh.must(publish + " 2>notes"))
	if notes := sh.must("grep vcf.gz notes | grep header"); strings.Count(notes, "\n") != 1 ||
		!strings.Contains(notes, "sites.vcf.gz") {
		t.Errorf("got %q, want a note that names the one file whose header becomes public", notes)
	}

	sh.must("rm 'my cohort.vcf.gz' family.vcf.gz && origin pull data/ --db replica/ --public-key " + printed[len(printed)-1])
	wantVariants("replica/")

	if files := sh.must("ls replica/linked | wc -l"); strings.TrimSpace(files) != "1" {
		t.Errorf("the replica reads %s files in place, want only the one without samples", files)
	}
	sh.must("! find replica -type f -exec gzip -cdf {} + | grep -a PATIENT")
}

// repeatingUpstream fails each request to /vep in the way that its variant's last word names, and repeats the target.
func repeatingUpstream(w http.ResponseWriter, r *http.Request) {
	if !strings.HasPrefix(r.URL.Path, "/vep") {
		w.Header().Set("Content-Type", "application/json")
		io.WriteString(w, `{"releases":[116],"ping":1}`)
		return
	}

	raw := map[string]string{
		"closes":    "",
		"echoes":    "GET" + r.RequestURI + "\r\n\r\n",
		"mangles":   "HTTP/1.1 200 OK\r\n" + strings.ReplaceAll(r.RequestURI, ":", " ") + "\r\n\r\n",
		"redirects": "HTTP/1.1 302 Found\r\nLocation: /login" + r.URL.Path + "/x\r\nContent-Length: 0\r\n\r\n",
		"overruns":  "HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nContent-Length: 4\r\n\r\n[{}]" + r.RequestURI,
		"refuses": fmt.Sprintf("HTTP/1.1 400 Bad Request\r\nContent-Type: application/json\r\nConnection: close\r\n\r\n"+
			`{"error":"Unable to parse %s"}`, filepath.Base(r.URL.Path)),
	}

	conn, _, err := http.NewResponseController(w).Hijack()
	if err != nil {
		return
	}
	defer conn.Close()

	_, way, _ := strings.Cut(r.URL.Path, "del-")
	io.WriteString(conn, raw[way])
}

func TestLogsHoldNoVariant(t *testing.T) {
	const marker = "5946del"
	env := adviceEnvironment(t)

	for _, way := range []string{"closes", "echoes", "mangles", "redirects", "overruns", "refuses"} {
		t.Run(way, func(t *testing.T) {
			t.Parallel()
			upstream := httptest.NewServer(http.HandlerFunc(repeatingUpstream))
			defer upstream.Close()

			sh := &shell{t, t.TempDir(), env}
			flags := " --upstream-timeout 2s --upstream " + upstream.URL
			target := "/vep/human/hgvs/NM_000059.4:c." + marker + "-" + way

			address, stop := sh.serve("2>serve.log origin serve" + flags)
			sh.get(address + target)
			stop()
			sh.must("origin run --strict" + flags + " -- curl -s -o /dev/null -H 'Accept: application/json' " +
				"https://rest.ensembl.org" + target + " 2>run.log")

			for name, sign := range map[string]string{"serve.log": "serving", "run.log": "1 request"} {
				log, err := os.ReadFile(filepath.Join(sh.dir, name))
				must(t, err)

				if !strings.Contains(string(log), sign) || strings.Contains(string(log), marker) {
					t.Errorf("%s lacks %q, or has the variant:\n%s", name, sign, log)
				}
			}
		})
	}
}
