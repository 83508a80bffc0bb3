package livecheck

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mirrornet/pkg/edge/admin/adminapi"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/problem"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/route/health"
	"mirrornet/pkg/test/kit/storetest"
)

func TestAdviceForAnOriginWithOtherData(t *testing.T) {
	origin := status.Origin{Order: 3, State: "serving", Role: status.OtherData}
	expect(t, newChecker().judgeOrigin(originGroup{}, origin, ""), Warning, "edge promote 3")

	origin.Replica = true
	expect(t, newChecker().judgeOrigin(originGroup{}, origin, ""), Warning, "Correct replicas")
}

func TestOriginThatMustNotLead(t *testing.T) {
	leading := status.Origin{Order: 1, State: "serving", Role: status.Leading, Published: &status.Published{Serial: 1}}

	for want, standby := range map[string]status.Origin{
		"edge promote 2": {State: "unused", Role: status.Excluded, BarredSample: true},
		"sample": {State: "unused", Role: status.Excluded, BarredSample: true, Replica: true,
			Unused: status.ReplicaOtherData},
		"another key": {State: "serving", Role: status.SameData, OtherKey: true},
	} {
		standby.Order, standby.Published = 2, &status.Published{Serial: 9}
		group := originGroup{states: []status.Origin{leading, standby}}

		results := newChecker().judgeOrigins(group, make([]adminapi.Origin, 2))
		if len(results) != 2 || results[0].State != OK {
			t.Fatalf("%+v: got %+v, want one line for each origin, and no fault of the first", standby, results)
		}
		expect(t, results[1], Warning, want)
	}
}

func TestOnlyOriginHasTheSample(t *testing.T) {
	group := originGroup{states: []status.Origin{{Order: 1, State: "unused", Role: status.Excluded, BarredSample: true}}}
	expect(t, newChecker().judgeOrigins(group, make([]adminapi.Origin, 1))[0], Failed, "edge promote 1")
}

func TestReplicaThatTakesNoMisses(t *testing.T) {
	pulling := status.Origin{State: "unreachable", FirstPull: true, Pull: &apispec.Pull{Serial: 7, Done: 5e8, Total: 2e9}}
	failing := status.Origin{State: "unreachable", FirstPull: true, Pull: &apispec.Pull{Failing: true}}
	differing := status.Origin{State: "serving", Role: status.OtherData, Near: true, Unused: status.ReplicaOtherData,
		Published: &status.Published{Serial: 2}}
	catchingUp := differing
	catchingUp.CatchingUp = true

	for _, c := range []struct {
		leading *status.Published
		replica status.Origin
		state   State
		want    string
	}{
		{nil, pulling, OK, "serial 7, 25% of 2.0 GB"},
		{nil, failing, Warning, "fails to pull"},
		{nil, differing, Warning, "run origin publish"},
		{&status.Published{Serial: 1}, differing, OK, "until a pull has ended"}, // the leading origin's line has the fault
		{&status.Published{Serial: 2}, differing, Warning, "Let the replica pull"},
		{&status.Published{Serial: 3}, differing, Warning, "it is behind"},
		{&status.Published{Serial: 3}, catchingUp, OK, "until a pull has ended"},
	} {
		c.replica.Order = 2
		states := []status.Origin{{Order: 1, State: "serving", Role: status.Leading, Published: c.leading}, c.replica}

		results := newChecker().judgeOrigins(originGroup{states: states}, make([]adminapi.Origin, 2))
		expect(t, results[len(results)-1], c.state, c.want)
	}
}

func TestEachFaultOfTheDiskHasALine(t *testing.T) {
	c := newChecker()
	c.Node.NodeProblems = []problem.Problem{problem.New(problem.DiskFull, "", "it is full").Advise("free space"),
		problem.New(problem.FileTooLarge, "", "/a was too large").Advise("raise it")}

	results := c.checkDisk(t.Context())
	if len(results) != 2 {
		t.Fatalf("got %+v, want two warnings", results)
	}
	expect(t, results[0], Warning, "free space")
	expect(t, results[1], Warning, "raise it")
	expect(t, c.checkProblems(t.Context())[0], OK, "")
}

func TestAdviceForAnUnreachableSite(t *testing.T) {
	c := newChecker()
	c.Node.Sites = []status.Site{{OriginURLs: []string{"https://ftp.example.test/pub"}}}
	down := status.Origin{State: "unreachable"}

	expect(t, c.judgeOrigin(originGroup{}, down, "https://ftp.example.test/pub"), Failed, "Stored files")
	expect(t, c.judgeOrigin(originGroup{}, down, "https://api.example.test"), Failed, "Start the origin")
}

func TestAdviceForAnOriginThatFailsItsProbes(t *testing.T) {
	const base = "http://origin.example.test"

	const noResponse = 0
	for code, want := range map[int]string{503: "MariaDB", 404: "correct origins", noResponse: "Start the origin"} {
		c := newChecker()
		c.Node.Health = []health.TargetStatus{
			{Target: health.Target{Kind: health.Origin, URL: base}, Err: "it fails", ErrStatus: code},
		}
		expect(t, c.judgeOrigin(originGroup{}, status.Origin{State: "unreachable"}, base), Failed, want)
	}
}

func TestAdviceForMemcachedWithAPassword(t *testing.T) {
	passwords := filepath.Join(t.TempDir(), "passwords")
	if err := os.WriteFile(passwords, []byte("edge:secret\n"), 0o600); err != nil {
		t.Fatal(err)
	}

	daemon, c := storetest.Memcached(t, "--auth-file", passwords), newChecker()
	c.Local = true
	expect(t, c.judgeMemcached(t.Context(), daemon.Socket), Failed, "without a password")

	daemon.Kill()
	expect(t, c.judgeMemcached(t.Context(), daemon.Socket), Failed, "Start memcached")
}

