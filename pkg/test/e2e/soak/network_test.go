//go:build linux

package soak

import (
	"bytes"
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/test/e2e/soak/checker"
	"mirrornet/pkg/test/kit/selfsigned"
	"mirrornet/pkg/test/sim/standin"
)

// start loads the data, starts all programs and waits until the nodes agree. Nothing stops them, because they end with
// the namespace.
func (s *soak) start() error {
	for _, step := range []func() error{s.prepareMachine, s.writeSettings, s.prepareData} {
		if err := step(); err != nil {
			return err
		}
	}

	files := httptest.NewServer(http.FileServer(http.Dir(s.path("data", leader))))
	upstream := s.startUpstream()
	if err := inParallel(relays, s.startRelay); err != nil {
		return err
	}

	s.processes = map[string]*process{}
	for _, h := range layout {
		s.processes[h.name] = &process{host: h, command: s.commandOf(h, files.URL, upstream)}
	}

	launch := func(h host) error { return s.launch(s.processes[h.name]) }
	if err := inParallel(hostsWhere(func(h host) bool { return h.role != edge }), launch); err != nil {
		return err
	}
	if err := inParallel(edges, launch); err != nil {
		return err
	}

	roots, err := selfsigned.Roots(s.path("tls.pem"))
	if err != nil {
		return err
	}
	s.clients = newClients(roots)

	return eventually(s.ctx, s.agreement)
}

// prepareMachine sets up the namespaces: the addresses, a queue for each host's link, and the small disks.
func (s *soak) prepareMachine() error {
	if os.Getpid() != 1 {
		return fmt.Errorf("%s is set outside the soak's namespaces; unset it", folderVariable)
	}

	err := errors.Join(
		syscall.Mount("", "/", "", syscall.MS_REC|syscall.MS_PRIVATE, ""),
		os.Mkdir(s.path("logs"), 0o755),
		os.Mkdir(s.path("data"), 0o755),
		os.Mkdir(s.path("failures"), 0o755))
	if err != nil {
		return err
	}
	if err := syscall.Mount("proc", "/proc", "proc", 0, ""); err != nil {
		return fmt.Errorf("mounting /proc: %w", err)
	}

	script := []string{
		"ip link set lo up mtu 1500",
		"ip address add " + subnet + "254/24 dev lo",
		"tc qdisc add dev lo root handle 1: htb",
	}
	if _, err := s.execute("sh", "-ec", strings.Join(script, "\n")); err != nil {
		return err
	}

	for _, h := range hostsWhere(func(h host) bool { return h.hasDisk }) {
		if err := os.MkdirAll(s.disk(h), 0o755); err != nil {
			return err
		}
		if err := syscall.Mount("tmpfs", s.disk(h), "tmpfs", 0, "size=128m"); err != nil {
			return fmt.Errorf("mounting the disk of %s: %w", h.name, err)
		}
	}
	return nil
}

func (s *soak) disk(h host) string { return s.path("hosts", h.name, "disk") }

func (s *soak) writeSettings() error {
	key := make([]byte, 32)
	rand.Read(key)

	files := map[string]string{"gossip.key": base64.StdEncoding.EncodeToString(key) + "\n"}
	for _, h := range edges {
		files[filepath.Join("hosts", h.name, "edge.yaml")] = h.settings()
	}

	_, err := s.execute(s.path("bin", "edge"), "keys", "operator", "--dir", s.folder)
	return errors.Join(err,
		writeFiles(s.folder, files),
		writeFiles(s.path("regions"), regionFiles(0)),
		selfsigned.Write(s.path("tls.pem")))
}

func writeFiles(folder string, files map[string]string) error {
	errs := []error{os.MkdirAll(folder, 0o755)}
	for name, text := range files {
		errs = append(errs, os.WriteFile(filepath.Join(folder, name), []byte(text), 0o600))
	}
	return errors.Join(errs...)
}

