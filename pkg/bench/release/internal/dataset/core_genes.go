package dataset

import (
	"fmt"

	"mirrornet/pkg/bench/internal/dumps"
	"mirrornet/pkg/bench/internal/genemodel"
)

// featureColumns are the columns that genes, transcripts and exons share.
const featureColumns = "seq_region_id seq_region_start seq_region_end seq_region_strand " +
	"stable_id version created_date modified_date "

// locus is a gene while its rows are written.
type locus struct {
	*genemodel.Gene
	id, chromosome int
	exons          map[genemodel.ExonKey]int
}

func (db *core) addGene(c *chromosome, g *genemodel.Gene) {
	id := db.Rows("gene") + 1
	g.ID, g.Symbol = db.species.stableID('G', id), fmt.Sprint("GEN", scatter(id, 400_009))

	description := fmt.Sprint("invented protein of the family ", id%997)
	accession := fmt.Sprint("HGNC:", id)
	symbol := db.link("Gene", id, db.addXref(hgncDB, accession, g.Symbol, description))
	db.link("Gene", id, db.addXref(entrezDB, fmt.Sprint(100_000+id), g.Symbol, description))
	db.Add("external_synonym", "xref_id synonym", symbol, fmt.Sprint("OLD", id))

	db.Add("gene", featureColumns+"biotype analysis_id display_xref_id source description canonical_transcript_id",
		c.number, g.From+1, g.To, g.Strand, g.ID, 1, date, date,
		g.Biotype, geneAnalysis, symbol, "ensembl", description+" [Source:HGNC Symbol;Acc:"+accession+"]",
		db.Rows("transcript")+1)
	db.Add("gene_attrib", "gene_id attrib_type_id value", id, gcAttrib, 37.5)
	db.addEvent("gene", g.ID)

	l := locus{g, id, c.number, map[genemodel.ExonKey]int{}}
	for i := range g.Transcripts {
		db.addTranscript(l, i)
	}
}

func (db *core) addTranscript(l locus, index int) {
	t := &l.Transcripts[index]
	id := db.Rows("transcript") + 1
	t.ID = db.species.stableID('T', id)

	name := fmt.Sprint(l.Symbol, "-", 201+index)
	display := db.link("Transcript", id, db.addXref(transcriptNameDB, name, name, ""))

	exons := db.addExons(l, t, id)
	translation := 0
	if t.Codes() {
		translation = db.addTranslation(l, t, id, exons)
	}

	s := t.Span()
	db.Add("transcript", featureColumns+"gene_id analysis_id display_xref_id biotype canonical_translation_id",
		l.chromosome, s.From+1, s.To, l.Strand, t.ID, 1, date, date,
		l.id, geneAnalysis, display, t.Biotype, dumps.Optional(translation))

	addAttrib := func(kind int, value string) {
		db.Add("transcript_attrib", "transcript_id attrib_type_id value", id, kind, value)
	}
	addAttrib(supportAttrib, fmt.Sprint("tsl", 1+index%5))
	if t.Biotype == l.Biotype {
		addAttrib(basicAttrib, "GENCODE basic")
	}
	if index > 0 {
		return
	}

	addAttrib(canonicalAttrib, "1")
	db.addEvent("transcript", t.ID)
	if t.Codes() {
		refseq := fmt.Sprintf("NM_%06d", id)
		addAttrib(maneAttrib, refseq+".1")
		db.link("Transcript", id, db.addXref(refseqDB, refseq, refseq+".1", ""))
	}
}

// addExons adds the exons that the gene lacks so far, and returns the IDs of all exons of the transcript.
func (db *core) addExons(l locus, t *genemodel.Transcript, transcript int) (ids []int) {
	for i, e := range t.Parts(l.Strand) {
		key := e.Key()
		if l.exons[key] == 0 {
			stableID := db.species.stableID('E', db.Rows("exon")+1)
			l.exons[key] = db.Add("exon", featureColumns+"phase end_phase",
				l.chromosome, e.From+1, e.To, l.Strand, stableID, 1, date, date, key.Phase, key.EndPhase)
		}

		ids = append(ids, l.exons[key])
		db.Add("exon_transcript", "exon_id transcript_id rank", ids[i], transcript, i+1)
	}
	return ids
}

func (db *core) addTranslation(l locus, t *genemodel.Transcript, transcript int, exons []int) (id int) {
	first, last := t.CodingEnds(l.Strand)
	t.ProteinID = db.species.stableID('P', db.Rows("translation")+1)
	id = db.Add("translation", "transcript_id start_exon_id seq_start end_exon_id seq_end "+
		"stable_id version created_date modified_date",
		transcript, exons[first.Exon], first.Offset, exons[last.Exon], last.Offset, t.ProteinID, 1, date, date)

	swissProt, uniParc := fmt.Sprintf("Q%06d", id), fmt.Sprintf("UPI%010X", scatter(id, 1<<30))
	db.link("Translation", id, db.addXref(swissProtDB, swissProt, swissProt+".1", ""))
	db.link("Translation", id, db.addXref(uniParcDB, uniParc, uniParc, ""))

	const termsAndDomains = 4
	domainLength := (last.CDNA - first.CDNA) / 3 / termsAndDomains
	for i := range termsAndDomains {
		term := (7*l.id + i) % db.terms
		db.link("Transcript", transcript, 1+term)
		db.Add("ontology_xref", "object_xref_id linkage_type", db.Rows("object_xref"), "IEA")

		db.Add("protein_feature", "translation_id seq_start seq_end hit_start hit_end hit_name analysis_id score",
			id, i*domainLength+1, (i+1)*domainLength, 1, domainLength, fmt.Sprintf("PF%05d", term), pfamAnalysis, 40)
	}
	return id
}

func (db *core) addXref(source int, accession, label, description string) int {
	return db.Add("xref", "external_db_id dbprimary_acc display_label version description info_type",
		source, accession, label, "0", dumps.Optional(description), "DIRECT")
}

// link attaches a cross-reference to an object, and returns xref.
func (db *core) link(kind string, object, xref int) int {
	db.Add("object_xref", "ensembl_object_type ensembl_id xref_id analysis_id", kind, object, xref, xrefAnalysis)
	return xref
}

// addEvent records that the previous release had an ID too.
func (db *core) addEvent(kind, id string) {
	db.Add("stable_id_event", "old_stable_id old_version new_stable_id new_version mapping_session_id type score",
		id, 1, id, 1, 1, kind, 1)
}
