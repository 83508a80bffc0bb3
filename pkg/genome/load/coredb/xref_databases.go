package coredb

import (
	"cmp"
	"strings"
)

// externalDatabase is a row of Ensembl's external_db table.
type externalDatabase struct {
	name  string     // in the API, and in the tables of Ensembl's releases
	title string     // the display name, which xref.tsv has
	kind  objectKind // what Ensembl attaches its entries to
}

// databasesByKind has a line for each database: its name, then its display name if that differs, then other spellings.
// Neither form of table tells whether an entry belongs to a transcript or to its protein.
var databasesByKind = map[objectKind]string{
	geneKind: `
		ARAPORT_GENE | Araport
		ArrayExpress | Expression Atlas
		BioGRID | BioGRID Interaction data, The General Repository for Interaction Datasets
		CGNC | CGNC Symbol
		Clone_based_ensembl_gene | Clone-based (Ensembl) gene
		Clone_based_vega_gene | Clone-based (Vega) gene
		DBASS3 | DataBase of Aberrant 3' Splice Sites
		DBASS5 | DataBase of Aberrant 5' Splice Sites
		ENA_FEATURE_GENE | European Nucleotide Archive feature (gene source)
		ENA_GENE
		Ens_Hs_gene | Ensembl Human Gene
		ENS_LRG_gene | LRG display in Ensembl gene
		EntrezGene | NCBI gene | NCBI gene (formerly Entrezgene)
		flybase_gene_id | FlyBase gene
		FlyBaseCGID_gene | FlyBase gene CGID
		FlyBaseName_gene | FlyBase gene name | FlyBaseName gene
		gene_name | Gene name
		GeneCards
		HGNC | HGNC Symbol
		LRG | Locus Reference Genomic
		MGI | MGI Symbol
		MIM_GENE | MIM gene
		MIM_MORBID | MIM morbid | MIM disease
		miRBase
		NASC_GENE_ID | NASC Gene ID
		Orphanet
		OTTG | Havana gene
		PomBase_GENE | PomBase Gene ID
		Reactome_gene | Reactome gene
		RefSeq_gene_name | RefSeq gene name
		RFAM
		RGD | RGD Symbol
		SGD
		SGD_GENE | SGD gene name
		TAIR_LOCUS | TAIR Locus
		TAIR_SYMBOL | TAIR Gene Name
		UniGene
		Uniprot_gn | UniProtKB Gene Name
		Vega_gene | Vega gene
		VGNC | VGNC Symbol
		WikiGene
		wormbase_gene | WormBase Gene
		wormbase_gseqname | WormBase Gene Sequence-name
		wormbase_locus | WormBase Locus
		Xenbase
		ZFIN_ID | ZFIN | ZFIN ID`,

	transcriptKind: `
		CCDS
		CGNC_trans_name | CGNC transcript name
		Clone_based_ensembl_transcript | Clone-based (Ensembl) transcript
		Clone_based_vega_transcript | Clone-based (Vega) transcript
		ENA_FEATURE_TRANSCRIPT | European Nucleotide Archive feature (transcript source)
		ENA_TRANSCRIPT
		Ens_Hs_transcript | Ensembl Human Transcript
		ENS_LRG_transcript | LRG display in Ensembl transcript
		EntrezGene_trans_name | EntrezGene transcript name
		flybase_transcript_id | FlyBase transcript | FlyBase transcript ID
		FlyBaseCGID_transcript | FlyBase transcript CGID
		FlyBaseName_transcript | FlyBase transcript name | FlyBaseName transcript
		GO
		goslim_goa | GOSlim GOA
		HGNC_trans_name | Transcript name | HGNC transcript name
		MGI_trans_name | MGI transcript name
		miRBase_trans_name | miRBase transcript name
		NASC_TRANSCRIPT_ID | NASC Transcript ID
		OTTT | Havana transcript
		PO | Plant Structure Ontology
		PomBase_TRANSCRIPT | PomBase Transcript ID
		Reactome_transcript | Reactome transcript
		RefSeq_dna | RefSeq DNA
		RefSeq_dna_predicted | RefSeq DNA predicted
		RefSeq_mRNA | RefSeq mRNA
		RefSeq_mRNA_predicted | RefSeq mRNA predicted
		RefSeq_ncRNA | RefSeq ncRNA
		RefSeq_ncRNA_predicted | RefSeq ncRNA predicted
		RFAM_trans_name | RFAM transcript name
		RGD_trans_name | RGD transcript name
		RNAcentral
		SGD_TRANSCRIPT | SGD transcript name
		TAIR_LOCUS_MODEL | TAIR Locus (Model)
		UCSC | UCSC Stable ID
		Uniprot_gn_trans_name | UniProt transcript name
		Vega_transcript | Vega transcript
		VGNC_trans_name | VGNC transcript name
		wormbase_cds | WormBase CDS
		wormbase_transcript | WormBase Transcript
		Xenbase_trans_name | Xenbase transcript name
		ZFIN_ID_trans_name | ZFIN transcript name`,

	translationKind: `
		ChEMBL
		EC_NUMBER | Enzyme EC Number
		EMBL | European Nucleotide Archive
		ENA_FEATURE_PROTEIN | European Nucleotide Archive feature (translation source)
		Ens_Hs_translation | Ensembl Human Translation
		flybase_translation_id | FlyBase translation | FlyBase translation ID
		FlyBaseCGID_translation | FlyBase translation CGID
		FlyBaseName_translation | FlyBase translation name
		HPA | Human Protein Atlas
		IntAct
		KEGG_Enzyme | KEGG Pathway and Enzyme | KEGG
		MEROPS | MEROPS - the Peptidase Database
		MetaCyc
		OTTP | Havana translation
		PDB
		Plant_Reactome_Pathway | Plant Reactome Pathway ID
		Plant_Reactome_Reaction | Plant Reactome Reaction ID
		PomBase_TRANSLATION | PomBase Translation ID
		protein_id | INSDC protein ID
		Reactome
		RefSeq_peptide | RefSeq peptide
		RefSeq_peptide_predicted | RefSeq peptide predicted
		Rhea
		STRING
		TAIR_TRANSLATION | TAIR Translation identifier
		UniParc
		UniPathway
		Uniprot/SPTREMBL | UniProtKB/TrEMBL | UniProt/TrEMBL
		Uniprot/SWISSPROT | UniProtKB/Swiss-Prot | UniProt/Swiss-Prot
		Uniprot_isoform | UniProtKB isoform
		Vega_translation | Vega translation
		wormpep_id | Wormpep ID`,
}

