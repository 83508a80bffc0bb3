package coredb

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"mirrornet/pkg/genome/format/gff"
	"mirrornet/pkg/genome/load/geneset"
)

// ensemblNames maps the names of databases in annotation files to those in Ensembl's API.
var ensemblNames = map[string]string{
	"GeneID": "EntrezGene", "NCBI gene (formerly Entrezgene)": "EntrezGene",
	"UniProtKB/Swiss-Prot": "Uniprot/SWISSPROT", "UniProtKB/TrEMBL": "Uniprot/SPTREMBL",
	"HGNC Symbol": "HGNC", "MGI Symbol": "MGI", "RGD Symbol": "RGD", "VGNC Symbol": "VGNC",
	"MIM": "MIM_GENE", "ZFIN": "ZFIN_ID", "NCBI_GP": "protein_id",
}

// transcriptNames is the database of the names that the annotation gives its transcripts.
const transcriptNames = "transcript_name"

// geneNames is the database of the symbols that no naming authority is known to have given.
const geneNames = "gene_name"

// refSeqDatabases maps the prefix of a RefSeq accession to its database in Ensembl's API.
var refSeqDatabases = map[string]string{
	"NM": "RefSeq_mRNA", "XM": "RefSeq_mRNA_predicted", "NR": "RefSeq_ncRNA", "XR": "RefSeq_ncRNA_predicted",
	"NP": "RefSeq_peptide", "YP": "RefSeq_peptide", "WP": "RefSeq_peptide", "XP": "RefSeq_peptide_predicted",
}

// namingAuthorities are the databases that assign the gene symbols of a species.
var namingAuthorities = []string{"HGNC", "MGI", "RGD", "VGNC", "ZFIN_ID", "Xenbase", "SGD"}

// asEnsemblNamesIt converts a cross-reference of the annotation. symbol is that of its gene, or "".
func asEnsemblNamesIt(x gff.Xref, symbol string) reference {
	r := reference{database: cmp.Or(ensemblNames[x.Database], x.Database), accession: x.Accession}

	prefixed := slices.Contains([]string{"HGNC", "MGI", "VGNC", "GO", "SO"}, r.database)
	if prefixed && !strings.Contains(r.accession, ":") {
		r.accession = r.database + ":" + r.accession
	}
	r.label = r.accession

	prefix, _, _ := strings.Cut(r.accession, "_")
	switch {
	case refSeqDatabases[prefix] != "":
		r.database, r.accession = refSeqDatabases[prefix], geneset.Unversioned(r.accession)
	case r.database == "CCDS":
		r.accession = geneset.Unversioned(r.accession)
	case r.database == "EntrezGene" || slices.Contains(namingAuthorities, r.database):
		r.label = cmp.Or(symbol, r.label)
	}
	return r
}

// withOwnAccession adds a feature's ID to its cross-references if that ID is a RefSeq accession. Not every file repeats
// it in Dbxref.
func withOwnAccession(xrefs []gff.Xref, id gff.ID) []gff.Xref {
	prefix, digits, _ := strings.Cut(id.Name, "_")
	isAccession := refSeqDatabases[prefix] != "" && digits != "" && strings.Trim(digits, "0123456789") == ""
	repeatsID := func(x gff.Xref) bool { return geneset.Unversioned(x.Accession) == id.Name }
	if !isAccession || slices.ContainsFunc(xrefs, repeatsID) {
		return xrefs
	}

	accession := id.Name
	if id.Version > 0 {
		accession = fmt.Sprintf("%s.%d", id.Name, id.Version)
	}
	return append(slices.Clip(xrefs), gff.Xref{Database: "RefSeq", Accession: accession})
}

// symbolOf returns the entry that gives a gene its name.
func symbolOf(g *gff.Gene) reference {
	symbol := cmp.Or(g.Symbol, g.ID.Name)

	// Ensembl's descriptions end like "[Source:HGNC Symbol;Acc:HGNC:1097]".
	description, source, _ := strings.Cut(g.Description, " [Source:")
	database, accession, _ := strings.Cut(strings.TrimSuffix(source, "]"), ";Acc:")

	for _, x := range append([]gff.Xref{{Database: database, Accession: accession}}, g.Xrefs...) {
		entry := asEnsemblNamesIt(x, symbol)
		if slices.Contains(namingAuthorities, entry.database) {
			entry.description = description
			return entry
		}
	}

	// /xrefs/symbol finds the gene by this accession, and knows no aliases.
	id := cmp.Or(g.Short, g.ID)
	return reference{database: geneNames, accession: id.Name, label: symbol, description: description}
}
