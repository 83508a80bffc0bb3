package examples

import (
	"context"
	"encoding/json"
	"net/url"
	"strconv"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/variation"
)

// Get returns the JSON body of a request to the API, or nil if the request fails.
type Get func(target string) []byte

// maxInterval limits the bases of an interval. An example may serve as a health check, so it must be cheap.
const maxInterval = 10_000

// Choose returns values for the first species, and for the first species with known variants if that is another one.
// It skips species that a replica lacks. The same data gives the same values. A value that cannot be read is left out.
func Choose(ctx context.Context, genome *genomedb.Registry, get Get) (list []Values) {
	if genome == nil {
		return nil
	}

	for _, species := range genome.Species() {
		if !species.Core().Held() {
			continue
		}

		variant := knownVariant(ctx, species)
		if len(list) > 0 && variant == "" {
			continue
		}

		v := Values{"species": species.Name, "assembly": species.Assembly, "accession": species.Accession, "variant": variant}
		v["dataset"] = species.Name + "_gene_ensembl" // the mart takes production names too
		v.addGene(ctx, species)
		v.addSubstitution(get)
		v.addLiftover(ctx, species, get)
		list = append(list, v)

		if variant != "" {
			break
		}
	}
	return list
}

// geneQuery prefers a coding gene with a symbol. It considers only the first genes, to be quick on any genome.
const geneQuery = `
SELECT g.stable_id, COALESCE(g.version, 0), t.stable_id, COALESCE(p.stable_id, ''), COALESCE(x.display_label, ''),
	r.name, g.seq_region_start, g.seq_region_end
FROM (SELECT * FROM {gene} ORDER BY gene_id LIMIT 500) g
JOIN {transcript} t ON t.transcript_id = g.canonical_transcript_id
JOIN {seq_region} r ON r.seq_region_id = g.seq_region_id
LEFT JOIN {translation} p ON p.translation_id = t.canonical_translation_id
LEFT JOIN {xref} x ON x.xref_id = g.display_xref_id
WHERE g.seq_region_start <= g.seq_region_end AND g.stable_id IS NOT NULL AND t.stable_id IS NOT NULL
ORDER BY p.stable_id IS NULL, x.display_label IS NULL, g.seq_region_end > g.seq_region_start + 50000, g.gene_id
LIMIT 1`

func (v Values) addGene(ctx context.Context, species *genomedb.Species) {
	core, ok := species.Database("core")
	if !ok {
		return
	}

	var gene, transcript, protein, symbol, sequence string
	var version, start, end int
	err := core.QueryRow(ctx, geneQuery).
		Scan(&gene, &version, &transcript, &protein, &symbol, &sequence, &start, &end)
	if err != nil {
		return
	}

	v["gene"] = gene
	v["transcript"] = transcript
	v["protein"] = protein
	v["symbol"] = symbol
	v["sequence"] = sequence
	v["version"] = strconv.Itoa(version)
	v["start"] = strconv.Itoa(start)
	v["end"] = strconv.Itoa(min(end, start+maxInterval-1))
}

var transitions = map[string]string{"A": "G", "G": "A", "C": "T", "T": "C"}

// addSubstitution makes up a variant in the middle of the second codon, where any base changes the amino acid.
func (v Values) addSubstitution(get Get) {
	read := func(template string, response any) bool {
		target, complete := v.expand(template, url.PathEscape)
		return complete && json.Unmarshal(get(target), response) == nil
	}

	position, _ := strconv.Atoi(v["start"]) // for a non-coding gene
	var mapped struct{ Mappings []struct{ Start int } }
	if v["protein"] != "" && read("/map/cds/$transcript/5..5", &mapped) && len(mapped.Mappings) > 0 {
		position = mapped.Mappings[0].Start
	}
	v["position"], v["offset"] = strconv.Itoa(position), strconv.Itoa(position-1)

	var base struct{ Seq string }
	if read("/sequence/region/$species/$sequence:$position..$position:1", &base) {
		v["ref"], v["alt"] = base.Seq, transitions[base.Seq]
	}
}

// addLiftover finds the gene in another assembly.
func (v Values) addLiftover(ctx context.Context, species *genomedb.Species, get Get) {
	liftover, err := assembly.LiftoverOf(ctx, species)
	if err != nil {
		return
	}

	target, complete := v.expand("/map/$species/$assembly/$sequence:$start..$end:1/", url.PathEscape)
	for _, other := range liftover.Assemblies() {
		if !complete || other == species.Assembly {
			continue
		}

		var response struct {
			Mappings []struct {
				Mapped struct {
					Sequence   string `json:"seq_region_name"`
					Start, End int
				}
			}
		}

		err := json.Unmarshal(get(target+url.PathEscape(other)), &response)
		if err != nil || len(response.Mappings) == 0 {
			continue
		}

		mapped := response.Mappings[0].Mapped
		v["other"], v["othersequence"] = other, mapped.Sequence
		v["otherstart"], v["otherend"] = strconv.Itoa(mapped.Start), strconv.Itoa(mapped.End)
		return
	}
}

// knownVariant returns the name of one of a species' variants, or "".
func knownVariant(ctx context.Context, species *genomedb.Species) string {
	core, hasCore := species.Database("core")
	db, hasVariants := species.Database("variation")
	if !hasCore || !hasVariants {
		return ""
	}

	sequences, err := assembly.Of(ctx, core)
	if err != nil {
		return ""
	}

	reader := variation.Reader{DB: db, Assembly: sequences}
	name, _ := reader.AnyName(ctx) // "" after an error
	return name
}
