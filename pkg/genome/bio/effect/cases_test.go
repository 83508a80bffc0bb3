package effect

import (
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/bio/hgvs"
)

// The files cases_*_test.go give each rule a case: a transcript of a few codons, and an allele in HGVS notation. The
// allele is used as it is written, neither trimmed nor shifted. Each case runs on both strands, through exported names.

// source says where the wanted value of a case comes from.
type source string

const (
	bySO     source = "the Sequence Ontology's definitions, applied to the edited sequence"
	byHGVS   source = "the HGVS recommendations"
	byVEP    source = "the rules of VEP 115"
	byOracle source = "the conventions of pkg/test/e2e/oracle and docs/ensembl-differences.md"
	byDoc    source = "the package's documentation, because no standard covers the input"
)

// Parts that can stand between two exons.
const (
	intron      = "gtaagtccccccccccccccccccccccag" // 30 bases
	shortIntron = "gtaagtccccccag"                 // 14 bases, the fewest that are spliced
	skippedBase = "c"                              // a ribosome skips it
	sharedBase  = "<"                              // the exon before ends with the base with which the next begins
	noGap       = ""
)

// drawing is a transcript on the forward strand of a small genome.
type drawing struct {
	before, after string
	parts         []string
	changes       []func(*Transcript)
}

// draw takes exons and introns in turn. The CDS is in upper case, and blanks do not count. The genome has a C before
// the transcript, and ends with it.
func draw(parts ...string) drawing { return drawing{before: "c", parts: parts} }

func (d drawing) between(before, after string) drawing {
	d.before, d.after = before, after
	return d
}

func (d drawing) with(change func(*Transcript)) drawing {
	d.changes = append(slices.Clip(d.changes), change)
	return d
}

// withoutStart marks the CDS as incomplete. Its first codon lacks some bases, or none.
func (d drawing) withoutStart(missing int) drawing {
	return d.with(func(t *Transcript) { t.StartNotFound, t.StartPhase = true, missing })
}

func (d drawing) biotype(name string) drawing {
	return d.with(func(t *Transcript) { t.Biotype = name })
}

func (d drawing) mitochondrial() drawing { return d.with(func(t *Transcript) { t.GeneticCode = 2 }) }

func (d drawing) matureMiRNA(start, end int) drawing {
	return d.biotype("miRNA").with(func(t *Transcript) { t.MatureMiRNA = []Range{{start, end}} })
}

func (d drawing) proteinEdit(start, end int, residues string) drawing {
	return d.with(func(t *Transcript) { t.ProteinEdits = append(t.ProteinEdits, Edit{Range{start, end}, residues}) })
}

func (d drawing) selenocysteine(at int) drawing { return d.proteinEdit(at, at, "U") }

func (d drawing) protein(residues string) drawing {
	return d.with(func(t *Transcript) { t.Protein = residues })
}

// rnaEdit replaces an interval of the cDNA. Give several edits from 3' to 5'. Alleles keep the drawing's positions.
func (d drawing) rnaEdit(start, end int, seq string) drawing {
	return d.with(func(t *Transcript) {
		e := Edit{Range{start, end}, seq}
		t.RNAEdits = slices.Insert(t.RNAEdits, 0, e)
		t.Spliced = t.Spliced[:start-1] + seq + t.Spliced[end:]

		if end < t.CodingStart {
			t.CodingStart += e.growth()
		}
		if start <= t.CodingEnd {
			t.CodingEnd += e.growth()
		}
	})
}

// layout returns the genome, and the transcript before its changes.
func (d drawing) layout() (genome string, t *Transcript) {
	t = &Transcript{ID: "T", ProteinID: "P", Strand: 1, Biotype: "lncRNA"}
	genome = d.before

	for i, part := range d.parts {
		part = strings.ReplaceAll(part, " ", "")
		if part == sharedBase {
			genome = genome[:len(genome)-1]
			continue
		}

		if i%2 == 0 {
			t.Exons = append(t.Exons, Range{len(genome) + 1, len(genome) + len(part)})
			t.Spliced += part
		}
		genome += part
	}

	t.CodingStart, t.CodingEnd = strings.IndexAny(t.Spliced, "ACGTN")+1, strings.LastIndexAny(t.Spliced, "ACGTN")+1
	if t.CodingStart > 0 {
		t.Biotype = "protein_coding"
	}
	t.Spliced = strings.ToUpper(t.Spliced)
	return strings.ToUpper(genome + d.after), t
}

