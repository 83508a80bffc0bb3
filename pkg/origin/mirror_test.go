package origin

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
)

func moduleOf(endpoints ...ensembl.Endpoint) []ensembl.Module {
	return []ensembl.Module{{Name: "things", Endpoints: endpoints}}
}

type pendingMirror struct {
	http.Handler
	pending *bool
}

func (m pendingMirror) ReleasePending() bool { return *m.pending }

func TestMirrorAnswersSomeRequestsItself(t *testing.T) {
	pending, state := true, apispec.UpstreamOffline
	module := geneModule()
	module.Endpoints = append(module.Endpoints, declare("GET /info/ping", nil))

	h := mustNew(t, Config{Modules: []ensembl.Module{module}, Upstream: pendingMirror{&completeServer{}, &pending},
		UpstreamTimeout: time.Second + 1, UpstreamStatus: func() apispec.UpstreamStatus {
			return apispec.UpstreamStatus{State: state}
		}})

	wantAnswers(t, h, [][2]string{
		{"/id h1", far},
		{"/id h1 Ensembl-Forward=never", "503 local …no local data"},
		{"/own/h1", local},
		{"/info/ping", far},
		{"/info/ping.jsonp?callback=f", `200 local () f({"ping":1});`},
		{"/info/ping.jsonp?callback=if", far},
		{apispec.WellKnown, "200 …/own needs local data"},
		{apispec.WellKnown + " User-Agent=mirrornet", "503 …not yet told its release"},
	})

	pending, state = false, apispec.UpstreamDown
	wantAnswers(t, h, [][2]string{{"/info/ping.xml", far}, {apispec.WellKnown + " User-Agent=mirrornet", "200 …"}})

	status, _ := apispec.ParseUpstreamStatus(ask(h, apispec.WellKnown).Header().Get(header.Upstream))
	if status.State != state || status.TimeoutSeconds != 2 || status.LocalData || status.Started.IsZero() {
		t.Errorf("%+v", status)
	}

	for _, want := range []string{"115  []", "115 sample []", "115 sample [62]", "116 sample [62]"} {
		words := strings.Split(want, " ")
		err := h.SetReleases(words[0], words[1], strings.Fields(strings.Trim(words[2], "[]")))
		if c := h.Catalogue(); err != nil || fmt.Sprintf("%s %s %v", c.Release, c.Data, c.OtherReleases) != want {
			t.Errorf("want %s, got %+v, %v", want, c, err)
		}
	}
}

func TestSubstituteOfAnEndpoint(t *testing.T) {
	e := declare("GET /table/{id}", nil)
	e.Mistaken = "another endpoint"
	e.Substitute = func(ctx context.Context, c ensembl.Call, get ensembl.Upstream) (ensembl.Answer, error) {
		var part []int
		err := get(ctx, "/part", &part)
		return ensembl.Answer{Value: part}, err
	}

	const stored = "public, max-age=60, stale-if-error=600"
	for _, c := range []struct {
		own, part    string // the upstream server's responses
		want         string
		cacheControl string
		isRemembered bool
	}{
		{"[7]", "[1]", "200 upstream () [7]", "", false},
		{"404 page not found", "[1]", "200 upstream () [1]", stored, true},
		{"400 another endpoint", "[1]", "200 upstream () [1]", stored, true},
		{"404 no gene", "[1]", "200 upstream () [1]", stored, false},
		{"406", "[1]", "200 upstream () [1]", stored, false},
		{"415", "[1]", "200 upstream () [1]", stored, false},
		{"400 no gene", "[1]", "400 upstream () 400 no gene", "", false},
		{"429", "[1]", "429 upstream () 429", "", false},
		{"500", "[1]", "200 upstream () [1]", "no-store", false},
		{"504 own", "503", "504 upstream () 504 own", "", false},
		{"404", "{}", "502 …has an unknown form", "no-store", false},
		{"404", "302", "502 …has answered: Found.", "no-store", false},
		{"404", "400", "400 …has answered: Bad Request.", "public, max-age=5", false},
	} {
		synctest.Test(t, func(t *testing.T) {
			server := &completeServer{bodies: map[string]string{"/table/a": c.own, "/part": c.part}, release: "115"}
			h := mustNew(t, Config{Modules: moduleOf(e), Upstream: server})

			head := ask(h, "/table/a").Header()
			if head.Get("Cache-Control") != c.cacheControl || head.Get(header.Release) != "115" {
				t.Errorf("%+v: %v", c, head)
			}
			wantAnswers(t, h, [][2]string{{"/table/a", c.want}})

			// The server is upgraded.
			server.bodies["/table/a"] = "[7]"
			time.Sleep(10*time.Minute - 1)
			before := ask(h, "/table/a").Body.String()
			time.Sleep(time.Nanosecond)
			if after := ask(h, "/table/a").Body.String(); (before == "[1]") != c.isRemembered || after != "[7]" {
				t.Errorf("%+v: %s, then %s", c, before, after)
			}
		})
	}
}

func TestSubstituteIsAsUnstorableAsItsParts(t *testing.T) {
	e := declare("GET /table/{id}", nil)
	e.Substitute = func(ctx context.Context, c ensembl.Call, get ensembl.Upstream) (ensembl.Answer, error) {
		return ensembl.Answer{Value: 1}, get(ctx, "/part/"+strings.ReplaceAll(c.Path["id"], "up", ".."), new(int))
	}

	h := mustNew(t, Config{Modules: moduleOf(e), Upstream: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Cache-Control", "no-store")
		w.WriteHeader(map[string]int{"/table/a": 404, "/table/up": 404, "/table/b": 406, "/part/a": 200}[r.URL.Path])
		fmt.Fprint(w, 2)
	})})

	wantAnswers(t, h, [][2]string{{"/table/up", "400 …"}, {"/table/b", "406 upstream () 2"}})
	if w := ask(h, "/table/a"); w.Body.String() != "1" || w.Header().Get("Cache-Control") != "no-store" {
		t.Errorf("%v %s", w.Header(), w.Body)
	}
}
