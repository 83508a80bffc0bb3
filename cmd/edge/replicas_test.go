package main

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// awaitOrigins waits until a node has these origins, in this order.
func (r *testNode) awaitOrigins(want ...string) {
	r.t.Helper()
	r.eventually("its origins", func() error {
		text := r.get(r.config.Admin, "/status.json")
		_, setup, _ := strings.Cut(text, `"setup"`)

		var got []string
		for _, rest := range strings.Split(setup, `"url": "`)[1:] {
			got = append(got, rest[:strings.Index(rest, `"`)])
		}
		if probed := len(r.status().Origins); !slices.Equal(got, want) || probed != len(want) {
			return fmt.Errorf("it lists %v and probes %d, want %v", got, probed, want)
		}
		return nil
	})
}

// An edit of the file takes effect by itself. The announcement of the region does not carry it.
func TestReplicaInAnEditedFile(t *testing.T) {
	parallelWithoutDetector(t)
	f, replica := newFleet(t), namedOrigin(t, "replica")
	files := map[string]string{"network.yaml": networkFile, "europe.yaml": europeFile}
	europe := f.start(t, "europe", files)
	files["asia.yaml"] = asiaFile
	asia := f.start(t, "asia", files)

	asia.write("asia.yaml", fmt.Sprintf("%stitle: Edited\nreplicas: [%s, %s]\n", asiaFile, replica, f.origin))
	asia.awaitOrigins(f.origin.String(), replica)

	europe.shows("/status.json", "Edited")
	europe.awaitOrigins(f.origin.String())
	if text := europe.get(europe.config.Admin, "/revisions"); strings.Contains(text, replica) {
		t.Errorf("europe has learnt of the replica: %s", text)
	}

	// It responds, but serves no published folder.
	asia.shows("/readyz?verbose", "origin 2: the replica is unused")
	europe.expectGauge("mirrornet_replicas_unused", 0)

	asia.write("asia.yaml", asiaFile)
	asia.expectGauge("mirrornet_replicas_unused", 0)
	asia.awaitOrigins(f.origin.String())
}

func TestJoinGetsOwnReplicas(t *testing.T) {
	parallelWithoutDetector(t)
	r, replica := newJoinRig(t), namedOrigin(t, "replica")
	europe, leader := r.europe, r.fleet.origin.String()

	// The inviting node still lists the replica in its settings.
	europe.stop()
	europe.config.Origins = append(europe.config.Origins, mustParse(t, replica))
	europe.run()

	o := operator{t, filepath.Join(r.dir, "europe"), t.TempDir()}
	o.expect(europe.command("regions", "export", o.at), "europe.yaml")
	file, err := os.ReadFile(filepath.Join(o.at, "europe.yaml"))
	must(t, err)
	o.write("europe.yaml", fmt.Sprintf("%sreplicas: [%s]\n", file, replica))
	o.expect(o.revise(europe, "apply", o.at), "try the replica "+replica, "Confirmed by 1 of 1")
	europe.awaitOrigins(leader, replica)

	r.expect(0, "a replica of region europe", r.machine("asia", "join", r.invite(europe, "asia"),
		"--node", "asia-1", "--url", "http://asia.example.test", "--country", "SG")...)
	r.serve("asia").awaitOrigins(leader)

	r.expect(0, "", r.machine("second", "join", r.invite(europe, "europe"), "--node", "europe-2")...)
	second := r.serve("second")
	second.awaitOrigins(leader, replica)

	o.expect(o.revise(europe, "rollback"), "stop using the replica "+replica)
	second.awaitOrigins(leader)
}

func TestRemovedReplicaFinishesItsRequests(t *testing.T) {
	parallelWithoutDetector(t)
	arrived, removed := make(chan struct{}), make(chan struct{})
	replica := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/slow" { // a probe or a poll
			return
		}

		close(arrived)
		select {
		case <-removed:
			fmt.Fprint(w, "from the replica")
		case <-r.Context().Done():
		}
	}))
	t.Cleanup(replica.Close)

	f := newFleet(t)
	f.origin = mustParse(t, "http://"+freeAddress(t)) // the leading origin is away
	europe := f.start(t, "europe", map[string]string{"network.yaml": networkFile,
		"europe.yaml": europeFile + "replicas: [" + replica.URL + "]\n"})

	response := make(chan string, 1)
	go func() { response <- europe.get(europe.config.HTTP, "/slow") }()
	select {
	case <-arrived:
	case early := <-response:
		t.Fatalf("the replica was not asked: %s", early)
	}

	europe.write("europe.yaml", europeFile)
	europe.awaitOrigins(f.origin.String())
	close(removed)

	if got := <-response; got != "from the replica" {
		t.Errorf("the request in flight got %q", got)
	}
}
