package leader_test

import (
	"bytes"
	"context"
	"encoding/json"
	"log/slog"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/edge/leader"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/test/sim/simnet"
	"mirrornet/pkg/transport/fetch"
)

// spec returns the catalogue of data such as "115", "115x" (corrected) or "115-" (without chicken). "115#3"
// is published with serial 3, and "115#3k" under another key. "115s" is a sample.
func spec(data string) apispec.Catalogue {
	data, publication, published := strings.Cut(data, "#")
	c := apispec.Catalogue{Title: "test", Version: "1", Release: strings.TrimRight(data, "sxy-"),
		Endpoints: []apispec.Endpoint{{ID: "ping", Group: "G", Method: "GET", Path: "/ping",
			Formats: []string{apispec.JSON}}},
		Fingerprints: apispec.Fingerprints{"all": data, "human": strings.TrimSuffix(data, "-")}}
	if !strings.HasSuffix(data, "-") {
		c.Fingerprints["chicken"] = c.Release
	}
	if strings.HasSuffix(data, "s") {
		c.Data = apispec.SampleData
	}
	if published {
		digits, otherKey := strings.CutSuffix(publication, "k")
		serial, _ := strconv.ParseInt(digits, 10, 64)
		c.Published = &apispec.Published{Key: strconv.FormatBool(otherKey), Serial: serial, Databases: 1}
	}
	if data == "unknown" { // an older origin that cannot reach its upstream server
		c.Release, c.Fingerprints = "", nil
	}
	return c
}

// story is a node with the origins a, b and so on, and the peer p.
type story struct {
	*leader.Keeper
	t       *testing.T
	network *simnet.Network
	state   string
	stop    func()

	mu     sync.Mutex        // guards the values
	values map[string]string // a host's data, "down" or "hung"; also the settings
}

func (s *story) get(name string) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.values[name]
}

func (s *story) set(name, value string) {
	s.mu.Lock()
	defer s.mu.Unlock()

	isHost := len(name) == 1
	wasDown := s.values[name] == "" || s.values[name] == "down"
	s.values[name] = value

	switch {
	case value == "down":
		s.network.Host(name).Kill()
	case isHost && wasDown:
		s.network.Host(name).Serve(s)
	}
}

func (s *story) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	data := s.get(r.Host)
	if data == "hung" {
		<-r.Context().Done()
		return
	}

	if r.Host == s.get("slow") {
		time.Sleep(4 * time.Second)
	}
	text, _ := json.Marshal(spec(data))
	w.Header().Set("ETag", strconv.Quote(data))
	http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(text))
}

func sources(names string, kind fetch.Kind) (list []fetch.Source) {
	for name := range strings.SplitSeq(names, "") {
		list = append(list, fetch.Source{Kind: kind, Name: name, URL: &url.URL{Scheme: "http", Host: name}})
	}
	return list
}

func (s *story) start() {
	s.Keeper = leader.New(leader.Config{
		State: s.state, Logger: slog.New(slog.DiscardHandler), Now: time.Now,
		Settings: func() leader.Settings {
			takeover, _ := time.ParseDuration(s.get("takeover"))
			return leader.Settings{Takeover: takeover}
		},
		Fetcher: fetch.New(fetch.Config{Node: "test", Transport: s.network.Host("edge").Transport()}),
		Origins: func() []fetch.Source { return sources(s.get("origins"), fetch.Origin) },
		Reachable: func() []fetch.Source {
			return sources(strings.ReplaceAll(s.get("origins"), s.get("failing"), ""), fetch.Origin)
		},
		InReplicas: func(origin string) bool { return strings.Contains(s.get("replicas"), origin) },
		Peers:      func() []fetch.Source { return sources("p", fetch.Region) },
		Promotion:  func() []byte { return []byte(s.get("promotion")) },
		Changed:    func() {}, RolesChanged: func() {},
	})
	s.Restore()

	ctx, cancel := context.WithCancel(s.t.Context())
	var running sync.WaitGroup
	running.Go(func() { s.Run(ctx) })
	s.stop = func() { cancel(); running.Wait() }
}

