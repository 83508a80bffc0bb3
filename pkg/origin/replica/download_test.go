package replica

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/spf13/pflag"

	"mirrornet/pkg/protocol/published"
)

// handled lets a handler answer without a connection.
type handled http.HandlerFunc

func (h handled) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	h(w, r)
	return w.Result(), nil
}

func handledSource(t *testing.T, h handled) Source {
	source, err := ParseSource("http://source.invalid")
	must(t, err)
	source.(*webSource).client.Transport = h
	return source
}

func TestPartsOfAFileOnAWebServer(t *testing.T) {
	for _, c := range []struct {
		offset, length int64
		served         string // the range that the server sends; "same" is the requested one
		want           string
	}{
		{0, 0, "same", "0123456789"},
		{0, 4, "same", "0123"},
		{2, 1, "same", "2"},
		{1, 0, "same", "123456789"},
		{7, 0, "", "789"},
		{7, 0, "bytes=6-", "the server sent another range of the file"},
	} {
		source := handledSource(t, func(w http.ResponseWriter, r *http.Request) {
			if c.served != "same" {
				r.Header.Set("Range", c.served)
			}
			http.ServeContent(w, r, "", time.Time{}, strings.NewReader("0123456789"))
		})

		body, err := source.open(t.Context(), newMeter(0), "file", c.offset, c.length)
		got := []byte(fmt.Sprint(err))
		if err == nil {
			got, _ = io.ReadAll(body)
			body.Close()
		}
		if string(got) != c.want {
			t.Errorf("%+v: %s", c, got)
		}
	}
}

func TestRetriesOfAFile(t *testing.T) {
	for _, c := range []struct {
		status     int
		retryAfter string
		want       string // the times of the requests
	}{
		{500, "", "0s 500ms 1.5s 3.5s 7.5s "},
		{408, "", "0s 500ms 1.5s 3.5s 7.5s "},
		{429, "3", "0s 3s 6s 9s 13s "},
		{503, "999", "0s 1m0s 2m0s 3m0s 4m0s "},
		{401, "", "0s "},

		// A missing file is looked for in both forms, and again past any cache.
		{404, "", "0s 0s 0s 0s "},
		{403, "", "0s 0s 0s 0s "},
		{410, "", "0s 0s 0s 0s "},
	} {
		synctest.Test(t, func(t *testing.T) {
			began, got := time.Now(), ""
			source := handledSource(t, func(w http.ResponseWriter, _ *http.Request) {
				got += time.Since(began).String() + " "
				w.Header().Set("Retry-After", c.retryAfter)
				w.WriteHeader(c.status)
			})

			d := &downloader{meter: newMeter(0), progress: &tracker{}, note: t.Logf, sources: []Source{source},
				failures: map[Source]int{}}
			f := file{Path: "a", Size: 1, SHA256: hexSum(nil)}
			err := d.fetch(t.Context(), f, filepath.Join(t.TempDir(), "a"))

			if got != c.want || !errors.As(err, new(unavailableError)) {
				t.Errorf("%+v: %s%v", c, got, err)
			}
			wantError(t, err, fmt.Sprint("the server returned ", c.status))
		})
	}
}

func TestSourcesAreRankedByTheirFailures(t *testing.T) {
	a, b, c := diskSource("a"), diskSource("b"), diskSource("c")
	d := &downloader{sources: []Source{a, b, c}, failures: map[Source]int{}}
	d.demote(a)
	if got := fmt.Sprint(d.ranked()); got != "[b c a]" {
		t.Error(got)
	}
}

func TestDamagedCopies(t *testing.T) {
	frame := encoder().EncodeAll([]byte("abc"), nil)
	good := append(frameTable{uint32(len(frame))}.encode(), frame...)

	for _, c := range []struct {
		copy []byte
		size int64
		want error
	}{
		{good, 3, nil},
		{good, 4, errDamaged},
		{good, blockSize + 1, errDamaged},
		{append([]byte{0}, good[1:]...), 3, errDamaged},
		{flipLastByte(bytes.Clone(good)), 3, errDamaged},
		{good[:len(good)-1], 3, errShort},
		{nil, 3, errShort},
		{frameTable{maxFrameSize}.encode(), 3, errShort},
		{frameTable{maxFrameSize + 1}.encode(), 3, errDamaged},
	} {
		r := bytes.NewReader(c.copy)
		table, err := readFrameTable(r, c.size)
		if err == nil {
			err = decompressing(r, table, c.size, func([]byte) error { return nil }).run(t.Context(), 0, 1)
		}
		if !errors.Is(err, c.want) {
			t.Errorf("%x for %d bytes: %v, want %v", c.copy, c.size, err, c.want)
		}
	}
}

