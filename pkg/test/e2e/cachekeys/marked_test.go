package cachekeys

import (
	"bytes"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"

	"mirrornet/pkg/origin"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/test/sim/rig"
)

const (
	datasetField = "Mirror-Dataset"
	originField  = "X-Test-Origin" // names the dataset whose origin sent a response
)

// assemblyPrefix occurs in the results of all batch endpoints, whose elements keep no header.
var assemblyPrefix = []byte("GRCh")

// A markedDataset is the oracle's data, with a mark in every response.
type markedDataset struct {
	name     region.DatasetName
	hostname string // empty for the default dataset
	mark     []byte // replaces assemblyPrefix, and has its length
	counts   datasetCounts
}

// field returns the value of datasetField in the dataset's responses.
func (d *markedDataset) field() string {
	if d.name == region.DefaultDataset {
		return ""
	}
	return string(d.name)
}

// addDatasets gives the network three datasets. Their origins have the same catalogue, release, fingerprints and
// ETags, so none of these can hide a shared key.
func addDatasets(n *rig.Network, h *origin.Handler) []*markedDataset {
	datasets := []*markedDataset{
		{name: region.DefaultDataset, mark: []byte("GRC#")},
		{name: "old", hostname: "old.rest.test", mark: []byte("GRC@")},
		{name: "older", hostname: "archive.test", mark: []byte("GRC~")}, // its name begins with the other's
	}

	n.Publish(h.Catalogue())
	n.Configure(rig.Origins(string(region.DefaultDataset)))

	for i, d := range datasets {
		server := n.Origin(string(d.name), d.marking(h, datasets[(i+1)%len(datasets)].name))
		if d.hostname != "" {
			addDataset(n, d.name, d.hostname, server)
		}
	}
	return datasets
}

// marking returns the dataset's origin. It claims to be that of another dataset, which an edge must not believe.
func (d *markedDataset) marking(h http.Handler, claimed region.DatasetName) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		r.Header.Del("Accept-Encoding")
		plain := httptest.NewRecorder()
		h.ServeHTTP(plain, r)

		maps.Copy(w.Header(), plain.Header())
		w.Header().Set(originField, string(d.name))
		w.Header().Set(datasetField, string(claimed))

		w.WriteHeader(plain.Code)
		w.Write(bytes.ReplaceAll(plain.Body.Bytes(), assemblyPrefix, d.mark))
	}
}

// suitsFastPath reports whether a may take the fast path, and reaches a handler unchanged over a connection.
func (a rawRequest) suitsFastPath() bool {
	reads := a.method == http.MethodGet || a.method == http.MethodHead
	padded := slices.ContainsFunc(a.fields, func(f field) bool { return f.value != strings.TrimSpace(f.value) })

	return reads && a.body == "" && a.proto == "" && !padded
}

// sendTo returns an edge's response. A request that suits the fast path goes over the connection.
func (a rawRequest) sendTo(e *rig.Edge, conn *rig.FastPathConn) *rig.Response {
	r, _ := a.request()
	if !a.suitsFastPath() {
		return e.Send(r)
	}

	lines := []string{"Host: " + r.Host}
	for _, f := range a.fields {
		lines = append(lines, f.name+": "+f.value)
	}
	return conn.Do(a.method, a.target(), lines...)
}
