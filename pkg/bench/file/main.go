// Command file measures the CPU time that an edge needs to serve a long body from its disk tier, beside nginx without
// sendfile ("make bench-file").
//
// nginx serves a file of random bytes, and is also the edge's origin. Both servers read from the page cache, and send
// to one client on loopback. It needs Linux.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"hash/crc32"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"
)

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
	flag.Parse()
	if err := run(); err != nil {
		fmt.Fprintln(os.Stderr, "bench-file:", err)
		os.Exit(1)
	}
}

func run() error {
	if *size < 17 || *size > 4096 || *rounds < 1 {
		return errors.New("-mb must be from 17 to 4096, and -rounds at least 1")
	}

	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()

	dir, err := os.MkdirTemp("", "bench-file")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)

	sum, err := writeFile(filepath.Join(dir, "file.gz"))
	if err != nil {
		return err
	}

	site, err := start(ctx, func(listen string) (*exec.Cmd, error) {
		config := filepath.Join(dir, "nginx.conf")
		err := os.WriteFile(config, fmt.Appendf(nil, nginxConfig, listen), 0o644)
		return exec.Command(*nginx, "-p", dir, "-c", config, "-e", "stderr"), err
	})
	if err != nil {
		return err
	}
	defer site.stop()

	edge, err := start(ctx, func(listen string) (*exec.Cmd, error) {
		return exec.Command(*program, "serve", "--catalogue=none", "--origins", site.url, "--listen-http", listen,
			"--admin-listen=", "--cache-disk", filepath.Join(dir, "cache")), nil
	})
	if err != nil {
		return err
	}
	defer edge.stop()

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

	base := median(ofSite[1:])
	fmt.Printf("CPU time of the server for %d MiB, median of %d downloads.\n\n", *size, *rounds)
	fmt.Println("| server | CPU | × nginx |\n|---|---:|---:|")

	row := func(name string, cpu time.Duration) {
		fmt.Printf("| %s | %d ms | %.2f |\n", name, cpu.Milliseconds(), cpu.Seconds()/base.Seconds())
	}
	row("nginx without sendfile", base)
	row("edge, stored file", median(ofEdge[1:]))
	row("edge, while it fetches and stores (once)", ofEdge[0])
	return nil
}

func median(times []time.Duration) time.Duration {
	return slices.Sorted(slices.Values(times))[len(times)/2]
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
	url string
	cmd *exec.Cmd
}

// start runs a server on a free port, and waits until it has the file.
func start(ctx context.Context, command func(listen string) (*exec.Cmd, error)) (server, error) {
	free, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return server{}, err
	}
	free.Close()

	var log strings.Builder
	s := server{url: "http://" + free.Addr().String()}
	s.cmd, err = command(free.Addr().String())
	if err != nil {
		return server{}, err
	}

	s.cmd.Stderr = &log
	if err := s.cmd.Start(); err != nil {
		return server{}, err
	}

	client := http.Client{Timeout: time.Second}
	for began := time.Now(); time.Since(began) < 30*time.Second && ctx.Err() == nil; time.Sleep(20 * time.Millisecond) {
		resp, err := client.Head(s.url + "/file.gz")
		if err == nil && resp.StatusCode == http.StatusOK {
			return s, nil
		}
	}

	s.stop()
	return server{}, fmt.Errorf("%s is not ready: %s", s.cmd.Path, log.String())
}

func (s server) stop() {
	s.cmd.Process.Kill()
	s.cmd.Wait()
}

// download checks the file, and returns the server's CPU time for it.
func (s server) download(ctx context.Context, want uint32, mustHit bool) (time.Duration, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, s.url+"/file.gz", nil)
	if err != nil {
		return 0, err
	}

	before := s.cpuTime()
	resp, err := http.DefaultClient.Do(request)
	if err != nil {
		return 0, err
	}
	defer resp.Body.Close()

	sum := crc32.NewIEEE()
	_, err = io.CopyBuffer(sum, resp.Body, make([]byte, 256<<10))
	cpu, status := s.cpuTime()-before, resp.Header.Get("Cache-Status")

	switch {
	case err != nil:
		return 0, err
	case sum.Sum32() != want:
		return 0, fmt.Errorf("%s: %s with a wrong body", s.cmd.Path, resp.Status)
	case mustHit && !strings.Contains(status, "; hit"):
		return 0, fmt.Errorf("the edge has not stored the file: %s", status)
	case cpu <= 0:
		return 0, errors.New("/proc does not tell the CPU time of threads")
	}
	return cpu, nil
}

// cpuTime adds up the threads of the server.
func (s server) cpuTime() (sum time.Duration) {
	threads, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/schedstat", s.cmd.Process.Pid))
	for _, thread := range threads {
		var nanoseconds int64
		text, _ := os.ReadFile(thread) // download notices if all are unreadable
		fmt.Sscan(string(text), &nanoseconds)
		sum += time.Duration(nanoseconds)
	}
	return sum
}
