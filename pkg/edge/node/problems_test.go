package node

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"mirrornet/pkg/edge/problems"
	"mirrornet/pkg/protocol/problem"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/util/observe"
)

func TestMetricsOfProblemsAndData(t *testing.T) {
	m := observe.NewMetrics("asia-1", "asia")
	registerProblemMetrics(m, func() problems.List {
		return problems.ForOperators(status.Report{}, []problem.Problem{
			problem.New(problem.RestartNeeded, "gossip.label", ""), problem.New(problem.RestartNeeded, "state", ""),
			problem.New(problem.CertificateExpired, "", ""),
		})
	})
	registerDataMetrics(m, func() status.Report {
		return status.Report{Served: map[region.DatasetName]status.Served{
			"default": {Release: "115", Serial: 7, Species: status.Species{"homo_sapiens": {Release: "112"}}},
			"mirror":  {Release: "114"},
		}}
	})

	w := httptest.NewRecorder()
	m.Handler().ServeHTTP(w, httptest.NewRequest(http.MethodGet, "/metrics", nil))
	got := strings.ReplaceAll(w.Body.String(), `,node="asia-1",region="asia"`, "")

	for _, want := range []string{
		`mirrornet_problems{code="certificate_expired",severity="failing"} 1`,
		`mirrornet_problems{code="memcached_down",severity="degraded"} 0`,
		`mirrornet_problems{code="restart_needed",severity="note"} 2`,
		`mirrornet_served_serial{dataset="default"} 7`,
		`mirrornet_served_serial{dataset="mirror"} 0`,
		`mirrornet_served_release{dataset="default",release="112",species="homo_sapiens"} 1`,
		`mirrornet_served_release{dataset="mirror",release="114",species=""} 1`,
	} {
		if !strings.Contains(got, want+"\n") {
			t.Errorf("the metrics lack %s", want)
		}
	}
}
