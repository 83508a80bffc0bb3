package organismsite

import (
	"bytes"
	"crypto/md5"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path"
	"strings"
	"sync"
	"testing"
	"time"

	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/transport/sitefetch"
)

const (
	yeast   = "/GCA/000/146/045/2/community/2018_10/"
	gtfPath = yeast + "geneset/genes.gtf.gz"
	dnaPath = yeast + "genome/unmasked.fa.bgz"
	pepPath = yeast + "geneset/pep.fa.bgz"
	vcfPath = yeast + "variation/2023_10_18/variation.vcf.gz"
	md5Path = yeast + "geneset/md5sum.txt"
)

// testSite is a Site with its server. The server publishes checksums for geneset folders only.
type testSite struct {
	*Site
	dir, notes string
	last       load.Progress
	alt        bool // of the requests

	mu        sync.Mutex
	files     map[string]string
	requests  string            // a line for each GET, with its range
	overwrite map[string]string // replaces files when the sequence is requested
	cut       string            // the next response for this path ends after 5 bytes
}

func newTestSite(t *testing.T) *testSite {
	index, err := os.ReadFile("testdata/species.json")
	if err != nil {
		t.Fatal(err)
	}
	s := &testSite{dir: t.TempDir(), files: map[string]string{
		"/species.json": string(index), gtfPath: "genes as GTF", dnaPath: "bases", pepPath: "proteins",
		yeast + "geneset/genes.gff3.bgz": "genes as GFF3", vcfPath: "variants",
	}}

	server := httptest.NewServer(s)
	t.Cleanup(server.Close)
	at, _ := url.Parse(server.URL)
	at.User = url.UserPassword("user", "secret")

	s.Site = &Site{
		URL: at, Client: &sitefetch.Client{Tries: 1}, Cache: t.TempDir(),
		Progress: func(p load.Progress) { s.last = p },
		Note:     func(format string, args ...any) { s.notes += fmt.Sprintf(format+"\n", args...) },
	}
	return s
}

func (s *testSite) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	defer s.mu.Unlock()

	get := r.Method == http.MethodGet
	if get {
		s.requests += path.Base(r.URL.Path) + " " + r.Header.Get("Range") + "\n"
	}
	if get && r.URL.Path == dnaPath {
		maps.Copy(s.files, s.overwrite)
	}

	body := s.files[r.URL.Path]
	if r.URL.Path == md5Path && body == "" {
		for name, text := range s.files {
			if path.Dir(name) == path.Dir(md5Path) {
				body += fmt.Sprintf("%x  ./%s\r\n", md5.Sum([]byte(text)), path.Base(name))
			}
		}
	}

	w.Header().Set("ETag", fmt.Sprintf(`"%x"`, md5.Sum([]byte(body))))
	switch {
	case body == "":
		http.NotFound(w, r)
	case get && r.URL.Path == s.cut:
		s.cut = ""
		w.Header().Set("Content-Length", fmt.Sprint(len(body)))
		fmt.Fprint(w, body[:5])
	default:
		http.ServeContent(w, r, "", time.Time{}, strings.NewReader(body))
	}
}

func (s *testSite) change(f func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f()
}

func (s *testSite) wantRequests(t *testing.T, line string, want int) {
	t.Helper()
	s.mu.Lock()
	defer s.mu.Unlock()

	if strings.Count(s.requests, line) != want {
		t.Errorf("want %d requests for %q:\n%s", want, line, s.requests)
	}
}

func (s *testSite) download(t *testing.T, variants bool) (Files, error) {
	genome, err := s.Find(t.Context(), "GCA_000146045.2")
	if err != nil {
		return Files{}, err
	}
	return s.Download(t.Context(), Request{Genome: genome, GeneSet: genome.GeneSets[0], Variants: variants, Alt: s.alt,
		Dir: s.dir})
}

func (s *testSite) mustDownload(t *testing.T, variants bool) Files {
	t.Helper()
	files, err := s.download(t, variants)
	if err != nil {
		t.Fatal(err)
	}
	return files
}

func wantFile(t *testing.T, name, want string) {
	t.Helper()
	got, err := os.ReadFile(name)
	if string(got) != want {
		t.Errorf("%s has %q (%v), want %q", name, got, err, want)
	}
}

func TestFind(t *testing.T) {
	s := newTestSite(t)
	for _, c := range []struct{ query, accession, problem string }{
		{"GCA_000146045.2", "GCA_000146045.2", ""},
		{"gca_000146045", "GCA_000146045.2", ""},
		{"saccharomyces_cerevisiae", "GCA_000146045.2", ""},
		{"bakers yeast", "GCA_000146045.2", ""},
		{"GRCh38", "GCA_000001405.29", ""},
		{"human grch37", "GCA_000001405.14", ""},
		{"yeast", "", "GCA_000002945.2"},
		{"9606", "", "GENE SETS\nGCA_000001405.29"},
		{"GCA_000146045.1", "", "GCA_000146045.2"},
		{"GCA_000001405.2", "", "GCA_000001405.29"},
		{"cerev", "", "GCA_000146045.2"},
		{"unicorn", "", "lists no genome"},
	} {
		genome, err := s.Find(t.Context(), c.query)
		if genome.Accession != c.accession || !strings.Contains(fmt.Sprint(err), c.problem) {
			t.Errorf("%q: got %q, %v; want %q, %q", c.query, genome.Accession, err, c.accession, c.problem)
		}
	}
	s.wantRequests(t, "species.json", 1)

	s.change(func() { s.files["/species.json"] = strings.ReplaceAll(s.files["/species.json"], "Fission", "Unicorn") })
	if _, err := s.Find(t.Context(), "unicorn"); err != nil {
		t.Errorf("after a change of the index: %v", err)
	}
}

