// Command proxy measures what "origin run" adds to a short request and to a command's start ("make bench-run"). Its -h
// explains the method.
package main

import (
	"context"
	"flag"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"mirrornet/pkg/test/bench/internal/generated"
	"mirrornet/pkg/test/bench/internal/harness"
	"mirrornet/pkg/test/kit/testproc"
)

const description = `This benchmark measures what "origin run" adds to a short request and to a command's start. The
command under "origin run" is this program itself, with -ask.`

const lookup = "/lookup/id/ENSG00000000001?content-type=application/json"

var (
	program  = flag.String("origin", "bin/origin", "path of the origin binary")
	requests = flag.Int("requests", 3000, "requests of each row")
	ask      = flag.String("ask", "", "only send the requests to this server, and print one row's cells")
	reuse    = flag.Bool("reuse", true, "with -ask, keep the connection open")
	nagle    = flag.Bool("nagle", false, "with -ask, leave Nagle's algorithm on, as Python's requests does behind a proxy")
	post     = flag.Bool("post", false, "with -ask, send a POST whose body follows its header in a second write")
)

var clients = []struct {
	name  string
	flags []string
}{
	{"kept connection", nil},
	{"new connections", []string{"-reuse=false"}},
	{"new connections, Nagle", []string{"-reuse=false", "-nagle"}},
	{"POST", []string{"-post"}},
	{"POST, Nagle", []string{"-post", "-nagle"}},
}

func main() {
	harness.Describe(flag.CommandLine, description)
	flag.Parse()
	if *ask != "" {
		harness.Main("bench-run", send)
		return
	}
	harness.Main("bench-run", run)
}

func run(ctx context.Context) error {
	dir, err := os.MkdirTemp("", "bench-run")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)

	var group testproc.Group
	defer group.Stop()

	server, err := serve(ctx, &group, dir)
	if err != nil {
		return err
	}
	under := []string{*program, "run", "--strict", "--server", server, "--"}

	fmt.Println("| a lookup | the client | ms of CPU in run | in the client | ms waited |\n|---|---|---|---|---|")
	for _, client := range clients {
		for _, base := range []string{server, "http://rest.ensembl.org", "https://rest.ensembl.org"} {
			name := "direct"
			args := append([]string{os.Args[0], "-ask", base, fmt.Sprint("-requests=", *requests)}, client.flags...)
			if base != server {
				name, args = base+" under run", slices.Concat(under, args)
			}

			fmt.Printf("| %s | %s | ", name, client.name)
			if _, _, err := testproc.Run(ctx, testproc.Command{Args: args, Stdout: os.Stdout}); err != nil {
				return err
			}
		}
	}

	for _, args := range [][]string{{"true"}, slices.Concat(under, []string{"true"})} {
		var times []time.Duration
		for range 21 {
			usage, _, err := testproc.Run(ctx, testproc.Command{Args: args})
			if err != nil {
				return err
			}
			times = append(times, usage.Wall)
		}
		fmt.Printf("\n%v takes %.3f s from start to end (median).\n", args, harness.Median(times).Seconds())
	}
	return nil
}

// serve starts an origin with a generated genome, and returns its URL.
func serve(ctx context.Context, group *testproc.Group, dir string) (string, error) {
	gff, fasta := filepath.Join(dir, "genes.gff3"), filepath.Join(dir, "genome.fa")
	if err := generated.Write(ctx, gff, fasta, 200); err != nil {
		return "", err
	}

	db := filepath.Join(dir, "genome.sqlite")
	err := testproc.Do(ctx, *program, "load", "--annotation", gff, "--fasta", fasta, "--species", "homo_sapiens",
		"--assembly", "GRCh38", "--release", "116", "--db", db)
	if err != nil {
		return "", err
	}

	var address string
	if err := testproc.FreeAddrs(&address); err != nil {
		return "", err
	}

	url := "http://" + address
	command := testproc.Command{Args: []string{*program, "serve", "--db", db, "--listen", address}}
	_, err = group.Start(ctx, command, testproc.Answers(url+lookup))
	return url, err
}

// send prints the cost of one request. Under "origin run", the parent process is the proxy. Otherwise it is idle.
func send(context.Context) error {
	client := http.Client{Transport: &http.Transport{Proxy: http.ProxyFromEnvironment, DisableKeepAlives: !*reuse,
		DialContext: dial}}

	parentBefore, _ := testproc.CPU(os.Getppid()) // the second reading reports a failure
	ownBefore, _ := testproc.CPU(os.Getpid())
	start := time.Now()

	for range *requests {
		response, err := lookUp(&client)
		if err != nil {
			return err
		}

		_, err = io.Copy(io.Discard, response.Body)
		response.Body.Close()
		if err != nil {
			return err
		}
		if response.StatusCode != http.StatusOK {
			return fmt.Errorf("%s: %s", *ask, response.Status)
		}
	}

	own, _ := testproc.CPU(os.Getpid())
	parent, err := testproc.CPU(os.Getppid())

	each := func(total time.Duration) float64 { return 1000 * total.Seconds() / float64(*requests) }
	fmt.Printf("%.3f | %.3f | %.3f |\n", each(parent-parentBefore), each(own-ownBefore), each(time.Since(start)))
	return err
}

func dial(ctx context.Context, network, address string) (net.Conn, error) {
	c, err := new(net.Dialer).DialContext(ctx, network, address)
	if err != nil {
		return nil, err
	}
	return c, c.(*net.TCPConn).SetNoDelay(!*nagle)
}

func lookUp(client *http.Client) (*http.Response, error) {
	if !*post {
		return client.Get(*ask + lookup)
	}

	// net/http sends the header first if it does not know the body's type.
	body := struct{ io.Reader }{strings.NewReader(`{"ids": ["ENSG00000000001"]}`)}
	return client.Post(*ask+"/lookup/id", "application/json", body)
}
