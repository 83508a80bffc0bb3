package load_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"mirrornet/pkg/genome/format/bgzip"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/genome/load/urlfile"
	"mirrornet/pkg/genome/load/vcfscan"
	"mirrornet/pkg/transport/sitefetch"
)

// A labSite serves the files of a lab. It counts the requests for whole files.
type labSite struct {
	*lab
	url       string
	downloads string
	fetched   atomic.Int64
}

func newLabSite(l *lab) *labSite {
	s := &labSite{lab: l, downloads: filepath.Join(filepath.Dir(filepath.Clean(l.db)), "downloads")}

	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Range") == "" {
			s.fetched.Add(1)
		}
		http.ServeFile(w, r, filepath.Join(l.dir, r.URL.Path))
	}))
	l.Cleanup(server.Close)

	s.url = server.URL + "/"
	return s
}

func (s *labSite) load(older vcfscan.Older, target string) error {
	downloads := &urlfile.Set{Dir: s.downloads, Client: &sitefetch.Client{}}
	path, err := downloads.Add(s.Context(), s.url+target)
	if err != nil {
		return err
	}

	_, err = load.Add(s.Context(), load.AddConfig{DB: s.db, Variants: []string{path}, Older: older, Downloads: downloads})
	return err
}

func TestURLRenewsItsFile(t *testing.T) {
	inEachLab(t, func(l *lab) {
		site := newLabSite(l)
		for range 2 {
			l.write("pub/calls.vcf.gz", "", "2")
			must(l.T, site.load(vcfscan.RefuseOlder, "pub/calls.vcf.gz"))
		}
		must(l.T, os.RemoveAll(l.dir))

		l.wantRecords(2)
		if _, err := os.Stat(site.downloads); err == nil {
			l.Error("a download is left")
		}

		// A download lies in the folder once, also if it is large.
		if l.isBgzip && strings.HasSuffix(l.db, "/") {
			if files := ownedFiles(l.T, l.db); len(files) != 1 {
				l.Errorf("the folder has the files %q", files)
			}
		}
	})
}

func TestURLWithAQueryRenewsNothing(t *testing.T) {
	inEachLab(t, func(l *lab) {
		site := newLabSite(l)
		l.write("get", "", "2")
		must(l.T, site.load(vcfscan.RefuseOlder, "get?id=1&key=secret"))

		l.write("get", "", "2")
		for _, target := range []string{"get?id=2&key=secret", "get"} {
			err := site.load(vcfscan.RefuseOlder, target)
			if err == nil || strings.Contains(err.Error(), "secret") {
				l.Errorf("%s gave the error %v", target, err)
			}
		}

		// The refused load has left its download.
		before := site.fetched.Load()
		must(l.T, site.load(vcfscan.ReplaceOlder, "get?id=2&key=secret"))
		if again := site.fetched.Load() - before; again != 0 {
			l.Errorf("the unchanged file was fetched %d more times", again)
		}
		l.wantRecords(2)

		l.mustAdd(vcfscan.RefuseOlder, "other.vcf")
		err := l.remove(site.url+"get?key=secret", "elsewhere/other.vcf")
		if err == nil || strings.Contains(err.Error(), "secret") {
			l.Errorf("the removal from another folder gave the error %v", err)
		}

		must(l.T, l.remove(site.url+"get?key=secret"))
		l.wantRecords(3)
	})
}

func TestKeptDownloadGivesWayToANewVersion(t *testing.T) {
	skipWithDetector(t)

	l := &lab{T: t, db: newFolder(t), dir: t.TempDir()}
	mustLoadGenome(t, labGenome(t, l.db, "2"))
	site := newLabSite(l)

	must(t, os.WriteFile(filepath.Join(l.dir, "calls.vcf"), []byte("<html>Sign in</html>\n"), 0o644))
	wantError(t, site.load(vcfscan.RefuseOlder, "calls.vcf"), "#CHROM")

	l.write("calls.vcf", "", "2")
	must(t, site.load(vcfscan.RefuseOlder, "calls.vcf"))
	l.wantRecords(1)
}

func TestDownloadWithoutAnEndMustProveThatItIsWhole(t *testing.T) {
	for _, test := range []struct {
		name    string
		isBgzip bool
		lost    int // bytes at the end
		isTaken bool
	}{
		{name: "plain text"},
		{name: "bgzip", isBgzip: true, isTaken: true},
		{name: "bgzip without its last block", isBgzip: true, lost: len(bgzip.EOF)},
	} {
		content := []byte(vcfHeader)
		if test.isBgzip {
			content = append(bgzip.AppendStored(nil, content), bgzip.EOF...)
		}

		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			conn, _, err := http.NewResponseController(w).Hijack()
			if err == nil {
				fmt.Fprintf(conn, "HTTP/1.0 200 OK\r\n\r\n%s", content[:len(content)-test.lost])
				conn.Close()
			}
		}))
		defer server.Close()

		downloads := &urlfile.Set{Dir: t.TempDir(), Client: &sitefetch.Client{}}
		_, err := downloads.Add(t.Context(), server.URL)
		must(t, err)

		err = downloads.Fetch(t.Context(), func(string, int64) {})
		if (err == nil) != test.isTaken {
			t.Errorf("%s gave the error %v", test.name, err)
		}
	}
}
