package main

import (
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"net/url"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"

	"github.com/miekg/dns"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/edge/ctl/livecheck"
	"mirrornet/pkg/test/kit/edgefiles"
)

const oldHost = "old.rest.example.test"

// declareOld returns the section of network.yaml for the dataset old.
func declareOld(origins string) string {
	return fmt.Sprintf("datasets: {old: {hostnames: [%s], origins: [%s]}}\n", oldHost, origins)
}

// awaitBody repeats a request until the response's body contains want.
func (r *testNode) awaitBody(host, path, want string) {
	r.t.Helper()
	r.await(want, func() string {
		request, _ := http.NewRequest(http.MethodGet, "http://"+r.config.HTTP+path, nil)
		request.Host = host

		resp, err := oneShot.Do(request)
		if err != nil {
			return err.Error()
		}
		defer resp.Body.Close()

		body, _ := io.ReadAll(resp.Body)
		return string(body)
	})
}

// awaitAddress repeats a query to the node's name server until the response contains want.
func (r *testNode) awaitAddress(host, want string) {
	r.t.Helper()
	r.await(want, func() string {
		return fmt.Sprint(dns.Exchange(new(dns.Msg).SetQuestion(host+".", dns.TypeA), r.config.DNS.Listen))
	})
}

// A dataset reaches the nodes one by one. DNS and routing use only those that have it, and a promotion affects no other
// dataset.
func TestDatasetInNetwork(t *testing.T) {
	parallelWithoutDetector(t)
	// Both datasets have the same releases, so a promotion for one would fit the other.
	var down atomic.Bool
	origins := func() []string { return []string{releaseOrigin(t, "116", &down), releaseOrigin(t, "115", &down)} }
	standard, old := origins(), origins()
	declared := networkFile + declareOld(old[0]+", "+old[1])

	f := &fleet{}
	files := map[string]string{"network.yaml": networkFile, "europe.yaml": europeFile,
		"asia.yaml": asiaFile + "serves: {networks: [127.0.0.0/8]}\n"}
	europe, asia := f.prepare(t, "europe", files), f.prepare(t, "asia", files)
	europe.config.DNS.Listen, europe.config.DNS.Limit = freeAddress(t), -1

	for i, n := range f.nodes {
		n.config.Catalogue = edge.Auto
		n.config.Origins = []*url.URL{mustParse(t, standard[0]), mustParse(t, standard[1])}
		n.config.Addresses = []netip.Addr{netip.AddrFrom4([4]byte{192, 0, 2, byte(1 + i)})}
		n.run()
	}
	europe.awaitAddress(oldHost, "NXDOMAIN")

	nearest := func(flags ...string) func() string {
		return func() string {
			return europe.command(append([]string{"route", "127.0.0.1", "-o", "json"}, flags...)...)
		}
	}

	europe.write("network.yaml", declared)
	europe.awaitBody(oldHost, "/gene", "gene of 116")
	europe.awaitAddress("rest.example.test", "192.0.2.2")
	europe.awaitAddress(oldHost, "192.0.2.1")
	europe.await(`"nearest": "asia"`, nearest())
	europe.await(`"nearest": "europe"`, nearest("--dataset", "old"))
	europe.await(`"dataset": "old"`, nearest("--host", oldHost))
	europe.await("write one of default, old", nearest("--dataset", "older"))

	asia.write("network.yaml", declared)
	europe.awaitAddress(oldHost, "192.0.2.2")
	europe.await(`"nearest": "asia"`, nearest("--dataset", "old"))
	asia.awaitBody(oldHost, "/gene", "gene of 116")

	europe.shows("/metrics", "mirrornet_origins_differing 2") // the standby of each dataset
	europe.await("write one of default, old", func() string { return europe.command("promote", "--dataset", "older") })
	europe.await("leads with release 115", func() string { return europe.command("promote", "--dataset", "old") })
	for _, n := range f.nodes {
		n.awaitBody(oldHost, "/gene", "gene of 115")
		if release := n.status().Catalogue.Release; release != "116" {
			t.Errorf("the default dataset of %s has release %s", n.config.Node, release)
		}
	}

	// The saved catalogues outlast a restart during which no origin and no other node responds.
	down.Store(true)
	stopTogether(asia, europe)
	europe.run()
	europe.awaitBody(oldHost, "/.well-known/catalogue.json", `"release":"115"`)
	europe.awaitBody("rest.example.test", "/.well-known/catalogue.json", `"release":"116"`)

	europe.write("network.yaml", networkFile)
	europe.awaitAddress(oldHost, "NXDOMAIN")
}

