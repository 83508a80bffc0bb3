package vep

import (
	"encoding/json"
	"strconv"

	"mirrornet/pkg/ensembl"
	"mirrornet/pkg/ensembl/internal/jsonlist"
)

// encoded is a result in JSON.
type encoded []byte

func (w encoded) AppendJSON(b []byte) []byte { return append(b, w...) }

// Results are encoded by hand, because encoding/json would take longer than the predictions. TestAppendJSON compares
// the two encoders.

// fields is a buffer whose methods append non-empty JSON fields. Each name includes its comma, quotes and colon.
type fields []byte

func (f *fields) text(name, value string) {
	if value != "" {
		*f = ensembl.AppendText(append(*f, name...), value)
	}
}

func (f *fields) int(name string, value int) {
	if value != 0 {
		*f = strconv.AppendInt(append(*f, name...), int64(value), 10)
	}
}

func (f *fields) pointer(name string, value *int) {
	if value != nil {
		*f = strconv.AppendInt(append(*f, name...), int64(*value), 10)
	}
}

func (f *fields) number(name string, value *ensembl.Number) {
	if value != nil {
		*f = ensembl.AppendNumber(append(*f, name...), float64(*value))
	}
}

func (f *fields) texts(name string, values []string) {
	if len(values) > 0 {
		*f = jsonlist.AppendTexts(append(*f, name...), values)
	}
}

func (f *fields) scalar(name string, value scalar) {
	if value != "" {
		*f = value.append(append(*f, name...))
	}
}

// other appends a rarely used field with encoding/json.
func (f *fields) other(name string, value any) {
	text, err := json.Marshal(value)
	if err != nil {
		text = []byte("null") // unreachable for the types in result
	}
	*f = append(append(*f, name...), text...)
}

func appendList[T any](b []byte, name string, list []T, value func(T, []byte) []byte) []byte {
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
func (a *result) AppendJSON(b []byte) []byte { return a.appendTail(a.appendHead(b)) }

// appendHead appends the fields before transcript_consequences.
func (a *result) appendHead(b []byte) []byte {
	f := fields(ensembl.AppendText(append(b, `{"input":`...), a.Input))
	f.text(`,"id":`, a.ID)
	f.text(`,"seq_region_name":`, a.Sequence)
	f.int(`,"start":`, a.Start)
	f.int(`,"end":`, a.End)
	f.int(`,"strand":`, a.Strand)
	f.text(`,"allele_string":`, a.Alleles)
	f.text(`,"assembly_name":`, a.Assembly)
	f.text(`,"most_severe_consequence":`, a.Severe)
	f.text(`,"variant_class":`, a.Class)
	if a.VCF != nil {
		f.other(`,"vcf_string":`, a.VCF)
	}
	f.text(`,"ambiguity":`, a.Ambiguity)
	f.int(`,"minimised":`, a.Minimised)
	if len(a.Known) > 0 {
		f.other(`,"colocated_variants":`, a.Known)
	}
	return f
}

// appendTail appends the fields after transcript_consequences.
func (a *result) appendTail(f []byte) []byte {
	f = appendList(f, `,"regulatory_feature_consequences":`, a.Regulatory, (*regulatoryResult).append)
	f = appendList(f, `,"motif_feature_consequences":`, a.Motifs, (*motifResult).append)
	f = appendList(f, `,"intergenic_consequences":`, a.Intergenic, func(o featureResult, b []byte) []byte {
		return append(o.append(b), '}')
	})

	rest := fields(f)
	if len(a.Custom) > 0 {
		rest.other(`,"custom_annotations":`, a.Custom)
	}
	rest.texts(`,"warnings":`, a.Warnings)
	rest.texts(`,"warning_codes":`, a.WarningCodes)
	return append(rest, '}')
}

// append appends the object without its closing brace.
func (o *featureResult) append(b []byte) []byte {
	return o.appendAllele(appendTerms(b, o.Terms, o.Impact))
}

// appendTerms opens a consequence object. It stops before the value of variant_allele.
func appendTerms(b []byte, terms []string, impact string) []byte {
	f := fields(jsonlist.AppendTexts(append(b, `{"consequence_terms":`...), terms))
	f.text(`,"impact":`, impact)
	return append(f, `,"variant_allele":`...)
}

// appendAllele continues the object that appendTerms opened.
func (o *featureResult) appendAllele(b []byte) []byte {
	f := fields(ensembl.AppendText(b, o.Allele))
	f.pointer(`,"allele_num":`, o.Number)
	f.int(`,"pick":`, o.Pick)
	f.text(`,"location":`, o.Location)
	f.int(`,"bp_overlap":`, o.Overlap)
	f.number(`,"percentage_overlap":`, o.Percentage)
	if o.VRS != nil {
		f.other(`,"ga4gh_vrs":`, o.VRS)
	}
	return append(f, o.scores...)
}

func (r *regulatoryResult) append(b []byte) []byte {
	f := fields(r.featureResult.append(b))
	f.text(`,"regulatory_feature_id":`, r.ID)
	f.text(`,"biotype":`, r.Biotype)
	return append(f, '}')
}

func (m *motifResult) append(b []byte) []byte {
	f := fields(m.featureResult.append(b))
	f.text(`,"motif_feature_id":`, m.ID)
	f.text(`,"motif_name":`, m.Matrix)
	if m.Factors != nil {
		f = jsonlist.AppendTexts(append(f, `,"transcription_factors":`...), m.Factors)
	}
	f.int(`,"strand":`, m.Strand)
	f.int(`,"motif_pos":`, m.Position)
	f.text(`,"high_inf_pos":`, m.Informative)
	f.number(`,"motif_score_change":`, m.Change)
	return append(f, '}')
}

// append appends s as a number if possible, and otherwise as a string.
func (s scalar) append(b []byte) []byte {
	if s == "" || s[0] >= '@' { // no number begins with a letter
		return ensembl.AppendText(b, string(s))
	}
	text, err := s.MarshalJSON()
	if err != nil {
		return append(b, "null"...)
	}
	return append(b, text...)
}
