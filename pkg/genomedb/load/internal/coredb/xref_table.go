package coredb

import (
	"cmp"
	"fmt"
	"slices"

	"mirrornet/pkg/genomedb/load/internal/geneset"
	"mirrornet/pkg/genomedb/load/internal/xreftable"
)

// readXrefTable links each row of xref.tsv to the most specific feature that it names.
func (d *Database) readXrefTable() error {
	features := d.indexFeatures()
	unknown := ""

	err := xreftable.Read(d.XrefTable, d.XrefFile, func(row xreftable.Row) error {
		entry := reference{
			database:    cmp.Or(ensemblNames[row.Database], row.Database),
			accession:   row.Accession,
			label:       cmp.Or(row.Label, row.Accession),
			description: row.Description,
			infoType:    row.InfoType,
		}
		namesGene := slices.Contains(namingAuthorities, entry.database)

		kind, id := geneKind, row.Gene
		switch {
		case row.Gene != "" && (namesGene || entry.database == "EntrezGene"):
		case row.Protein != "" && (row.Transcript == "" || !slices.Contains(transcriptDatabases, entry.database)):
			kind, id = translationKind, row.Protein
		case row.Transcript != "":
			kind, id = transcriptKind, row.Transcript
		}

		target := object{kind, cmp.Or(features[kind][id], features[kind][geneset.Unversioned(id)])}
		if target.id == 0 {
			d.UnknownXrefRows++
			unknown = cmp.Or(unknown, id)
			return nil
		}

		d.XrefRows++
		r := &d.references
		xref := r.write(entry)
		r.links = append(r.links, link{target, xref, row.EnsemblIdentity, row.XrefIdentity})

		if kind == geneKind && namesGene && entry.label == d.genes[target.id-1].Symbol {
			d.genes[target.id-1].display = xref
		}
		return r.rows.Err()
	})
	if err != nil {
		return err
	}

	if d.XrefRows == 0 && d.UnknownXrefRows > 0 {
		return fmt.Errorf("%s names no feature of the annotation: it has IDs such as %q, and the annotation such as %q; "+
			"give --xrefs the table of this gene set", d.XrefFile, unknown, d.genes[0].ID.Name)
	}
	return nil
}

// transcriptDatabases describe transcripts, also in a row that names the protein too.
var transcriptDatabases = []string{"CCDS", "RefSeq_mRNA", "RefSeq_mRNA_predicted", "RefSeq_dna", "UCSC"}

// indexFeatures returns the row numbers of features, by kind and stable ID.
func (d *Database) indexFeatures() map[objectKind]map[string]int32 {
	index := map[objectKind]map[string]int32{geneKind: {}, transcriptKind: {}, translationKind: {}}
	for _, t := range d.transcripts {
		index[geneKind][t.gene.ID.Name] = t.gene.id
		index[transcriptKind][t.ID.Name] = t.id
		if t.CDS != nil {
			index[translationKind][t.CDS.ID.Name] = t.translation
		}
	}
	return index
}
