package vepcache

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/format/perlstorable"
	"mirrornet/pkg/genome/genomedb/sqltext"
	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/genome/reader/genestore"
	"mirrornet/pkg/genome/reader/variation"
)

// builder converts the cache's Perl objects to transcripts.
type builder struct {
	texts    texts
	matrices map[any]*matrix // by Perl object, because transcripts share matrices
	refseq   bool
}

// text returns an interned string. The placeholder "-" becomes "".
func (b *builder) text(v perlstorable.Value) string {
	if t := v.Text(); t != "-" {
		return b.texts.keep(t)
	}
	return ""
}

func place(v perlstorable.Value) effect.Range {
	return effect.Range{Start: v.Get("start").Int(), End: v.Get("end").Int()}
}

func (b *builder) transcript(v perlstorable.Value) (*annotation.Transcript, error) {
	id := b.text(v.Get("stable_id"))
	if id == "" {
		return nil, errors.New("a transcript without an identifier")
	}

	extra, gene := v.Get("_variation_effect_feature_cache"), v.Get("_gene")
	t := &annotation.Transcript{
		Gene: annotation.Gene{
			GeneID:       b.text(v.Get("_gene_stable_id")),
			GeneVersion:  v.Get("_gene_version").Int(),
			GeneRange:    place(gene),
			Symbol:       b.text(v.Get("_gene_symbol")),
			SymbolSource: b.text(v.Get("_gene_symbol_source")),
			HGNC:         b.text(v.Get("_gene_hgnc_id")),
			Phenotype:    v.Get("_gene_phenotype").True(),
		},
		Source:     b.text(v.Get("source")),
		Collection: b.text(v.Get("_source_cache")),
		Canonical:  v.Get("is_canonical").True(),
		BAMEdit:    b.text(v.Get("_bam_edit_status")),
		CCDS:       b.text(v.Get("_ccds")),
		RefSeq:     sqltext.Split(b.text(v.Get("_refseq"))),
		SwissProt:  sqltext.Split(b.text(v.Get("_swissprot"))),
		TrEMBL:     sqltext.Split(b.text(v.Get("_trembl"))),
		UniParc:    sqltext.Split(b.text(v.Get("_uniparc"))),
		Isoform:    sqltext.Split(b.text(v.Get("_uniprot_isoform"))),
	}

	if b.refseq && t.Collection != "Ensembl" {
		t.Uncurated = !annotation.Curated(id, v.Get("display_xref").Get("display_id").Text(),
			v.Get("slice").Get("seq_region_name").Text())
	}

	for _, a := range v.Get("attributes").Array {
		t.Attributes = append(t.Attributes, annotation.Attribute{Code: b.text(a.Get("code")),
			Value: b.texts.keep(a.Get("value").Text())})
	}
	for _, d := range extra.Get("protein_features").Array {
		t.Domains = append(t.Domains, annotation.Domain{Range: place(d),
			Program: b.text(d.Get("analysis").Get("_display_label")), ID: b.text(d.Get("hseqname"))})
	}

	b.predictions(t, extra.Get("protein_function_predictions"))
	p, err := b.prepare(id, v, extra, t.Attributes)
	t.Prepared = p
	return t, err
}

// maxSpliced limits the length of a transcript. Titin has 110,000 bases.
const maxSpliced = 10_000_000

