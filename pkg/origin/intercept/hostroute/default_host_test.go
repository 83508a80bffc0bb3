package hostroute

import (
	"net/http/httptest"
	"strings"
	"testing"
)

const agentBeforeVersion = "biomaRt R package (https://github.com/Huber-group-EMBL/biomaRt) version "

func askAs(rt *Router, agent, host string) *httptest.ResponseRecorder {
	r := httptest.NewRequest("GET", "https://"+host+":443"+martPath, nil)
	r.Header.Set("User-Agent", agent)
	return send(rt, r)
}

func TestBiomaRtsDefaultHost(t *testing.T) {
	const newest, atEnsembl = agentBeforeVersion + "2.69.4", "Ensembl https://" + DefaultHost

	w := newWorld(t)
	w.set("own", humanMock("own", "111", "GRCh38"))
	w.set("last", humanMock("last", "116", "GRCh38"))
	w.set("old", humanMock("old", "111", "GRCh37"))

	for _, c := range []struct{ servers, agent, host, want, listed string }{
		{"http://own", newest, DefaultHost, "own", PinnedHost},
		{"http://own", agentBeforeVersion + "2.100.0", DefaultHost, "own", PinnedHost},
		{"http://own", agentBeforeVersion + "3.0", DefaultHost, "own", PinnedHost},
		{"http://own", agentBeforeVersion + "2.68.9", DefaultHost, atEnsembl, PinnedHost},
		{"http://own", "curl/8.0", DefaultHost, atEnsembl, PinnedHost},
		{"http://own", newest, PinnedHost, atEnsembl, PinnedHost},
		{"http://own", newest, "sep2025.archive.ensembl.org", "Ensembl https://sep2025", PinnedHost},
		{"http://own http://last", newest, DefaultHost, "last", DefaultHost},
		{"http://old", newest, DefaultHost, atEnsembl, DefaultHost},
	} {
		rt := w.router(strings.Fields(c.servers)...)
		expect(t, rt, "https://www.ensembl.org"+archivesPath, 200, c.listed+`">Ensembl 116`)

		if got := askAs(rt, c.agent, c.host).Body.String(); !strings.HasPrefix(got, c.want) {
			t.Errorf("%+v: got %q", c, got)
		}

		var summary strings.Builder
		rt.WriteSummary(&summary, func() string { return "--download" })
		for part, want := range map[string]bool{
			"release 111": c.want == "own", `host = "https://e116.ensembl.org"`: c.want == "own",
			"--download": strings.HasPrefix(c.want, "Ensembl"),
		} {
			if strings.Contains(summary.String(), part) != want {
				t.Errorf("%+v: the summary is %q; want %q in it: %t", c, &summary, part, want)
			}
		}
	}
}

func TestNoRedirectLeadsAPinnedScriptToTheDefault(t *testing.T) {
	w := newWorld(t)
	w.set("own", humanMock("own", "111", "GRCh38"))
	rt := w.router("http://own")
	rt.ensembl = redirectingEnsembl("https://" + DefaultHost + martPath)

	for agent, want := range map[string]int{agentBeforeVersion + "2.70.0": 502, "curl/8.0": 302} {
		for _, host := range []string{PinnedHost, "e90.ensembl.org"} {
			if got := askAs(rt, agent, host).Code; got != want {
				t.Errorf("%s at %s: status %d, want %d", agent, host, got, want)
			}
		}
	}
}

func FuzzAgent(f *testing.F) {
	f.Add(agentBeforeVersion + "2.69.4")
	f.Fuzz(func(t *testing.T, agent string) {
		if hasDefaultHost(agent) && !strings.HasPrefix(agent, "biomaRt") {
			t.Errorf("%q is taken for biomaRt", agent)
		}
	})
}