// commandOf returns the command line of a host. files is the URL of the published folder.
func (s *soak) commandOf(h host, files, upstream string) []string {
	switch h.role {
	case edge:
		return []string{s.path("bin", "edge"), "serve", "--config", s.path("hosts", h.name, "edge.yaml")}
	case memcached:
		return []string{"memcached", "-l", h.ip(), "-m", "2", "-f", "2", "-t", "1", "-u", "root"}
	}

	serve := []string{s.path("bin", "origin"), "serve", "--listen", h.address(), "--admin", h.admin(),
		"--memory", "128MiB"}
	switch {
	case h.dataset == checker.Mirror:
		return append(serve, "--upstream", upstream, "--upstream-per-second", "1000",
			"--cache-dir", filepath.Join(s.disk(h), "cache"), "--cache-size", "8MiB")
	case h.dataset == checker.Pinned:
		return append(serve, "--db", s.path("data", "pinned")+"/")
	case h.name == leader:
		return append(serve, "--db", s.path("data", leader)+"/", "--offer")
	}

	folder := s.path("data", h.name)
	if h.hasDisk {
		folder = filepath.Join(s.disk(h), "data")
	}
	if h.name == partial {
		serve = append(serve, "--species", s.genomes[0].species)
	}

	offer := "http://" + s.processes[leader].address() + "/data/"
	return append(serve, "--db", folder+"/", "--public-key", s.publicKey,
		"--follow", offer, "--follow", files, "--follow-interval", "2s")
}

// startUpstream starts the server that the mirrors ask, and returns its URL. It has the pinned data, with the mark of
// the current edition. It fails now and then, as the public server does.
func (s *soak) startUpstream() string {
	s.edition.Store(1)
	data := withLongResponse(standin.Proxy("http://" + pinnedReference.address()))
	s.checker.SetReference(checker.Mirror, firstRelease, httptest.NewServer(data).URL)

	stamp := func(w http.ResponseWriter, r *http.Request) {
		r = r.WithContext(s.ctx) // the proxy would log each request that a killed mirror abandons
		mark := checker.EditionMark(int(s.edition.Load()))
		response := httptest.NewRecorder()
		data.ServeHTTP(response, r)

		maps.Copy(w.Header(), response.Header())
		w.WriteHeader(response.Code)
		w.Write(bytes.ReplaceAll(response.Body.Bytes(), []byte(checker.PinnedMark), []byte(mark)))
	}

	server := standin.Start(standin.Config{
		Origin:        http.HandlerFunc(stamp),
		PerSecond:     -1,
		PerHour:       100_000_000,
		Delay:         30 * time.Millisecond, // so that purges overtake fetches
		ServerErrors:  0.005,
		PassingErrors: 0.005,
		Seed:          s.seed,
		Hook:          s.upstreamFault,
	})
	go every(s.ctx, 10*time.Second, server.ResetLog)

	return server.URL
}

// agreement returns an error unless all nodes know each other, and have the same revision and the newest release.
func (s *soak) agreement() error {
	revisions := map[string]bool{}

	for _, h := range edges {
		text, err := s.get("http://" + h.admin() + "/status.json")
		if err != nil {
			return err
		}

		var report status.Report
		if err := json.Unmarshal(text, &report); err != nil {
			return err
		}
		if report.Catalogue == nil || report.Catalogue.Release != fmt.Sprint(s.release.Load()) {
			return fmt.Errorf("%s lacks release %d, and has %+v", h.name, s.release.Load(), report.Catalogue)
		}
		if len(report.Nodes) != len(edges) {
			return fmt.Errorf("%s knows %d nodes", h.name, len(report.Nodes))
		}
		revisions[report.Revision] = true
	}

	if len(revisions) > 1 {
		return fmt.Errorf("the nodes have different revisions: %v", revisions)
	}
	return nil
}

// checkAgreement checks that the network recovers after the last fault.
func (s *soak) checkAgreement() {
	if err := eventually(s.ctx, s.agreement); err != nil {
		s.failf("after the last fault: %v", err)
	}
}
