package variation

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/schema/partialindex"
	"mirrornet/pkg/util/boolean"
)

// Effect is the effect of a variant on a transcript.
type Effect struct {
	VariantID   int64
	Somatic     bool
	Consequence string // the most severe of all alleles
	// Positions in the transcript, or 0 if not applicable.
	CDSStart, CDSEnd, CDNAStart, ProteinStart, ProteinEnd int64
	// Alleles are the reference allele, then the alternative ones.
	Alleles []Allele
}

// Allele is a variant's allele in the context of a transcript. Unknown fields are empty.
type Allele struct {
	Bases, Codon, Peptide string
	SIFT                  *float64
}

// Effects returns the effects of variants on a transcript. If somatic is true, somatic mutations are included
// and come first.
func (r *Reader) Effects(ctx context.Context, transcript string, somatic bool, terms Terms) ([]*Effect, error) {
	return r.effects(ctx, effectSearch{transcript: transcript, somatic: somatic, terms: terms})
}

// CodingEffects is like Effects, but returns only those with a position in the coding sequence. It does not read the
// variants in introns.
func (r *Reader) CodingEffects(ctx context.Context, transcript string, somatic bool, terms Terms) ([]*Effect, error) {
	found, err := r.effects(ctx, effectSearch{transcript: transcript, somatic: somatic, terms: terms, coding: true})
	return slices.DeleteFunc(found, func(e *Effect) bool { return e.CDSStart == 0 && e.CDSEnd == 0 }), err
}

// effectSearch selects effects on one transcript.
type effectSearch struct {
	transcript string
	somatic    bool
	terms      Terms
	coding     bool // effects outside the coding sequence may be left out
}

func (r *Reader) effects(ctx context.Context, s effectSearch) ([]*Effect, error) {
	if r.fromFile() && r.Transcripts != nil {
		return r.file().effects(ctx, r.Assembly, s)
	}

	if r.fromFile() {
		return nil, nil
	}
	if err := r.requireStoredEffects(); err != nil {
		return nil, err
	}

	most := boolean.Int(s.somatic)

	var hint, coding string
	if s.coding {
		var err error
		if hint, err = partialindex.Coding.Hint(ctx, r.DB, "transcript_variation"); err != nil {
			return nil, err
		}
		coding = " AND " + partialindex.Coding.Where
	}

	var out []*Effect
	err := r.DB.Each(ctx, `SELECT variation_feature_id, somatic, COALESCE(allele_string, ''),
		COALESCE(consequence_types, ''),
		COALESCE(cds_start, 0), COALESCE(cds_end, 0), COALESCE(cdna_start, 0), COALESCE(translation_start, 0),
		COALESCE(translation_end, 0), COALESCE(codon_allele_string, ''), COALESCE(pep_allele_string, ''), sift_score
		FROM {transcript_variation}`+hint+` WHERE feature_stable_id = ? AND somatic <= ? AND display = 1`+coding+`
		ORDER BY somatic DESC, variation_feature_id, transcript_variation_id DESC`, []any{s.transcript, most},
		func(scan func(...any) error) error {
			e := &Effect{}
			var bases, consequences, codons, peptides string
			var sift *string
			err := scan(&e.VariantID, &e.Somatic, &bases, &consequences, &e.CDSStart, &e.CDSEnd, &e.CDNAStart, &e.ProteinStart,
				&e.ProteinEnd, &codons, &peptides, &sift)
			if err != nil || !s.terms.has(consequences) {
				return err
			}
			reference, alternative := alleles(bases, codons, peptides)
			alternative.SIFT = number(sift)
			// A variant with several alternative alleles has a row for each.
			if n := len(out); n > 0 && out[n-1].VariantID == e.VariantID && out[n-1].Somatic == e.Somatic {
				e = out[n-1]
			} else {
				e.Alleles = append(e.Alleles, reference)
				out = append(out, e)
			}
			e.Alleles = append(e.Alleles, alternative)
			if c := MostSevere(consequences); worse(c, e.Consequence) {
				e.Consequence = c
			}
			return nil
		})
	return out, err
}

// requireStoredEffects refuses a request that needs the table transcript_variation, if the database lacks it. An empty
// result would claim that the variants have no effects.
func (r *Reader) requireStoredEffects() error {
	switch {
	case r.fromFile(): // such a database has the table, but without rows
		return genomedb.Refuse("The variants of species '%s' come from a VCF file, which has no stored consequences. "+
			"/vep predicts them", r.DB.Owner)
	case r.DB.HasTable("transcript_variation"):
		return nil
	}

	return genomedb.RefuseFor(r.DB.Advice().NoDumps(r.DB.Owner, "variation"),
		"The stored consequences (transcript_variation) of species '%s' are not loaded on this server, but /vep "+
			"predicts consequences. A load with --skip-transcript-variation leaves them out.", r.DB.Owner)
}

// alleles splits "reference/alternative" strings. A synonymous variant has one peptide, which both alleles
// share.
func alleles(bases, codons, peptides string) (reference, alternative Allele) {
	cut := func(s string) (a, b string) {
		a, b, _ = strings.Cut(s, "/")
		b, _, _ = strings.Cut(b, "/")
		return a, b
	}
	reference.Bases, alternative.Bases = cut(bases)
	reference.Codon, alternative.Codon = cut(codons)
	reference.Peptide, alternative.Peptide = cut(peptides)
	alternative.Bases = cmp.Or(alternative.Bases, reference.Bases)
	alternative.Peptide = cmp.Or(alternative.Peptide, reference.Peptide)
	return reference, alternative
}

// Codons formats the codons of all alleles, with the variant bases in upper case. position is the offset (0, 1
// or 2) of the first variant base in its codon, or negative if unknown.
func (e *Effect) Codons(position int) string {
	var all []string
	for _, a := range e.Alleles {
		if a.Codon == "" {
			continue
		}
		codon := strings.ToLower(a.Codon)
		if position >= 0 && position < len(codon) && a.Bases != "-" {
			end := min(position+len(a.Bases), len(codon))
			codon = codon[:position] + strings.ToUpper(codon[position:end]) + codon[end:]
		}
		all = append(all, codon)
	}
	return strings.Join(all, "/")
}

// Peptides writes the residues of all alleles.
func (e *Effect) Peptides() string {
	var all []string
	for _, a := range e.Alleles {
		if a.Peptide != "" {
			all = append(all, a.Peptide)
		}
	}
	return strings.Join(all, "/")
}

// Substitution returns the new residue of the first alternative allele. If that allele is not a single-residue
// substitution, ok is false.
func (e *Effect) Substitution() (residue byte, ok bool) {
	if len(e.Alleles) < 2 {
		return 0, false
	}
	was, is := e.Alleles[0].Peptide, e.Alleles[1].Peptide
	isSubstitution := len(was) == 1 && len(is) == 1 && was != is
	if !isSubstitution || was[0] < 'A' || was[0] > 'Z' || strings.IndexByte(residues, is[0]) < 0 {
		return 0, false
	}
	return is[0], e.ProteinStart > 0
}
