package geoupdate

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"context"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/maxmind/mmdbwriter"
	"github.com/maxmind/mmdbwriter/mmdbtype"

	"mirrornet/pkg/route/geoip"
)

var (
	january  = time.Date(1999, 1, 1, 0, 0, 0, 0, time.UTC) // before the clock of synctest
	february = january.AddDate(0, 1, 0)
)

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// database returns a database that places 133.0.0.0/8 in one country.
func database(t testing.TB, country string, built time.Time) []byte {
	record := mmdbtype.Map{"country": mmdbtype.Map{"iso_code": mmdbtype.String(country)}}
	return databaseOf(t, "133.0.0.0/8", record, built)
}

func databaseOf(t testing.TB, network string, record mmdbtype.Map, built time.Time) []byte {
	t.Helper()
	tree, err := mmdbwriter.New(mmdbwriter.Options{DatabaseType: "DBIP-City-Lite", BuildEpoch: built.Unix()})
	must(t, err)

	_, prefix, err := net.ParseCIDR(network)
	must(t, err)
	must(t, tree.Insert(prefix, record))

	var b bytes.Buffer
	_, err = tree.WriteTo(&b)
	must(t, err)
	return b.Bytes()
}

func zipped(data []byte) []byte {
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	w.Write(data)
	w.Close()
	return b.Bytes()
}

// archive returns a tar archive in MaxMind's layout, with data in the file name.
func archive(name string, data []byte) []byte {
	var b bytes.Buffer
	w := tar.NewWriter(&b)
	add := func(name string, data []byte) {
		w.WriteHeader(&tar.Header{Name: "City_19990201/" + name, Size: int64(len(data))})
		w.Write(data)
	}

	add("LICENSE.txt", []byte("terms"))
	add("._"+name, []byte("attributes"))
	add(name, data)
	w.Close()
	return b.Bytes()
}

func sends(body []byte) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) { w.Write(body) }
}

// A process is an Updater with its own Locator and log.
type process struct {
	*Updater
	log *strings.Builder
}

func newFile(t *testing.T) string { return filepath.Join(t.TempDir(), "state", "geoip.mmdb") }

func newProcess(t *testing.T, setting, file string) process {
	t.Helper()
	source, err := ParseSource(setting)
	must(t, err)

	log := &strings.Builder{}
	logger := slog.New(slog.NewTextHandler(log, nil))
	locator, err := geoip.Open(geoip.Config{Database: file, Optional: true, Logger: logger})
	must(t, err)

	return process{New(Config{Source: source, Database: file, Locator: locator, Logger: logger}), log}
}

func (p process) country() string {
	return p.cfg.Locator.Locate(netip.MustParseAddr("133.1.1.1")).Country
}

// expect checks the database in use and the number of failures.
func (p process) expect(t *testing.T, country string, failures int) {
	t.Helper()
	status := p.Status()
	if p.country() != country || status.Failures != failures {
		t.Fatalf("country %q, %+v; want %q and %d failures", p.country(), status, country, failures)
	}
}

// runAgainst runs the process until stop is called. Its requests go to the handler, and never to the network.
func (p process) runAgainst(t *testing.T, handler http.HandlerFunc) (stop func()) {
	p.client.Transport = inMemory(handler)

	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan struct{})
	go func() {
		defer close(done)
		p.Run(ctx)
	}()

	stop = func() {
		cancel()
		<-done
	}
	t.Cleanup(stop)
	return stop
}

type inMemory http.HandlerFunc

func (handler inMemory) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	handler(w, r)
	if err := r.Context().Err(); err != nil {
		return nil, err
	}
	return w.Result(), nil
}
