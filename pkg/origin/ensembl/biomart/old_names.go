package biomart

import (
	"context"
	"slices"
)

// oldName is another name of an attribute, of a filter, or of both. Clients tell columns apart by their display names,
// so it has its own.
type oldName struct{ name, display, current string }

// oldNames are those of earlier releases that scripts still use.
var oldNames = []oldName{
	{"entrezgene", "NCBI gene ID", "entrezgene_id"},
	{"external_gene_id", "Associated Gene Name", "external_gene_name"},
	{"external_gene_db", "Associated Gene DB", "external_gene_source"},
	{"external_transcript_id", "Associated Transcript Name", "external_transcript_name"},
	{"percentage_gc_content", "% GC content", "percentage_gene_gc_content"},
	{"go_accession", "GO Term Accession", "go_id"},
	{"refseq_dna", "RefSeq DNA ID", "refseq_mrna"},
	{"refseq_dna_predicted", "RefSeq Predicted DNA ID", "refseq_mrna_predicted"},
	{"uniprot_gn", "UniProtKB Gene Name", "uniprot_gn_id"},
	{"uniprot_genename", "UniProt Gene Name", "uniprot_gn_symbol"},
	{"uniprot_swissprot", "UniProt/SwissProt Accession", "uniprotswissprot"},
	{"uniprot_swissprot_accession", "UniProt/SwissProt Accession (old name)", "uniprotswissprot"},
	{"uniprot_sptrembl", "UniProt/TrEMBL Accession", "uniprotsptrembl"},
	{"hgnc_transcript_name", "HGNC transcript name", "hgnc_trans_name"},
	{"mgi_transcript_name", "MGI transcript name", "mgi_trans_name"},
	{"mirbase_transcript_name", "miRBase transcript name", "mirbase_trans_name"},
	{"rfam_transcript_name", "Rfam transcript name", "rfam_trans_name"},
	{"entrezgene_transcript_name", "EntrezGene transcript name", "entrezgene_trans_name"},
	{"rgd", "RGD ID (old name)", "rgd_id"},
	{"zfin_id", "ZFIN ID (old name)", "zfin_id_id"},
	{"zfin_symbol", "ZFIN symbol (old name)", "zfin_id_symbol"},
	{"transmembrane_domain", "Transmembrane domain (tmhmm)", "tmhmm"},
	{"transmembrane_domain_start", "Transmembrane domain (tmhmm) start", "tmhmm_start"},
	{"transmembrane_domain_end", "Transmembrane domain (tmhmm) end", "tmhmm_end"},
	{"signal_domain", "Signal peptide", "signalp"},
	{"signal_domain_start", "Signal peptide start", "signalp_start"},
	{"signal_domain_end", "Signal peptide end", "signalp_end"},
	{"prosite", "PROSITE pattern", "scanprosite"},
	{"profile", "PROSITE profile", "pfscan"},
}

// oldFilterNames are those that are not also names of attributes.
var oldFilterNames = []oldName{
	{"go_id", "GO Term Accession(s)", "go"},
	{"with_go_id", "With GO Term Accession(s)", "with_go"},
	{"with_ox_refseq_mrna", "With RefSeq mRNA ID(s) (old name)", "with_refseq_mrna"},
	{"with_ox_refseq_ncrna", "With RefSeq ncRNA ID(s) (old name)", "with_refseq_ncrna"},
	{"with_transmembrane_domain", "With transmembrane domains", "with_tmhmm"},
	{"with_signal_domain", "With signal domains", "with_signalp"},

	// Ensembl's configuration hides the usual ID filters from pybiomart, whose users write these.
	{"link_ensembl_gene_id", "Linked gene stable ID(s)", "ensembl_gene_id"},
	{"link_ensembl_transcript_stable_id", "Linked transcript stable ID(s)", "ensembl_transcript_id"},
}

// declareOldNames declares the old names that the dataset does not use for something else.
func declareOldNames(_ context.Context, s *schema) error {
	for _, old := range slices.Concat(oldNames, oldFilterNames) {
		f := s.filter(old.current)
		if f == nil || s.filter(old.name) != nil {
			continue
		}

		alias := *f
		alias.name = old.name
		alias.display = old.display
		alias.description = "Another name of " + old.current
		s.filters = append(s.filters, &alias)
	}

	for _, old := range oldNames {
		a := s.attribute(old.current)
		if a == nil || s.attribute(old.name) != nil {
			continue
		}

		alias := *a
		alias.name = old.name
		alias.display = old.display
		alias.description = "Another name of " + old.current
		if s.hasDisplayName(alias.display) {
			alias.display += " (" + old.name + ")"
		}
		s.attributes = append(s.attributes, &alias)
	}
	return nil
}
