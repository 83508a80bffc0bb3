//go:build linux

package world

import (
	"cmp"
	"crypto/sha256"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"testing"
	"time"
)

const distanceHelp = `run TestDistance, the benchmark of a distant client.

The hosts are network namespaces, so TCP (with BBR) and TLS are real. Each link carries 100 Mbit/s, and its bytes
include IP headers and the edge's health checks. Batches have 200 items, and clients accept gzip. Each cache already
has connections to the origin, but each job must open its own. The edge has a disk tier. Without -repeats, the
lookups, the genes and the download run once, and the other jobs three or five times.

nginx 1.22 keeps its connections open, stores a POST by its body, keeps a 404 for ten minutes, and fetches slices of
256 kB for tabix, which is its best size. A download has no slices, because each would cost a round trip. The genomes
and variants are real. The file for tabix repeats those variants on 20 chromosomes, with made-up genotypes.

On the path that loses packets, the edge asks the origin's own port for an export, and the other ways ask an nginx.
The way "edge" fetches a download on one connection, as a plain HTTP cache. In "two-regions", the second region
fetches the file, and sends it over the long link with BBR. origin load asks for eight ranges at once, and took 82.1 s
at a site that serves no ranges.

Runs with loss vary widely. With CUBIC, the export of 3 MB took 1.8 to 14.6 s. The first download took 6.1 to 9.9 s
through one edge, and 5.9 to 11.9 s with aria2.`

var (
	measureDistance = flag.Bool("distance", false, distanceHelp)

	jobPattern = flag.String("jobs", ".*", "with -distance: regular expression of whole names of jobs: "+
		"connections, lookups, vep, genes, page, biomart, cdna, tabix, download, "+
		"loss-cdna, loss-export, loss-download, loss-eight, loss-misses, loss-load")
	wayPattern = flag.String("ways", ".*", "with -distance: regular expression of whole names of ways: "+
		"direct, nginx, edge, edge-replica, replica, nginx-bbr, one-connection, aria2, mirror, two-regions; "+
		"for mirrored files alone, give -jobs 'loss-download|loss-load' -ways 'direct|nginx|aria2|mirror|two-regions'")
	repeats  = flag.Int("repeats", 0, "with -distance: runs of each job, for a median; 0: the job's own number")
	programs = flag.String("programs", "", "with -distance: folder with the edge and origin to measure; default: build")
)

// A way leads from the client to the data.
type way string

const (
	direct         way = "direct"
	viaNginx       way = "nginx"
	viaEdge        way = "edge"
	viaEdgeReplica way = "edge-replica"
	replicaItself  way = "replica"
	viaNginxBBR    way = "nginx-bbr"      // the origin's host has BBR as its default
	oneConnection  way = "one-connection" // directly, to a port that serves no ranges
	withAria2      way = "aria2"          // directly, over eight connections
	viaMirror      way = "mirror"         // a lone edge that has the site as a dataset of files
	viaTwoRegions  way = "two-regions"    // the same, with a shield beside the site
)

var (
	cleanWays = []way{direct, viaNginx, viaEdge, viaEdgeReplica, replicaItself}
	ways      = slices.Concat(cleanWays, []way{viaNginxBBR, oneConnection, withAria2, viaMirror, viaTwoRegions})
)

func (w way) hasCache() bool {
	return w != direct && w != replicaItself && w != oneConnection && w != withAria2
}
func (w way) mirrorsSite() bool { return w == viaMirror || w == viaTwoRegions }
func (w way) hasReplica() bool  { return w == viaEdgeReplica || w == replicaItself }

// A cacheState says what a cache was asked before a task.
type cacheState string

const (
	emptyCache cacheState = "empty"
	askedAgain cacheState = "again"
	reordered  cacheState = "reordered"
	nineInTen  cacheState = "nine in ten"
)

// A task is a user's work with the server at a URL. It starts without a connection.
type task func(url string) (took time.Duration, content []byte, err error)

// A turn is a task that is measured.
type turn struct {
	state cacheState
	task  task
	// before, if not nil, is all that the cache has been asked. Otherwise the cache has seen the job's earlier turns.
	before task

	// The origin's answer sets these.
	digest   [sha256.Size]byte
	requests int
}

// A row is the outcome of a turn on one way.
type row struct {
	job      *job
	state    cacheState
	way      way
	requests int
	runs     []cost
}

// A cost is what one run of a task took.
type cost struct {
	took time.Duration
	linkBytes
}

// TestDistance measures what a client far from the origin waits for. A missed goal is printed, and is no failure.
// [distanceHelp] has the method.
//
// An edge splits each new batch of genes, and stores each gene. That work is noticeable only with a replica, where no
// long round trip hides it. It keeps a replica's genes in memory, and writes a file for each gene from the origin.
func TestDistance(t *testing.T) {
	if !*measureDistance {
		t.Skip("a benchmark: make bench-distance")
	}
	if why := whyNoNamespaces(); why != "" {
		t.Fatal(why)
	}

	chosenJobs := matching(t, *jobPattern, slices.Concat(jobs, jobsWithLoss), func(j *job) string { return j.name })
	chosenWays := matching(t, *wayPattern, ways, func(w way) string { return string(w) })
	requireTools(t, chosenJobs)

	bin := programFolder(t)
	table := func(name string, hasLoss bool, measure func(*testing.T, string, []*job, []way) []*row) {
		own := slices.DeleteFunc(slices.Clone(chosenJobs), func(j *job) bool { return j.hasLoss() != hasLoss })
		if len(own) == 0 {
			return
		}

		t.Run(name, func(t *testing.T) {
			rows := measure(t, bin, own, chosenWays)
			printCosts(os.Stdout, rows)
			printGoals(os.Stdout, rows)
		})
	}

	table("without loss", false, measureWithoutLoss)
	table("with loss", true, measureWithLoss)
}

