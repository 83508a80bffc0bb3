package revision

import (
	"crypto/ed25519"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/protocol/rollout"
)

// draftKeys signs a handover as a command does that believes the node.
func (n *node) draftKeys(signer ed25519.PrivateKey, edit func(*KeyChange)) Signed {
	o := n.Overview(n.Map())
	change := must(o.KeyChange(o.Verifier()))
	edit(change)

	var records []Signed
	for _, record := range n.view.Load().history.records() {
		records = append(records, record.Signed)
	}
	return must(change.Sign(signer, records))
}

func (n *node) introduce(old, next ed25519.PrivateKey) rollout.Receipt {
	signed := n.draftKeys(next, func(c *KeyChange) { c.Introduce(old, PublicKey(next)) })
	return must(n.HandOver(n.net.t.Context(), signed))
}

// rotate replaces the network's key, whatever the receipts say.
func (n *node) rotate() {
	next := newKey()
	n.introduce(n.net.key, next)

	must(n.HandOver(n.net.t.Context(), n.draftKeys(next, func(c *KeyChange) { c.Retire(PublicKey(next)) })))
	n.net.key = next
}

func (n *node) adopt() {
	must(n.HandOver(n.net.t.Context(), n.draftKeys(n.net.key, func(*KeyChange) {})))
}

func (n *node) restart() {
	n.kill()
	n.start()
}

// deliver sends what any member can.
func (n *node) deliver(handover *Signed, records ...Signed) {
	n.Respond("member", must(json.Marshal(request{Handover: handover, Records: records, Confirm: "1-0"})))
}

func (n *node) wantKeys(keys ...ed25519.PrivateKey) {
	n.net.t.Helper()

	var public Keys
	for _, key := range keys {
		public = append(public, PublicKey(key))
	}
	want(n.net.t, "keys of "+n.config.Self.Node, n.Trust().Keys.String(), public.String())
}

func TestReturningAndJoiningNodesFollowSeveralRotations(t *testing.T) {
	inNetwork(t, 3, func(t *testing.T, w *network) {
		a, away, joining := w.nodes[0], w.nodes[1], w.nodes[2]
		away.kill()
		joining.kill()
		must(a.admit("africa"))

		for i := range 3 {
			a.apply(titled(a.base().Files, fmt.Sprint("title ", i)))
			a.rotate()
		}

		joining.config.Trust = a.Trust()
		joining.start()
		w.settle()

		a.moveTo(1) // the joined node never had the first key, and still passes the successions on
		away.start()
		w.settle()

		for _, n := range w.nodes {
			n.restart()
			n.wantKeys(w.key)
			want(t, "digest", n.Digest(), a.Digest())
			want(t, "revisions", len(n.Overview(n.Map()).History), 4)
			want(t, "africa", n.has("africa"), true)
			want(t, "warnings", fmt.Sprint(n.Problems()), "[]")
		}
	})
}

func TestRetiredKeySignsNothingNew(t *testing.T) {
	inNetwork(t, 1, func(t *testing.T, w *network) {
		n, old, other := w.nodes[0], w.key, newKey()
		current := ID(n.apply(titled(firstFiles(), "first")).ID)

		grant := must(NewGrant(old, label, "africa", time.Now()))
		joined := must(n.Trust().signJoin(grant, []byte(regionFile("africa"))))
		late := n.sign(old, titled(firstFiles(), "late"))
		earlier := must(Revision{Number: 1, Files: firstFiles()}.Sign(old, label))

		fork := func(c *KeyChange) {
			c.Introduce(old, PublicKey(other))
			c.next.Number = 99
		}
		handovers := []Signed{n.draftKeys(other, fork), n.draftKeys(old, fork)}

		next := newKey()
		n.introduce(old, next)
		handovers = append(handovers, *n.view.Load().handover.signed)
		must(n.HandOver(t.Context(), n.draftKeys(next, func(c *KeyChange) { c.Retire(PublicKey(next)) })))

		// Not even the new key can pass on a succession that the old one signed too late.
		handovers = append(handovers, n.draftKeys(next, fork), n.draftKeys(other, fork))

		for range 2 { // the key file still has the old key
			digest := n.Digest()
			for _, h := range handovers {
				n.deliver(&h, late[0], earlier.Signed, joined.Signed)
			}

			n.wantKeys(next)
			want(t, "digest", n.Digest(), digest)
			want(t, "applied", n.Applied(), current)
			wantError(t, "an open invitation", n.Trust().CheckGrant(grant, "africa"), "replaced")

			n.restart()
			n.SetKeys(n.config.Trust.Keys)
		}
	})
}

