// Package examples writes example requests for the genome that an origin serves. The examples that the modules declare
// are about human genes, so they find nothing in another species or in a lab's own annotation.
package examples

import (
	"cmp"
	"encoding/json"
	"net/url"
	"regexp"
	"strings"

	"mirrornet/pkg/protocol/apispec"
)

// Values holds names and positions of the served genome, by the placeholder that each one replaces.
type Values map[string]string

const (
	plain = "text/plain"
	fasta = "text/x-fasta"
	gff3  = "text/x-gff3"
	bed   = "text/x-bed"
)

// templates holds examples with placeholders, by endpoint ID. The default content type is JSON.
var templates = map[string][]apispec.Example{
	"archive_id_get":  {{Target: "/archive/id/$gene"}},
	"archive_id_post": {{Target: "/archive/id", Body: `{"id": ["$gene", "$transcript"]}`}},

	"homology_species_gene_id":    {{Target: "/homology/id/$species/$gene?format=condensed"}},
	"homology_symbol":             {{Target: "/homology/symbol/$species/$symbol?format=condensed"}},
	"genetree_species_member_id":  {{Target: "/genetree/member/id/$species/$gene?sequence=none"}},
	"genetree_member_symbol":      {{Target: "/genetree/member/symbol/$species/$symbol?sequence=none"}},
	"cafe_tree_species_member_id": {{Target: "/cafe/genetree/member/id/$species/$gene"}},
	"cafe_tree_member_symbol":     {{Target: "/cafe/genetree/member/symbol/$species/$symbol"}},

	"xref_id":       {{Target: "/xrefs/id/$gene"}, {Target: "/xrefs/id/$gene?all_levels=1"}},
	"xref_name":     {{Target: "/xrefs/name/$species/$symbol"}},
	"xref_external": {{Target: "/xrefs/symbol/$species/$symbol"}},

	"info_analysis":         {{Target: "/info/analysis/$species"}},
	"info_external_dbs":     {{Target: "/info/external_dbs/$species"}},
	"info_assembly":         {{Target: "/info/assembly/$species"}},
	"info_assembly_region":  {{Target: "/info/assembly/$species/$sequence?synonyms=1"}},
	"info_biotypes":         {{Target: "/info/biotypes/$species"}},
	"info_genome":           {{Target: "/info/genomes/$species"}},
	"info_genomes_assembly": {{Target: "/info/genomes/assembly/$accession"}},
	"info_variation":        {{Target: "/info/variation/$species"}},

	"lookup_id": {
		{Target: "/lookup/id/$gene?expand=1"},
		{Target: "/lookup/id/$transcript"},
		{Target: "/lookup/id/$protein"},
		{Target: "/lookup/id/$gene?format=condensed", ContentType: apispec.XML},
	},
	"lookup_id_post":     {{Target: "/lookup/id", Body: `{"ids": ["$gene", "$transcript"]}`}},
	"lookup_symbol":      {{Target: "/lookup/symbol/$species/$symbol?expand=1"}},
	"lookup_symbol_post": {{Target: "/lookup/symbol/$species", Body: `{"symbols": ["$symbol"]}`}},

	"search": {{Target: "/search/$species?q=$symbol"}, {Target: "/search/$species?q=$sequence:$start-$end"}},

	"assembly_map": {
		{Target: "/map/$species/$other/$othersequence:$otherstart..$otherend:1/$assembly"},
		{Target: "/map/$species/$assembly/$sequence:$start..$end:1/$other"},
	},
	"assembly_cds":         {{Target: "/map/cds/$transcript/1..60"}},
	"assembly_cdna":        {{Target: "/map/cdna/$transcript/1..60"}},
	"assembly_translation": {{Target: "/map/translation/$protein/1..20"}},

	"overlap_id": {
		{Target: "/overlap/id/$gene?feature=gene"},
		{Target: "/overlap/id/$transcript?feature=transcript;feature=exon", ContentType: bed},
	},
	"overlap_region": {
		{Target: "/overlap/region/$species/$sequence:$start-$end?feature=gene;feature=transcript;feature=cds;feature=exon"},
		{Target: "/overlap/region/$species/$sequence:$start-$end?feature=gene;feature=transcript", ContentType: gff3},
		{Target: "/overlap/region/$species/$sequence:$start-$end?feature=variation"},
	},
	"overlap_translation": {{Target: "/overlap/translation/$protein?feature=translation_exon"}},

	"sequence_id": {
		{Target: "/sequence/id/$gene", ContentType: plain},
		{Target: "/sequence/id/$transcript?type=cdna", ContentType: fasta},
		{Target: "/sequence/id/$transcript?type=cds", ContentType: fasta},
		{Target: "/sequence/id/$transcript?type=protein"},
	},
	"sequence_id_post": {{Target: "/sequence/id", Body: `{"ids": ["$gene", "$transcript"]}`}},
	"sequence_region": {
		{Target: "/sequence/region/$species/$sequence:$start..$end:1", ContentType: plain},
		{Target: "/sequence/region/$species/$sequence:$start..$end:-1", ContentType: fasta},
		{Target: "/sequence/region/$species/$sequence:$start..$end:1"},
	},
	"sequence_region_post": {{Target: "/sequence/region/$species", Body: `{"regions": ["$sequence:$start..$end:1"]}`}},

	"table_genes":            tableExample("genes", apispec.TSV),
	"table_transcripts":      tableExample("transcripts", apispec.TSV),
	"table_exons":            tableExample("exons", apispec.TSV),
	"table_xrefs":            tableExample("xrefs", apispec.TSV),
	"table_sequences":        tableExample("sequences", apispec.FASTA),
	"table_genes_post":       tableBatch("genes", apispec.TSV),
	"table_transcripts_post": tableBatch("transcripts", apispec.TSV),
	"table_exons_post":       tableBatch("exons", apispec.TSV),
	"table_xrefs_post":       tableBatch("xrefs", apispec.TSV),
	"table_sequences_post":   tableBatch("sequences", apispec.FASTA),

	"biomart_query": {{
		Target: "/biomart/martservice/query", ContentType: plain,
		Body: `{"query": "<Query><Dataset name='$dataset'><Filter name='ensembl_gene_id' value='$gene'/>` +
			`<Attribute name='ensembl_gene_id'/><Attribute name='gene_biotype'/></Dataset></Query>"}`,
	}},

	"variation_id":   {{Target: "/variation/$species/$variant"}},
	"variation_gene": {{Target: "/variation/$species/gene/$symbol"}},
	"variation_post": {{Target: "/variation/$species", Body: `{"ids": ["$variant"]}`}},

	"vep_region_get": {
		{Target: "/vep/$species/region/$sequence:$position-$position:1/$alt?hgvs=1"},
		{Target: "/vep/$species/region/$sequence:$start-$end:1/DUP"},
	},
	"vep_region_post": {{Target: "/vep/$species/region", Body: `{"variants": ["$sequence $position . $ref $alt . . ."]}`}},
	"vep_id_get":      {{Target: "/vep/$species/id/$variant"}},
	"vep_id_post":     {{Target: "/vep/$species/id", Body: `{"ids": ["$variant"]}`}},
	"vep_hgvs_get": {
		{Target: "/vep/$species/hgvs/$transcript:c.5del"},
		{Target: "/vep/$species/hgvs/$sequence:g.$position$ref%3E$alt"},
	},
	"vep_hgvs_post": {
		{Target: "/vep/$species/hgvs", Body: `{"hgvs_notations": ["$transcript:c.5del", "$sequence:g.$position$ref>$alt"]}`},
	},
	"variant_recoder": {
		{Target: "/variant_recoder/$species/$sequence:g.$position$ref%3E$alt?vcf_string=1"},
		{Target: "/variant_recoder/$species/$variant"},
	},
	"variant_recoder_post": {{Target: "/variant_recoder/$species", Body: `{"ids": ["$sequence:g.$position$ref>$alt"]}`}},

	"beacon_query_get": {{
		Target: "/ga4gh/beacon/query?assemblyId=$assembly;referenceName=$sequence;start=$offset;" +
			"referenceBases=$ref;alternateBases=$alt",
	}},
	"beacon_query_post": {{
		Target: "/ga4gh/beacon/query",
		Body: `{"assemblyId": "$assembly", "referenceName": "$sequence", "start": "$offset", ` +
			`"referenceBases": "$ref", "alternateBases": "$alt"}`,
	}},
	"gavariantannotations": {{
		Target: "/ga4gh/variantannotations/search",
		Body: `{"variantAnnotationSetId": "Ensembl", "referenceName": "$sequence", "start": $start, "end": $end, ` +
			`"pageSize": 2}`,
	}},
	"features_id": {{Target: "/ga4gh/features/$gene.$version"}},
	"features_post": {{
		Target: "/ga4gh/features/search",
		Body:   `{"featureSetId": "Ensembl", "referenceName": "$sequence", "start": $start, "end": $end, "pageSize": 2}`,
	}},
}

