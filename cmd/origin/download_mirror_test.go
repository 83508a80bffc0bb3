package main

import (
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
)

// downloadsComeFromTheMirror has an edge without an API. The user's proxy stands for Ensembl, and refuses all.
func downloadsComeFromTheMirror(d *downloadRig) {
	var direct atomic.Int64
	ensembl := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		direct.Add(1)
		w.WriteHeader(http.StatusForbidden)
	}))
	defer ensembl.Close()

	edge := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasSuffix(r.URL.Path, ".json") {
			io.WriteString(w, `{"regions": [], "sites": [{"name": "default", "origin_urls": ["https://ftp.ensembl.org"]}]}`)
			return
		}
		w.Header().Set("Cache-Status", "edge; hit")
		d.site.Config.Handler.ServeHTTP(w, r)
	}))
	defer edge.Close()

	d.env = append(d.env, "all_proxy="+ensembl.URL)
	d.from = ""
	j := d.start("--server", edge.URL)
	j.ask(askMouse, mouseGene)
	j.ask("GET http://ftp.ensembl.org/pub/", "release-115")
	j.end(0, "1 request for ftp.ensembl.org answered")

	list, _ := os.ReadFile(filepath.Join(d.cache, ".species", "115.json"))
	wantParts(d.T, "the stored list", string(list), "https://ftp.ensembl.org/pub/")

	j = d.start()
	j.ask(askMouse, mouseGene)
	j.end(0)
	if n := direct.Load(); n > 0 {
		d.Errorf("Ensembl got %d requests, want none", n)
	}

	d.from = "http://ftp.ensembl.org/pub/"
	j = d.start("--server", edge.URL)
	j.ask(askHuman, "403")
	j.end(0)
	d.wantFetched("homo_sapiens_core", 0)
}
