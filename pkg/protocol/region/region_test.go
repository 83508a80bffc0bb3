package region

import (
	"errors"
	"flag"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/rogpeppe/go-internal/txtar"
)

var update = flag.Bool("update", false, "rewrite the expected outputs in testdata")

func golden(t *testing.T, path, got string) {
	t.Helper()
	if *update {
		if err := os.WriteFile(path, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(string(want), got); diff != "" {
		t.Errorf("%s (-want +got):\n%s", path, diff)
	}
}

// X.good.yaml parses to X.good.txt. X.bad.yaml fails with X.bad.txt. Files named network* are parsed as
// network.yaml.
func TestFiles(t *testing.T) {
	files, err := filepath.Glob("testdata/*.yaml")
	if err != nil || len(files) < 10 {
		t.Fatalf("%d files, %v", len(files), err)
	}
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			data, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			stem := strings.TrimSuffix(file, ".yaml")
			name, kind, _ := strings.Cut(filepath.Base(stem), ".")
			var text, again string
			if strings.HasPrefix(name, "network") {
				var n, m Network
				n, err = ParseNetwork(file, data)
				text = n.Text()
				if kind == "good" {
					m, _ = ParseNetwork(file, []byte(text))
					again = m.Text()
				}
			} else {
				var r, s Region
				r, err = ParseRegion(Name(name), file, data)
				text = r.Text()
				if kind == "good" {
					s, _ = ParseRegion(Name(name), file, []byte(text))
					again = s.Text()
					if !reflect.DeepEqual(r, s) {
						t.Errorf("the canonical text reads as another region:\n%+v\n%+v", r, s)
					}
				}
			}
			switch kind {
			case "good":
				if err != nil {
					t.Fatal(err)
				}
				if again != text {
					t.Errorf("the canonical text reads as\n%s", again)
				}
				golden(t, stem+".txt", text)
			case "bad":
				if err == nil {
					t.Fatal("was not refused")
				}
				golden(t, stem+".txt", err.Error()+"\n")
			default:
				t.Fatalf("is neither .good.yaml nor .bad.yaml")
			}
		})
	}
}

func unpack(t *testing.T, dir string, files []txtar.File) {
	t.Helper()
	for _, f := range files {
		if err := os.WriteFile(filepath.Join(dir, f.Name), f.Data, 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

// set-X.txt holds the expected Map or errors for the folder in set-X.txtar.
func TestSets(t *testing.T) {
	sets, err := filepath.Glob("testdata/set-*.txtar")
	if err != nil || len(sets) < 4 {
		t.Fatalf("%d sets, %v", len(sets), err)
	}
	for _, set := range sets {
		t.Run(filepath.Base(set), func(t *testing.T) {
			archive, err := txtar.ParseFile(set)
			if err != nil {
				t.Fatal(err)
			}
			want, err := filepath.Abs(strings.TrimSuffix(set, ".txtar") + ".txt")
			if err != nil {
				t.Fatal(err)
			}
			t.Chdir(t.TempDir())
			if err := os.Mkdir("regions", 0o755); err != nil {
				t.Fatal(err)
			}
			unpack(t, "regions", archive.Files)
			m, err := Load("regions")
			if err != nil {
				golden(t, want, err.Error()+"\n")
				return
			}
			var text strings.Builder
			text.WriteString(m.Network().Text())
			for _, r := range m.Regions() {
				text.WriteString("--- " + string(r.Name) + "\n" + r.Text())
			}
			golden(t, want, text.String())
		})
	}
}

func TestLoadFolder(t *testing.T) {
	t.Chdir(t.TempDir())
	_, err := Load("regions")
	if want := "regions:1:1: cannot be read: no such file or directory; name a folder of region files"; err == nil ||
		err.Error() != want {
		t.Errorf("no folder: %v\nwant %s", err, want)
	}
	if problems, ok := errors.AsType[Problems](err); !ok || len(problems) != 1 {
		t.Errorf("%#v is not one of Problems", err)
	}
	// An unreadable file is not also reported as missing.
	os.MkdirAll("regions/network.yaml", 0o755)
	os.Symlink("nowhere", "regions/asia.yaml")
	os.WriteFile("regions/europe.yaml", make([]byte, maxFile+1), 0o644)
	_, err = Load("regions")
	want := "regions/asia.yaml:1:1: cannot be read: no such file or directory; fix or remove it\n" +
		"regions/europe.yaml:1:1: cannot be read: longer than 1048576 bytes; fix or remove it\n" +
		"regions/network.yaml:1:1: cannot be read: not a regular file; fix or remove it"
	if err == nil || err.Error() != want {
		t.Errorf("got\n%v\nwant\n%s", err, want)
	}
}

func TestAllowsURL(t *testing.T) {
	n, err := ParseNetwork("",
		[]byte(`{canonical: [http://x], home: x, announced: {urls: ["https://*.ensembl.org", "http://one.test:8080"]}}`))
	if err != nil {
		t.Fatal(err)
	}
	for url, want := range map[string]bool{
		"https://africa.ensembl.org":      true,
		"http://one.test:8080":            true,
		"http://africa.ensembl.org":       false,
		"https://africa.ensembl.org:8443": false,
		"https://a.b.ensembl.org":         false,
		"https://ensembl.org":             false,
		"https://.ensembl.org":            false,
		"https://africaensembl.org":       false,
		"https://africa.ensembl.org.evil": false,
		"http://one.test":                 false,
		"http://two.one.test:8080":        false,
		"":                                false,
	} {
		if got := n.Announced.AllowsURL(url); got != want {
			t.Errorf("AllowsURL(%q) = %v", url, got)
		}
	}
	if (Announced{}).AllowsURL("https://africa.ensembl.org") {
		t.Error("no pattern allows all")
	}
}

func TestName(t *testing.T) {
	for name, want := range map[Name]bool{
		"asia": true, "asia-2": true, "a": true, Name(strings.Repeat("a", 32)): true,
		"": false, "Asia": false, "2asia": false, "-a": false, "a_b": false, "a.b": false, "é": false, "network": false,
		Name(strings.Repeat("a", 33)): false,
	} {
		if got := name.Valid(); got != want {
			t.Errorf("%q.Valid() = %v", name, got)
		}
	}
}

func FuzzParseRegion(f *testing.F) {
	files, _ := filepath.Glob("testdata/*.yaml")
	for _, file := range files {
		data, err := os.ReadFile(file)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(data)
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		r, err := ParseRegion("asia", "asia.yaml", data)
		if err != nil {
			for _, p := range err.(Problems) {
				if p.Line < 1 || p.Col < 1 || p.File != "asia.yaml" || p.What == "" || p.Advice == "" ||
					strings.Contains(p.String(), "\n") {
					t.Errorf("%#v is incomplete", p)
				}
			}
			return
		}
		if !r.Location.Valid() || r.Host == "" || r.Title == "" {
			t.Errorf("an incomplete region passed: %+v", r)
		}
		s, err := ParseRegion("asia", "asia.yaml", []byte(r.Text()))
		if err != nil || !reflect.DeepEqual(r, s) {
			t.Errorf("%v\n%s\n%+v\n%+v", err, r.Text(), r, s)
		}
	})
}
