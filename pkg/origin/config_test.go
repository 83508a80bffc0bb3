package origin

import (
	"fmt"
	"net/http"
	"net/netip"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/util/limit/fairqueue"
)

func TestDefaultsOfAnOrigin(t *testing.T) {
	cfg := Config{GFF3Source: "lab"}
	cfg.setDefaults()

	got := fmt.Sprint(cfg.MaxConcurrent, cfg.Timeout, cfg.Budget.memory.Limit>>20, " ", cfg.call(nil).GFF3Source)
	if got != "512 30s 256 lab" {
		t.Error(got)
	}
}

func TestBatchStatesItsOwnLimitOfElements(t *testing.T) {
	e := geneModule().Endpoints[2]
	e.MaxElements = func(l ensembl.Limits) int { return l.PostSequence }

	cfg := &Config{Limits: ensembl.Limits{Post: 4, PostSequence: 5}}
	if err := declareElements(&e.Spec, &e, cfg); err != nil || e.Spec.Body.Elements.Limit != 5 {
		t.Errorf("%+v, %v", e.Spec.Body.Elements, err)
	}
}

func TestStatusTellsOfLocalData(t *testing.T) {
	up := func() apispec.UpstreamStatus { return apispec.UpstreamStatus{State: apispec.UpstreamUp} }
	h := &Handler{cfg: Config{Genome: new(genomedb.Registry), Upstream: http.NotFoundHandler(), UpstreamStatus: up}}
	if status := h.upstreamStatus(); !status.LocalData {
		t.Errorf("%+v", status)
	}
}

func TestNewNetworksMayExceedTheLimitByAQuarter(t *testing.T) {
	for networks, want := range map[byte]int{1: 16, 40: 20} {
		s := newPool(16, 1).slots

		var admitted []fairqueue.Client
		for i := range byte(40) {
			client := fairqueue.ClientOf(netip.AddrFrom4([4]byte{10, 0, i % networks, i}))
			if s.tryTake(client) {
				admitted = append(admitted, client)
			}
		}
		for _, client := range admitted {
			s.release(client)
		}

		if len(admitted) != want || len(s.inShares) != 0 {
			t.Errorf("%d networks: %d requests were admitted, want %d; %v remain", networks, len(admitted), want, s.inShares)
		}
	}
}
