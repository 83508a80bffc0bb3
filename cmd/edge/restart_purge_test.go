package main

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"mirrornet/pkg/test/kit/storetest"
)

// connect opens a connection. The result sends one request on it and reports whether that was a hit.
func (r *restartRig) connect() func(path string) bool {
	conn, err := net.Dial("tcp", r.config.HTTP)
	r.check(err)
	return func(path string) bool {
		defer conn.Close()
		io.WriteString(conn, "GET "+path+" HTTP/1.1\r\nHost: asia.example.test\r\n\r\n")
		response, err := http.ReadResponse(bufio.NewReader(conn), nil)
		r.check(expectHello(response, err))
		return strings.Contains(response.Header.Get("Cache-Status"), "; hit")
	}
}

func (r *restartRig) waitForHit(path string) {
	waitUntilTrue(r.t, "a hit", func() bool { return r.connect()(path) })
}

// expectStored waits until the cache supplies a response. Its requests cannot refill the cache.
func (r *restartRig) expectStored(when, path string) {
	r.t.Helper()
	r.eventually(path+" is stored "+when, func() error {
		q, _ := http.NewRequest("GET", "http://"+r.config.HTTP+path, nil)
		q.Host = "asia.example.test"
		q.Header.Set("Cache-Control", "only-if-cached")
		return expectHello(oneShot.Do(q))
	})
}

func (r *restartRig) expectMiss(when, path string) {
	r.t.Helper()
	if r.connect()(path) {
		r.t.Errorf("%s is a hit %s, want a miss\n%s", path, when, tailOf(r.log.String()))
	}
}

// purgeForGood purges a URL, and waits until that is saved for a restart.
func (r *restartRig) purgeForGood(path string) {
	waitUntilTrue(r.t, "the purge is saved", func() bool {
		return !strings.Contains(r.command("purge", "--url", path), "not yet saved")
	})
}

// standAlone writes the settings of a node that has no gossip, and one tier other than memory.
func (r *restartRig) standAlone(state, tier string) {
	r.check(os.WriteFile(r.file, fmt.Appendf(nil, `origins: [%q]
catalogue: none
state: %q
listen: {http: %q}
admin: {listen: %q}
cache: {memory: 0, %s}
`, r.fleet.origin, state, r.config.HTTP, r.config.Admin, tier), 0o644))
}

// crash kills the process, removes the lost files, and starts it again.
func (r *restartRig) crash(lost ...string) {
	r.check(syscall.Kill(r.pid, syscall.SIGKILL))
	<-r.exited

	for _, path := range lost {
		r.check(os.RemoveAll(path))
	}
	r.startProcess()
}

// The old process serves a connection that was silent during the handover, and obeys a purge at the new one.
func TestPurgeReachesTheOldProcess(t *testing.T) {
	parallelWithoutDetector(t)
	r := newLoneRig(t, false) // another node would relay the purge
	r.waitForHit("/a")
	toOldProcess := r.connect()
	r.restartCommand(0, "restarted")
	r.expectOutput("Confirmed by 1 of 1", "purge", "--url", "/a")
	if toOldProcess("/a") {
		t.Errorf("the old process served a purged response\n%s", tailOf(r.log.String()))
	}
}

func TestPurgeSurvivesACrash(t *testing.T) {
	parallelWithoutDetector(t)
	r := newLoneRig(t, false)

	for _, state := range []string{"", t.TempDir()} {
		memcached := storetest.MemcachedTCP(t)
		r.standAlone(state, fmt.Sprintf("memcached: [%q]", memcached.Socket))
		r.crash()
		r.waitForHit("/purged")
		r.waitForHit("/kept")

		r.handOver() // the new process can only have the responses from memcached
		r.expectStored("after a handover", "/kept")

		if state != "" {
			memcached.Pause()
		}
		r.purgeForGood("/purged")
		r.crash()
		memcached.Resume()

		when := fmt.Sprintf("after a crash with the state folder %q", state)
		r.expectStored(when, "/kept")
		r.expectMiss(when, "/purged")
	}
}

func TestDiskTierSurvivesCrashes(t *testing.T) {
	parallelWithoutDetector(t)
	r := newLoneRig(t, false)
	state, disk := t.TempDir(), t.TempDir()
	r.standAlone(state, fmt.Sprintf("disk: %q", disk))

	r.crash(state)
	r.waitForHit("/purged")
	r.waitForHit("/kept")
	waitUntilTrue(t, "both responses are on disk", func() bool {
		files, _ := filepath.Glob(filepath.Join(disk, "responses-v1", "??", "[0-9a-f]*"))
		return len(files) >= 2
	})

	r.purgeForGood("/purged")
	r.crash(state)
	r.expectStored("without the state folder", "/kept")
	r.expectMiss("without the state folder", "/purged")

	r.crash(filepath.Join(disk, "responses-v1", "purges-recent.blob"))
	r.expectMiss("without the disk's purge log", "/kept")

	r.waitForHit("/kept")
	r.handOver()
	r.expectStored("after a handover", "/kept")
}