// play executes one word of a script: a duration to wait, NAME=VALUE, a command, or a check of the data in use (?115)
// or of the origins' roles (roles:leading,excluded).
func (s *story) play(word string) {
	name, value, assigns := strings.Cut(word, "=")
	command, argument, _ := strings.Cut(word, ":")
	duration, err := time.ParseDuration(word)

	switch {
	case assigns:
		s.set(name, value)
	case err == nil:
		s.PollNow()
		synctest.Sleep(duration)
	case word == "start":
		s.stop()
		s.start()
	case command == "promote", command == "refuse":
		number, _ := strconv.Atoi(argument)
		if _, err := s.Promote(s.t.Context(), number); (err != nil) != (command == "refuse") {
			s.t.Fatalf("%s: error %v", word, err)
		}
	case command == "told": // by another node, as in told:116,115,away
		part := strings.Split(argument, ",")
		edition := func(data string) status.Edition {
			return status.Edition{Release: spec(data).Release, Fingerprint: data}
		}
		text, _ := json.Marshal(status.Promotion{Version: 1, ID: word, From: edition(part[0]), To: edition(part[1]),
			StandIn: len(part) > 2})
		s.set("promotion", string(text))
	case command == "miss": // that origin has answered one
		c := spec(s.get(argument))
		s.CatchUp(sources(argument, fetch.Origin)[0],
			http.Header{header.Release: {c.Release}, header.Fingerprint: {c.Fingerprints.Field("human")}})
	case command == "roles":
		origins := make([]status.Origin, 2)
		s.View().Describe(origins)
		if got := strings.ReplaceAll(string(origins[0].Role+","+origins[1].Role), " data", ""); got != argument {
			s.t.Fatalf("the roles are %s, want %s", got, argument)
		}
	case word == "empty", s.Current() == nil:
		if word != "empty" || s.Current() != nil {
			s.t.Fatalf("got the catalogue %+v, want %s", s.Current().Summary(), word)
		}
	default:
		if got := "?" + s.Current().Index.Catalogue().Fingerprints["all"]; got != word {
			s.t.Fatalf("got %s, want %s", got, word)
		}
	}
}

