package cachekeys

import (
	"context"
	"fmt"
	"net/http/httptest"
	"strings"
	"testing"

	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/advice"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/test/sim/rig"
)

func TestRefusalIsAValue(t *testing.T) {
	const asJSON = "content-type=application/json"

	query := formOf(`<Query><Dataset name="hsapiens_gene_ensembl"><Filter name="hgnc_id" value="HGNC:5"/>
		<Attribute name="pfam"/><Attribute name="mmusculus_homolog_ensembl_gene"/></Dataset></Query>`)

	cases := []struct{ target, want string }{
		{"/lookup/symbol/chicken/TP53?" + asJSON, "core {[gallus_gallus] [core] [] false}"},
		{"/lookup/id/ENSMUSG00000000001?content-type=text/xml", "core {[mus_musculus] [core] [] false}"},
		{"/lookup/id/nothing?" + asJSON, ""},
		{"/overlap/region/human/7:1-20?feature=repeat&feature=variation&" + asJSON,
			"repeats {[homo_sapiens] [core] [] true}, variation {[homo_sapiens] [] [] false}"},
		{martService + "?type=attributes&dataset=ggallus_gene_ensembl", "core {[gallus_gallus] [core] [] false}"},
		{martService + "?" + query, "domains {[homo_sapiens] [core] [] true}, " +
			"homologies {[homo_sapiens mus_musculus] [] [] false}, xrefs:HGNC {[homo_sapiens] [] [] false}"},
		{"/mart/105" + martService + "?" + query, "release {[homo_sapiens] [] [] false}"},
	}

	rig.Run(t, func(t *testing.T, n *rig.Network) {
		cfg := origin.Config{Genome: loadGenes(t, oneGene{"homo_sapiens", "GRCh38", 111})}
		addMart(t, n, newOrigin(t, cfg, "info", "biomart", "lookup", "overlap"))
		edge := n.Edge("europe-1")

		for _, c := range cases {
			for turn, server := range []rig.Caller{edge.Origin.Caller, edge.Caller, edge.Caller} {
				got := server.Get(c.target)
				if lacks := lacksOf(got); lacks != c.want {
					t.Errorf("%s, request %d: %v lacks %q, want %q", c.target, turn, got, lacks, c.want)
				}
			}
		}
	})
}

func lacksOf(r *rig.Response) string {
	refusal := advice.ParseRefusal(r.Header.Get(header.Refusal))
	if refusal == nil {
		return ""
	}

	var lacks []string
	for _, lack := range refusal.Missing {
		lacks = append(lacks, fmt.Sprint(lack.Kind, " ", lack.Need))
	}
	return strings.Join(lacks, ", ")
}

func TestRuleSpeaksBeforeTheHandler(t *testing.T) {
	module := ensembl.NewModule("probe", []ensembl.Endpoint{{
		Spec: apispec.Endpoint{ID: "probe", Group: "Probes", Method: "GET", Path: "/probe/{species}", Summary: "Probe",
			Params:  []apispec.Param{{Name: "species", In: apispec.InPath, Type: apispec.String, Required: true}},
			Formats: []string{apispec.JSON}},
		Uses: ensembl.Naming("variation"),
		Handle: func(context.Context, ensembl.Call) (ensembl.Answer, error) {
			t.Error("the handler ran without its data")
			return ensembl.Answer{}, nil
		},
	}})

	genome := loadGenes(t, oneGene{"homo_sapiens", "GRCh38", 111})
	server, err := origin.New(origin.Config{Genome: genome, Modules: []ensembl.Module{module}})
	must(t, err)

	got := httptest.NewRecorder()
	server.ServeHTTP(got, httptest.NewRequest("GET", "/probe/human", nil))
	if advice.ParseRefusal(got.Header().Get(header.Refusal)) == nil {
		t.Errorf("got %d %s, want a refusal", got.Code, got.Body)
	}
}
