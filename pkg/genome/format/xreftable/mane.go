package xreftable

import (
	"errors"
	"strings"
)

var maneSets = map[string]string{"mane select": "MANE_Select", "mane plus clinical": "MANE_Plus_Clinical"}

// readPair reads a row of MANE's summary table.
func (l *layout) readPair(cells []string) (Row, error) {
	status := strings.ToLower(strings.ReplaceAll(l.value(cells, "mane_status"), "_", " "))
	row := Row{
		Transcript: l.value(cells, "ensembl_nuc"), Protein: l.value(cells, "ensembl_prot"),
		Accession: l.value(cells, "refseq_nuc"), ProteinAccession: l.value(cells, "refseq_prot"),
		Database: "RefSeq_mRNA", MANE: maneSets[status],
	}
	if strings.HasPrefix(row.Accession, "NR_") {
		row.Database = "RefSeq_ncRNA"
	}

	if row.Transcript == "" || row.Accession == "" || row.MANE == "" {
		return row, errors.New("the row needs Ensembl_nuc, RefSeq_nuc, and MANE Select or MANE Plus Clinical as MANE_status")
	}
	return row, nil
}
