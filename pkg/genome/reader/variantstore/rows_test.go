package variantstore

import (
	"crypto/sha256"
	"database/sql"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

func float(f float64) sql.NullFloat64 { return sql.NullFloat64{Float64: f, Valid: true} }

// oddFeatures holds the extremes of each column, sorted by position.
var oddFeatures = []Feature{
	{ID: math.MaxInt64, Start: math.MinInt32, End: math.MaxInt32},
	{ID: 3, VariantID: 7, Start: 5, End: 4, Strand: -1, Alleles: "-/T", Ancestral: present(""),
		Name: "CM007", Somatic: true, MinorAllele: present("é"), MinorFrequency: float(0)},
	{ID: 2, VariantID: 7, Start: 5, End: 5, Strand: 1, Alleles: strings.Repeat("A", 500) + "/-", Sets: "1,20",
		Consequences: "intron_variant", Ancestral: present("A"), Name: "rs699", Source: 1, Class: 2,
		Displayed: true, MinorFrequency: float(0.000199681), Clinical: "benign", Evidence: "368,370"},
	{ID: math.MinInt64, VariantID: math.MaxInt64, Sequence: math.MaxUint32, Start: math.MaxInt32, End: math.MinInt32,
		Name: "123456789012345678901234567890", MinorFrequency: float(-1.2345678901234567e-300)},
}

func writeFeatures(t testing.TB, features []Feature) (*memoryTable, error) {
	w := NewFeatureWriter(smallSorters(t))
	defer w.Close()

	for _, f := range slices.Backward(features) {
		if err := w.Add(&f); err != nil {
			return nil, err
		}
	}

	m := &memoryTable{}
	return m, w.Finish(t.Context(), m.output)
}

func (m *memoryTable) features(t testing.TB) *Features {
	trees := m.trees(t, featureLayout, pairLayout, featureLayout)
	return &Features{trees[0], trees[1], trees[2]}
}

func writeVariants(t testing.TB, variants []Variant, uniqueNames bool) (*memoryTable, error) {
	w := NewVariantWriter(smallSorters(t), uniqueNames)
	defer w.Close()

	for _, v := range variants {
		must(t, w.Add(&v, v.Name != ""))
	}

	m := &memoryTable{}
	return m, w.Finish(t.Context(), m.output)
}

func (m *memoryTable) variants(t testing.TB) *Variants {
	trees := m.trees(t, variantLayout, pairLayout)
	return &Variants{trees[0], trees[1]}
}

func named(names ...string) (list []Variant) {
	for i, name := range names {
		list = append(list, Variant{ID: int64(i + 1), Name: name})
	}
	return list
}

func TestFeaturesKeepEveryValue(t *testing.T) {
	m, err := writeFeatures(t, oddFeatures)
	must(t, err)
	store := m.features(t)

	var got []Feature
	for _, sequence := range []int64{-1, 0, 1, math.MaxUint32, math.MaxUint32 + 1} {
		must(t, store.Overlapping(t.Context(), sequence, math.MinInt64, math.MaxInt64, func(f Feature) error {
			got = append(got, f)
			return nil
		}))
	}
	if !slices.Equal(got, oddFeatures) {
		t.Errorf("by position: %+v\nwant %+v", got, oddFeatures)
	}

	got, err = store.OfVariant(t.Context(), 7)
	if want := []Feature{oddFeatures[2], oddFeatures[1]}; err != nil || !slices.Equal(got, want) {
		t.Errorf("by variant: %+v, %v\nwant %+v", got, err, want)
	}

	first, err := store.First(t.Context())
	if err != nil || first != oddFeatures[3] {
		t.Errorf("the first is %+v, %v", first, err)
	}
}

// Folders keep the bytes of a format for ever. A change of them needs a new format, and a reader for the old one.
func TestBytesOfFormat1(t *testing.T) {
	features, err := writeFeatures(t, oddFeatures)
	must(t, err)

	variants, err := writeVariants(t, []Variant{{ID: 9, Details: oddFeatures[1].Details},
		{ID: 4, MinorCount: sql.NullInt64{Int64: 5, Valid: true}, Details: oddFeatures[2].Details}}, true)
	must(t, err)

	copies := &memoryTable{}
	failed, frequencies := NewIDSetWriter(smallSorters(t)), NewFrequencyWriter(smallSorters(t))
	must(t, errors.Join(failed.Add(9), failed.Finish(t.Context(), copies.output), failed.Close()))
	must(t, frequencies.Add(1, 9, Frequency{Population: 2, AlleleCode: 3, Value: 0.25}))
	must(t, errors.Join(frequencies.Finish(t.Context(), copies.output), frequencies.Close()))

	sum := sha256.Sum256(slices.Concat(features.data, features.roots, variants.data, variants.roots, copies.data))
	if got, want := fmt.Sprintf("%x", sum[:8]), "7d250a57785ddde8"; got != want {
		t.Errorf("the bytes have the hash %s, want %s", got, want)
	}
}

func TestValuesSurvivePacking(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		f := float(rapid.Float64().Draw(t, "float"))
		if got := unpackFloat(packFloat(f)); got != f {
			t.Errorf("%v became %v", f, got)
		}

		name := rapid.StringMatching(`[a-zé0]{0,3}[0-9]{0,20}`).Draw(t, "name")
		if got := joinName(splitName(name)); got != name {
			t.Errorf("%q became %q", name, got)
		}
	})

	random := rand.New(rand.NewPCG(4, 4))
	for width := range 65 {
		values := []int64{-3}
		for range 20 {
			values = append(values, int64(random.Uint64()>>(64-width))-3)
		}

		for _, values := range [][]int64{values, slices.Repeat(values, 8)} { // without and with codes
			w := numberWriter{codeOf: map[int64]int64{}}
			p := parser{rest: append(w.append(nil, values), make([]byte, padding)...)}

			column := p.numbers(len(values))
			for i, want := range values {
				if column.at(i) != want {
					t.Fatalf("%d bits: value %d is %d, want %d", width, i, column.at(i), want)
				}
			}
		}
	}
}

