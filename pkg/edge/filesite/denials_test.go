package filesite

import (
	"fmt"
	"net/http"
	"net/url"
	"path"
	"slices"
	"testing"
)

const apacheListing = `<a href="?C=N;O=D">Name</a> <a href="/pub/">Parent Directory</a> <a href="a.gz">a.gz</a>
<a href="sub/">sub/</a> <a href="help.html">help</a> <a href="%2e%2e">up</a> <a href="x%2Fy">x</a>
<link href="style.css"> <A HREF="b%20&amp;c.gz">b</A> <a href="CHECKSUMS">CHECKSUMS</a> <a href="README">README</a>`

func TestNeighboursAreFilesOfTheFolder(t *testing.T) {
	got, want := neighbours("/pub/a.gz", []byte(apacheListing)), []string{"/pub/b%20&c.gz", "/pub/CHECKSUMS"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func FuzzNeighbours(f *testing.F) {
	f.Add([]byte(apacheListing))
	f.Add([]byte(`<a href="a%3Fb"> <a href="&sol;etc"> <a href="%252e%252e">`))

	f.Fuzz(func(t *testing.T, listing []byte) {
		for _, target := range neighbours("/pub/a.gz", listing) {
			u, err := url.Parse("http://site" + target)
			if err != nil || u.RawQuery != "" || path.Dir(path.Clean(u.Path)) != "/pub" {
				t.Errorf("%q is no file of /pub/: %v", target, err)
			}
		}
	})
}

func TestKnownFilesComeFromManyFolders(t *testing.T) {
	var known KnownFiles
	known.Note("/old/a.gz", 200, nil)
	for i := range 20 {
		known.Note(fmt.Sprint("/new/", i), 200, nil)
	}
	known.Note("/new/", 200, nil)
	known.Note("/page", 200, http.Header{"Content-Type": {"text/html"}})

	got := known.except(nil)
	if len(got) != maxKnown || got[0] != "/new/19" || got[maxKnown-1] != "/old/a.gz" {
		t.Errorf("got %q, want the latest files and the one of the other folder", got)
	}
}
