//go:build linux

package main

import (
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"
)

// endpoint is a kind of request. In its texts, {NAME} stands for a value of a key.
type endpoint struct {
	path string
	want string    // a part of each answer
	keys keySource // nil if the endpoint has no key

	body        string // of a POST with one key
	list, value string // the field and the item of a POST with postedKeys keys
}

const postedKeys = 10

var (
	genes       = rowsOf("core", "gene")
	transcripts = rowsOf("core", "transcript")
	proteins    = rowsOf("core", "translation")
	repeats     = rowsOf("core", "repeat_feature")
	mRNAs       = transcripts.where("biotype", "protein_coding")

	xrefs   = rowsOf("core", "xref")
	symbols = xrefs.where("dbprimary_acc", "HGNC:").orInTests(xrefs.where("external_db_id", "1100"))

	papers      = rowsOf("variation", "publication")
	annotations = rowsOf("variation", "phenotype_feature")
	terms       = sharedRowsOf("ontology", "term")
	taxa        = sharedRowsOf("compara", "ncbi_taxa_name").where("name_class", "scientific name")

	trees      = familyRowsOf("gene_tree_root").where("stable_id", "")
	members    = familyRowsOf("gene_member")
	homologues = members.where("species", "homo_sapiens").orInTests(members)
)

// speciesEndpoints read only the human databases.
var speciesEndpoints = []endpoint{
	{path: "/lookup/id/{stable_id}", want: `"end":{seq_region_end}`, keys: genes},
	{path: "/lookup/id/{stable_id}?expand=1", want: `"Exon"`, keys: genes},
	{path: "/lookup/id", list: "ids", value: "{stable_id}", want: `"end":{seq_region_end}`, keys: transcripts},
	{path: "/lookup/symbol/human/{display_label}", want: `"display_name":"{display_label}"`, keys: symbols},
	{path: "/archive/id/{stable_id}", want: `"latest":"{stable_id}.`, keys: genes},
	{path: "/xrefs/id/{stable_id}", want: `"primary_id"`, keys: proteins},
	{path: "/xrefs/symbol/human/{display_label}", want: `"gene"`, keys: symbols},
	{path: "/xrefs/name/human/{display_label}", want: `"{dbprimary_acc}"`, keys: symbols},

	{path: "/sequence/id/{stable_id}", want: `"seq"`, keys: genes},
	{path: "/sequence/id/{stable_id}?type=cds", want: `"seq":"ATG`, keys: mRNAs},
	{path: "/sequence/id/{stable_id}?type=protein", want: `"seq":"M`, keys: proteins},
	{path: "/sequence/region/human/{10kb}", want: `"seq"`, keys: genes},
	{path: "/sequence/id?type=protein", list: "ids", value: "{stable_id}", want: `"{stable_id}"`, keys: proteins},
	{path: "/map/cdna/{stable_id}/1..50", want: `"seq_region_name":"{chromosome}"`, keys: transcripts},
	{path: "/map/translation/{stable_id}/1..20", want: `"seq_region_name"`, keys: proteins},

	{path: "/overlap/id/{stable_id}?feature=exon", want: `"rank":1`, keys: genes},
	{path: "/overlap/region/human/{10kb}?feature=gene;feature=transcript", want: `"{stable_id}"`, keys: genes},
	{path: "/overlap/region/human/{10kb}?feature=repeat", want: `"start":{start}`, keys: repeats},
	{path: "/overlap/region/human/{30b}?feature=variation", want: `"{name}"`, keys: knownSNVs},
	{path: "/overlap/region/human/{1kb}?feature=structural_variation", want: `"{variation_name}"`,
		keys: rowsOf("variation", "structural_variation_feature")},
	{path: "/overlap/region/human/{1kb}?feature=regulatory", want: `"{stable_id}"`,
		keys: rowsOf("funcgen", "regulatory_feature")},
	{path: "/overlap/region/human/{100b}?feature=motif", want: `"{stable_id}"`, keys: rowsOf("funcgen", "motif_feature")},
	{path: "/overlap/translation/{stable_id}", want: `"Parent"`, keys: proteins},
	{path: "/species/human/binding_matrix/{stable_id}", want: `"elements"`, keys: rowsOf("funcgen", "binding_matrix")},

	{path: "/variation/human/{name}", want: `"start":{start}`, keys: knownSNVs},
	{path: "/variation/human/{name}?pops=1;phenotypes=1", want: `"start":{start}`, keys: knownSNVs},
	{path: "/variation/human", list: "ids", value: "{name}", want: `"{name}"`, keys: knownSNVs},
	{path: "/variation/human/pmid/{pmid}", want: `"name":"rs`, keys: papers},
	{path: "/variation/human/pmcid/{pmcid}", want: `"name":"rs`, keys: papers},
	{path: "/variant_recoder/human/{name}", want: `"spdi"`, keys: knownSNVs},
	{path: "/vep/human/id/{name}", want: `"start":{start}`, keys: knownSNVs},
	{path: "/vep/human/region/{chromosome}:{start}-{start}/{alt}", want: `"{name}"`, keys: knownSNVs},
	{path: "/vep/human/hgvs/{stable_id}:c.4del", want: `"frameshift_variant"`, keys: mRNAs},
	{path: "/phenotype/gene/human/{object_id}", want: `"Gene":"{object_id}"`, keys: annotations.where("type", "Gene")},
	{path: "/phenotype/region/human/{1kb}", want: `"{object_id}"`, keys: annotations},

	{path: "/ga4gh/features/{stable_id}.{version}", want: `"childIds"`, keys: transcripts},
	{path: "/ga4gh/features/search", want: `"childIds"`, keys: genes,
		body: `{"featureSetId": "Ensembl", "referenceName": "{chromosome}", "start": {before}, "end": {seq_region_end},
			"pageSize": 3}`},
	{path: "/ga4gh/beacon/query", want: `"exists":true`, keys: knownSNVs,
		body: `{"assemblyId": "{assembly}", "referenceName": "{chromosome}", "start": {before},
			"referenceBases": "{ref}", "alternateBases": "{alt}"}`},

	{path: "/info/assembly/human", want: `"top_level_region"`},
	{path: "/info/biotypes/human", want: `"protein_coding"`},
	{path: "/info/external_dbs/human?feature=xref", want: `"HGNC"`},
	{path: "/info/variation/human", want: `"dbSNP"`},
}

