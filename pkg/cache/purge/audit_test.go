package purge_test

import (
	"log/slog"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/protocol/rollout"
)

func TestOnlyAConfirmationCompletesAReceipt(t *testing.T) {
	for state, missing := range map[rollout.State][]string{
		rollout.Confirmed: nil, rollout.Unconfirmed: {"b"},
	} {
		r := rollout.Receipt{Nodes: []rollout.NodeResult{{Node: "a", State: rollout.Confirmed}, {Node: "b", State: state}}}
		if r.Complete() != (missing == nil) || !slices.Equal(r.Missing(), missing) {
			t.Errorf("%s: complete is %t, and %q are missing", state, r.Complete(), r.Missing())
		}
	}
}

func TestAuditCountsTheItemsAndNamesNone(t *testing.T) {
	request := purge.Request{URLs: []string{"/a"}, Tags: strings.Fields("0 1 2 3 4 5 6 7 8 9 10"),
		Prefixes: []string{"/p"}, Soft: true, Dataset: "old"}
	receipt := rollout.Receipt{ID: "x-1", Nodes: []rollout.NodeResult{{Node: "a"}}, Warnings: []string{"w"}}

	var line strings.Builder
	purge.Audit(slog.New(slog.NewTextHandler(&line, nil)), "192.0.2.1", "admin", request, receipt)

	const want = `dataset=old id=x-1 client=192.0.2.1 via=admin all=false soft=true items=13 urls=1 ` +
		`tags=11 prefixes=1 nodes=1 unconfirmed=[a] warnings=1` + "\n"
	if !strings.HasSuffix(line.String(), want) {
		t.Errorf("got %s", &line)
	}
}

func TestReceiptNamesTheRegion(t *testing.T) {
	receipt := purge.New(purge.Config{Self: rollout.Peer{Node: "a", Region: "asia"}}).Purge(t.Context(), tags("a"))

	if got := receipt.Nodes[0]; receipt.Issuer != "a" || got.Node != "a" || got.Region != "asia" {
		t.Errorf("got %+v", receipt)
	}
}
