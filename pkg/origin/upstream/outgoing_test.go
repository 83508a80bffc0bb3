package upstream

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"reflect"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/sim/standin"
)

func TestPrivateAndConditionalFieldsStayWithTheHandler(t *testing.T) {
	client := http.Header{"Accept": {"a", "b"}}
	for name := range strings.FieldsSeq("Cookie Forwarded X-Forwarded-Host Accept-Encoding Range If-Range If-Match " +
		"If-None-Match If-Modified-Since If-Unmodified-Since Keep-Alive") {
		client.Set(name, "x")
	}

	if got := headerForAPI(client); !reflect.DeepEqual(got, http.Header{"Accept": {"a", "b"}}) {
		t.Errorf("the API gets %v", got)
	}
}

func TestTransportAsksForAWholeResponseToStore(t *testing.T) {
	withScript(t, Config{}, func(s *scripted) {
		r := httptest.NewRequest("GET", "http://api.test/file", nil)
		r.Header = http.Header{"If-None-Match": {`"a"`}, "If-Modified-Since": {time.Now().UTC().Format(http.TimeFormat)},
			"Accept-Encoding": {"br"}}

		resp, err := s.transport.RoundTrip(r)
		if err != nil {
			s.Fatal(err)
		}
		resp.Body.Close()

		if got := s.asked[0].Header; !reflect.DeepEqual(got, http.Header{"Accept-Encoding": {"gzip"}}) {
			s.Errorf("the API got %v", got)
		}
	})
}

func TestTargetKeepsItsEscapesBelowAPrefix(t *testing.T) {
	withScript(t, Config{Prefix: "/rest/"}, func(s *scripted) {
		for i, target := range []string{"/a%2Fb?x=%26;y", "/thing/a%252Fb", "/thing/a%2Ejson"} {
			s.request("GET", target, "")
			if got := s.asked[i].URL.String(); got != "http://api.test/rest"+target {
				s.Errorf("%s went to %s", target, got)
			}
		}
	})
}

func TestCredentialsGoOnlyToTheConfiguredHost(t *testing.T) {
	for host, want := range map[string]string{"old.test": "me 3", "new.test": " 0"} {
		j := &job{request: httptest.NewRequest("GET", "http://old.test/a", nil), site: &site{scheme: "http", host: host}}
		j.request.URL.User = url.User("me")
		j.request.Header = http.Header{"Authorization": {"a"}, "Proxy-Authorization": {"b"}, "Cookie": {"c"}}

		r, _ := new(location).outgoing(t.Context(), j)
		if got := fmt.Sprint(r.URL.User.Username(), " ", len(r.Header)); got != want {
			t.Errorf("%s gets %s with %v", host, r.URL, r.Header)
		}
	}
}

func TestOnlyJSONIsRecoded(t *testing.T) {
	for contentType, want := range map[string]string{
		"application/json; charset=utf-16": "2 bytes of application/json",
		"text/plain; charset=utf-16":       "6 bytes of text/plain; charset=utf-16",
	} {
		withScript(t, Config{}, func(s *scripted) {
			s.request("POST", "/other", "\xff\xfe{\x00}\x00", "Content-Type", contentType)
			if got := fmt.Sprint(s.sent[0], " bytes of ", s.asked[0].Header.Get("Content-Type")); got != want {
				s.Errorf("%s: the API got %s", contentType, got)
			}
		})
	}
}

func TestResponseOfAnEndpointSuitsEveryClient(t *testing.T) {
	withScript(t, Config{}, func(s *scripted) {
		s.header = http.Header{"Set-Cookie": {"a=b"}, "Vary": {"Cookie"}, "X-Ratelimit-Limit": {"9"}}
		h := get(s.T, s.transport, "/thing/x").Header
		if h.Get("Vary") != "Accept, Content-Type" || h["Set-Cookie"] != nil || h["X-Ratelimit-Limit"] != nil {
			s.Errorf("%v", h)
		}
	})
}

// Folders of released versions hold these keys.
func TestKeysOfAMirror(t *testing.T) {
	const body = `{"ids":["A"]}`
	offline := func(c *Config) {
		c.Prefix, c.Mirror.Offline, c.Mirror.Release = "/rest", true, Release{Name: "115", Data: "d", Generation: 12}
	}

	withMirror(t, standin.Config{}, offline, func(m *mirrored) {
		for request, want := range map[string]string{
			"GET /sequence/id/A?type=cds": "GET /sequence/id/A?type=cds text/x-fasta",
			"GET /file?a":                 "0 p1 example.com/file?a\nAccept=12:text/x-fasta;Accept-Language;Content-Type;",
			"POST /sequence/id":           fmt.Sprintf("POST /sequence/id %x text/x-fasta", sha256.Sum256([]byte(body))),
		} {
			method, target, _ := strings.Cut(request, " ")
			r := httptest.NewRequest(method, target, strings.NewReader(body))
			r.Header.Set("Accept", apispec.FASTA)
			if method == http.MethodPost {
				r.Header.Set("Content-Type", apispec.JSON)
			}

			q, err := m.transport.newCall(r)
			if err != nil {
				m.Fatal(err)
			}
			if got := q.under(m.transport.Release()).Key; got != `m1 api.test/rest "115" "d" 12 `+want {
				m.Errorf("%s: %s", request, got)
			}
		}
	})
}

func TestGetOfAnAbsentElementHasTheQueryOfItsBatch(t *testing.T) {
	asked := make(chan string, 9)
	note := changing(func(r *http.Request, _ *http.Response) {
		if strings.HasPrefix(r.URL.Path, "/lookup/id/") {
			asked <- r.URL.RequestURI()
		}
	})

	withMirror(t, standin.Config{}, note, func(m *mirrored) {
		m.wantStatus(m.post(batchEndpoint{"/lookup/id?species=mouse", "ids"}, "U"), 200)
		if len(asked) != 1 || <-asked != "/lookup/id/U?species=mouse" {
			m.Error("want one GET, for the same species")
		}
	})
}

func TestDefaultTimes(t *testing.T) {
	for _, c := range []struct {
		Config
		want string // the timeout, and the longest wait in the queue
	}{
		{Config{}, "10m0s 20s"},
		{Config{Timeout: time.Hour, MaxWait: time.Second}, "1h0m0s 1s"},
	} {
		c.Catalogue = index(t)
		transport := New(c.Config)
		if got := fmt.Sprint(transport.Timeout(), transport.sender.maxWait); got != c.want {
			t.Errorf("%s, want %s", got, c.want)
		}
		transport.Close()
	}
}
