package compat_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/test/kit/storetest"
)

// readRoutes are the routes outside the API, by listener. A release's listing has those that it answers.
var readRoutes = map[string][]string{
	"edge": {"/", "/network", "/robots.txt", "/openapi.json", "/-/", "/-/network", "/-/healthz", "/-/status.json",
		"/-/events", "/-/history.json", "/-/route?addr=133.39.1.1", "/.well-known/mirrors.json",
		"/.well-known/catalogue.json"},
	"edge-admin": {"/livez", "/readyz", "/metrics", "/network", "/status.json", "/map", "/route?addr=133.39.1.1",
		"/drains", "/revisions", "/invitations", "/-/events", "/-/history.json", "/debug/pprof/"},
	"origin":       {"/", "/documentation", "/-/healthz", "/-/status.json"},
	"origin-admin": {"/livez", "/readyz", "/metrics", "/status.json", "/debug/pprof/"},
	"mirror-admin": {"/metrics", "/status.json"},
}

// documents are routes whose fields are listed elsewhere: as the catalogue's, or as the API's.
var documents = []string{"/", "/documentation", "/openapi.json"}

// commandRoutes are further routes of an edge's admin listener. They get invalid requests.
var commandRoutes = []string{"POST /reload", "POST /purge", "POST /promote", "GET /promote/preview", "POST /drains",
	"POST /blocks", "POST /blocks/list", "DELETE /blocks",
	"DELETE /drains/region/x", "POST /revisions", "GET /revisions/x", "POST /invitations", "DELETE /invitations/x",
	"POST /keys/operator", "POST /keys/gossip/rotate", "DELETE /members/x",
	"POST /leave", "POST /top", "POST /files/list"}

// A survey has the listings of running servers, by file.
type survey map[string]listing

func newSurvey() survey { return survey{routesFile: {}, fieldsFile: {}, metricsFile: {}} }

// TestServers checks that the released routes, parameters, JSON fields and metrics still exist.
func TestServers(t *testing.T) {
	t.Parallel()

	s, found := startServers(t, current(t)), newSurvey()
	s.readDocument(found)
	s.tryRetired(found, func(string, string) bool { return true })

	isCommand := func(line string) bool {
		return slices.Contains(commandRoutes, strings.TrimPrefix(line, "edge-admin "))
	}
	isComplete := func(file string) bool {
		return len(slices.DeleteFunc(promised(t, file).without(found[file].has), isCommand)) == 0
	}

	// A node fills in some fields only after its first health checks.
	ticks := time.Tick(time.Second)
	for range 60 {
		s.read(found)
		if isComplete(routesFile) && isComplete(fieldsFile) && isComplete(metricsFile) {
			break
		}
		<-ticks
	}
	s.tryCommands(found)

	for file, lines := range found {
		wantPromised(t, file, lines.has)
	}
}

// dependsOnSpeed matches the fields that only a fast or only a slow machine shows.
var dependsOnSpeed = regexp.MustCompile(`status\.json .*\.(near|slow|events|failures|down)\b`)

// writeServers lists what the servers show in each of several rounds, so it omits the fields of passing states.
func writeServers(t *testing.T, v version) {
	const startingRounds, steadyRounds = 12, 5

	s, steady := startServers(t, v), newSurvey()
	ticks := time.Tick(time.Second)

	for range startingRounds {
		s.read(steady)
		<-ticks
	}
	for range steadyRounds {
		found := newSurvey()
		s.read(found)
		for file, lines := range steady {
			maps.DeleteFunc(lines, func(line string, _ bool) bool { return !found[file][line] })
		}
		<-ticks
	}

	maps.DeleteFunc(steady[fieldsFile], func(line string, _ bool) bool { return dependsOnSpeed.MatchString(line) })
	document := s.readDocument(steady)
	s.tryRetired(steady, document.has)
	s.tryCommands(steady)
	for file, lines := range steady {
		v.writeListing(t, file, lines, v.listedBefore(t, file))
	}
}

// servers are an origin with the sample genome, an edge with all tiers, and a mirror.
type servers struct {
	*member
	listeners map[string]string // addresses, by the names of readRoutes
}

func startServers(t *testing.T, v version) servers {
	m := newNode(t)
	listeners := map[string]string{"edge": m.edge, "edge-admin": m.admin, "origin": m.origin,
		"origin-admin": freeAddress(t)}

	originFlags := []string{"--admin", listeners["origin-admin"]}
	if strings.Contains(m.execute(v.origin, "serve", "--help"), "--sample") { // without that flag, it is the default
		originFlags = append(originFlags, "--sample")
	}
	m.startOrigin(v, originFlags...)

	m.putSecrets()
	flags := []string{"--listen-dns-listen", freeAddress(t), "--addresses=127.0.0.1",
		"--listen-https-listen", freeAddress(t), "--listen-https-cert-file=cert.pem", "--listen-https-key-file=key.pem"}
	if !v.predates(firstWithFolders) {
		flags = append(flags, diskFlags...)
		listeners["mirror-admin"] = freeAddress(t)
		newMachine(t).startMirror(v, "--upstream=http://"+m.origin, "--admin", listeners["mirror-admin"])
	}

	m.putSettings(storetest.Memcached(t).Socket)
	m.startEdge(v, flags...)
	wantMembers(t, []*member{m})
	m.wantHits(m.bodies(geneLookup))
	m.drain(v)

	return servers{m, listeners}
}

