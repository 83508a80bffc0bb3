// Command archives measures what small archives cost: the memory of an origin and of an edge, and the requests that
// the idle edge sends to the origin. It needs Linux.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"time"

	"mirrornet/pkg/test/kit/testproc"
)

var (
	bin      = flag.String("bin", "bin", "the `folder` of the programs")
	archives = flag.Int("archives", 20, "the number of archives")
	settle   = flag.Duration("settle", 20*time.Second, "the wait before the measurement")
	duration = flag.Duration("time", 5*time.Minute, "how long requests are counted")
)

const genome = "1\tx\tgene\t1\t4\t.\t+\t.\tID=g1\n1\tx\texon\t1\t4\t.\t+\t.\tParent=g1\n##FASTA\n>1\nACGT\n"

func main() {
	log.SetFlags(0)
	flag.Parse()

	if err := run(context.Background()); err != nil {
		log.Fatal(err)
	}
}

// A network is an edge in front of an origin.
type network struct {
	dir          string
	archives     int
	origin, edge *testproc.Process
	requests     atomic.Int64 // from the edge to the origin

	group testproc.Group
	proxy *httptest.Server // counts the requests
}

// run measures a network without archives and one with them, side by side.
func run(ctx context.Context) (err error) {
	*bin, err = filepath.Abs(*bin)
	if err != nil {
		return err
	}

	networks := []*network{{}, {archives: *archives}}
	for _, n := range networks {
		defer n.stop()
		if err := n.start(ctx); err != nil {
			return err
		}
	}

	time.Sleep(*settle)
	for _, n := range networks {
		n.requests.Store(0)
	}
	time.Sleep(*duration)

	fmt.Printf("%8s %12s %12s %10s\n", "archives", "requests/s", "origin, MiB", "edge, MiB")
	for _, n := range networks {
		ofOrigin, originErr := testproc.Bytes(n.origin.Pid, "status", "VmRSS")
		ofEdge, edgeErr := testproc.Bytes(n.edge.Pid, "status", "VmRSS")
		if err := errors.Join(originErr, edgeErr); err != nil {
			return err
		}

		rate := float64(n.requests.Load()) / duration.Seconds()
		fmt.Printf("%8d %12.2f %12d %10d\n", n.archives, rate, ofOrigin>>20, ofEdge>>20)
	}
	return nil
}

func (n *network) start(ctx context.Context) (err error) {
	n.dir, err = os.MkdirTemp("", "bench-archives")
	if err != nil {
		return err
	}

	var origin, edge, admin string
	datasets, err := n.loadReleases(ctx)
	if err := errors.Join(err, testproc.FreeAddrs(&origin, &edge, &admin)); err != nil {
		return err
	}

	serve := n.command("origin serve --db data/ --listen " + origin)
	n.origin, err = n.group.Start(ctx, serve, testproc.Listens("tcp", origin))
	if err != nil {
		return err
	}

	forward := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: origin})
	forward.ErrorLog = log.New(io.Discard, "", 0) // on a busy machine, the edge gives up some probes
	n.proxy = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		n.requests.Add(1)
		forward.ServeHTTP(w, r)
	}))

	err = errors.Join(os.Mkdir(n.dir+"/regions", 0o755),
		n.write("regions/network.yaml", "canonical: [http://rest.localhost]\nhome: europe\ndatasets: {"+datasets+"}\n"),
		n.write("regions/europe.yaml", "url: http://europe.localhost\nlocation: {lat: 52, lon: 0}\n"),
		n.write("edge.yaml", fmt.Sprintf("node: europe-1\nregion: europe\nregions: regions\norigins: ['%s']\n"+
			"listen: {http: '%s'}\nadmin: {listen: '%s'}\n", n.proxy.URL, edge, admin)))
	if err != nil {
		return err
	}

	n.edge, err = n.group.Start(ctx, n.command("edge serve --config edge.yaml"), testproc.Listens("tcp", edge))
	return err
}

// loadReleases archives each release but the last. It returns their entries for network.yaml.
func (n *network) loadReleases(ctx context.Context) (datasets string, _ error) {
	if err := n.write("genes.gff3", genome); err != nil {
		return "", err
	}

	const first = 90
	var lines, entries []string
	for release := first; release <= first+n.archives; release++ {
		lines = append(lines, fmt.Sprint("origin load --annotation genes.gff3 --species my_species --assembly v1 "+
			"--db data/ --release ", release))

		if release < first+n.archives {
			lines = append(lines, fmt.Sprintf("origin data archive e%d --db data/", release))
			entries = append(entries, fmt.Sprintf("e%d: {kind: archive}", release))
		}
	}

	for _, line := range lines {
		if _, _, err := testproc.Run(ctx, n.command(line)); err != nil {
			return "", err
		}
	}
	return strings.Join(entries, ", "), nil
}

func (n *network) command(line string) testproc.Command {
	args := strings.Fields(line)
	args[0] = filepath.Join(*bin, args[0])
	return testproc.Command{Args: args, Dir: n.dir}
}

func (n *network) write(name, text string) error {
	return os.WriteFile(filepath.Join(n.dir, name), []byte(text), 0o644)
}

func (n *network) stop() {
	n.group.Stop()
	if n.proxy != nil {
		n.proxy.Close()
	}
	os.RemoveAll(n.dir)
}
