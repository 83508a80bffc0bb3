package origin

import (
	"fmt"
	"net/http"
	"net/netip"
	"testing"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/ensembl"
	"mirrornet/pkg/internal/turns"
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
	h := &Handler{cfg: Config{Fallback: http.NotFoundHandler(), UpstreamStatus: func() apispec.UpstreamStatus {
		return apispec.UpstreamStatus{State: apispec.UpstreamUp}
	}}}
	if status := h.upstreamStatus(); !status.LocalData {
		t.Errorf("%+v", status)
	}
}

func TestNewClientsMayExceedTheLimitByAQuarter(t *testing.T) {
	s, admitted := newPool(16, 1).slots, 0
	for i := range byte(40) {
		if s.tryTake(turns.ClientOf(netip.AddrFrom4([4]byte{192, 0, 2, i}))) {
			admitted++
		}
	}
	if admitted != 20 {
		t.Errorf("%d requests were admitted, want 20", admitted)
	}
}
