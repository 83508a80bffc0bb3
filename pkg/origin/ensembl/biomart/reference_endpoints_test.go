package biomart_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
)

// listedXref is an entry of /xrefs/id.
type listedXref struct {
	Database    string   `json:"dbname"`
	Accession   string   `json:"primary_id"`
	Label       string   `json:"display_id"`
	Description string   `json:"description"`
	Synonyms    []string `json:"synonyms"`
	Evidence    []string `json:"linkage_types"`
}

// xrefsOfAll returns the entries of /xrefs/id for each human feature that an ID attribute lists.
func (r reference) xrefsOfAll(t *testing.T, idAttribute string, allLevels int) map[string][]listedXref {
	all := map[string][]listedXref{}
	for _, id := range r.humanRows(t, idAttribute, "") {
		var entries []listedXref
		r.decode(t, fmt.Sprintf("/xrefs/id/%s?species=human&all_levels=%d", id, allLevels), &entries)
		all[id] = entries
	}
	return all
}

// compareExternalIDs compares each external database as a column, as a filter of values and as a boolean filter.
func (r reference) compareExternalIDs(t *testing.T) {
	const gene, transcript = "ensembl_gene_id", "ensembl_transcript_id"
	entries := map[string]map[string][]listedXref{
		gene: r.xrefsOfAll(t, gene, 0), transcript: r.xrefsOfAll(t, transcript, 1),
	}

	accession := func(x listedXref) string { return x.Accession }
	label := func(x listedXref) string { return x.Label }
	description := func(x listedXref) string { return x.Description }

	for _, c := range []struct {
		id, attribute, database string
		value                   func(listedXref) string
		boolean                 string // "" if the attribute is no filter
	}{
		{gene, "hgnc_symbol", "HGNC", label, "with_hgnc"},
		{gene, "hgnc_id", "HGNC", accession, "with_hgnc"},
		{gene, "entrezgene_id", "EntrezGene", accession, "with_entrezgene"},
		{gene, "entrezgene_accession", "EntrezGene", label, "with_entrezgene"},
		{gene, "entrezgene_description", "EntrezGene", description, ""},
		{gene, "mim_gene_accession", "MIM_GENE", accession, "with_mim_gene"},
		{gene, "mim_morbid_accession", "MIM_MORBID", accession, "with_mim_morbid"},
		{gene, "mim_morbid_description", "MIM_MORBID", description, ""},
		{gene, "mirbase_id", "miRBase", label, "with_mirbase"},
		{gene, "mirbase_accession", "miRBase", accession, "with_mirbase"},
		{gene, "wikigene_name", "WikiGene", label, "with_wikigene"},
		{gene, "wikigene_id", "WikiGene", accession, "with_wikigene"},
		{gene, "arrayexpress", "ArrayExpress", accession, "with_arrayexpress"},
		{gene, "rfam", "RFAM", accession, "with_rfam"},
		{transcript, "ccds", "CCDS", accession, "with_ccds"},
		{transcript, "ucsc", "UCSC", accession, "with_ucsc"},
		{transcript, "refseq_mrna", "RefSeq_mRNA", accession, "with_refseq_mrna"},
		{transcript, "refseq_mrna_predicted", "RefSeq_mRNA_predicted", accession, "with_refseq_mrna_predicted"},
		{transcript, "refseq_peptide", "RefSeq_peptide", accession, "with_refseq_peptide"},
		{transcript, "uniprotswissprot", "Uniprot/SWISSPROT", accession, "with_uniprotswissprot"},
		{transcript, "uniprotsptrembl", "Uniprot/SPTREMBL", accession, "with_uniprotsptrembl"},
		{transcript, "uniparc", "UniParc", accession, "with_uniparc"},
		{transcript, "embl", "EMBL", accession, "with_embl"},
		{transcript, "protein_id", "protein_id", accession, "with_protein_id"},
		{transcript, "pdb", "PDB", accession, "with_pdb"},
		{transcript, "hpa_accession", "HPA", label, "with_hpa"},
	} {
		t.Run(c.attribute, func(t *testing.T) {
			var filled, empty, values, owners []string
			for id, list := range entries[c.id] {
				before := len(filled)
				for _, x := range list {
					if x.Database == c.database {
						filled = append(filled, id+"\t"+c.value(x))
						values = append(values, c.value(x))
						owners = append(owners, id)
					}
				}
				if len(filled) == before {
					empty = append(empty, id+"\t")
				}
			}

			columns := c.id + " " + c.attribute
			requireRows(t, "column", r.humanRows(t, columns, ""), slices.Concat(filled, empty))

			if c.boolean != "" {
				requireRows(t, "filter", r.humanRows(t, columns, c.attribute+"="+strings.Join(values, ",")), filled)
				requireRows(t, c.boolean, r.humanRows(t, c.id, c.boolean), owners)
			}
		})
	}

	var synonyms []string
	for id, list := range entries[gene] {
		before := len(synonyms)
		for _, x := range list {
			for _, synonym := range x.Synonyms {
				synonyms = append(synonyms, id+"\t"+synonym)
			}
		}
		if len(synonyms) == before {
			synonyms = append(synonyms, id+"\t")
		}
	}
	requireRows(t, "synonyms", r.humanRows(t, gene+" external_synonym", ""), synonyms)
}

