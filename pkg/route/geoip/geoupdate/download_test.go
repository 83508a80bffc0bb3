package geoupdate

import (
	"bytes"
	"crypto/x509"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/maxmind/mmdbwriter/mmdbtype"

	"mirrornet/pkg/protocol/problem"
)

func serve(t *testing.T, handler http.HandlerFunc) string {
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	return server.URL
}

func TestFormats(t *testing.T) {
	data := database(t, "JP", january)
	for name, body := range map[string][]byte{
		"plain":      data,
		"gzip":       zipped(data),
		"gzip twice": zipped(zipped(data)),
		"tar":        archive("City.mmdb", data),
		"tar.gz":     zipped(archive("City.mmdb", data)),
	} {
		t.Run(name, func(t *testing.T) {
			p := newProcess(t, serve(t, sends(body)), newFile(t))
			p.update(t.Context(), false)
			p.expect(t, "JP", 0)

			stored, err := os.ReadFile(p.cfg.Database)
			if err != nil || !bytes.Equal(stored, data) {
				t.Errorf("the stored file differs: %v", err)
			}
		})
	}
}

// Each failure names its cause, changes neither the file nor the database in use, and reveals no part of the URL.
func TestFailuresKeepTheDatabase(t *testing.T) {
	const limit = 1 << 20
	old, good := database(t, "JP", february), database(t, "FR", february)

	badChecksum := zipped(archive("City.mmdb", good))
	badChecksum[len(badChecksum)-6]++
	asns := databaseOf(t, "133.0.0.0/8", mmdbtype.Map{"autonomous_system_number": mmdbtype.Uint32(2500)}, february)
	small := databaseOf(t, "133.1.1.0/24", mmdbtype.Map{"country_code": mmdbtype.String("FR")}, february)

	status := func(code int) http.HandlerFunc {
		return func(w http.ResponseWriter, r *http.Request) { http.Error(w, r.RequestURI, code) }
	}
	announces := func(length int) http.HandlerFunc {
		return func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Length", strconv.Itoa(length))
			w.Write(good[:len(good)/2])
		}
	}
	hangs := func(w http.ResponseWriter, r *http.Request) {
		w.Write(good[:600])
		w.(http.Flusher).Flush()
		<-r.Context().Done()
	}
	redirects := func(prefix string) http.HandlerFunc {
		return func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Location", prefix+r.RequestURI)
			w.WriteHeader(http.StatusFound)
		}
	}
	echoes := func(w http.ResponseWriter, r *http.Request) {
		conn, _, _ := w.(http.Hijacker).Hijack()
		defer conn.Close()
		fmt.Fprintf(conn, "GET %s HTTP/1.1\r\n\r\n", r.RequestURI)
	}

	for _, test := range []struct {
		name    string
		handler http.HandlerFunc
		want    string
		prepare func(p process)
	}{
		{"missing", status(404), "404 Not Found", nil},
		{"wrong password", status(401), "check the credentials", nil},
		{"304 without a condition", status(304), "304 Not Modified", nil},
		{"error page", sends([]byte("<!DOCTYPE html><p>Try later")), "a web page", nil},
		{"CSV", sends(zipped([]byte("1.0.0.0,1.0.0.255,AU\n"))), "sent text", nil},
		{"ZIP", sends([]byte("PK\x03\x04\x00\x00")), "ZIP archive", nil},
		{"empty", sends(nil), "empty", nil},
		{"cut transfer", announces(len(good)), "transfer was cut off", nil},
		{"cut file", sends(good[:len(good)-300]), "not a complete MaxMind database", nil},
		{"cut gzip", sends(zipped(good)[:400]), "archive is cut off", nil},
		{"wrong checksum", sends(badChecksum), "invalid checksum", nil},
		{"archive of something else", sends(archive("City.csv", good)), "no .mmdb file", nil},
		{"wrong kind", sends(asns), "use a City or Country database", nil},
		{"older", sends(database(t, "FR", january)), "built on 1999-01-01", nil},
		{"partial", sends(small), "covers 0 sample addresses", nil},
		{"announced as too large", announces(limit + 1), "larger than 1 MiB", nil},
		{"too large", sends(make([]byte, limit+1)), "larger than 1 MiB", nil},
		{"too large unpacked", sends(zipped(make([]byte, limit+1))), "larger than 1 MiB", nil},
		{"redirect loop", redirects(""), "redirected more than", nil},
		{"invalid redirect", redirects("http://[::1"), "Location", nil},
		{"not HTTP", echoes, "malformed HTTP", nil},
		{"stall", hangs, "sent nothing for 50 ms", func(p process) { p.limits.stall = 50 * time.Millisecond }},
		{"too slow", hangs, "longer than 50 ms", func(p process) { p.limits.total = 50 * time.Millisecond }},
		{"full disk", sends(good), "no space left", func(p process) { os.Symlink("/dev/full", p.cfg.Database+".part") }},
	} {
		t.Run(test.name, func(t *testing.T) {
			if _, err := os.Stat("/dev/full"); err != nil && test.name == "full disk" {
				t.Skip("this system has no /dev/full")
			}

			file := filepath.Join(t.TempDir(), "city.mmdb")
			must(t, os.WriteFile(file, old, 0o644))
			address := strings.Replace(serve(t, test.handler), "//", "//secret:secret@", 1) + "/secret?key=secret"
			p := newProcess(t, address, file)
			p.limits.size = limit
			if test.prepare != nil {
				test.prepare(p)
			}

			p.update(t.Context(), false)
			p.expect(t, "JP", 1)

			warning := strings.Join(problem.Sentences(ReadStatus(p.cfg.Source, file).Problems("geo.update")), "")
			if !strings.Contains(warning, test.want) {
				t.Errorf("the warning lacks %q: %s", test.want, warning)
			}

			stored, _ := os.ReadFile(file)
			_, partial := os.Lstat(file + ".part")
			if !bytes.Equal(stored, old) || partial == nil {
				t.Error("the file has changed, or a partial file is left")
			}

			progress, _ := os.ReadFile(progressFile(file))
			shown := fmt.Sprint(warning, p.log, p.Status(), p.cfg.Source, string(progress))
			if strings.Contains(shown, "secret") {
				t.Errorf("credentials appear in %s", shown)
			}
		})
	}
}

