package provenance

import (
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
)

// sent is a response. Without a status it is a failed connection.
type sent struct {
	status          int
	mediaType, body string
	mark            string // a header's name
}

func (s sent) response() *http.Response {
	h := http.Header{"Content-Type": {s.mediaType}}
	if s.mark != "" {
		h.Set(s.mark, "1")
	}
	if strings.HasPrefix(s.body, "\x1f\x8b") {
		h.Set("Content-Encoding", "gzip")
	}
	return &http.Response{StatusCode: s.status, Header: h, Body: io.NopCloser(strings.NewReader(s.body))}
}

func (s sent) with(mark string) sent {
	s.mark = mark
	return s
}

func (s sent) packed() sent {
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	io.WriteString(w, s.body)
	w.Close()

	s.body = b.String()
	return s
}

const (
	ofOrigin  = header.Release
	ofNode    = "Mirror-Region"
	ofEnsembl = "X-Runtime"
)

var (
	data      = sent{200, apispec.JSON, "[]", ""}
	page      = sent{200, "Text/HTML; charset=utf-8", "<html>", ""}
	notFound  = sent{404, apispec.JSON, "{}", ""}
	unknownID = sent{400, apispec.JSON, "{}", ""}
	redirect  = sent{status: 302}
	catalogue = sent{200, apispec.JSON, `{"title":{"endpoints":1},"endpoints":[`, ""}
)

// server answers each request for a proof.
type server struct {
	Checker
	proof sent
	takes time.Duration
	asked []*http.Request
}

func (s *server) RoundTrip(r *http.Request) (*http.Response, error) {
	s.asked = append(s.asked, r)

	select {
	case <-time.After(s.takes):
	case <-r.Context().Done():
		return nil, r.Context().Err()
	}

	if s.proof.status == 0 {
		return nil, io.EOF
	}
	return s.proof.response(), nil
}

func (s *server) exchange(got sent) Exchange {
	return Exchange{Transport: s, Request: httptest.NewRequest("GET", "http://source.test/base/a", nil),
		Response: got.response(), Prefix: "/base"}
}

func (s *server) refuses(got sent) bool { return s.Check(s.exchange(got)) != nil }

func markedBefore(mark string, proof sent) *server {
	s := &server{proof: proof}
	s.Note(s.exchange(data.with(mark)))
	return s
}