func TestGeneSet(t *testing.T) {
	genome, err := newTestSite(t).Find(t.Context(), "GRCh38")
	if err != nil {
		t.Fatal(err)
	}

	for choice, want := range map[string]string{
		"": "ensembl/2026_04", "RefSeq": "refseq/2026_08", "2025-12": "ensembl/2025_12", "ensembl/2025_12": "ensembl/2025_12",
	} {
		set, err := genome.GeneSet(choice)
		if set.String() != want {
			t.Errorf("%q: got %v, %v; want %s", choice, set, err, want)
		}
	}

	_, err = genome.GeneSet("refseq/2025_12")
	if !strings.Contains(fmt.Sprint(err), "refseq/2026_08") {
		t.Errorf("the error lists no choices: %v", err)
	}
}

func TestDownloadResumesAndReuses(t *testing.T) {
	s := newTestSite(t)
	s.change(func() { s.cut = gtfPath })
	if _, err := s.download(t, false); err == nil {
		t.Fatal("a broken download succeeded")
	}

	files := s.mustDownload(t, false)
	wantFile(t, files.Annotation, "genes as GTF")
	wantFile(t, files.FASTA, "bases")
	s.wantRequests(t, "genes.gtf.gz bytes=5-", 1)
	s.wantRequests(t, "variation", 0)

	if s.last.BytesResumed != 5 || s.last.BytesDone != s.last.BytesTotal {
		t.Errorf("last progress: %+v", s.last)
	}
	if !strings.Contains(s.notes, "no xref.tsv.gz") || !strings.Contains(s.notes, "no checksum for unmasked") {
		t.Errorf("notes: %s", s.notes)
	}
	if files.URLs[files.FASTA] != "http://"+s.URL.Host+dnaPath {
		t.Errorf("URLs: %v", files.URLs)
	}

	if err := os.WriteFile(files.Proteins, []byte("damaged!"), 0o644); err != nil {
		t.Fatal(err)
	}
	wantFile(t, s.mustDownload(t, false).Proteins, "proteins")
	s.wantRequests(t, "genes.gtf.gz", 2)
	s.wantRequests(t, "unmasked", 1)
}

func TestListedFileIsAbsent(t *testing.T) {
	s := newTestSite(t)
	s.change(func() { delete(s.files, gtfPath) })
	wantFile(t, s.mustDownload(t, false).Annotation, "genes as GFF3")
}

func TestReleaseIsOverwritten(t *testing.T) {
	s := newTestSite(t)
	s.change(func() { s.overwrite = map[string]string{gtfPath: "new genes", pepPath: "new proteins"} })
	first := s.mustDownload(t, true)
	wantFile(t, first.Annotation, "new genes")
	wantFile(t, first.Proteins, "new proteins")

	s.change(func() { s.files[vcfPath] = "new variants" })
	second := s.mustDownload(t, true)
	wantFile(t, second.Variants, "new variants")
	wantFile(t, first.Variants, "variants") // an origin may be reading it
}

func TestRefusals(t *testing.T) {
	const escaping = `{"species": {"a": {"assemblies": {"GCA_000146045.2": {"genebuild_providers": {"p": {"d":
		{"paths": {"genebuild": {"files": {"annotations": {"genes.gtf.gz": "../x"}}}}}}}}}}}}`

	for _, c := range []struct{ path, text, want string }{
		{md5Path, strings.Repeat("0", 32) + "  genes.gtf.gz", "genes.gtf.gz: the checksum is"},
		{dnaPath, "", "genome/softmasked.fa.bgz"},
		{vcfPath, "", "leave out --with-variants"},
		{"/species.json", "", "--site"},
		{"/species.json", "<html>", "not an index"},
		{"/species.json", `{"genomes": []}`, "lists no gene set"},
		{"/species.json", strings.TrimSuffix(escaping, "}"), "not an index"},
		{"/species.json", escaping, "not a plain path"},
	} {
		s := newTestSite(t)
		s.change(func() { s.files[c.path] = c.text })

		_, err := s.download(t, true)
		if !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%s as %q: got %v, want %q", c.path, c.text, err, c.want)
		}
	}
}

func FuzzReadIndex(f *testing.F) {
	index, err := os.ReadFile("testdata/species.json")
	if err != nil {
		f.Fatal(err)
	}
	f.Add(index)
	f.Add([]byte(indexOfVersion2))

	f.Fuzz(func(t *testing.T, data []byte) {
		readIndex(bytes.NewReader(data), func(g Genome) {
			if _, err := g.GeneSet(""); err != nil {
				t.Errorf("a genome has no default gene set: %v", err)
			}

			query := normalize(g.ScientificName)
			if query != "" && g.closenessTo(query) != wholeName {
				t.Errorf("%q does not find its genome", g.ScientificName)
			}
		})
	})
}
