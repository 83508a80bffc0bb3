//go:build linux

package main

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"time"

	"mirrornet/pkg/test/kit/testproc"
)

// edgeName is the name of the server that the others are compared with.
const edgeName = "edge"

// program is a server that can be measured.
type program struct {
	binary, debian string   // executable, and its Debian package
	version        []string // arguments that print the version
	start          func(context.Context, *rig, *server) error
}

func programs() map[string]program {
	return map[string]program{
		edgeName:        {version: []string{"version"}, start: startEdge},
		baselineName:    {version: []string{"version"}, start: startEdge},
		"haproxy":       {"haproxy", "haproxy", []string{"-v"}, startHAProxy},
		"nginx":         {"nginx", "nginx-light", []string{"-v"}, startNginx},
		"varnish":       {"varnishd", "varnish", []string{"-V"}, startVarnish},
		caddyName:       {"caddy", "caddy", []string{"version"}, startCaddy},
		"trafficserver": {"traffic_server", "trafficserver", []string{"-V"}, startTrafficServer},
		constant:        {start: startConstant},
		bare:            {start: startConstant},
		"memcached":     {"memcached", "memcached", []string{"-V"}, nil},
		"hitch":         {"hitch", "hitch", []string{"--version"}, nil},
		"h2load":        {"h2load", "nghttp2-client", []string{"--version"}, nil},
		floorName:       {start: startFloor},
	}
}

var versionText = regexp.MustCompile(`\d+\.\d+(\.\d+)*|\b[0-9a-f]{7,}\S*`)

// versionIn finds a dotted version number or a revision in a program's output.
func versionIn(output string) string {
	if v := versionText.FindString(output); v != "" {
		return v
	}
	first, _, _ := strings.Cut(strings.TrimSpace(output), "\n")
	return first
}

// server is a running server. The configuration templates use its exported fields, including those of setup.
type server struct {
	name string
	row  row
	setup
	TLSAddr    string
	Cert       string // PEM file with the certificate and its key
	Dir        string
	Addr       string
	Host, Port string
	// Settings of the edge.
	Node, Region, Admin   string
	Gossip, Join          string // addresses; empty without gossip
	GossipKey             string // path of the key file; empty without one
	GeoIP                 string // path of the database; empty without one
	OtherAddr, OtherAdmin string // of the edge of another region
	other                 *testproc.Process
	Socket                string // of its memcached
	Disk                  string // cache folder, if DiskMB is set
	Origin                string
	OriginHost            string
	OriginPort            string
	Root                  bool
	Files                 uint64 // limit of open files
	KeptOpen              uint64 // limit of open cache files

	processes  testproc.Group
	pids       []int
	warm       load          // result of the warm-up
	readyAfter time.Duration // of a restart with a full disk tier
	folders    []string      // directories that count as the server's memory
}

// startServer starts a server for a row. The caller must call stopServer, even after an error.
func (r *rig) startServer(ctx context.Context, name string, row row) (*server, error) {
	s := &server{name: name, setup: row.setup, Node: "bench-1", Region: "bench", Origin: r.originOf(row),
		Dir: filepath.Join(r.dir, row.name+"-"+name), Root: os.Geteuid() == 0, row: row, Cert: r.certFile()}

	addresses := []*string{&s.Addr, &s.Admin, &s.TLSAddr}
	if s.Redirects {
		addresses = append(addresses, &s.Gossip, &s.Join, &s.OtherAddr, &s.OtherAdmin)
	}
	if s.Memcached {
		addresses = append(addresses, &s.Gossip)
	}
	err := errors.Join(os.Mkdir(s.Dir, 0o755), testproc.FreeAddrs(addresses...))
	if err != nil {
		return s, err
	}

	s.Host, s.Port, _ = net.SplitHostPort(s.Addr)
	s.OriginHost, s.OriginPort, _ = net.SplitHostPort(s.Origin)
	s.Socket = filepath.Join(s.Dir, "memcached.sock")

	if s.Files, err = openFileLimit(); err != nil {
		return s, err
	}
	s.KeptOpen = s.Files - min(s.Files/2, 13000) // the rest are for connections
	if s.row.kind == diskHits || (s.Real && !s.Repeats) {
		s.KeptOpen = 0 // few requests would find their file open
	}

	if s.DiskMB > 0 {
		s.Disk, err = r.diskFolder(s)
		if err != nil {
			return s, err
		}
	}

	if s.Memcached {
		if err := s.startMemcached(ctx, r); err != nil {
			return s, err
		}
	}
	if err := programs()[name].start(ctx, r, s); err != nil {
		return s, err
	}
	if err := s.await(ctx, testproc.Listens("tcp", s.Addr)); err != nil {
		return s, err
	}

	if name == "varnish" && s.Logs {
		if err := s.run(r, "varnishncsa", "-n", filepath.Join(s.Dir, "work"), "-w",
			filepath.Join(s.Dir, "access.log")); err != nil {
			return s, err
		}
	}
	if name == "varnish" && s.TLS {
		err = s.startHitch(r)
	}
	if err == nil && s.TLS {
		err = s.await(ctx, testproc.Listens("tcp", s.TLSAddr))
	}
	return s, err
}

