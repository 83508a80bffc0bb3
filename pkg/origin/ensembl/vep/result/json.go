package result

import (
	"context"
	"encoding/json"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/genome/reader/variation"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/jsonlist"
)

// Results are encoded by hand, because encoding/json would take longer than the predictions. TestAppendJSON compares
// the two encoders.

// Fields is a buffer whose methods append non-empty JSON fields. Each name includes its comma, quotes and colon.
type Fields []byte

func (f *Fields) Text(name, value string) {
	if value != "" {
		*f = ensembl.AppendText(append(*f, name...), value)
	}
}

func (f *Fields) Int(name string, value int) {
	if value != 0 {
		*f = strconv.AppendInt(append(*f, name...), int64(value), 10)
	}
}

func (f *Fields) Pointer(name string, value *int) {
	if value != nil {
		*f = strconv.AppendInt(append(*f, name...), int64(*value), 10)
	}
}

func (f *Fields) number(name string, value *ensembl.Number) {
	if value != nil {
		*f = ensembl.AppendNumber(append(*f, name...), float64(*value))
	}
}

func (f *Fields) Texts(name string, values []string) {
	if len(values) > 0 {
		*f = jsonlist.AppendTexts(append(*f, name...), values)
	}
}

func (f *Fields) Scalar(name string, value Scalar) {
	if value != "" {
		*f = value.Append(append(*f, name...))
	}
}

// Other appends a rarely used field with encoding/json.
func (f *Fields) Other(name string, value any) {
	text, err := json.Marshal(value)
	if err != nil {
		text = []byte("null") // unreachable for the types in result
	}
	*f = append(append(*f, name...), text...)
}

func AppendList[T any](b []byte, name string, list []T, value func(T, []byte) []byte) []byte {
	if len(list) == 0 {
		return b
	}
	b = append(append(b, name...), '[')
	for i, v := range list {
		if i > 0 {
			b = append(b, ',')
		}
		b = value(v, b)
	}
	return append(b, ']')
}

// AppendJSON encodes a result without its transcript consequences, which appendTranscripts writes.
func (r *Result) AppendJSON(b []byte) []byte { return r.AppendTail(r.AppendHead(b)) }

// AppendHead appends the fields before transcript_consequences.
func (r *Result) AppendHead(b []byte) []byte {
	f := Fields(ensembl.AppendText(append(b, `{"input":`...), r.Input))
	f.Text(`,"id":`, r.ID)
	f.Text(`,"seq_region_name":`, r.Sequence)
	f.Int(`,"start":`, r.Start)
	f.Int(`,"end":`, r.End)
	f.Int(`,"strand":`, r.Strand)
	f.Text(`,"allele_string":`, r.Alleles)
	f.Text(`,"assembly_name":`, r.Assembly)
	f.Text(`,"most_severe_consequence":`, r.Severe)
	f.Text(`,"variant_class":`, r.Class)
	if r.VCF != nil {
		f.Other(`,"vcf_string":`, r.VCF)
	}
	f.Text(`,"ambiguity":`, r.Ambiguity)
	f.Int(`,"minimised":`, r.Minimised)

	for i := range r.Known {
		r.Known[i].SetFrequencies()
	}
	if len(r.Known) > 0 {
		f.Other(`,"colocated_variants":`, r.Known)
	} else if r.LacksKnown {
		f = append(f, `,"colocated_variants":null`...)
	}
	return f
}

// AppendTail appends the fields after transcript_consequences.
func (r *Result) AppendTail(f []byte) []byte {
	f = AppendList(f, `,"regulatory_feature_consequences":`, r.Regulatory, (*Regulatory).append)
	f = AppendList(f, `,"motif_feature_consequences":`, r.Motifs, (*Motif).append)
	f = AppendList(f, `,"intergenic_consequences":`, r.Intergenic, func(feature Feature, b []byte) []byte {
		return append(feature.append(b), '}')
	})

	rest := Fields(f)
	if len(r.Custom) > 0 {
		rest.Other(`,"custom_annotations":`, r.Custom)
	}
	rest.Texts(`,"warnings":`, r.Warnings)
	rest.Texts(`,"warning_codes":`, r.WarningCodes)
	return append(rest, '}')
}

// append appends the object without its closing brace.
func (feature *Feature) append(b []byte) []byte {
	return feature.AppendAllele(AppendTerms(b, feature.Terms, feature.Impact))
}

// AppendTerms opens a consequence object. It stops before the value of variant_allele.
func AppendTerms(b []byte, terms []string, impact string) []byte {
	f := Fields(jsonlist.AppendTexts(append(b, `{"consequence_terms":`...), terms))
	f.Text(`,"impact":`, impact)
	return append(f, `,"variant_allele":`...)
}

