package e2e

import (
	"encoding/json"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"go.yaml.in/yaml/v4"
)

// monitoringQuery is a PromQL expression of an alert or the dashboard. template is its summary or legend.
type monitoringQuery struct{ name, expr, template string }

func monitoringFile(t *testing.T, name string) string {
	text, err := os.ReadFile(filepath.Join(Root(t), "deploy/monitoring", name))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func promtool(t *testing.T, input string, args ...string) {
	t.Helper()
	if _, err := exec.LookPath("promtool"); err != nil {
		t.Skip("promtool is not installed; run .ci/tools all")
	}
	cmd := exec.Command("promtool", args...)
	cmd.Dir, cmd.Stdin = filepath.Join(Root(t), "deploy/monitoring"), strings.NewReader(input)
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("promtool %v: %v\n%s", args, err, out)
	}
}

func alertQueries(t *testing.T) (queries []monitoringQuery) {
	var file struct {
		Groups []struct {
			Rules []struct {
				Alert, Expr string
				Annotations map[string]string
			}
		}
	}
	if err := yaml.Load([]byte(monitoringFile(t, "alerts.yml")), &file); err != nil || len(file.Groups) == 0 {
		t.Fatalf("alerts.yml has no groups: %v", err)
	}
	for _, group := range file.Groups {
		for _, r := range group.Rules {
			queries = append(queries, monitoringQuery{r.Alert, r.Expr, r.Annotations["summary"]})
		}
	}
	return queries
}

func dashboardQueries(t *testing.T) (queries []monitoringQuery) {
	var file struct {
		Templating struct {
			List []struct{ Name, Type, Query string }
		}
		Panels []struct {
			Title   string
			Targets []struct{ Expr, LegendFormat string }
		}
	}
	text := strings.NewReplacer("$__rate_interval", "5m", "$__range", "6h", "$instance", ".+", "$region", ".+").
		Replace(monitoringFile(t, "dashboard.json"))
	if err := json.Unmarshal([]byte(text), &file); err != nil || len(file.Panels) == 0 {
		t.Fatalf("dashboard.json has no panels: %v", err)
	}
	labelValues := regexp.MustCompile(`^label_values\((.*), (\w+)\)$`)
	for _, v := range file.Templating.List {
		if v.Type == "query" {
			queries = append(queries, monitoringQuery{v.Name, labelValues.ReplaceAllString(v.Query, "sum by ($2) ($1)"), ""})
		}
	}
	for _, panel := range file.Panels {
		for _, target := range panel.Targets {
			queries = append(queries, monitoringQuery{panel.Title, target.Expr, target.LegendFormat})
		}
	}
	return queries
}

func TestMonitoringAlertsHaveCasesAndDocs(t *testing.T) {
	cases, docs := monitoringFile(t, "alerts_test.yml"), monitoringFile(t, "../../docs/monitoring.md")
	for _, q := range alertQueries(t) {
		if !strings.Contains(cases, "alertname: "+q.name+"\n") || !strings.Contains(docs, "| `"+q.name+"` |") {
			t.Errorf("%s needs a case in alerts_test.yml and a row in docs/monitoring.md", q.name)
		}
	}
}

func TestMonitoringFilesPassPromtool(t *testing.T) {
	t.Parallel()

	promtool(t, "", "check", "config", "prometheus.yml")
	promtool(t, "", "test", "rules", "alerts_test.yml")
	rules := "groups:\n- name: dashboard\n  rules:\n"
	for i, q := range dashboardQueries(t) {
		rules += fmt.Sprintf("  - {record: query%d, expr: %q}\n", i, q.expr)
	}
	promtool(t, rules, "check", "rules", "/dev/stdin")
}

func needPrometheus(t *testing.T) {
	if _, err := exec.LookPath("prometheus"); err != nil {
		t.Skip("prometheus is not installed; run .ci/tools all")
	}
}

// startPrometheus runs Prometheus with the example configuration. edges are the admin ports to scrape.
func (c chain) startPrometheus(t *testing.T, interval string, edges ...int) {
	var targets []string
	for _, port := range edges {
		targets = append(targets, strconv.Quote(c.addr(port)))
	}

	c.write("alerts.yml", "%s", monitoringFile(t, "alerts.yml"))
	config := strings.NewReplacer("15s", interval, "127.0.0.1:9000", c.addr(chainOriginAdmin),
		`"127.0.0.1:9081", "127.0.0.1:9082", "127.0.0.1:9083"`, strings.Join(targets, ", "),
	).Replace(monitoringFile(t, "prometheus.yml"))
	c.Process("prometheus", "--config.file", c.write("prometheus.yml", "%s", config),
		"--storage.tsdb.path", t.TempDir(), "--web.listen-address", c.addr(chainPrometheus))
}

