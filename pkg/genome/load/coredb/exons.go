package coredb

import (
	"cmp"
	"strconv"

	"mirrornet/pkg/genome/format/gff"
	"mirrornet/pkg/genome/load/generate"
	"mirrornet/pkg/genome/load/geneset"
)

const placeColumns = "seq_region_id seq_region_start seq_region_end seq_region_strand "

func (d *Database) exonTables() []content {
	return []content{
		{"exon", placeColumns + "phase end_phase is_constitutive stable_id version", d.fillExons},
		{"exon_transcript", "exon_id transcript_id rank", d.fillExonTranscripts},
		{"translation", "transcript_id start_exon_id seq_start end_exon_id seq_end stable_id version", d.fillTranslations},
	}
}

// exonRow is an exon that the transcripts of a gene share if they agree in its place, ID and phases.
type exonRow struct {
	gff.Exon
	phase, endPhase int8
	firstUser       *gff.Transcript
	rank            int // in firstUser
	users           int
	previous        int // the earlier row with the same place, from 1, or 0
}

// geneExons collects the distinct exons of one gene.
type geneExons struct {
	rows   []exonRow
	latest map[uint64]int // the last row with a start and end, from 1
}

// use returns the number of an exon within the gene, from 1.
func (g *geneExons) use(exon exonRow) int {
	place := uint64(exon.Start)<<32 | uint64(exon.End)
	exon.previous = g.latest[place]

	for n := exon.previous; n != 0; n = g.rows[n-1].previous {
		row := &g.rows[n-1]
		if row.Exon == exon.Exon && row.phase == exon.phase && row.endPhase == exon.endPhase {
			row.users++
			return n
		}
	}

	exon.users = 1
	g.rows = append(g.rows, exon)
	g.latest[place] = len(g.rows)
	return len(g.rows)
}

func (d *Database) fillExons(rows *generate.Rows) error {
	exons := geneExons{latest: map[uint64]int{}}
	written := 0

	for _, g := range d.genes {
		exons.rows = exons.rows[:0]
		clear(exons.latest)

		for _, t := range g.Transcripts {
			before := 0
			for i, exon := range t.Exons {
				row := exonRow{Exon: exon, firstUser: t, rank: i + 1}
				row.phase, row.endPhase = phases(t.CDS, before+1, before+exon.Len())

				d.exonIDs = append(d.exonIDs, int32(written+exons.use(row)))
				before += exon.Len()
			}
		}

		for _, exon := range exons.rows {
			if exon.ID.Name == "" {
				// Exons have no aliases, so their IDs stay those that the short ID gives.
				stem := cmp.Or(exon.firstUser.Short, exon.firstUser.ID)
				exon.ID.Name = stem.Name + "-E" + strconv.Itoa(exon.rank)
			}

			start, end := g.on.Wrap(exon.Segment)
			written = rows.Add(number(g.on.ID), number(start), number(end), number(exon.Strand),
				number(exon.phase), number(exon.endPhase), generate.Bool(exon.users == len(g.Transcripts)),
				text(exon.ID.Name), generate.IntOrNull(exon.ID.Version))
		}
	}
	return nil
}

// phases returns how many bases of a codon precede each end of an exon, or -1 for a non-coding end. The exon has the
// bases from first to last of its transcript.
func phases(cds *gff.CDS, first, last int) (phase, endPhase int8) {
	phase, endPhase = -1, -1
	if cds == nil || last < cds.Start || first > cds.End {
		return phase, endPhase
	}

	missing := geneset.MissingBases(cds)
	if first >= cds.Start || missing != 0 {
		phase = int8((missing + max(first-cds.Start, 0)) % 3)
	}
	if last <= cds.End {
		endPhase = int8((missing + last - cds.Start + 1) % 3)
	}
	return phase, endPhase
}

func (d *Database) fillExonTranscripts(rows *generate.Rows) error {
	for _, t := range d.transcripts {
		for i := range t.Exons {
			rows.Add(number(d.exonIDs[int(t.firstExon)+i]), number(t.id), number(i+1))
		}
	}
	return nil
}

func (d *Database) fillTranslations(rows *generate.Rows) error {
	for _, t := range d.transcripts {
		if t.CDS == nil {
			continue
		}

		startExon, start := d.exonAt(t, t.CDS.Start)
		endExon, end := d.exonAt(t, t.CDS.End)
		rows.Add(number(t.id), number(startExon), number(start), number(endExon), number(end),
			text(t.CDS.ID.Name), generate.IntOrNull(t.CDS.ID.Version))
	}
	return nil
}

// exonAt converts a position in a spliced transcript to an exon and a position in it.
func (d *Database) exonAt(t transcript, position int) (exonID int32, within int) {
	i := 0
	for position > t.Exons[i].Len() {
		position -= t.Exons[i].Len()
		i++
	}
	return d.exonIDs[int(t.firstExon)+i], position
}
