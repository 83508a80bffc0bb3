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
	"mirrornet/pkg/internal/testkit/testproc"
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
func (r *rig) start(ctx context.Context, edgeFlags []string) (err error) {
	r.small, r.large = records(1000), records(*size)
	r.folder, err = os.MkdirTemp("", "bench-isolation-*")
	if err != nil {
		return err
	}

	pem := filepath.Join(r.folder, "server.pem")
	if err := r.startOrigin(pem); err != nil {
		return err
	}

	var plain, secure, admin string
	if err := testproc.FreeAddrs(&plain, &secure, &admin); err != nil {
		return err
	}
	r.url, r.admin = "https://"+secure, "http://"+admin

	args := append([]string{*program, "serve", "--origins", r.origin.URL, "--catalogue", "none",
		"--listen-http", plain, "--listen-https-listen", secure, "--admin-listen", admin,
		"--listen-https-cert-file", pem, "--listen-https-key-file", pem, "--advertise-ca-file", pem,
		"--cache-memory", fmt.Sprintf("%dMiB", *memory)}, edgeFlags...)

	r.edge, err = testproc.Start(ctx, testproc.Command{Args: args, Log: filepath.Join(r.folder, "edge.log")})
	if err != nil {
		return err
	}
	return r.edge.Await(ctx, testproc.Answers(r.admin+"/readyz"))
}

func (r *rig) close() {
	if r.edge != nil {
		r.edge.Kill()
	}
	if r.origin != nil {
		r.origin.Close()
	}
	os.RemoveAll(r.folder)
}

func (r *rig) startOrigin(pem string) error {
	if err := selfsigned.Write(pem); err != nil {
		return err
	}

	cert, err := tls.LoadX509KeyPair(pem, pem)
	if err != nil {
		return err
	}
	r.roots, err = selfsigned.Roots(pem)
	if err != nil {
		return err
	}

	r.origin = httptest.NewUnstartedServer(r.originHandler())
	r.origin.Config.ErrorLog = log.New(io.Discard, "", 0)
	if *originTLS {
		r.origin.EnableHTTP2, r.origin.TLS = true, &tls.Config{Certificates: []tls.Certificate{cert}}
		r.origin.StartTLS()
	} else {
		r.origin.Start()
	}
	return nil
}

// originHandler serves a large response below /large/, and a small one elsewhere.
func (r *rig) originHandler() http.HandlerFunc {
	busy := make(chan struct{}, *workers)

	return func(w http.ResponseWriter, req *http.Request) {
		w.Header().Set("Cache-Control", "max-age=3600")
		w.Header().Set("Content-Type", "application/json")
		if strings.HasPrefix(req.URL.Path, "/large/") {
			w.Header().Set("Content-Length", strconv.Itoa(len(r.large)))
			w.Write(r.large)
			return
		}

		if *workers > 0 {
			busy <- struct{}{}
			defer func() { <-busy }()
		}
		harness.Pause(req.Context(), *delay)
		w.Write(r.small)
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

func (r *rig) askAdmin(path string) ([]byte, error) {
	client := http.Client{Timeout: requestTimeout}
	resp, err := client.Get(r.admin + path)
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
func (r *rig) spilled() int64 {
	metrics, _ := r.askAdmin("/metrics")
	found := spillLine.FindSubmatch(metrics)
	if found == nil {
		return 0
	}

	n, _ := strconv.ParseFloat(string(found[1]), 64)
	return int64(n)
}
