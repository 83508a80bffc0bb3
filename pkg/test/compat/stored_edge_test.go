package compat_test

import (
	"bufio"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/bradfitz/gomemcache/memcache"

	"mirrornet/pkg/cache/batch/elements"
	"mirrornet/pkg/test/kit/storetest"
)

const (
	// freshForDecades keeps the stored responses from expiring for 60 years.
	freshForDecades = "public, max-age=1900000000"

	purgedLookup = "/lookup/id/ENSG00000139618"

	// storedSite is the same in each run, because an edge serves no stored file of a site at another address. Its port
	// lies below those that other tests get.
	storedSite = "127.0.0.1:10099"
)

// storeNode keeps what an edge leaves behind: its state folder, its keys, its disk tier and the items of memcached.
func storeNode(t *testing.T, v version) {
	m, cache := newNode(t), storetest.Memcached(t)
	m.putSettings(cache.Socket)
	m.startLastingSample(v)

	var flags []string
	files := []string{answersFile, "memcached.json", "state", "regions", "gossip.key"}
	if !v.predates(firstWithFolders) {
		m.run(v, "keys", "operator")
		flags = diskFlags
		files = append(files, "cache", "operator.key", "operator.pub", "revision.txt")
	}

	stop := m.startEdge(v, flags...)

	// A rotation leaves the earlier items of memcached behind.
	if !v.predates(firstWithRotation) {
		m.rotate(v, "operator")
		m.rotate(v, "gossip")
		m.put("exported.key", m.run(v, "keys", "export", "-"))
		files = append(files, "exported.key")
	}

	m.putAnswers(m.bodies(sharedTargets...))
	m.wantHits(m.answers())
	m.drain(v)

	if !v.predates(firstWithPurges) {
		m.wantHits(m.bodies(purgedLookup))
		m.run(v, "purge", "--url", purgedLookup)
	}
	if !v.predates(firstWithFolders) {
		m.put("revision.txt", m.revise(v, "Released"))
	}
	stop()

	m.saveItems(cache.Socket)
	m.pack(v.release, nodeArchive, files...)
}

// TestStoredNode starts an edge without an origin on a release's state folder and memcached items.
func TestStoredNode(t *testing.T) { eachStored(t, firstRelease, checkNode) }

// drainYear matches the year in which a stored drain ends.
var drainYear = regexp.MustCompile(`("until": ?")\d{4}`)

func checkNode(t *testing.T, r release, now version) {
	m, cache := newNode(t), storetest.Memcached(t)
	m.putSettings(cache.Socket)
	m.unpack(r, nodeArchive)
	arePlain := m.restoreItems(cache.Socket)

	// No release writes a drain of more than a week.
	m.put("state/drains.json", drainYear.ReplaceAllString(m.read("state/drains.json"), "${1}2096"))

	// Anyone may have written plain items, so only a node without a gossip key uses them.
	if arePlain {
		m.dropGossipKey()
		stop := m.startEdge(now)
		m.wantStoredResponses()
		stop()
		m.putSettings(cache.Socket)
	}

	m.startEdge(now)
	if !arePlain {
		m.wantStoredResponses()
	} else if resp, _ := m.send(http.MethodGet, m.edge+geneLookup, ""); resp.StatusCode == http.StatusOK {
		t.Error("a node with a gossip key answers from a plain item")
	}

	if got := m.get(m.admin + "/drains"); !strings.Contains(got, `"asia"`) || !strings.Contains(got, "new disks") {
		t.Errorf("/drains gives %s, want the drain of asia for new disks", got)
	}
	if !r.predates(firstWithRotation) {
		if got, want := m.run(now, "keys", "export", "-"), m.read("exported.key"); got != want {
			t.Errorf("edge keys export gives %q, want the rotated key %q", got, want)
		}
	}
	if !r.predates(firstWithFolders) {
		m.wantTitle(m.read("revision.txt"), "Released")
		m.wantTitle(m.revise(now, "Next"), "Next")
	}
}

// TestStoredDiskTier answers from a released edge's disk tier, without an origin and without memcached.
func TestStoredDiskTier(t *testing.T) {
	eachStored(t, firstWithFolders, func(t *testing.T, r release, now version) {
		m := newNode(t)
		m.unpack(r, nodeArchive)

		m.startEdge(now, diskFlags...)
		m.wantStoredResponses()
	})
}

