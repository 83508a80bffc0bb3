package load_test

import (
	"crypto/md5"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/test/sim/simnet"
	"mirrornet/pkg/transport/sitefetch"
)

func wantNote(t *testing.T, notes []string, text string) {
	t.Helper()
	if !slices.ContainsFunc(notes, func(note string) bool { return strings.Contains(note, text) }) {
		t.Errorf("the notes are %q, want one with %q", notes, text)
	}
}

// dumpWithSums returns a dump of compressed files with this CHECKSUMS.
func dumpWithSums(t *testing.T, checksums string) string {
	return tree(t, map[string]string{"ape/core/table.sql.gz": tinySchema, "ape/core/meta.txt.gz": tinyMeta,
		"ape/core/gene.txt.gz": tinyGenes, "ape/core/CHECKSUMS": checksums})
}

func md5Line(name string, content []byte) string {
	return fmt.Sprintf("%x  %s\n", md5.Sum(content), name)
}

func TestStaleListOfADump(t *testing.T) {
	const flag = "add --accept-stale-checksums"

	for name, c := range map[string]struct {
		checksums    string
		failsPreview bool
	}{
		"the same size": {sums("gene.txt.gz", "earlier"), false},
		"another size":  {sums("gene.txt.gz", strings.Repeat("earlier", 1000)), true},
		"MD5":           {md5Line("gene.txt.gz", nil), false},
		"the schema":    {sums("table.sql.gz", "earlier"), true},
	} {
		t.Run(name, func(t *testing.T) {
			from, _ := recordingSite(t, dumpWithSums(t, c.checksums))
			config := load.Config{From: from, DB: newFolder(t), Site: &sitefetch.Client{}}

			_, err := load.Estimate(t.Context(), config)
			if strings.HasSuffix(fmt.Sprint(err), flag) != c.failsPreview {
				t.Errorf("the estimate gives %v; want the flag: %v", err, c.failsPreview)
			}
			_, err = load.Run(t.Context(), config)
			wantError(t, err, flag)

			config.Site.AcceptStale = true
			if _, err := load.Estimate(t.Context(), config); err != nil {
				t.Errorf("with the flag, the estimate gives %v", err)
			}
			wantNote(t, mustLoad(t, config).Notes, "although the site's CHECKSUMS is stale")
		})
	}
}

func TestStaleListOfHomologies(t *testing.T) {
	for species, list := range map[string]string{"homo_sapiens": "MD5SUM", "mus_musculus": "CHECKSUMS"} {
		s := newMartSite(t)
		replaced := compress(t, homologyText("G1 "+species+" G2 pongo_abelii"))
		if err := os.WriteFile(s.path(species+"/"+proteinsOnSite), replaced, 0o644); err != nil {
			t.Fatal(err)
		}

		config := s.config(newFolder(t), species, "homologies")
		_, err := load.Run(t.Context(), config)
		wantError(t, err, "add --accept-stale-checksums")

		config.Site.AcceptStale = true
		wantNote(t, mustLoad(t, config).Notes, "although the site's "+list+" is stale")
	}
}

func TestFormsOfChecksums(t *testing.T) {
	checksums := md5Line("gene.txt.gz", compress(t, tinyGenes)) + sums("meta.txt.gz", string(compress(t, tinyMeta)))
	local := dumpWithSums(t, checksums)
	remote, _ := recordingSite(t, local)

	for _, from := range []string{local, remote} {
		if report := mustLoad(t, load.Config{From: from, DB: newFolder(t)}); len(report.Notes) > 0 {
			t.Errorf("%s: got the notes %q, want none", from, report.Notes)
		}
	}

	for _, odd := range []string{checksums + "sum: old: Is a directory\n", "<html>\n"} {
		remote, _ = recordingSite(t, dumpWithSums(t, odd))
		wantNote(t, mustLoad(t, load.Config{From: remote, DB: newFolder(t)}).Notes, "CHECKSUMS: skipped 1 odd line")
	}
}

// The site sends the second half of a file only when the progress has shown the first.
func TestProgressCountsBytesAsTheyArrive(t *testing.T) { simnet.Run(t, testProgressOfDownloads) }

func testProgressOfDownloads(t *testing.T, network *simnet.Network) {
	for name, kinds := range map[string]string{"meta.txt.gz": "core", ncRNAOnSite: "homologies"} {
		s := martFiles(t)
		shown := make(chan struct{})
		show := sync.OnceFunc(func() { close(shown) })

		server := network.Host(kinds).Serve(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.Method != http.MethodGet || !strings.HasSuffix(r.URL.Path, "/"+name) {
				s.ServeHTTP(w, r)
				return
			}

			body, _ := os.ReadFile(filepath.Join(s.root, r.URL.Path))
			w.Header().Set("Content-Length", fmt.Sprint(len(body)))
			w.Write(body[:len(body)/2])
			w.(http.Flusher).Flush()

			select {
			case <-shown:
				w.Write(body[len(body)/2:])
			case <-r.Context().Done():
			}
		}))

		var last load.Progress
		config := s.config(newFolder(t), "mouse", kinds)
		config.From = server.URL + "/pub/"
		config.Site = &sitefetch.Client{Tries: 1, HTTP: network.Host("loader").Client()}

		config.Progress = func(p load.Progress) {
			if p.BytesDone < last.BytesDone || p.BytesDone > p.BytesTotal {
				t.Errorf("%s: the progress is %+v after %+v", name, p, last)
			}
			last = p

			if p.BytesDone > 0 && strings.Contains(p.Doing, "fetching 0.0 of") {
				show()
			}
		}

		mustLoad(t, config)
		if last.BytesDone != last.BytesTotal {
			t.Errorf("%s: the last progress is %+v, want all bytes", name, last)
		}
	}
}

