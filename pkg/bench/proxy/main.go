// Command proxy measures what "origin run" adds to a short request and to a command's start ("make bench-run").
// The command under "origin run" is this program itself, with -ask.
package main

import (
	"context"
	"flag"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"time"

	"mirrornet/pkg/bench/internal/generated"
	"mirrornet/pkg/bench/internal/harness"
	"mirrornet/pkg/internal/testkit/testproc"
)

const lookup = "/lookup/id/ENSG00000000001?content-type=application/json"

var (
	program  = flag.String("origin", "bin/origin", "path of the origin binary")
	requests = flag.Int("requests", 3000, "requests of each row")
	ask      = flag.String("ask", "", "only send the requests to this URL, and print one row's cells")
	reuse    = flag.Bool("reuse", true, "with -ask, keep the connection open")
)

func main() {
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

	fmt.Println("| a lookup | connection kept | ms of CPU in run | in the client | ms waited |\n|---|---|---|---|---|")
	for _, reuse := range []bool{true, false} {
		for _, base := range []string{server, "http://rest.ensembl.org", "https://rest.ensembl.org"} {
			name := "direct"
			args := []string{os.Args[0], "-ask", base + lookup, fmt.Sprint("-reuse=", reuse),
				fmt.Sprint("-requests=", *requests)}
			if base != server {
				name, args = base+" under run", slices.Concat(under, args)
			}

			fmt.Printf("| %s | %t | ", name, reuse)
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
	client := http.Client{Transport: &http.Transport{Proxy: http.ProxyFromEnvironment, DisableKeepAlives: !*reuse}}

	parentBefore, _ := testproc.CPU(os.Getppid()) // the second reading reports a failure
	ownBefore, _ := testproc.CPU(os.Getpid())
	start := time.Now()

	for range *requests {
		response, err := client.Get(*ask)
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
