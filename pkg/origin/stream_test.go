package origin

import (
	"compress/gzip"
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/test/sim/simnet"
)

const (
	longMember = 2000 // bytes per member
	longCount  = 2000 // members: 4 MB in all
)

var longFormats = []string{apispec.JSON, apispec.JSONP, apispec.XML, apispec.YAML, apispec.HTML, apispec.GFF3}

// longSource generates a long response and records its progress.
type longSource struct {
	generated atomic.Int64  // members
	fail      int64         // the member that fails; 0 for no failure
	ended     chan struct{} // signalled when the source returns
	parked    bool          // wait for cancellation before the failing member
	pace      time.Duration // for each member
}

func (l *longSource) answer(format string) ensembl.Answer {
	each := func(ctx context.Context, add func() error) error {
		defer func() {
			if l.ended != nil {
				l.ended <- struct{}{}
			}
		}()
		l.generated.Store(0)
		for range longCount {
			time.Sleep(l.pace)
			if l.generated.Add(1) == l.fail {
				if l.parked {
					<-ctx.Done()
				}
				return errors.New("the data broke off")
			}
			if err := add(); err != nil {
				return err
			}
		}
		return nil
	}
	text := strings.Repeat("a", longMember)
	if format == apispec.GFF3 {
		return ensembl.Answer{Stream: &ensembl.Stream{Length: -1, Write: func(ctx context.Context, w io.Writer) error {
			return each(ctx, func() error {
				_, err := io.WriteString(w, text)
				return err
			})
		}}}
	}
	return ensembl.Answer{Series: &ensembl.Series{Each: func(ctx context.Context, add func(string, any) error) error {
		return each(ctx, func() error { return add("", text) })
	}}}
}

func (l *longSource) handler(t *testing.T, set func(*Config)) *Handler {
	t.Helper()
	endpoint := apispec.Endpoint{ID: "long", Path: "/long", Method: "GET", Group: "Things", Summary: "Things",
		Formats: longFormats, Freshness: fresh}
	cfg := Config{Genome: tiny(t),
		Modules: []ensembl.Module{{Name: "things", Endpoints: []ensembl.Endpoint{{Spec: endpoint,
			Handle: func(_ context.Context, c ensembl.Call) (ensembl.Answer, error) { return l.answer(c.Format), nil }}}}}}
	if set != nil {
		set(&cfg)
	}
	h, err := New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	l.generated.Store(0)
	return h
}

// behind measures how many bytes are generated but not yet written.
type behind struct {
	http.ResponseWriter
	source        *longSource
	written, most int64
}

func (b *behind) Write(p []byte) (int, error) {
	b.most = max(b.most, b.source.generated.Load()*longMember-b.written)
	b.written += int64(len(p))
	return len(p), nil
}

// In every format, only a small part of a long response is in memory.
func TestStreamBuffersLittle(t *testing.T) {
	formats := longFormats
	if race.Enabled { // the formats only compute
		formats = formats[:1]
	}

	source := &longSource{}
	h := source.handler(t, nil)
	for _, format := range formats {
		w := &behind{ResponseWriter: httptest.NewRecorder(), source: source}
		h.ServeHTTP(w, httptest.NewRequest("GET", "/long?callback=f&content-type="+format, nil))
		if w.written < longMember*longCount {
			t.Errorf("%s: %d bytes, want more than %d", format, w.written, longMember*longCount)
		}
		if w.most > sendFrom+2*longMember {
			t.Errorf("%s: %d bytes were buffered", format, w.most)
		}
	}
}

func TestStreamHeaders(t *testing.T) {
	h := (&longSource{}).handler(t, nil)
	w := request(h, "GET", "/long", "")
	tag := w.Header().Get("ETag")
	if w.Code != http.StatusOK || !strings.HasPrefix(tag, `W/"`) || w.Header().Get("Content-Length") != "" ||
		!strings.Contains(w.Header().Get("Cache-Control"), "max-age=60") {
		t.Errorf("%d %v", w.Code, w.Header())
	}
	if again := request(h, "GET", "/long", "", "If-None-Match", tag); again.Code != http.StatusNotModified ||
		again.Body.Len() > 0 {
		t.Errorf("If-None-Match: %d with %d bytes", again.Code, again.Body.Len())
	}
	if xml := request(h, "GET", "/long", "", "If-None-Match", tag, "Accept", apispec.XML); xml.Code != http.StatusOK ||
		xml.Header().Get("ETag") == tag {
		t.Errorf("another format: %d %s", xml.Code, xml.Header().Get("ETag"))
	}
	if head := request(h, "HEAD", "/long", ""); head.Code != http.StatusOK || head.Body.Len() > 0 ||
		head.Header().Get("ETag") != tag {
		t.Errorf("HEAD: %d %v with %d bytes", head.Code, head.Header(), head.Body.Len())
	}
	coded := request(h, "GET", "/long", "", "Accept-Encoding", "gzip")
	if coded.Header().Get("Content-Encoding") != "gzip" ||
		!strings.Contains(coded.Header().Get("Vary"), "Accept-Encoding") || coded.Body.Len() > 1<<20 {
		t.Fatalf("gzip: %v with %d bytes", coded.Header(), coded.Body.Len())
	}
	z, err := gzip.NewReader(coded.Body)
	if err != nil {
		t.Fatal(err)
	}
	if plain, err := io.ReadAll(z); err != nil || string(plain) != w.Body.String() {
		t.Errorf("gzip: wrong body of %d bytes, %v", len(plain), err)
	}
}

