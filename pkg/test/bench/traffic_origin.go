//go:build linux

package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"mirrornet/pkg/test/kit/testproc"
)

// genomes are the folders of -genomes that the origin serves.
var genomes = []struct{ folder, annotation, species, assembly string }{
	{"yeast", "ensembl115.gtf.gz", "saccharomyces_cerevisiae", "R64-1-1"},
	{"human-chr22", "ensembl111.gtf.gz", "homo_sapiens", "GRCh38"},
}

// realOrigin is the origin program, which answers the rows of real traffic.
type realOrigin struct {
	addr    string
	aged    *http.Server // a proxy of addr whose responses are stale
	process *testproc.Process
	data    string // describes what it serves
	corpus  *corpus
}

// startRealOrigin starts the origin on the load core, and moves this process there too: it is the client.
func (r *rig) startRealOrigin(ctx context.Context) error {
	o := &realOrigin{data: "yeast and human chromosome 22"}
	r.real = o

	args := []string{r.o.origin, "serve"}
	if _, err := os.Stat(r.o.genomes); err != nil {
		o.data = "the made-up sample genome, because there is no folder " + r.o.genomes
		args = append(args, "--sample")
	} else {
		folder, err := r.loadGenomes(ctx)
		if err != nil {
			return err
		}
		args = append(args, "--db", folder)
	}

	var err error
	o.process, o.addr, err = r.serve(ctx, r.o.loadCore, r.dir, args...)
	if err != nil {
		return fmt.Errorf("-origin: %w", err)
	}
	if err := o.startAged(); err != nil {
		return err
	}

	transcripts, err := readTranscripts(o.addr)
	if err != nil {
		return err
	}
	o.corpus = newCorpus(transcripts)

	return testproc.Pin(ctx, os.Getpid(), r.o.loadCore)
}

// loadGenomes returns a data folder with the genomes. It lies beside the origin program, and later runs reuse it.
func (r *rig) loadGenomes(ctx context.Context) (string, error) {
	folder := filepath.Join(filepath.Dir(r.o.origin), "bench-data")
	if _, err := os.Stat(folder); err == nil {
		return folder, nil
	}

	partial, err := os.MkdirTemp(filepath.Dir(folder), "bench-data")
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(partial)

	for _, g := range genomes {
		from := filepath.Join(r.o.genomes, g.folder)
		err := testproc.Do(ctx, r.o.origin, "load", "--db", partial, "--release", "115",
			"--annotation", filepath.Join(from, g.annotation), "--fasta", filepath.Join(from, "genome.fa.gz"),
			"--species", g.species, "--assembly", g.assembly)
		if err != nil {
			return "", fmt.Errorf("-genomes: %w", err)
		}
	}
	return folder, os.Rename(partial, folder)
}

// readTranscripts lists the transcripts of all species of an origin.
func readTranscripts(addr string) (list []transcript, err error) {
	c, err := dial(addr)
	if err != nil {
		return nil, err
	}
	defer c.conn.Close()

	read := func(target string) ([]byte, error) {
		resp, body, err := c.get(target, "")
		if err == nil && resp.StatusCode != http.StatusOK {
			err = fmt.Errorf("GET %s: %s: %s", target, resp.Status, body)
		}
		return body, err
	}

	var info struct {
		Species []struct {
			Name    string
			Aliases []string
		}
	}
	body, err := read("/info/species?content-type=application/json")
	if err := errors.Join(err, json.Unmarshal(body, &info)); err != nil {
		return nil, err
	}

	for _, species := range info.Species {
		table, err := read("/table/" + species.Name +
			"/transcripts?raw=1&columns=transcript_id,gene_id,protein_id,chromosome,start,end")
		if err != nil {
			return nil, err
		}

		alias := species.Name
		if len(species.Aliases) > 0 {
			alias = url.PathEscape(species.Aliases[0])
		}

		for _, line := range strings.Split(strings.TrimSpace(string(table)), "\n")[1:] {
			t := transcript{species: species.Name, alias: alias}
			f := strings.SplitN(line, "\t", 4)
			if _, err := fmt.Sscan(f[len(f)-1], &t.chromosome, &t.start, &t.end); err != nil {
				return nil, fmt.Errorf("the table of %s has the row %q: %w", species.Name, line, err)
			}

			t.id = f[0]
			t.gene = f[1]
			t.protein = f[2]
			list = append(list, t)
		}
	}
	return list, nil
}

// Responses of the aged proxy have just expired. Their validation is slow, so nearly all requests arrive during one.
const (
	lifetime        = 86400 // seconds, as the origin's Cache-Control says
	validationDelay = 500 * time.Millisecond
)

func (o *realOrigin) startAged() error {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}

	proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: o.addr})
	proxy.ErrorHandler = func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(http.StatusBadGateway) }

	age := func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("If-None-Match") != "" {
			time.Sleep(validationDelay)
		}
		w.Header().Set("Age", strconv.Itoa(lifetime+60))
		proxy.ServeHTTP(w, r)
	}

	routes := http.NewServeMux()
	routes.Handle("/", proxy) // the catalogue and the probes
	for _, prefix := range []string{"/lookup/", "/sequence/", "/overlap/", "/vep/"} {
		routes.HandleFunc(prefix, age)
	}

	o.aged = &http.Server{Addr: l.Addr().String(), Handler: routes}
	go o.aged.Serve(l)
	return nil
}

// originOf returns the address of the origin that a row's servers ask.
func (r *rig) originOf(row row) string {
	switch {
	case row.setup.Stale:
		return r.real.aged.Addr
	case row.setup.Real:
		return r.real.addr
	}
	return r.origin
}

// learn asks the origin for the answers that calls lack.
func (o *realOrigin) learn(ctx context.Context, calls []*call) error {
	c, err := dial(o.addr)
	if err != nil {
		return err
	}
	defer c.conn.Close()

	for _, call := range calls {
		if call.want != nil {
			continue
		}

		got, err := c.ask(call)
		if err := errors.Join(err, context.Cause(ctx)); err != nil {
			return err
		}

		call.sent, call.gzipped = got.body, got.gzipped()
		if call.want, err = got.decoded(); err != nil {
			return err
		}
	}
	return nil
}