// measureWithoutLoss makes the first table.
func measureWithoutLoss(t *testing.T, bin string, chosenJobs []*job, chosenWays []way) (rows []*row) {
	begin := time.Now()
	r := newRig(t, bin)
	r.describe(os.Stdout, "BBR")

	for _, j := range chosenJobs {
		rows = append(rows, r.measure(j, chosenWays)...)
		fmt.Printf("%s: done after %.0f s\n", j.name, time.Since(begin).Seconds())
	}

	fmt.Printf("\n%d packets carried, %d dropped; the latest was %s late\n",
		r.fw.carried.Load(), r.fw.dropped.Load(), short(time.Duration(r.fw.lateness.Load())))
	return rows
}

// matching returns the items whose whole name matches a pattern.
func matching[T any](t *testing.T, pattern string, all []T, name func(T) string) []T {
	t.Helper()
	wanted, err := regexp.Compile("^(" + pattern + ")$")
	if err != nil {
		t.Fatal(err)
	}

	var names []string
	var chosen []T
	for _, item := range all {
		names = append(names, name(item))
		if wanted.MatchString(name(item)) {
			chosen = append(chosen, item)
		}
	}

	if len(chosen) == 0 {
		t.Fatalf("%q matches none of %v", pattern, names)
	}
	return chosen
}

// A tool is a program of others that the benchmark needs.
type tool struct {
	debianPackage string
	check         []string // a command that succeeds if it is installed
}

var (
	nginxTool = tool{"nginx", []string{"nginx", "-v"}}
	ipTool    = tool{"iproute2", []string{"ip", "-V"}}
	aria2Tool = tool{"aria2", []string{"aria2c", "--version"}}
)

func requireTools(t *testing.T, chosen []*job) {
	tools := []tool{nginxTool, ipTool}
	for _, j := range chosen {
		tools = append(tools, j.tools...)
	}

	for _, needed := range tools {
		if err := exec.Command(needed.check[0], needed.check[1:]...).Run(); err != nil {
			t.Errorf("%v: %v; install the package %s, or choose other -jobs", needed.check, err, needed.debianPackage)
		}
	}
	if t.Failed() {
		t.FailNow()
	}
}

// measure runs a job on each way. The ways take turns, so that a busy minute does not fall on one of them.
func (r *rig) measure(j *job, chosen []way) []*row {
	turns := j.turns(r)
	r.learnAnswers(j, turns)

	var rows []*row
	for _, turn := range turns {
		for _, w := range chosen {
			if j.takes(w) && (w.hasCache() || turn.state == emptyCache) {
				rows = append(rows, &row{job: j, state: turn.state, way: w, requests: turn.requests})
			}
		}
	}

	for range cmp.Or(*repeats, j.repeats) {
		for _, w := range chosen {
			for _, turn := range turns {
				i := slices.IndexFunc(rows, func(o *row) bool { return o.way == w && o.state == turn.state })
				if i >= 0 {
					rows[i].runs = append(rows[i].runs, r.play(j, w, turn))
				}
			}
		}
	}
	return rows
}

// learnAnswers asks the origin without delays. That also warms up the client, the origin and the replica.
func (r *rig) learnAnswers(j *job, turns []*turn) {
	r.stopCache()
	r.fw.shape(r.client.endpoint, r.origin.endpoint, shape{})
	r.fw.shape(r.client.endpoint, r.replica.endpoint, shape{})
	defer r.shapeLinks()

	for _, turn := range turns {
		before := r.originRequests()
		_, content := r.do(j, direct, turn.task)

		turn.digest = sha256.Sum256(content)
		turn.requests = r.originRequests() - before
	}

	if j.takes(replicaItself) {
		r.do(j, replicaItself, turns[0].task)
	}
}

// play measures one turn, and checks its content.
func (r *rig) play(j *job, w way, turn *turn) cost {
	if turn.state == emptyCache || turn.before != nil {
		r.replaceCache(w, j)
	}
	if turn.before != nil {
		r.do(j, w, turn.before)
	}

	before := r.carried()
	took, content := r.do(j, w, turn.task)

	if sha256.Sum256(content) != turn.digest {
		r.t.Errorf("%s, %s, %s: the content differs from the origin's: %.200q", j.name, turn.state, w, content)
	}
	return cost{took, r.carried().since(before)}
}

// do runs a task, and waits for what a cache still fetches after its client has left.
func (r *rig) do(j *job, w way, work task) (time.Duration, []byte) {
	took, content, err := work(r.urlOf(w))
	if err != nil {
		r.t.Fatalf("%s, %s: %v", j.name, w, err)
	}

	r.awaitQuiet()
	return took, content
}
