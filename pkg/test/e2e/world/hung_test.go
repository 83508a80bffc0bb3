//go:build linux

package world

import (
	"os"
	"strings"
	"syscall"
	"time"
)

// answerWithin is how long a request to one region may take while the only origin hangs.
const answerWithin = 5 * time.Second

// originHangs kills one origin and suspends the other, which then accepts connections but never responds. Cached
// responses must still be served. Other requests must get a 503 quickly.
func originHangs(r *round) {
	r.collect()
	r.origins[0].process().kill(syscall.SIGKILL)
	hung := r.origins[1].process().cmd.Process
	broken := time.Now()
	if err := hung.Signal(syscall.SIGSTOP); err != nil {
		r.World.t.Fatal(err)
	}
	r.wait(3 * hold)
	var longest time.Duration
	var slowest outcome
	answered := 0
	outs := r.collect()
	for _, o := range outs {
		if o.begin.Before(broken) {
			continue
		}
		if o.longest > longest {
			longest, slowest = o.longest, o
		}
		if !failed(o) {
			answered++
		}
	}
	r.logf("the slowest request took %s and began %s after the failure: %v, %v",
		short(longest), short(slowest.begin.Sub(broken)), slowest.err, slowest.lost)
	r.f.add("longest request", answerWithin, longest)
	if answered < len(outs)/2 {
		r.failf("%d of %d requests were served from cache, want more than half", answered, len(outs))
	}
	r.recover(func() {
		hung.Signal(syscall.SIGCONT)
		r.startOrigin(0)
	})
}

// nameTaken starts a second node with the name of a running node. The second node must refuse to start until the first
// is gone. No request may fail.
func nameTaken(r *round) {
	r.collect()
	first, second := r.in("asia")[0], r.added
	r.write(second, sites)
	r.memcached(second)
	file := r.World.at(second, "edge.yaml")
	text, err := os.ReadFile(file)
	if err != nil {
		r.World.t.Fatal(err)
	}
	r.put(second, "edge.yaml", strings.NewReplacer("node: "+second.name, "node: "+first.name, "region: "+second.region,
		"region: "+first.region).Replace(string(text)))
	begin := time.Now()
	r.startEdge(second)
	p := second.process()
	select {
	case <-p.done:
		r.f.add("refused after", 2*hold, time.Since(begin))
	case <-time.After(patience * 2 * hold):
		r.failf("a second %s started beside the first", first.name)
		p.kill(syscall.SIGKILL)
	}
	if said := string(r.logTail(second, 2000)); !strings.Contains(said, first.addr.String()) ||
		!strings.Contains(said, second.addr.String()) {
		r.failf("the refusal does not name both addresses: %s", said)
	}
	r.noFailures("clients failed", r.collect(), anybody)

	first.process().kill(syscall.SIGKILL)
	r.startEdge(second)
	r.f.add("succeeds after", 0, r.within(30*time.Second, first.name+" is taken over", func() error {
		_, err := r.command(second, "members")
		return err
	}))
	r.recover(func() {
		second.process().kill(syscall.SIGTERM)
		r.startEdge(first)
	})
}
