package node

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/edge/problems"
	"mirrornet/pkg/protocol/status"
)

func TestOnlyOperatorsLearnOfAnUnpublishedLoad(t *testing.T) {
	loaded := time.Date(2031, 1, 2, 9, 30, 0, 0, time.UTC)
	waiting := []status.Origin{{Order: 1, State: "serving", UnpublishedSince: loaded}}
	report := status.Report{Node: "europe-1", Time: loaded.Add(time.Hour), Origins: waiting,
		Datasets: []status.Dataset{{Name: "default", Origins: waiting}, {Name: "grch37", Origins: waiting}}}

	list := problems.ForOperators(report, unpublishedProblems(report))
	if len(list) != 2 || !strings.Contains(list[0].Text, "09:30") || !strings.Contains(list[1].Text, "grch37") {
		t.Errorf("got %q, want one entry for each dataset", list)
	}

	public, err := json.Marshal(report)
	if err != nil || strings.Contains(string(public), "09:30") {
		t.Errorf("the public report is %s (%v), want none with the time of the load", public, err)
	}
}