// sharedEndpoints read databases of several species, or genotypes.
var sharedEndpoints = []endpoint{
	{path: "/ld/human/{name}/{population}?window_size=2", want: `"r2"`, keys: linkedVariants},
	{path: "/ld/human/region/{1kb}/{population}", want: `"r2"`, keys: linkedVariants},
	{path: "/transcript_haplotypes/human/{stable_id}", want: `"cds_haplotypes"`, keys: transcriptsWithGenotypes},
	{path: "/ga4gh/variants/search", want: `"genotype"`, keys: sitesWithGenotypes,
		body: `{"variantSetId": "1", "callSetIds": ["1:HG00097"], "referenceName": "{chromosome}", "start": {before},
			"end": {farther}, "pageSize": 3}`},

	{path: "/homology/id/{species}/{stable_id}?compara={compara}", want: `"align_seq"`, keys: homologues},
	{path: "/genetree/id/{stable_id}?compara={compara}", want: `"branch_length"`, keys: trees},
	{path: "/cafe/genetree/id/{stable_id}?compara={compara}", want: `"n_members"`, keys: trees},
	{path: "/alignment/region/{species}/{100b}?species_set_group={group}", want: `"alignments"`, keys: alignedIntervals},

	{path: "/ontology/id/{accession}", want: `"{name}"`, keys: terms},
	{path: "/ontology/name/{name}", want: `"{accession}"`, keys: terms},
	{path: "/ontology/ancestors/chart/{accession}", want: `"{accession}"`, keys: terms.where("is_root", "0")},
	{path: "/ontology/descendants/{accession}?zero_distance=1", want: `"{accession}"`, keys: terms},
	{path: "/taxonomy/id/{taxon_id}", want: `"{name}"`, keys: taxa},
	{path: "/taxonomy/name/{name}", want: `"{name}"`, keys: taxa},
	{path: "/taxonomy/classification/{taxon_id}", want: `"scientific_name"`, keys: taxa.where("taxon_id", "91")},
	{path: "/phenotype/accession/human/{accession}", want: `"description"`,
		keys: rowsOf("variation", "phenotype_ontology_accession")},
	{path: "/info/species", want: `"homo_sapiens"`},
}

// storedEndpoints read transcript_variation, which only the single chromosome has.
var storedEndpoints = []endpoint{
	{path: "/overlap/translation/{stable_id}?feature=transcript_variation", want: `"residues"`, keys: storedProteins},
	{path: "/ga4gh/variantannotations/search", want: `"transcriptEffects"`, keys: storedSNVs,
		body: `{"variantAnnotationSetId": "Ensembl", "referenceName": "{chromosome}", "start": {before},
			"end": {farther}, "pageSize": 1}`},
}

var placeholder = regexp.MustCompile(`\{\w+\}`)

// fill replaces the placeholders of a text. It reports whether the key has all their values.
func fill(text string, k key, escape func(string) string) (filled string, ok bool) {
	ok = true
	filled = placeholder.ReplaceAllStringFunc(text, func(name string) string {
		value := k[strings.Trim(name, "{}")]
		ok = ok && value != ""
		return escape(value)
	})
	return filled, ok
}

func verbatim(text string) string { return text }

func (e endpoint) title() string {
	title := strings.NewReplacer("?compara={compara}", "", "stable_id", "id", "display_label", "symbol").Replace(e.path)
	if e.body != "" || e.list != "" {
		title = "POST " + title
	}
	return "`" + title + "`"
}

// requests returns up to n different requests.
func (e endpoint) requests(ring keyring, n int) (requests []request, err error) {
	if e.keys == nil {
		return []request{{path: e.path, want: []string{e.want}}}, nil
	}

	perRequest := 1
	if e.list != "" {
		perRequest = postedKeys
	}
	keys, err := e.keys(ring, n*perRequest)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", e.path, err)
	}

	for group := range slices.Chunk(keys, perRequest) {
		r, ok := e.request(group)
		isRepeated := slices.ContainsFunc(requests, func(other request) bool {
			return other.path == r.path && other.body == r.body
		})
		if ok && !isRepeated {
			requests = append(requests, r)
		}
	}

	if len(requests) == 0 {
		return nil, fmt.Errorf("%s: %s has no key", e.path, ring.dumps)
	}
	return requests, nil
}

// request reports whether the keys have all values that the request needs.
func (e endpoint) request(keys []key) (r request, ok bool) {
	r.path, ok = fill(e.path, keys[0], url.PathEscape)
	r.body, _ = fill(e.body, keys[0], verbatim)

	var values []string
	for _, k := range keys {
		want, hasWant := fill(e.want, k, verbatim)
		value, hasValue := fill(e.value, k, verbatim)
		r.want = append(r.want, want)
		values = append(values, value)
		ok = ok && hasWant && hasValue
	}

	if e.list != "" {
		r.body = jsonList(e.list, values)
	}
	return r, ok
}
