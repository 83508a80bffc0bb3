package sitefetch

import (
	"bytes"
	"fmt"
	"net/url"
	"os/exec"
	"reflect"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/test/kit/race"
)

var base = &url.URL{Scheme: "https", Host: "ftp.example.org", Path: "/pub/release-115/mysql/"}

// Listings as servers write them.
const (
	apache = `<!DOCTYPE HTML PUBLIC "-//W3C//DTD HTML 3.2 Final//EN">
<html><head><title>Index of /pub/release-115/mysql</title></head><body><h1>Index of /pub/release-115/mysql</h1>
<table><tr><th valign="top"><img src="/icons/blank.gif" alt="[ICO]"></th><th><a href="?C=N;O=D">Name</a></th><th><a href="?C=M;O=A">Last modified</a></th></tr>
<tr><td valign="top"><img src="/icons/back.gif" alt="[PARENTDIR]"></td><td><a href="/pub/release-115/">Parent Directory</a></td></tr>
<tr><td><a href="homo_sapiens_core_115_38/">homo_sapiens_core_115_38/</a></td><td align="right">2025-06-01 10:00  </td></tr>
<tr><td><a href="README.txt">README.txt</a></td></tr>
<tr><td><A class=x HREF='gene.txt.gz'>gene.txt.gz</A></td></tr></table></body></html>`
	nginx = `<html><head><title>Index of /pub/release-115/mysql/</title></head>
<body><h1>Index of /pub/release-115/mysql/</h1><hr><pre><a href="../">../</a>
<a href="homo_sapiens_core_115_38/">homo_sapiens_core_115_38/</a>                           01-Jun-2025 10:00                   -
<a href="README.txt">README.txt</a>   01-Jun-2025 10:00    12
<a href="gene.txt.gz">gene.txt.gz</a>  01-Jun-2025 10:00  1234
</pre><hr></body></html>`
	absolute = `<a href="/pub/release-115/mysql/homo_sapiens_core_115_38/">x</a> <a href=https://ftp.example.org/pub/release-115/mysql/README.txt>y</a>
<a href="//ftp.example.org/pub/release-115/mysql/gene.txt.gz">z</a> <a href="http://ftp.example.org/pub/release-115/mysql/other.gz">z</a>`
)

func TestParseListing(t *testing.T) {
	if race.Enabled {
		t.Skip("only computes, on one goroutine")
	}

	want := Listing{Folders: []string{"homo_sapiens_core_115_38"}, Files: []string{"README.txt", "gene.txt.gz"}}
	for name, page := range map[string]string{"apache": apache, "nginx": nginx, "absolute": absolute} {
		got, err := ParseListing(base, []byte(page))
		if err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: %+v, %v\nwant %+v", name, got, err, want)
		}
	}
	// Malicious and malformed links.
	got, err := ParseListing(base,
		[]byte(`<a href="ok.gz"><a href="ok.gz"><a href="a%2fb"><a href="..%2fx"><a href="%2e%2e/"><a href="a/b"><a href="x?y=1"><a href="x#y"><a href="javascript:alert(1)">
<a href="https://evil.example/pub/release-115/mysql/evil.gz"><a href=".hidden"><a href="a%00b"><a href="a%20b"><a href="%zz"><a href="&#111;k2.gz"><a href=""><a href="/"><a name="x">`))
	if err != nil || !slices.Equal(got.Files, []string{"ok.gz", "ok2.gz"}) || len(got.Folders) > 0 {
		t.Errorf("%+v, %v", got, err)
	}
	if _, err := ParseListing(base, []byte("<h1>Sign in</h1>")); err == nil ||
		!strings.Contains(err.Error(), "not a folder listing") {
		t.Errorf("a page without links: %v", err)
	}
	var many strings.Builder
	for i := range maxNames + 1 {
		fmt.Fprintf(&many, "<a href=x%d>", i)
	}
	if _, err := ParseListing(base, []byte(many.String())); err == nil {
		t.Error("a listing with too many names was accepted")
	}
}

func FuzzParseListing(f *testing.F) {
	for _, s := range []string{apache, nginx, absolute, "<a href=", `<a href="%2e%2e%2f">`, "<a\nhref='x'>",
		`<a href="&#46;&#46;/x">`} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, page string) {
		l, err := ParseListing(base, []byte(page))
		if err != nil {
			return
		}
		for _, n := range slices.Concat(l.Folders, l.Files) {
			// Every name is a direct child of the directory.
			if n == "" || n[0] == '.' || strings.ContainsAny(n, "/\\\x00 ") || base.JoinPath(n).Path != base.Path+n {
				t.Fatalf("name %q", n)
			}
		}
	})
}

func TestParseSumsOfSum(t *testing.T) {
	const list = "27542   160 gene.txt.gz\n\n00007 1 ./a.sql.gz\r\n27542 160 gene.txt.gz\n"
	got, odd := ParseSums("CHECKSUMS", []byte(list))
	if odd != nil || fmt.Sprint(got) != "map[a.sql.gz:00007 1 gene.txt.gz:27542 160]" {
		t.Errorf("%v, %v", got, odd)
	}
	for text, want := range map[string]string{
		"1 2 a\n1 2":       "line 2: 2 words",
		"x 2 a":            `line 1: "x" is not a BSD checksum`,
		"70000 2 a":        `line 1: "70000" is not a BSD checksum`,
		"1 -2 a":           `line 1: "-2" is not a block count`,
		"1 2 a\n\n1 3 a\n": "line 3: a has two different sums",
		"1 2 a/b":          `line 1: "a/b" is not a plain file name`,
		"<html> 1 2":       `line 1: "<html>" is not a BSD checksum`,
	} {
		_, odd := ParseSums("CHECKSUMS", []byte(text))
		if len(odd) != 1 || !strings.HasPrefix(odd[0].Error(), want) {
			t.Errorf("%q: odd lines %v, want %s", text, odd, want)
		}
	}
}

// TestSummer compares with the command that makes Ensembl's files.
func TestSummer(t *testing.T) {
	sum, err := exec.LookPath("sum")
	if err != nil {
		t.Skip("no command sum here (coreutils)")
	}
	for _, n := range []int{0, 1, 1023, 1024, 1025, 300_000} {
		data := bytes.Repeat([]byte("ACGT\xff\x00n"), n/7+1)[:n]
		var s Summer
		s.Write(data[:n/3])
		s.Write(data[n/3:])
		c := exec.Command(sum)
		c.Stdin = bytes.NewReader(data)
		out, err := c.Output()
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Fields(string(out)); strings.Join(got, " ") != s.Sum().String() {
			t.Errorf("%d bytes: sum says %s, Summer %s", n, got, s.Sum())
		}
	}
}
