package ctl

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"text/tabwriter"
	"time"

	"mirrornet/pkg/gossip/revision"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/rollout"
	"mirrornet/pkg/route/replay"
)

func putFiles(t *testing.T, dir string, files map[string]string) {
	t.Helper()

	if err := os.MkdirAll(dir, 0o755); err != nil {
		t.Fatal(err)
	}
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

// regionText puts all regions in one place, so that only rules move countries.
func regionText(name, more string) string {
	return "url: https://" + name + ".test\nlocation: {lat: 50, lon: 8}\n" + more
}

// serveRevisions serves the revisions of a node of asia that has the folder dir. Oceania is only announced.
func serveRevisions(t *testing.T, dir, state string, publicKey []byte) *httptest.Server {
	logger := slog.New(slog.DiscardHandler)
	folder, err := region.NewWatcher(region.Config{Dir: dir, Logger: logger})
	if err != nil {
		t.Fatal(err)
	}
	keys, err := revision.ParsePublicKeys(publicKey)
	if err != nil {
		t.Fatal(err)
	}
	store := revision.Open(revision.Config{Self: rollout.Peer{Node: "asia-1", Region: "asia"}, Folder: folder, Dir: dir,
		Trust: revision.Trust{Network: "mirrornet", Keys: keys}, Frozen: func() error { return nil },
		Accept: func(region.Defaults) error { return nil }, Remarks: func() string { return "" },
		OnChange: func() {}, Logger: logger, State: state})

	mux := http.NewServeMux()
	mux.HandleFunc("GET /revisions", func(w http.ResponseWriter, _ *http.Request) {
		m := store.Map()
		if !store.Removed("oceania") {
			m, _ = region.Overlay(m, []region.Announcement{{Node: "o-1", Region: "oceania", Text: regionText("oceania", "")}})
		}
		json.NewEncoder(w).Encode(store.Overview(m))
	})
	mux.HandleFunc("GET /revisions/{id}", func(w http.ResponseWriter, r *http.Request) {
		signed, _ := store.Find(revision.ID(r.PathValue("id")))
		json.NewEncoder(w).Encode(signed)
	})
	mux.HandleFunc("POST /revisions", func(w http.ResponseWriter, r *http.Request) {
		var records []revision.Signed
		json.NewDecoder(r.Body).Decode(&records)
		receipt, err := store.Apply(r.Context(), records)
		if err != nil {
			t.Error(err)
		}
		json.NewEncoder(w).Encode(receipt)
	})
	mux.HandleFunc("POST /keys/operator", func(w http.ResponseWriter, r *http.Request) {
		var signed revision.Signed
		json.NewDecoder(r.Body).Decode(&signed)
		receipt, err := store.HandOver(r.Context(), signed)
		if err != nil {
			t.Error(err)
		}
		json.NewEncoder(w).Encode(receipt)
	})

	node := httptest.NewServer(mux)
	t.Cleanup(node.Close)
	return node
}

// An operator applies, removes, rolls back and exports region files.
func TestRevisionCommands(t *testing.T) {
	expected, err := filepath.Abs("testdata/revisions.txt")
	if err != nil {
		t.Fatal(err)
	}
	t.Chdir(t.TempDir())
	t.Setenv("SUDO_USER", "operator")

	private, public := revision.NewKeyFiles()
	putFiles(t, ".", map[string]string{"operator.key": string(private), "operator.pub": string(public)})

	const network = "canonical: [https://rest.test]\nhome: europe\nannounced: {urls: ['https://oceania.test']}\n"
	europe := regionText("europe", "serves: {continents: [AF, AN, AS, EU, NA, OC, SA]}\n")
	putFiles(t, "first", map[string]string{"network.yaml": network, "europe.yaml": europe,
		"asia.yaml": regionText("asia", "serves: {countries: [AU, IN]}\n"), "useast.yaml": regionText("useast", "")})
	putFiles(t, "second", map[string]string{"network.yaml": network, "europe.yaml": europe,
		"asia.yaml":   regionText("asia", "serves: {countries: [IN, JP, KR]}\n"),
		"africa.yaml": regionText("africa", "serves: {countries: [ZA]}\n")})
	putFiles(t, "without-asia", map[string]string{"network.yaml": network, "europe.yaml": europe})
	putFiles(t, "misnamed", map[string]string{"network.yaml": network, "europe.yaml": europe, "asia.txt": europe})
	putFiles(t, "copy", map[string]string{"europe.yml": europe, "asia.yaml": "edited", "mars.yaml": "edited"})
	node := serveRevisions(t, "first", "", public)

	var got string
	for _, command := range []string{
		"history", "rollback --yes", "apply first --dry-run", "apply without-asia --yes", "apply misnamed --yes",
		"apply second --yes -m Japan", "remove mars --yes", "remove europe --yes", "remove oceania --yes",
		"rollback --yes", "rollback 0 --dry-run", "rollback 9 --yes", "apply first", "history",
		"export copy --revision 2", "export copy --revision 0 --force", "export fresh",
	} {
		got += transcript(node.URL, "regions "+command, "",
			"--operator-key-file", "operator.key", "--operator-public-key-file", "operator.pub") + "\n"
	}

	for _, r := range [][2]string{
		{`-[0-9a-f]{12}\b`, "-HASH"}, {`\S+Z +operator@\S*`, "TIME  operator@HOST"}, {`  +`, "  "}, {` +\n`, "\n"},
	} {
		got = regexp.MustCompile(r[0]).ReplaceAllString(got, r[1])
	}
	compareWithFile(t, expected, got)

	if text, _ := os.ReadFile("copy/asia.yaml"); !strings.Contains(string(text), "[AU, IN]") {
		t.Errorf("the export of revision 0 has %q", text)
	}
}

func TestRotationReplacesTheOperatorsFiles(t *testing.T) {
	t.Chdir(t.TempDir())
	private, public := revision.NewKeyFiles()
	putFiles(t, ".", map[string]string{"operator.key": string(private), "operator.pub": string(public),
		"old.key": string(private)})
	putFiles(t, "regions", map[string]string{"network.yaml": "canonical: [https://rest.test]\nhome: asia",
		"asia.yaml": regionText("asia", "")})
	node := serveRevisions(t, "regions", "", public)

	expect := func(command, key, want string) {
		t.Helper()
		got := transcript(node.URL, command, "", "--operator-key-file", key, "--operator-public-key-file", "operator.pub")
		if !strings.Contains(got, want) {
			t.Errorf("no %q in\n%s", want, got)
		}
	}

	// A node without a state folder cannot confirm the new key. The second run takes up that key.
	expect("keys rotate operator --yes", "operator.key", "is in operator.key.new. Keep that file.\n"+
		"error: asia-1 did not confirm, so the old key stays accepted and in use")

	node = serveRevisions(t, "regions", t.TempDir(), public)
	expect("regions apply regions --yes", "operator.key", "Confirmed by 1 of 1 node")
	expect("keys rotate operator --yes", "operator.key", "Replace your copies of the old key with operator.key.\n")

	old, _ := revision.ParsePublicKeys(public)
	next, _ := revision.ReadPublicKeys("operator.pub")
	if len(next) != 1 || next.Same(old) {
		t.Fatalf("operator.pub has %s, and had %s", next, old)
	}
	expect("keys operator show", "operator.key", fmt.Sprintf("show\n# %s\n%s", next, next.PEM()))
	expect("keys operator show --all", "operator.key", fmt.Sprintf("# %s, replaced\n%s", old, old.PEM()))
	expect("regions apply regions --yes", "old.key", "old.key is not this network's key")
	expect("regions apply regions --yes", "operator.key", "(revision 2-")
}

func TestCheckNamesTheRevisionThatOverridesTheFolder(t *testing.T) {
	t.Chdir(t.TempDir())
	private, public := revision.NewKeyFiles()
	putFiles(t, ".", map[string]string{"operator.key": string(private), "operator.pub": string(public),
		"edge.yaml": "node: asia-1\nregion: asia\nregions: regions\nstate: state\norigins: [http://127.0.0.1:1]\n" +
			"listen: {http: 127.0.0.1:8080}"})

	files := map[string]string{"network.yaml": "canonical: [https://rest.test]\nhome: asia",
		"asia.yaml": regionText("asia", "")}
	putFiles(t, "regions", files)
	files["europe.yaml"] = regionText("europe", "")
	putFiles(t, "next", files)
	node := serveRevisions(t, "regions", "state", public)

	if got := execute("", "check"); !strings.HasPrefix(got, "good:") || strings.Contains(got, "note: re") {
		t.Errorf("before any revision, edge check prints\n%swant no note on revisions", got)
	}

	applied := transcript(node.URL, "regions apply next --yes", "", "--operator-key-file", "operator.key")
	want := regexp.MustCompile(`note: revision 1-\w+ overrides the folder \S*regions, so the node runs 2 regions`)
	if got := execute("", "check"); !want.MatchString(got) {
		t.Errorf("after\n%sedge check prints\n%swant %s", applied, got, want)
	}
}

func TestNotesOnDatasetsAndReplicas(t *testing.T) {
	build := func(datasets, replicas string) *region.Map {
		m, err := revision.Files{"network.yaml": "canonical: [https://rest.test]\nhome: asia\ndatasets: " + datasets,
			"asia.yaml": regionText("asia", "replicas: "+replicas)}.Map()
		if err != nil {
			t.Fatal(err)
		}
		return m
	}
	none := build("", "")
	before := build("{a: {origins: [http://a], hostnames: [a1.test, a2.test, a3.test]}, "+
		"b: {origins: [http://b], hostnames: [b.test]}}", "[http://r1, http://r2]")
	after := build("{a: {origins: [http://a], hostnames: [a1.test]}, c: {origins: [http://c], hostnames: [a3.test]}}",
		"[http://r2, http://r3]")

	got := strings.Join(append(datasetNotes(before, after), replicaNotes(before, after)...), "\n")
	want := `Hostname a2.test of dataset a stops working.
Clients of a3.test get dataset c instead of a.
Dataset b is removed, so its URLs stop working.
The nodes of asia try the replica http://r3; edge check --live on one of them warns if it stays unused.
The nodes of asia stop using the replica http://r1, unless their origins list it.`
	if got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}

	if notes := datasetNotes(none, after); len(notes) != 1 || !strings.Contains(notes[0], "the first datasets") {
		t.Errorf("notes on the first datasets: %q", notes)
	}
}