func (m *member) wantStoredResponses() {
	m.t.Helper()
	m.wantHits(m.answers())

	if resp, _ := m.send(http.MethodGet, m.edge+purgedLookup, ""); resp.StatusCode < http.StatusInternalServerError {
		m.t.Errorf("the purged %s gives %s without an origin, want an error", purgedLookup, resp.Status)
	}
}

// storedRequests returns the requests for files that a release can answer from its disk tier.
func storedRequests(r release) []fileRequest {
	switch {
	case r.predates(firstWithGzip):
		return textRequests[:2]
	case r.predates(firstWithParts):
		return textRequests
	}
	return append(textRequests, fileRequest{"archive", "identity", 0, 1000})
}

// storeFiles keeps the disk tier of an edge in front of the site, with its long bodies and its parts of files.
func storeFiles(t *testing.T, v version) {
	c := newFileEdge(t, storedSite)
	startServer(t, c.origin, func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Cache-Control", freshForDecades)
		site(w, r)
	})

	stop := c.serve(v)
	c.awaitHits(v.number, storedRequests(v.release))
	stop()

	c.pack(v.release, filesArchive, "cache", "state")
}

// TestStoredFiles serves the site's files from a released edge's disk tier, while the site is down.
func TestStoredFiles(t *testing.T) {
	eachStored(t, firstWithFolders, func(t *testing.T, r release, now version) {
		c := newFileEdge(t, storedSite)
		c.unpack(r, filesArchive)

		c.serve(now)
		c.awaitHits("this version", storedRequests(r))
	})
}

// startLastingSample starts a released origin behind a proxy, which makes the responses about genes last.
func (m *machine) startLastingSample(v version) {
	server := newMachine(m.t)
	server.startSample(v)

	proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: server.origin})
	proxy.ModifyResponse = func(resp *http.Response) error {
		if strings.Contains(resp.Request.URL.Path, "/id/") {
			resp.Header.Set("Cache-Control", freshForDecades)
		}
		if resp.Header.Get("Content-Type") == elements.MediaType {
			return makeResultsLast(resp)
		}
		return nil
	}
	startServer(m.t, m.origin, proxy.ServeHTTP)
}

func (m *member) drain(v version) {
	m.execute(v.edge, "drain", "asia", "--for", "2h", "--why", "new disks", "--admin", m.admin)
}

// revise gives europe a new title at a network's only node, and returns the revision's ID.
func (m *member) revise(v version, title string) string {
	m.env = []string{"SUDO_USER=operator\n"} // the author ends at the line break, before the host's name

	m.putRegions("next", title)
	if !v.predates(firstWithDefaults) {
		m.put("next/network.yaml", networkFile+"defaults: {limits: {per_hour: 55000}}\n"+
			"clients: {campus: {networks: [198.51.100.0/24], per_second: 200}}\n")
	}
	m.run(v, "regions", "apply", "next", "--yes")
	return m.status().Applied
}

func memcachedClient(socket string) *memcache.Client {
	c := memcache.New(socket)
	c.Timeout = time.Minute
	return c
}

// saveItems writes all items of a memcached into a file.
func (m *machine) saveItems(socket string) {
	conn, err := net.Dial("unix", socket)
	must(m.t, err)
	defer conn.Close()
	fmt.Fprint(conn, "lru_crawler metadump hash\r\n")

	var keys []string
	for lines := bufio.NewScanner(conn); lines.Scan() && lines.Text() != "END"; {
		fields, err := url.ParseQuery(strings.ReplaceAll(lines.Text(), " ", "&"))
		if err != nil || !fields.Has("key") {
			m.t.Fatalf("memcached lists %q, want an item", lines.Text())
		}
		keys = append(keys, fields.Get("key"))
	}

	items, err := memcachedClient(socket).GetMulti(keys)
	must(m.t, err)
	text, err := json.MarshalIndent(items, "", "\t")
	must(m.t, err)
	m.put("memcached.json", string(text))
}

// restoreItems reports whether the items are plain records, and not sealed ones.
func (m *machine) restoreItems(socket string) (arePlain bool) {
	var items map[string]*memcache.Item
	must(m.t, json.Unmarshal([]byte(m.read("memcached.json")), &items))

	c := memcachedClient(socket)
	defer c.Close()
	for _, item := range items {
		must(m.t, c.Set(item))
		arePlain = arePlain || strings.HasPrefix(string(item.Value), "MNR")
	}
	return arePlain
}
