package output

import (
	"context"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/vep/result"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

// Transcript consequences make up most of a response, so they are encoded without an intermediate struct.

// labels caches the encoded fields that depend only on a transcript and the options. Consecutive variants usually have
// the same transcripts.
type labels struct {
	of               *effect.Prepared
	identity, extras []byte
	escapeIDs        bool            // the transcript or protein ID needs escaping in JSON
	last             *result.TermSet // terms of the previous variant
}

// appendTranscripts appends the field transcript_consequences, unless it is empty.
func (w *Writer) appendTranscripts(ctx context.Context, b []byte, v *variant.Variant,
	all []*result.Consequence) (_ []byte,
	err error) {
	n := 0
	var previous *annotation.Transcript
	for i, c := range all {
		if c.Transcript == nil {
			continue
		}
		if err := result.Interrupted(ctx, i); err != nil {
			return nil, err
		}

		if n == 0 {
			b = append(b, `,"transcript_consequences":[`...)
		}
		if c.Transcript != previous { // the alleles of a transcript share its labels
			previous = c.Transcript
			n++
		}
		if n > len(w.labels) {
			w.labels = append(w.labels, labels{})
		}

		l := &w.labels[n-1]
		if l.of != c.Transcript.Prepared {
			w.encodeLabels(c.Transcript, l)
		}
		if l.last == nil || l.last.Terms != c.Terms {
			l.last = w.Annotator.TermSet(c.Terms)
		}
		if b, err = w.appendTranscript(ctx, b, v, c, l); err != nil {
			return nil, err
		}
		b = append(b, '}', ',')
	}
	if n > 0 {
		b[len(b)-1] = ']'
	}
	return b, nil
}

// appendTranscript appends one transcript consequence without its closing brace.
func (w *Writer) appendTranscript(ctx context.Context, b []byte, v *variant.Variant, c *result.Consequence,
	l *labels) (_ []byte,
	err error) {
	t, on := c.Transcript, &c.OnTranscript
	b = append(b, l.last.JSON...)

	bare := !w.Options.AnyPlugin && !c.Picked && !w.Options.Minimal && !w.Options.Shift && !w.Options.ShiftGenomic &&
		!w.Options.RefAllele && !v.Structural
	if text := c.Allele.Text; bare && len(text) == 1 && variant.IsACGT(text) {
		b = append(b, '"', text[0], '"')
	} else if b, err = w.appendAllele(ctx, b, v, c); err != nil {
		return nil, err
	}

	f := result.Fields(append(b, l.identity...))
	if c.Terms.Has(effect.UpstreamGene) || c.Terms.Has(effect.DownstreamGene) {
		f.Pointer(`,"distance":`, &on.Distance)
	}

	coding := on.CDS != effect.Range{}
	if coding || on.CDNA != (effect.Range{}) {
		f.Interval(`,"cdna_start":`, `,"cdna_end":`, on.CDNA)
		f.Interval(`,"cds_start":`, `,"cds_end":`, on.CDS)
		f.Interval(`,"protein_start":`, `,"protein_end":`, on.Protein)
		f.Text(`,"amino_acids":`, on.AminoAcids)
		f.Text(`,"codons":`, on.Codons)
	}

	if w.Options.Numbers {
		f.Text(`,"exon":`, numbers(on.Exons))
		f.Text(`,"intron":`, numbers(on.Introns))
	}
	if coding && t.Predictions != nil && variant.Substitution(on.AminoAcids) {
		if err := f.Predictions(ctx, t, on); err != nil {
			return nil, err
		}
	}

	if w.Options.HGVS && !c.Allele.IsStructural() {
		f = w.appendHGVS(f, c, l)
	}
	if w.Data.Collection != annotation.Ensembl || len(t.RNAEdits) > 0 {
		f = w.appendOwnBases(f, v, c)
	}
	if len(l.extras) > 0 {
		f = append(f, l.extras...)
	}
	if coding && w.Options.Domains {
		if list := domains(t, on.Protein); list != nil {
			f.Other(`,"domains":`, list)
		}
	}
	if w.Options.MiRNA && t.Biotype == "miRNA" {
		f.Texts(`,"mirna":`, structure(t, on.CDNA))
	}

	return f, nil
}

// appendAllele appends the value of variant_allele and the optional fields that follow it.
func (w *Writer) appendAllele(ctx context.Context, b []byte, v *variant.Variant, c *result.Consequence) (
	_ []byte, err error) {
	f := &w.common // a local would escape to the heap
	*f = result.Feature{}
	if f.Scores, err = w.Annotator.PluginFields(ctx, v, c); err != nil {
		return nil, err
	}
	w.Annotator.Common(v, c, f)
	result.Overlap(c.Allele, c.Transcript.Range, f)
	return f.AppendAllele(b), nil
}

// appendHGVS appends the HGVS names. It formats the transcript name in place, unless the data need escaping.
func (w *Writer) appendHGVS(f result.Fields, c *result.Consequence, l *labels) result.Fields {
	const key = `,"hgvsc":"`
	before, from := len(f), len(f)+len(key)
	f, protein, offset := c.Transcript.AppendNames(append(f, key...), &c.Moved, &c.OnTranscript, w.Genome)
	switch {
	case len(f) == from:
		return f[:before]
	case l.escapeIDs || w.Genome.OddBases || protein == from:
		names := string(f[from:])
		f = f[:before]
		f.Text(`,"hgvsc":`, names[:protein-from])
		f.Text(`,"hgvsp":`, names[protein-from:])
	case protein < len(f):
		w.proteinName = append(w.proteinName[:0], f[protein:]...)
		f = append(append(f[:protein], `","hgvsp":"`...), w.proteinName...)
		fallthrough
	default:
		f = append(f, '"')
	}
	f.Int(`,"hgvs_offset":`, offset)
	return f
}

// needsEscaping reports whether id changes when it is encoded as a JSON string.
func needsEscaping(id string) bool {
	var buffer [64]byte
	return len(ensembl.AppendText(buffer[:0], id)) != len(id)+2
}

// encodeLabels overwrites l with the labels of t.
func (w *Writer) encodeLabels(t *annotation.Transcript, l *labels) {
	d := w.describeTranscript(t)
	f := result.Fields(ensembl.AppendText(append(l.identity[:0], `,"transcript_id":`...), d.ID))
	f.Text(`,"gene_id":`, t.GeneID)
	f.Int(`,"strand":`, t.Strand)
	f.Text(`,"biotype":`, t.Biotype)
	f.Text(`,"gene_symbol":`, t.Symbol)
	f.Text(`,"gene_symbol_source":`, t.SymbolSource)
	f.Scalar(`,"hgnc_id":`, result.Scalar(t.HGNC))
	l.escapeIDs = needsEscaping(t.ID) || needsEscaping(t.ProteinID)
	l.of = t.Prepared
	l.identity = f
	l.extras = d.AppendExtras(l.extras[:0])
}

// appendOwnBases appends given_ref, used_ref and refseq_offset.
func (w *Writer) appendOwnBases(f result.Fields, v *variant.Variant, c *result.Consequence) result.Fields {
	given, used := w.Annotator.References(v, c)
	f.Text(`,"given_ref":`, given)
	f.Text(`,"used_ref":`, used)
	if !c.Allele.IsStructural() {
		f.Int(`,"refseq_offset":`, w.Annotator.RefSeqOffset(c))
	}
	return f
}
