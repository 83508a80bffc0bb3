package main

import (
	"bytes"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/maxmind/mmdbwriter"
	"github.com/maxmind/mmdbwriter/mmdbtype"

	"mirrornet/pkg/test/kit/edgefiles"
)

// dbipDatabase returns a database of DB-IP's type that places 133.0.0.0/8 in Japan.
func dbipDatabase(t *testing.T) []byte {
	tree, err := mmdbwriter.New(mmdbwriter.Options{DatabaseType: "DBIP-City-Lite"})
	must(t, err)

	_, network, _ := net.ParseCIDR("133.0.0.0/8")
	must(t, tree.Insert(network, mmdbtype.Map{"country": mmdbtype.Map{"iso_code": mmdbtype.String("JP")}}))

	var b bytes.Buffer
	if _, err := tree.WriteTo(&b); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

// A geoUpdateRig is a node whose geo.update names a local server.
type geoUpdateRig struct {
	*configuredEdge
	body    atomic.Pointer[[]byte]
	regions string
}

func newGeoUpdateRig(t *testing.T, body []byte) *geoUpdateRig {
	r := &geoUpdateRig{configuredEdge: newConfiguredEdge(t), regions: regionFolder(t)}
	r.body.Store(&body)

	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Write(*r.body.Load())
	}))
	t.Cleanup(server.Close)

	source := strings.Replace(server.URL, "//", "//user:hunter2@", 1) + "/city.mmdb?key=hunter2"
	r.serve(fmt.Sprintf("state: state\ncatalogue: none\norigins: [%s]\ngeo: {update: %q}\n", namedOrigin(t, "a"), source))
	return r
}

func (r *geoUpdateRig) publish(body []byte) {
	r.body.Store(&body)
	r.expect(r.command("reload"), "reloaded")
}

// offline runs a command on the node's files, as if the node were stopped.
func (r *geoUpdateRig) offline(args ...string) string {
	var out bytes.Buffer
	runPatiently(append(args, "--config="+r.file, "--node=asia-1", "--region=asia", "--regions="+r.regions,
		"--listen-http=127.0.0.1:0", "--admin-listen="+freeAddress(r.t)), &out, &out)
	return out.String()
}

func TestGeoUpdate(t *testing.T) {
	parallelWithoutDetector(t)
	const credit = `<a href="https://db-ip.com">IP Geolocation by DB-IP</a>`
	errorPage := []byte("<html>Try later")
	r := newGeoUpdateRig(t, errorPage)

	// The node serves without a database.
	r.shows("/metrics", "mirrornet_geo_update_failures 1")
	r.expect(r.send("GET", "/x"), "200 OK")
	r.expect(r.get(r.config.Admin, "/readyz?verbose"), "no GeoIP database yet", "the server sent a web page")
	r.expect(r.offline("check"), "no GeoIP database yet", "the server sent a web page")
	r.expect(r.offline("route", "133.1.1.1"), "has not downloaded")
	if strings.Contains(r.send("GET", "/-/network"), "DB-IP") {
		t.Error("the page has a credit without a database")
	}

	data := dbipDatabase(t)
	r.publish(data)
	r.shows("/metrics", "mirrornet_geo_update_failures 0")
	r.expect(r.get(r.config.Admin, "/metrics"), "mirrornet_geo_warnings 0")
	r.expect(r.command("route", "133.1.1.1"), "JP")
	r.expect(r.offline("route", "133.1.1.1"), "no running node", "JP")
	r.expect(r.send("GET", "/-/network"), credit)
	r.expect(r.get(r.config.Admin, "/network"), credit)

	r.publish(errorPage)
	r.shows("/metrics", "mirrornet_geo_update_failures 1")
	r.expect(r.command("route", "133.1.1.1"), "JP")

	// The node repairs a damaged file. A reload saves it the wait.
	file := filepath.Join(filepath.Dir(r.file), "state", "geoip.mmdb")
	edgefiles.WriteFile(t, file, data[:len(data)/2])
	r.publish(data)
	r.eventually("repair", func() error {
		stored, _ := os.ReadFile(file)
		if !bytes.Equal(stored, data) {
			return fmt.Errorf("the file has %d bytes", len(stored))
		}
		return nil
	})

	shown := r.log.String() + r.offline("check")
	for _, path := range []string{"/status.json", "/readyz?verbose", "/network", "/metrics"} {
		shown += r.get(r.config.Admin, path)
	}
	if strings.Contains(shown, "hunter2") {
		t.Errorf("the URL's credentials appear in\n%s", shown)
	}
}

func TestInitWithADatabaseLeavesUpdatesOff(t *testing.T) {
	dir := t.TempDir()
	own := filepath.Join(dir, "own.mmdb")
	edgefiles.WriteFile(t, own, dbipDatabase(t))

	var out bytes.Buffer
	runPatiently([]string{"init", "--dir", dir, "--origins", "http://127.0.0.1:8000", "--country", "GB",
		"--geo-update", "dbip", "--geo-database", own}, &out, &out)

	text, _ := os.ReadFile(filepath.Join(dir, "edge.yaml"))
	if !bytes.Contains(text, []byte(own)) || bytes.Contains(text, []byte("dbip")) {
		t.Errorf("after\n%sedge.yaml has\n%s", &out, text)
	}
}

func TestGeoUpdateWithARealDatabase(t *testing.T) {
	parallelWithoutDetector(t)
	if testing.Short() {
		t.Skip("size: verifies a whole GeoIP database")
	}

	data, err := os.ReadFile(sharedGeo(t, "geo-whois-asn-country.mmdb"))
	must(t, err)

	r := newGeoUpdateRig(t, data)
	r.shows("/status.json", `"succeeded"`)
	r.expect(r.command("route", "133.1.1.1"), "JP")
}
