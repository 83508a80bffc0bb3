package ctl

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"mirrornet/pkg/gossip/keyrotation"
	"mirrornet/pkg/protocol/rollout"
)

func TestOutputOfAGossipRotation(t *testing.T) {
	step := func(s keyrotation.Step, state rollout.State) keyrotation.Progress {
		return keyrotation.Progress{Step: s, Finished: s == keyrotation.Retire && state == rollout.Confirmed,
			Resumed: s != keyrotation.Add,
			Receipt: rollout.Receipt{ID: "abcd", Nodes: []rollout.NodeResult{{Node: "asia-1", Region: "asia", State: state}}}}
	}
	add, use := step(keyrotation.Add, rollout.Confirmed), step(keyrotation.Use, rollout.Confirmed)

	var got []string
	for _, steps := range [][]keyrotation.Progress{
		{add, use, step(keyrotation.Retire, rollout.Confirmed)},
		{step(keyrotation.Retire, rollout.Confirmed)},
		{step(keyrotation.Add, rollout.Unconfirmed)},
		{use, step(keyrotation.Retire, rollout.Unconfirmed)},
		{add}, // the node fails afterwards
	} {
		var calls atomic.Int32
		node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			var order keyrotation.Order
			json.NewDecoder(r.Body).Decode(&order)

			i := int(calls.Add(1)) - 1
			if i >= len(steps) || order.Begin != (i == 0) {
				http.Error(w, "no such step", http.StatusNotFound)
				return
			}
			json.NewEncoder(w).Encode(steps[i])
		}))
		got = append(got, transcript(node.URL, "keys rotate gossip --yes", ""))
		node.Close()
	}
	compareWithFile(t, "testdata/gossip-rotation.txt", strings.Join(got, "\n"))
}