func TestLeadingOrigin(t *testing.T) {
	for name, script := range map[string]string{
		"older standby":         "a=116 b=115 start 1s roles:leading,excluded a=down 10m ?116 a=hung 10m ?116",
		"lacking standby":       "a=115 b=115- start 1s roles:leading,other a=down 10m ?115 a=115 1s ?115",
		"uncorrected":           "a=115 b=115 start 1s roles:leading,same a=115x 1s ?115x a=down 10m ?115x",
		"standby goes back":     "a=116 b=116 start 1s a=down 1m b=115 1m ?116 b=116- 1m ?116",
		"no number":             "a=none b=115 start 1s a=down 1m ?none roles:leading,excluded",
		"unnumbered standby":    "a=115 b=none start 1s a=down 1m ?115",
		"restart":               "a=116 b=115 start 1s a=down start 10m ?116",
		"restart after upgrade": "a=115 b=116 start 1s a=down 5s ?116 b=down a=115 start 10m ?116 roles:excluded,leading",
		"slow leader":           "a=115 b=115 start 1s slow=a a=116 6s ?116",
		"hung standby":          "a=115 b=hung start 1s a=116 200ms ?116",
		"hung at start":         "a=hung b=115 start 3s ?115",

		"rollback": "a=116 b=116 start 1s a=115 1s ?116 2s ?115 roles:leading,excluded " +
			"a=down 10m ?115 a=116 1s ?116",
		"release unknown":     "a=116 b=down start 1s a=unknown 10m ?116 a=117 1s ?117",
		"rollback by restart": "a=116 b=116 start 1s a=down 1m a=115 3s ?115",
		"correction undone":   "a=115 b=115 start 1s a=115x 1s a=115 1s ?115x 2s ?115",
		"load balancer":       "a=115 b=115 start 1s a=116 1s a=115 1s a=116 1s a=115 1s a=116 1s a=115 1s ?116",
		"species removed":     "a=115 b=115 start 1s a=down 1m a=115- 1s ?115-",

		"upgrade, leader first": "a=115 b=115 start 1s a=down 1m ?115 a=116 1s ?116 b=116 1s roles:leading,same",
		"upgrade, standby first": "a=115 b=116 start 1m ?115 a=down 1s ?115 3s ?116 a=115 1m ?116 " +
			"a=116 1s roles:leading,same",
		"upgrade lacks a species": "a=115 b=116- start 1s a=down 10m ?115 roles:leading,other",
		"upgrade in two steps":    "origins=abc a=115 b=117 c=116 failing=b start 1s a=down 5s ?116 failing= 5s ?117",
		"promotion between two":   "origins=abc a=117 b=117 c=116 start 1s promote:3 1m ?116 start 1m ?116",

		"timeout": "takeover=1m a=116 b=115 start 1s a=down 59s ?116 3s ?115 start 1m ?115 a=116 1s ?116 " +
			"a=down 59s ?116",
		"timeout begins again":     "takeover=1m a=116 b=115 start 1s a=down 50s a=116 1s a=down 50s ?116",
		"timeout, broken database": "takeover=1m a=116 b=115 start 1s failing=a 62s ?115 10m ?115 failing= 1s ?116",
		"timeout, second leads":    "takeover=1m a=115 b=116 start 1s promote:2 b=down 62s ?115 b=116 1s ?116",
		"timeout, newer release":   "takeover=1m a=115 b=116- start 1s a=down 62s ?116- a=115 1m ?116-",

		"promotion":          "a=116 b=115 start 1s a=down 1s promote ?115 start 1m ?115 a=116 1s ?116",
		"beside the leader":  "a=116 b=115 start 1s promote:2 1m ?115 start 1m ?115 b=down 1m ?115 promote:1 ?116",
		"three origins":      "origins=abc a=115 b=115- c=114 start 1s a=down 1s refuse promote:3 1m ?114 a=115 1s ?115",
		"new data after it":  "a=116 b=115 start 1s promote a=116x 1s ?116x",
		"invalid promotions": "a=116 b=116 start 1s refuse refuse:1 refuse:2 refuse:3 refuse:-1 b=down 1s refuse:2",
		"told once":          "a=116 b=115 start 1s a=down told:116,115,away 6s ?115 a=116 1s a=down start 1m ?116",
		"told, leader is up": "a=116 b=115 told:116,115,away start 1m ?116 told:116,115 6s ?115",
		"on a new node":      "a=116 b=115 start 1s promote ?115 p=116 1m ?115",
		"promoted back":      "a=116 b=115 start 1s told:116,115 6s ?115 promote:1 1m ?116",
		"told of other data": "a=117 b=115 start 1s a=down told:116,115,away 1m ?117",

		"leader removed":             "a=116 b=115 start 1s origins=b 3s ?115",
		"order changed":              "a=116 b=115 start 1s origins=ba 1m ?116",
		"new node":                   "a=down b=115 start 3s ?115 p=116 1s ?116 1m ?116 roles:leading,excluded",
		"new node, alone":            "a=down b=115- start 1m ?115- a=115 1s ?115",
		"new node during an upgrade": "a=115 b=116 p=116 start 1m ?116",

		"undone change":    "a=115#1 b=115#1 start 1s a=115x#2 b=115x#2 1s a=down b=115#3 miss:b ?115",
		"new key":          "a=115#1 b=115#1 start 1s a=down b=115x#2k miss:b ?115x",
		"restored backup":  "a=116#2 b=116#2 start 1s b=115#3 miss:b ?116 a=down miss:b ?115 a=116#2 1m ?115",
		"backup at leader": "a=116#2 b=116#2 start 1s a=115#3 200ms ?115",
		"ahead, no miss":   "a=115#1 b=115x#2 start 1m ?115 a=down 1s ?115 3s ?115x",
		"skipped change":   "a=115#1 b=115#3 start 1s a=down 1s a=115x#2 1m ?115 a=115y#4 1s ?115y",
		"leader lags": "origins=a a=down p=116#2 start 1s a=115#1 1m ?116 start 1m ?116 a=116#2 1s " +
			"a=115#1 3s ?115",
		"lagging leader promoted": "origins=a a=down p=116#2 start 1s a=115#1 1s promote 1m ?115",
		"lower serial at leader": "a=116#2 b=116#2 start 1s a=115#1 1m miss:b ?115 a=down miss:b ?116 " +
			"start 1m a=115#1 1s ?115",
		"barred serial":           "a=116#2 b=115#1 start 1s promote b=down 1m miss:a ?115 a=116#3 1s ?116",
		"leading replica dropped": "a=115#1 b=116#2 start 1s a=down miss:b origins=a a=115#1 1m ?116",
		"undone in MariaDB": "origins=abc a=115 b=115#1 c=115x#2 start 1s b=115#3 1s " +
			"b=down 1s a=down 1m miss:c ?115",
		"first origin removed": "a=116#2 b=115#1 start 1s origins=b 3s ?115",

		"sample as standby":         "takeover=1m a=111 b=115s start 1s roles:leading,excluded a=down 2m start 2m ?111",
		"sample comes first":        "a=115s b=111 start 1s ?111 roles:excluded,leading b=down start 1m ?111",
		"sample with a serial":      "a=111#1 b=115s#9 start 1s a=down miss:b 1m ?111",
		"sample at the leader":      "a=111 b=111 start 1s a=115s 1m ?111 roles:excluded,same a=112 1s ?112",
		"sample after a restart":    "a=111 b=111 start 1s b=down a=115s start 1m ?111 origins=a 1m ?111",
		"sample until data comes":   "a=down b=115s start 1m ?115s a=111 1s ?111 a=down 1m ?111",
		"sample at the only origin": "origins=a a=111 start 1s a=115s 1m ?111 start 1m ?111 a=112 1s ?112",
		"only origin's sample promoted": "origins=a a=111 start 1s a=115s 1s promote start 1m ?115s a=111 3s ?111 " +
			"a=115s 1m ?111",
		"sample at a new origin":    "origins=a a=111 b=115s start 1s origins=b 1m ?111 promote ?115s",
		"new origin loses its data": "origins=a a=111 b=111 start 1s origins=b 3s b=115s 1m ?111",
		"samples at all origins":    "a=111 b=111 start 1s a=115s b=115s 1m ?111 promote:1 ?115s roles:leading,same",
		"samples alone":             "a=115s b=116s start 1s ?115s a=down 5s ?116s",
		"sample in replicas":        "replicas=b a=down b=115s start 1m empty a=115s 1s roles:leading,same",
		"sample at an adviser":      "a=111 b=115s p=115s start 1m ?111",
		"sample stands in": "a=111 b=115s start 1s a=down 1s promote ?115s start 1m ?115s a=111 1s ?111 " +
			"a=down 1m ?111",
		"sample until new data":    "a=111 b=115s start 1s a=down 1s promote a=112 1s ?112",
		"sample promoted":          "replicas=b a=111 b=115s start 1s promote 1m ?115s start 1m ?115s promote:1 ?111",
		"leader's sample promoted": "a=111 b=111 start 1s a=115s 1s promote 1m ?115s",
		"sample of an empty node": "a=115s b=down start 1s ?115s b=111 1s ?111 b=down start 1m ?111 " +
			"promote:1 ?115s start 1m ?115s",
		"promotion among samples": "a=116s b=115s start 1s promote ?115s origins=abc c=111 1s ?111",

		"replica with the key":  "replicas=b a=115#1 b=116#2 start 1s a=down start 5s ?116",
		"replica with another":  "takeover=1m replicas=b a=115#1 b=116#2k start 1s a=down miss:b 2m ?115 promote ?116",
		"replica without a key": "takeover=1m replicas=b a=115#1 b=116 start 1s a=down 2m ?115",
		"replica turns foreign": "replicas=b a=115#1 b=115#1 start 1s b=116#2k a=down 1m ?115",
		"replica at a new node": "replicas=b a=down b=116#9k start 1m empty a=115#1 1s ?115",
		"leader without a key":  "replicas=b a=115 b=116#2 start 1s a=down 1m ?115",
		"key outlasts a load":   "replicas=b a=115#1 b=115#1 start 1s a=115x 1s a=down b=116#3 start 5s ?116",
		"standby with another":  "a=115#1 b=114#9k start 1s a=down miss:b 1m ?115",
		"key changed":           "replicas=b a=115#1 b=115#1 start 1s a=115x#2k 1s ?115x b=116#3k a=down 5s ?116",
		"only the key changed":  "replicas=b a=115#1 b=115#1 start 1s a=115#1k 1s a=down 1s start b=116#2k 5s ?116",
		"key changed meanwhile": "replicas=b a=115#1 b=116#2 start 1s a=down 5s ?116 a=117#3k start 1s ?117",
	} {
		t.Run(name, func(t *testing.T) {
			simnet.Run(t, func(t *testing.T, n *simnet.Network) {
				s := &story{t: t, network: n, state: t.TempDir(), stop: func() {},
					values: map[string]string{"origins": "ab"}}
				defer func() { s.stop() }()

				for word := range strings.FieldsSeq(script) {
					t.Log(word)
					s.play(word)
				}
			})
		})
	}
}

