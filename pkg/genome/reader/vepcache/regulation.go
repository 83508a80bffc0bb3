package vepcache

import (
	"context"
	"math"
	"strconv"
	"unsafe"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/format/perlstorable"
	"mirrornet/pkg/genome/reader/annotation"
)

// features holds the contents of one _reg file.
type features struct {
	regulatory featureList[*annotation.Regulatory]
	motifs     featureList[*annotation.Motif]
}

// featureList holds features in file order.
type featureList[T any] struct {
	list   []numbered[T]
	places positions // of the indexes of list
}

func (l *featureList[T]) add(feature T, number int, at effect.Range) {
	l.places.add(at.Start, at.End, len(l.list))
	l.list = append(l.list, numbered[T]{feature, number})
}

// Regulatory returns the regulatory features that overlap a 1-based, inclusive interval.
func (c *Cache) Regulatory(ctx context.Context, chromosome string, start, end int) ([]*annotation.Regulatory, error) {
	return touching(ctx, c, chromosome, start, end,
		func(f *features) *featureList[*annotation.Regulatory] { return &f.regulatory })
}

// Motifs returns the motifs that overlap a 1-based, inclusive interval.
func (c *Cache) Motifs(ctx context.Context, chromosome string, start, end int) ([]*annotation.Motif, error) {
	return touching(ctx, c, chromosome, start, end, func(f *features) *featureList[*annotation.Motif] { return &f.motifs })
}

func touching[T any](ctx context.Context, c *Cache, chromosome string, start, end int,
	of func(*features) *featureList[T]) ([]T, error) {
	if !c.info.Regulation {
		return nil, nil
	}

	var found []numbered[T]
	err := intervals(ctx, c, RegulationPart, chromosome, start, end, loadFeatures, func(f *features) error {
		l := of(f)
		for _, i := range l.places.overlapping(min(start, end), max(start, end)) {
			found = append(found, l.list[i])
		}
		return nil
	})
	return values(distinct(found)), err
}

func loadFeatures(file string) (*features, int64, error) {
	root, err := readStorable(file)
	if err != nil {
		return nil, 0, err
	}

	f := &features{}
	b := builder{texts: texts{}}
	matrices := map[matrixKey]*annotation.Motif{}
	for _, chromosome := range root.Hash {
		for _, v := range chromosome.Get("RegulatoryFeature").Array {
			r := b.regulatory(v)
			f.regulatory.add(r, v.Get("dbID").Int(), r.Range)
		}
		for _, v := range chromosome.Get("MotifFeature").Array {
			m := b.motif(v, matrices)
			f.motifs.add(m, m.Number, m.Range)
		}
	}
	f.regulatory.places.sort()
	f.motifs.places.sort()

	const listed = 40 // bytes of a feature in a featureList
	size := int64(len(f.regulatory.list))*int64(unsafe.Sizeof(annotation.Regulatory{})+listed) +
		int64(len(f.motifs.list))*int64(unsafe.Sizeof(annotation.Motif{})+listed) + int64(len(matrices))*1000
	for text := range b.texts {
		size += int64(len(text)) + 16
	}
	return f, size, nil
}

func (b *builder) regulatory(v perlstorable.Value) *annotation.Regulatory {
	kind := v.Get("feature_type")
	if kind.IsHash() {
		kind = kind.Get("so_name")
	}
	return &annotation.Regulatory{ID: b.text(v.Get("stable_id")), Range: place(v),
		Type: b.text(kind)}
}

// matrixKey identifies a binding matrix by its ID or, if it has none, by its Perl object. A file can repeat a matrix
// for each of its motifs.
type matrixKey struct {
	id     string
	object perlstorable.Value
}

// motif converts a motif. It adds its matrix to matrices unless it is there.
func (b *builder) motif(v perlstorable.Value, matrices map[matrixKey]*annotation.Motif) *annotation.Motif {
	matrix := v.Get("binding_matrix")
	key := matrixKey{id: b.text(matrix.Get("stable_id"))}
	if key.id == "" {
		key.object = matrix
	}
	if matrices[key] == nil {
		matrices[key] = b.matrix(matrix)
	}

	m := *matrices[key]
	m.ID = b.text(v.Get("stable_id"))
	m.Range = place(v)
	m.Strand = v.Get("strand").Int()
	m.Sequence = b.text(v.Get("_variation_effect_feature_cache").Get("seq"))
	m.Number = v.Get("dbID").Int()
	return &m
}

// matrix converts a binding matrix. Matrices in old caches have no ID.
func (b *builder) matrix(v perlstorable.Value) *annotation.Motif {
	m := &annotation.Motif{MatrixID: b.text(v.Get("stable_id"))}
	for _, complex := range v.Get("associated_transcription_factor_complexes").Array {
		m.Factors = append(m.Factors, b.text(complex.Get("display_name")))
	}
	rows := v.Get("elements")
	for i := range rows.Len() {
		row := rows.Get(strconv.Itoa(i + 1))
		w := weights([4]float64{row.Get("A").Float(), row.Get("C").Float(), row.Get("G").Float(), row.Get("T").Float()})
		if !isFinite(w[0] + w[1] + w[2] + w[3]) { // a count is negative or not a number, so nothing can be scored
			m.Matrix = nil
			break
		}

		m.Matrix = append(m.Matrix, w)
	}
	return m
}

// weights converts base counts to log2 odds, with a pseudocount of 0.1.
func weights(counts [4]float64) (w [4]float64) {
	const unseen, chance = 0.1, 0.25
	sum := counts[0] + counts[1] + counts[2] + counts[3]
	for i, n := range counts {
		w[i] = math.Log((n+unseen)/(sum+4*unseen)/chance) / math.Ln2
	}
	return w
}
