package revision

import (
	"bytes"
	"crypto/ed25519"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/rollout"
)

func want[T comparable](t *testing.T, what string, got, want T) {
	t.Helper()
	if got != want {
		t.Errorf("%s: got %v, want %v", what, got, want)
	}
}

func wantError(t *testing.T, what string, err error, text string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), text) {
		t.Errorf("%s: got %v, want an error with %q", what, err, text)
	}
}

func TestConcurrentRevisions(t *testing.T) {
	inNetwork(t, 3, func(t *testing.T, w *network) {
		a, b, c := w.nodes[0], w.nodes[1], w.nodes[2]
		first := a.apply(titled(firstFiles(), "first"))
		want(t, "first", states(first), "[confirmed confirmed confirmed]")

		c.moveTo(1)
		left, right := b.apply(titled(firstFiles(), "left")), c.apply(titled(firstFiles(), "right"))
		want(t, "left", states(left), "[confirmed confirmed unconfirmed]")
		want(t, "right", states(right), "[unconfirmed unconfirmed confirmed]")

		c.moveTo(0)
		w.settle()

		for _, n := range w.nodes {
			var fates []string
			for _, e := range n.Overview(n.Map()).History[:3] {
				fates = append(fates, fmt.Sprint(e.ID, " ", e.Fate))
			}
			want(t, "history", strings.Join(fates, ", "),
				fmt.Sprintf("%s current, %s lost, %s replaced", max(left.ID, right.ID), min(left.ID, right.ID), first.ID))
		}
	})
}

func TestReceiptNamesWhatKeptANodeFromApplying(t *testing.T) {
	inNetwork(t, 5, func(t *testing.T, w *network) {
		ahead := w.nodes[1]
		ahead.moveTo(1)
		ahead.apply(titled(firstFiles(), "one"))
		ahead.apply(titled(firstFiles(), "two"))

		w.nodes[2].SetKeys(nil)
		w.nodes[3].SetKeys(Keys{PublicKey(newKey())})
		writeFolder(t, w.nodes[4].config.State, Files{"revisions": "a file in the folder's place"})

		w.nodes[0].stop() // these two must not catch up first
		w.nodes[4].stop()
		ahead.moveTo(0)
		receipt := w.nodes[0].apply(titled(firstFiles(), "late"))

		want(t, "states", states(receipt), "[confirmed superseded refused refused confirmed]")
		for i, detail := range []string{"", "has revision 2-", "no operator's public key", "does not match", "not yet saved"} {
			if !strings.Contains(receipt.Nodes[i].Detail, detail) {
				t.Errorf("node %d: %q lacks %q", i, receipt.Nodes[i].Detail, detail)
			}
		}

		os.Remove(filepath.Join(w.nodes[4].config.State, "revisions"))
		w.nodes[4].saveCurrent()
		want(t, "saved later", Open(w.nodes[4].config).Applied(), ID(receipt.ID))

		w.settle()
		want(t, "with another key", w.nodes[3].Applied(), "")
	})
}

func TestRoutingDoesNotWaitForTheDisk(t *testing.T) {
	inNetwork(t, 2, func(t *testing.T, w *network) {
		receiver := w.nodes[1]
		saved := func() ID { return Open(receiver.config).Applied() }

		var routedBy, savedByThen ID
		receiver.kill()
		receiver.config.OnChange = func() { routedBy, savedByThen = receiver.Applied(), saved() }
		receiver.start()

		receipt := w.nodes[0].apply(titled(firstFiles(), "first"))
		want(t, "states", states(receipt), "[confirmed confirmed]")

		want(t, "in force at the change", routedBy, ID(receipt.ID))
		want(t, "saved at the change", savedByThen, "")
		want(t, "saved at the receipt", saved(), ID(receipt.ID))
	})
}

func TestIssuerHasSavedAtTheReceipt(t *testing.T) {
	inNetwork(t, 2, func(t *testing.T, w *network) {
		issuer := w.nodes[0]

		receipt := issuer.apply(titled(firstFiles(), "first"))
		want(t, "saved revision", Open(issuer.config).Applied(), ID(receipt.ID))

		must(issuer.admit("africa"))
		_, saved := Open(issuer.config).Map().Region("africa")
		want(t, "saved join", saved, true)
	})
}

