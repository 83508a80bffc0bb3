package gff

import (
	"slices"
	"strings"
)

// Ensembl imports gene sets with their IDs, so its stable IDs can look like gene-Solyc01g000010.1 or XM_012345678.1.
// Those prefixes and versions are part of the ID. In other publishers' files they are not.

// Naming tells how a feature of Ensembl's files is named beside its ID.
type Naming struct {
	// Short is the ID that the feature would get in another publisher's file. It is empty if that is the same ID.
	// Versions up to 0.7.0 served it, so it must still find the feature, also in BioMart's filters.
	Short ID

	ensembl ID // as the row states it; empty if Ensembl did not write the row
}

// namingOf reads the stable ID of the current row, if Ensembl wrote that row. short is what parseID made of it.
func (r *reader) namingOf(stable string, short ID, version ...key) Naming {
	// An accession of Ensembl itself has no prefix and no dot. If it has one here, another program has added it.
	isOwnAccession := strings.HasPrefix(short.Name, "ENS")
	if stable == "" || isOwnAccession || !r.row.isFromEnsembl(stable) {
		return Naming{}
	}

	if stable != short.Name {
		r.shortenedEnsemblIDs = true
	}
	return Naming{ensembl: newID(stable, number(r.row.get(version...)))}
}

// isFromEnsembl reports whether a row with a stable ID has the form of Ensembl's files.
func (row *row) isFromEnsembl(stable string) bool {
	// Each row of Ensembl's GTF has this attribute.
	if row.has(keyGeneSource) {
		return true
	}

	// Ensembl's GFF3 has the ID twice, as in ID=gene:X;gene_id=X.
	prefix, repeatsID := strings.CutSuffix(row.text(keyID), stable)
	return repeatsID && slices.Contains(ensemblPrefixes, prefix)
}

// restoreEnsemblIDs gives Ensembl's features their whole IDs. The caller must still make those unique.
func (r *reader) restoreEnsemblIDs(transcripts int) {
	// Short IDs can clash, and then get suffixes. The report leaves those out, because no response shows them.
	reported := r.inferred
	r.inferred = findings{}
	r.nameFeatures(transcripts)
	r.inferred = reported

	for _, gene := range r.result.Genes {
		gene.restore(&gene.ID, &gene.OtherIDs)

		for _, t := range gene.Transcripts {
			t.restore(&t.ID, &t.OtherIDs)
			if t.CDS != nil {
				t.CDS.restore(&t.CDS.ID, &t.CDS.OtherIDs)
			}
		}
	}
}

func (n *Naming) restore(id *ID, others *[]string) {
	if n.ensembl.Name == "" || n.ensembl == *id {
		return
	}

	n.Short = *id
	*id = n.ensembl
	*others = otherIDs(nil, *id, *others...)
}
