package data_test

import (
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"mirrornet/pkg/cache/batch/elements"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

// speciesOrigin serves genes of human and fish. An ID begins with its species: "human.1".
type speciesOrigin struct {
	release   string
	fish      string // the fingerprint of fish
	human     string // is added to the fingerprint of human
	published bool
	serial    int64         // of the publication; 0 means 1
	pull      *apispec.Pull // is sent with the catalogue
	partial   bool          // it holds only human
	reformed  bool          // all its endpoints have another description
	namesIDs  bool          // each element of a batch has its ID
	lacks     []string      // kinds of human databases
	status    int           // if not zero, replaces each response except those to probes; 102 hangs
}

var (
	leadingOrigin   = speciesOrigin{release: "1", fish: "f1", published: true}
	partialReplica  = speciesOrigin{release: "1", fish: "f1", published: true, partial: true}
	ordinaryStandby = speciesOrigin{release: "1", fish: "f1"}
)

func (o speciesOrigin) catalogue() *apispec.Catalogue {
	fresh := apispec.Freshness{MaxAge: 60, StaleIfError: 3600, Negative: 5}
	species := apispec.Param{Name: "species", In: apispec.InPath, Type: apispec.String, Required: true}
	id := apispec.Param{Name: "id", In: apispec.InPath, Type: apispec.String, Required: true}
	ids := []apispec.Param{{Name: "ids", In: apispec.InQuery, Type: apispec.String, Repeated: true}}

	c := &apispec.Catalogue{Title: "test", Version: "1", Release: o.release,
		Fingerprints: apispec.Fingerprints{apispec.AllData: "h" + o.human + o.fish, "human": "h" + o.human, "fish": o.fish}}
	if o.published {
		c.Published = &apispec.Published{Serial: max(o.serial, 1), Databases: 4}
	}

	held := "fish"
	if o.partial {
		held = "human"
		c.Published.Lacking = 1 + len(o.lacks)
		c.Published.Owners = []apispec.Holding{{Name: "human", Aliases: []string{"man"}, Holds: []string{"core"},
			Lacks: o.lacks}}
	}

	c.Endpoints = []apispec.Endpoint{
		{ID: "gene", Method: "GET", Path: "/gene/{species}/{id}", Params: []apispec.Param{species, id}, Freshness: fresh,
			Formats: []string{apispec.JSON}, Canaries: []string{"/gene/" + held + "/canary"}},
		{ID: "genes", Method: "POST", Path: "/gene/{species}", Params: []apispec.Param{species}, Freshness: fresh,
			Formats: []string{apispec.JSON, apispec.NDJSON}, Body: &apispec.Body{ListOf: "ids", Safe: true, Fields: ids}},
		{ID: "id", Method: "GET", Path: "/id/{id}", Params: []apispec.Param{id}, Freshness: fresh,
			Formats: []string{apispec.JSON}, Canaries: []string{"/id/" + held + ".canary"}},
		{ID: "ids", Method: "POST", Path: "/id", Freshness: fresh, Formats: []string{apispec.JSON},
			Body: &apispec.Body{ListOf: "ids", Safe: true, Fields: ids,
				Elements: &apispec.Elements{Get: "id", Param: "id", Join: apispec.JoinList, Limit: 100}}},
	}
	for i := range c.Endpoints {
		if o.reformed {
			c.Endpoints[i].Formats = append(c.Endpoints[i].Formats, "text/xml")
		}
	}
	return c
}

// header describes the data behind a request or an element.
func (o speciesOrigin) header(subject string) http.Header {
	scope := "human"
	if strings.Contains(subject, "fish") {
		scope = "fish"
	}

	return http.Header{"Cache-Control": {"max-age=60, stale-if-error=3600"}, "Content-Type": {apispec.JSON},
		"Ensembl-Release":     {o.release},
		"Ensembl-Fingerprint": {o.catalogue().Fingerprints.Field(scope)}}
}

func (o speciesOrigin) serve(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	subject := r.URL.Path + string(body)

	lacksKind := slices.Contains(o.lacks, "variation") && r.Method == http.MethodPost
	switch {
	case o.partial && (strings.Contains(subject, "fish") || lacksKind):
		w.Header().Set("Cache-Control", "no-store")
		w.WriteHeader(http.StatusMisdirectedRequest)

	case r.URL.Path == "/id" && r.Header.Get("Mirror-Elements") != "" && r.Header.Get("Mirror-Elements") != elements.None:
		var batch struct{ IDs []string }
		_ = json.Unmarshal(body, &batch)

		var out elements.Encoder
		for _, id := range batch.IDs {
			out.Add(elements.Result{ID: id, Header: o.header(id), Body: []byte(o.element(id))})
		}
		out.Respond(w)

	default:
		maps.Copy(w.Header(), o.header(subject))
		io.WriteString(w, o.result(subject))
	}
}

// result is the same from all origins that have equal data for the subject.
func (o speciesOrigin) result(subject string) string {
	return fmt.Sprintf("%q", o.release+" "+o.header(subject).Get("Ensembl-Fingerprint"))
}

// element is the result for one ID of a batch.
func (o speciesOrigin) element(id string) string {
	if !o.namesIDs {
		return o.result(id)
	}
	return fmt.Sprintf(`{"id":%q,"data":%s}`, id, o.result(id))
}

// replicaScene has origins and nodes on a line, with real probes and delays. The leading origin is "europe-origin".
type replicaScene struct {
	*rig.Network
	t       *testing.T
	members []string
	origins []string // of each node, in order
	change  rig.Option
	keys    int // that misses have used

	logged   sync.Mutex // guards requests
	requests []string
}

// startReplicas starts europe-1, useast-1 and asia-1, and waits until they have measured each other.
func startReplicas(t *testing.T, n *rig.Network, replica speciesOrigin, change ...func(*replicaScene)) *replicaScene {
	edgetest.MapLine(n)
	n.Publish(nil)
	n.RoundTrip = func(a, b string) time.Duration {
		return time.Duration(edgetest.LineDistance(a, edgetest.LinePositions[rig.RegionOf(b)])) * time.Millisecond
	}

	s := &replicaScene{Network: n, t: t, members: []string{"europe-1", "useast-1", "asia-1"},
		origins: []string{"europe-origin", "asia-replica"}}
	s.setOrigin("europe-origin", leadingOrigin)
	s.setOrigin("asia-replica", replica)
	for _, f := range change {
		f(s)
	}

	n.Configure(rig.Probing, rig.Origins(s.origins...), func(c *rig.Config) { c.ShieldDetour = time.Second }, s.change)
	n.Edges(s.members...)
	time.Sleep(edgetest.NoticeTime)
	return s
}

func (s *replicaScene) setOrigin(host string, o speciesOrigin) {
	text, _ := json.Marshal(o.catalogue())

	s.Server(host).Handle(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.URL.Path == apispec.WellKnown:
			if o.pull != nil {
				w.Header().Set(header.Pull, o.pull.Field())
				w.Header().Set(header.PullError, o.pull.ErrorField())
			}
			w.Write(text)
		case strings.HasSuffix(r.URL.Path, "canary"):
			o.serve(w, r)
		case o.status == http.StatusProcessing:
			rig.Hang(w, r)
		case o.status != 0:
			s.log(host, r, o.status)
			w.WriteHeader(o.status)
		case o.partial && strings.Contains(r.URL.Path, "fish"):
			s.log(host, r, http.StatusMisdirectedRequest)
			o.serve(w, r)
		default:
			s.log(host, r, 0)
			o.serve(w, r)
		}
	})
}

// log records which node has sent a request to an origin, and the status unless that is zero.
func (s *replicaScene) log(host string, r *http.Request, status int) {
	entry := s.Sender(r) + ">" + host
	if status != 0 {
		entry += fmt.Sprint(":", status)
	}

	s.logged.Lock()
	defer s.logged.Unlock()
	s.requests = append(s.requests, entry)
}

// asked returns the requests to origins since the last call.
func (s *replicaScene) asked() string {
	s.logged.Lock()
	defer s.logged.Unlock()

	list := s.requests
	s.requests = nil
	return strings.Join(list, " ")
}
