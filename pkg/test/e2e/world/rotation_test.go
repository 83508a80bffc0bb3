//go:build linux

package world

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"mirrornet/pkg/protocol/rollout"
)

// A keyKind is an argument of edge keys rotate.
type keyKind string

const (
	gossipKind   keyKind = "gossip"
	operatorKind keyKind = "operator"
)

var keyKinds = []keyKind{gossipKind, operatorKind}

// loadEvery is the pause in each loop of a rotation's load. It leaves CPU time for the many commands.
const loadEvery = 200 * time.Millisecond

// A rotation is a round in which keys change under load. The load is that of the clients, of an audit, and of a stream
// of misses on each node. The nodes' key files never change.
type rotation struct {
	*audit
	issuer  *host
	steady  []*host // the nodes that never stop
	absent  []*host // those that are stopped now
	keyFile string  // the operator's private key, which the command replaces
	misses  func() []reply

	keyPEM    string   // the public half of keyFile
	revisions []string // their IDs, the oldest first
	oldGossip []string // the gossip keys that have been in use
	withheld  []byte   // a revision that the first operator's key signed, and that no node has seen
}

// keysRotate replaces both keys while all nodes run. A purge and a revision meet each step.
func keysRotate(r *round) {
	o := r.startRotation(r.in("asia")[0])

	changes := map[keyKind][]moment{
		gossipKind: {{duringStep, 1}, {duringStep, 2}, {duringStep, 3}},
		// A revision of the old key outdates a step that is already signed, and the command repeats that step.
		operatorKind: {{beforeStep, 1}, {beforeStep, 3}, {duringStep, 4}},
	}

	for _, kind := range keyKinds {
		earlier := len(o.revisions)
		o.complete(kind, func(m moment) {
			if slices.Contains(changes[kind], m) {
				o.purgeAndRevise()
			}
		})

		if met := len(o.revisions) - earlier; met != len(changes[kind]) {
			r.failf("the %s key: the command reached only %d of the moments %v", kind, met, changes[kind])
		}
	}
	o.conclude()
}

// keysRotateWithNodeStopped begins both rotations while a node of the shield is stopped, and finishes them later.
func keysRotateWithNodeStopped(r *round) {
	victim := r.in(origins[0].beside)[1]
	o := r.startRotation(r.in("useast")[0], victim)

	victim.process().kill(syscall.SIGTERM)
	o.absent = []*host{victim}

	for _, kind := range keyKinds {
		old := o.keys(kind, o.issuer)[0]

		result, err := o.rotate(kind, &stepper{})
		r.wantMissing(result.Receipt, victim)
		if err == nil || result.Finished {
			r.failf("the %s key: the rotation finished without %s: %+v (%v)", kind, victim.name, result, err)
		}

		onAll(o.steady, func(_ int, h *host) {
			if keys := o.keys(kind, h); len(keys) != 2 || keys[0] != old {
				r.failf("%s does not have the old %s key, followed by the new one", h.name, kind)
			}
		})
	}
	o.purgeAndRevise()

	o.require(victim, time.Now(), "restarted")
	r.startEdge(victim)
	r.f.add("all serving again", 0, r.settled(heal))
	o.absent = nil

	for _, kind := range keyKinds {
		o.complete(kind, nil)
	}
	o.conclude()
}

// keysRotateWithCommandKilled kills one rotation at each moment. The network must work until the same command finishes
// it. The first run that finishes shows how many steps there are.
func keysRotateWithCommandKilled(r *round) {
	o := r.startRotation(r.in("europe")[0])

	for _, kind := range keyKinds {
		o.interrupt(kind, moment{beforeStep, 1})
		steps := o.complete(kind, nil)
		if steps < 2 {
			r.failf("the %s key rotated in %d steps, so no node had both keys", kind, steps)
		}

		for step := 1; step <= steps; step++ {
			o.interrupt(kind, moment{duringStep, step})
			o.purgeAndRevise() // the nodes may now be a step apart
			o.complete(kind, nil)

			o.interrupt(kind, moment{afterStep, step})
			o.complete(kind, nil)
		}
		r.logf("the %s key: killed at %d moments of %d steps", kind, 1+2*steps, steps)
	}
	o.conclude()
}