func (s servers) readDocument(into survey) (document apiDocument) {
	must(s.t, json.Unmarshal([]byte(s.get(s.origin+"/openapi.json")), &document))
	document.list(into[routesFile], into[fieldsFile])
	return document
}

var pathExamples = strings.NewReplacer("{species}", "human", "{id}", "rs1", "{id1}", "rs1", "{asm_one}", "GRCh38",
	"{region}", "7:41000-41010")

// tryRetired lists the errors of the selected operations in except.txt.
func (s servers) tryRetired(into survey, isSelected func(method, path string) bool) {
	for entry := range exceptions(s.t) {
		var method, path string
		if _, err := fmt.Sscanf(entry, "api %s /%s\n", &method, &path); err != nil || !isSelected(method, "/"+path) {
			continue
		}

		content := ""
		if method == http.MethodPost {
			content = `{"symbols": ["BRAF"]}`
		}

		target := "/" + pathExamples.Replace(path)
		resp, body := s.send(method, s.origin+target+"?content-type=application/json", content)
		if resp.StatusCode == http.StatusOK {
			s.t.Errorf("%s %s succeeds, so it must stay in /openapi.json", method, target)
		}
		into[routesFile].add("retired %s %s gives %d %s", method, target, resp.StatusCode, strings.TrimSpace(body))
	}
}

// read requests each of readRoutes.
func (s servers) read(into survey) {
	// Some fields and metrics need recent requests.
	s.send(http.MethodGet, s.edge+geneLookup, "")
	s.send(http.MethodGet, s.edge+"/lookup/id/unknown", "")
	s.send(http.MethodPost, s.edge+"/lookup/id", `{"ids": ["ENSG00000157764", "ENSG00000139618"]}`)

	for listener, address := range s.listeners {
		for _, target := range readRoutes[listener] {
			resp, body := s.send(http.MethodGet, address+target, "")
			if resp.StatusCode != http.StatusOK {
				continue
			}

			path, _, _ := strings.Cut(target, "?")
			into[routesFile].add("%s GET %s", listener, path)

			var value any
			if path == "/metrics" {
				into[metricsFile].addMetrics(strings.TrimSuffix(listener, "-admin"), body)
			} else if !slices.Contains(documents, path) && json.Unmarshal([]byte(body), &value) == nil {
				into[fieldsFile].addFields(listener+" "+path+" ", value)
			}
		}
	}
}

// tryCommands lists the commandRoutes that the edge tells from an unknown route. The last one may stop the edge.
func (s servers) tryCommands(into survey) {
	_, unknown := s.send(http.MethodGet, s.admin+"/unknown", "")

	for _, route := range commandRoutes {
		method, path, _ := strings.Cut(route, " ")
		resp, body := s.send(method, s.admin+path, "{")
		if body != unknown && resp.StatusCode != http.StatusMethodNotAllowed {
			into[routesFile].add("edge-admin %s", route)
		}
	}
}

// keyedByData matches the objects whose keys are countries or endpoints.
var keyedByData = regexp.MustCompile(`\.(nearest|moved|requests_by_endpoint)$`)

// addFields lists the paths of all fields in a decoded value.
func (l listing) addFields(path string, value any) {
	switch value := value.(type) {
	case map[string]any:
		for name, field := range value {
			if keyedByData.MatchString(path) {
				name = "*"
			}
			l[path+"."+name] = true
			l.addFields(path+"."+name, field)
		}
	case []any:
		for _, item := range value {
			l.addFields(path+"[]", item)
		}
	}
}

var (
	metricType   = regexp.MustCompile(`(?m)^# TYPE (mirrornet_\w+) (\w+)$`)
	metricSample = regexp.MustCompile(`(?m)^(mirrornet_\w+)\{(.*)\}`)
	metricLabel  = regexp.MustCompile(`(\w+)="[^"]*"`)
)

// addMetrics lists the names, types and labels of a server's metrics.
func (l listing) addMetrics(server, text string) {
	for _, m := range metricType.FindAllStringSubmatch(text, -1) {
		l.add("%s %s is a %s", server, m[1], m[2])
	}

	for _, m := range metricSample.FindAllStringSubmatch(text, -1) {
		for _, label := range metricLabel.FindAllStringSubmatch(m[2], -1) {
			l.add("%s %s label %s", server, m[1], label[1])
		}
	}
}
