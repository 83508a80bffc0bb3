package vep_test

import (
	"encoding/json"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"

	"mirrornet/pkg/genome/bio"
	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/test/kit/goldentest"
	"mirrornet/pkg/test/kit/vepfault"
)

// TestEngine compares pkg/genome/bio/effect with the transcript consequences in the recorded /vep responses. Human
// transcripts come from the VEP cache, and others from the databases.
func TestEngine(t *testing.T) {
	l := newLibrary(t)
	var compared, renamed, raised, respliced, translated, wrong int
	for _, r := range goldentest.Records(t) {
		if !strings.HasPrefix(r.Path, "/vep/") || r.Status != 200 || r.Text == nil {
			continue
		}
		var elements []element
		if json.Unmarshal([]byte(*r.Text), &elements) != nil {
			continue // XML
		}
		flags := options(r)
		for _, e := range elements {
			for _, want := range e.Transcripts {
				p, bases := l.find(r.Path, e, want.ID)
				if p == nil {
					t.Errorf("%s: transcript %s not found", r.ID, want.ID)
					continue
				}
				v := e.variant(want, flags)
				if flags["shift_3prime"] {
					v = v.Shift(p.Strand, bases)
				}
				compared++
				c := p.Predict(&v)
				if !flags["distance"] {
					c.Near(5000, 5000)
				}
				if flags["hgvs"] {
					c.Names = p.Name(&v, bases)
				}

				// The protein name describes the place at which the allele is judged. TestGolden checks those terms.
				judged := c
				p.Judge(&judged, &v, bases)
				if judged != c && want.HGVSP == "" {
					c.HGVSProtein = ""
				}

				if v.Kind == effect.Inversion { // VEP lets no inversion truncate a transcript
					c.Terms &^= effect.SetOf(effect.FeatureTruncation)
				}

				if terms := withRecordedSplicing(c.Terms, want); terms != c.Terms && replacesSeveralBases(v) {
					respliced++
					c.Terms = terms
				}

				got := record(c, flags["numbers"])
				if termsAreCorrected(c, want) {
					raised++
					got.Terms, got.HGVSP = want.Terms, want.protein()
				}
				if got.differsInNames(want) && nameIsCorrected(v, bases, c.Names) {
					renamed++
					got.HGVSC, got.HGVSP, got.HGVSOffset = want.HGVSC, want.protein(), want.HGVSOffset
				}
				if !got.same(want) && vepfault.Explains(want.coding(), got.coding()) {
					translated++
					got.Terms, got.HGVSP = want.Terms, want.protein()
				}
				if !got.same(want) {
					if wrong++; wrong <= 10 {
						t.Errorf("%s %s in %s:\n%+v, want\n%+v", r.ID, e.Input, p.ID, got, want)
					}
				}
			}
		}
	}
	t.Logf("%d of %d consequences match, %d of them apart from corrected names", compared-wrong, compared, renamed)
	if renamed > 100 {
		t.Errorf("%d consequences have corrected names, want at most 100", renamed)
	}
	if raised != 58 {
		t.Errorf("%d consequences have corrected terms, want 58", raised)
	}
	if translated != 651 {
		t.Errorf("%d consequences have terms or protein names that translation corrects, want 651", translated)
	}
	if respliced != 29 {
		t.Errorf("%d replacements have corrected splice terms, want 29", respliced)
	}
	if compared < 30_000 {
		t.Errorf("only %d consequences were compared", compared)
	}
}

// element is a variant in a response.
type element struct {
	Input       string
	Sequence    string `json:"seq_region_name"`
	Start, End  int
	Strand      int
	Alleles     string     `json:"allele_string"`
	Transcripts []recorded `json:"transcript_consequences"`
}

// recorded is a recorded transcript consequence.
type recorded struct {
	ID           string   `json:"transcript_id"`
	Allele       string   `json:"variant_allele"`
	Number       int      `json:"allele_num"`
	Terms        []string `json:"consequence_terms"`
	Distance     int
	CDNAStart    int `json:"cdna_start"`
	CDNAEnd      int `json:"cdna_end"`
	CDSStart     int `json:"cds_start"`
	CDSEnd       int `json:"cds_end"`
	ProteinStart int `json:"protein_start"`
	ProteinEnd   int `json:"protein_end"`
	Codons       string
	AminoAcids   string `json:"amino_acids"`
	Exon, Intron string
	HGVSC, HGVSP string
	HGVSOffset   int `json:"hgvs_offset"`
}

var kinds = map[string]effect.Kind{
	"deletion": effect.Deletion, "insertion": effect.Insertion, "duplication": effect.Duplication,
	"tandem_duplication": effect.TandemDuplication,
	"inversion":          effect.Inversion, "copy_number_variation": effect.CopyNumber,
}

