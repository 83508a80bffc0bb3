package genemodel

import (
	"math"
	"math/rand/v2"
	"slices"
)

// Random draws sequences, genes and variants.
type Random struct{ *rand.Rand }

// NewRandom returns a source whose numbers depend on both arguments.
func NewRandom(seed, stream uint64) Random { return Random{rand.New(rand.NewPCG(seed, stream))} }

// AppendBases appends n bases to seq.
func (r Random) AppendBases(seq []byte, n int) []byte {
	const letters = "AAAAACCCGGGTTTTT" // about the human GC content

	end := len(seq) + n
	seq = slices.Grow(seq, n)[:end]
	for chunk := range slices.Chunk(seq[end-n:], 16) {
		bits := r.Uint64()
		for i := range chunk {
			chunk[i] = letters[bits&15]
			bits >>= 4
		}
	}
	return seq
}

// LogNormal draws from a log-normal distribution, clamped to [low, high].
func (r Random) LogNormal(median, sigma float64, low, high int) int {
	return min(max(int(median*math.Exp(sigma*r.NormFloat64())), low), high)
}

// Strand returns 1 or -1.
func (r Random) Strand() int { return 1 - 2*r.IntN(2) }

// Gene returns a spliced gene with one transcript and without IDs, and its sequence from 5' to 3'. Its coordinates
// count along that sequence until [Gene.Place]. The distributions approximate GENCODE's human genes.
func (r Random) Gene(biotype string) (Gene, []byte) {
	g := Gene{Biotype: biotype, Strand: r.Strand()}
	coding := biotype == Coding

	var utr5, utr3 int
	exons := 2 + r.IntN(4)
	if coding {
		exons = r.LogNormal(8, 0.7, 1, 80)
		utr5, utr3 = r.LogNormal(150, 0.7, 20, 800), r.LogNormal(900, 0.9, 60, 8000)
	}

	return r.build(g, exons, utr5, utr3, func() int { return r.LogNormal(1600, 1.6, 80, 200_000) })
}

// LongGene is like Gene, for a coding gene whose introns all have the same length.
func (r Random) LongGene(exons, intron int) (Gene, []byte) {
	return r.build(Gene{Biotype: Coding, Strand: r.Strand()}, exons, 200, 2700, func() int { return intron })
}

// build gives a gene its first transcript, and returns its sequence too. intron draws the length of an intron.
func (r Random) build(g Gene, exons, utr5, utr3 int, intron func() int) (Gene, []byte) {
	coding := g.Biotype == Coding

	lengths := make([]int, exons)
	for i := range lengths {
		lengths[i] = r.LogNormal(125, 0.45, 30, 3000)
	}
	if coding {
		if exons == 1 {
			lengths[0] += 900
		}
		padding := (3 - sum(lengths)%3) % 3
		lengths[0] += utr5
		lengths[exons-1] += padding + utr3
	}

	spliced := r.AppendBases(nil, sum(lengths))
	if coding {
		r.openReadingFrame(spliced[utr5 : len(spliced)-utr3])
	}

	var seq []byte
	full := Transcript{Biotype: g.Biotype}
	for i, n := range lengths {
		if i > 0 {
			seq = r.AppendBases(append(seq, "GT"...), intron())
			seq = append(seq, "AG"...)
		}
		full.Exons = append(full.Exons, Span{len(seq), len(seq) + n})
		seq = append(seq, spliced[:n]...)
		spliced = spliced[n:]
	}
	if coding {
		full.CDS = Span{utr5, len(seq) - utr3}
	}

	g.To, g.Transcripts = len(seq), []Transcript{full}
	return g, seq
}

func sum(list []int) (n int) {
	for _, x := range list {
		n += x
	}
	return n
}

// openReadingFrame gives cds a start codon, and a stop codon only at its end.
func (r Random) openReadingFrame(cds []byte) {
	for i := 0; i < len(cds); i += 3 {
		for isStop(cds[i:]) {
			r.AppendBases(cds[i:i], 3)
		}
	}

	copy(cds, "ATG")
	copy(cds[len(cds)-3:], []string{"TAA", "TAG", "TGA"}[r.IntN(3)])
}

func isStop(codon []byte) bool {
	switch string(codon[:3]) {
	case "TAA", "TAG", "TGA":
		return true
	}
	return false
}
