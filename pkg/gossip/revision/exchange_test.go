package revision

import (
	"context"
	"encoding/json"
	"testing"

	"mirrornet/pkg/protocol/region"
)

// fixedReply is a network in which every node gives one reply.
type fixedReply struct {
	Network
	body []byte
}

func (n fixedReply) Exchange(context.Context, string, []byte) ([]byte, error) { return n.body, nil }

func FuzzReply(f *testing.F) {
	key := newKey()
	trust := Trust{label, Keys{PublicKey(key)}}
	folder := region.Fixed(must(firstFiles().Map()))

	valid := must(Revision{Number: 1, Files: firstFiles()}.Sign(key, label))
	f.Add(must(json.Marshal(reply{Records: []Signed{valid.Signed}})))
	f.Add([]byte(`{"state":"refused","detail":"x"}`))

	f.Fuzz(func(t *testing.T, body []byte) {
		r := Open(Config{Trust: trust, Folder: folder, Network: fixedReply{body: body},
			Frozen: func() error { return nil }, OnChange: func() {}, Accept: acceptAll, Remarks: noRemarks, Logger: discard})

		c := catchUp{store: r, view: r.view.Load(), timeout: firstTimeout}
		err := c.fetch(t.Context(), "node")
		if err == nil && !json.Valid(body) {
			t.Error("a damaged reply was accepted")
		}

		for _, id := range r.view.Load().history.ids() {
			if id != valid.ID {
				t.Errorf("the unsigned record %s was accepted", id)
			}
		}
	})
}