func TestRefusalsChangeNothing(t *testing.T) {
	inNetwork(t, 2, func(t *testing.T, w *network) {
		a := w.nodes[0]
		old := a.sign(w.key, firstFiles())
		must(a.Apply(t.Context(), old))

		stale := a.sign(w.key, titled(firstFiles(), "stale"))
		current := ID(a.apply(titled(firstFiles(), "current")).ID)

		next := func(change func(*Revision), network string) []Signed {
			r := Revision{Number: 3, Parent: current, Files: titled(firstFiles(), "next")}
			change(&r)
			return []Signed{must(r.Sign(w.key, network)).Signed}
		}
		altered := a.sign(w.key, titled(firstFiles(), "next"))
		altered[0].Content = bytes.Replace(altered[0].Content, []byte("next"), []byte("evil"), 1)
		grant := must(NewGrant(w.key, label, "africa", time.Now()))

		for text, records := range map[string][]Signed{
			"older than the current": old,
			"changed meanwhile":      stale,
			"signature does not":     a.sign(newKey(), titled(firstFiles(), "next")),
			"does not match":         altered,
			`network "staging"`:      next(func(*Revision) {}, "staging"),
			"asia.yaml:1":            next(func(r *Revision) { r.Files["asia.yaml"] = "url: 5" }, label),
			"cannot name a region":   next(func(r *Revision) { r.Files["../x.yaml"] = regionFile("x") }, label),
			"does not follow":        next(func(r *Revision) { r.Number = 9 }, label),
			"mirrornet grant":        {grant.Certificate},
			"format 2":               {must(sign(w.key, header{2, revisionKind, label}))},
			"no revision":            nil,
		} {
			_, err := a.Apply(t.Context(), records)
			wantError(t, text, err, text)
		}

		// A member can send records without the checks of Apply.
		for _, records := range [][]Signed{old, altered, a.sign(grant.Key, titled(firstFiles(), "evil"))} {
			w.nodes[1].Respond("node-0", must(json.Marshal(request{Records: records, Confirm: current})))
		}

		w.settle()
		for _, n := range w.nodes {
			want(t, "applied", n.Applied(), current)
			want(t, "revisions", len(n.Overview(n.Map()).History), 2)
		}
	})
}

// The operator signs revision 0 on one node's word, so it must not change the files of the others.
func TestRevisionZeroIsNeverInForce(t *testing.T) {
	inNetwork(t, 2, func(t *testing.T, w *network) {
		a, b := w.nodes[0], w.nodes[1]
		writeFolder(t, a.config.Dir, titled(firstFiles(), "edited"))
		a.watcher.Reload()
		a.Refresh()

		records := a.sign(w.key, firstFiles())
		want(t, "receipt", states(must(a.Apply(t.Context(), records[:1]))), "[refused refused]")
		want(t, "files", maps.Equal(b.Files(), firstFiles()), true)

		want(t, "a later revision", states(b.apply(titled(firstFiles(), "later"))), "[confirmed confirmed]")
	})
}

func TestJoinedRegion(t *testing.T) {
	inNetwork(t, 2, func(t *testing.T, w *network) {
		a, b := w.nodes[0], w.nodes[1]
		want(t, "receipt", states(must(a.admit("africa"))), "[confirmed confirmed]")
		want(t, "file", b.Files()["africa.yaml"], regionFile("africa"))

		_, err := a.admit("asia")
		wantError(t, "an existing region", err, "exists already")
		wantError(t, "a hostname", a.CanAdmit("x", []byte(regionFile("asia"))), "already used")
		wantError(t, "a rule", a.CanAdmit("x", []byte(regionFile("x")+"serves: {countries: [GB]}\n")), "cannot set serves")

		forged := must(NewGrant(newKey(), label, "x", time.Now()))
		_, err = a.Admit(t.Context(), forged, []byte(regionFile("x")))
		wantError(t, "a grant by another key", err, "signature")

		base := b.base()
		want(t, "stranded", fmt.Sprint(base.Stranded(must(base.Map(firstFiles())))), "[africa]")

		// A join survives a revision that could not know of it.
		b.moveTo(1)
		must(b.admit("oceania"))
		a.apply(firstFiles())
		b.moveTo(0)
		w.settle()

		for _, n := range w.nodes {
			want(t, "oceania", n.has("oceania"), true)
			want(t, "africa", n.has("africa"), false)
			want(t, "africa is removed", n.Removed("africa"), true)
		}

		must(a.admit("africa"))
		want(t, "africa again", b.has("africa") && !b.Removed("africa"), true)
	})
}

