package dashboard

import (
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
)

// withDatasets returns a visit to a network with the dataset e110, and with a partial replica in asia that is pulling.
func withDatasets() status.Visit {
	leader := status.Origin{Order: 1, State: "serving", Release: "115", Role: status.Leading,
		Published: &status.Published{Serial: 8, Databases: 40}}
	replica := status.Origin{Order: 2, State: "serving", Release: "114", Role: status.Excluded, Near: true,
		Published: &status.Published{Serial: 7, Databases: 40, Lacking: 34,
			Species: []status.HeldSpecies{{Name: "homo_sapiens"}, {Name: "mus_musculus", Kinds: []string{"core"}}}},
		Pull: &apispec.Pull{Serial: 8, Done: 900e6, Total: 2e9}}

	v := full()
	v.Report.Nodes[0].Figures = &status.Figures{
		Datasets: []status.Dataset{{Name: "default", Origins: []status.Origin{leader, replica}}}}

	leader.Near = true
	v.Report.Datasets = []status.Dataset{
		{Name: "default", URL: "http://rest.example.org", Release: "115", Regions: []region.Name{"asia", "europe"},
			Origins: []status.Origin{leader}},
		{Name: "e110", Title: "Release 110", URL: "http://e110.example.org", Release: "110",
			Regions: []region.Name{"europe"}, Origins: []status.Origin{{Order: 1, State: "unreachable"}}}}
	return v
}

func TestDatasetsAndHoldings(t *testing.T) {
	page := body(t, networkPage(withDatasets()))

	for _, want := range []string{
		"Origin 1 of europe-1 for the dataset e110 is down.",
		"all but asia and useast", "<code>http://e110.example.org</code>",
		"homo_sapiens, mus_musculus (core)<small>6 of 40 databases", "everything<small>40 databases",
		"serial 8: 45% of 2.0 GB", `<a href="http://e110.example.org/network">e110 <small>Release 110`,
	} {
		if !strings.Contains(page, want) {
			t.Errorf("the page lacks %q", want)
		}
	}

	plain := body(t, networkPage(full()))
	for _, heading := range []string{"Datasets", `aria-label="Dataset"`, "Data in each region"} {
		if strings.Contains(plain, heading) {
			t.Errorf("a network without datasets and replicas shows %q", heading)
		}
	}
}

func TestSiteThatDeliversNoFileToTheShield(t *testing.T) {
	v := withDatasets()
	other := slices.IndexFunc(v.Report.Nodes, func(n status.Node) bool { return !n.Self })
	v.Report.Nodes[other].Figures = &status.Figures{Denials: []status.Denial{{Dataset: "ftp", Status: 404, Type: "<b>"}}}

	if want := "ftp answers 404 (&lt;b&gt;)"; !strings.Contains(body(t, networkPage(v)), want) {
		t.Errorf("the page lacks %q", want)
	}
}

func TestAnotherServerInASourcesPlace(t *testing.T) {
	v := withDatasets()
	other := slices.IndexFunc(v.Report.Nodes, func(n status.Node) bool { return !n.Self })
	answeredWith := func(code int) []status.Origin {
		return []status.Origin{{Order: 1, State: "unreachable", Instead: &status.Foreign{Status: code, Type: "<b>"}}}
	}

	v.Report.Origins = answeredWith(200)
	v.Report.Datasets[1].Origins = answeredWith(302)
	v.Report.Nodes[other].Figures = &status.Figures{Origins: answeredWith(400)}
	v.Report.Nodes[other].Instead = answeredWith(404)[0].Instead

	page := body(t, networkPage(v))
	for _, code := range []string{"200", "302", "400", "404"} {
		if want := "status " + code + " and type &lt;b&gt;"; !strings.Contains(page, want) {
			t.Errorf("the page lacks %q", want)
		}
	}
}

// Only the dataset menu, the table of datasets and the assets lead out of a dataset.
func TestLinksStayInsideTheDataset(t *testing.T) {
	const prefix = "/datasets/e110"

	pages := pages(t)

	v := withDatasets()
	v.Prefix, v.Report.Dataset, v.StayURL = prefix, "e110", "http://rest.example.org"+prefix+"/?redirect=no"
	v.Report.Canonical[0] += prefix
	for i := range v.Report.Regions {
		v.Report.Regions[i].URL += prefix
	}

	choices := regexp.MustCompile(`(?s)<nav class="picker datasets".*?</nav>|<table id="datasets">.*?</table>`)
	urls := regexp.MustCompile(`(?:href|action)="(/[^"]*)|http://\w+\.example\.org([^"<\s]*)`)
	targets := []string{"/", "/?endpoint=missing", "/network"}
	for _, e := range v.Catalogue.Endpoints {
		targets = append(targets, "/?endpoint="+e.ID)
	}

	for _, target := range targets {
		w, r := httptest.NewRecorder(), httptest.NewRequest(http.MethodGet, target, nil)
		if target == "/network" {
			pages.Network(w, r, v)
		} else {
			pages.Explorer(w, r, v)
		}

		found := urls.FindAllStringSubmatch(choices.ReplaceAllString(w.Body.String(), ""), -1)
		if len(found) < 10 {
			t.Errorf("%s has only %d links", target, len(found))
		}

		outside := slices.DeleteFunc(found, func(m []string) bool {
			return strings.HasPrefix(m[1]+m[2], prefix) || strings.HasPrefix(m[1], AssetPath)
		})
		for _, m := range outside {
			t.Errorf("%s: %s leaves the dataset", target, m[0])
		}
	}
}

func TestPurgeDialogOffersDatasets(t *testing.T) {
	pages := pages(t)

	operatorsPage := func(v status.Visit) string {
		w := httptest.NewRecorder()
		pages.Operators(w, httptest.NewRequest(http.MethodGet, "/network", nil), v, status.Operators{})
		return w.Body.String()
	}

	if !strings.Contains(operatorsPage(withDatasets()), "<option>default</option><option>e110</option></select>") {
		t.Error("the dialog does not list the datasets")
	}
	if strings.Contains(operatorsPage(full()), "purge-dataset") {
		t.Error("a network without datasets offers a choice")
	}
}
