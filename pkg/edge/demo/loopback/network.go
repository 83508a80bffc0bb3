package loopback

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"mirrornet/pkg/util/words"
)

func (d *demo) originPlace() place { return place{"origin", 8000 + d.Offset} }
func (d *demo) origin() string     { return d.originPlace().http() }

// builtinRegions returns the regions that always run. Each has the hostname REGION.localhost.
func (d *demo) builtinRegions() []place {
	return []place{{"europe", 8081 + d.Offset}, {"asia", 8082 + d.Offset}, {"useast", 8083 + d.Offset}}
}

// place is where a region's edge listens on loopback.
type place struct {
	region string
	port   int
}

func (p place) http() string   { return fmt.Sprintf("127.0.0.1:%d", p.port) }
func (p place) admin() string  { return fmt.Sprintf("127.0.0.1:%d", p.port+1000) }
func (p place) gossip() string { return fmt.Sprintf("127.0.0.1:%d", p.port-140) }
func (p place) dns() string    { return fmt.Sprintf("127.0.0.1:%d", p.port+1400) }
func (p place) url() string    { return fmt.Sprintf("http://%s.localhost:%d", p.region, p.port) }

// network runs everything until ctx ends.
func (d *demo) network(ctx context.Context) error {
	if err := d.checkGenome(); err != nil {
		return err
	}
	for _, addr := range d.addresses() {
		if err := checkFree(addr); err != nil {
			return fmt.Errorf("%s is taken: %v\nEnd the program that listens there, perhaps an earlier demo, "+
				"or use other ports:\n  %s",
				addr, err, d.runCommand("offset", strconv.Itoa((d.Offset+20000)%50000)))
		}
	}
	if err := d.checkFolder(); err != nil {
		return err
	}
	if err := writeGeo(filepath.Join(d.Dir, geoFile), d.sendsTraffic()); err != nil {
		return err
	}
	if err := d.writeRegions(); err != nil {
		return err
	}
	if err := d.loadGenome(ctx); err != nil {
		return err
	}

	defer d.processes.end()
	if err := d.startOrigin(); err != nil {
		return err
	}
	if err := d.waitFor(ctx, "http://"+d.origin()+"/-/healthz", 60*time.Second, is200); err != nil {
		return err
	}
	if err := d.startPinned(ctx); err != nil {
		return err
	}
	for _, p := range d.builtinRegions() {
		if err := d.startEdge(p); err != nil {
			return err
		}
	}
	for _, p := range d.builtinRegions() {
		// Wait until each edge sees all three regions serving and has the endpoint catalogue.
		if err := d.waitFor(ctx, "http://"+p.http()+"/-/status.json", 30*time.Second, d.complete); err != nil {
			return err
		}
	}

	stopLinks, err := d.serveLinks()
	if err != nil {
		return err
	}
	defer stopLinks()

	stopTraffic := d.startTraffic(ctx)
	defer stopTraffic()

	d.printTour()
	if err := d.show(ctx); err != nil {
		fmt.Fprintf(d.Out, "\nThe network runs, but a request of this demo failed: %v\n", err)
	}
	fmt.Fprint(d.Out, d.trafficNote())
	fmt.Fprintln(d.Out, "ready")

	return d.processes.wait(ctx, func(p *process) {
		fmt.Fprintf(d.Out, "%s ended (%v); start it again with: %s &\n", p.name, p.err, p.restart)
	})
}

// oneEdge runs the edge of one region, until ctx or the network ends.
func (d *demo) oneEdge(ctx context.Context, region string) error {
	p, err := d.placeOf(region)
	if err != nil {
		return err
	}

	if _, err := os.Stat(filepath.Join(d.Dir, geoFile)); err != nil {
		return errors.New("the network is not running; start it with " + d.startCommand())
	}
	if !slices.ContainsFunc(d.addresses(), listens) {
		return fmt.Errorf("no demo runs with offset %d; add the running demo's offset, as in%s, or start one with %s",
			d.Offset, d.option("offset", "20000"), d.startCommand())
	}
	if err := checkFree(p.http()); err != nil { // the other process would pass the health check
		return fmt.Errorf("the edge of %s is already running, or another program has its port: %w", region, err)
	}

	defer d.processes.end()
	if err := d.startEdge(p); err != nil {
		return err
	}
	if err := d.waitFor(ctx, "http://"+p.http()+"/-/healthz", 30*time.Second, is200); err != nil {
		return err
	}

	fmt.Fprintf(d.Out, "The edge of %s runs at %s/ until the demo ends.\n", region, p.url())
	fmt.Fprintln(d.Out, "ready")

	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	go d.afterNetwork(ctx, func() { stop(errNetworkEnded) })

	d.processes.wait(ctx, func(q *process) {
		if q.name == "edge "+region {
			stop(fmt.Errorf("%s ended (%v); its log is %s", q.name, q.err, q.log))
		}
	})

	if err := context.Cause(ctx); err != errNetworkEnded {
		return err
	}
	return nil
}

var errNetworkEnded = errors.New("the network has ended")

// afterNetwork calls f when the process that runs the network ends. An edge in the background then frees its ports.
func (d *demo) afterNetwork(ctx context.Context, f func()) {
	conn, err := net.Dial("tcp", d.linksPlace().http())
	if err != nil {
		return // that process is still starting
	}
	context.AfterFunc(ctx, func() { conn.Close() })

	io.Copy(io.Discard, conn)
	f()
}

