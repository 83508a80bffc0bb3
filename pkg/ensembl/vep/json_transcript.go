package vep

import (
	"context"
	"strings"

	"mirrornet/pkg/effect"
	"mirrornet/pkg/ensembl"
	"mirrornet/pkg/genomedb/annotation"
	"mirrornet/pkg/genomedb/variation"
)

// Transcript consequences make up most of a response, so they are encoded without an intermediate struct.

// termSet holds the names, impact and encoding of a set of terms.
type termSet struct {
	terms  effect.Terms
	names  []string
	impact string
	json   []byte // see appendTerms
}

func (an *annotator) termSet(terms effect.Terms) *termSet {
	if s := an.termSets[terms]; s != nil {
		return s
	}
	s := &termSet{terms: terms, names: []string{}}
	for t := range terms.All() {
		s.names = append(s.names, t.String())
	}
	if terms != 0 {
		s.impact = terms.Worst().Impact().String()
	}
	s.json = appendTerms(nil, s.names, s.impact)
	if an.termSets == nil {
		an.termSets = map[effect.Terms]*termSet{}
	}
	an.termSets[terms] = s
	return s
}

// labels caches the encoded fields that depend only on a transcript and the options. Consecutive variants usually have
// the same transcripts.
type labels struct {
	of               *effect.Prepared
	identity, extras []byte
	escapeIDs        bool     // the transcript or protein ID needs escaping in JSON
	last             *termSet // terms of the previous variant
}

