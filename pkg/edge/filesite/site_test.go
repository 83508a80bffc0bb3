package filesite

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// fourBytes is a site whose responses have this Content-Length, and a body of four bytes.
type fourBytes int64

func (length fourBytes) RoundTrip(*http.Request) (*http.Response, error) {
	return &http.Response{StatusCode: http.StatusOK, ContentLength: int64(length),
		Body: io.NopCloser(strings.NewReader("file"))}, nil
}

func TestResponseThatIsCutOffKeepsItsPlaceUntilTheSiteNotices(t *testing.T) {
	for _, test := range []struct {
		length fourBytes
		read   int64
		want   time.Duration
	}{{4, 4, 0}, {4, 3, noticeTime}, {-1, 5, 0}, {-1, 3, noticeTime}} {
		synctest.Test(t, func(t *testing.T) {
			s := newSite(&Transport{Base: test.length, Places: 1}, "site")
			resp, _ := s.send(httptest.NewRequest(http.MethodGet, "/a", nil), s.places.takeFree())
			io.CopyN(io.Discard, resp.Body, test.read)
			resp.Body.Close()

			began := time.Now()
			s.places.await(t.Context())
			if got := time.Since(began); got != test.want {
				t.Errorf("%+v: the place was free after %v", test, got)
			}
		})
	}
}

// silentSite has one response, whose body sends nothing until the request is cancelled.
type silentSite struct {
	ctx context.Context // of the request

	isBeingRead, closedDuringRead atomic.Bool
}

func (s *silentSite) RoundTrip(r *http.Request) (*http.Response, error) {
	s.ctx = r.Context()
	return &http.Response{StatusCode: http.StatusOK, ContentLength: 4, Body: s}, nil
}

func (s *silentSite) Read([]byte) (int, error) {
	s.isBeingRead.Store(true)
	defer s.isBeingRead.Store(false)

	<-s.ctx.Done()
	return 0, s.ctx.Err()
}

func (s *silentSite) Close() error {
	s.closedDuringRead.Store(s.isBeingRead.Load())
	return nil
}

func TestBodyOfASiteIsNeverClosedDuringARead(t *testing.T) {
	for name, end := range map[string]func(*place, io.Closer){
		"closed":      func(_ *place, body io.Closer) { body.Close() },
		"interrupted": func(p *place, _ io.Closer) { p.interrupt() },
	} {
		synctest.Test(t, func(t *testing.T) {
			silent := &silentSite{}
			s := newSite(&Transport{Base: silent, Places: 1}, "site")
			p := s.places.takeFree()
			resp, _ := s.send(httptest.NewRequest(http.MethodGet, "/a", nil), p)

			go io.Copy(io.Discard, resp.Body)
			synctest.Wait()
			end(p, resp.Body)
			s.places.await(t.Context())

			if silent.closedDuringRead.Load() {
				t.Errorf("%s: the body was closed during a read", name)
			}
		})
	}
}