func TestNames(t *testing.T) {
	m, err := writeVariants(t, named("rs1", "rs01", "RS10", "rs", "rs0", "", "tmp_1_5_A_G", "rs10"), false)
	must(t, err)
	store := m.variants(t)

	for name, want := range map[string][]int64{
		"Rs1": {1}, "rs01": {2}, "rs10": {3, 8}, "rs": {4}, "rs0": {5}, "TMP_1_5_a_g": {7}, "": nil, "rs001": nil, "1": nil,
	} {
		found, err := store.Named(t.Context(), name)

		var got []int64
		for _, v := range found {
			got = append(got, v.ID)
		}
		if err != nil || !slices.Equal(got, want) {
			t.Errorf("%q names %v, %v; want %v", name, got, err, want)
		}
	}
}

// Prefixes whose hashes are close give two names one key.
func TestNamesWithOneKey(t *testing.T) {
	const distance = 1099511628211 // between the hashes of prefixes that differ in their last bit
	first, second := "b", "c"
	if nameKey(first, 0) > nameKey(second, 0) {
		first, second = second, first
	}
	if nameKey(first, distance) != nameKey(second, 0) {
		t.Fatal("the keys differ")
	}

	check := uniqueNames()
	for i, prefix := range []string{first, second, first} {
		err := check(row{[]int64{nameKey(second, 0), int64(i)}, []sql.NullString{present(prefix)}})
		if repeated := i == 2; (err != nil) != repeated {
			t.Errorf("name %d: %v", i, err)
		}
	}
}

func TestRefusedRows(t *testing.T) {
	var repeated *RepeatedIDError
	if _, err := writeFeatures(t, []Feature{{ID: 5}, {ID: 1}, {ID: 5, Start: 9}}); !errors.As(err, &repeated) ||
		repeated.ID != 5 {
		t.Errorf("a repeated feature ID: %v", err)
	}
	if _, err := writeVariants(t, []Variant{{ID: 6}, {ID: 1}, {ID: 6}}, true); !errors.As(err, &repeated) ||
		repeated.ID != 6 {
		t.Errorf("a repeated variant ID: %v", err)
	}
	if _, err := writeVariants(t, named("rs1", "", "rs2", "", "RS1"), true); !errors.Is(err, ErrRepeatedName) {
		t.Errorf("a repeated name: %v", err)
	}

	for column, f := range map[string]Feature{
		"seq_region_id": {Sequence: -1}, "seq_region_start": {Start: 1 << 31}, "seq_region_end": {End: -1<<31 - 1},
	} {
		if _, err := writeFeatures(t, []Feature{f}); err == nil || !strings.Contains(err.Error(), column) {
			t.Errorf("%s out of range: %v", column, err)
		}
	}
}

