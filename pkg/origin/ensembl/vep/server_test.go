package vep_test

import (
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/vep"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/kit/fixture"
	"mirrornet/pkg/test/sim/simnet"
)

// sampleOrigin returns an origin of the sample genome. It has no examples, because an origin tries each as it starts.
func sampleOrigin(t *testing.T) http.Handler {
	module := vep.Module()
	module.Endpoints = slices.Clone(module.Endpoints)

	for i := range module.Endpoints {
		e := &module.Endpoints[i]
		e.Spec.Examples, e.Spec.Canaries, e.Elsewhere = nil, nil, nil
	}

	h, err := origin.New(origin.Config{Modules: []ensembl.Module{module}, Genome: fixture.OpenSample(t)})
	if err != nil {
		t.Fatal(err)
	}
	return h
}

// testServer is an origin on a network in memory. Its tests run in simulated time, because a stream that has waited for
// some seconds can no longer report an error by its status.
type testServer struct {
	*simnet.Server
	client *http.Client
}

func newServer(t *testing.T, h http.Handler) *testServer {
	network := simnet.New(t)
	transport := &http.Transport{DialContext: network.Host("client").Dial}
	return &testServer{network.Host("origin").Serve(h), &http.Client{Transport: transport}}
}

func fileServer(t *testing.T) *testServer { return newServer(t, sampleOrigin(t)) }

// post sends a POST and returns the response.
func post(t *testing.T, server *testServer, path, accept, body string) (status int, response string) {
	t.Helper()
	r, err := http.NewRequest(http.MethodPost, server.URL+path, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	r.Header.Set("Accept", accept)
	r.Header.Set("Content-Type",
		map[bool]string{true: apispec.JSON, false: "application/x-www-form-urlencoded"}[accept == apispec.JSON])
	resp, err := server.client.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	b, err := io.ReadAll(resp.Body)
	if err != nil {
		t.Fatalf("%s: %v after %q", path, err, b)
	}
	return resp.StatusCode, string(b)
}
