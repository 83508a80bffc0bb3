// Command file measures the CPU time that an edge needs to serve a long body from its disk tier, beside nginx without
// sendfile ("make bench-file"). Its -h explains the method.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"hash/crc32"
	"io"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"

	"mirrornet/pkg/bench/internal/harness"
	"mirrornet/pkg/internal/testkit/testproc"
)

const description = `This benchmark measures the CPU time that an edge needs to serve a long body from its disk tier,
beside nginx without sendfile.

nginx serves a file of random bytes, and is also the edge's origin. Both servers read from the page
cache, and send to one client on loopback. It needs Linux.

The benchmark needs nginx-light and 2 GB of disk.`

var (
	program = flag.String("edge", "bin/edge", "path of the edge binary")
	nginx   = flag.String("nginx", "nginx", "path of the nginx binary")
	size    = flag.Int64("mb", 1024, "size of the file in MiB")
	rounds  = flag.Int("rounds", 5, "downloads from each server")
)

// Without a master process, nginx keeps its user. It still looks up its default group, which some systems lack.
const nginxConfig = `user root root; daemon off; master_process off; pid nginx.pid; error_log stderr;
events {}
http {
	access_log off; sendfile off;
	client_body_temp_path .; proxy_temp_path .; fastcgi_temp_path .; uwsgi_temp_path .; scgi_temp_path .;
	server { listen %s; root .; expires 1d; }
}
`

func main() {
	harness.Describe(flag.CommandLine, description)
	flag.Parse()
	harness.Main("bench-file", run)
}

func run(ctx context.Context) error {
	if *size < 17 || *size > 4096 || *rounds < 1 {
		return errors.New("-mb must be from 17 to 4096, and -rounds at least 1")
	}

	dir, err := os.MkdirTemp("", "bench-file")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)

	sum, err := writeFile(filepath.Join(dir, "file.gz"))
	if err != nil {
		return err
	}

	var site, edge server
	if err := testproc.FreeAddrs(&site.addr, &edge.addr); err != nil {
		return err
	}

	config := filepath.Join(dir, "nginx.conf")
	if err := os.WriteFile(config, fmt.Appendf(nil, nginxConfig, site.addr), 0o644); err != nil {
		return err
	}

	var processes testproc.Group
	defer processes.Kill()

	command := testproc.Command{Args: []string{*nginx, "-p", dir, "-c", config, "-e", "stderr"}}
	site.Process, err = processes.Start(ctx, command, site.hasFile)
	if err != nil {
		return err
	}

	command.Args = []string{*program, "serve", "--catalogue=none", "--origins", "http://" + site.addr,
		"--listen-http", edge.addr, "--admin-listen=", "--cache-disk", filepath.Join(dir, "cache")}
	edge.Process, err = processes.Start(ctx, command, edge.hasFile)
	if err != nil {
		return err
	}

	// The first round stores the file.
	var ofSite, ofEdge []time.Duration
	for round := range 1 + *rounds {
		edgeTime, edgeErr := edge.download(ctx, sum, round > 0)
		siteTime, siteErr := site.download(ctx, sum, false)
		if err := errors.Join(edgeErr, siteErr); err != nil {
			return err
		}
		ofSite, ofEdge = append(ofSite, siteTime), append(ofEdge, edgeTime)
	}

	base := harness.Median(ofSite[1:])
	fmt.Printf("CPU time of the server for %d MiB, median of %d downloads.\n\n", *size, *rounds)
	fmt.Println("| server | CPU | × nginx |\n|---|---:|---:|")

	row := func(name string, cpu time.Duration) {
		fmt.Printf("| %s | %d ms | %.2f |\n", name, cpu.Milliseconds(), cpu.Seconds()/base.Seconds())
	}
	row("nginx without sendfile", base)
	row("edge, stored file", harness.Median(ofEdge[1:]))
	row("edge, while it fetches and stores (once)", ofEdge[0])
	return nil
}

// writeFile returns the checksum of the file.
func writeFile(path string) (uint32, error) {
	file, err := os.Create(path)
	if err != nil {
		return 0, err
	}

	sum := crc32.NewIEEE()
	_, err = io.CopyN(io.MultiWriter(file, sum), rand.NewChaCha8([32]byte{}), *size<<20)
	return sum.Sum32(), errors.Join(err, file.Close())
}

type server struct {
	*testproc.Process
	addr string
}

func (s server) url() string { return "http://" + s.addr + "/file.gz" }

// hasFile asks by HEAD, so that the edge does not store the file yet.
func (s server) hasFile() bool {
	client := http.Client{Timeout: time.Second}
	resp, err := client.Head(s.url())
	return err == nil && resp.StatusCode == http.StatusOK
}

// download checks the file, and returns the server's CPU time for it.
func (s server) download(ctx context.Context, want uint32, mustHit bool) (time.Duration, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, s.url(), nil)
	if err != nil {
		return 0, err
	}

	before, beforeErr := testproc.CPU(s.Pid)
	resp, err := http.DefaultClient.Do(request)
	if err != nil {
		return 0, err
	}
	defer resp.Body.Close()

	sum := crc32.NewIEEE()
	_, err = io.CopyBuffer(sum, resp.Body, make([]byte, 256<<10))
	after, afterErr := testproc.CPU(s.Pid)
	if err := errors.Join(err, beforeErr, afterErr); err != nil {
		return 0, err
	}

	switch status := resp.Header.Get("Cache-Status"); {
	case sum.Sum32() != want:
		return 0, fmt.Errorf("%s: %s with a wrong body", s.Name, resp.Status)
	case mustHit && !strings.Contains(status, "; hit"):
		return 0, fmt.Errorf("the edge has not stored the file: %s", status)
	}
	return after - before, nil
}