func TestIDSet(t *testing.T) {
	w := NewIDSetWriter(smallSorters(t))
	defer w.Close()

	const count = 3000
	for i := range int64(4 * count) {
		must(t, w.Add(i/2*7%count*2))
	}

	m := &memoryTable{}
	must(t, w.Finish(t.Context(), m.output))
	set := &IDSet{m.trees(t, idLayout)[0]}
	if set.ids.root.rows != count {
		t.Errorf("the set has %d rows, want %d", set.ids.root.rows, count)
	}

	for id := int64(-2); id < 2*count+2; id++ {
		want := id >= 0 && id < 2*count && id%2 == 0
		if got, err := set.Has(t.Context(), id); err != nil || got != want {
			t.Fatalf("%d: %v, %v", id, got, err)
		}
	}
}

// The IDs and names are as wide as dbSNP's, and unrelated to each other and to the positions. That costs most.
func TestSizeOfHumanVariants(t *testing.T) {
	const count = 6000
	random := rand.New(rand.NewPCG(5, 5))
	choose := func(texts ...string) string { return texts[random.IntN(len(texts))] }

	var features []Feature
	var variants []Variant
	for i := range int64(count) {
		details := Details{Name: fmt.Sprint("rs", random.Int64N(1<<31/count)*count+i), Source: 1 + i%40, Class: 2 + i%17,
			Displayed: i%50 > 0, Somatic: i%30 == 0, Evidence: fmt.Sprint("368,573,", i%20)}
		v := Variant{ID: random.Int64N(1<<30/count)*count + i}
		if i%10 == 0 {
			details.MinorAllele, details.MinorFrequency = present(choose("A", "C", "G", "T")), float(float64(i)/1e6+0.2)
			v.MinorCount = sql.NullInt64{Int64: i % 2504, Valid: true}
		}
		v.Details = details

		f := Feature{ID: random.Int64N(1<<30/count)*count + i, VariantID: v.ID, Sequence: 131550, Start: 3 * i,
			End: 3 * i, Strand: 1, Alleles: choose("A", "C", "G", "T") + choose("/A", "/C", "/G", "/T", "/A/C", "/G/T"),
			Ancestral: present(choose("A", "C", "G", "T")), Sets: fmt.Sprint("1,9,20,21,22,", i%30), Details: details,
			Consequences: fmt.Sprint("non_coding_transcript_variant,intron_variant,", i%8)}
		if i%12 == 0 {
			f.Alleles, f.End = fmt.Sprintf("%012b/-", i), f.Start+11
		}
		features, variants = append(features, f), append(variants, v)
	}

	byPosition, err := writeFeatures(t, features)
	must(t, err)
	byID, err := writeVariants(t, variants, true)
	must(t, err)

	size := (len(byPosition.data) + len(byID.data)) / count
	t.Logf("%d bytes for a variant", size)
	if size > 60 {
		t.Errorf("a variant takes %d bytes", size)
	}

	// Blocks and sorter files beyond the first hold the same values.
	featureStore, variantStore := byPosition.features(t), byID.variants(t)
	for i := 0; i < count; i += 7 {
		found, err := variantStore.Named(t.Context(), variants[i].Name)
		if err != nil || len(found) != 1 || *found[0] != variants[i] {
			t.Fatalf("%+v, %v; want %+v", found, err, variants[i])
		}

		located, err := featureStore.OfVariant(t.Context(), variants[i].ID)
		if err != nil || !slices.Equal(located, features[i:i+1]) {
			t.Fatalf("%+v, %v; want %+v", located, err, features[i])
		}
	}
}

// A feature survives the sorter's file and the blocks.
func FuzzFeatureRoundTrip(f *testing.F) {
	f.Add(int64(1), int32(5), int32(4), "rs0699", "-/T", 0.0125)
	f.Add(int64(math.MinInt64), int32(math.MinInt32), int32(math.MaxInt32), "1234567890123456789",
		strings.Repeat("A", maxCommonLength+1), -math.MaxFloat64)

	f.Fuzz(func(t *testing.T, id int64, start, end int32, name, alleles string, frequency float64) {
		if math.IsNaN(frequency) || math.IsInf(frequency, 0) { // the reader of dumps refuses them
			return
		}

		want := Feature{ID: id, VariantID: id, Start: int64(start), End: int64(end), Alleles: alleles,
			Name: name, MinorFrequency: float(frequency)}
		table, err := writeFeatures(t, []Feature{want})
		must(t, err)

		got, err := table.features(t).OfVariant(t.Context(), id)
		if err != nil || !slices.Equal(got, []Feature{want}) {
			t.Errorf("got %+v, %v; want %+v", got, err, want)
		}
	})
}
