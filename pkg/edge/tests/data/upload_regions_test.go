package data_test

import (
	"fmt"
	"hash/crc32"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/edge"
	"mirrornet/pkg/edge/topology"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/route/health"
	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

// A submission is a request that can be sent only once.
type submission struct {
	mode           edge.Mode
	method, target string
	line           string // the body repeats it
	lines          int
	inChunks       bool
	fields         []string
}

const vcfLine = "7 43810 . C A\n"

var (
	vcfFields = []string{"Accept", apispec.VCF, "Content-Type", "text/plain"}
	loginForm = submission{mode: edge.None, method: "POST", target: "/login", line: "user=carol&password=hush", lines: 1}
	vcfUpload = submission{mode: edge.Auto, method: "POST", target: "/thing", line: vcfLine, lines: 3, fields: vcfFields}

	// These change nothing, and hold no credential.
	querySubmissions = map[string]submission{
		"a VCF file":           vcfUpload,
		"a VCF file in chunks": {edge.Auto, "POST", "/thing", vcfLine, 3, true, vcfFields},
		"a long VCF file":      {edge.Auto, "POST", "/thing", vcfLine, 320_000, false, vcfFields},
		"a body without a key": {edge.Auto, "POST", "/thing", "{", 1, false, nil},
	}

	secretSubmissions = map[string]submission{
		"a login form":                 loginForm,
		"a form in chunks":             {edge.None, "POST", "/login", "password=hush", 1, true, nil},
		"a form outside the catalogue": {edge.Auto, "POST", "/login", "password=hush", 1, false, nil},
		"a DELETE":                     {edge.None, "DELETE", "/thing/a", "", 0, false, nil},
		"a VCF file with a cookie":     vcfUpload.with("Cookie", "s=carol"),
		"a VCF file with a login":      vcfUpload.with("Authorization", "Basic x"),
		"a VCF file with a key":        vcfUpload.with("X-Api-Key", "hush"),
	}
)

func (s submission) with(fields ...string) submission {
	s.fields = append(fields, s.fields...)
	return s
}

func (s submission) sendTo(e *rig.Edge) *rig.Response {
	r := e.NewRequest(s.method, s.target, strings.NewReader(strings.Repeat(s.line, s.lines)), s.fields...)
	if s.inChunks {
		r.ContentLength = -1
	}
	return e.Send(r)
}

// receipt returns what [acknowledge] responds.
func (s submission) receipt() string {
	return fmt.Sprint(s.method, crc32.ChecksumIEEE([]byte(strings.Repeat(s.line, s.lines))))
}

// acknowledge responds with the method and a checksum of the body.
func acknowledge(w http.ResponseWriter, r *http.Request) {
	sum := crc32.NewIEEE()
	io.Copy(sum, r.Body)
	fmt.Fprint(w, r.Method, sum.Sum32())
}

func afterReading(next http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		io.Copy(io.Discard, r.Body)
		next(w, r)
	}
}

// startWithoutOrigin starts asia-1, whose origin refuses connections, and other nodes with a working one. Their
// distances from asia-1 grow in the given order.
func startWithoutOrigin(n *rig.Network, mode edge.Mode, others ...string) (*rig.Edge, *rig.Server) {
	catalogue := rig.Catalogue()
	catalogue.Endpoints[1].Formats = append(catalogue.Endpoints[1].Formats, apispec.VCF)
	n.Publish(catalogue)
	n.Configure(edgetest.WithMode(mode))

	origin := n.Origin("origin", acknowledge)
	n.Edges(others...)

	asia := n.Edge("asia-1", rig.Origins("lost"))
	for i, name := range others {
		asia.ChangeMember(name, func(m *topology.Member) { m.RTT = time.Duration(1+i) * time.Millisecond })
	}
	return asia, origin
}