func TestReleasesOfASite(t *testing.T) {
	files := map[string]string{}
	for _, release := range []string{"64", "99", "100", "116"} {
		dump := "release-" + release + "/mysql/ape_core_" + release + "_1/"
		files[dump+"table.sql"] = tinySchema
	}
	from, requested := recordingSite(t, tree(t, files))

	for _, c := range []struct {
		release int
		want    string
	}{
		{0, "4 releases (release-64 … release-116): select one with --release"},
		{115, "matches release 115: it has 4 releases (release-64 … release-116)"},
		{117, "116 is the last release"},
	} {
		for _, kind := range []string{"core", "homologies"} {
			_, err := load.Run(t.Context(), load.Config{From: from, DB: newFolder(t), Release: c.release,
				Species: []string{"ape"}, Kinds: []string{kind}})
			wantError(t, err, c.want)
		}
	}

	if asked := strings.Join(requested(), " "); strings.Contains(asked, "release-") {
		t.Errorf("requested %s, want only the list of releases", asked)
	}
}

func TestNicknameYieldsToASpeciesOfThatName(t *testing.T) {
	const fly = "drosophila_melanogaster"
	files := map[string]string{}

	for _, species := range []string{fly, "fly"} {
		files[species+"/core/table.sql"], files[species+"/core/gene.txt"] = tinySchema, tinyGenes
		files[species+"/core/meta.txt"] = "1\t\\N\tschema_version\t115\n2\t1\tspecies.production_name\t" + species + "\n"

		report := mustLoad(t, load.Config{From: tree(t, files), DB: newFolder(t), Species: []string{"Fly"}})
		if len(report.Databases) != 1 || report.Databases[0].Owner != species {
			t.Errorf("--species Fly loaded %+v, want %s", report.Databases, species)
		}
	}
}

func TestOddRecordsOfDownloadedFiles(t *testing.T) {
	const proteins = ">odd\nM1K\n>\nMK\n>p\nMK\n"
	const vcf = "#CHROM POS ID REF ALT QUAL FILTER INFO\n1 1 a A G . . .\n1 2 b T ? . . .\n1 99 c A G . . .\ncut\n" +
		"1 3 d G C . . .\n"

	config := oneCDS("1", "ATGAAATAA", "").withProteins(proteins).write(t, load.GenomeConfig{})
	config.Variants = filepath.Join(tree(t, map[string]string{"v.vcf": strings.ReplaceAll(vcf, " ", "\t")}), "v.vcf")

	for path, want := range map[string]string{config.Variants: "pep.fa:2: ", config.Proteins: "v.vcf:3: "} {
		config.URLs = map[string]string{path: "https://site.invalid/file"}
		_, err := load.Genome(t.Context(), config)
		wantError(t, err, want) // the other file is the user's own
	}

	config.URLs = map[string]string{config.Variants: "https://site.invalid/v", config.Proteins: "https://site.invalid/p"}
	report := mustLoadGenome(t, config)

	wantNote(t, report.Notes, "skipped 2 odd records of the publisher's proteins")
	wantNote(t, report.Notes, "skipped 3 odd records; the first is line 3")
	if report.Published.Equal != 1 || report.Variants.Short != 2 {
		t.Errorf("got %+v and %+v, want 1 equal protein and 2 variants", report.Published, report.Variants)
	}
}

func TestShortFilesOfADumpArriveSideBySide(t *testing.T) {
	files := map[string]string{"ape/core/table.sql": tinySchema, "ape/core/meta.txt": tinyMeta,
		"ape/core/gene.txt": tinyGenes}
	for i := range 38 {
		files["ape/core/table.sql"] += fmt.Sprintf("\nCREATE TABLE `t%d` (`id` int NOT NULL);\n", i)
		files[fmt.Sprintf("ape/core/t%d.txt", i)] = "1\n"
	}
	folder := http.FileServer(http.Dir(tree(t, files)))

	for connections, want := range map[int]time.Duration{1: 40 * time.Minute, 8: 5 * time.Minute} {
		simnet.Run(t, func(t *testing.T, network *simnet.Network) {
			server := network.Host("site").Serve(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if r.Method == http.MethodGet && strings.HasSuffix(r.URL.Path, ".txt") {
					time.Sleep(time.Minute)
				}
				folder.ServeHTTP(w, r)
			}))
			client := &sitefetch.Client{HTTP: network.Host("loader").Client(), Idle: time.Hour,
				Connections: sitefetch.NewConnections(connections)}

			began := time.Now()
			mustLoad(t, load.Config{From: server.URL, DB: newFolder(t), Site: client})
			if took := time.Since(began).Round(time.Minute); took != want {
				t.Errorf("40 files on %d connections took %v, want %v", connections, took, want)
			}
		})
	}
}