func TestReturnUndoesARemoval(t *testing.T) {
	inNetwork(t, 1, func(t *testing.T, w *network) {
		n := w.nodes[0]
		revise := func(d Draft) { must(n.Apply(t.Context(), must(n.base().Sign(w.key, d)))) }
		returnTo := func(id ID) { revise(must(n.base().Return(must(n.Trust().Open(signedOf(n, id)))))) }
		undo := func() { returnTo(n.base().Current.Revision.Parent) }

		revise(Draft{Files: firstFiles(), Remove: []region.Name{"announced"}})
		want(t, "removed", n.Removed("announced"), true)
		undo()
		want(t, "removed after the return", n.Removed("announced"), false)

		first := n.Applied()
		must(n.admit("africa"))
		revise(Draft{Files: firstFiles()})
		want(t, "africa", n.has("africa"), false)
		undo()
		want(t, "africa after the return", n.Files()["africa.yaml"], regionFile("africa"))

		revise(Draft{Files: firstFiles()})
		returnTo(first)
		want(t, "removed after a return to an older revision", n.Removed("africa"), true)
	})
}

func signedOf(n *node, id ID) Signed {
	signed, _ := n.Find(id)
	return signed
}

func TestReceiptOfANodeThatKnowsNoOthers(t *testing.T) {
	inNetwork(t, 1, func(t *testing.T, w *network) {
		n := w.nodes[0]
		n.unlisted = "this node has not joined"

		receipt := n.apply(firstFiles())
		want(t, "states", states(receipt), "[unconfirmed]")
		want(t, "detail", receipt.Nodes[0].Detail, n.unlisted)
		want(t, "the revision in force", string(n.Applied()), receipt.ID)
	})
}

func TestKeysCanBeReplaced(t *testing.T) {
	inNetwork(t, 1, func(t *testing.T, w *network) {
		n, old, next := w.nodes[0], w.key, newKey()
		files := titled(firstFiles(), "signed")
		first := n.apply(files)
		want(t, "the same files", n.apply(files).ID, first.ID)

		n.SetKeys(nil)
		want(t, "without a key", n.Applied(), ID(first.ID))

		n.SetKeys(Keys{PublicKey(old), PublicKey(next)})
		want(t, "with both keys", n.Applied(), ID(first.ID))

		w.key = next
		second := n.apply(files)
		n.SetKeys(Keys{PublicKey(next)})
		want(t, "with the new key", n.Applied(), ID(second.ID))
	})
}

func TestEditedFolderIsReported(t *testing.T) {
	inNetwork(t, 1, func(t *testing.T, w *network) {
		n := w.nodes[0]
		n.apply(titled(firstFiles(), "signed"))
		n.kill()
		n.start()
		want(t, "warnings", len(n.Problems()), 0)

		writeFolder(t, n.config.Dir, titled(firstFiles(), "edited"))
		n.watcher.Reload()
		n.Refresh()

		europe, _ := n.Map().Region("europe")
		want(t, "title", europe.Title, "signed")
		want(t, "warned", strings.Contains(fmt.Sprint(n.Problems()), "edge regions apply"), true)
	})
}

func TestDamagedRecordsAreFetchedAgain(t *testing.T) {
	inNetwork(t, 2, func(t *testing.T, w *network) {
		a, b := w.nodes[0], w.nodes[1]
		for i := range maxRevisions + 5 {
			a.apply(titled(firstFiles(), fmt.Sprint("title ", i)))
		}

		b.kill()
		saved := must(filepath.Glob(filepath.Join(b.config.State, "revisions", "*.json")))
		want(t, "saved revisions", len(saved), maxRevisions)
		for _, file := range saved {
			os.Truncate(file, 100)
		}

		b.start()
		w.settle()
		want(t, "digest", Open(b.config).Digest(), a.Digest())
	})
}