func wantCarriedOutOnce(t *testing.T, s submission, e *rig.Edge, origin *rig.Server, via string) {
	t.Helper()

	got, arrived := s.sendTo(e), origin.Requests()
	if got.Status != http.StatusOK || got.Body != s.receipt() || len(arrived) != 1 || arrived[0].From != via {
		t.Fatalf("got %v after %d requests to the origin, want %q after one from %s", got, len(arrived), s.receipt(), via)
	}

	sent := e.NewRequest("GET", "/", nil, s.fields...).Header
	for _, name := range []string{"Cookie", "Authorization", "X-Api-Key"} {
		if got, want := arrived[0].Header.Get(name), sent.Get(name); got != want {
			t.Errorf("the origin has got %s: %q, want %q", name, got, want)
		}
	}
}

func TestSubmissionInARegionWithoutAnOrigin(t *testing.T) {
	for _, list := range []map[string]submission{querySubmissions, secretSubmissions} {
		for name, s := range list {
			rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
				asia, origin := startWithoutOrigin(n, s.mode, "europe-1", "useast-1")
				wantCarriedOutOnce(t, s, asia, origin, "europe-1") // health checks have not noticed yet

				n.Server("lost").Handle(rig.Hang)
				asia.See("lost", health.Unreachable)
				wantCarriedOutOnce(t, s, asia, origin, "europe-1")
			})
		}
	}
}

func TestSubmissionGoesToTheFirstNodeThatTakesIt(t *testing.T) {
	for name, s := range map[string]submission{"a form": loginForm, "a stream": querySubmissions["a VCF file in chunks"]} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			asia, origin := startWithoutOrigin(n, s.mode, "europe-1", "useast-1", "africa-1", "asia-2")
			asia.See("lost", health.Unreachable)
			wantCarriedOutOnce(t, s, asia, origin, "asia-2")

			asia.SeeStatus("asia-2", health.TargetStatus{State: health.Serving, NoOrigin: true})
			n.Node("europe-1").Kill()
			wantCarriedOutOnce(t, s, asia, origin, "useast-1")

			// The node's own origin has come back, and health checks do not know that yet.
			n.Node("useast-1").Kill()
			n.Node("africa-1").Kill()
			time.Sleep(time.Second) // the idle connection closes
			n.Server("lost").Handle(acknowledge)
			wantCarriedOutOnce(t, s, asia, n.Server("lost"), "asia-1")
		})
	}
}

func TestSubmissionArrivesOnce(t *testing.T) {
	unavailable := afterReading(rig.Respond(http.StatusServiceUnavailable, "busy"))

	for name, c := range map[string]struct {
		submission submission
		failure    http.HandlerFunc
		want       int
		wantRetry  bool
	}{
		"a form is dropped":    {loginForm, afterReading(rig.Abort), 502, false},
		"a form hangs":         {loginForm, afterReading(rig.Hang), 504, false},
		"a form gets 503":      {loginForm, unavailable, 503, false},
		"an upload is dropped": {vcfUpload, afterReading(rig.Abort), 503, true},
		"an upload gets 503":   {vcfUpload, unavailable, 503, false},
	} {
		for _, first := range []string{"lost", "asia-2", "europe-1"} {
			rig.RunCase(t, name+" at "+first, func(t *testing.T, n *rig.Network) {
				asia, origin := startWithoutOrigin(n, c.submission.mode, "europe-1", "useast-1", "asia-2")
				if first != "lost" {
					asia.See("lost", health.Unreachable)
				}
				if first == "europe-1" {
					asia.See("asia-2", health.Unreachable)
				}

				// On a connection that it has used before, net/http repeats what it takes for repeatable.
				server := n.Server(first)
				if first != "lost" {
					wantCarriedOutOnce(t, c.submission, asia, origin, first)
					server.Requests()
				}
				server.Handle(c.failure)

				got := c.submission.sendTo(asia)
				if got.Status != c.want || (got.Header.Get("Retry-After") != "") != c.wantRetry {
					t.Errorf("got %v and %v, want %d with Retry-After: %t", got, got.Header, c.want, c.wantRetry)
				}
				if here, elsewhere := len(server.Requests()), len(origin.Requests()); here != 1 || elsewhere != 0 {
					t.Errorf("it has arrived %d times, and %d times by another way; want once", here, elsewhere)
				}
			})
		}
	}
}

