package genomedb

import (
	"net/http"
	"strings"
	"testing"
)

func TestRefuseWithout(t *testing.T) {
	r := new(Registry).RefuseWithout("ontology")
	if r.Status != http.StatusBadRequest || !strings.Contains(r.Message, "no ontology database") ||
		!strings.Contains(r.Message, "--kinds ontology") {
		t.Errorf("%d %s", r.Status, r.Message)
	}
}

func TestRefuseSpeciesWithout(t *testing.T) {
	r := new(Registry).RefuseSpeciesWithout("mus_musculus", "funcgen")
	if r.Status != http.StatusBadRequest || !strings.Contains(r.Message, "--species mus_musculus --kinds core,funcgen") {
		t.Errorf("%d %s", r.Status, r.Message)
	}
}
