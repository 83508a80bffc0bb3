package load

import (
	"errors"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/genome/format/mysqldump"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/transport/sitefetch"
)

func TestEveryKindOfDatabaseIsKnownByItsFolder(t *testing.T) {
	for kind := range strings.FieldsSeq("core otherfeatures cdna rnaseq vega variation funcgen compara ontology " +
		"stable_ids production metadata taxonomy") {
		for _, name := range []string{kind, kind + " - Copy", kind + " copy", "ape_" + kind + "_115_1 (2)"} {
			if e, _, _, err := identify(name, name, "ape"); err != nil || e.Owner != "ape" || e.Kind != kind {
				t.Errorf("%s: got %+v, %v", name, e, err)
			}
		}
	}
}

func TestNamesOfArchives(t *testing.T) {
	for names, want := range map[string]bool{
		"a.ZIP a.tar a.tar.gz a.tgz a.tar.bz2 a.tar.xz a.7z": true, "a.txt.gz a.tar.txt zip": false,
	} {
		for name := range strings.FieldsSeq(names) {
			if isArchive(name) != want {
				t.Errorf("%s: want %v", name, want)
			}
		}
	}
}

func TestTablesThatNeedAFile(t *testing.T) {
	for kind, tables := range map[string]string{
		"core": "meta coord_system seq_region assembly gene transcript exon exon_transcript translation analysis " +
			"xref object_xref external_db attrib_type",
		"variation": "variation variation_feature source attrib",
		"funcgen":   "regulatory_feature feature_type",
		"compara":   "genome_db method_link method_link_species_set",
		"ontology":  "ontology term relation closure",
	} {
		for table := range strings.FieldsSeq(tables + " other") {
			planned := plannedDump{entry: genomedb.Entry{Kind: kind},
				tables: []plannedTable{{Table: &mysqldump.Table{Name: table}}}}

			if err := newLoader(Config{}).missing(&planned); (err == nil) != (table == "other") {
				t.Errorf("%s without %s: got %v", kind, table, err)
			}
		}
	}
}

// answering is a transport that needs no network.
type answering func() *http.Response

func (a answering) RoundTrip(*http.Request) (*http.Response, error) { return a(), nil }

func (a answering) client() *sitefetch.Client {
	return &sitefetch.Client{HTTP: &http.Client{Transport: a}}
}

func TestDamagedDownloadIsFetchedOnceMore(t *testing.T) {
	from, _ := folderURL("http://site.invalid/")
	sumOfA := sitefetch.Checksum{BSD: &sitefetch.Sum{Check: 'a', Blocks: 1}}

	for bodies, succeeds := range map[string]bool{"a": true, "xa": true, "xxa": false} {
		transfers := strings.NewReader(bodies)
		client := answering(func() *http.Response {
			body := io.NopCloser(io.LimitReader(transfers, 1))
			return &http.Response{StatusCode: http.StatusOK, ContentLength: 1, Body: body}
		}).client()

		path := filepath.Join(t.TempDir(), "f")
		f := file{from: from, path: path, sum: sumOfA}
		_, err := newLoader(Config{Site: client}).fetch(t.Context(), f, func(string, int64) {})

		if got, _ := os.ReadFile(path); (err == nil) != succeeds || (string(got) == "a") != succeeds {
			t.Errorf("%s: got %q, %v", bodies, got, err)
		}
	}
}

// A load resumes only from files that have kept their stamps.
func TestEachVersionOfARemoteFileHasItsOwnStamp(t *testing.T) {
	from, _ := folderURL("http://site.invalid/")
	stamps := map[string]bool{}

	for _, c := range []struct {
		tag, modified string
		size, want    int64
		sum           *sitefetch.Sum
	}{
		{"a", "Monday", 5, 5, nil}, {"b", "Monday", 5, 5, nil}, {"a", "Friday", 5, 5, nil}, {"a", "Monday", 6, 6, nil},
		{"a", "Monday", 5, 2048, &sitefetch.Sum{Check: 1, Blocks: 2}},
		{"a", "Monday", 5, 2048, &sitefetch.Sum{Check: 2, Blocks: 2}},
	} {
		response := &http.Response{StatusCode: http.StatusOK, ContentLength: c.size, Body: http.NoBody,
			Header: http.Header{"Etag": {c.tag}, "Last-Modified": {c.modified}}}
		f := file{from: from, sum: sitefetch.Checksum{BSD: c.sum}}

		err := f.setVersion(t.Context(), answering(func() *http.Response { return response }).client())
		if err != nil || f.size != c.want || stamps[f.stamp] {
			t.Errorf("%+v: got %d bytes and the stamp %q, %v", c, f.size, f.stamp, err)
		}

		stamps[f.stamp] = true
	}
}

func TestEachVersionOfALocalFileHasItsOwnStamp(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "ape_core_115_1")
	path := filepath.Join(dir, "table.sql")

	if err := errors.Join(os.Mkdir(dir, 0o755), os.WriteFile(path, nil, 0o644)); err != nil {
		t.Fatal(err)
	}

	stamps := map[string]bool{}

	for _, modified := range []time.Time{time.Unix(1e9, 0), time.Unix(1e9, 1e6)} {
		if err := os.Chtimes(path, modified, modified); err != nil {
			t.Fatal(err)
		}

		found, _, err := inspect(dir, selection{})
		if err != nil || stamps[found.schemas[0].stamp] {
			t.Fatalf("%v: got %+v, %v", modified, found, err)
		}

		stamps[found.schemas[0].stamp] = true
	}
}

// /info/variation lists sources and populations in the order of their dumps.
func TestTablesThatKeepTheOrderOfTheirDumps(t *testing.T) {
	for name, want := range map[string]string{"source": "", "population": "", "sample": "id"} {
		table := &mysqldump.Table{Name: name, Columns: []mysqldump.Column{{Name: "id", Type: "int"}},
			Keys: []mysqldump.Key{primaryKey("id")}}

		if got := rowidColumn(table); got != want {
			t.Errorf("%s is ordered by %q, want %q", name, got, want)
		}
	}
}
