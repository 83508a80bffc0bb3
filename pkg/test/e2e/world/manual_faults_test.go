//go:build linux

package world

import (
	"fmt"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"mirrornet/pkg/test/e2e"
)

// A manualScenario injects a fault into the example of docs/https.md. It has one round, and a network of its own.
type manualScenario struct {
	name string
	run  func(*example)
}

var manualScenarios = []manualScenario{
	{"nginx and DNS, drain", drainAndStop},
	{"nginx and DNS, certificate lacks a name", drainWithoutStandIn},
	{"nginx and DNS, death", asiaDies},
	{"nginx and DNS, cut", regionsAreCut},
	{"nginx and DNS, move", asiaMoves},
}

const (
	defaultTTL = 20 * time.Second
	// moveTime is the limit for clients to leave a failed region: its detection, one TTL, and a resolver's rounding.
	moveTime = 25 * time.Second
	// judgedTime spans several TTLs, because the requests between two lookups succeed or fail together.
	judgedTime = 6 * defaultTTL

	asiaHostname = "asia.example.org"
)

// standInWarning matches the warning that europe cannot serve asia's hostname.
var standInWarning = regexp.MustCompile(`europe.* stand in .*` + regexp.QuoteMeta(asiaHostname))

// playManual runs the scenarios at the same time, because they mostly wait.
func playManual(t *testing.T, chosen []manualScenario) []*figures {
	resolver, isKnown := recursors[*recursorName]
	if !isKnown {
		t.Fatalf("-resolver %q; write unbound, bind or powerdns", *recursorName)
	}
	needed := map[string]string{"nginx": "nginx", resolver.command[0]: resolver.debianPackage}

	bin := t.TempDir()
	e2e.Build(t, e2e.Root(t), bin)

	all := make([]*figures, len(chosen))
	onAll(chosen, func(i int, s manualScenario) {
		f := &figures{name: s.name, rounds: 1}
		all[i] = f

		passed := t.Run(s.name, func(t *testing.T) {
			for program, debianPackage := range needed {
				if _, err := exec.LookPath(program); err != nil {
					t.Skipf("%s is not installed; on Debian and Ubuntu: sudo apt-get install %s", program, debianPackage)
				}
			}
			s.run(newExample(t, bin, resolver, f))
		})
		if !passed {
			f.fail("ended early")
		}
	})
	return all
}

func drainAndStop(x *example) {
	x.setUp()
	visits := x.startVisits()

	x.stopForMaintenance()
	x.wantNoFailure(visits.end())
}

// drainWithoutStandIn gives europe the certificate of a network that asia joined later. The drain must work and warn.
// Once the certificate is complete, asia can stop.
func drainWithoutStandIn(x *example) {
	europe, complete := x.machines["europe-1"], x.fronts[0].certified
	x.certify(europe, slices.DeleteFunc(slices.Clone(complete), func(name string) bool { return name == asiaHostname }))
	x.setUp()
	visits := x.startVisits()

	for _, command := range []string{"edge regions", "edge check --live", "edge drain asia --for 1h"} {
		out := x.output(europe, command)
		if !standInWarning.MatchString(out) {
			x.f.fail("%s does not warn that europe cannot stand in for %s:\n%s", command, asiaHostname, out)
		}
	}
	wait(moveTime)

	x.certify(europe, complete)
	x.output(europe, "nginx -s reload")
	took, err := until(settleTime, func() error {
		wait(time.Second)

		out := x.output(europe, "edge regions")
		if standInWarning.MatchString(out) {
			return fmt.Errorf("the warning outlasts the incomplete certificate:\n%s", out)
		}
		return nil
	})
	if err != nil {
		x.Fatal(err)
	}
	x.f.add("warned after the repair", 0, took)

	x.stopForMaintenance()
	x.wantNoFailure(visits.end())
}

// stopForMaintenance drains asia as the page says, and then turns its machine off.
func (x *example) stopForMaintenance() {
	x.drain()
	x.powerOff("asia-1")
	wait(moveTime) // every resolver looks up every name again
}

// drain drains asia and stops its nginx, as the page says.
func (x *example) drain() {
	blocks := shellBlock.FindAllStringSubmatch(x.section(drainHeading), -1)
	if len(blocks) == 0 {
		x.Fatalf("the page has no commands below %q", drainHeading)
	}
	for _, block := range blocks {
		x.runBlock(block[1], block[2], block[3])
	}
}

// powerOff ends all processes of a machine.
func (x *example) powerOff(name string) {
	pid, err := strconv.Atoi(x.machines[name].init)
	if err != nil {
		x.Fatal(err)
	}
	if err := syscall.Kill(pid, syscall.SIGKILL); err != nil {
		x.Fatal(err)
	}
	delete(x.machines, name)
}

func (x *example) wantNoFailure(outs []outcome) {
	x.f.outs = outs

	if n := count(outs, failed); n > 0 {
		x.f.fail("%d of %d requests failed:%s", n, len(outs), examples(outs, failed, 5))
	}
}

// asiaDies swallows asia's packets, so that resolvers and clients get no refusal.
func asiaDies(x *example) {
	x.survive(effect{from: set{x.machines["asia-1"].endpoint: true}, both: true, block: true})
}

// regionsAreCut leaves asia without an origin. Clients and resolvers still reach both regions.
func regionsAreCut(x *example) {
	europe, asia := x.machines["europe-1"], x.machines["asia-1"]
	x.survive(effect{from: set{europe.endpoint: true}, to: set{asia.endpoint: true}, both: true, block: true})
}

// survive checks that under 1% of the requests fail, from moveTime after a fault. Only those requests enter the table.
func (x *example) survive(fault effect) {
	x.setUp()
	visits := x.startVisits()

	broken := time.Now()
	x.fw.apply(fault)
	wait(moveTime + judgedTime)
	outs := visits.end()

	isEarly := func(o outcome) bool { return o.begin.Sub(broken) < moveTime }
	if count(outs, and(isEarly, failed)) == 0 {
		x.f.fail("no client met the fault")
	}

	x.f.outs = slices.DeleteFunc(slices.Clone(outs), isEarly)
	failures := count(x.f.outs, failed)

	// A failure elsewhere than at asia's address suggests a lack of CPU time.
	report := fmt.Sprintf("with %s, %d of %d requests failed from %s after the fault at %s, %d of them at asia:%s",
		*recursorName, failures, len(x.f.outs), moveTime, broken.Format(time.TimeOnly),
		count(x.f.outs, and(of("asia"), failed)), examples(x.f.outs, failed, 25))

	if 100*failures >= len(x.f.outs) {
		x.f.fail("%s", report)
		return
	}
	x.Log(report)
}

// regionAt returns the region of the machine that has an address.
func (x *example) regionAt(addr string) string {
	for _, row := range x.fronts {
		if row.addr == addr {
			return strings.TrimSuffix(row.machine, "-1")
		}
	}
	return ""
}