func (r reference) compareGOTerms(t *testing.T) {
	var want []string
	owners := map[string][]string{}

	for id, list := range r.xrefsOfAll(t, "ensembl_transcript_id", 1) {
		before := len(want)
		for _, x := range list {
			if x.Database != "GO" {
				continue
			}
			owners[x.Accession] = append(owners[x.Accession], id)
			for _, code := range x.Evidence {
				want = append(want, strings.Join([]string{id, x.Accession, x.Description, code}, "\t"))
			}
		}
		if len(want) == before {
			want = append(want, id+"\t\t\t")
		}
	}
	requireRows(t, "terms", r.humanRows(t, "ensembl_transcript_id go_id name_1006 go_linkage_type", ""), want)

	for term, ids := range owners {
		requireRows(t, term, r.humanRows(t, "ensembl_transcript_id", "go="+term), ids)
	}
}

// compareHomologues compares the homologue attributes, the boolean filters and linked datasets with /homology.
func (r reference) compareHomologues(t *testing.T) {
	type member struct {
		ID       string  `json:"id"`
		Protein  string  `json:"protein_id"`
		Identity float64 `json:"perc_id"`
	}

	for _, c := range []struct{ species, other, target, kind string }{
		{"hsapiens", "mmusculus", "mus_musculus", "orthologues"},
		{"mmusculus", "hsapiens", "homo_sapiens", "orthologues"},
		{"hsapiens", "drerio", "danio_rerio", "orthologues"},
		{"hsapiens", "ptroglodytes", "pan_troglodytes", "orthologues"},
		{"hsapiens", "hsapiens", "homo_sapiens", "paralogues"},
	} {
		t.Run(c.species+" "+c.other, func(t *testing.T) {
			name := map[string]string{"hsapiens": "homo_sapiens", "mmusculus": "mus_musculus"}[c.species]
			_, genes := r.table(t, selection{c.species, "ensembl_gene_id", ""})

			var want, owners, pairs []string
			for _, gene := range genes {
				var response struct {
					Data []struct {
						Homologies []struct {
							Type           string
							Ancestor       string `json:"taxonomy_level"`
							Source, Target member
						}
					}
				}
				r.decode(t, fmt.Sprintf("/homology/id/%s/%s?sequence=none&target_species=%s&type=%s", name, gene,
					c.target, c.kind), &response)

				if len(response.Data) == 0 || len(response.Data[0].Homologies) == 0 {
					want = append(want, gene+"\t\t\t\t\t\t")
					continue
				}
				owners = append(owners, gene)
				for _, h := range response.Data[0].Homologies {
					pairs = append(pairs, gene+"\t"+h.Target.ID)
					want = append(want, fmt.Sprintf("%s\t%s\t%s\t%s\t%s\t%.6g\t%.6g", gene, h.Target.ID, h.Target.Protein,
						h.Type, h.Ancestor, h.Source.Identity, h.Target.Identity))
				}
			}

			group := c.other + "_homolog"
			if c.kind == "paralogues" {
				group = c.other + "_paralog"
			}
			columns := "ensembl_gene_id"
			for column := range strings.FieldsSeq("ensembl_gene ensembl_peptide orthology_type subtype perc_id perc_id_r1") {
				columns += " " + group + "_" + column
			}

			_, rows := r.table(t, selection{c.species, columns, ""})
			requireRows(t, "columns", rows, want)

			_, rows = r.table(t, selection{c.species, "ensembl_gene_id", "with_" + group})
			requireRows(t, "filter", rows, owners)

			otherIsLoaded := c.other == "hsapiens" || c.other == "mmusculus"
			if otherIsLoaded && c.kind == "orthologues" {
				_, rows = r.table(t, selection{c.species, "ensembl_gene_id", ""}, selection{c.other, "ensembl_gene_id", ""})
				requireRows(t, "linked datasets", rows, pairs)
			}
		})
	}
}

