package region

import (
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
)

// datasetMap returns a Map of one region, with more lines in network.yaml.
func datasetMap(t *testing.T, canonical, more string) *Map {
	t.Helper()

	network, err := ParseNetwork("network.yaml", fmt.Appendf(nil, "canonical: [%s]\nhome: africa\n%s", canonical, more))
	if err != nil {
		t.Fatal(err)
	}
	home, err := ParseRegion("africa", "africa.yaml", []byte(africa))
	if err != nil {
		t.Fatal(err)
	}

	m, err := NewMap(network, home)
	if err != nil {
		t.Fatal(err)
	}
	return m
}

const twoDatasets = `datasets:
  grch37: {hostnames: [grch37.example.org, hg19.example.org], origins: [http://10.0.0.7]}
  e115: {origins: [http://10.0.0.8]}
`

func TestDatasetHostnames(t *testing.T) {
	m := datasetMap(t, "https://rest.example.org", twoDatasets)

	for hostname, want := range map[string]DatasetName{
		"grch37.example.org":   "grch37",
		"HG19.Example.org.":    "grch37",
		"rest.example.org":     "",
		"africa.ensembl.org":   "",
		"e115.example.org":     "",
		"x.grch37.example.org": "",
	} {
		got, found := m.DatasetByHost(hostname)
		if got != want || found != (want != "") {
			t.Errorf("DatasetByHost(%q) = %q, %t; want %q", hostname, got, found, want)
		}
	}

	if kind, _ := m.ByHost("grch37.example.org"); kind != Canonical {
		t.Errorf("a dataset's hostname is %s", kind)
	}
}

func TestDatasetURLs(t *testing.T) {
	m := datasetMap(t, "http://rest.example.org:8081, https://www.example.org", twoDatasets)

	for name, want := range map[DatasetName]string{
		DefaultDataset: "http://rest.example.org:8081",
		"grch37":       "http://grch37.example.org:8081",
		"e115":         "http://rest.example.org:8081/datasets/e115",
	} {
		if got := m.DatasetURL(name); got != want {
			t.Errorf("DatasetURL(%s) = %s, want %s", name, got, want)
		}
	}

	want := []string{"http://rest.example.org:8081", "https://www.example.org", "http://grch37.example.org:8081",
		"http://hg19.example.org:8081"}
	if got := m.SharedURLs(); !slices.Equal(got, want) {
		t.Errorf("SharedURLs() = %q, want %q", got, want)
	}
}

// The revision depends on what the datasets are, and not on how they are written.
func TestDatasetsInRevision(t *testing.T) {
	revision := func(more string) string { return datasetMap(t, "https://rest.example.org", more).Revision() }

	seen := map[string]string{}
	for _, spellings := range [][]string{
		{"", "datasets:", "datasets: {}"},
		{"datasets: {a: {origins: [http://a]}}", "datasets: {a: {title: a, hostnames: [], origins: [{url: 'http://a/'}]}}"},
		{"datasets: {a: {origins: [http://a/v1]}}", "datasets: {a: {origins: ['http://a#path_prefix=/v1/']}}"},
		{"datasets: {a: {origins: [http://a, http://b]}}"},
		{"datasets: {a: {origins: [http://b, http://a]}}"},
		{"datasets: {a: {origins: [http://a], hostnames: [a.example.org]}}"},
		{"datasets: {a: {origins: [http://a]}, b: {origins: [http://b]}}",
			"datasets: {b: {origins: [http://b]}, a: {origins: [http://a]}}"},
	} {
		want := revision(spellings[0])
		if other, taken := seen[want]; taken {
			t.Errorf("%q has the revision of %q", spellings[0], other)
		}
		seen[want] = spellings[0]

		for _, text := range spellings[1:] {
			if revision(text) != want {
				t.Errorf("%q has another revision than %q", text, spellings[0])
			}
		}
	}
}

func TestDatasetLimits(t *testing.T) {
	for _, tt := range []struct {
		section, item string
		limit         int
	}{
		{"{%s}", "d%d: {origins: [http://a]}", MaxDatasets},
		{"{a: {origins: [%s]}}", "http://h%d", maxOrigins},
		{"{a: {origins: [http://a], hostnames: [%s]}}", "h%d.example.org", maxHostnames},
	} {
		parse := func(count int) error {
			var items []string
			for i := range count {
				items = append(items, fmt.Sprintf(tt.item, i))
			}

			text := "canonical: [http://a]\nhome: a\ndatasets: " + fmt.Sprintf(tt.section, strings.Join(items, ", "))
			_, err := ParseNetwork("network.yaml", []byte(text))
			return err
		}

		if err := parse(tt.limit); err != nil {
			t.Errorf("%s at its limit: %v", tt.section, err)
		}
		if err := parse(tt.limit + 1); !strings.Contains(fmt.Sprint(err), fmt.Sprint("at most ", tt.limit)) {
			t.Errorf("%s above its limit: %v", tt.section, err)
		}
	}
}

// An announcement cannot take a dataset's hostname, and an accepted one leaves the datasets as they are.
func TestAnnouncementBesideDatasets(t *testing.T) {
	m := datasetMap(t, "https://rest.example.org", "announced: {urls: ['https://*.example.org']}\n"+twoDatasets)

	const location = "\nlocation: {lat: 1, lon: 103}"
	over, outcomes := Overlay(m, []Announcement{
		{Node: "asia-1", Region: "asia", Text: "url: https://asia.example.org" + location},
		{Node: "hg19-1", Region: "hg19", Text: "url: https://hg19.example.org" + location},
	})

	refusal := []string{"hostname hg19.example.org is already used by dataset grch37"}
	if outcomes[0].Use != InForce || outcomes[1].Use != Refused || !slices.Equal(outcomes[1].Notes, refusal) {
		t.Errorf("outcomes: %+v", outcomes)
	}
	if name, _ := over.DatasetByHost("hg19.example.org"); name != "grch37" {
		t.Errorf("the hostname now belongs to %q", name)
	}
}

// NewMap reads a Network from its canonical text, so that text must restore each valid file.
func FuzzParseNetwork(f *testing.F) {
	files, _ := filepath.Glob("testdata/network*.yaml")
	for _, file := range files {
		data, err := os.ReadFile(file)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(data)
	}

	f.Fuzz(func(t *testing.T, data []byte) {
		first, err := ParseNetwork("network.yaml", data)
		if err != nil {
			return
		}

		second, err := ParseNetwork("network.yaml", []byte(first.Text()))
		if err != nil || !reflect.DeepEqual(first.Datasets, second.Datasets) {
			t.Errorf("%v\n%s\n%s", err, first.Text(), second.Text())
		}
	})
}

func FuzzParseOrigin(f *testing.F) {
	f.Add("https://[::1]:8443/rest/#host=a.example.org:81#health_path=/ok?deep=1#timeout=1.5s")
	f.Add("HTTP://a#path_prefix=/a%2Fb/ü//")

	f.Fuzz(func(t *testing.T, text string) {
		first, err := ParseOrigin(text)
		if err != nil {
			return
		}

		second, err := ParseOrigin(first.String())
		if err != nil || !reflect.DeepEqual(first, second) {
			t.Errorf("%q reads as %#v, and its text as %#v, %v", text, first.URL, second.URL, err)
		}
	})
}