func TestReplayTable(t *testing.T) {
	moved := replay.Moved{Clients: 2, Requests: 30, KmBefore: 9000, KmAfter: 500, KmKnown: 1,
		RTTBefore: 200 * time.Millisecond, RTTAfter: 20 * time.Millisecond, RTTKnown: 1}
	from, client := time.Date(2026, 3, 4, 12, 0, 0, 0, time.UTC), netip.MustParseAddr("192.0.2.1")
	report := replay.Report{From: from, To: from.Add(time.Hour), Requests: 200, Clients: 8, Unlocated: 1, Moved: moved,
		Moves: []replay.Move{{From: "europe", To: "asia", Moved: moved, Example: client}, {Example: client}},
		Regions: []replay.Load{{}, {Region: "asia", RequestsBefore: 10, RequestsAfter: 40, ClientsBefore: 1,
			ClientsAfter: 3, PeakBefore: 0.5, PeakAfter: 2.5, SoftRPS: 2, HardRPS: 4, Over: "soft"}}}

	var out strings.Builder
	for _, v := range []replayResult{
		{Before: "r1", After: "r2", Report: report, Lines: lineCounts{Forwarded: 1, Other: 2, Broken: 3}},
		{Before: "r1", After: "r1"},
	} {
		table := tabwriter.NewWriter(&out, 0, 8, 2, ' ', 0)
		replayTable(table, v)
		table.Flush()
		fmt.Fprintln(&out)
	}
	compareWithFile(t, "testdata/replay.txt", out.String())
}

func TestExportToTheLiveFolderHasANote(t *testing.T) {
	t.Chdir(t.TempDir())
	putFiles(t, "live", map[string]string{"network.yaml": "canonical: [https://rest.test]\nhome: asia\n",
		"asia.yaml": regionText("asia", "")})
	if err := os.Symlink("live", "link"); err != nil {
		t.Fatal(err)
	}

	_, public := revision.NewKeyFiles()
	node := serveRevisions(t, "live", "", public)

	for dir, want := range map[string]bool{"live": true, "./live/../live/": true, "link": true, "network": false} {
		out := transcript(node.URL, "regions export "+dir, "")
		if strings.Contains(out, "live regions folder") != want || strings.Contains(out, "error:") {
			t.Errorf("%s, want success and note = %v", out, want)
		}
	}
}
