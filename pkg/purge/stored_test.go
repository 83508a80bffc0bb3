package purge_test

import (
	"strings"
	"testing"

	"mirrornet/pkg/purge"
)

func TestWhatRemovesAStoredBatch(t *testing.T) {
	const target, body = "/vep/human/region?hgvs=1", `{"variants":["rs1","ENST1.5","7:100/T"]}`

	for _, c := range []struct {
		request                 purge.Request
		withMarks, withoutMarks bool
	}{
		{purge.Request{All: true}, true, true},
		{purge.Request{All: true, Soft: true}, false, false},
		{purge.Request{All: true, Dataset: "other"}, false, false},
		{urls(target), true, true},
		{urls("/vep/human/region/7:100/T"), true, true},
		{urls("/vep/human/region/7:200/T"), false, true},
		{urls("/lookup/id/rs1"), false, false},
		{prefixes("/vep/"), true, true},
		{prefixes("/vep/human/region/7:"), true, true},
		{prefixes("/lookup/"), false, false},
		{tags("id:RS1"), true, true},
		{tags("id:ENST1"), true, true},
		{tags("id:rs2"), false, true},
		{purge.Request{Tags: []string{"id:rs1"}, Soft: true}, false, false},
		{purge.Request{Tags: []string{"id:rs1"}, Dataset: "other"}, false, false},
		{tags("species:mouse"), true, true},
		{tags("lookup"), false, false},
	} {
		n := purge.New(purge.Config{Log: purge.NewLog(purge.LogConfig{Node: "a"})})
		n.Purge(t.Context(), c.request)
		log, subject := n.Log(), purge.Subject{Target: target}

		with := log.RemovesBatch("", subject, purge.MarksOf(target, []byte(body)))
		without := log.RemovesBatch("", subject, "")
		later := log.RemovesBatch(log.Position().Stamp(), subject, "")
		if with != c.withMarks || without != c.withoutMarks || later {
			t.Errorf("%+v: removed with marks: %t, without: %t, after the purge: %t", c.request, with, without, later)
		}

		if isHard := log.LastHard() != ""; isHard == c.request.Soft {
			t.Errorf("%+v: the last hard purge is %q", c.request, log.LastHard())
		}
	}
}

func TestLongBatchHasNoMarks(t *testing.T) {
	body := `{"ids":[` + strings.Repeat(`"a",`, 1<<20) + `"a"]}`
	if marks := purge.MarksOf("/lookup/id", []byte(body)); marks != "" {
		t.Errorf("got %d bytes", len(marks))
	}
}