func TestUnchangedFileIsNotFetchedAgain(t *testing.T) {
	data := database(t, "JP", january)
	for name, test := range map[string]struct {
		etag      string
		modified  time.Time
		transfers int32
	}{
		"ETag":          {`"1"`, time.Time{}, 1},
		"Last-Modified": {"", january, 1},
		"no validator":  {"", time.Time{}, 2},
	} {
		t.Run(name, func(t *testing.T) {
			var transfers atomic.Int32
			address := serve(t, func(w http.ResponseWriter, r *http.Request) {
				result := httptest.NewRecorder()
				if test.etag != "" {
					result.Header().Set("ETag", test.etag)
					w.Header().Set("ETag", test.etag)
				}
				http.ServeContent(result, r, "", test.modified, bytes.NewReader(data))
				if result.Code == http.StatusOK {
					transfers.Add(1)
				}
				http.ServeContent(w, r, "", test.modified, bytes.NewReader(data))
			})

			file := newFile(t)
			newProcess(t, address, file).update(t.Context(), false)

			restarted := newProcess(t, address, file)
			restarted.update(t.Context(), true)
			restarted.expect(t, "JP", 0)
			if transfers.Load() != test.transfers || strings.Contains(restarted.log.String(), "replaced") {
				t.Errorf("%d transfers, want %d and no swap\n%s", transfers.Load(), test.transfers, restarted.log)
			}

			// The validators describe a file that is gone.
			must(t, os.WriteFile(file, data[:100], 0o644))
			damaged := newProcess(t, address, file)
			damaged.update(t.Context(), false)
			damaged.expect(t, "JP", 0)
		})
	}
}