// openFileLimit raises the limit of open files if possible, and returns it. nginx keeps its cache files open.
func openFileLimit() (uint64, error) {
	want := syscall.Rlimit{Cur: 250_000, Max: 250_000}
	if syscall.Setrlimit(syscall.RLIMIT_NOFILE, &want) == nil {
		return want.Max, nil
	}
	err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &want)
	return want.Max, err
}

func (r *rig) stopServer(s *server) {
	s.processes.Stop()
	if s.other != nil {
		s.other.Stop()
	}
	if !r.o.keep {
		os.RemoveAll(s.Dir)
		os.RemoveAll(s.Disk)
	}
}

// run starts one of the server's processes, on the server's core.
func (s *server) run(r *rig, name string, args ...string) error {
	p, err := r.start(context.Background(), r.o.serverCore, s.Dir, nil, append([]string{name}, args...)...)
	if err == nil {
		s.processes = append(s.processes, p)
	}
	return err
}

// await waits for a condition while the server's newest process runs.
func (s *server) await(ctx context.Context, done func() bool) error {
	return s.processes[len(s.processes)-1].Await(ctx, done)
}

// refreshPIDs lists the server's processes again, because workers may have started.
func (s *server) refreshPIDs() error {
	var roots []int
	for _, p := range s.processes {
		if err := p.ExitError(); err != nil {
			return err
		}
		roots = append(roots, p.Pid)
	}
	s.pids = testproc.Tree(roots...)
	return nil
}

func (s *server) startMemcached(ctx context.Context, r *rig) error {
	args := []string{"-s", s.Socket, "-m", strconv.Itoa(s.CacheMB), "-t", "1", "-c", "4096"}
	if s.Root {
		args = append(args, "-u", "root")
	}
	if err := s.run(r, "memcached", args...); err != nil {
		return err
	}
	return s.await(ctx, testproc.Listens("unix", s.Socket))
}

func startEdge(_ context.Context, r *rig, s *server) (err error) {
	if s.Mirror {
		return startMirror(r, s)
	}
	if s.Balancer {
		s.GeoIP, err = r.geoDatabase()
		if err != nil {
			return err
		}
	}

	// A node of a network seals what it keeps in memcached.
	if s.Memcached {
		s.GossipKey = filepath.Join(s.Dir, "gossip.key")
		key := base64.StdEncoding.AppendEncode(nil, []byte("the same key after each restart."))
		if err := os.WriteFile(s.GossipKey, key, 0o600); err != nil {
			return err
		}
	}

	for file, name := range map[string]string{"edge.yaml": "edge.yaml", "regions/network.yaml": "network.yaml",
		"regions/bench.yaml": "region.yaml", "regions/other.yaml": "other.yaml"} {
		if name == "other.yaml" && !s.Redirects && !s.Balancer {
			continue
		}
		if err := write(filepath.Join(s.Dir, file), name, s); err != nil {
			return err
		}
	}
	if s.Redirects {
		if err := s.startOther(r); err != nil {
			return err
		}
	}
	return s.run(r, r.binary(s.name), "serve", "--config", filepath.Join(s.Dir, "edge.yaml"))
}