// checkFree returns an error if a TCP address cannot be bound.
func checkFree(addr string) error {
	l, err := net.Listen("tcp", addr)
	if err != nil {
		return err
	}
	return l.Close()
}

// listens reports whether a server has the address. A port that is not free may only belong to an outgoing connection.
func listens(addr string) bool {
	conn, err := net.Dial("tcp", addr)
	if err != nil {
		return false
	}

	conn.Close()
	return true
}

func (d *demo) addresses() []string {
	list := []string{d.origin(), d.linksPlace().http()}
	if d.Pinned != "" {
		list = append(list, d.pinnedOrigin())
	}
	for _, p := range d.builtinRegions() {
		list = append(list, p.http(), p.admin(), p.gossip(), p.dns())
	}
	return list
}

func (d *demo) startOrigin() error {
	args := []string{"serve", "--listen", d.origin(), "--site", fmt.Sprintf("http://127.0.0.1:%d", 8081+d.Offset)}
	if d.DB != "" {
		args = append(args, "--db", d.DB)
	}
	if d.Upstream != "" {
		args = append(args, "--upstream", d.Upstream)
	}
	if d.DB == "" && d.Upstream == "" {
		args = append(args, "--sample")
	}

	program := d.Origin
	return d.processes.start(&process{
		name: "origin", log: d.log("origin"), pidFile: d.pidFile("origin"), restart: shellLine(program, args...),
	}, program, args...)
}

// startEdge starts the edge of a region, and its memcached unless that runs
// already.
func (d *demo) startEdge(p place) error {
	socket, err := d.startMemcached(p.region)
	if err != nil {
		return err
	}
	file, err := d.writeEdge(p, socket)
	if err != nil {
		return err
	}
	return d.processes.start(&process{
		name: "edge " + p.region, log: d.log("edge-" + p.region), restart: d.edgeCommand(p.region),
		pidFile: d.pidFile("edge-" + p.region), env: d.edgeEnvironment(),
	}, d.Edge, "serve", "--config", file)
}

func (d *demo) startMemcached(region string) (socket string, err error) {
	program, err := exec.LookPath("memcached")
	if err != nil {
		return "", nil // printTour reports this
	}
	if socket, err = d.socket(region); err != nil {
		return "", err
	}
	if c, err := net.Dial("unix", socket); err == nil {
		c.Close()
		return socket, nil
	}
	os.Remove(socket)
	args := memcachedFlags(socket)
	p := &process{
		name: "memcached " + region, log: d.log("memcached-" + region), restart: shellLine(program, args...),
		pidFile: d.pidFile("memcached-" + region),
	}
	return socket, d.processes.start(p, program, args...)
}

func memcachedFlags(socket string) []string {
	flags := []string{"-s", socket, "-m", "64", "-t", "2"}
	if os.Geteuid() == 0 {
		flags = append(flags, "-u", "root")
	}
	return flags
}

// socket returns the socket path of a region's memcached. A socket path is limited to 107 bytes, so a long path is
// replaced by one in the temporary folder.
func (d *demo) socket(region string) (string, error) {
	dir, err := filepath.Abs(d.Dir)
	if err != nil {
		return "", err
	}
	s := filepath.Join(dir, "memcached-"+region+".sock")
	if len(s) <= 107 {
		return s, nil
	}
	short := filepath.Join(os.TempDir(), fmt.Sprintf("mirrornet-%d", os.Getuid()))
	if err := os.MkdirAll(short, 0o700); err != nil {
		return "", err
	}
	return filepath.Join(short, fmt.Sprintf("memcached-%s-%d.sock", region, d.Offset)), nil
}

func (d *demo) log(name string) string { return filepath.Join(d.Dir, "log", name+".log") }

func (d *demo) pidFile(name string) string { return filepath.Join(d.Dir, name+".pid") }

// waitFor polls url until good returns true.
func (d *demo) waitFor(ctx context.Context, url string, limit time.Duration, good func(*http.Response) bool) error {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	tick := time.NewTicker(50 * time.Millisecond)
	defer tick.Stop()

	for {
		req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
		if err != nil {
			return err
		}
		if resp, err := http.DefaultClient.Do(req); err == nil {
			ok := good(resp)
			resp.Body.Close()
			if ok {
				return nil
			}
		}

		if p := d.processes.ended(); p != nil {
			return fmt.Errorf("%s ended (%v):\n%s", p.name, p.err, p.tail())
		}

		select {
		case <-tick.C:
		case <-ctx.Done():
			if errors.Is(ctx.Err(), context.Canceled) {
				return ctx.Err()
			}
			return fmt.Errorf("%s was not ready after %s; look at %s", url, words.Duration(limit),
				filepath.Join(d.Dir, "log"))
		}
	}
}

func is200(r *http.Response) bool { return r.StatusCode == http.StatusOK }

// tail returns the end of the process's output.
func (p *process) tail() string {
	b, err := os.ReadFile(p.log)
	if err != nil {
		return err.Error()
	}
	b = b[min(int(p.earlier), len(b)):]
	if len(b) > 2000 {
		b = b[len(b)-2000:]
	}
	return string(b)
}
