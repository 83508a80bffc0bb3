package ctl

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"mirrornet/cmd/edge/internal/gossipkeys"
	"mirrornet/pkg/rollout"
)

func TestOutputOfAGossipRotation(t *testing.T) {
	step := func(s gossipkeys.Step, state rollout.State) gossipkeys.Progress {
		return gossipkeys.Progress{Step: s, Finished: s == gossipkeys.Retire && state == rollout.Confirmed,
			Resumed: s != gossipkeys.Add,
			Receipt: rollout.Receipt{ID: "abcd", Nodes: []rollout.NodeResult{{Node: "asia-1", Region: "asia", State: state}}}}
	}
	add, use := step(gossipkeys.Add, rollout.Confirmed), step(gossipkeys.Use, rollout.Confirmed)

	var got []string
	for _, steps := range [][]gossipkeys.Progress{
		{add, use, step(gossipkeys.Retire, rollout.Confirmed)},
		{step(gossipkeys.Retire, rollout.Confirmed)},
		{step(gossipkeys.Add, rollout.Unconfirmed)},
		{use, step(gossipkeys.Retire, rollout.Unconfirmed)},
		{add}, // the node fails afterwards
	} {
		var calls atomic.Int32
		node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			var order gossipkeys.Order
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
