package dashboard

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"mirrornet/pkg/protocol/status"
)

func TestAbsentNodes(t *testing.T) {
	pages := pages(t)

	v := full()
	here := v.Report.Region
	v.Report.Node, v.Report.Alone = "self-1", true
	v.Report.Nodes = []status.Node{
		{Name: "self-1", Region: here, Membership: "alive", State: "serving", Self: true,
			Figures: &status.Figures{Requests: 1, Hits: map[string]float64{"disk": 0.5}}},
		{Name: "stopped-1", Region: here, Membership: "left", State: "unreachable", Absent: true},
		{Name: "dead-1", Region: here, Membership: "dead", State: "unreachable", Absent: true},
		{Name: "removed-1", Region: here, Membership: "left", State: "unreachable"},
	}

	public, operators := httptest.NewRecorder(), httptest.NewRecorder()
	r := httptest.NewRequest(http.MethodGet, "http://x.example/network", nil)
	pages.Network(public, r, v)
	pages.Operators(operators, r, v, status.Operators{RegionsFolder: "regions", AppliedRevision: "3-1a2b3c4d5e6f"})

	for _, tt := range []struct {
		text              string
		public, operators bool
	}{
		{"self-1 is alone", true, true},
		{"stopped-1 and dead-1 are down.", true, true},
		{"1 of 3 working", true, true},
		{"Hits on disk", true, true},
		{"edge members forget stopped-1", false, true},
		{"edge members forget removed-1", false, false},
		{"3-1a2b3c4d5e6f", false, true},
		{"Region files are read from", false, false},
	} {
		inPublic := strings.Contains(public.Body.String(), tt.text)
		inOperators := strings.Contains(operators.Body.String(), tt.text)
		if inPublic != tt.public || inOperators != tt.operators {
			t.Errorf("%q is on the public page: %v, on the operators' page: %v", tt.text, inPublic, inOperators)
		}
	}
}
