//go:build linux

package soak

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"mirrornet/pkg/test/e2e/soak/checker"
)

// inflictAll carries out a schedule, and returns when its last fault has ended.
func (s *soak) inflictAll(faults []fault) {
	s.turns = map[string]chan struct{}{}
	for _, h := range layout {
		group, limit := h.group()
		s.turns[group] = make(chan struct{}, limit)
	}

	var running sync.WaitGroup
	defer running.Wait()

	for _, f := range faults {
		if !pause(s.ctx, time.Until(s.began.Add(f.at))) {
			return
		}

		running.Go(func() {
			err := s.inflict(f)
			if err == nil {
				err = s.refillAfter(f)
			}

			switch {
			case s.ctx.Err() != nil:
			case err != nil:
				s.failf("%s: %v", f, err)
			default:
				s.tally.add(faultsByKind, f.kind.String())
			}
		})
	}
}

func (s *soak) inflict(f fault) error {
	p := s.processes[f.target.name]
	if f.action.disrupts() {
		defer s.beginOutage(p, f.action)()
	}

	s.journalf("begin: %s", f)
	defer s.journalf("end: %s", f)

	switch f.action {
	case kill:
		return s.restart(p, syscall.SIGKILL, f.length)
	case stopAndStart:
		return s.restart(p, syscall.SIGTERM, f.length/4)
	case handover:
		return s.handOver(p)
	case freeze:
		err := p.signal(syscall.SIGSTOP)
		pause(s.ctx, f.length)
		return errors.Join(err, p.signal(syscall.SIGCONT))
	case slowLink:
		return s.slowDown(f)
	case fullDisk:
		return s.fillDisk(p, f.length)
	case purge:
		return s.purgeSome(f)
	case applyRevision:
		return s.revise(f)
	default:
		return s.publishRelease()
	}
}

// beginOutage waits until the schedule's limits allow an outage. An earlier one may last longer than planned.
func (s *soak) beginOutage(p *process, a action) (end func()) {
	group, _ := p.group()
	p.faulty.Lock()
	s.turns[group] <- struct{}{}

	outage := checker.Outage{Process: p.name, Delays: !a.restarts()}
	record := s.checker.AddOutage(outage, time.Now())

	return func() {
		record(time.Now())
		<-s.turns[group]
		p.faulty.Unlock()
	}
}

func (s *soak) restart(p *process, signal syscall.Signal, down time.Duration) error {
	err := p.end(signal)
	if !pause(s.ctx, down) {
		return err
	}
	return errors.Join(err, s.launch(p))
}

// handOver waits for a node that has not finished its previous start.
func (s *soak) handOver(p *process) (err error) {
	p.starts.Add(1)

	eventually(s.ctx, func() error {
		_, err = s.operate(p.host, "restart")
		if err != nil && strings.Contains(err.Error(), "already restarting") {
			return err
		}
		return nil
	})
	return err
}

var delayedPackets = regexp.MustCompile(`overlimits (\d+)`)

// slowDown sends all TCP and UDP packets from and to a host's address through a narrow queue. It delays them by up to
// two seconds, and drops those that do not fit.
func (s *soak) slowDown(f fault) error {
	kilobits := []int{64, 256, 1024}[f.number%3]
	expand := strings.NewReplacer("$N", fmt.Sprint(f.target.number), "$IP", f.target.ip(),
		"$RATE", fmt.Sprint(kilobits), "$QUEUE", fmt.Sprint(2*kilobits*1000/8)).Replace

	_, err := s.execute("sh", "-ec", expand(`
		tc class add dev lo parent 1: classid 1:$N htb rate $RATEkbit quantum 1500
		tc qdisc add dev lo parent 1:$N bfifo limit $QUEUE
		tc filter add dev lo parent 1: protocol ip prio $N u32 match ip dst $IP flowid 1:$N
		tc filter add dev lo parent 1: protocol ip prio $N u32 match ip src $IP flowid 1:$N`))
	if err != nil {
		return err
	}

	pause(s.ctx, f.length)

	statistics, err := s.execute("sh", "-ec", expand(`
		tc -s class show dev lo classid 1:$N
		tc filter del dev lo parent 1: protocol ip prio $N
		tc class del dev lo classid 1:$N`))
	if match := delayedPackets.FindSubmatch(statistics); match != nil {
		delayed, _ := strconv.Atoi(string(match[1]))
		s.tally.addMany(effects, delayedBySlowLinks, delayed)
	}
	return err
}