// startRotation starts the load, and applies a first revision. The scenario may stop the nodes in unsteady.
func (r *round) startRotation(issuer *host, unsteady ...*host) *rotation {
	r.awaitShields(1)
	o := &rotation{audit: r.startAuditEvery(loadEvery), issuer: issuer, steady: allBut(r.nodes, unsteady...)}

	// Later scenarios need the network's own key, so the command gets a copy.
	o.keyPEM = r.signer.public
	key, err := os.ReadFile(r.signer.privateFile)
	if err == nil {
		o.keyFile = filepath.Join(r.World.t.TempDir(), "operator.key")
		err = os.WriteFile(o.keyFile, key, 0o600)
	}
	if err != nil {
		r.World.t.Fatal(err)
	}

	r.t.ended(time.Now())
	r.collect()
	o.misses = r.repeat(r.patient, o.steady, func(int) call {
		wait(pause(loadEvery))
		return call{target: r.stamper.newDocument(1, 0).keys[0].target}
	})

	o.purgeAndRevise()
	o.withholdRevision()
	return o
}

// rotated is the output of edge keys rotate.
type rotated struct {
	rollout.Receipt
	Finished bool
}

// rotate runs the command, which is the same in every attempt.
func (o *rotation) rotate(kind keyKind, s *stepper) (result rotated, err error) {
	args := []string{"keys", "rotate", string(kind), "--yes", "--output", "json"}
	if kind == operatorKind {
		args = append(args, "--operator-key-file", o.keyFile)
	} else {
		o.oldGossip = append(o.oldGossip, o.keys(kind, o.issuer)[0])
	}

	s.state = func() string { return o.keyState(kind) }
	out, err := o.stepThrough(s, o.issuer, args...)
	if !s.killed && json.Unmarshal([]byte(out), &result) != nil {
		o.failf("the %s key: the command printed no receipt: %q (%v)", kind, out, err)
	}
	return result, err
}

// keyState returns a text that changes when the issuer takes a step.
func (o *rotation) keyState(kind keyKind) string {
	if kind == gossipKind {
		saved, _ := os.ReadFile(o.at(o.issuer, gossipKeysFile)) // missing before the first step
		return string(saved)
	}

	var overview struct{ Handover json.RawMessage }
	if err := o.askPatiently(o.issuer, "/revisions", &overview); err != nil {
		o.failf("%v", err)
	}
	return string(overview.Handover)
}

// interrupt begins a rotation, and kills the command.
func (o *rotation) interrupt(kind keyKind, m moment) {
	s := &stepper{killAt: m}

	_, err := o.rotate(kind, s)
	if !s.killed {
		o.failf("the %s key: the command ended before it was killed %s step %d (%v)", kind, m.phase, m.step, err)
	}
}

// complete runs the command to its end, and returns its number of steps. All nodes must then have one key, a new one.
func (o *rotation) complete(kind keyKind, at func(moment)) int {
	before, s, begin := o.keys(kind, o.issuer), &stepper{at: at}, time.Now()

	result, err := o.rotate(kind, s)
	o.f.add(string(kind)+" key", 0, time.Since(begin))
	if err != nil || !result.Finished || len(result.Nodes) != len(o.nodes) {
		o.failf("the %s key: the rotation did not finish on all nodes: %+v (%v)", kind, result, err)
	}

	// A command that was killed after its last step leaves the new key alone, too.
	want := o.keys(kind, o.issuer)
	unchanged := len(before) == 1 && before[0] == want[0] && len(s.requests) > 1
	if len(want) != 1 || unchanged {
		o.failf("%s has %d %s keys after the rotation; unchanged: %v", o.issuer.name, len(want), kind, unchanged)
	}

	onAll(allBut(o.nodes, o.issuer), func(_ int, h *host) {
		if !slices.Equal(o.keys(kind, h), want) {
			o.failf("%s has other %s keys than %s after the rotation", h.name, kind, o.issuer.name)
		}
	})

	if kind == operatorKind {
		o.keyPEM = want[0]
	}
	return len(s.requests)
}