func TestOnlyTwoSignsMakeAResponseForeign(t *testing.T) {
	for name, c := range map[string]struct {
		earlierMark       string
		forData, hasLogin bool
		got, proof        sent
		isForeign         bool
		asked             int // after two such responses
	}{
		"a page for data":               {forData: true, got: page, isForeign: true},
		"a page with 404 for data":      {forData: true, got: sent{404, apispec.HTML, "", ""}, isForeign: true},
		"a redirect for data":           {forData: true, got: redirect, isForeign: true},
		"a page that a node passes on":  {forData: true, got: page.with(ofNode), isForeign: true},
		"a page for a client's login":   {forData: true, hasLogin: true, got: page, isForeign: true},
		"an origin's page":              {forData: true, got: page.with(ofOrigin)},
		"an origin's redirect":          {forData: true, got: redirect.with(ofOrigin)},
		"a proxy's page for a long URL": {forData: true, got: sent{400, apispec.HTML, "", ""}},
		"a page that was asked for":     {got: page, proof: page},
		"a server without marks":        {forData: true, got: data, proof: data},

		"a redirect for a client's login": {ofOrigin, true, true, redirect, redirect, false, 0},
		"a page for a page":               {ofOrigin, false, false, page, page, true, 1},
		"a stub":                          {ofOrigin, true, false, data, data, true, 1},
		"a stub with gzip":                {ofOrigin, true, false, data, data.packed(), true, 1},
		"a router without a backend":      {ofOrigin, true, false, notFound, notFound, true, 1},
		"400 for every path":              {ofOrigin, true, false, unknownID, unknownID, true, 1},
		"410 for every path":              {ofOrigin, true, false, sent{status: 410}, sent{status: 410}, true, 1},
		"a POST to a static page":         {ofOrigin, true, false, sent{status: 405}, page, true, 1},
		"a stub in a node's place":        {ofNode, false, false, data, data, true, 1},
		"a stub in Ensembl's place":       {ofEnsembl, true, false, data, data, true, 1},

		"a proxy strips marks":           {ofOrigin, true, false, data, catalogue, false, 1},
		"it also compresses":             {ofOrigin, true, false, data, catalogue.packed(), false, 1},
		"it strips a node's":             {ofNode, true, false, data, sent{200, "", `{"state":"serving"}`, ""}, false, 1},
		"it strips Ensembl's":            {ofEnsembl, true, false, data, sent{200, "", `{"ping":1}`, ""}, false, 1},
		"another server has some paths":  {ofOrigin, true, false, data, data.with(ofOrigin), false, 1},
		"Ensembl's server takes over":    {ofOrigin, true, false, notFound.with(ofEnsembl), notFound, false, 0},
		"it does so without marks":       {ofOrigin, true, false, unknownID, notFound, false, 1},
		"the proof gets an honest error": {ofOrigin, true, false, data, sent{status: 503}, false, 1},
		"the proof's connection fails":   {ofOrigin, true, false, data, sent{}, false, 1},
		"a proxy's 304":                  {ofOrigin, true, false, sent{status: 304}, page, false, 0},
		"a proxy's 403":                  {ofOrigin, true, false, sent{status: 403}, sent{status: 403}, false, 0},
		"a batch's separate results":     {ofNode, true, false, sent{200, elementsType + "v1", "", ""}, data, false, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := markedBefore(c.earlierMark, c.proof)

			for range 2 {
				x := s.exchange(c.got)
				x.ForData, x.HasLogin = c.forData, c.hasLogin

				foreign, isForeign := errors.AsType[*Foreign](s.Check(x))
				if isForeign != c.isForeign || (isForeign && foreign.Status != c.got.status) {
					t.Errorf("%s: got %v, want foreign %t", name, foreign, c.isForeign)
				}
			}
			if len(s.asked) != c.asked {
				t.Errorf("%s: %d requests for the proof, want %d", name, len(s.asked), c.asked)
			}
		})
	}
}

func TestProofIsAskedLikeTheRequest(t *testing.T) {
	for _, c := range []struct{ mark, prefix, want string }{
		{ofOrigin, "/base", "/base" + apispec.WellKnown},
		{ofEnsembl, "", "/info/ping"},
		{ofNode, "/base/datasets/e115", "/base/-/healthz"},
	} {
		s := &server{proof: data}
		for _, got := range []sent{data.with(c.mark), data} {
			x := s.exchange(got)
			x.Prefix, x.Request.Host = c.prefix, "virtual.test"
			x.Request.SetBasicAuth("lab", "secret")
			s.Check(x)
		}

		asked := s.asked[0]
		if user, _, _ := asked.BasicAuth(); asked.URL.Path != c.want || asked.Host != "virtual.test" || user != "lab" {
			t.Errorf("after %s: asked %s at %s as %q, want %s", c.mark, asked.URL, asked.Host, user, c.want)
		}
	}
}

func TestSlowProofLeavesTheSourceBelieved(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, began := markedBefore(ofOrigin, data), time.Now()
		s.takes = time.Minute

		if s.refuses(data) || time.Since(began) != proofTimeout {
			t.Errorf("the response was refused, or has waited for %s", time.Since(began))
		}
	})
}

func TestLastResponseOfABadDayIsRefused(t *testing.T) {
	for pause, want := range map[time.Duration]bool{proofEvery: true, time.Minute: false} {
		synctest.Test(t, func(t *testing.T) {
			s := markedBefore(ofOrigin, data)
			s.refuses(data)

			time.Sleep(pause)
			s.proof = catalogue.with(ofOrigin)
			if got := s.refuses(data); got != want {
				t.Errorf("after %s: refused is %t, want %t", pause, got, want)
			}

			time.Sleep(time.Millisecond)
			if s.refuses(data) {
				t.Errorf("after %s: a response that came after the proof was refused", pause)
			}
		})
	}
}

func TestStrippingProxyCostsOneRequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := markedBefore(ofOrigin, catalogue)
		for range 5 {
			s.refuses(data)
			time.Sleep(2 * proofEvery)
		}
		if len(s.asked) != 1 {
			t.Errorf("%d requests for the proof, want 1", len(s.asked))
		}

		// The marks come back, and then a bad day.
		s.refuses(data.with(ofOrigin))
		s.proof = data
		if !s.refuses(data) {
			t.Error("the stub was believed")
		}
	})
}

func TestNodeIsRememberedAfterAnUnmarkedResponse(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := markedBefore(ofNode, sent{200, apispec.JSON, `{"state":"serving"}`, ""})
		s.refuses(sent{status: 204})

		time.Sleep(proofEvery)
		s.proof = data
		if !s.refuses(data) {
			t.Error("the stub was believed")
		}
	})
}

func TestCheckCatalogue(t *testing.T) {
	for _, c := range []struct {
		seen, proof sent
		goesOn      bool
	}{
		{page, page, true},
		{page, catalogue, false},
		{sent{404, apispec.HTML, "", ""}, notFound, false},
	} {
		s := &server{proof: c.proof}
		if err := CheckCatalogue(s.exchange(data), Describe(c.seen.response())); (err != nil) != c.goesOn {
			t.Errorf("after %v, with the catalogue %v: got %v", c.seen, c.proof, err)
		}
	}
}

func TestAsksForData(t *testing.T) {
	const json, html, fasta = apispec.JSON, apispec.HTML, apispec.FASTA

	for _, c := range []struct {
		format, errorFormat, target, field, value string
		want                                      bool
	}{
		{json, json, "/a", "Accept", json, true},
		{fasta, json, "/a", "Content-Type", fasta, true},
		{json, json, "/a?expand=1;content-type=application/json", "Accept", "*/*", true},
		{fasta, json, "/a.fasta", "Accept", "*/*", true},
		{json, json, "/a", "Accept", "*/*", false},
		{apispec.OrthoXML, json, "/a?content-type=text/x-orthoxml+xml", "Accept", "*/*", false},
		{html, html, "/a", "Accept", html, false},
		{fasta, html, "/a", "Accept", html + "," + fasta, false},
	} {
		r := apispec.Request{Endpoint: &apispec.Endpoint{}, Format: c.format, ErrorFormat: c.errorFormat}
		target := httptest.NewRequest("GET", c.target, nil).URL

		if got := AsksForData(r, target, http.Header{c.field: {c.value}}); got != c.want {
			t.Errorf("%+v: got %t", c, got)
		}
	}
}

// A stranger chooses the type and the body. The type goes to terminals and pages.
func FuzzForeignResponse(f *testing.F) {
	f.Add("text/html; charset=utf-8", `{"endpoints":[]}`)
	f.Add("\x1b[2J<script>/x", `{"a":{"endpoints":1}`)
	f.Add(strings.Repeat("a", 100)+"/b", `["endpoints"]`)

	f.Fuzz(func(t *testing.T, mediaType, body string) {
		got := Describe(sent{200, mediaType, "", ""}.response()).Type
		isSpecial := func(r rune) bool { return r <= ' ' || r > '~' || strings.ContainsRune(`<>";`, r) }
		if len(got) > maxType || strings.ContainsFunc(got, isSpecial) {
			t.Errorf("the type %q is described as %q", mediaType, got)
		}

		if IsCatalogue(strings.NewReader(body)) && !strings.HasPrefix(strings.TrimSpace(body), "{") {
			t.Errorf("%q counts as a catalogue", body)
		}
	})
}
