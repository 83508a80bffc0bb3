package coredb

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/format/gff"
	"mirrornet/pkg/genome/load/generate"
	"mirrornet/pkg/genome/load/geneset"
)

// unknownSource stands for an empty source column.
const unknownSource = "annotation"

func (d *Database) geneTables() []content {
	const shared = placeColumns + "stable_id version biotype source analysis_id display_xref_id "
	return []content{
		{"gene", shared + "description canonical_transcript_id", d.fillGenes},
		{"transcript", shared + "gene_id canonical_translation_id", d.fillTranscripts},
		{"transcript_attrib", "transcript_id attrib_type_id value", d.fillTranscriptAttributes},
		{"translation_attrib", "translation_id attrib_type_id value", d.fillEdits},
		{"stable_id_alias", "alias object_type stable_id", d.fillAliases},
	}
}

func (d *Database) analysisOf(g *gff.Gene) int {
	return d.analyses.id(cmp.Or(g.LogicName, g.Source, unknownSource))
}

func (d *Database) fillGenes(rows *generate.Rows) error {
	for _, g := range d.genes {
		start, end := g.on.Wrap(g.Segment)
		rows.Add(number(g.on.ID), number(start), number(end), number(g.Strand),
			text(g.ID.Name), generate.IntOrNull(g.ID.Version), text(g.Biotype), text(cmp.Or(g.Source, unknownSource)),
			number(d.analysisOf(g.Gene)), generate.IntOrNull(g.display),
			generate.TextOrNull(g.description()), number(int(g.firstTranscript)+geneset.Canonical(g.Gene)))
	}
	return nil
}

func (d *Database) fillTranscripts(rows *generate.Rows) error {
	for _, t := range d.transcripts {
		start, end := t.gene.on.Wrap(t.Segment)
		rows.Add(number(t.gene.on.ID), number(start), number(end), number(t.Strand),
			text(t.ID.Name), generate.IntOrNull(t.ID.Version), text(t.Biotype), text(cmp.Or(t.Source, unknownSource)),
			number(d.analysisOf(t.gene.Gene)), generate.IntOrNull(t.display),
			number(t.gene.id), generate.IntOrNull(t.translation))
	}
	return nil
}

// attribute is a row of transcript_attrib.
type attribute struct {
	code, value string
}

func (d *Database) fillTranscriptAttributes(rows *generate.Rows) error {
	var attributes []attribute
	for _, t := range d.transcripts {
		attributes = appendAttributes(attributes[:0], t)
		if pair := d.pairs[t.id]; pair != nil {
			attributes = append(slices.DeleteFunc(attributes, attribute.isOfPair), pair...)
		}

		for _, a := range attributes {
			rows.Add(number(t.id), number(d.attributes.id(a.code)), text(a.value))
		}
	}
	return nil
}

func appendAttributes(to []attribute, t transcript) []attribute {
	if t.canonical {
		to = append(to, attribute{"is_canonical", "1"})
	}
	if t.SupportLevel != "" {
		to = append(to, attribute{"TSL", "tsl" + t.SupportLevel})
	}
	if isTransSpliced(t.Exons) {
		to = append(to, attribute{"trans_spliced", "1"})
	}

	for _, tag := range t.Tags {
		a := attributeOfTag(tag, t.Transcript)

		// Only the grades of APPRIS can be many, and the tags are distinct.
		if a.code == "appris" || (a.code != "" && !slices.Contains(to, a)) {
			to = append(to, a)
		}
	}

	if t.LacksCDS {
		to = append(to, attribute{"_missing_cds", "1"})
	}
	if t.NumberingDiffers {
		to = append(to, attribute{"_refseq_numbering", "1"})
	}
	return appendRNAEdits(to, t.Transcript)
}

// appendRNAEdits appends a transcript's indels, and the place of the CDS in the edited sequence.
func appendRNAEdits(to []attribute, t *gff.Transcript) []attribute {
	for _, indel := range t.Indels {
		value := fmt.Sprintf("%d %d %s", indel.Start, indel.Start+indel.Deleted-1, strings.Repeat("N", indel.Inserted))
		to = append(to, attribute{"_rna_edit", value})
	}

	if len(t.Indels) > 0 && t.CDS != nil {
		to = append(to, attribute{"_transl_start", strconv.Itoa(t.InRecord(t.CDS.Start))},
			attribute{"_transl_end", strconv.Itoa(t.InRecord(t.CDS.End))})
	}
	return to
}

// attributeOfTag returns the zero value for a tag that the API does not show.
func attributeOfTag(tag string, t *gff.Transcript) attribute {
	switch tag {
	case "basic", "gencode_basic":
		return attribute{"gencode_basic", "GENCODE basic"}
	case "gencode_primary", "GENCODE_Primary":
		return attribute{"gencode_primary", "1"}
	case "MANE_Select", "MANE_Plus_Clinical":
		return attribute{tag, manePartner(t)}
	case "cds_start_NF", "cds_end_NF", "mRNA_start_NF", "mRNA_end_NF", "ens_canon_extended", "trans_spliced":
		return attribute{tag, "1"}
	}

	grade, isAppris := strings.CutPrefix(tag, "appris_")
	if isAppris {
		return attribute{"appris", strings.ReplaceAll(grade, "_", "")}
	}
	return attribute{}
}

// manePartner returns the matching transcript of the other gene set, or "" unless the annotation names exactly one.
func manePartner(t *gff.Transcript) string {
	var partners []string
	for _, x := range t.Xrefs {
		isTranscript := strings.HasPrefix(x.Accession, "NM_") || strings.HasPrefix(x.Accession, "NR_") ||
			strings.HasPrefix(x.Accession, "ENST")
		if isTranscript && geneset.Unversioned(x.Accession) != t.ID.Name {
			partners = append(partners, x.Accession)
		}
	}

	if len(partners) != 1 {
		return ""
	}
	return partners[0]
}

// isTransSpliced reports whether exons lie on both strands, or out of order.
func isTransSpliced(exons []gff.Exon) bool {
	for i, next := range exons[1:] {
		step := (int(next.Start) - int(exons[i].Start)) * int(next.Strand)
		if next.Strand != exons[i].Strand || step < 0 {
			return true
		}
	}
	return false
}

func (d *Database) fillEdits(rows *generate.Rows) error {
	for _, t := range d.transcripts {
		for _, edit := range d.Set.Edits[t.Transcript] {
			code := "amino_acid_sub"
			switch {
			case edit.Residue == 'U':
				code = "_selenocysteine"
			case edit.Residue == 'M' && edit.Position == 1:
				code = "initial_met"
			}

			value := fmt.Sprintf("%d %d %c", edit.Position, edit.Position, edit.Residue)
			rows.Add(number(t.translation), number(d.attributes.id(code)), text(value))
		}
	}
	return nil
}