// startMirror starts the origin program of the current version or of the baseline, as a mirror.
func startMirror(r *rig, s *server) error {
	program := r.o.origin
	if s.name == baselineName {
		program = filepath.Join(filepath.Dir(r.o.baseline), "origin")
	}
	return s.run(r, program, "serve", "--listen", s.Addr, "--admin", s.Admin, "--upstream", "http://"+s.Origin,
		"--cache-dir", s.Disk, "--upstream-per-second", "100000", "--upstream-combine=false")
}

func startHAProxy(_ context.Context, r *rig, s *server) error {
	file := filepath.Join(s.Dir, "haproxy.cfg")
	if err := write(file, "haproxy.cfg", s); err != nil {
		return err
	}
	return s.run(r, "haproxy", "-db", "-f", file) // the access log goes to standard output
}

func startNginx(_ context.Context, r *rig, s *server) error {
	file := filepath.Join(s.Dir, "nginx.conf")
	if err := write(file, "nginx.conf", s); err != nil {
		return err
	}
	s.folders = append(s.folders, filepath.Join(s.Dir, "cache"))
	return s.run(r, "nginx", "-e", "stderr", "-p", s.Dir, "-c", file)
}

func startVarnish(ctx context.Context, r *rig, s *server) error {
	file := filepath.Join(s.Dir, "default.vcl")
	if err := write(file, "varnish.vcl", s); err != nil {
		return err
	}
	args := []string{"-F", "-j", "none", "-n", filepath.Join(s.Dir, "work"), "-a", s.Addr, "-T", "none", "-f", file,
		"-s", fmt.Sprintf("malloc,%dm", s.CacheMB), "-p", "thread_pools=1", "-p", "thread_pool_min=200", "-p",
		"thread_pool_max=2000",
		"-p", "listen_depth=4096", "-p", "timeout_idle=300"}
	if s.TLS {
		args = append(args, "-a", s.varnishSocket()+",PROXY,mode=666", "-p", "feature=+http2")
	}
	if !s.Logs { // the shared-memory log has no single switch, so mask every tag
		doc, err := exec.CommandContext(ctx, "varnishd", "-x", "vsl").Output()
		if err != nil {
			return fmt.Errorf("varnishd -x vsl: %w", err)
		}
		args = append(args, "-p", "vsl_mask=-"+strings.Join(headings(string(doc)), ",-"))
	}
	return s.run(r, "varnishd", args...)
}

// headings finds the underlined lines of a text.
func headings(text string) (list []string) {
	lines := strings.Split(text, "\n")
	for i := 1; i < len(lines); i++ {
		if above := lines[i-1]; above != "" && lines[i] == strings.Repeat("-", len(above)) {
			list = append(list, above)
		}
	}
	return list
}

func startTrafficServer(_ context.Context, r *rig, s *server) error {
	root := filepath.Join(s.Dir, "root")
	var layout strings.Builder
	fmt.Fprintf(&layout, "prefix: %[1]s\nexec_prefix: %[1]s\nbindir: /usr/bin\nsbindir: /usr/sbin\nlibdir: "+
		"/usr/lib/trafficserver\nlibexecdir: /usr/lib/trafficserver/modules\n", root)
	for key, sub := range map[string]string{"sysconfdir": "etc", "datadir": "data", "includedir": "include",
		"localstatedir": "var",
		"runtimedir":    "runtime", "logdir": "log", "cachedir": "cache"} {
		if err := os.MkdirAll(filepath.Join(root, sub), 0o755); err != nil {
			return err
		}
		fmt.Fprintf(&layout, "%s: %s\n", key, filepath.Join(root, sub))
	}
	etc := filepath.Join(root, "etc")
	err := os.CopyFS(etc, os.DirFS("/etc/trafficserver"))
	for file, text := range map[string]string{
		filepath.Join(root, "runroot.yaml"):  layout.String(),
		filepath.Join(etc, "remap.config"):   "map / http://" + s.Origin + "/\n",
		filepath.Join(etc, "storage.config"): fmt.Sprintf("%s %dM\n", filepath.Join(root, "cache"), s.CacheMB),
	} {
		err = errors.Join(err, os.WriteFile(file, []byte(text), 0o644))
	}
	if err = errors.Join(err, write(filepath.Join(etc, "records.config"), "trafficserver.config", s)); err != nil {
		return err
	}
	s.folders = append(s.folders, filepath.Join(root, "cache"))
	return s.run(r, "traffic_server", "--run-root="+root)
}