// variant reconstructs the allele of a recorded consequence.
func (e element) variant(c recorded, flags map[string]bool) effect.Variant {
	v := effect.Variant{Start: e.Start, End: e.End, Kind: kinds[c.Allele]}
	if _, mate, ok := strings.Cut(e.Alleles, "["); ok {
		v.Kind, v.Break = effect.Breakpoint, v.Range
		if sequence, place, _ := strings.Cut(strings.TrimSuffix(mate, "["), ":"); strings.Contains(c.Allele, "[") {
			v.Break = effect.Range{}
			if at, _ := strconv.Atoi(place); sequence == e.Sequence {
				v.Break = effect.Range{Start: at, End: at}
			}
		}
	}
	if v.Kind != effect.Small {
		return v
	}
	alleles := strings.Split(e.Alleles, "/")
	alt := c.Allele
	if len(alleles) == 2 {
		alt = alleles[1] // the consequence's allele may be shifted
	} else if flags["minimal"] {
		alt = alleles[c.Number]
	}
	for _, a := range alleles[1:] {
		v.Mixed = v.Mixed || (a == "-") != (alleles[1] == "-") || a != "-" && alleles[0] != "-" && len(alleles) > 2
	}
	v.Ref, v.Alt = strings.Trim(alleles[0], "-"), strings.Trim(alt, "-")
	if e.Strand < 0 {
		v.Ref, v.Alt = string(bio.ReverseComplement([]byte(v.Ref))), string(bio.ReverseComplement([]byte(v.Alt)))
	}
	if flags["minimal"] {
		return v.Trim()
	}
	// The variation database does not classify these variants as pure deletions.
	v.Mixed = v.Mixed || flags["id"]
	return v
}

// record converts a consequence to the Perl server's fields.
func record(c effect.Consequence, numbers bool) (r recorded) {
	for term := range c.Terms.All() {
		r.Terms = append(r.Terms, term.String())
	}
	place := func(p effect.Range) (start, end int) {
		if p.Start > p.End && p.End > 0 {
			return p.End, p.Start // the flanking bases of an insertion
		}
		if p.End == 0 {
			return p.Start, p.Start // the variant ends outside the sequence
		}
		return p.Start, p.End
	}
	r.CDNAStart, r.CDNAEnd = place(c.CDNA)
	r.CDSStart, r.CDSEnd = place(c.CDS)
	r.ProteinStart, r.ProteinEnd = place(c.Protein)
	r.Distance, r.Codons, r.AminoAcids = c.Distance, c.Codons, c.AminoAcids
	r.HGVSC, r.HGVSP, r.HGVSOffset = c.HGVSTranscript, c.HGVSProtein, c.HGVSOffset
	if numbers {
		r.Exon, r.Intron = counted(c.Exons), counted(c.Introns)
	}
	return r
}

func counted(n effect.Numbers) string {
	switch {
	case n.Of == 0:
		return ""
	case n.First == n.Last:
		return strconv.Itoa(n.First) + "/" + strconv.Itoa(n.Of)
	}
	return strconv.Itoa(n.First) + "-" + strconv.Itoa(n.Last) + "/" + strconv.Itoa(n.Of)
}

// protein returns the p. name without VEP's escapes.
func (r recorded) protein() string { return strings.ReplaceAll(r.HGVSP, "%3D", "=") }

func (r recorded) coding() vepfault.Row {
	return vepfault.Row{Terms: r.Terms, Codons: r.Codons, AminoAcids: r.AminoAcids, HGVSp: r.HGVSP}
}

func (r recorded) differsInNames(want recorded) bool {
	return r.HGVSC != want.HGVSC || r.HGVSP != want.protein() || r.HGVSOffset != want.HGVSOffset
}

// termsAreCorrected reports whether the engine adds a term that VEP misses. TestGolden checks the conditions.
func termsAreCorrected(c effect.Consequence, want recorded) bool {
	adds := func(term effect.Term) bool { return c.Terms.Has(term) && !slices.Contains(want.Terms, term.String()) }
	if strings.HasSuffix(want.AminoAcids, "*/*") {
		return adds(effect.InframeDeletion)
	}

	doubtful := slices.Contains(want.Terms, "stop_retained_variant") || want.Codons == ""
	return doubtful && (adds(effect.StopGained) || adds(effect.Frameshift) || adds(effect.StartLost))
}

// replacesSeveralBases reports whether VEP's splice terms may name other bases than those that an allele changes.
func replacesSeveralBases(v effect.Variant) bool {
	return v.Kind == effect.Inversion || (len(v.Ref) > 1 && len(v.Alt) > 1)
}

// withRecordedSplicing replaces the terms of splicing by those of a record.
func withRecordedSplicing(terms effect.Terms, want recorded) effect.Terms {
	splicing := effect.SetOf(effect.SpliceAcceptor, effect.SpliceDonor, effect.SpliceDonor5thBase, effect.SpliceRegion,
		effect.SpliceDonorRegion, effect.SplicePolypyrimidineTract, effect.Intron)

	terms &^= splicing
	for term := range splicing.All() {
		if slices.Contains(want.Terms, term.String()) {
			terms |= effect.SetOf(term)
		}
	}
	return terms
}

// nameIsCorrected reports whether an allele is of a kind whose names differ on purpose. TestGolden checks how.
func nameIsCorrected(v effect.Variant, bases effect.Bases, names effect.Names) bool {
	respelled := v.Trim() != v || (names.HGVSOffset != 0 && v.Leftmost(bases) != v.Rightmost(bases))
	return respelled || strings.HasSuffix(names.HGVSTranscript, "=")
}

func (r recorded) same(want recorded) bool {
	want.HGVSP = want.protein()
	r.ID, r.Allele, r.Number = want.ID, want.Allele, want.Number
	return reflect.DeepEqual(r, want)
}