func TestResumeKeepsWholeBlocks(t *testing.T) {
	path := filepath.Join(t.TempDir(), "part")
	must(t, os.WriteFile(path, nil, 0o644))
	for length, want := range map[int64]int64{blockSize - 1: 0, blockSize: blockSize, large - 1: 2 * blockSize,
		large: large, large + 1: large} {
		must(t, os.Truncate(path, length))
		if got := resumable(path, file{Size: large}); got != want {
			t.Errorf("%d of %d bytes are kept, want %d", got, length, want)
		}
	}
}

func TestQueryFollowsARedirectOnlyToItsServer(t *testing.T) {
	for _, c := range [][3]string{ // from, to, and the query that is left
		{"http://a.test", "http://A.test/x?k=1&t=2", "k=1&t=2"},
		{"http://a.test:80", "https://a.test/?k=1&t=2", "k=1&t=2"},
		{"https://a.test", "http://a.test/?k=1&t=2", ""},
		{"https://a.test", "https://a.test:444/?k=1&t=2", ""},
		{"http://a.test", "https://b.test/?t=2&own=3&k=1", "own=3"},
		{"http://a.test", "https://b.test/?k=1&own=3", "k=1&own=3"},
	} {
		from, to := httptest.NewRequest("GET", c[0]+"/?k=1&t=2", nil), httptest.NewRequest("GET", c[1], nil)
		if err := withholdSecrets(to, []*http.Request{from}); err != nil || to.URL.RawQuery != c[2] {
			t.Errorf("%q: %q, %v", c, to.URL.RawQuery, err)
		}
	}
}

func TestRedirectsEnd(t *testing.T) {
	requests := 0
	source := handledSource(t, func(w http.ResponseWriter, r *http.Request) {
		requests++
		http.Redirect(w, r, "/again", http.StatusFound)
	})
	if _, err := source.open(t.Context(), newMeter(0), "a", 0, 0); err == nil || requests != 10 {
		t.Errorf("%v after %d requests", err, requests)
	}
}

func TestFlagsOfAPull(t *testing.T) {
	const key = "--public-key RWQf6LRCGA9i53mlYecO4IzT51TGPpvWucNSCh1CBM0QTaLn73Y7GFO3 "
	dir := t.TempDir()

	for _, c := range [][3]string{ // the flags, the folder, and the settings or a part of the refusal
		{key + key + "--species a,b --kinds c --bandwidth 50kB/s", dir, "2 [a b] [c] 50000 [.]"},
		{key + "--bandwidth 1000", dir, "1 [] [] 1000 [.]"},
		{key + "--bandwidth 0", dir, "1 [] [] 0 [.]"},
		{key + "--bandwidth 999", dir, "from 1KB"},
		{key + "--bandwidth fast", dir, "from 1KB"},
		{"", dir, "requires --public-key"},
		{key, "flags.go", "is a file"},
		{key, "../replica", "both the source and --db"},
		{key, dir + "/a/b", "create it first"},
	} {
		var pull Flags
		flags := pflag.NewFlagSet("", pflag.ContinueOnError)
		pull.Add(flags)
		parseErr := flags.Parse(strings.Fields(c[0]))
		config, err := pull.Config(c[1], []string{"."})

		got := fmt.Sprint(len(config.Keys), config.Species, config.Kinds, config.Bandwidth, config.Sources)
		if err = errors.Join(parseErr, err); err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, c[2]) {
			t.Errorf("%q: %s", c, got)
		}
	}
}

func TestRetriesOfAFollowerSlowDown(t *testing.T) {
	f := &Follower{every: time.Minute}
	for _, minutes := range []time.Duration{1, 2, 4, 5, 5} {
		f.postpone()
		if f.retryWait != minutes*time.Minute {
			t.Fatalf("waits %v, want %d minutes", f.retryWait, minutes)
		}
	}
}

func TestFailuresMayPassIfOneOfThemMay(t *testing.T) {
	final, passing := offer{err: errDamaged}, offer{err: unavailableError{fs.ErrNotExist}}
	for i, offers := range [][]offer{{final, final}, {passing, final}, {final, passing}} {
		if errors.As(joinFailures(offers), new(unavailableError)) != (i > 0) {
			t.Errorf("%v: the wrong kind of error", offers)
		}
	}
}

func TestNotesOfAPublication(t *testing.T) {
	p := newPublisher(t)
	for _, step := range []struct {
		serial, want int64
		key, note    string
	}{
		{1, 4, "", "--serial 1 has no effect"},
		{5, 5, "", ""},
		{9, 9, "", ""},
		{0, 10, "2", "had the key " + published.KeyID(p.key.ID())},
	} {
		notes, c := "", p.config()
		c.Serial, c.KeyFile = step.serial, p.keyFile+step.key
		c.NewKey = step.key != ""
		c.Note = func(format string, args ...any) { notes += fmt.Sprintf(format, args...) }

		report, err := Publish(t.Context(), c)
		if err != nil || report.Serial != step.want || (notes == "") != (step.note == "") ||
			!strings.Contains(notes, step.note) {
			t.Errorf("%+v: serial %d, %v: %s", step, report.Serial, err, notes)
		}
	}
}