// An early error sets the status. A later one aborts the body.
func TestStreamError(t *testing.T) {
	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		source := &longSource{fail: 100}
		h := source.handler(t, nil)
		if w := request(h, "GET", "/long", ""); w.Code != http.StatusInternalServerError || w.Header().Get("ETag") != "" {
			t.Errorf("early: %d %v", w.Code, w.Header())
		}
		source.fail = longCount - 1
		server := n.Host("origin").Serve(h)
		for _, coding := range []string{"identity", "gzip"} {
			r, err := http.NewRequest("GET", server.URL+"/long", nil)
			if err != nil {
				t.Fatal(err)
			}
			r.Header.Set("Accept-Encoding", coding)
			res, err := n.Host("client").Client().Do(r)
			if err != nil {
				t.Fatal(err)
			}
			_, err = io.Copy(io.Discard, res.Body)
			if res.StatusCode != http.StatusOK || !errors.Is(err, io.ErrUnexpectedEOF) {
				t.Errorf("late, %s: %d, %v", coding, res.StatusCode, err)
			}
			res.Body.Close()
		}
	})
}

// A disconnect cancels the work, even while nothing is being written.
func TestStreamClientDisconnects(t *testing.T) {
	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		source := &longSource{fail: longCount / 2, parked: true, ended: make(chan struct{}, 1)}
		server := n.Host("origin").Serve(source.handler(t, nil))
		ctx, leave := context.WithCancel(t.Context())
		r, err := http.NewRequestWithContext(ctx, "GET", server.URL+"/long", nil)
		if err != nil {
			t.Fatal(err)
		}
		r.Header.Set("Accept-Encoding", "identity")
		res, err := n.Host("client").Client().Do(r)
		if err != nil {
			t.Fatal(err)
		}
		defer res.Body.Close()
		if _, err := io.CopyN(io.Discard, res.Body, 1<<20); err != nil {
			t.Fatal(err)
		}
		leave()
		synctest.Wait()
		if len(source.ended) == 0 {
			t.Error("the source still runs after the client has left")
		}
	})
}

// A slow reader occupies no worker, and only the deadline per chunk applies to it.
func TestStreamSlowClient(t *testing.T) {
	source := &longSource{}
	h := source.handler(t, func(c *Config) { c.Workers = 1 })
	synctest.Test(t, func(t *testing.T) {
		take := make(chan bool)
		done := make(chan bool)
		go func() {
			h.ServeHTTP(slowClient{httptest.NewRecorder(), take}, httptest.NewRequest("GET", "/long", nil))
			close(done)
		}()
		synctest.Wait()
		time.Sleep(time.Hour)
		if w := request(h, "GET", "/long", ""); w.Code != http.StatusOK || w.Body.Len() < longMember*longCount {
			t.Errorf("while a slow client reads: %d with %d bytes", w.Code, w.Body.Len())
		}
		close(take)
		<-done
	})
}

// A response that does not start in time fails.
func TestStreamStartTimeout(t *testing.T) {
	source := &longSource{fail: 10, parked: true}
	h := source.handler(t, nil)
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		if w := request(h, "GET", "/long", ""); w.Code != http.StatusServiceUnavailable ||
			time.Since(start) != 30*time.Second {
			t.Errorf("%d after %s", w.Code, time.Since(start))
		}
	})
}

// A response is sent even if its first MiB takes longer than Config.Timeout.
func TestStreamSlowSource(t *testing.T) {
	source := &longSource{pace: 100 * time.Millisecond}
	h := source.handler(t, nil)
	synctest.Test(t, func(t *testing.T) {
		w := &behind{ResponseWriter: httptest.NewRecorder(), source: source}
		h.ServeHTTP(w, httptest.NewRequest("GET", "/long", nil))
		if w.written < longMember*longCount {
			t.Errorf("%d bytes, want more than %d", w.written, longMember*longCount)
		}
		if seconds := w.most / longMember / 10; seconds > 7 {
			t.Errorf("the response started after %d s", seconds)
		}
	})
}