func TestReceiptNamesWhatHoldsARotationBack(t *testing.T) {
	inNetwork(t, 6, func(t *testing.T, w *network) {
		a := w.nodes[0]
		a.stop() // it must not catch up with the join

		w.nodes[1].moveTo(1)
		w.nodes[2].SetKeys(Keys{PublicKey(newKey())})

		blocked := filepath.Join(w.nodes[3].config.State, keyStateFile)
		os.Remove(blocked)
		os.Mkdir(blocked, 0o755)

		w.nodes[4].config.State = ""
		w.nodes[4].restart()

		w.nodes[5].stop()
		w.nodes[5].moveTo(2)
		must(w.nodes[5].admit("africa"))
		for _, n := range w.nodes[1:5] {
			n.stop()
		}
		w.nodes[5].moveTo(0)

		next := newKey()
		receipt := a.introduce(w.key, next)
		want(t, "states", states(receipt), "[confirmed unconfirmed refused unconfirmed unconfirmed unconfirmed]")
		for i, detail := range []string{"", "no response", "does not follow", "cannot save", "cannot save", "africa"} {
			want(t, receipt.Nodes[i].Detail, strings.Contains(receipt.Nodes[i].Detail, detail), true)
		}
		a.wantKeys(w.key, next)
	})
}

func TestRetirementWaitsForARevisionThatCameBetween(t *testing.T) {
	inNetwork(t, 1, func(t *testing.T, w *network) {
		n, abandoned, next := w.nodes[0], newKey(), newKey()
		n.introduce(w.key, abandoned)
		n.introduce(w.key, next)

		retire := func(c *KeyChange) { c.Retire(PublicKey(next)) }
		stale := n.draftKeys(next, retire)
		between := n.apply(firstFiles())

		_, err := n.HandOver(t.Context(), stale)
		wantError(t, "a stale retirement", err, "meanwhile")

		must(n.HandOver(t.Context(), n.draftKeys(next, retire)))
		n.wantKeys(next)
		want(t, "applied", n.Applied(), ID(between.ID))
	})
}

func TestRetirementReachesANodeThatRepeatedTheFirstStep(t *testing.T) {
	inNetwork(t, 2, func(t *testing.T, w *network) {
		a, b, next := w.nodes[0], w.nodes[1], newKey()
		a.introduce(w.key, next)

		b.moveTo(1)
		must(a.HandOver(t.Context(), a.draftKeys(next, func(c *KeyChange) { c.Retire(PublicKey(next)) })))
		b.introduce(w.key, next)
		b.introduce(w.key, next)

		b.moveTo(0)
		w.settle()
		a.wantKeys(next)
		b.wantKeys(next)
	})
}

func TestReplacedKeyIsShutOut(t *testing.T) {
	ways := map[string]func(*node, Keys){
		"by the key file": func(n *node, keys Keys) { n.config.Trust.Keys = keys },
		"by a command":    func(n *node, keys Keys) { Choose(n.config.State, keys) },
	}

	for name, replace := range ways {
		t.Run(name, func(t *testing.T) {
			inNetwork(t, 2, func(t *testing.T, w *network) {
				a, b, stolen := w.nodes[0], w.nodes[1], w.key
				first := ID(a.apply(titled(firstFiles(), "first")).ID)
				forge := func(number int) Signed {
					return must(Revision{Number: number, Files: firstFiles()}.Sign(stolen, label)).Signed
				}

				// The key's new holder uses up the numbers on one node, and rotates the key on the other.
				b.moveTo(1)
				a.deliver(nil, forge(maxNumber))
				b.deliver(nil, forge(50))
				b.rotate()
				theirs := b.view.Load().handover.signed

				w.key = newKey()
				for _, n := range w.nodes {
					replace(n, Keys{PublicKey(w.key)})
					n.restart()
					n.deliver(theirs, forge(51))
					n.wantKeys(w.key)
					want(t, "warnings", len(n.KeyWarnings()), 1)
				}

				b.moveTo(0)
				a.adopt()
				want(t, "receipt", states(a.apply(titled(firstFiles(), "second"))), "[confirmed confirmed]")

				for _, n := range w.nodes {
					n.restart()
					want(t, "parent", n.base().Current.Revision.Parent, first)
					want(t, "revisions", len(n.Overview(n.Map()).History), 3)
					want(t, "warnings", fmt.Sprint(n.Problems()), "[]")
				}
			})
		})
	}
}

