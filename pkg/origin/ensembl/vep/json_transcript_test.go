package vep

import (
	"bytes"
	"context"
	"encoding/json"
	"reflect"
	"testing"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/origin/ensembl/vep/output"
	"mirrornet/pkg/origin/ensembl/vep/result"
	"mirrornet/pkg/origin/ensembl/vep/source"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

// The encoded fields are those that result.Transcript declares, and they keep characters that JSON must escape.
func TestTranscriptFieldsMatchSchema(t *testing.T) {
	for _, c := range []struct{ id, protein, base string }{
		{"T1", "P1", "A"}, {`T"1`, "P1", "A"}, {"T1", `P\1`, "A"}, {"T1", "P1", `"`},
	} {
		p, err := effect.Prepare(&effect.Transcript{ID: c.id, ProteinID: c.protein, Biotype: "protein_coding", Strand: 1,
			Exons: []effect.Range{{Start: 1, End: 18}}, Spliced: "ATGGCTAAGGCTGCTTAA", CodingStart: 1, CodingEnd: 18})
		if err != nil {
			t.Fatal(err)
		}
		transcript := &annotation.Transcript{Prepared: p, Canonical: true, Symbol: `a"b`}
		q := defaultRequest(source.SpeciesData{})
		q.output = output.Options{HGVS: true, Numbers: true, Canonical: true}
		q.data.Source = oneTranscript{&madeUp{}, transcript, "ATGGCTA" + c.base + "GGCTGCTTAA"}

		v := &variant.Variant{On: &assembly.Sequence{Name: "1"}, Range: variant.RangeOf(8, 8), Strand: 1, Alleles: "A/G"}
		v.Untrimmed()

		b, err := newWorker(&q).writer.AppendResult(t.Context(), nil, v)
		if err != nil {
			t.Fatal(err)
		}
		var got result.Result
		d := json.NewDecoder(bytes.NewReader(b))
		d.DisallowUnknownFields()
		want := []*result.Transcript{{
			Terms: []string{"missense_variant"}, Impact: "MODERATE", Allele: "G",

			ID: c.id, Strand: 1, Biotype: "protein_coding", Symbol: `a"b`, Canonical: 1, Exon: "1/1",
			CDNAStart: 8, CDNAEnd: 8, CDSStart: 8, CDSEnd: 8, ProteinStart: 3, ProteinEnd: 3,
			AminoAcids: "K/R", Codons: "aAg/aGg",
			HGVSTranscript: c.id + ":c.8" + c.base + ">G", HGVSProtein: c.protein + ":p.Lys3Arg",
		}}
		if err := d.Decode(&got); err != nil || !reflect.DeepEqual(got.Transcripts, want) {
			t.Errorf("%+v: got %s (%v), want %+v", c, b, err, want[0])
		}
	}
}

// oneTranscript is a genome with one transcript.
type oneTranscript struct {
	*madeUp
	transcript *annotation.Transcript
	bases      string
}

func (s oneTranscript) Bases(context.Context, string, int, int) (string, error) { return s.bases, nil }

func (s oneTranscript) Transcripts(context.Context, string, int, int) ([]*annotation.Transcript, error) {
	return []*annotation.Transcript{s.transcript}, nil
}