// checkMonitoring lets Prometheus scrape the programs with the example configuration, and runs all queries.
func (c chain) checkMonitoring(t *testing.T) {
	needPrometheus(t)
	c = chain{&Network{Dir: c.Dir, t: t, offset: c.offset}}
	c.startPrometheus(t, "1s", 9081, 9082)
	for range 3 { // a miss and hits
		c.Get(europe, "/info/species")
	}
	for _, port := range []int{9081, 9082, chainOriginAdmin} {
		promtool(t, c.Get(port, "/metrics").Text, "check", "metrics")
	}
	dashboard := dashboardQueries(t)
	Within(t, time.Minute, "data in every panel", func() error {
		c.Get(europe, "/info/species") // the tables of usage show only what has grown between two scrapes
		for _, q := range append(dashboard, monitoringQuery{name: "all targets", expr: "sum(up) == 3"}) {
			if series, err := c.query(q.expr); len(series) == 0 {
				return fmt.Errorf("%s has no data (error: %v)", q.name, err)
			}
		}
		return nil
	})
	for _, q := range append(alertQueries(t), dashboard...) {
		c.checkNames(q)
	}
}

type promSeries struct {
	Metric map[string]string
	Value  [2]any // the time, and the number as text
}

func (s promSeries) number() float64 {
	number, _ := strconv.ParseFloat(fmt.Sprint(s.Value[1]), 64)
	return number
}

func (c chain) query(expr string) ([]promSeries, error) { return c.queryAt(expr, time.Now()) }

func (c chain) queryAt(expr string, at time.Time) ([]promSeries, error) {
	query := url.Values{"query": {expr}, "time": {at.Format(time.RFC3339Nano)}}
	r, err := c.Ask("GET", chainPrometheus, "/api/v1/query?"+query.Encode(), "")
	if err != nil {
		return nil, err
	}
	var body struct{ Data struct{ Result []promSeries } }
	if r.StatusCode != 200 || json.Unmarshal([]byte(r.Text), &body) != nil {
		return nil, fmt.Errorf("%s: %s", r.Status, r.Text)
	}
	return body.Data.Result, nil
}

var (
	promSelector = regexp.MustCompile(`\b((?:mirrornet|process|go)_\w+|up)\b(\{[^}]*\})?`)
	promMatcher  = regexp.MustCompile(`(\w+)[=!~]+"[^"]*"`)
	promLabels   = regexp.MustCompile(`(?:by \(|\$labels\.|\{\{)(\w+(?:, \w+)*)`)
	// absentMatchers match no series while all programs are healthy, and the network has only the default dataset and
	// blocks nobody.
	absentMatchers = []string{`status="5xx"`, `result=~"error|5xx"`, `result="clock"`, `dataset!="default"`,
		`action="block"`}
)

// checkNames checks that the programs publish each metric, label and label value of a query.
func (c chain) checkNames(q monitoringQuery) {
	selectors := promSelector.FindAllStringSubmatch(q.expr, -1)
	if len(selectors) == 0 {
		c.t.Errorf("%s uses no known metric", q.name)
	}
	for _, selector := range selectors {
		var matchers []string
		for _, m := range promMatcher.FindAllStringSubmatch(selector[2], -1) {
			matchers = append(matchers, m[1]+`!=""`)
			if !slices.Contains(absentMatchers, m[0]) {
				matchers = append(matchers, m[0])
			}
		}
		for _, list := range promLabels.FindAllStringSubmatch(q.expr+q.template, -1) {
			for label := range strings.SplitSeq(list[1], ", ") {
				if label != "le" || strings.HasSuffix(selector[1], "_bucket") { // a histogram's count has no bounds
					matchers = append(matchers, label+`!=""`)
				}
			}
		}
		expr := selector[1] + "{" + strings.Join(matchers, ",") + "}"
		if series, err := c.query(expr); len(series) == 0 {
			c.t.Errorf("%s: no program publishes %s (error: %v)", q.name, expr, err)
		}
	}
}