func TestSavedKeysWinUntilTheFileChanges(t *testing.T) {
	inNetwork(t, 1, func(t *testing.T, w *network) {
		n, file := w.nodes[0], w.nodes[0].config.Trust.Keys
		n.rotate()
		current := ID(n.apply(firstFiles()).ID)
		chosen, written := newKey(), newKey()

		for _, step := range []struct {
			chosen, file Keys
			want         []ed25519.PrivateKey
		}{
			{nil, nil, nil},
			{nil, file, []ed25519.PrivateKey{w.key}},
			{Keys{PublicKey(chosen)}, file, []ed25519.PrivateKey{chosen}},
			{nil, nil, nil},
			{nil, file, []ed25519.PrivateKey{chosen}},
			{nil, Keys{PublicKey(written)}, []ed25519.PrivateKey{written}},
		} {
			if step.chosen != nil {
				Choose(n.config.State, step.chosen)
			}
			n.SetKeys(step.file)
			n.wantKeys(step.want...)

			n.config.Trust.Keys = step.file
			n.restart()
			n.wantKeys(step.want...)
			want(t, "applied", n.Applied(), current)
		}
	})
}

// Versions before 0.4.0 keep no keys in the state folder, and leave the records of a removed key there.
func TestFolderWithoutSavedKeys(t *testing.T) {
	inNetwork(t, 1, func(t *testing.T, w *network) {
		n := w.nodes[0]
		current := ID(n.apply(firstFiles()).ID)
		removed := must(Revision{Number: 9, Files: firstFiles()}.Sign(newKey(), label))

		n.kill()
		os.Remove(filepath.Join(n.config.State, keyStateFile))
		folderIn(n.config.State).save(removed)
		n.start()

		want(t, "applied", n.Applied(), current)
		want(t, "warned", strings.Contains(fmt.Sprint(n.Problems()), string(removed.ID)), true)
	})
}

func TestDamagedKeyStateIsReportedAndLearntAgain(t *testing.T) {
	inNetwork(t, 2, func(t *testing.T, w *network) {
		a, b := w.nodes[0], w.nodes[1]
		a.rotate()
		current := ID(a.apply(firstFiles()).ID)

		b.kill()
		b.moveTo(1)
		os.Truncate(filepath.Join(b.config.State, keyStateFile), 40)
		b.start()
		want(t, "warned", strings.Contains(fmt.Sprint(b.Problems()), keyStateFile), true)

		b.moveTo(0)
		w.settle()
		b.wantKeys(w.key)
		want(t, "applied", b.Applied(), current)
		want(t, "warnings", fmt.Sprint(b.Problems()), "[]")
	})
}

func TestOperatorKeepsNoRecordOnANodesWord(t *testing.T) {
	key, stranger := newKey(), newKey()
	forged := must(Revision{Number: 1, Files: firstFiles()}.Sign(stranger, label))
	own := Verifier{Trust: Trust{label, Keys{PublicKey(key)}}}

	o := Overview{Trust: own.Trust, Records: []Signed{forged.Signed}, Kept: Kept{forged.Signed.hash(): forged.Signer}}
	change := must(o.KeyChange(own))

	_, err := o.Verify(change.Verifier)
	wantError(t, "the base of a revision", err, "signature")

	_, err = change.Sign(key, o.Records)
	wantError(t, "a handover", err, ErrUnknownSigner.Error())
}

// FuzzHandover signs its input with a key that nobody has introduced.
func FuzzHandover(f *testing.F) {
	trusted, stranger := newKey(), ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	trust := Trust{label, Keys{PublicKey(trusted)}}

	change := must(Overview{Trust: trust}.KeyChange(Verifier{}))
	change.Introduce(newKey(), PublicKey(stranger))
	f.Add(must(change.Sign(stranger, nil)).Content)

	f.Fuzz(func(t *testing.T, content []byte) {
		state := keyState{File: trust.Keys, Handover: &Signed{content, ed25519.Sign(stranger, content)}}
		if got := state.authority(label).trust.Keys; !got.Same(trust.Keys) {
			t.Errorf("the keys have become %s", got)
		}
	})
}

func FuzzKeyState(f *testing.F) {
	keys := Keys{PublicKey(newKey())}
	f.Add([]byte(keyState{File: keys, Chosen: keys, Handover: &Signed{}, Kept: Kept{"00": keys[0]}}.text()))

	f.Fuzz(func(t *testing.T, text []byte) {
		state, err := parseKeyState(text)
		if err != nil {
			return
		}

		trusted := state.savedVerifier(label).Keys
		again := must(parseKeyState([]byte(state.text()))).savedVerifier(label).Keys
		if !slices.Equal(trusted.PEM(), again.PEM()) {
			t.Errorf("the keys %s are saved as %s", trusted, again)
		}
	})
}