// keys returns the keys that a node accepts, in base64 or PEM. The one in use comes first.
func (o *rotation) keys(kind keyKind, h *host) []string {
	args, key := []string{"keys", "export", "-"}, gossipKeyText
	if kind == operatorKind {
		args, key = []string{"keys", "operator", "show"}, publicKeyText
	}

	out, err := o.command(h, args...)
	keys := key.FindAllString(out, -1)
	if err != nil || len(keys) == 0 {
		o.failf("%s shows no %s key (%v)", h.name, kind, err)
		return []string{""}
	}
	return keys
}

var (
	gossipKeyText = regexp.MustCompile(`\S+`)
	publicKeyText = regexp.MustCompile(`(?s)-----BEGIN.*?END PUBLIC KEY-----\n`)
)

// purgeAndRevise sends a purge and a revision at once. All running nodes must confirm both.
func (o *rotation) purgeAndRevise() {
	purger := o.steady[len(o.revisions)%len(o.steady)]

	var purging sync.WaitGroup
	defer purging.Wait()
	purging.Go(func() { o.wantMissing(o.purge(purger, o.document.byTag()), o.absent...) })

	folder := o.folderWithTitle(fmt.Sprint("Africa ", len(o.revisions)))
	receipt := o.reviseWithKey(o.issuer, o.signingKey(), "apply", folder)
	o.wantMissing(receipt, o.absent...)
	o.wantConfirmedHave(receipt, o.nodes)
	o.revisions = append(o.revisions, receipt.ID)
}

// folderWithTitle returns a regions folder with a change that moves no client.
func (w *World) folderWithTitle(title string) string {
	text := strings.Replace(siteOf("africa").file(), "title: africa", "title: "+title, 1)
	return w.regionsFolder(map[string]string{"africa": text})
}

// signingKey returns the file of the old key until the issuer has retired that. The new key waits beside it until the
// command ends.
func (o *rotation) signingKey() string {
	if slices.Contains(o.keys(operatorKind, o.issuer), o.keyPEM) {
		return o.keyFile
	}
	return o.keyFile + ".new"
}

// conclude checks the network after the rotations, and all requests since their start.
func (o *rotation) conclude() {
	o.purgeAndRevise()
	o.wantHistory()

	o.finish()
	failedSamples := o.find(func(s sample) bool { return s.err != nil && slices.Contains(names(o.steady), s.node) })
	if len(failedSamples) > 0 {
		o.failf("%d samples failed: %v", len(failedSamples), failedSamples[0])
	}

	misses := o.misses()
	o.wantAll("no miss fails", misses, reply.succeeded)
	o.wantPassedOn(misses)

	// A node serves a request with a bad signature as that of a client, so only its metric shows the fault.
	for _, h := range o.nodes {
		if n := o.metric(h, badSignatures); n > 0 {
			o.failf("%s rejected the signature of %d requests from other nodes", h.name, n)
		}
	}

	o.wantOldGossipKeysRefused()
	o.wantOldOperatorKeyRefused()
	o.noFailures("clients failed", o.collect(), anybody)
}

// wantHistory checks that every node has all revisions of the round.
func (o *rotation) wantHistory() {
	history := map[string]string{}
	for _, id := range o.revisions {
		history[id] = "replaced"
	}
	history[o.revisions[len(o.revisions)-1]] = "current"

	for _, h := range o.nodes {
		if err := o.hasHistory(h, history); err != nil {
			o.failf("%v", err)
		}
	}
}

// wantPassedOn checks that the misses have used both kinds of signed requests between nodes.
func (o *rotation) wantPassedOn(misses []reply) {
	var siblings, shields int
	for _, miss := range misses {
		for _, h := range allBut(o.nodes, miss.host) {
			switch {
			case !strings.Contains(miss.cacheStatus(), h.name):
			case h.region == miss.host.region:
				siblings++
			default:
				shields++
			}
		}
	}

	o.logf("of %d misses, %d passed a sibling and %d the shield", len(misses), siblings, shields)
	if min(siblings, shields) < len(misses)/10 {
		o.failf("too few of %d misses passed a sibling (%d) or the shield (%d)", len(misses), siblings, shields)
	}
}
