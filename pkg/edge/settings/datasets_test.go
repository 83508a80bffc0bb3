package settings

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/util/geo"
)

// readWith reads the minimal settings with more lines.
func readWith(t *testing.T, more string) Config {
	t.Helper()

	text, err := os.ReadFile(minimal)
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "edge.yaml")
	if err := os.WriteFile(file, append(text, "\n"+more...), 0o644); err != nil {
		t.Fatal(err)
	}

	c, err := Read(file, noEnv, nil)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// mapWith returns a network of the region asia with the given datasets.
func mapWith(t *testing.T, datasets string) *region.Map {
	t.Helper()

	text := "canonical: [https://rest.example.org]\nhome: asia\ndatasets: " + datasets
	network, err := region.ParseNetwork("network.yaml", []byte(text))
	if err != nil {
		t.Fatal(err)
	}

	at, _ := geo.At(1.35, 103.82)
	m, err := region.NewMap(network, region.Region{Name: "asia", URL: "https://asia.example.org", Location: at})
	if err != nil {
		t.Fatal(err)
	}
	return m
}

func TestDatasetOriginsInFileAndVariable(t *testing.T) {
	const want = "map[e115:[http://c] grch37:[http://b http://a/v1#host=a.test#timeout=5s]]"

	inFile := readWith(t, `datasets:
  grch37: {origins: [http://b, {url: "http://a", host: a.test, path_prefix: /v1, timeout: 5s}]}
  e115: {origins: [http://c]}`)
	if got := fmt.Sprint(inFile.DatasetOrigins); got != want {
		t.Errorf("from the file: %s", got)
	}

	variable := "grch37=http://b, e115=http://c, grch37=http://a/v1#host=a.test#timeout=5s"
	inVariable, err := Read(minimal, fromMap(map[string]string{"EDGE_DATASETS": variable}), nil)
	if got := fmt.Sprint(inVariable.DatasetOrigins); err != nil || got != want {
		t.Errorf("from the variable: %s, %v", got, err)
	}

	for text, want := range map[string]string{
		"http://a#host=b": `EDGE_DATASETS: "http://a#host=b" names no dataset`,
		"grch37=a":        `EDGE_DATASETS: "a" is not a base URL`,
	} {
		_, err := Read(minimal, fromMap(map[string]string{"EDGE_DATASETS": text}), nil)
		if !strings.HasPrefix(fmt.Sprint(err), want) {
			t.Errorf("%s: %v; want %s", text, err, want)
		}
	}
}

func TestDatasetsNeedRegionFiles(t *testing.T) {
	_, err := Read("", noEnv, map[string]string{"origins": "http://a", "datasets": "grch37=http://b"})
	if !strings.HasPrefix(fmt.Sprint(err), "datasets: needs region files") {
		t.Error(err)
	}
}

func TestDatasetWarnings(t *testing.T) {
	standard := readWith(t, "").Origins[0].String()

	for _, tt := range []struct{ name, declared, own, want string }{
		{"none", "{a: {origins: [http://a]}}", "{a: {origins: [http://a, http://replica]}}", ""},
		{"virtual hosts", "{a: {origins: ['http://x#host=a']}, b: {origins: ['http://x#host=b']}}", "", ""},
		{"undeclared", "{}", "{a: {origins: [http://a]}}", "datasets.a: network.yaml declares no such dataset"},
		{"long timeout", "{a: {origins: ['http://a#timeout=45s']}}", "",
			"network.yaml: datasets.a.origins: timeout 45s exceeds timeouts.answer"},
		{"replaced origin", "{a: {origins: ['http://a#timeout=45s']}}", "{a: {origins: [http://a]}}", ""},
		{"origin of the default", "{a: {origins: [" + standard + "]}}", "", "is also an origin of dataset default"},
		{"origin of another", "{a: {origins: [http://a]}, b: {origins: [http://b]}}", "{b: {origins: [http://a]}}",
			"datasets.b.origins: http://a is also an origin of dataset a"},
		{"Ensembl's server", "{a: {origins: [https://grch37.rest.ensembl.org]}}", "",
			`run "origin serve --upstream https://grch37.rest.ensembl.org`},
	} {
		got := readWith(t, "datasets: "+tt.own).Warnings(mapWith(t, tt.declared), nil, time.Time{})

		expected := len(got) == 1 && tt.want != "" && strings.Contains(got[0], tt.want)
		if !expected && (tt.want != "" || len(got) > 0) {
			t.Errorf("%s: %q; want %q", tt.name, got, tt.want)
		}
	}
}

// A dataset's hostname gets a certificate. It needs its own delegation only outside the canonical zones.
func TestDatasetHostnames(t *testing.T) {
	m := mapWith(t, "{a: {hostnames: [a.rest.example.org, a.example.com, a.localhost], origins: [http://a]}}")

	want := []string{"asia.example.org", "rest.example.org", "a.rest.example.org", "a.example.com"}
	if got := (Config{Region: "asia"}).CertificateNames(m); !slices.Equal(got, want) {
		t.Errorf("certificates for %q, want %q", got, want)
	}

	want = []string{"rest.example.org", "asia.example.org", "a.example.com"}
	if got := apexes(m, []string{"asia.example.org"}); !slices.Equal(got, want) {
		t.Errorf("delegations of %q, want %q", got, want)
	}
}