// prepare builds the [effect.Prepared] transcript.
func (b *builder) prepare(id string, v, extra perlstorable.Value, attributes []annotation.Attribute) (*effect.Prepared,
	error) {
	t := &effect.Transcript{
		ID:          id,
		Version:     annotation.Version(id, v.Get("version").Int()),
		Biotype:     b.text(v.Get("biotype")),
		Strand:      v.Get("strand").Int(),
		GeneticCode: extra.Get("codon_table").Int(),
	}

	length := 0
	for _, e := range v.Get("_trans_exon_array").Array {
		r := place(e)
		t.Exons = append(t.Exons, r)
		length += r.End - r.Start + 1
	}

	for _, a := range attributes {
		genestore.ApplyAttribute(t, a)
		if a.Code == "_rna_edit" {
			var e effect.Edit
			if n, _ := fmt.Sscanf(a.Value, "%d %d %s", &e.Start, &e.End, &e.Seq); n < 2 {
				return nil, fmt.Errorf("transcript %s has the edit %q; an edit is a start, an end and bases", id, a.Value)
			}
			t.RNAEdits = append(t.RNAEdits, e)
			length += len(e.Seq) - (e.End - e.Start + 1)
		}
	}

	if length < 1 || length > maxSpliced {
		return nil, fmt.Errorf("transcript %s has %d bases in its exons", id, length)
	}

	slices.SortStableFunc(t.RNAEdits, func(a, b effect.Edit) int { return a.Start - b.Start })
	if protein := v.Get("translation"); protein.Defined() {
		t.ProteinID = b.text(protein.Get("stable_id"))
		t.ProteinVersion = annotation.Version(t.ProteinID, protein.Get("version").Int())
		t.Protein = b.texts.keep(extra.Get("peptide").Text())
		t.StartPhase = max(protein.Get("start_exon").Get("phase").Int(), 0)
		t.CodingStart, t.CodingEnd = v.Get("cdna_coding_start").Int(), v.Get("cdna_coding_end").Int()
		for _, e := range extra.Get("seq_edits").Array {
			t.ProteinEdits = append(t.ProteinEdits, effect.Edit{Range: place(e), Seq: b.texts.keep(e.Get("alt_seq").Text())})
		}
		var err error
		if t.Spliced, err = b.spliced(t, extra, length); err != nil {
			return nil, err
		}
	} else if len(t.RNAEdits) > 0 {
		t.Spliced = b.texts.keep(extra.Get("spliced_seq").Text())
	}

	return effect.Prepare(t)
}

// spliced assembles the cDNA. Older caches have no UTR sequences, so missing parts are filled with N.
func (b *builder) spliced(t *effect.Transcript, extra perlstorable.Value, length int) (string, error) {
	if whole := extra.Get("spliced_seq").Text(); whole != "" {
		return b.texts.keep(whole), nil
	}
	coding := extra.Get("translateable_seq").Text()
	coding = coding[min(t.StartPhase, len(coding)):] // drop the N padding of an incomplete first codon
	if n := t.CodingEnd - t.CodingStart + 1; n != len(coding) || t.CodingStart < 1 || t.CodingEnd > length {
		return "", fmt.Errorf("transcript %s has %d coding bases in its sequence, and %d from %d to %d of %d", t.ID,
			len(coding), n, t.CodingStart, t.CodingEnd, length)
	}
	part := func(name string, n int) string {
		if s := extra.Get(name).Get("primary_seq").Get("seq").Text(); len(s) == n {
			return s
		}
		return strings.Repeat("N", n)
	}
	return b.texts.keep(part("five_prime_utr", t.CodingStart-1) + coding + part("three_prime_utr", length-t.CodingEnd)),
		nil
}

// matrix holds the SIFT or PolyPhen scores of a protein. It is decompressed on first use.
type matrix struct {
	packed []byte
	once   sync.Once
	scores *variation.Predictions
	err    error
}

// size estimates the memory after decompression, which about triples the data.
func (m *matrix) size() int64 { return 4 * int64(len(m.packed)) }

// predictions sets t.Predictions if the cache has scores for the protein.
func (b *builder) predictions(t *annotation.Transcript, all perlstorable.Value) {
	known := map[string]*matrix{}
	for _, analysis := range []string{variation.SIFT, variation.PolyPhen} {
		v := all.Get(analysis)
		packed := v.Get("matrix").Text()
		if packed == "" {
			continue
		}
		m := b.matrices[v]
		if m == nil {
			m = &matrix{packed: []byte(packed)}
			b.matrices[v] = m
		}
		known[analysis] = m
	}
	if len(known) == 0 {
		return
	}
	t.Predictions = func(_ context.Context, analysis string) (*variation.Predictions, error) {
		m := known[analysis]
		if m == nil {
			return nil, nil
		}
		scores, err := m.unpack()
		if err != nil {
			return nil, fmt.Errorf("%s of %s: %w", analysis, t.ID, err)
		}
		return scores, nil
	}
}

func (m *matrix) unpack() (*variation.Predictions, error) {
	m.once.Do(func() {
		m.scores, m.err = variation.Unpack(m.packed)
		m.packed = nil
	})
	return m.scores, m.err
}