// AppendAllele continues the object that AppendTerms opened.
func (feature *Feature) AppendAllele(b []byte) []byte {
	f := Fields(ensembl.AppendText(b, feature.Allele))
	f.Pointer(`,"allele_num":`, feature.Number)
	f.Text(`,"ref_allele":`, feature.Ref)
	f.Int(`,"pick":`, feature.Pick)
	f.Text(`,"location":`, feature.Location)
	f.Int(`,"bp_overlap":`, feature.Overlap)
	f.number(`,"percentage_overlap":`, feature.Percentage)
	if feature.VRS != nil {
		f.Other(`,"ga4gh_vrs":`, feature.VRS)
	}
	return append(f, feature.Scores...)
}

func (r *Regulatory) append(b []byte) []byte {
	f := Fields(r.Feature.append(b))
	f.Text(`,"regulatory_feature_id":`, r.ID)
	f.Text(`,"biotype":`, r.Biotype)
	return append(f, '}')
}

func (m *Motif) append(b []byte) []byte {
	f := Fields(m.Feature.append(b))
	f.Text(`,"motif_feature_id":`, m.ID)
	f.Text(`,"motif_name":`, m.Matrix)
	if m.Factors != nil {
		f = jsonlist.AppendTexts(append(f, `,"transcription_factors":`...), m.Factors)
	}
	f.Int(`,"strand":`, m.Strand)
	f.Int(`,"motif_pos":`, m.Position)
	f.Text(`,"high_inf_pos":`, m.Informative)
	f.number(`,"motif_score_change":`, m.Change)
	return append(f, '}')
}

// Append appends s as a number if possible, and otherwise as a string.
func (s Scalar) Append(b []byte) []byte {
	if s == "" || s[0] >= '@' { // no number begins with a letter
		return ensembl.AppendText(b, string(s))
	}
	text, err := s.MarshalJSON()
	if err != nil {
		return append(b, "null"...)
	}
	return append(b, text...)
}

// ends returns an interval in ascending order. If the variant starts outside the sequence, start is 0. If it ends
// outside, end equals start.
func ends(r effect.Range) (start, end int) {
	switch {
	case r.Start > r.End && r.End > 0:
		return r.End, r.Start
	case r.End == 0:
		return r.Start, r.Start
	}
	return r.Start, r.End
}

// Interval appends the two ends of r. If they are equal, it formats the number once.
func (f *Fields) Interval(startName, endName string, r effect.Range) {
	start, end := ends(r)
	from := len(*f) + len(startName)
	f.Int(startName, start)
	if b := *f; start == end && start != 0 {
		*f = append(append(b, endName...), b[from:]...)
		return
	}
	f.Int(endName, end)
}

// Predictions appends the SIFT and PolyPhen predictions for a substituted residue.
func (f *Fields) Predictions(ctx context.Context, t *annotation.Transcript, on *effect.Consequence) error {
	for _, p := range [...]struct{ analysis, word, score string }{
		{variation.SIFT, `,"sift_prediction":`, `,"sift_score":`},
		{variation.PolyPhen, `,"polyphen_prediction":`, `,"polyphen_score":`},
	} {
		scores, err := t.Predictions(ctx, p.analysis)
		if err != nil {
			return err
		}
		position, residue := int64(on.Protein.Start), on.AminoAcids[2]
		if word := scores.Verdict(p.analysis, position, residue); word != "" {
			f.Text(p.word, strings.ReplaceAll(strings.ReplaceAll(word, " ", "_"), "_-_", "_"))
			f.number(p.score, (*ensembl.Number)(scores.Score(position, residue)))
		}
	}
	return nil
}

// AppendExtras appends the flags, cross-references and attributes.
func (t *Transcript) AppendExtras(f Fields) []byte {
	f.Texts(`,"flags":`, t.Flags)
	f.Text(`,"protein_id":`, t.ProteinID)
	f.Text(`,"ccds":`, t.CCDS)
	f.Texts(`,"refseq_transcript_ids":`, t.RefSeq)
	f.Texts(`,"refseq_match":`, t.RefSeqMatch)
	f.Text(`,"bam_edit":`, t.BAMEdit)
	f.Text(`,"source":`, t.Source)
	f.Texts(`,"swissprot":`, t.SwissProt)
	f.Texts(`,"trembl":`, t.TrEMBL)
	f.Texts(`,"uniparc":`, t.UniParc)
	f.Texts(`,"uniprot_isoform":`, t.Isoform)
	f.Int(`,"canonical":`, t.Canonical)
	f.Texts(`,"mane":`, t.MANE)
	f.Text(`,"mane_select":`, t.MANESelect)
	f.Text(`,"mane_plus_clinical":`, t.MANEPlus)
	f.Int(`,"tsl":`, t.TSL)
	f.Scalar(`,"appris":`, t.APPRIS)
	return f
}