// A signed revision declares and removes a dataset, and says what clients will notice.
func TestApplyDatasets(t *testing.T) {
	parallel(t)
	f, o := newFleet(t), newOperator(t)
	europe := f.prepare(t, "europe", map[string]string{"network.yaml": networkFile, "europe.yaml": europeFile})
	o.equip(europe)

	o.write("europe.yaml", europeFile)
	o.write("network.yaml", networkFile+declareOld(namedOrigin(t, "old")))
	o.expect(o.revise(europe, "apply", o.at), "These are the first datasets", "Confirmed by 1 of 1")
	europe.awaitBody(oldHost, "/x", "old /x")

	europe.stop()
	europe.run()
	europe.awaitBody("europe.example.test", "/datasets/old/y", "old /y")

	o.write("network.yaml", fmt.Sprintf("canonical: [http://%s]\nhome: europe\n", oldHost))
	o.expect(o.revise(europe, "apply", o.at), "Dataset old is removed",
		"Clients of "+oldHost+" get dataset default instead of old")
	europe.awaitBody("europe.example.test", "/datasets/old/y", "hello")
}

func TestReloadDatasetOrigins(t *testing.T) {
	parallel(t)
	folder := t.TempDir()
	e := newConfiguredEdge(t, "--catalogue=none", "--regions="+folder)

	network := "canonical: [http://rest.example.test]\nhome: asia\n" + declareOld(namedOrigin(t, "declared"))
	edgefiles.WriteFile(t, filepath.Join(folder, "network.yaml"), []byte(network))
	edgefiles.WriteFile(t, filepath.Join(folder, "asia.yaml"), []byte(asiaFile))

	standard, replica := "origins: ["+namedOrigin(t, "default")+"]\n", namedOrigin(t, "replica")
	e.serve(standard + "datasets: {old: {origins: [" + replica + "]}}")
	e.expect(e.send("GET", "/datasets/old/1"), "<replica /1>")

	e.expect(e.apply(standard+"datasets: {odl: {origins: ["+replica+"]}}"), "applied: datasets")
	e.expect(e.send("GET", "/datasets/old/2"), "<declared /2>")
	e.expect(e.get(e.config.Admin, "/readyz?verbose"), "datasets.odl: network.yaml declares no such dataset")

	e.expect(e.apply(standard+"datasets: {old: {origins: [nonsense]}}"), "exit 1", "datasets.old.origins[0]")
	e.expect(e.send("GET", "/datasets/old/3"), "<declared /3>")
	e.expect(e.send("GET", "/3"), "<default /3>")
}

// A running node orders the certificate of a new dataset's hostname.
func TestDatasetCertificate(t *testing.T) {
	parallelWithoutDetector(t)
	n, ca := standaloneACMENode(t)
	n.run()
	ca.serves(n, "rest", "")

	n.write("network.yaml", networkFile+declareOld(namedOrigin(t, "old")))
	ca.serves(n, "old.rest", "")
}

func TestCheckLiveDatasets(t *testing.T) {
	parallelWithoutDetector(t)
	r := newLiveRig(t)

	network, err := os.ReadFile(filepath.Join(r.europe.config.Regions, "network.yaml"))
	must(t, err)
	r.europe.write("network.yaml", string(network)+fmt.Sprintf(`datasets:
  old: {hostnames: [%s], origins: [%s]}
  gone: {origins: ["http://%s"]}`, oldHost, namedOrigin(t, "old"), freeAddress(t)))

	r.expect(t, r.europe, nil,
		liveLine{livecheck.OK, "dataset", "old 200"},
		liveLine{livecheck.Failed, "dataset", "gone the response is 50"},
		liveLine{livecheck.OK, "origin", "(old) serving"},
		liveLine{livecheck.Failed, "origin", "(gone) the node does not reach it"},
		liveLine{livecheck.OK, "url", oldHost},
		liveLine{livecheck.Failed, "certificate", oldHost},
		liveLine{livecheck.Warning, "warnings", "the certificate does not name " + oldHost})

	// Asia does not have the dataset, so it would answer the hostname with the default data.
	r.serveInFront(t, pairFor(t, r.authority, inAYear, oldHost), proxyTo(r.asia))
	r.expect(t, r.europe, nil, liveLine{livecheck.Failed, "url", "is node asia-1, which does not serve dataset old"})
}
