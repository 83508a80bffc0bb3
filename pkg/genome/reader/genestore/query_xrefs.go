package genestore

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/annotation"
)

// xref is a cross-reference to an external database.
type xref struct {
	database, accession, label string
}

// xrefs returns the cross-references of objects to the given databases, by primary key and in stored order.
func (r *Reader) xrefs(ctx context.Context, object string, keys []int64, databases ...string) (map[int64][]xref,
	error) {
	if len(keys) == 0 || !r.DB.HasTable("object_xref") {
		return nil, nil
	}

	args := []any{object}
	for _, d := range databases {
		args = append(args, d)
	}

	found := map[int64][]xref{}
	err := genomedb.EachOf(ctx, r.DB,
		`SELECT o.ensembl_id, d.db_name, x.dbprimary_acc, x.display_label FROM {object_xref} o
		JOIN {xref} x ON x.xref_id = o.xref_id JOIN {external_db} d ON d.external_db_id = x.external_db_id
		WHERE o.ensembl_object_type = ? AND d.db_name IN (?`+strings.Repeat(",?", len(databases)-1)+
			`) AND o.ensembl_id IN (%s)
		ORDER BY o.object_xref_id`, args, keys, func(scan func(...any) error) error {
			var key int64
			var x xref
			err := scan(&key, &x.database, &x.accession, &x.label)
			found[key] = append(found[key], x)
			return err
		})
	return found, err
}

// nameGenes completes the IDs and symbols of genes from their cross-references.
func (r *Reader) nameGenes(ctx context.Context, genes []*Gene) error {
	if r.RefSeq {
		return r.useNCBIGeneIDs(ctx, genes)
	}

	var nameless []int64
	for _, g := range genes {
		if g.Symbol == "" {
			nameless = append(nameless, g.Key)
		}
	}

	found, err := r.xrefs(ctx, "Gene", nameless, "RefSeq_gene_name")
	for _, g := range genes {
		for _, x := range found[g.Key] {
			g.Symbol = cmp.Or(g.Symbol, x.label)
		}
	}
	return err
}

// useNCBIGeneIDs replaces the ID of each RefSeq gene that has exactly one NCBI Gene ID.
func (r *Reader) useNCBIGeneIDs(ctx context.Context, genes []*Gene) error {
	keys := make([]int64, len(genes))
	for i, g := range genes {
		keys[i] = g.Key
	}

	found, err := r.xrefs(ctx, "Gene", keys, "EntrezGene")
	for _, g := range genes {
		if len(found[g.Key]) != 1 {
			continue
		}

		x := found[g.Key][0]
		g.GeneID = x.accession
		g.GeneVersion = 0
		g.SymbolSource = x.database
		g.HGNC = ""
		g.Symbol = cmp.Or(g.Symbol, x.label)
	}
	return err
}

// addReferences adds the cross-references of transcripts and proteins.
func (b *batch) addReferences(ctx context.Context) error {
	err := b.addXrefs(ctx, "Transcript", b.transcripts, "CCDS", "RefSeq_mRNA")
	if err != nil {
		return err
	}
	return b.addXrefs(ctx, "Translation", b.translations, "Uniprot/SWISSPROT", "Uniprot/SPTREMBL", "UniParc",
		"Uniprot_isoform")
}

func (b *batch) addXrefs(ctx context.Context, object string, byKey map[int64][]*annotation.Transcript,
	databases ...string) error {
	found, err := b.xrefs(ctx, object, slices.Sorted(maps.Keys(byKey)), databases...)
	for key, xrefs := range found {
		for _, t := range byKey[key] {
			for _, x := range xrefs {
				addXref(t, x)
			}
		}
	}
	return err
}

func addXref(t *annotation.Transcript, x xref) {
	add := func(list *[]string) {
		if !slices.Contains(*list, x.label) {
			*list = append(*list, x.label)
		}
	}

	switch strings.ToLower(x.database) { // the query ignores case
	case "ccds":
		t.CCDS = cmp.Or(t.CCDS, x.label)
	case "refseq_mrna":
		add(&t.RefSeq)
	case "uniprot/swissprot":
		add(&t.SwissProt)
	case "uniprot/sptrembl":
		add(&t.TrEMBL)
	case "uniparc":
		add(&t.UniParc)
	case "uniprot_isoform":
		add(&t.Isoform)
	}
}

// addDomains adds the protein domains.
func (b *batch) addDomains(ctx context.Context) error {
	if !b.DB.HasTable("protein_feature") {
		return nil
	}

	return genomedb.EachOf(ctx, b.DB,
		`SELECT p.translation_id, p.seq_start, p.seq_end, p.hit_name, COALESCE(d.display_label, a.logic_name, '')
		FROM {protein_feature} p LEFT JOIN {analysis} a ON a.analysis_id = p.analysis_id
		LEFT JOIN {analysis_description} d ON d.analysis_id = p.analysis_id
		WHERE p.translation_id IN (%s) ORDER BY p.protein_feature_id`, nil, slices.Sorted(maps.Keys(b.translations)),
		func(scan func(...any) error) error {
			var key int64
			var d annotation.Domain
			err := scan(&key, &d.Start, &d.End, &d.ID, &d.Program)

			for _, t := range b.translations[key] {
				t.Domains = append(t.Domains, d)
			}
			return err
		})
}
