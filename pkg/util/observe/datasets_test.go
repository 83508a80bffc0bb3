package observe_test

import (
	"net/http/httptest"
	"strings"
	"testing"

	"mirrornet/pkg/util/observe"
)

func TestRequestsAreCountedByDataset(t *testing.T) {
	m := observe.NewMetrics("n", "r")
	for _, o := range []observe.Outcome{
		{Action: "serve", Cache: "hit", Tier: "lane", Status: 200},
		{Action: "serve", Cache: "hit", Tier: "lane", Status: 200, Dataset: "e115"},
		{Action: "serve", Cache: "hit", Tier: "memory", Status: 200, Dataset: "e115"},
		{Action: "self", Status: 200, Dataset: "grch37"},
	} {
		m.Request(o)
	}

	w := httptest.NewRecorder()
	m.Handler().ServeHTTP(w, httptest.NewRequest("GET", "/metrics", nil))
	page := w.Body.String()

	for _, want := range []string{
		`mirrornet_dataset_requests_total{cache="hit",dataset="default",node="n",region="r",status="2xx"} 1`,
		`mirrornet_dataset_requests_total{cache="hit",dataset="e115",node="n",region="r",status="2xx"} 2`,
		`mirrornet_requests_total{action="serve",cache="hit",from="",` +
			`node="n",region="r",status="2xx",tier="lane"} 2`,
	} {
		if !strings.Contains(page, want) {
			t.Errorf("the metrics lack %s", want)
		}
	}
	if strings.Contains(page, "grch37") {
		t.Error("a request about the node was counted for a dataset")
	}
}
