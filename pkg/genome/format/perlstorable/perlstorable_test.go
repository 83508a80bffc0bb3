package perlstorable

import (
	"bytes"
	"compress/gzip"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mirrornet/pkg/test/kit/sharedtest"
)

// testdata/transcript.storable was written by Perl 5.36:
//
//	use utf8;
//	my $exon = bless {start=>"33944523", end=>33945358, phase=>-1}, "Exon";
//	my $t = bless {exons=>[$exon, $exon, undef], id=>"ENST1", long=>"A"x300, name=>"\x{3b1}", zero=>0, small=>-128,
//	  half=>0.5, big=>12345678901, none=>undef, yes=>!!1, no=>!!0}, "Transcript";
//	$t->{protein} = bless {transcript=>$t}, "Protein"; weaken $t->{protein}{transcript};
//	$t->{text}=\"referred"; $t->{second}=bless {}, "Exon"; $t->{"k\x{3b1}"}=1;
//	nstore_fd({7=>[$t]}, \*STDOUT)
func sample(t testing.TB) []byte {
	data, err := os.ReadFile("testdata/transcript.storable")
	if err != nil {
		t.Fatal(err)
	}
	return data
}

func TestRead(t *testing.T) {
	doc, err := Read(sample(t))
	if err != nil {
		t.Fatal(err)
	}
	tr := doc.Root().Get("7").At(0)
	for key, want := range map[string]string{
		"id": "ENST1", "long": strings.Repeat("A", 300), "name": "α", "zero": "0", "small": "-128", "half": "0.5",
		"big": "12345678901", "none": "", "yes": "1", "no": "", "text": "referred", "kα": "1", "absent": "", "exons": "",
	} {
		if got := tr.Get(key).Text(); got != want {
			t.Errorf("%s is %q, want %q", key, got, want)
		}
	}
	exon := tr.Get("exons").At(0)
	if exon.Get("start").Int() != 33944523 || exon.Get("end").Int() != 33945358 || exon.Get("phase").Int() != -1 {
		t.Errorf("the exon is at %d-%d, phase %d", exon.Get("start").Int(), exon.Get("end").Int(), exon.Get("phase").Int())
	}
	if tr.Get("half").Float() != 0.5 || tr.Get("big").Int() != 12345678901 {
		t.Errorf("numbers are %v and %d", tr.Get("half").Float(), tr.Get("big").Int())
	}
	for what, got := range map[string]bool{
		"exons are identical":              exon.Same(tr.Get("exons").At(1)),
		"the protein's transcript is this": tr.Get("protein").Get("transcript").Same(tr),
		"yes is true":                      tr.Get("yes").True(),
		"a hash is true":                   tr.True(),
		"no is false":                      !tr.Get("no").True(),
		"0 is false":                       !tr.Get("zero").True(),
		"undef is undefined":               !tr.Get("none").Defined() && !tr.Get("exons").At(2).Defined(),
		"nothing is undefined":             !tr.Get("exons").At(3).Get("x").At(-1).Defined(),
	} {
		if !got {
			t.Errorf("expected: %s", what)
		}
	}
	if a, b, c := tr.Class(), exon.Class(), tr.Get("second").Class(); a != "Transcript" || b != "Exon" || c != "Exon" {
		t.Errorf("the classes are %s, %s and %s", a, b, c)
	}
	if n := tr.Get("exons").Len(); n != 3 {
		t.Errorf("%d exons, want 3", n)
	}
}

func TestErrors(t *testing.T) {
	good := sample(t)
	for name, c := range map[string]struct {
		data string
		want string
	}{
		"empty":           {"", "does not begin with pst0"},
		"text":            {"<html></html>", "does not begin with pst0"},
		"version 3":       {"pst0\x07\x0b\x05", "version 3 "},
		"machine's order": {"pst0\x04\x0b\x08", "write it with nstore"},
		"truncated":       {string(good[:len(good)-9]), "the data ends"},
		"code":            {"pst0\x05\x0b\x1a", "object code 26"},
		"forward":         {"pst0\x05\x0b\x00\x00\x00\x00\x00", "refers to value 0, and only 0 came before"},
		"class":           {"pst0\x05\x0b\x12\x01\x05", "class 1, and only 0"},
		"large array":     {"pst0\x05\x0b\x02\xff\xff\xff\xff\x05", "the data ends"},
		"overlapping arrays": {"pst0\x05\x0b\x02\x00\x00\x00\x08\x02\x00\x00\x00\x08\x05\x05\x05\x05\x05\x05\x05\x05",
			"the data ends"},
		"deep": {"pst0\x05\x0b" + strings.Repeat("\x04", 1<<20), "more than 1000 deep"},
	} {
		if _, err := Read([]byte(c.data)); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v, want %q", name, err, c.want)
		}
	}
}