// place returns the genomic position of a c. or n. position. It shares no code with Locate.
func (d drawing) place(at hgvs.Position) int {
	_, t := d.layout()

	cdna := max(t.CodingStart, 1) + at.Base
	switch {
	case at.After:
		cdna = t.CodingEnd + at.Base
	case at.Base > 0:
		cdna--
	}

	for i, e := range t.Exons {
		if length := e.End - e.Start + 1; cdna > length && i < len(t.Exons)-1 {
			cdna -= length
			continue
		}
		return e.Start + cdna - 1 + at.Offset
	}
	panic("no exons")
}

func parseName(text string) hgvs.Name {
	n, err := hgvs.Parse("T:" + text)
	if err != nil {
		panic(err)
	}
	return n
}

// interval returns the genomic interval of positions such as c.4_6.
func (d drawing) interval(positions string) Range {
	n := parseName(positions + "del")
	return Range{d.place(n.Start), d.place(n.End)}
}

// allele returns a variant as a name writes it. Bases that the name states count, even if the genome has others. A
// duplication is an insertion after the copied bases.
func (d drawing) allele(name string) Variant {
	genome, _ := d.layout()

	// The new bases bypass the parser, which would refuse those that are no bases.
	head, inserted, inserts := strings.Cut(name, "ins")
	if inserts {
		name = head + "insA"
	}

	n := parseName(name)
	if inserts {
		n.Alt = inserted
	}
	v := Variant{Range: Range{d.place(n.Start), d.place(n.End)}, Ref: n.Ref, Alt: n.Alt, Rules: Rules116}

	if n.Type == hgvs.Insertion {
		v.Start, v.End = v.End, v.Start
		return v
	}
	if v.Ref == "" {
		v.Ref = genome[v.Start-1 : v.End]
	}

	switch n.Type {
	case hgvs.Duplication:
		v.Start, v.Ref, v.Alt = v.End+1, "", v.Ref
	case hgvs.Inversion:
		v.Alt = onStrand(v.Ref, -1)
	}
	return v
}

// onBothStrands calls use with the drawing and a variant, and then with their mirror images.
func (d drawing) onBothStrands(t *testing.T, v Variant, use func(*Prepared, *Variant, Bases)) {
	t.Helper()
	genome, tr := d.layout()
	for _, change := range d.changes {
		change(tr)
	}

	mirrored := mirrorVariant(len(genome), &v)
	mirrored.Moved = -v.Moved

	use(prepare(t, tr), &v, Stretch{1, genome})
	use(prepare(t, mirrorTranscript(len(genome), tr)), mirrored, Stretch{1, onStrand(genome, -1)})
}

// ruleCase is one rule's allele, and what must come of it.
type ruleCase[Want comparable] struct {
	rule   string
	by     source
	on     drawing
	allele string
	want   Want
}

// checkCases compares what result returns for each case with the wanted value.
func checkCases[Want comparable](t *testing.T, result func(*Prepared, *Variant, Bases) Want, cases []ruleCase[Want]) {
	t.Helper()
	for _, c := range cases {
		t.Run(c.rule, func(t *testing.T) {
			c.on.onBothStrands(t, c.on.allele(c.allele), func(p *Prepared, v *Variant, genome Bases) {
				if got := result(p, v, genome); got != c.want {
					t.Errorf("%q, %s, strand %d: got %v, want %v by %s", c.on.parts, c.allele, p.Strand, got, c.want, c.by)
				}
			})
		})
	}
}

func predicted(p *Prepared, v *Variant, _ Bases) Terms { return p.Predict(v).Terms }

// named returns both names without their references.
func named(p *Prepared, v *Variant, genome Bases) string {
	c := p.Predict(v)
	names := p.Name(v, genome)
	if reused := p.NameOf(v, &c, genome); reused != names {
		return "NameOf differs from Name: " + reused.HGVSTranscript + " " + reused.HGVSProtein
	}
	return strings.TrimSpace(strings.TrimPrefix(names.HGVSTranscript, "T:") + " " +
		strings.TrimPrefix(names.HGVSProtein, "P:"))
}