// appendTranscripts appends the field transcript_consequences, unless it is empty.
func (w *jsonWriter) appendTranscripts(ctx context.Context, b []byte, v *variant, all []*consequence) (_ []byte,
	err error) {
	n := 0
	var previous *annotation.Transcript
	for i, c := range all {
		if c.transcript == nil {
			continue
		}
		if err := interrupted(ctx, i); err != nil {
			return nil, err
		}

		if n == 0 {
			b = append(b, `,"transcript_consequences":[`...)
		}
		if c.transcript != previous { // the alleles of a transcript share its labels
			previous = c.transcript
			n++
		}
		if n > len(w.labels) {
			w.labels = append(w.labels, labels{})
		}

		l := &w.labels[n-1]
		if l.of != c.transcript.Prepared {
			w.encodeLabels(c.transcript, l)
		}
		if l.last == nil || l.last.terms != c.terms {
			l.last = w.annotator.termSet(c.terms)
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
func (w *jsonWriter) appendTranscript(ctx context.Context, b []byte, v *variant, c *consequence, l *labels) (_ []byte,
	err error) {
	t, on := c.transcript, &c.onTranscript
	b = append(b, l.last.json...)

	bare := !w.anyPlugin() && !c.picked && !w.minimal && !w.shift && !w.shiftGenomic && !v.structural
	if text := c.allele.text; bare && len(text) == 1 && isACGT(text) {
		b = append(b, '"', text[0], '"')
	} else if b, err = w.appendAllele(ctx, b, v, c); err != nil {
		return nil, err
	}

	f := fields(append(b, l.identity...))
	if c.terms.Has(effect.UpstreamGene) || c.terms.Has(effect.DownstreamGene) {
		f.pointer(`,"distance":`, &on.Distance)
	}

	coding := on.CDS != effect.Range{}
	if coding || on.CDNA != (effect.Range{}) {
		f.interval(`,"cdna_start":`, `,"cdna_end":`, on.CDNA)
		f.interval(`,"cds_start":`, `,"cds_end":`, on.CDS)
		f.interval(`,"protein_start":`, `,"protein_end":`, on.Protein)
		f.text(`,"amino_acids":`, on.AminoAcids)
		f.text(`,"codons":`, on.Codons)
	}

	if w.numbers {
		f.text(`,"exon":`, numbers(on.Exons))
		f.text(`,"intron":`, numbers(on.Introns))
	}
	if coding && t.Predictions != nil && substitution(on.AminoAcids) {
		if err := f.predictions(ctx, t, on); err != nil {
			return nil, err
		}
	}

	if w.hgvs && !c.allele.isStructural() {
		f = w.appendHGVS(f, c, l)
	}
	if w.collection != annotation.Ensembl || len(t.RNAEdits) > 0 {
		f = w.appendOwnBases(f, v, c)
	}
	if len(l.extras) > 0 {
		f = append(f, l.extras...)
	}
	if coding && w.domains {
		if list := domains(t, on.Protein); list != nil {
			f.other(`,"domains":`, list)
		}
	}
	if w.mirna && t.Biotype == "miRNA" {
		f.texts(`,"mirna":`, structure(t, on.CDNA))
	}

	return f, nil
}

// appendAllele appends the value of variant_allele and the optional fields that follow it.
func (w *jsonWriter) appendAllele(ctx context.Context, b []byte, v *variant, c *consequence) (_ []byte, err error) {
	var f featureResult
	if f.scores, err = w.annotator.pluginFields(ctx, v, c); err != nil {
		return nil, err
	}
	w.annotator.common(v, c, &f)
	overlap(c.allele, c.transcript.Range, &f)
	return f.appendAllele(b), nil
}

// appendHGVS appends the HGVS names. It formats the transcript name in place, unless the data need escaping.
func (w *jsonWriter) appendHGVS(f fields, c *consequence, l *labels) fields {
	const key = `,"hgvsc":"`
	before, from := len(f), len(f)+len(key)
	f, protein, offset := c.transcript.AppendNames(append(f, key...), &c.moved, &c.onTranscript, w.annotator.genome)
	switch {
	case len(f) == from:
		return f[:before]
	case l.escapeIDs || w.annotator.genome.oddBases || protein == from:
		names := string(f[from:])
		f = f[:before]
		f.text(`,"hgvsc":`, names[:protein-from])
		f.text(`,"hgvsp":`, names[protein-from:])
	case protein < len(f):
		w.proteinName = append(w.proteinName[:0], f[protein:]...)
		f = append(append(f[:protein], `","hgvsp":"`...), w.proteinName...)
		fallthrough
	default:
		f = append(f, '"')
	}
	f.int(`,"hgvs_offset":`, offset)
	return f
}

// needsEscaping reports whether id changes when it is encoded as a JSON string.
func needsEscaping(id string) bool {
	var buffer [64]byte
	return len(ensembl.AppendText(buffer[:0], id)) != len(id)+2
}

// interval appends the two ends of r. If they are equal, it formats the number once.
func (f *fields) interval(startName, endName string, r effect.Range) {
	start, end := ends(r)
	from := len(*f) + len(startName)
	f.int(startName, start)
	if b := *f; start == end && start != 0 {
		*f = append(append(b, endName...), b[from:]...)
		return
	}
	f.int(endName, end)
}

// predictions appends the SIFT and PolyPhen predictions for a substituted residue.
func (f *fields) predictions(ctx context.Context, t *annotation.Transcript, on *effect.Consequence) error {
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
			f.text(p.word, strings.ReplaceAll(strings.ReplaceAll(word, " ", "_"), "_-_", "_"))
			f.number(p.score, (*ensembl.Number)(scores.Score(position, residue)))
		}
	}
	return nil
}

// encodeLabels overwrites l with the labels of t.
func (w *jsonWriter) encodeLabels(t *annotation.Transcript, l *labels) {
	d := w.describeTranscript(t)
	f := fields(ensembl.AppendText(append(l.identity[:0], `,"transcript_id":`...), d.ID))
	f.text(`,"gene_id":`, t.GeneID)
	f.int(`,"strand":`, t.Strand)
	f.text(`,"biotype":`, t.Biotype)
	f.text(`,"gene_symbol":`, t.Symbol)
	f.text(`,"gene_symbol_source":`, t.SymbolSource)
	f.scalar(`,"hgnc_id":`, scalar(t.HGNC))
	l.escapeIDs = needsEscaping(t.ID) || needsEscaping(t.ProteinID)
	l.of, l.identity, l.extras = t.Prepared, f, d.appendExtras(l.extras[:0])
}

// appendExtras appends the flags, cross-references and attributes.
func (t *transcriptResult) appendExtras(f fields) []byte {
	f.texts(`,"flags":`, t.Flags)
	f.text(`,"protein_id":`, t.ProteinID)
	f.text(`,"ccds":`, t.CCDS)
	f.texts(`,"refseq_transcript_ids":`, t.RefSeq)
	f.texts(`,"refseq_match":`, t.RefSeqMatch)
	f.text(`,"bam_edit":`, t.BAMEdit)
	f.text(`,"source":`, t.Source)
	f.texts(`,"swissprot":`, t.SwissProt)
	f.texts(`,"trembl":`, t.TrEMBL)
	f.texts(`,"uniparc":`, t.UniParc)
	f.texts(`,"uniprot_isoform":`, t.Isoform)
	f.int(`,"canonical":`, t.Canonical)
	f.texts(`,"mane":`, t.MANE)
	f.text(`,"mane_select":`, t.MANESelect)
	f.text(`,"mane_plus_clinical":`, t.MANEPlus)
	f.int(`,"tsl":`, t.TSL)
	f.scalar(`,"appris":`, t.APPRIS)
	return f
}
