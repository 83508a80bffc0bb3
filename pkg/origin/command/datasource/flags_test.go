package datasource

import (
	"cmp"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"

	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/test/kit/tabixtest"
	"mirrornet/pkg/util/observe"
)

// parse reads and checks a command line.
func parse(line string) (*List, error) {
	list, flags := new(List), pflag.NewFlagSet("", pflag.ContinueOnError)
	list.Add(flags)
	if err := flags.Parse(strings.Fields(line)); err != nil {
		return nil, err
	}
	return list, list.Check()
}

func TestFlagsThatGoTogether(t *testing.T) {
	const mirror = "--upstream http://api.test "
	const follow = "--follow http://data.test --public-key RWQf6LRCGA9i53mlYecO4IzT51TGPpvWucNSCh1CBM0QTaLn73Y7GFO3 "

	for _, c := range [][2]string{ // a command line, and a part of its refusal
		{"--offline --cache-dir d --release 115 --cache-size 4MiB", ""},
		{"--dsn u@tcp(h)/ --release 115 --dsn-connections 2 --dsn-password-file f", ""},
		{"--db d --host a.test --sample", ""},
		{"--sample --db d", "--sample excludes real data"},
		{mirror + "--sample", "--sample excludes real data"},
		{"--offline", "--offline needs --cache-dir"},
		{mirror + "--cache-size 1GiB", "--cache-size needs"},
		{"--cache-dir d", "--cache-dir needs"},
		{"--db d --release 115", "--release requires"},
		{"--dsn-connections 2", "--dsn-connections requires"},
		{"--dsn-password-file f", "--dsn-password-file requires"},
		{"--db d.sqlite --offer", "--offer requires"},
		{"--sample --offer", "--offer requires"},
		{mirror + "--ga4gh-references f", "--ga4gh-references needs"},
		{mirror + "--db d --ga4gh-references f --scores f --variant-files f --no-forward /VEP/,ld", ""},

		{"--upstream-wait 1s", "need --upstream"},
		{mirror + "--upstream-timeout 1s --upstream-wait 1ms --upstream-per-second 0 --upstream-concurrent 1", ""},
		{mirror + "--upstream-timeout 24h --upstream-wait 24h", ""},
		{mirror + "--upstream-timeout 999ms", "--upstream-timeout is 999ms"},
		{mirror + "--upstream-timeout 25h", "--upstream-timeout is 25h"},
		{mirror + "--upstream-wait 0s", "--upstream-wait is 0s"},
		{mirror + "--upstream-wait 25h", "--upstream-wait is 25h"},
		{mirror + "--upstream-per-second -1", "--upstream-per-second is -1"},
		{mirror + "--upstream-concurrent 0", "--upstream-concurrent is 0"},

		{follow + "--db d --offer --follow-interval 100ms", ""},
		{follow + "--db d --follow-interval 99ms", "write 100ms or more"},
		{follow, "--follow requires --db"},
		{"--db d --species human", "require --follow"},
		{"--db d --follow http://data.test", "requires --public-key"},

		{"--site http://a.test/rest", ""},
		{"--site https://a.test/?x", "not a base URL"},
		{"--site https://a.test/#x", "not a base URL"},
		{"--site https:///x", "not a base URL"},
		{"--site %", "not a base URL"},

		{"--db d --host a.test", "--host a.test has no source"},
		{"--site https://a.test --host b.test --db d", "before the first --host"},
		{"--host a.test:80", "not a hostname"},
		{"--host a.test --db d --host b.test,A.test.", "a.test is named twice"},
		{"--db d --host a.test,b.test --offline", "--host a.test: --offline needs"},
	} {
		if _, err := parse(c[0]); (err == nil) != (c[1] == "") || !strings.Contains(fmt.Sprint(err), c[1]) {
			t.Errorf("%s: %v, want %q", c[0], err, c[1])
		}
	}
}