func TestRedirectCarriesNoCredentials(t *testing.T) {
	data := database(t, "JP", january)
	storage := serve(t, func(w http.ResponseWriter, r *http.Request) {
		if r.Referer() != "" || r.Header.Get("Authorization") != "" {
			t.Errorf("the second server got %v", r.Header)
		}
		w.Write(data)
	})
	publisher := serve(t, func(w http.ResponseWriter, r *http.Request) {
		user, password, _ := r.BasicAuth()
		if user != "42" || password != "a/b" || r.URL.RawQuery != "key=k" {
			t.Errorf("the publisher got %s:%s and %s", user, password, r.URL)
		}
		http.Redirect(w, r, storage, http.StatusFound)
	})

	p := newProcess(t, strings.Replace(publisher, "//", "//42:a%2Fb@", 1)+"?key=k", newFile(t))
	p.update(t.Context(), false)
	p.expect(t, "JP", 0)
}

func TestHTTPS(t *testing.T) {
	data := database(t, "JP", january)
	plain := serve(t, sends(data))
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/plain" {
			http.Redirect(w, r, plain, http.StatusFound)
			return
		}
		w.Write(data)
	}))
	defer server.Close()

	trusted := x509.NewCertPool()
	trusted.AddCert(server.Certificate())

	for _, test := range []struct {
		path           string
		roots          *x509.CertPool
		country, cause string
	}{
		{"/", trusted, "JP", ""},
		{"/", x509.NewCertPool(), "", "unknown authority"},
		{"/plain", trusted, "", "unprotected URL"},
	} {
		p := newProcess(t, server.URL+test.path, newFile(t))
		p.client = newClient(test.roots)
		p.update(t.Context(), false)
		if p.country() != test.country || !strings.Contains(p.Status().Error, test.cause) {
			t.Errorf("%s: country %q, %+v; want %q and %q", test.path, p.country(), p.Status(), test.country, test.cause)
		}
	}
}

func TestUnwritableFolder(t *testing.T) {
	p := newProcess(t, serve(t, sends(database(t, "JP", january))), newFile(t))
	folder := filepath.Dir(p.cfg.Database)
	must(t, os.WriteFile(folder, nil, 0o644))

	p.update(t.Context(), false)
	p.expect(t, "", 1)
	if p.due(time.Now().Add(-time.Hour)) || !strings.Contains(p.Status().Error, "cannot be written") {
		t.Errorf("%+v, want a delay and the cause", p.Status())
	}

	must(t, os.Remove(folder))
	p.update(t.Context(), true)
	p.expect(t, "JP", 0)
}

func FuzzUnpack(f *testing.F) {
	data := database(f, "JP", january)
	for _, seed := range [][]byte{data, zipped(data), zipped(archive("a.mmdb", data)), zipped(make([]byte, 1<<17))} {
		f.Add(seed)
	}

	f.Fuzz(func(t *testing.T, body []byte) {
		const limit = 1 << 16
		var out bytes.Buffer
		err := unpack(&out, bytes.NewReader(body), limit)
		if out.Len() > limit {
			t.Errorf("%d bytes, %v", out.Len(), err)
		}
	})
}

// A password appears neither in a source's name nor in an error, whatever surrounds it.
func FuzzParseSource(f *testing.F) {
	const secret = "s3cr3t-of-the-publisher"

	f.Add("", "", "example.org/{year}-{month}.mmdb.gz")
	f.Add("12/", "#", "[::1]:8080?{day}")
	f.Add("a@", "/", "example.org")

	f.Fuzz(func(t *testing.T, before, after, rest string) {
		if strings.Contains(before+after+rest, secret) {
			return
		}

		source, err := ParseSource("https://user:" + before + secret + after + "@" + rest)
		shown := fmt.Sprint(source, err)
		if strings.Contains(shown, secret) {
			t.Errorf("the password is shown: %s", shown)
		}
	})
}
