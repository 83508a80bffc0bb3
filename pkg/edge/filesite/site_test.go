package filesite

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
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
