package dataset

import (
	"fmt"
	"strings"

	"mirrornet/pkg/test/bench/internal/dumps"
	"mirrornet/pkg/test/bench/internal/genemodel"
)

// source describes the cross-references of an external database.
type source struct {
	name, object, prefix string

	coding, other float64 // the shares of the coding and the other genes that have records
	further       float64 // the mean number of a gene's records after its first
	spread        float64 // the share of a gene's further transcripts or proteins that have each record
	terms         int     // the number of records that all genes share, or 0 if each has its own
	described     bool
}

// sources are estimates, from the ratios in Ensembl's test database. They give a human genome about 3.6 million records
// and 14.4 million links.
var sources = []source{
	{"EntrezGene", "Gene", "", 1, .27, 0, 0, 0, true},
	{"WikiGene", "Gene", "", 1, .27, 0, 0, 0, true},
	{"GeneCards", "Gene", "", 1, .45, 0, 0, 0, true},
	{"ArrayExpress", "Gene", "AEXG0000", 1, 1, 0, 0, 0, false},
	{"Uniprot_gn", "Gene", "Q", 1, 0, 3, 0, 0, false},
	{"MIM_GENE", "Gene", "", .75, 0, 0, 0, 0, true},
	{"Reactome_gene", "Gene", "R-HSA-", .5, 0, 11, 0, 2700, true},
	{"Reactome_transcript", "Transcript", "R-HSA-", .5, 0, 11, .5, 2700, true},
	{"Reactome", "Translation", "R-HSA-", .5, 0, 11, .5, 2700, true},
	{"RefSeq_mRNA", "Transcript", "NM_", 1, 0, 2, 0, 0, true},
	{"RefSeq_mRNA_predicted", "Transcript", "XM_", 1, 0, 5, 0, 0, true},
	{"RefSeq_peptide", "Translation", "NP_", 1, 0, 7, 0, 0, true},
	{"CCDS", "Transcript", "CCDS", 1, 0, 1, .2, 0, false},
	{"UCSC", "Transcript", "uc", 1, 1, 3, 0, 0, false},
	{"RNAcentral", "Transcript", "URS000", 0, 1, 2, 0, 0, false},
	{"Uniprot/SWISSPROT", "Translation", "P", 1, 0, 0, .5, 0, true},
	{"Uniprot/SPTREMBL", "Translation", "A0A", 1, 0, 5, 0, 0, true},
	{"UniParc", "Translation", "UPI000", 1, 0, 15, 0, 0, false},
	{"EMBL", "Translation", "AK", 1, 0, 17, .17, 0, false},
	{"protein_id", "Translation", "AAH", 1, 0, 17, .12, 0, false},
	{"PDB", "Translation", "", .5, 0, 17, .2, 0, false},
	{"HPA", "Translation", "HPA", 1, 0, 0, 1, 0, false},
	{"GO", "Transcript", "GO:", 1, 0, 17, .45, 20_000, true},
	{"goslim_goa", "Transcript", "GO:", 1, 0, 10, .6, 140, true},
}

// addSources adds all cross-references but the names. As in a real dump, the rows of a source lie together.
func (db *core) addSources() {
	for _, s := range sources {
		s.terms = min(s.terms, len(db.genes))
		firstTerm := db.Rows("xref") + 1
		for i := range s.terms {
			accession := fmt.Sprintf("%s%07d", s.prefix, i+1)
			db.addXref(s.name, accession, accession, db.text(4))
		}

		for l := range db.shuffledGenes {
			share := s.other
			if l.Biotype == genemodel.Coding {
				share = s.coding
			}
			if db.random.Float64() < share {
				db.addRecords(s, l, firstTerm)
			}
		}
	}

	if db.species == human { // Ensembl lists the sources of all species
		for i := range 500 {
			db.source(fmt.Sprint("Unused", i))
		}
	}
}

// addRecords gives a gene its records of a source.
func (db *core) addRecords(s source, l *locus, firstTerm int) {
	isoforms := l.isoforms
	if s.other == 0 {
		isoforms = l.proteins()
	}

	seen := map[int]bool{}
	for range 1 + db.about(s.further) {
		xref := firstTerm + db.skewed(s.terms)
		if s.terms == 0 {
			xref = db.addOwnRecord(s, l)
		}
		if seen[xref] {
			continue
		}
		seen[xref] = true

		if s.object == "Gene" {
			db.link(s.object, l.id, xref)
			continue
		}

		certain := db.random.IntN(len(isoforms))
		for i, own := range isoforms {
			if i == certain || db.random.Float64() < s.spread {
				db.linkIsoform(s, own, xref)
			}
		}
	}
}

func (db *core) addOwnRecord(s source, l *locus) int {
	accession := fmt.Sprintf("%s%d", s.prefix, 1_000_000+scatter(db.Rows("xref"), 8_999_993))

	label, description := accession, ""
	if s.object == "Gene" {
		label = l.Symbol
	}
	if s.described {
		description = l.description
	}
	return db.addXref(s.name, accession, label, description)
}

var evidenceCodes = []string{"IEA", "IDA", "IBA", "TAS"}

// linkIsoform adds a link with its evidence or alignment.
func (db *core) linkIsoform(s source, own isoform, xref int) {
	object := own.transcript
	if s.object == "Translation" {
		object = own.translation
	}
	db.link(s.object, object, xref)

	switch link := db.Rows("object_xref"); {
	case s.name == "GO":
		db.Add("ontology_xref", "object_xref_id source_xref_id linkage_type",
			link, own.transcript, evidenceCodes[db.skewed(len(evidenceCodes))])

	case strings.HasPrefix(s.name, "RefSeq"), strings.HasPrefix(s.name, "Uniprot"):
		n := own.residues
		db.Add("identity_xref",
			"object_xref_id xref_identity ensembl_identity xref_start xref_end ensembl_start ensembl_end cigar_line score",
			link, 100-db.skewed(20), 100-db.skewed(20), 1, n, 1, n, fmt.Sprint(n, "M"), 5*n)
	}
}

// source returns the key of an external database, which it adds on first use.
func (db *core) source(name string) int {
	if db.sources[name] == 0 {
		db.sources[name] = db.Add("external_db", "db_name db_release status priority db_display_name type",
			name, "1", "KNOWNXREF", 100, name, "MISC")
	}
	return db.sources[name]
}

func (db *core) addXref(source, accession, label, description string) int {
	return db.Add("xref", "external_db_id dbprimary_acc display_label version description info_type",
		db.source(source), accession, label, "0", dumps.Optional(description), "DIRECT")
}

// link attaches a cross-reference to an object, and returns xref.
func (db *core) link(kind string, object, xref int) int {
	db.Add("object_xref", "ensembl_object_type ensembl_id xref_id analysis_id", kind, object, xref, xrefAnalysis)
	return xref
}
