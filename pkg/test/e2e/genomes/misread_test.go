package genomes

import (
	"maps"
	"strconv"
	"strings"
	"testing"

	"mirrornet/pkg/genome/bio"
	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/genome/reader/annotation/database"
	"mirrornet/pkg/test/kit/vepfault"
)

// The recordings were made from a GTF and a FASTA file, and VEP misreads some transcripts from these files. A row is
// explained by a misreading only if the engine gives the origin's row from the true transcript, and VEP's row from the
// misread one.

// engine predicts rows from the transcripts of a server.
type engine struct {
	t      *testing.T
	source *database.Source
	rules  effect.Rules
}

func newEngine(t *testing.T, s server, rules effect.Rules) engine {
	loaded, _ := s.registry.Resolve(species)
	source, err := new(database.Cache).Source(t.Context(), s.registry, loaded, annotation.Ensembl)
	if err != nil {
		t.Fatal(err)
	}
	return engine{t, source, rules}
}

// transcript returns a row's transcript.
func (e engine) transcript(c comparison) annotation.Placed {
	found, err := e.source.Named(e.t.Context(), c.transcript)
	if err != nil || len(found) == 0 {
		e.t.Fatalf("transcript %s is missing: %v", c.transcript, err)
	}
	return found[0]
}

// bases returns an interval of the forward strand.
func (e engine) bases(sequence string, start, end int) string {
	bases, err := e.source.Bases(e.t.Context(), sequence, start, end)
	if err != nil {
		e.t.Fatal(err)
	}
	return bases
}

// misreading changes a transcript to what VEP reads.
type misreading func(e engine, sequence string, t *effect.Transcript)

// withoutTags drops the tags cds_start_NF and cds_end_NF.
func withoutTags(_ engine, _ string, t *effect.Transcript) {
	t.StartNotFound, t.EndNotFound = false, false
}

// withoutSelenocysteine reads selenocysteine as a stop.
func withoutSelenocysteine(_ engine, _ string, t *effect.Transcript) {
	if strings.Contains(t.Protein, "U") {
		t.Protein, t.ProteinEdits = "", nil
	}
}

// mirroredUTRs replaces the UTRs of a transcript on the reverse strand. VEP's FASTA reader counts an exon's offset from
// the wrong end of the transcript, so it reads the exon's mirror image. TestHumanChr22 checks the true UTRs.
func mirroredUTRs(e engine, sequence string, t *effect.Transcript) {
	if t.Strand > 0 || t.CodingStart == 0 {
		return
	}

	ends := t.Exons[0].End + t.Exons[len(t.Exons)-1].Start
	misread := ""
	for _, exon := range t.Exons {
		misread += string(bio.ReverseComplement([]byte(e.bases(sequence, ends-exon.End, ends-exon.Start))))
	}
	t.Spliced = misread[:t.CodingStart-1] + t.Spliced[t.CodingStart-1:t.CodingEnd] + misread[t.CodingEnd:]
}

// explains returns the condition that the misreadings, taken together, explain a row.
func (e engine) explains(misreadings ...misreading) func(comparison) bool {
	return func(c comparison) bool {
		if c.got == nil || c.want == nil || c.transcript == "" {
			return false
		}

		placed := e.transcript(c)
		misread := *placed.Transcript.Transcript
		for _, change := range misreadings {
			change(e, placed.Sequence, &misread)
		}

		asOrigin := comparison{c.rowKey, e.predict(c, placed.Transcript.Transcript), c.got, c.columns}
		asVEP := comparison{c.rowKey, e.predict(c, &misread), c.want, c.columns}

		matters := !comparison{c.rowKey, asOrigin.got, asVEP.got, c.columns}.differsOnlyIn("FLAGS")
		translated := matters && asVEP.differsOnlyInProtein() && vepfault.Explains(asVEP.want.coding(), asVEP.got.coding())
		corrected := e.correctsName(asVEP) || translated || (matters && differsInSplicing(asVEP))
		return asOrigin.differsOnlyIn("FLAGS") && (asVEP.differsOnlyIn() || corrected)
	}
}

// predict returns the origin's row with the columns that depend on the transcript's sequence and tags predicted anew.
func (e engine) predict(c comparison, transcript *effect.Transcript) row {
	prepared, err := effect.Prepare(transcript)
	if err != nil {
		e.t.Fatal(err)
	}

	const flank = 1000
	sequence, v := variantOf(c.variant)
	v.Rules = e.rules
	bases := effect.Stretch{Start: v.Start - flank, Seq: e.bases(sequence, v.Start-flank, v.End+flank)}
	predicted, names := prepared.Predict(&v), prepared.Name(&v, bases)

	r := maps.Clone(c.got)
	r["Consequence"] = strings.ReplaceAll(predicted.Terms.String(), ",", "&")
	r["IMPACT"] = predicted.Terms.Worst().Impact().String()
	r["Amino_acids"], r["Codons"] = predicted.AminoAcids, predicted.Codons
	r["HGVSc"], r["HGVSp"] = names.HGVSTranscript, names.HGVSProtein
	if !transcript.StartNotFound && !transcript.EndNotFound {
		r["FLAGS"] = ""
	}
	return r
}

// variantOf reads a VCF line with one alternative allele. As in VEP, only an indel is trimmed.
func variantOf(line string) (sequence string, v effect.Variant) {
	fields := strings.Fields(line)
	start, _ := strconv.Atoi(fields[1])

	v = effect.Variant{Start: start, End: start + len(fields[3]) - 1, Ref: fields[3], Alt: fields[4]}
	if len(v.Ref) != len(v.Alt) {
		v = v.Trim()
	}
	return fields[0], v
}