// A reference to itself, which Perl can make, is undefined.
func TestReferenceToItself(t *testing.T) {
	doc, err := Read([]byte("pst0\x05\x0b\x04\x00\x00\x00\x00\x00"))
	if err != nil || doc.Root().Defined() {
		t.Errorf("%v, %v; want undef", doc, err)
	}
}

// caches returns the VEP cache files in the reference data.
func caches(t testing.TB) (files []string) {
	folder := sharedtest.Path(t, "ensembl/test-genome-DBs/testdata")
	files, _ = filepath.Glob(filepath.Join(folder, "vep/*/*/*/*0000*.gz"))
	if len(files) == 0 {
		t.Fatalf("%s lacks the files", folder)
	}
	return files
}

func unzip(t testing.TB, file string) []byte {
	f, err := os.Open(file)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	z, err := gzip.NewReader(f)
	if err != nil {
		t.Fatal(err)
	}
	data, err := io.ReadAll(z)
	if err != nil {
		t.Fatal(err)
	}
	return data
}

// Every object of the caches has a start and an end.
func TestCaches(t *testing.T) {
	transcripts, features := 0, 0
	for _, file := range caches(t) {
		if strings.HasSuffix(file, "_var.gz") {
			continue
		}
		doc, err := Read(unzip(t, file))
		if err != nil {
			t.Errorf("%s: %v", file, err)
			continue
		}
		count := func(list Value, n *int) {
			for i, v := range list.Array {
				*n++
				if !strings.HasPrefix(v.Class(), "Bio::EnsEMBL::") || v.Get("start").Int() < 1 ||
					v.Get("end").Int() < v.Get("start").Int() {
					t.Errorf("%s: object %d of class %q lies at %d-%d", file, i, v.Class(), v.Get("start").Int(), v.Get("end").Int())
				}
			}
		}
		for _, chromosome := range doc.Root().Hash {
			count(chromosome, &transcripts)
			for _, kind := range chromosome.Hash {
				count(kind, &features)
			}
		}
	}
	if transcripts != 169+59 || features != 2068+657 {
		t.Errorf("%d transcripts and %d features, want 228 and 2725, as Perl reads them", transcripts, features)
	}
}

func FuzzRead(f *testing.F) {
	f.Add(sample(f))
	for _, s := range []string{"", "pst0\x05\x0b\x03\x00\x00\x00\x01\x0a\x01a\x00\x00\x00\x01k",
		"pst0\x05\x0b\x04\x00\x00\x00\x00\x00", "pst0\x05\x0b\x19\x02\x00\x00\x00\x01\x05\x02\x00\x00\x00\x00"} {
		f.Add([]byte(s))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		doc, err := Read(bytes.Clone(data))
		if err != nil {
			return
		}
		if n := len(doc.nodes) + len(doc.items) + len(doc.entries); n > 2*len(data) {
			t.Errorf("%d values of %d bytes", n, len(data))
		}
		left := 10_000 // limit the walk, because values can be cyclic
		var walk func(Value, int)
		walk = func(v Value, depth int) {
			if left--; left < 0 || depth > 20 {
				return
			}
			_, _, _, _ = v.Text(), v.Int(), v.Class(), v.True()
			for _, item := range v.Array {
				walk(item, depth+1)
			}
			for key, item := range v.Hash {
				if v.Get(key); left < 0 {
					return
				}
				walk(item, depth+1)
			}
		}
		walk(doc.Root(), 0)
	})
}

func BenchmarkRead(b *testing.B) {
	for _, file := range caches(b) {
		if strings.HasSuffix(file, "86000001-87000000_reg.gz") {
			data := unzip(b, file)
			b.SetBytes(int64(len(data)))
			b.ReportAllocs()
			for b.Loop() {
				if _, err := Read(data); err != nil {
					b.Fatal(err)
				}
			}
		}
	}
}

// Versions of Perl have different codes for booleans. Long texts and class names have longer lengths.
func TestRareCodes(t *testing.T) {
	for code, want := range map[string]string{
		"\x0f": "1", "\x10": "", "\x22": "1", "\x23": "", "\x18\x00\x00\x00\x02α": "α",
		"\x11\x80\x00\x00\x00\x01C\x0a\x01x": "x",
	} {
		doc, err := Read([]byte("pst0\x05\x0b\x02\x00\x00\x00\x01" + code))
		if err != nil {
			t.Fatalf("%q: %v", code, err)
		}

		got := doc.Root().At(0)
		if !doc.Root().IsArray() || !got.Defined() || got.Text() != want || got.True() != (want != "") {
			t.Errorf("%q is %q, want %q", code, got.Text(), want)
		}
	}
}