func TestSiteThatDeliversNoFile(t *testing.T) {
	c := newChecker()
	c.Node.Denials = []status.Denial{{Dataset: "default", Origin: 1, Status: 404, Type: "text/html"},
		{Dataset: "ftp", Origin: 1, Status: 301, MovedTo: "https://new.example.test/pub"}}

	judge := func(group originGroup) Result {
		group.states = []status.Origin{{Order: 1, State: "serving"}}
		return worst(c.judgeOrigins(group, []adminapi.Origin{{URL: "https://ftp.example.test"}})...)
	}
	expect(t, judge(originGroup{}), Warning, "404 (text/html)")
	expect(t, judge(originGroup{dataset: "ftp"}), Warning, "https://new.example.test/pub")
	expect(t, judge(originGroup{dataset: "other"}), OK, "serving")
}

func TestClosedRegionIsToldOfTheWaitAfterRepair(t *testing.T) {
	c := newChecker()
	c.Node.State, c.region.Closed = "serving", true
	expect(t, c.checkState(t.Context())[0], Failed, "After a repair")
}

func TestUntestedGo(t *testing.T) {
	c := newChecker()
	if results := c.checkGo(t.Context()); len(results) != 0 {
		t.Errorf("a tested Go gives %+v, want no line", results)
	}

	c.setup.UntestedGo = "go1.99.2"
	expect(t, c.checkGo(t.Context())[0], Warning, "go1.99.2")
}

func TestAnotherServerInAnOriginsPlace(t *testing.T) {
	foreign := status.Origin{Order: 1, State: "unreachable", Instead: &status.Foreign{Status: 200, Type: "text/html"}}
	origins := []adminapi.Origin{{URL: "http://a.example.test"}, {URL: "http://b.example.test"}}

	judge := func(states ...status.Origin) Result {
		return worst(newChecker().judgeOrigins(originGroup{states: states}, origins)...)
	}
	expect(t, judge(foreign), Failed, "status 200 and type text/html")
	expect(t, judge(foreign, status.Origin{Order: 2, State: "serving"}), Warning, "status 200 and type text/html")
}

func TestStandbyWithAnotherAssemblyIsNotOfferedForPromotion(t *testing.T) {
	standby := status.Origin{Order: 2, State: "serving", Role: status.OtherData, OtherAssembly: true}

	got := newChecker().judgeOrigin(originGroup{}, standby, "")
	expect(t, got, Warning, "another assembly")
	if strings.Contains(got.Advice, "promote") {
		t.Errorf("got the advice %q", got.Advice)
	}
}

func TestCheckPrintsTheProblemsOfOtherNodes(t *testing.T) {
	c := newChecker()
	c.peers = func() []peer {
		down := []status.Origin{{Order: 1, State: "unreachable"}}
		own := status.Node{Name: "asia-1", Figures: &status.Figures{Origins: down}}
		return []peer{{Name: "asia-1", report: status.Report{Nodes: []status.Node{own}}}}
	}
	expect(t, c.checkProblems(t.Context())[0], Warning, "Origin 1 of asia-1 is down")
}

func TestPlainOriginIsOnlyNoted(t *testing.T) {
	c := newChecker()
	c.Node.PlainOrigins = []string{"http://192.0.2.1:8000"}

	expect(t, c.checkPlainOrigins(t.Context())[0], OK, "plain HTTP")
	expect(t, c.checkProblems(t.Context())[0], OK, "")
}

func TestOriginWithoutDataHasOneLine(t *testing.T) {
	c := newChecker()
	c.setup.Origins = []adminapi.Origin{{URL: "http://a.test"}, {URL: "http://a.test:8000"}}
	c.Node.NodeProblems = []problem.Problem{
		problem.New(problem.OriginWithoutData, "http://a.test:8000", "it has no data").Advise("give it some"),
	}

	for state, want := range map[string]string{"serving": "give it some", "unreachable": "Start the origin"} {
		group := originGroup{states: []status.Origin{{Order: 1, State: "serving"}, {Order: 2, State: state}}}

		results := c.judgeOrigins(group, c.setup.Origins)
		if len(results) != 2 || results[0].State != OK {
			t.Fatalf("%s: got %+v, want one line for each origin, and no fault of the first", state, results)
		}
		expect(t, results[1], Warning, want)
	}
	expect(t, c.checkProblems(t.Context())[0], OK, "")
}

func TestOriginThatIsSlowWithOneClass(t *testing.T) {
	origin := status.Origin{State: "serving", SlowClasses: []string{"vep"}}
	expect(t, newChecker().judgeOrigin(originGroup{}, origin, ""), Warning, "/vep")
}

func TestOriginThatLimitsTheProbes(t *testing.T) {
	group := originGroup{states: []status.Origin{{Order: 1, State: "unreachable", RateLimited: true}}}

	results := newChecker().judgeOrigins(group, []adminapi.Origin{{URL: "http://a.example.test"}})
	if len(results) != 1 || !strings.Contains(results[0].Advice, "--edges") {
		t.Fatalf("got %+v, want one line that names --edges", results)
	}
	expect(t, results[0], Failed, "probes with 429")
}

func TestExpiredCertificateAffectsClients(t *testing.T) {
	c := newChecker()
	c.Node.NodeProblems = []problem.Problem{problem.New(problem.RestartNeeded, "", "a setting has changed"),
		problem.New(problem.CertificateExpired, "", "the certificate expired")}

	got := c.checkProblems(t.Context())
	if len(got) != 2 || got[0].Detail != "the certificate expired" || !got[0].HitsClients || got[1].HitsClients {
		t.Errorf("got %+v, want two lines, and the certificate first", got)
	}
}
