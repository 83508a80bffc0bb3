package feature

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb/sqltext"
)

// Domain is a protein feature, such as a domain, a signal peptide or a low-complexity region.
type Domain struct {
	Start, End       int64 // residues
	HitStart, HitEnd int64 // positions on the hit
	Hit              string
	HitDescription   string
	InterPro         string // accession, or ""
	InterProText     string
	Logic            string  // logic_name of the analysis
	Database         *string // the database that the analysis searched
	Cigar            string
	AlignType        *string
	Protein          int64 // the translation's database id
}

// Domains returns a translation's protein features, sorted by hit name and position.
func (r *Reader) Domains(ctx context.Context, tl *Translation) ([]*Domain, error) {
	if !r.DB.HasTable("protein_feature") {
		return nil, nil
	}

	alignment := "p.cigar_line, p.align_type"
	if !r.DB.HasColumn("protein_feature", "align_type") { // before release 93
		alignment = "NULL, NULL"
	}

	var out []*Domain
	err := r.DB.Each(ctx, `SELECT p.seq_start, p.seq_end, p.hit_start, p.hit_end, p.hit_name,
		COALESCE(p.hit_description, ''), `+alignment+`,
		COALESCE(x.description, ''), COALESCE(i.interpro_ac, ''), COALESCE(a.logic_name, ''), a.db
		FROM {protein_feature} p LEFT JOIN {interpro} i ON i.id = p.hit_name
		LEFT JOIN {xref} x ON x.dbprimary_acc = i.interpro_ac
		LEFT JOIN {analysis} a ON a.analysis_id = p.analysis_id
		WHERE p.translation_id = ? ORDER BY p.protein_feature_id`, []any{tl.ID},
		func(scan func(...any) error) error {
			d := &Domain{Protein: tl.ID}
			var cigar *string
			err := scan(&d.Start, &d.End, &d.HitStart, &d.HitEnd, &d.Hit, &d.HitDescription, &cigar, &d.AlignType,
				&d.InterProText, &d.InterPro, &d.Logic, &d.Database)
			d.Cigar = sqltext.OrEmpty(cigar)
			out = append(out, d)
			return err
		})

	slices.SortStableFunc(out, func(a, b *Domain) int {
		return cmp.Or(strings.Compare(a.Hit, b.Hit), cmp.Compare(a.Start, b.Start), cmp.Compare(a.End, b.End),
			cmp.Compare(a.HitStart, b.HitStart), cmp.Compare(a.HitEnd, b.HitEnd))
	})
	return out, err
}

// CodingExon is the coding part of an exon.
type CodingExon struct {
	*Exon
	Bases       int64 // number of coding bases
	First, Last int64 // residues, or 0 if the exon encodes no residue
}

// CodingExons returns a translation's coding exons in order. If the translation starts outside its first exon, it
// returns nil.
func (t *Transcript) CodingExons(tl *Translation) []CodingExon {
	if tl == nil {
		return nil
	}

	var out []CodingExon
	cds := t.locate(tl)
	for i, x := range t.Exons {
		from, to, coding := cds.Part(i, x.At.Length())
		if !coding {
			continue
		}

		c := CodingExon{Exon: x, Bases: max(to-from+1, 0)}
		if at, ok := x.At.Sub(from, to); ok {
			// If edits split the exon, only its first block counts, as on the Perl server.
			if list := t.residues(tl, at.Start, at.End); len(list) > 0 {
				c.First, c.Last = list[0].Start, list[0].End
			}
		}
		out = append(out, c)
	}
	return out
}

// CodonPosition returns the codon position (0 to 2) of a base of the spliced transcript, or -1 for a non-coding
// transcript.
func (t *Transcript) CodonPosition(base int64) int {
	start, _, ok := t.coding(t.Translation)
	if !ok || base < 1 || len(t.Exons) == 0 {
		return -1
	}
	n := (base - start + max(int64(t.Exons[0].Phase), 0)) % 3
	return int((n + 3) % 3)
}