func TestPasswordComesFromAFileOrTheEnvironment(t *testing.T) {
	file := filepath.Join(t.TempDir(), "password")
	if err := os.WriteFile(file, []byte(" of a file \r\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	t.Setenv(passwordEnv, "of the environment")

	for name, want := range map[string]string{"": "of the environment", file: " of a file "} {
		if got, err := (&ServerFlags{DSN: "u@tcp(h)/", passwordFile: name}).password(); got != want || err != nil {
			t.Errorf("%q, %v; want %q", got, err, want)
		}
	}
}

func TestReferenceSetsOfSeveralFiles(t *testing.T) {
	var files []string
	for i, id := range []string{"a", "b", "a"} {
		files = append(files, filepath.Join(t.TempDir(), fmt.Sprint(i)))
		text := fmt.Sprintf(`{"referenceSets":[{"id":%q,"md5":"%032d","sequences":[{"name":"1","length":9,`+
			`"md5":"%032[2]d"}]}]}`, id, i)
		if err := os.WriteFile(files[i], []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}

	sample := &genome{tempDir: "sample"}
	sets, err := sample.readReferenceSets(t.Context(), files[:2])
	if err != nil || len(sets) != 2 || sets[0].ID != "a" || sets[1].ID != "b" {
		t.Errorf("%+v, %v", sets, err)
	}
	if _, err := sample.readReferenceSets(t.Context(), files); !strings.Contains(fmt.Sprint(err), `"id" "a"`) {
		t.Errorf("a repeated ID: %v", err)
	}
}

func TestDataFilesAndWorkersOfAGenome(t *testing.T) {
	dir := t.TempDir()
	write := func(name, text string) string {
		path := filepath.Join(dir, name)
		if err := cmp.Or(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, []byte(text), 0o644)); err != nil {
			t.Fatal(err)
		}
		return path
	}

	write("dumps/yeti/core/table.sql",
		"CREATE TABLE `meta` (\n`meta_id` int,\n`species_id` int,\n`meta_key` text,\n`meta_value` text\n);\n")
	write("dumps/yeti/core/meta.txt",
		"1\t\\N\tschema_version\t115\n2\t1\tspecies.production_name\tyeti\n3\t1\tassembly.default\tY2\n")
	db := filepath.Join(dir, "genome.sqlite")
	if _, err := load.Run(t.Context(), load.Config{From: filepath.Join(dir, "dumps"), DB: db}); err != nil {
		t.Fatal(err)
	}
	tabixtest.Write(t, filepath.Join(dir, "a.vcf.gz"), "##fileformat=VCFv4.2\n"+
		"#CHROM\tPOS\tID\tREF\tALT\tQUAL\tFILTER\tINFO\n1\t5\trs1\tA\tC\t.\t.\t.\n", 1, 2, 2)

	for _, c := range [][3]string{ // the collection's species and assembly, and a part of the refusal
		{"yeti", "y2", "<nil>"},
		{"yeti", "Y1", "is for yeti Y1; use files for the served yeti Y2"},
		{"human", "Y2", `"human", which is not served`},
	} {
		list, _ := parse("--db " + db + " --variant-files " + write("files.json", fmt.Sprintf(
			`{"collections":[{"id":"a","species":%q,"assembly":%q,"filename_template":"a.vcf.gz"}]}`, c[0], c[1])))

		s := &Source{Config: origin.Config{Logger: slog.New(slog.DiscardHandler)}, memory: 128 << 20}
		err := s.OpenData(t.Context(), list.current)
		if !strings.Contains(fmt.Sprint(err), c[2]) {
			t.Errorf("%q: %v", c, err)
		}
		if err == nil && s.Config.Workers != min(4*runtime.GOMAXPROCS(0), 8) {
			t.Errorf("%d workers for 128 MiB", s.Config.Workers)
		}
		s.Close()
	}
}

// wantMetrics checks lines of /metrics, which are given without their common prefix.
func wantMetrics(t *testing.T, metrics *observe.Metrics, lines ...string) {
	t.Helper()
	w := httptest.NewRecorder()
	metrics.Handler().ServeHTTP(w, httptest.NewRequest("GET", "/metrics", nil))
	for _, line := range lines {
		if !strings.Contains(w.Body.String(), "\nmirrornet_"+line+"\n") {
			t.Errorf("the metrics lack %s", line)
		}
	}
}

func TestMetricsOfTheUpstreamServer(t *testing.T) {
	metrics, status := observe.NewMetrics("origin", ""), apispec.UpstreamStatus{State: apispec.UpstreamSlow}
	observeStatus(func() apispec.UpstreamStatus { return status }, metrics, nil)
	wantMetrics(t, metrics, "upstream_down 0", "upstream_slow 1", "upstream_offline 0", "upstream_state_since_seconds 0",
		"upstream_quota_left NaN", "upstream_quota_limit NaN", "upstream_outage_answered 0")

	status = apispec.UpstreamStatus{State: apispec.UpstreamDown, Since: time.Unix(2, 0), Waiting: 3, Running: 4,
		StoredAnswers: 5, Quota: &apispec.UpstreamQuota{Left: 6, Limit: 7},
		Outage: &apispec.UpstreamOutage{Answered: 8, Failed: 9}}
	wantMetrics(t, metrics, "upstream_down 1", "upstream_slow 0", "upstream_state_since_seconds 2",
		"upstream_queue_length 3", "upstream_running_requests 4", "upstream_stored_answers 5", "upstream_quota_left 6",
		"upstream_quota_limit 7", "upstream_outage_answered 8", "upstream_outage_failed 9")
}

func TestEachHostGetsItsMirror(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", apispec.JSON)
		fmt.Fprintf(w, `{"releases":[%s]}`, r.URL.Path[1:4])
	}))
	defer server.Close()

	list, err := parse(fmt.Sprintf("--upstream %s/115 --upstream-timeout 90500ms --no-forward vep,VEP "+
		"--host old.test,older.test --upstream %[1]s/110 --cache-dir %s", server.URL, t.TempDir()))
	if err != nil {
		t.Fatal(err)
	}

	metrics := observe.NewMetrics("origin", "")
	opened, err := list.Open(t.Context(), origin.Config{Logger: slog.New(slog.DiscardHandler), Metrics: metrics}, 0)
	for _, s := range opened {
		defer s.Close()
	}
	if err != nil {
		t.Fatal(err)
	}

	for host, release := range map[string]string{"": "115", "old.test": "110", "OLDER.test.:80": "110"} {
		w := askMirror(opened[0], "http://"+cmp.Or(host, "other.test")+"/xrefs/id/A", "")
		if w.Body.String() != `{"releases":[`+release+`]}` || w.Header().Get(header.Release) != release {
			t.Errorf("%q: %v %s", host, w.Header(), w.Body)
		}
	}

	first, second := opened[0].Handler.Catalogue(), opened[1].Handler.Catalogue()
	got := fmt.Sprint(first.Release, *first.Upstream, second.Release, *second.Upstream, opened[1].Config.Site)
	if want := "115{127.0.0.1 [vep] 91}110{127.0.0.1 [] 600}https://old.test"; got != want {
		t.Errorf("%s, want %s", got, want)
	}

	const old = `{host="old.test,older.test"} `
	wantMetrics(t, metrics, `upstream_stored_answers{host=""} 1`, "upstream_retries_total"+old+"0",
		"upstream_combined_total"+old+"0", "upstream_queue_full_total"+old+"0", "disk_failing"+old+"0",
		"upstream_paused_until_seconds"+old+"0", "pull_failing"+old+"0", "switch_failing"+old+"0",
		"unpublished_seconds"+old+"0")
}