// compareSequences compares the sequences of all human features with /sequence.
func (r reference) compareSequences(t *testing.T) {
	const unavailable = "Sequence unavailable"
	const gene, transcript = "ensembl_gene_id", "ensembl_transcript_id"

	// letters returns "" if the feature has no such sequence.
	letters := func(id, parameters string) string {
		status, body := r.get("/sequence/id/" + id + "?species=human&content-type=text/plain&" + parameters)
		if status != http.StatusOK {
			return ""
		}
		return strings.TrimSpace(body)
	}
	plain := func(parameters string) func(string) string {
		return func(id string) string { return letters(id, parameters) }
	}
	upstream := func(id string) string { return letters(id, "expand_5prime=30")[:30] }
	downstream := func(id string) string {
		extended := letters(id, "expand_3prime=30")
		return extended[len(extended)-30:]
	}

	// A masked cDNA has its untranslated ends in lower case.
	utr := func(trim func(s, cutset string) string, cut func(s, rest string) string) func(string) string {
		return func(id string) string {
			if letters(id, "type=protein") == "" {
				return ""
			}
			masked := letters(id, "type=cdna&mask_feature=1")
			return strings.ToUpper(cut(masked, trim(masked, "acgtn")))
		}
	}

	for _, c := range []struct {
		attribute, id, filters string
		want                   func(id string) string
	}{
		{"cdna", transcript, "", plain("type=cdna")},
		{"coding", transcript, "", plain("type=cds")},
		{"peptide", transcript, "", plain("type=protein")},
		{"5utr", transcript, "", utr(strings.TrimLeft, strings.TrimSuffix)},
		{"3utr", transcript, "", utr(strings.TrimRight, strings.TrimPrefix)},
		{"transcript_exon_intron", transcript, "", plain("type=genomic")},
		{"transcript_flank", transcript, "upstream_flank=30", upstream},
		{"transcript_flank", transcript, "downstream_flank=30", downstream},
		{"gene_exon", "ensembl_exon_id", "", plain("type=genomic")},
		{"gene_exon_intron", gene, "", plain("type=genomic")},
		{"gene_exon_intron", gene, "upstream_flank=30", plain("expand_5prime=30")},
		{"gene_flank", gene, "upstream_flank=30", upstream},
		{"gene_flank", gene, "downstream_flank=30", downstream},
	} {
		t.Run(c.attribute+" "+c.filters, func(t *testing.T) {
			var want []string
			for _, id := range r.humanRows(t, c.id, "") {
				sequence := c.want(id)
				if sequence == "" {
					sequence = unavailable
				}
				want = append(want, id+" "+sequence)
			}

			// The mart keeps a protein's stop, and /sequence does not.
			var got []string
			for _, row := range r.humanRows(t, c.id+" "+c.attribute, c.filters) {
				sequence, id, _ := strings.Cut(row, "\t")
				got = append(got, id+" "+strings.TrimSuffix(sequence, "*"))
			}
			requireRows(t, "sequences", got, want)
		})
	}
}
