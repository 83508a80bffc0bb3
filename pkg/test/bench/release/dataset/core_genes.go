package dataset

import (
	"fmt"
	"slices"

	"mirrornet/pkg/test/bench/internal/dumps"
	"mirrornet/pkg/test/bench/internal/genemodel"
)

// featureColumns are the columns that genes, transcripts and exons share.
const featureColumns = "seq_region_id seq_region_start seq_region_end seq_region_strand " +
	"stable_id version created_date modified_date "

// locus is a gene while its rows are written.
type locus struct {
	*genemodel.Gene
	id, chromosome int
	exons          map[genemodel.ExonKey]int

	description, created string
	isoforms             []isoform
}

// isoform holds the keys of a transcript and its translation. The latter is 0 without a protein.
type isoform struct{ transcript, translation, residues int }

func (db *core) addGene(c *chromosome, g *genemodel.Gene) {
	id := db.Rows("gene") + 1
	g.ID, g.Symbol = db.species.stableID('G', id), fmt.Sprint("GEN", scatter(id, 400_009))

	l := &locus{Gene: g, id: id, chromosome: c.number, exons: map[genemodel.ExonKey]int{},
		description: db.text(4), created: db.date()}

	description := fmt.Sprint(l.description, ", invented protein of the family ", id%997)
	accession := fmt.Sprint("HGNC:", id)
	symbol := db.link("Gene", id, db.addXref("HGNC", accession, g.Symbol, l.description))
	db.Add("external_synonym", "xref_id synonym", symbol, fmt.Sprint("OLD", id))

	db.Add("gene", featureColumns+"biotype analysis_id display_xref_id source description canonical_transcript_id",
		c.number, g.From+1, g.To, g.Strand, g.ID, 1, l.created, db.date(),
		g.Biotype, geneAnalysis, symbol, "ensembl", description+" [Source:HGNC Symbol;Acc:"+accession+"]",
		db.Rows("transcript")+1)

	const attribColumns = "gene_id attrib_type_id value"
	db.Add("gene_attrib", attribColumns, id, gcAttrib, float64(3000+db.random.IntN(3500))/100)
	db.Add("gene_attrib", attribColumns, id, nameAttrib, g.Symbol)
	db.Add("gene_attrib", attribColumns, id, remarkAttrib, db.text(2))

	for i := range g.Transcripts {
		db.addTranscript(l, i)
	}
	l.exons = nil
	db.genes = append(db.genes, l)
}

func (db *core) addTranscript(l *locus, index int) {
	t := &l.Transcripts[index]
	id := db.Rows("transcript") + 1
	t.ID = db.species.stableID('T', id)

	name := fmt.Sprint(l.Symbol, "-", 201+index)
	display := db.link("Transcript", id, db.addXref("HGNC_trans_name", name, name, l.description))

	exons := db.addExons(l, t, id)
	own := isoform{transcript: id}
	if t.Codes() {
		own = db.addTranslation(l, t, id, exons)
	}
	l.isoforms = append(l.isoforms, own)

	s := t.Span()
	db.Add("transcript", featureColumns+"gene_id analysis_id display_xref_id biotype canonical_translation_id",
		l.chromosome, s.From+1, s.To, l.Strand, t.ID, 1, l.created, db.date(),
		l.id, geneAnalysis, display, t.Biotype, dumps.Optional(own.translation))

	addAttrib := func(kind int, value string) {
		db.Add("transcript_attrib", "transcript_id attrib_type_id value", id, kind, value)
	}
	addAttrib(supportAttrib, fmt.Sprint("tsl", 1+index%5))
	addAttrib(nameAttrib, name)
	addAttrib(remarkAttrib, db.text(2))
	if t.Biotype == l.Biotype {
		addAttrib(basicAttrib, "GENCODE basic")
	}
	if index > 0 {
		return
	}

	addAttrib(canonicalAttrib, "1")
	if t.Codes() {
		refseq := fmt.Sprintf("NM_%06d", id)
		addAttrib(maneAttrib, refseq+".1")
		db.link("Transcript", id, db.addXref("RefSeq_mRNA", refseq, refseq+".1", l.description))
	}
}

// addExons adds the exons that the gene lacks so far, and returns the IDs of all exons of the transcript.
func (db *core) addExons(l *locus, t *genemodel.Transcript, transcript int) (ids []int) {
	for i, e := range t.Parts(l.Strand) {
		key := e.Key()
		if l.exons[key] == 0 {
			stableID := db.species.stableID('E', db.Rows("exon")+1)
			l.exons[key] = db.Add("exon", featureColumns+"phase end_phase",
				l.chromosome, e.From+1, e.To, l.Strand, stableID, 1, l.created, db.date(), key.Phase, key.EndPhase)
		}

		ids = append(ids, l.exons[key])
		db.Add("exon_transcript", "exon_id transcript_id rank", ids[i], transcript, i+1)
	}
	return ids
}

func (db *core) addTranslation(l *locus, t *genemodel.Transcript, transcript int, exons []int) isoform {
	first, last := t.CodingEnds(l.Strand)
	t.ProteinID = db.species.stableID('P', db.Rows("translation")+1)
	id := db.Add("translation", "transcript_id start_exon_id seq_start end_exon_id seq_end "+
		"stable_id version created_date modified_date",
		transcript, exons[first.Exon], first.Offset, exons[last.Exon], last.Offset, t.ProteinID, 1, l.created, db.date())

	const attribColumns = "translation_id attrib_type_id value"
	residues, residuesAttrib := (last.CDNA-first.CDNA)/3, len(attribCodes)
	for kind := firstProteinAttrib; kind < residuesAttrib; kind++ {
		db.Add("translation_attrib", attribColumns, id, kind, float64(db.random.IntN(90_000))/10)
	}
	db.Add("translation_attrib", attribColumns, id, residuesAttrib, residues)

	return isoform{transcript, id, residues}
}

// addDomains gives a protein about 15 features. The proteins of a gene share most of them.
func (db *core) addDomains() {
	families := len(db.genes)/2 + 1
	for i := 0; i < families; i += 2 {
		accession := fmt.Sprintf("IPR%06d", i)
		db.addXref("Interpro", accession, fmt.Sprint("Domain", i), db.text(4))
		db.Add("interpro", "interpro_ac id", accession, fmt.Sprintf("PF%05d", i))
	}

	for l := range db.shuffledGenes {
		hits := make([]int, 1+db.about(18))
		for i := range hits {
			hits[i] = db.random.IntN(families)
		}

		for _, own := range l.proteins() {
			shift := db.skewed(90)
			for i, family := range hits {
				if i == 0 || db.random.IntN(5) > 0 {
					db.addDomain(own, i, family, shift)
				}
			}
		}
	}
}

func (db *core) addDomain(own isoform, rank, family, shift int) {
	start, length := 1+(shift+family%300)%own.residues, family%170
	analysis := firstDomainAnalysis + rank%(len(analysisNames)-firstDomainAnalysis+1)

	db.Add("protein_feature",
		"translation_id seq_start seq_end hit_start hit_end hit_name analysis_id score evalue hit_description",
		own.translation, start, min(start+length, own.residues), 1+rank, 1+rank+length, fmt.Sprintf("PF%05d", family),
		analysis, float64(family%3000+shift)/10, fmt.Sprint("1e-", family%90), db.words[family%len(db.words)])
}

// proteins returns the isoforms that have a translation.
func (l *locus) proteins() []isoform {
	return slices.DeleteFunc(slices.Clone(l.isoforms), func(own isoform) bool { return own.translation == 0 })
}
