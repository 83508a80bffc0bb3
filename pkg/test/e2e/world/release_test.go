//go:build linux

package world

import (
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"syscall"
	"testing"
	"time"

	samplegenome "mirrornet/pkg/genome/sample"
	"mirrornet/pkg/test/kit/editedsample"
)

// The limits make the replicas switch at different times. The last one is slow enough to be killed in its pull.
var threeReplicas = []replica{
	{"asia", nil},
	{"africa", []string{"--bandwidth", "200KB"}},
	{"samerica", []string{"--bandwidth", "100KB"}},
}

var (
	leaderFirst   = setup{oneOrigin: true, replicas: threeReplicas}
	replicasFirst = setup{oneOrigin: true, replicas: threeReplicas, leaderFlags: []string{"--bandwidth", "60KB"}}
)

// releaseSpreads publishes a release while all nodes answer hits, misses and batches. It kills one replica in the
// middle of its pull, and starts it again. In the end, that replica is the only origin left.
func releaseSpreads(r *round) {
	const next = samplegenome.Release + 1
	file, release := releaseFile(r.World, next), strconv.Itoa(next)
	r.awaitReplicas()

	stopFastPath := r.repeat(r.forFastPath, r.nodes, func(int) call { return call{target: "/lookup/id/" + humanGene} })
	stopMixed := r.repeat(r.patient, r.nodes, func(n int) call { return mixedCall(n, n/len(r.nodes)) })
	wait(time.Second)

	begin := time.Now()
	r.publish(file)

	victim := threeReplicas[len(threeReplicas)-1]
	slowest := r.regional[victim.region]
	r.killInPull(slowest)
	wait(failover)
	r.follow(slowest, victim.flags...)

	others := []*host{r.origins[0], r.regional["asia"], r.regional["africa"]}
	for _, h := range append(others, slowest) {
		r.awaitOriginRelease(h, release)
	}
	r.f.add("all origins have it", 0, time.Since(begin))

	// The nodes get no time to notice that the last replica has switched.
	for _, h := range others {
		h.process().kill(syscall.SIGKILL)
	}
	r.wait(hold)

	r.judgeRelease(slices.Concat(stopFastPath(), stopMixed()), release, begin)
	r.noFailures("clients failed", r.collect(), anybody)
}

// mixedCall returns a miss, a batch or a key that several nodes share. All replies have a gene's description.
func mixedCall(n, turn int) call {
	switch turn % 3 {
	case 0:
		return genesOf("", n)
	case 1:
		return call{"/lookup/id", batchOf(humanGene, "ENSG00000157764", fmt.Sprintf("ENSG9%010d", n%50))}
	default:
		return genesOf("", turn%30)
	}
}

func (r *round) killInPull(h *host) {
	client := r.besideOrigin(h)

	var s originStatus
	r.within(time.Minute, h.name+" is in the middle of a pull", func() (err error) {
		s, err = statusOf(client, h)
		if err == nil && (s.Pull.Done == 0 || s.Pull.Done == s.Pull.Total) {
			err = fmt.Errorf("its pull is %+v", s.Pull)
		}
		return err
	})

	h.process().kill(syscall.SIGKILL)
	r.logf("%s was killed after %d of %d bytes", h.name, s.Pull.Done, s.Pull.Total)
}

func (r *round) awaitOriginRelease(h *host, release string) {
	client := r.besideOrigin(h)

	r.within(time.Minute, h.name+" serves release "+release, func() error {
		got := send(client, h, call{target: "/lookup/id/" + humanGene})
		if got.release() != release {
			return fmt.Errorf("it answers %v", got)
		}
		return nil
	})
}

// judgeRelease checks the replies of a change to a release that was loaded at the time begin.
func (r *round) judgeRelease(replies []reply, release string, begin time.Time) {
	r.wantAll("no request fails", replies, reply.succeeded)
	replies = slices.DeleteFunc(replies, func(got reply) bool { return !got.succeeded() })

	r.wantAll("a body has only the release of its header", replies, func(got reply) bool {
		own := got.count(editedsample.Description(got.release()))
		return own > 0 && own == got.count(editedsample.Description(""))
	})

	seen := firstSeen(replies, release)
	r.wantAll("no region returns to the old release", replies, func(got reply) bool { return !seen.undoneBy(got) })

	for _, s := range sites {
		first, switched := seen.at[s.region]
		if !switched {
			r.failf("%s never served release %s", s.region, release)
			continue
		}
		r.f.add("a region serves it", 0, first.Sub(begin))
	}
}

// sightings tells when a client of each region first had a whole reply of a release.
type sightings struct {
	release string
	at      map[string]time.Time // by region
}

func firstSeen(replies []reply, release string) sightings {
	s := sightings{release, map[string]time.Time{}}

	for _, got := range replies {
		first, seen := s.at[got.host.region]
		if got.release() == release && (!seen || got.end.Before(first)) {
			s.at[got.host.region] = got.end
		}
	}
	return s
}

// undoneBy reports whether a request got another release, although it began after its region's first sighting.
func (s sightings) undoneBy(got reply) bool {
	first, seen := s.at[got.host.region]
	return seen && got.release() != s.release && got.begin.After(first)
}

// TestSightings checks the oracle of releaseSpreads.
func TestSightings(t *testing.T) {
	answer := func(region, release string, begin, end int64) reply {
		return reply{host: &host{region: region}, header: http.Header{"Ensembl-Release": {release}},
			begin: time.Unix(begin, 0), end: time.Unix(end, 0)}
	}
	seen := firstSeen([]reply{answer("asia", "116", 1, 9), answer("asia", "116", 2, 4)}, "116")

	for name, c := range map[string]struct {
		reply  reply
		undoes bool
	}{
		"old after new":  {answer("asia", "115", 5, 6), true},
		"overlapping":    {answer("asia", "115", 3, 6), false},
		"new again":      {answer("asia", "116", 5, 6), false},
		"another region": {answer("europe", "115", 5, 6), false},
	} {
		if got := seen.undoneBy(c.reply); got != c.undoes {
			t.Errorf("%s: undoneBy is %v", name, got)
		}
	}
}
