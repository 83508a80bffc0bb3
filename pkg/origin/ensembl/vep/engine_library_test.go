package vep_test

import (
	"encoding/json"
	"fmt"
	"net/url"
	"strings"
	"testing"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/genome/reader/annotation/database"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/feature"
	"mirrornet/pkg/genome/reader/vepcache"
	"mirrornet/pkg/test/kit/goldentest"
	"mirrornet/pkg/test/kit/sharedtest"
)

// library loads the transcripts of the recorded responses and the bases around them.
type library struct {
	t         *testing.T
	caches    []*vepcache.Cache
	finder    feature.Finder
	databases database.Cache
	found     map[string]*effect.Prepared
	bases     map[string]effect.Stretch
}

func newLibrary(t *testing.T) *library {
	l := &library{t: t, found: map[string]*effect.Prepared{}, bases: map[string]effect.Stretch{}}
	l.finder = feature.Finder{Genome: goldentest.Genome(t)}
	for _, species := range []string{"homo_sapiens", "homo_sapiens_refseq"} {
		folder := sharedtest.Path(t, "ensembl/test-genome-DBs/testdata/vep/"+species+"/86_GRCh37")
		c, err := vepcache.Open(folder, vepcache.Options{Skipped: func(err error) { t.Error(err) }})
		if err != nil {
			t.Fatal(err)
		}
		l.caches = append(l.caches, c)
	}
	return l
}

// find returns the transcript id of a response element, and the bases around the variant.
func (l *library) find(path string, e element, id string) (*effect.Prepared, effect.Bases) {
	species := strings.Split(path, "/")[2]
	if species == "human" {
		species = "homo_sapiens"
	}
	chromosome := strings.TrimPrefix(e.Sequence, "chr")
	name := species + " " + id
	if l.found[name] == nil {
		if species == "homo_sapiens" {
			l.readCaches(chromosome, e)
		} else {
			l.found[name] = l.readDatabase(species, id)
		}
	}
	// Load the variant's megabase with a margin.
	const size, margin = 1_000_000, 2000
	start := e.Start/size*size + 1 - margin
	key := fmt.Sprint(species, chromosome, start)
	if _, ok := l.bases[key]; !ok {
		l.bases[key] = effect.Stretch{Start: max(start, 1),
			Seq: l.read(species, fmt.Sprintf("%s:%d-%d", chromosome, max(start, 1), start+size+2*margin))}
	}
	return l.found[name], l.bases[key]
}

func (l *library) readCaches(chromosome string, e element) {
	// Transcripts extend into the next interval, which may have no file.
	const margin = 1_000_000
	for _, c := range l.caches {
		all, err := c.Transcripts(l.t.Context(), chromosome, max(min(e.Start, e.End)-margin, 1), max(e.Start, e.End)+margin)
		if err != nil {
			l.t.Fatal(err)
		}
		for _, tr := range all {
			id, _, _ := strings.Cut(tr.ID, ".")
			for _, name := range []string{tr.ID, id, fmt.Sprintf("%s.%d", tr.ID, tr.Version)} {
				if name = "homo_sapiens " + name; l.found[name] == nil {
					l.found[name] = tr.Prepared
				}
			}
		}
	}
}

func (l *library) reader(species string) *feature.Reader {
	r, err := l.finder.Reader(l.t.Context(), species, "core")
	if err != nil {
		l.t.Fatal(err)
	}
	return r
}

func (l *library) read(species, location string) string {
	r := l.reader(species)
	s, err := r.Assembly.Slice(l.t.Context(), location, assembly.System{})
	if err != nil {
		return "" // no such chromosome in the test database
	}
	b, err := r.Assembly.Bases(l.t.Context(), s)
	if err != nil {
		l.t.Fatal(err)
	}
	return string(b)
}

func (l *library) readDatabase(species, id string) *effect.Prepared {
	found, _ := l.finder.Genome.Resolve(species)
	s, err := l.databases.Source(l.t.Context(), l.finder.Genome, found, annotation.Ensembl)
	if err != nil {
		l.t.Fatal(err)
	}
	all, err := s.Named(l.t.Context(), id)
	if err != nil || len(all) != 1 {
		l.t.Fatalf("transcript %s of %s: %v", id, species, err)
	}
	return all[0].Prepared
}

// options returns the flags that a request sets in its query or body.
func options(r goldentest.Record) map[string]bool {
	set := map[string]bool{"id": strings.Contains(r.Path, "/id")}
	_, query, _ := strings.Cut(r.Path, "?")
	values, _ := url.ParseQuery(strings.ReplaceAll(query, ";", "&"))
	for name := range values {
		set[name] = values.Get(name) != "" && values.Get(name) != "0"
	}
	var body map[string]any
	if r.Body != nil && json.Unmarshal([]byte(*r.Body), &body) == nil {
		for name, value := range body {
			text := fmt.Sprint(value)
			set[name] = text != "" && text != "0"
		}
	}
	return set
}
