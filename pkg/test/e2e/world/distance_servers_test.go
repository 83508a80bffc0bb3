//go:build linux

package world

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"text/template"
	"time"
)

// startSource starts an origin on the host's data folder. An origin speaks no HTTPS, so nginx adds it.
func (r *rig) startSource(h *host) {
	r.put(h, firstFile, "A short file.\n")

	r.run(h, "origin", filepath.Join(r.bin, "origin"), "serve", "--listen", originPort, "--db", r.at(h, dataFolder))
	r.startNginx(h, nginxSettings{Source: "127.0.0.1" + originPort})
	r.awaitAnswer(h, firstRequest)
}

// firstRequest and firstFile are short, and belong to no job.
const (
	firstRequest = "/info/assembly/saccharomyces_cerevisiae/I"
	firstFile    = "/files/README"
)

// awaitAnswer asks a server from its own host until it answers.
func (r *rig) awaitAnswer(h *host, target string) {
	client := r.newClient(h)
	defer client.CloseIdleConnections()

	_, err := until(time.Minute, func() error {
		_, err := fetchPacked(client, h.secureURL(), call{target: target})
		return err
	})
	if err != nil {
		r.t.Fatalf("%s does not answer: %v\n%s", h.name, err, r.logsOf(h))
	}
}

func (r *rig) logsOf(h *host) (all []byte) {
	for _, name := range []string{"origin.log", "nginx.log", "edge.log"} {
		text, _ := os.ReadFile(r.at(h, name)) // a host has only some of them
		all = append(all, text[max(0, len(text)-2000):]...)
	}
	return all
}

// nginxSettings are the values of testdata/nginx.conf.
type nginxSettings struct {
	Source            string
	Cache, Slices     bool
	Certificate, Name string
}

func (r *rig) startNginx(h *host, values nginxSettings) {
	settings, err := template.ParseFiles(filepath.Join("testdata", "nginx.conf"))
	if err != nil {
		r.t.Fatal(err)
	}

	var text strings.Builder
	values.Certificate, values.Name = r.certificate, certifiedName
	if err := settings.Execute(&text, values); err != nil {
		r.t.Fatal(err)
	}

	r.put(h, "nginx.conf", text.String())
	r.run(h, "nginx", "nginx", "-e", "stderr", "-p", r.at(h, ""), "-c", "nginx.conf")
}

// originRequests returns the number of requests that have reached the origin's host.
func (r *rig) originRequests() int {
	log, err := os.ReadFile(r.at(r.origin, "access.log"))
	if err != nil {
		r.t.Fatal(err)
	}
	return bytes.Count(log, []byte("\n"))
}

func (r *rig) stopCache() {
	for _, h := range []*host{r.cache, r.shield} {
		if p := h.process(); p != nil {
			p.kill(syscall.SIGKILL)
		}
		r.remove(h, "")
	}
}

// replaceCache starts the way's cache, if it has one. The cache is empty but for short answers, so nginx and the
// edge both have open connections to their source. An edge has one for long responses, and one for others.
func (r *rig) replaceCache(w way, j *job) {
	r.stopCache()
	if !w.hasCache() {
		return
	}
	if w.mirrorsSite() {
		r.startMirror(w)
		return
	}

	if w == viaNginx || w == viaNginxBBR {
		r.startNginx(r.cache, nginxSettings{Source: r.origin.addr.String() + ":443", Cache: true, Slices: j.seeks})
	} else {
		r.startRegionalEdge(w, j)
	}

	if !j.fromOwnPort {
		r.awaitAnswer(r.cache, firstFile)
	}
	if j.seeks {
		r.openAsHtslib(firstFile)
	}
	if !j.readsFile {
		r.awaitAnswer(r.cache, firstRequest)
	}
	r.awaitQuiet()
}

func (r *rig) openAsHtslib(target string) {
	cmd := r.clientCommand(r.t.Context(), "htsfile", r.cache.secureURL()+target)
	if err := errors.Join(r.client.ns.start(cmd), cmd.Wait()); err != nil {
		r.t.Fatal(err)
	}
}

// regionalEdgeFile has the cache settings of the package.
const regionalEdgeFile = `node: asia-1
region: asia
regions: ./regions
state: ./state
listen:
  http: 127.0.0.1:80
  https: {listen: 0.0.0.0:443, cert_file: %[1]q, key_file: %[1]q}
admin: {listen: 127.0.0.1:9080}
advertise_ca_file: %[1]q
origins: [%[2]q]
catalogue: %[3]s
cache: {memory: 256MiB, disk: ./cache, disk_size: 10GiB}
`

func (r *rig) startRegionalEdge(w way, j *job) {
	origin := r.origin.secureURL()
	if j.fromOwnPort {
		origin = "http://" + r.origin.addr.String() + originPort
	}

	catalogue := "auto"
	if j.readsFile {
		catalogue = "none"
	}

	region := "title: asia\nurl: " + r.cache.secureURL() + "\nlocation: {lat: 1.35, lon: 103.82, country: SG}\n"
	if w.hasReplica() {
		region += fmt.Sprintf("replicas: [%q]\n", r.replica.secureURL())
	}

	r.put(r.cache, "regions/network.yaml", "canonical: [https://"+canonical+"]\nhome: asia\n")
	r.put(r.cache, "regions/asia.yaml", region)
	r.put(r.cache, "edge.yaml", fmt.Sprintf(regionalEdgeFile, r.certificate, origin, catalogue))
	r.run(r.cache, "edge", filepath.Join(r.bin, "edge"), "serve", "--config", "edge.yaml")

	if _, err := until(time.Minute, func() error { return r.edgeIsReady(w, j.readsFile) }); err != nil {
		r.t.Fatalf("the edge is not ready: %v\n%s", err, r.logsOf(r.cache))
	}
}

// edgeIsReady returns nil once the edge knows all that it needs to choose a source.
func (r *rig) edgeIsReady(w way, forFiles bool) error {
	report, err := r.report(r.cache)
	if err != nil {
		return err
	}
	if report.Catalogue == nil && !forFiles {
		return errors.New("it has no catalogue")
	}

	knowsReplica := false
	for _, o := range report.Origins {
		if o.State != "serving" && !forFiles { // a site's state is unknown before the first request
			return fmt.Errorf("origin %d is %s", o.Order, o.State)
		}
		if o.Near && o.Role != "" {
			knowsReplica = true
		}
	}

	if w.hasReplica() && !knowsReplica {
		return fmt.Errorf("no origin is a near replica: %+v", report.Origins)
	}
	return nil
}
