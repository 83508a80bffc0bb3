package dashboard

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"mirrornet/pkg/protocol/status"
)

func TestPagesNameTheirCanonicalURL(t *testing.T) {
	const (
		name     = "http://rest.example.org"
		steering = "redirect=no&mirror-region=asia&mirror-chosen=asia&mirror-prefer=asia&utm_source=x"
	)

	network := func(*status.Visit) {}
	single := func(v *status.Visit) { v.StayURL, v.Report.Canonical = "", nil }
	dataset := func(v *status.Visit) { v.Report.Dataset = "e110" }
	uncatalogued := func(v *status.Visit) { v.Catalogue, v.Uncatalogued = nil, true }
	p, endpoints := pages(t), catalogue(t)

	for _, test := range []struct {
		change       func(*status.Visit)
		target, want string
	}{
		{network, "/", name + "/"},
		{network, "/-/?" + steering, name + "/"},
		{network, "/network?region=asia&" + steering, name + "/network"},
		{network, "/?endpoint=lookup_id&id=X&" + steering, name + "/?endpoint=lookup_id"},
		{network, "/?q=gene+tree", name + "/?q=gene+tree"},
		{network, "/?species=mouse&gene=Braf&" + steering, name + "/?gene=Braf&species=mouse"},
		{network, "/?gene=CYCB1%3B2%26%22%3E", name + "/?gene=CYCB1%3B2%26%22%3E"},
		{network, "/?page=Tables", name + "/?page=tables"},
		{network, "/?endpoint=missing", ""},
		{dataset, "/?variant=rs699", name + "/datasets/e110/?variant=rs699"},
		{single, "/?gene=BRAF", "/?gene=BRAF"},
		{uncatalogued, "/-/network", ""},
	} {
		v := full()
		v.Catalogue = endpoints
		test.change(&v)

		show := p.Explorer
		if strings.Contains(test.target, "/network") {
			show = p.Network
		}
		w := httptest.NewRecorder()
		show(w, httptest.NewRequest(http.MethodGet, "http://forged.example"+test.target, nil), v)

		var named []string
		for _, link := range every(parsed(t, w.Body.String()).Node, "link", "rel", "canonical") {
			named = append(named, attr(link, "href"))
		}
		if got := strings.Join(named, " "); got != test.want {
			t.Errorf("%s: the canonical URL is %q, want %q", test.target, got, test.want)
		}
	}
}