func tableExample(name, format string) []apispec.Example {
	target := "/table/$species/" + name + "?region=$sequence:$start-$end;limit=20"
	return []apispec.Example{{Target: target, ContentType: format}}
}

func tableBatch(name, format string) []apispec.Example {
	target := "/table/$species/" + name + "?limit=20"
	return []apispec.Example{{Target: target, ContentType: format, Body: `{"ids": ["$gene"]}`}}
}

// For returns the examples of an endpoint for which v has all values. The caller checks that they find data.
func (v Values) For(endpointID string) (list []apispec.Example) {
	for _, t := range templates[endpointID] {
		target, hasTarget := v.expand(t.Target, url.PathEscape)
		body, hasBody := v.expand(t.Body, jsonEscape)

		if hasTarget && hasBody {
			list = append(list, apispec.Example{Target: target, Body: body, ContentType: cmp.Or(t.ContentType, apispec.JSON)})
		}
	}
	return list
}

var placeholder = regexp.MustCompile(`\$[a-z]+`)

func (v Values) expand(template string, escape func(string) string) (text string, complete bool) {
	complete = true
	text = placeholder.ReplaceAllStringFunc(template, func(name string) string {
		value := v[strings.TrimPrefix(name, "$")]
		if value == "" {
			complete = false
		}
		return escape(value)
	})
	return text, complete
}

func jsonEscape(text string) string {
	quoted, _ := json.Marshal(text) // cannot fail for a string
	return string(quoted[1 : len(quoted)-1])
}
