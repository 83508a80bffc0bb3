//go:build linux

package world

import (
	"bytes"
	"encoding/base64"
	"errors"
	"net/http"
	"os"
	"slices"
	"syscall"
	"time"

	"mirrornet/pkg/transport/fetch"
)

// badSignatures selects one series for [World.metric].
const badSignatures = `mirrornet_hops_total\{.*result="signature"\}`

// wantOldGossipKeysRefused checks that the replaced keys sign no request between nodes, and that the key of the key
// files admits no node.
func (o *rotation) wantOldGossipKeysRefused() {
	current := o.keys(gossipKind, o.issuer)[0]

	for _, key := range append(slices.Compact(o.oldGossip), current) {
		onAll(o.nodes, func(_ int, h *host) {
			if accepted := o.acceptsSignature(h, key); accepted != (key == current) {
				o.failf("%s accepts the key %v: %v; the current key is %v", h.name, prints([]string{key}), accepted,
					prints([]string{current}))
			}
		})
	}

	o.remove(o.added, "edge.log")
	o.write(o.added, withOceania())
	o.startEdge(o.added)

	o.within(heal, "every seed refuses a node with the old key", func() error {
		log, err := os.ReadFile(o.at(o.added, "edge.log"))
		if err == nil && bytes.Count(log, []byte("no gossip key in common")) < len(sites) {
			return errors.New(string(o.logTail(o.added, 2000)))
		}
		return err
	})
	for _, h := range o.nodes {
		if o.hasMembers(h, []*host{o.added}) == nil {
			o.failf("%s admitted a node with the old key", h.name)
		}
	}

	o.added.process().kill(syscall.SIGKILL)
	o.remove(o.added, "regions")
	o.remove(o.added, "state")
}

// acceptsSignature sends a request as another node does that has the key.
func (r *round) acceptsSignature(h *host, key string) bool {
	secret, decodeErr := base64.StdEncoding.DecodeString(key)
	keys, deriveErr := fetch.NewHopKeys([][]byte{secret})

	asked := fetch.Asked{Method: http.MethodGet, Target: targets[0], Authority: siteOf(h.region).host()}
	header := http.Header{"Accept": {"application/json"}}
	header.Set("Mirror-Hop", keys.Sign(fetch.Hop{Node: r.added.name, At: time.Now()}, asked))

	rejected := r.metric(h, badSignatures)
	_, _, sendErr := localRequest(r.patient, h, "http://"+asked.Authority+asked.Target, header, nil)
	if err := errors.Join(decodeErr, deriveErr, sendErr); err != nil {
		r.failf("%v", err)
	}
	return r.metric(h, badSignatures) == rejected
}

// withholdRevision signs a revision with the current key, and keeps it from the nodes. Later the command itself would
// refuse that key.
func (o *rotation) withholdRevision() {
	s := &stepper{killAt: moment{beforeStep, 1}}

	_, err := o.stepThrough(s, o.issuer, "regions", "apply", o.folderWithTitle("Withheld"), "--yes",
		"--operator-key-file", o.keyFile)
	if !s.killed {
		o.World.t.Fatalf("the command sent no revision: %v", err)
	}
	o.withheld = s.requests[0]
}

// wantOldOperatorKeyRefused checks that the command and all nodes refuse the key that operator.pub still names.
func (o *rotation) wantOldOperatorKeyRefused() {
	_, err := o.command(o.issuer, "regions", "apply", o.regionsFolder(nil), "--yes",
		"--operator-key-file", o.signer.privateFile)
	if err == nil {
		o.failf("the old key signed a revision")
	}

	const refusals = "mirrornet_revisions_refused_total"
	for _, h := range o.nodes {
		if n := o.metric(h, refusals); n > 0 {
			o.failf("%s refused %d revisions during the rotation", h.name, n)
		}

		header := http.Header{"Authorization": {"Bearer " + o.token}, "Content-Type": {"application/json"}}
		_, _, err := localRequest(o.patient, h, adminURL+"/revisions", header, o.withheld)
		if err == nil || o.metric(h, refusals) == 0 {
			o.failf("%s did not refuse the old key's signature (%v)", h.name, err)
		}
	}
}