// fillDisk takes all free space of a host's disk, and whatever the host frees.
func (s *soak) fillDisk(p *process, length time.Duration) error {
	p.filling.Lock()
	defer p.filling.Unlock()

	ballast, err := os.Create(filepath.Join(s.disk(p.host), "ballast"))
	if err != nil {
		return err
	}
	defer os.Remove(ballast.Name())
	defer ballast.Close()

	full, cancel := context.WithTimeout(s.ctx, length)
	defer cancel()

	block := make([]byte, 256<<10)
	for {
		_, err := ballast.Write(block)
		if err == nil {
			continue
		}
		if !errors.Is(err, syscall.ENOSPC) {
			return err
		}
		if !pause(full, 50*time.Millisecond) {
			return nil
		}
	}
}

// A receipt is the output of a purge or a revision.
type receipt struct {
	Nodes []struct{ Node, State string }
}

// order runs a command that prints a receipt, and returns the nodes that have confirmed. If the node is down, it turns
// to the next one, as an operator would.
func (s *soak) order(first host, args ...string) (confirmed []string, err error) {
	var got receipt
	next := slices.Index(edges, first)

	err = eventually(s.ctx, func() error {
		node := s.processes[edges[next%len(edges)].name]
		next++
		if _, err := s.get("http://" + node.admin() + "/livez"); err != nil {
			return err
		}

		out, err := s.operate(node.host, append(args, "--output", "json")...)
		if json.Unmarshal(out, &got) == nil && len(got.Nodes) > 0 {
			return nil // the exit status is 1 if a node has not confirmed
		}

		s.journalf("no receipt from %s: %v", node.name, err)
		return fmt.Errorf("no receipt: %w", err)
	})

	for _, n := range got.Nodes {
		s.tally.add(receipts, n.State)
		if n.State == "confirmed" {
			confirmed = append(confirmed, n.Node)
		}
	}

	s.journalf("%v confirmed %v", confirmed, args)
	return confirmed, err
}

// purgeSome purges popular responses of the mirror, and of another dataset.
func (s *soak) purgeSome(f fault) error {
	random := rand.New(rand.NewPCG(s.seed, uint64(f.number)))

	popular := s.requestFor(0) // a lookup, and one of the hottest
	species := s.genomes[random.IntN(len(s.genomes))].species

	ofMirror := []checker.Purge{{URL: popular.Target}, {Prefix: "/lookup/"}, {Prefix: "/overlap/"}, {}}
	ofOthers := []checker.Purge{{URL: popular.Target}, {Tag: "id:" + popular.id}, {Tag: "species:" + species},
		{Prefix: "/lookup/"}, {Tag: "id:" + popular.id}, {Prefix: "/sequence/"}, {}}

	first, second := ofMirror[f.number%len(ofMirror)], ofOthers[f.number%len(ofOthers)]
	first.Dataset, first.Soft = checker.Mirror, random.IntN(5) == 0
	second.Dataset, second.Soft = checker.Default, random.IntN(5) == 0
	if random.IntN(4) == 0 {
		second.Dataset = checker.Pinned
	}

	return inParallel([]checker.Purge{first, second}, func(p checker.Purge) error {
		_, err := s.purge(f.target, p)
		return err
	})
}

// purge issues a purge, tells the checker, and returns the nodes that have confirmed. For the mirror, it first changes
// the upstream server's data.
func (s *soak) purge(node host, p checker.Purge) (confirmed []string, err error) {
	args := []string{"purge", "--dataset", string(p.Dataset), fmt.Sprint("--soft=", p.Soft)}
	switch {
	case p.URL != "":
		args = append(args, "--url", p.URL)
	case p.Prefix != "":
		args = append(args, "--prefix", p.Prefix)
	case p.Tag != "":
		args = append(args, "--tag", p.Tag)
	default:
		args = append(args, "--all")
	}

	if p.Dataset == checker.Mirror {
		p.Edition = int(s.edition.Add(1))
	}

	p.Issued = time.Now()
	p.Confirmed, err = s.order(node, args...)
	if err != nil {
		return nil, err
	}

	p.Received = time.Now()
	s.checker.AddPurge(p)
	return p.Confirmed, nil
}

func (s *soak) revise(f fault) error {
	s.revising.Lock()
	defer s.revising.Unlock()

	if err := writeFiles(s.path("revision"), regionFiles(f.number)); err != nil {
		return err
	}

	_, err := s.order(f.target, "regions", "apply", s.path("revision"), "--yes")
	return err
}
