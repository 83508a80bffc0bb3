package topology

import (
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"mirrornet/pkg/route/health"
)

// asiaAtEurope is the probe target of asia's hostname at europe-1's address.
var asiaAtEurope = "hostname asia.test at " + europe1V4.ID

// startChecker returns a scene in which this node answers DNS, and gets in at europe-1's address.
func startChecker(t *testing.T) *scene {
	s := newScene(t, "europe-1", "africa-1")
	s.config.AnswersDNS = true

	entranceProbes := passing
	entranceProbes.LastOK = secondsAgo(1)
	together(listing("europe-1", europe1V4), reporting("asia-1", works, europe1V4),
		results(entranceProbes, europe1V4.ID))(s)
	return s
}

// hasReported publishes a node's report on europe-1's address. With a cause, it lists asia's hostname.
func hasReported(node, cause string, left time.Duration) func(*scene) {
	return func(s *scene) {
		report := unserved{}
		for _, h := range startChecker(s.t).snapshot().hostnames {
			if h.name == "asia.test" && cause != "" {
				report[h.key] = cause
			}
		}

		s.Share(EntranceTopic, reportSubject(europe1V4, node), report.encode())
		s.statements[len(s.statements)-1].Left = left
	}
}

// causeAtEurope returns why europe cannot serve asia's hostname, or "".
func causeAtEurope(snap *Snapshot) string {
	for _, fault := range snap.hostnameFaults("europe") {
		if fault.Hostname == "asia.test" {
			return fault.Cause
		}
	}
	return ""
}

func TestReportFollowsTheProbesOfAHostname(t *testing.T) {
	failing := results(health.TargetStatus{State: health.Unreachable, Err: "status 404",
		Since: secondsAgo(5), Failed: secondsAgo(1)}, asiaAtEurope)
	name := func(change func(*health.TargetStatus)) func(*scene) {
		return together(failing, probing(change, asiaAtEurope))
	}
	entrance := func(change func(*health.TargetStatus)) func(*scene) {
		return together(failing, probing(change, europe1V4.ID))
	}

	wrongName := name(func(p *health.TargetStatus) { p.WrongName, p.Since, p.Err = true, p.Failed, "wrong name" })
	entranceFails := entrance(func(p *health.TargetStatus) { p.Failed = secondsAgo(2) })
	neverGotIn := together(reporting("asia-1", unproven, europe1V4), results(refused, europe1V4.ID))
	wasListed := hasReported("asia-1", "earlier", 0)

	report := func(s *scene) string { return causeAtEurope(s.witness().Snapshot()) }
	checkSituations(t, startChecker, report, []situation[string]{
		{"it works", results(passing, asiaAtEurope), ""},
		{"it fails alone", failing, "status 404"},
		{"it has only begun to fail", name(func(p *health.TargetStatus) { p.Since = secondsAgo(3) }), ""},
		{"the certificate lacks it", wrongName, "wrong name"},
		{"the same where no node has got in", together(neverGotIn, wrongName), "wrong name"},
		{"another failure there", together(wasListed, neverGotIn, failing), ""},

		{"the entrance has failed too", entranceFails, ""},
		{"the same after a report", together(wasListed, entranceFails), "earlier"},
		{"the entrance has not responded since", entrance(func(p *health.TargetStatus) { p.LastOK = secondsAgo(6) }), ""},
		{"the entrance has given a page", entrance(func(p *health.TargetStatus) { p.LastForeign = secondsAgo(2) }), ""},

		{"no result after a report", together(wasListed, results(health.TargetStatus{State: health.Unknown}, asiaAtEurope)),
			"earlier"},
		{"its first success after a report", together(wasListed, name(func(p *health.TargetStatus) { p.Err = "" })), ""},
	})
}

func TestReportThatCounts(t *testing.T) {
	noChecker := reporting("asia-1", abstains, europe1V4)
	older, newer := hasReported("gone-1", "older", time.Hour), hasReported("gone-2", "newer", 2*time.Hour)
	own := hasReported("asia-1", "own", time.Minute)

	read := func(s *scene) string { return causeAtEurope(s.snapshot()) }
	checkSituations(t, startChecker, read, []situation[string]{
		{"the checker's", together(older, own, newer), "own"},
		{"the newest without a checker", together(noChecker, own, newer, older), "newer"},
		{"none without a name server", together(own, func(s *scene) { s.config.AnswersDNS = false }), ""},
	})
}

func TestAgeingReportIsPublishedAgain(t *testing.T) {
	for left, want := range map[time.Duration]bool{EntranceMemory: false, EntranceMemory / 4: true} {
		s := startChecker(t)
		hasReported("asia-1", "", left)(s)
		s.witness()

		isKept := slices.ContainsFunc(s.statements, func(st Statement) bool { return st.Left == left })
		if isKept == want {
			t.Errorf("with %v left: published again %t", left, !isKept)
		}
	}
}

func TestHostnamesThatAreChecked(t *testing.T) {
	list := func(s *scene) (urls []string) {
		for _, target := range s.tracker().Targets() {
			if target.Idle > 0 && target.Kind == health.Entrance {
				urls = append(urls, target.Host+" "+target.URL)
			}
		}
		return urls
	}
	const at443 = " https://10.0.0.1" + HealthPath

	checkSituations(t, startChecker, list, []situation[[]string]{
		{"all but the region's own", nil,
			[]string{"rest.test" + at443, "africa.test" + at443, "asia.test" + at443, "useast.test" + at443}},
		{"another port, an address, and a name of the client's machine",
			together(writing("asia", "url: http://asia.test:8080"), writing("africa", "url: https://10.1.1.1"),
				writing("useast", "url: http://useast.localhost")),
			[]string{"rest.test" + at443, "asia.test:8080 http://10.0.0.1:8080" + HealthPath}},
		{"none at a closed address", reporting("asia-1", fails, europe1V4), nil},
	})
}

func TestLargestReportFitsAStatement(t *testing.T) {
	report := unserved{}
	for i := range maxHostnames {
		report[fmt.Sprintf("%08x", i)] = fmt.Sprint("certificate expired or not yet valid", i%5)
	}

	if got := len(report.encode()); got > 1000 {
		t.Errorf("%d bytes", got)
	}
}

func FuzzParseUnserved(f *testing.F) {
	f.Add([]byte(`{"status 404": ["0123abcd", "89abcdef"], "": []}`))

	f.Fuzz(func(t *testing.T, value []byte) {
		report := parseUnserved(value)
		if again := parseUnserved(report.encode()); !maps.Equal(report, again) {
			t.Errorf("%v becomes %v", report, again)
		}
	})
}
