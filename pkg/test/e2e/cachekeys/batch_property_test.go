package cachekeys

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/url"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/test/sim/rig"
)

// batchKind holds the inputs of one batch endpoint.
type batchKind struct {
	path, list string
	elements   []string
	options    string // name=value, separated by spaces
}

func batchKinds(t *testing.T, g *genomedb.Registry) []batchKind {
	human, _ := g.Resolve("homo_sapiens")
	core, _ := human.Database("core")
	variation, _ := human.Database("variation")
	var ids []string
	for _, db := range g.Databases() {
		for _, table := range []string{"gene", "transcript", "translation", "exon"} {
			for _, id := range read(t, db, "SELECT stable_id || '.' || version FROM {"+table+
				"} WHERE stable_id <> '' AND version > 0 ORDER BY 1 LIMIT 15") {
				ids = append(ids, id, id[:strings.LastIndex(id, ".")])
			}
		}
	}
	retired := read(t, core, "SELECT DISTINCT old_stable_id FROM {stable_id_event} WHERE old_stable_id <> '' ORDER BY 1")
	variants := slices.Concat(read(t, variation, "SELECT name FROM {variation} ORDER BY 1 LIMIT 300"),
		read(t, variation, "SELECT name FROM {variation_synonym} ORDER BY 1 LIMIT 100"),
		read(t, variation, "SELECT variation_name FROM {structural_variation} ORDER BY 1 LIMIT 20"))
	const filters = "species=human species=nobody db_type=core db_type=otherfeatures object_type=gene object_type= "
	const shapes = "expand=1 expand=0 utr=1 mane=1 format=condensed format=odd phenotypes=1"
	const masks = "mask=soft mask=odd mask_feature=1 expand_5prime=7 multiple_sequences=1"
	return []batchKind{
		{lookupID, "ids", ids, filters + shapes},
		{"/lookup/symbol/human", "symbols", read(t, core,
			"SELECT display_label FROM {gene} JOIN {xref} ON xref_id = display_xref_id ORDER BY 1"), shapes},
		{"/archive/id", "id", slices.Concat(ids, retired), filters},
		{"/sequence/id", "ids", ids, filters + masks + " type=protein type=cds type=cdna type=odd start=5 end=90"},
		{"/sequence/region/human", "regions", read(t, core, "SELECT name || ':' || seq_region_start || '..' || "+
			"(seq_region_start + 70) FROM {gene} JOIN {seq_region} USING (seq_region_id) ORDER BY 1"), masks},
		{"/variation/human", "ids", variants, "pops=1 phenotypes=1 genotypes=1 population_genotypes=1 genotyping_chips=1"},
		{"/vep/human/id", "ids", variants, "hgvs=1 pick=1 minimal=1 distance=9 distance=x vcf_string=1 failed=1 CADD=1 " +
			"known_variants=0 known_variants=1 known_variants= " +
			"Blosum62=1 NMD=1 ga4gh_vrs=1 HGVS=1 LoF=0 transcript_id=a,b pick_order=rank per_gene=1"},
	}
}

// TestBatchProperty sends overlapping batches and GET requests to two siblings. Every response must be the origin's.
func TestBatchProperty(t *testing.T) {
	rounds := 70
	if testing.Short() {
		rounds = 35
	}
	rounds = cmp.Or(*pairs/batchRound, rounds)

	g, seed := testDatabases(t), cmp.Or(*seeds, 1)
	h, kinds := newBatchOrigin(t, origin.Config{Genome: g}), batchKinds(t, g)

	rig.Run(t, func(t *testing.T, n *rig.Network) {
		addOrigin(t, n, h)
		n.Edges("europe-1", "europe-2")

		reused := 0
		for i := range rounds {
			reused += kinds[i%len(kinds)].round(t, n.Nodes(), rand.New(rand.NewPCG(seed, uint64(i))))
			if t.Failed() {
				t.Fatalf("-seed %d, round %d", seed, i)
			}
		}
		if reused < rounds {
			t.Errorf("%d of %d requests reused elements, want at least %d", reused, rounds*batchRound, rounds)
		}
	})
}

// batchRound is the number of requests that share their options and a small set of elements.
const batchRound = 10

func (k batchKind) round(t *testing.T, edges []*rig.Edge, r *rand.Rand) (reused int) {
	pool := []string{pick(r, []string{"unknown", "a/b", "a b", "<é\u2028\">", "x.json", "%41", "pmid", "0",
		"X:1-99999999"})}
	for range 6 {
		pool = append(pool, pick(r, k.elements))
	}
	pool = append(pool, pick(r, []string{strings.ToLower(pool[1]), strings.ToUpper(pool[1]), pool[1] + " ",
		pool[1] + ".1"}))
	var options []string
	for range r.IntN(3) {
		options = append(options, pick(r, strings.Fields(k.options)))
	}
	for range batchRound {
		if chance(r, 0.35) {
			compare(t, pick(r, edges), k.path+"/"+url.PathEscape(pick(r, pool))+"?"+strings.Join(options, ";"), "")
			continue
		}
		list := make([]string, 1+r.IntN(6))
		for i := range list {
			list[i] = pick(r, pool)
		}
		object, query := map[string]any{k.list: list}, ""
		for _, option := range options {
			switch name, value, _ := strings.Cut(option, "="); {
			case chance(r, 0.6):
				query += option + ";"
			case value == "1":
				object[name] = pick(r, []any{1, true, "1", false, nil})
			default:
				object[name] = value
			}
		}
		text, _ := json.Marshal(object)
		status := compare(t, pick(r, edges), fmt.Sprint(k.path, "?", query), string(text))
		if strings.Count(status, "elements: ") > strings.Count(status, "elements: 0 store") {
			reused++
		}
	}
	return reused
}