func TestSubmissionIsNotPassedOnByASecondNode(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		asia, origin := startWithoutOrigin(n, edge.None, "europe-1", "useast-1")
		asia.See("lost", health.Unreachable)

		// asia-1 does not know yet that europe-1 has lost its origin too.
		europe := n.Node("europe-1")
		origin.Kill()
		europe.See("origin", health.Unreachable)

		got := loginForm.sendTo(asia)
		further := asia.Count() + n.Node("useast-1").Count()
		if got.Status != http.StatusServiceUnavailable || europe.Count() != 1 || further > 0 {
			t.Errorf("got %v after %d requests to europe-1 and %d further ones", got, europe.Count(), further)
		}
	})
}

func TestSubmissionWaitsForANodeThatIsSlowToReceiveIt(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		asia, origin := startWithoutOrigin(n, edge.Auto, "europe-1")
		europe := n.Node("europe-1")
		europe.Handle(rig.After(5*time.Second, europe.Handler()))

		wantCarriedOutOnce(t, vcfUpload, asia, origin, "europe-1")
	})
}

func TestResultOfAFormSurvivesAPurge(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		asia, origin := startWithoutOrigin(n, edge.None, "europe-1")
		asia.Purges.Purge(t.Context(), purge.Request{All: true})

		wantCarriedOutOnce(t, loginForm, asia, origin, "europe-1")
	})
}

func TestFormIsNotProxiedToARegionWithoutAnOrigin(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		_, origin := startWithoutOrigin(n, edge.None, "europe-1")
		europe, form := n.Node("europe-1"), loginForm.with("Host", "asia.test")
		europe.SeeStatus("asia-1", health.TargetStatus{State: health.Serving, NoOrigin: true})
		wantCarriedOutOnce(t, form, europe, origin, "europe-1")

		// If no region has a working origin, the chosen one keeps the request.
		europe.See("origin", health.Unreachable)
		n.Server("lost").Handle(acknowledge)
		wantCarriedOutOnce(t, form, europe, n.Server("lost"), "asia-1")
	})
}

func TestFormThatTheSampleAnswersInvitesNoRetry(t *testing.T) {
	for name, host := range map[string]string{"proxied": "europe.test", "for want of an origin": "asia.test"} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			n.Publish(nil)
			n.Origin("origin", realOrigin.ServeHTTP)
			n.Peer("europe-1", sampleOrigin.ServeHTTP)

			e := n.Edge("asia-1")
			wantContent(t, e, "/thing/stored", genuine)
			e.Origin.Kill()
			e.See("origin", health.Unreachable)

			for target, want := range map[string]int{"/login": 502, "/thing": 503} {
				got := submission{edge.Auto, "POST", target, "1\n", 1, true, []string{"Host", host, "Accept", apispec.NDJSON}}.
					sendTo(e)
				if got.Status != want || (got.Header.Get("Retry-After") != "") != (want == 503) {
					t.Errorf("%s: got %v and %v, want %d, and Retry-After only with 503", target, got, got.Header, want)
				}
			}
		})
	}
}

func TestUploadLeavesARegionWhoseReplicaLacksItsSpecies(t *testing.T) {
	race.SkipCostly(t)

	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := startReplicas(t, n, partialReplica)
		s.Between("asia-1", "europe-origin").Cut()
		time.Sleep(edgetest.NoticeTime)

		s.expect("asia-1", humanStream, inRegion, fromReplica)
		s.expect("asia-1", fishStream, time.Second, "")
	})
}
