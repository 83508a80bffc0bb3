package main

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"log"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"

	"mirrornet/pkg/bench/internal/harness"
	"mirrornet/pkg/bench/selfsigned"
	"mirrornet/pkg/internal/testproc"
)

// rig is an edge process in front of an origin in this process.
type rig struct {
	version      string
	small, large []byte // the origin's responses
	roots        *x509.CertPool
	url, admin   string

	folder string
	origin *httptest.Server
	edge   *testproc.Process
}

// start starts the origin and the edge. The caller must call close, even after an error.
func (g *rig) start(ctx context.Context, edgeFlags []string) (err error) {
	g.small, g.large = records(1000), records(*size)
	g.folder, err = os.MkdirTemp("", "bench-isolation-*")
	if err != nil {
		return err
	}

	pem := filepath.Join(g.folder, "server.pem")
	if err := g.startOrigin(pem); err != nil {
		return err
	}

	var plain, secure, admin string
	if err := testproc.FreeAddrs(&plain, &secure, &admin); err != nil {
		return err
	}
	g.url, g.admin = "https://"+secure, "http://"+admin

	args := append([]string{*program, "serve", "--origins", g.origin.URL, "--catalogue", "none",
		"--listen-http", plain, "--listen-https-listen", secure, "--admin-listen", admin,
		"--listen-https-cert-file", pem, "--listen-https-key-file", pem, "--advertise-ca-file", pem,
		"--cache-memory", fmt.Sprintf("%dMiB", *memory)}, edgeFlags...)

	g.edge, err = testproc.Start(ctx, testproc.Command{Args: args, Log: filepath.Join(g.folder, "edge.log")})
	if err != nil {
		return err
	}
	return g.edge.Await(ctx, testproc.Answers(g.admin+"/readyz"))
}

func (g *rig) close() {
	if g.edge != nil {
		g.edge.Kill()
	}
	if g.origin != nil {
		g.origin.Close()
	}
	os.RemoveAll(g.folder)
}

func (g *rig) startOrigin(pem string) error {
	if err := selfsigned.Write(pem); err != nil {
		return err
	}

	cert, err := tls.LoadX509KeyPair(pem, pem)
	if err != nil {
		return err
	}
	g.roots, err = selfsigned.Roots(pem)
	if err != nil {
		return err
	}

	g.origin = httptest.NewUnstartedServer(g.originHandler())
	g.origin.Config.ErrorLog = log.New(io.Discard, "", 0)
	if *originTLS {
		g.origin.EnableHTTP2, g.origin.TLS = true, &tls.Config{Certificates: []tls.Certificate{cert}}
		g.origin.StartTLS()
	} else {
		g.origin.Start()
	}
	return nil
}

// originHandler serves a large response below /large/, and a small one elsewhere.
func (g *rig) originHandler() http.HandlerFunc {
	busy := make(chan struct{}, *workers)

	return func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Cache-Control", "max-age=3600")
		w.Header().Set("Content-Type", "application/json")
		if strings.HasPrefix(r.URL.Path, "/large/") {
			w.Header().Set("Content-Length", strconv.Itoa(len(g.large)))
			w.Write(g.large)
			return
		}

		if *workers > 0 {
			busy <- struct{}{}
			defer func() { <-busy }()
		}
		harness.Pause(r.Context(), *delay)
		w.Write(g.small)
	}
}

// records returns n bytes that compress like the API's responses.
func records(n int) []byte {
	var text bytes.Buffer
	for random := rand.New(rand.NewPCG(1, 2)); text.Len() < n; {
		start := random.IntN(200_000_000)
		fmt.Fprintf(&text, `{"id":"ENSE%011d","feature_type":"exon","assembly_name":"GRCh38","seq_region_name":"7",`+
			`"source":"ensembl_havana","strand":1,"start":%d,"end":%d},`, random.IntN(4_000_000), start, start+150)
	}
	return text.Bytes()[:n]
}

func (g *rig) askAdmin(path string) ([]byte, error) {
	client := http.Client{Timeout: requestTimeout}
	resp, err := client.Get(g.admin + path)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()

	if resp.StatusCode != http.StatusOK {
		return nil, errors.New(resp.Status)
	}
	return io.ReadAll(resp.Body)
}

var spillLine = regexp.MustCompile(`(?m)^mirrornet_spill_bytes\S* (\S+)`)

// spilled returns the bytes that the edge keeps on disk for slow clients, or 0 if it does not tell.
func (g *rig) spilled() int64 {
	metrics, _ := g.askAdmin("/metrics")
	found := spillLine.FindSubmatch(metrics)
	if found == nil {
		return 0
	}

	n, _ := strconv.ParseFloat(string(found[1]), 64)
	return int64(n)
}