// After random applies, joins, partitions and restarts, all nodes agree. A confirmed revision is on disk.
func TestNodesConverge(t *testing.T) {
	seeds := uint64(5)
	if testing.Short() {
		seeds = 2
	}

	for seed := range seeds {
		inNetwork(t, 5, func(t *testing.T, w *network) {
			random := rand.New(rand.NewPCG(seed, 0))
			for step := range 40 {
				n := w.nodes[random.IntN(len(w.nodes))]
				switch random.IntN(5) {
				case 0:
					n.moveTo(random.IntN(3))
				case 1:
					n.kill()
					n.start()
				case 2:
					must(n.admit(fmt.Sprint("joined-", step)))
				default:
					receipt, err := n.Apply(t.Context(), n.sign(w.key, titled(n.base().Files, fmt.Sprint("step ", step))))
					if err == nil { // otherwise the node has just caught up
						checkConfirmations(t, w, receipt)
					}
				}
			}

			for _, n := range w.nodes {
				n.moveTo(0)
			}
			w.settle()

			for _, n := range w.nodes {
				want(t, fmt.Sprint("seed ", seed), n.Digest(), w.nodes[0].Digest())
				want(t, fmt.Sprint("seed ", seed), maps.Equal(n.Files(), w.nodes[0].Files()), true)
			}
		})
	}
}

func checkConfirmations(t *testing.T, w *network, receipt rollout.Receipt) {
	for i, result := range receipt.Nodes {
		_, err := os.Stat(filepath.Join(w.nodes[i].config.State, "revisions", receipt.ID+".json"))
		if result.State == rollout.Confirmed && err != nil {
			t.Errorf("%s confirmed: %v", result.Node, err)
		}
	}
}

func FuzzRespond(f *testing.F) {
	key := newKey()
	trust := Trust{label, Keys{PublicKey(key)}}
	folder := region.Fixed(must(firstFiles().Map()))

	valid := must(Revision{Number: 1, Files: firstFiles()}.Sign(key, label))
	joined := must(trust.signJoin(must(NewGrant(key, label, "africa", time.Now())), []byte(regionFile("africa"))))
	f.Add(must(json.Marshal(request{Records: []Signed{valid.Signed, joined.Signed}, Confirm: joined.ID})))
	f.Add([]byte(`{"have":["1-0"]}`))
	f.Add([]byte(`{"confirm":"x"}`))

	f.Fuzz(func(t *testing.T, body []byte) {
		r := Open(Config{Trust: trust, Folder: folder, Frozen: func() error { return nil }, OnChange: func() {},
			Accept: acceptAll, Remarks: noRemarks, Logger: discard})
		if !json.Valid(r.Respond("node", body)) {
			t.Error("the reply is not JSON")
		}

		for _, id := range r.view.Load().history.ids() {
			if !slices.Contains([]ID{valid.ID, joined.ID}, id) {
				t.Errorf("the unsigned record %s was accepted", id)
			}
		}
	})
}

// FuzzSignedContent signs its input, so that it reaches what lies behind the signatures.
func FuzzSignedContent(f *testing.F) {
	key := newKey()
	trust := Trust{label, Keys{PublicKey(key)}}
	grant := must(NewGrant(key, label, "africa", time.Now()))

	f.Add(must(Revision{Number: 1, Files: firstFiles()}.Sign(key, label)).Signed.Content)
	f.Add(must(json.Marshal(grant)))
	f.Add([]byte(regionFile("africa")))
	f.Add([]byte(regionFile("africa") + "serves: {countries: [ZA]}\n"))

	f.Fuzz(func(t *testing.T, content []byte) {
		var other Grant
		if json.Unmarshal(content, &other) == nil && trust.CheckGrant(other, "asia") == nil {
			t.Error("a grant is valid for another region")
		}

		joined, err := trust.signJoin(grant, content)
		if err == nil && (joined.join.region.Name != "africa" || len(joined.join.region.Serves.Countries) > 0) {
			t.Errorf("the grant admits %+v", joined.join.region)
		}

		record, err := trust.Open(Signed{content, ed25519.Sign(key, content)})
		if err != nil || record.Revision == nil {
			return
		}
		if _, err := record.Revision.Files.Map(); err != nil {
			return
		}

		for name := range record.Revision.Files {
			if !filepath.IsLocal(name) || filepath.Base(name) != name {
				t.Errorf("a valid revision has the file %q", name)
			}
		}
	})
}
