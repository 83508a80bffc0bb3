package dashboard

import (
	"encoding/json"
	"maps"
	"math"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/cache/respond"
	"mirrornet/pkg/edge/dashboard/worldmap"
	"mirrornet/pkg/genome/bio/effect"
)

// consequence-terms.js ranks and rates terms as package effect does.
func TestRanks(t *testing.T) {
	program, err := exec.LookPath("node")
	if err != nil {
		t.Skipf("install Node.js 26: %v", err)
	}

	const list = "import {terms, impactOf} from './assets/shared/consequence-terms.js';" +
		"for (const term of terms) console.log(term, impactOf(term))"
	out, err := exec.Command(program, "--input-type=module", "-e",
		list).Output()
	if err != nil {
		t.Fatal(err)
	}

	lines := strings.Split(strings.TrimSpace(string(out)), "\n")
	for i, line := range lines {
		name, impact, _ := strings.Cut(line, " ")
		term, ok := effect.TermNamed(name)
		if !ok || term.Rank() != i+1 || term.Impact().String() != impact {
			t.Errorf("%s is number %d in the script, and %s %d in the engine", line, i+1, term.Impact(), term.Rank())
		}
	}
	if len(lines) != effect.Sequence.Rank() {
		t.Errorf("%d terms", len(lines))
	}
}

func TestAssets(t *testing.T) {
	p := pages(t)
	get := func(path string, fields ...string) *httptest.ResponseRecorder {
		r := httptest.NewRequest(http.MethodGet, path, nil)
		for i := 0; i < len(fields); i += 2 {
			r.Header.Set(fields[i], fields[i+1])
		}
		w := httptest.NewRecorder()
		p.Assets().ServeHTTP(w, r)
		return w
	}
	for name, f := range p.assets.files {
		url, err := p.assets.url(name)
		if err != nil {
			t.Fatal(err)
		}
		w := get(url)
		if w.Code != 200 || !strings.Contains(w.Header().Get("Cache-Control"), "immutable") ||
			w.Header().Get("Content-Type") != f.mediaType || w.Body.String() != string(f.plain()) {
			t.Errorf("%s: %d %v", url, w.Code, w.Header())
		}
		z := get(url, "Accept-Encoding", "br;q=1, gzip;q=0.5")
		if z.Header().Get("Content-Encoding") != "gzip" || z.Body.String() != string(f.zipped()) ||
			z.Header().Get("ETag") == w.Header().Get("ETag") {
			t.Errorf("%s: %v", url, z.Header())
		}
		if again := get(url, "If-None-Match", w.Header().Get("ETag")); again.Code != http.StatusNotModified {
			t.Errorf("%s: %d", url, again.Code)
		}
		if other := get(AssetPath + "0123456789abcdef/" + name); other.Code != 200 ||
			other.Header().Get("Cache-Control") != "no-store" {
			t.Errorf("%s of another version: %d %v", name, other.Code, other.Header())
		}
	}
	if w := get(AssetPath + "x/none.js"); w.Code != 404 || w.Header().Get("Cache-Control") != "no-store" {
		t.Errorf("%d %v", w.Code, w.Header())
	}
}

// Imports on demand count too. One with a computed name stands for all scripts that it could name.
func TestScriptsImportInNoCircle(t *testing.T) {
	files := pages(t).assets.files
	names := slices.Sorted(maps.Keys(files))
	onDemand := regexp.MustCompile("import\\(['`](\\.[\\w./-]+)")
	visited := map[string]bool{}

	var visit func(name string, importers []string)
	visit = func(name string, importers []string) {
		if i := slices.Index(importers, name); i >= 0 {
			t.Errorf("%s imports %s, want no circle", strings.Join(importers[i:], " imports "), name)
		}
		if visited[name] {
			return
		}
		visited[name] = true

		calls := onDemand.FindAllStringSubmatch(string(files[name].plain()), -1)
		for _, other := range names {
			namesOther := func(call []string) bool {
				return strings.HasPrefix(other, path.Join(path.Dir(name), call[1]))
			}
			if slices.Contains(files[name].imports(), other) || slices.ContainsFunc(calls, namesOther) {
				visit(other, append(importers, name))
			}
		}
	}

	for _, name := range names {
		visit(name, nil)
	}
}

func TestGzip(t *testing.T) {
	for field, want := range map[string]bool{"": false, "gzip": true, "br, GZIP ; q=0.1": true, "gzip;q=0": false,
		"gzip;q=x": false, "br": false, "*": true} {
		r := httptest.NewRequest(http.MethodGet, "/", nil)
		r.Header.Set("Accept-Encoding", field)
		if got := respond.AcceptsGzip(r.Header); got != want {
			t.Errorf("%q: %v", field, got)
		}
	}
}

// The page and its own assets stay small.
func TestNetworkPageSize(t *testing.T) {
	p := pages(t)
	w := httptest.NewRecorder()
	r := httptest.NewRequest(http.MethodGet, "/network", nil)
	r.Header.Set("Accept-Encoding", "gzip")
	p.Network(w, r, world())
	total := w.Body.Len()
	for name, a := range p.assets.files {
		if strings.HasPrefix(name, "network") || name == "map.css" {
			total += len(a.zipped())
		}
	}
	if total > 60_000 {
		t.Errorf("%d bytes, compressed; want 60,000 at most", total)
	}
	t.Logf("%d bytes of HTML, %d with its assets", w.Body.Len(), total)
}

// network/projection.js agrees with worldmap.At.
func TestProjectionOfScript(t *testing.T) {
	program, err := exec.LookPath("node")
	if err != nil {
		t.Skipf("install Node.js 26: %v", err)
	}
	assets, err := filepath.Abs("assets")
	if err != nil {
		t.Fatal(err)
	}
	const render = "const {place} = await import(process.argv[1] + '/network/projection.js');" +
		"const list = []; for (let x = 0; x <= 1000; x += 50) for (let y = 0; y <= 555; y += 37) list.push([x, y, " +
		"...place(x, y)]); console.log(JSON.stringify(list))"
	out, err := exec.Command(program, "--input-type=module", "-e",
		render, assets).Output()
	if err != nil {
		t.Fatal(err)
	}
	var list [][4]float64
	if err := json.Unmarshal(out, &list); err != nil || len(list) != 21*16 {
		t.Fatalf("%d places, %v", len(list), err)
	}
	for _, at := range list {
		if p := worldmap.At(at[0], at[1]); math.Abs(p.Lat()-at[2]) > 1e-9 || math.Abs(p.Lon()-at[3]) > 1e-9 {
			t.Errorf("at %v, %v: %v; the script says %v, %v", at[0], at[1], p, at[2], at[3])
		}
	}
}
