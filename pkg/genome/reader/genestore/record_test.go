package genestore

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/reader/annotation"
)

var allDetails = Details{References: true, Domains: true}

func randomText(r *rand.Rand, letters string, n int) string {
	text := make([]byte, n)
	for i := range text {
		text[i] = letters[r.IntN(len(letters))]
	}
	return string(text)
}

// randomGene returns a gene whose transcripts share exons. Some have edits, ambiguous bases or unusual proteins.
func randomGene(t testing.TB, r *rand.Rand) *Gene {
	var exons []exon
	for start := 1 + r.IntN(1e9); len(exons) < 6; start += 100 {
		x := exon{Start: start, End: start + 3 + r.IntN(40)}
		x.bases = randomText(r, []string{"ACGT", "ACGT", "ACGTNRY"}[r.IntN(3)], length(x.Range))
		exons = append(exons, x)
	}

	g := &Gene{Key: r.Int64(), Transcripts: []annotation.Transcript{}, GeneID: "G\x00ü",
		GeneVersion: r.IntN(3), Symbol: "S", SymbolSource: "HGNC", HGNC: "HGNC:1",
		GeneRange: effect.Range{Start: exons[0].Start, End: exons[5].End}}
	if r.IntN(4) == 0 {
		g.Omitted = []Omitted{{ID: "O", Reason: "a reason", Parts: []effect.Range{{Start: 90, End: 100}, {Start: 1, End: 5}}}}
	}

	for i := range r.IntN(5) {
		prepared, err := effect.Prepare(randomModel(r, fmt.Sprint("T", i), exons))
		if err != nil {
			t.Fatal(err)
		}

		made := annotation.Transcript{Prepared: prepared, Gene: g.Gene, Source: "havana", Canonical: i == 0,
			Uncurated: i == 1}
		if r.IntN(2) == 0 {
			made.CCDS, made.RefSeq, made.SwissProt = "CCDS1.1", []string{"NM_1", "NM_2"}, []string{"P1"}
			made.TrEMBL, made.UniParc, made.Isoform = []string{"A1"}, []string{"UPI1"}, []string{"P1-2"}
			made.Attributes = []annotation.Attribute{{Code: "TSL", Value: "tsl1"}, {Code: "empty"}}
			made.Domains = []annotation.Domain{{Start: 2, End: 9, Program: "Pfam", ID: "PF1"}}
		}
		g.Transcripts = append(g.Transcripts, made)
	}
	return g
}

func randomModel(r *rand.Rand, id string, exons []exon) *effect.Transcript {
	m := &effect.Transcript{ID: id, Version: r.IntN(3), Biotype: "lncRNA", Strand: 1 - 2*r.IntN(2), GeneticCode: r.IntN(3)}

	chosen := slices.DeleteFunc(slices.Clone(exons), func(x exon) bool { return x != exons[2] && r.IntN(3) == 0 })
	if m.Strand < 0 {
		slices.Reverse(chosen)
	}
	for _, x := range chosen {
		m.Exons, m.Spliced = append(m.Exons, x.Range), m.Spliced+x.bases
	}

	switch r.IntN(5) {
	case 0:
		m.Spliced, m.MatureMiRNA = "", []effect.Range{{Start: 1, End: 3}}
		return m
	case 1:
		m.RNAEdits = []effect.Edit{{Start: 2, End: 1, Seq: "GG"}}
		m.Spliced = m.Spliced[:1] + "GG" + m.Spliced[1:]
	}

	m.Biotype, m.ProteinID, m.ProteinVersion = "protein_coding", "P"+id, r.IntN(3)
	m.CodingStart, m.CodingEnd, m.StartPhase = 1+r.IntN(2), len(m.Spliced)-r.IntN(2), r.IntN(3)
	m.StartNotFound, m.EndNotFound = r.IntN(2) == 0, r.IntN(2) == 0

	m.Protein = string(translate(m, []byte(m.Spliced)))
	if r.IntN(2) == 0 { // a protein may be shorter or longer than its translation
		m.Protein = m.Protein[:r.IntN(len(m.Protein)+1)] + randomText(r, "MUX*", r.IntN(9))
		m.ProteinEdits = []effect.Edit{{Start: 1, End: 1, Seq: "U"}}
	}
	return m
}

func TestGeneRoundTrip(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	var e geneEncoder
	var d geneDecoder

	for i := range int64(300) {
		want := randomGene(t, r)
		record := seal(i, e.encode(want))

		got, err := d.decodeSealed(i, record, allDetails)
		clear(record) // the database reuses its buffer
		if err != nil || !reflect.DeepEqual(got, want) {
			t.Fatalf("gene %d is %+v, %v; want %+v", i, got, err, want)
		}
	}
}

func TestDamageIsDetected(t *testing.T) {
	const id = 7
	record := seal(id, new(geneEncoder).encode(randomGene(t, rand.New(rand.NewPCG(3, 4)))))
	var d geneDecoder

	if _, err := d.decodeSealed(id+1, record, allDetails); err == nil {
		t.Error("the record of another row was accepted")
	}

	for i := range record {
		changed := bytes.Clone(record)
		changed[i] ^= 1 << (i % 8)
		if _, err := d.decodeSealed(id, changed, Details{}); err == nil {
			t.Errorf("a change of byte %d was accepted", i)
		}
		if _, err := d.decodeSealed(id, record[:i], Details{}); err == nil {
			t.Errorf("the first %d bytes were accepted", i)
		}
	}
}

func TestIndexFindsOverlaps(t *testing.T) {
	r := rand.New(rand.NewPCG(5, 6))

	var genes []effect.Range
	built := &Index{firstRow: 40}
	for start := 1; len(genes) < 200; start += r.IntN(20) {
		genes = append(genes, effect.Range{Start: start, End: start + r.IntN(1<<r.IntN(10))})
		built.add(genes[len(genes)-1])
	}

	ix, err := decodeIndex(encodeIndex(built))
	if err != nil || ix.ID(2) != 42 {
		t.Fatalf("%+v, %v", ix, err)
	}

	for start := range 2600 {
		end := start + r.IntN(3)

		var want []int
		for i, g := range genes {
			if g.Start <= end && g.End >= start {
				want = append(want, i)
			}
		}
		if got := ix.AppendOverlapping(nil, int64(start), int64(end)); !slices.Equal(got, want) {
			t.Fatalf("%d-%d overlaps %v, want %v", start, end, got, want)
		}
	}
}

// FuzzRecords decodes records whose checksums are right. A gene that decodes must survive another round trip.
func FuzzRecords(f *testing.F) {
	r := rand.New(rand.NewPCG(7, 8))
	for range 10 {
		f.Add(new(geneEncoder).encode(randomGene(f, r)))
	}
	f.Add(encodeIndex(&Index{extents: []extent{{start: 1, end: 9}, {start: 5, end: 6}}}))

	f.Fuzz(func(t *testing.T, body []byte) {
		if ix, err := decodeIndex(body); err == nil {
			ix.AppendOverlapping(nil, 1, 1000)
		}

		var d geneDecoder
		first, err := d.decode(body, allDetails)
		if err != nil {
			return
		}

		second, err := d.decode(new(geneEncoder).encode(first), allDetails)
		if err != nil || !reflect.DeepEqual(first, second) {
			t.Errorf("%+v became %+v, %v", first, second, err)
		}
	})
}
