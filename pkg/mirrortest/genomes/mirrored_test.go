package genomes

import (
	"fmt"
	"strings"
	"testing"

	"mirrornet/pkg/effect"
)

// With a GTF and a FASTA file, VEP 115 reads the wrong bases for the UTRs of a transcript on the reverse strand. Its
// FASTA reader counts an exon's offset from the wrong end of the transcript, so it reads the exon's mirror image. The
// origin reads the true UTRs, which TestHumanChr22 compares with GENCODE's.

// mirroredUTRs matches a row only if the engine gives the origin's row from the true UTRs and VEP's row from the
// mirrored ones.
func mirroredUTRs(t *testing.T, s server) difference {
	return difference{"VEP reads the UTRs of the reverse strand at mirrored positions", func(c comparison) bool {
		if c.transcript == "" {
			return false
		}
		f := get[feature](t, s, "/lookup/id/"+c.transcript+"?expand=1")
		if f.Strand > 0 || f.Translation == nil {
			return false
		}

		straight, mirrored := reverseTranscripts(t, s, f)
		variant, bases := variantOf(t, s, c.rowKey)
		return predict(t, straight, variant, bases) == c.got && predict(t, mirrored, variant, bases) == c.want
	}}
}

// reverseTranscripts returns a coding transcript of the reverse strand with its true UTRs and with mirrored ones.
func reverseTranscripts(t *testing.T, s server, f feature) (straight, mirrored effect.Transcript) {
	unspliced := get[sequence](t, s, "/sequence/id/"+f.ID).Seq
	masked := get[sequence](t, s, "/sequence/id/"+f.ID+"?type=cdna&mask_feature=1").Seq
	from, to := strings.IndexAny(masked, "ACGT"), strings.LastIndexAny(masked, "ACGT")+1

	straight = effect.Transcript{ID: f.ID, ProteinID: f.Translation.ID, Biotype: f.Biotype, Strand: -1,
		Spliced: strings.ToUpper(masked), CodingStart: from + 1, CodingEnd: to}

	misread := ""
	for _, exon := range f.Exon {
		straight.Exons = append(straight.Exons, effect.Range{Start: exon.Start, End: exon.End})
		misread += unspliced[exon.Start-f.Start : exon.End-f.Start+1]
	}

	mirrored = straight
	mirrored.Spliced = misread[:from] + masked[from:to] + misread[to:]
	return straight, mirrored
}

// variantOf returns a row's allele as the origin reads it, and the bases around it.
func variantOf(t *testing.T, s server, key rowKey) (effect.Variant, effect.Bases) {
	p := post[[]prediction](t, s, vep+"/region", "variants", []string{key.variant})[0]
	ref, _, _ := strings.Cut(p.Alleles, "/")
	variant := effect.Variant{Range: effect.Range{Start: p.Start, End: p.End},
		Ref: strings.Trim(ref, "-"), Alt: strings.Trim(key.allele, "-")}

	const flank = 1000
	around := fmt.Sprintf("/sequence/region/%s/%s:%d-%d", species, p.Sequence, p.Start-flank, p.End+flank)
	return variant, effect.Stretch{Start: p.Start - flank, Seq: get[sequence](t, s, around).Seq}
}

func predict(t *testing.T, transcript effect.Transcript, v effect.Variant, bases effect.Bases) row {
	prepared, err := effect.Prepare(&transcript)
	if err != nil {
		t.Fatal(err)
	}

	names := prepared.Name(&v, bases)
	c := consequence{HGVSc: names.HGVSTranscript, HGVSp: names.HGVSProtein}
	for term := range prepared.Predict(&v).Terms.All() {
		c.Terms = append(c.Terms, term.String())
	}
	return c.row()
}