// knownDatabases has each database under all its spellings, in lower case.
var knownDatabases = func() map[string]externalDatabase {
	known := map[string]externalDatabase{}

	for kind, lines := range databasesByKind {
		for line := range strings.Lines(strings.TrimSpace(lines)) {
			spellings := strings.Split(strings.TrimSpace(line), " | ")
			database := externalDatabase{name: spellings[0], title: spellings[min(1, len(spellings)-1)], kind: kind}

			for _, spelling := range spellings {
				known[strings.ToLower(spelling)] = database
			}
		}
	}
	return known
}()

// findDatabase returns the database that a table names. An unknown one keeps its name, which must tell its kind.
func findDatabase(written string) (database externalDatabase, known bool) {
	folded := strings.ToLower(cmp.Or(ensemblNames[written], written))

	database, known = knownDatabases[folded]
	if known {
		return database, true
	}

	database = externalDatabase{name: written, title: written, kind: translationKind}
	if strings.Contains(folded, "transcript") || strings.HasSuffix(folded, "_trans_name") {
		database.kind = transcriptKind
	}
	return database, false
}

// displayName returns the title of a database of the API.
func displayName(name string) string {
	if name == transcriptNames {
		return "Transcript name"
	}

	database := knownDatabases[strings.ToLower(name)]
	if database.name != name {
		return name
	}
	return database.title
}