// A species may have its own release, which is then the one that counts.
func TestReleaseOfASpecies(t *testing.T) {
	c := spec("116")
	c.OtherReleases, c.SpeciesReleases = []string{"115", "none"}, map[string]string{"chicken": "115", "yeast": "none"}
	c.Fingerprints["yeast"] = "y"
	text, _ := json.Marshal(c)

	n := newNode(t)
	n.PutBlob(t.Context(), "catalogue.json", text)
	n.Restore()

	for _, tt := range []struct {
		source, release, fingerprint string
		notFound, want               bool
	}{
		{"standby", "115", "chicken=other", false, true},
		{"standby", "114", "chicken=other", false, false},
		{"standby", "115", "human=other", false, false},
		{"standby", "117", "human=other", false, true},
		{"standby", "none", "yeast=other", false, true},
		{"standby", "none", "human=other", false, false},
		{"standby", "116", "all=other", true, false},
		{"standby", "117", "all=other", true, false},
		{"standby", "116", "human=116", true, true},
		{"origin", "115", "all=other", true, true},
	} {
		h := http.Header{header.Release: {tt.release}, header.Fingerprint: {tt.fingerprint}}
		if got := n.View().Admits(fetch.Source{Name: tt.source}, h, tt.notFound); got != tt.want {
			t.Errorf("%+v: got %v", tt, got)
		}
	}
}
