package dashboard

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"mirrornet/pkg/protocol/status"
)

func TestOriginsWithDifferentData(t *testing.T) {
	pages := pages(t)

	const differ, away = "have different data", "is away, and the standby has other data"
	const sample = "sample in place of real data"
	for _, tt := range []struct {
		leader        string
		standby       status.Origin
		want, warning string
	}{
		{"serving", status.Origin{State: "serving", Role: status.SameData}, "same data", ""},
		{"serving", status.Origin{State: "serving", Role: status.OtherData, LackingSpecies: 2, DifferingSpecies: 1},
			"other data: lacks 2 species, differs in 1 species", differ},
		{"unreachable", status.Origin{State: "unused", Role: status.Excluded}, "older or rolled back", away},
		{"serving", status.Origin{State: "unused", Role: status.Excluded, BarredSample: true}, "made-up sample<",
			sample},
		{"serving", status.Origin{State: "serving", Role: status.OtherData, OtherKey: true}, "another key", differ},
	} {
		v := full()
		v.Report.Nodes[0].Self = true
		v.Report.Origins = []status.Origin{{Order: 1, State: tt.leader, Role: status.Leading}, tt.standby}

		w := httptest.NewRecorder()
		pages.Network(w, httptest.NewRequest(http.MethodGet, "http://x.example/network", nil), v)

		if !strings.Contains(w.Body.String(), tt.want) {
			t.Errorf("%s: the page lacks %q", tt.standby.Role, tt.want)
		}
		for _, warning := range []string{differ, away, sample} {
			if shown := strings.Contains(w.Body.String(), warning); shown != (warning == tt.warning) {
				t.Errorf("%s: %q is shown: %v", tt.standby.Role, warning, shown)
			}
		}
	}
}
