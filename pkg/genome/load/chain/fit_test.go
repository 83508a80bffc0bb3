package chain

import (
	"reflect"
	"slices"
	"strings"
	"testing"
)

var loaded = Genome{Assembly: "new", Find: func(name string) (Sequence, error) {
	return map[string]Sequence{"1": {"1", 200}, "chr1": {"1", 200}, "2": {"2", 90}, "chrM": {"MT", 16}}[name], nil
}}

func TestFit(t *testing.T) {
	old, one := Sequence{"chr1", 100}, Sequence{"1", 200}
	file := File{Assembly: "old", Chains: []Chain{
		{old, Sequence{"chr1", 200}, false, []Block{{1, 11, 10}}},
		{Sequence{"1", 100}, one, false, []Block{{1, 11, 10}, {31, 51, 5}}},
		{old, one, true, []Block{{61, 101, 7}}},
		{Sequence{"chrM", 17}, Sequence{"chrM", 17}, false, []Block{{1, 1, 17}}},
		{Sequence{"MT", 17}, Sequence{"other", 17}, false, []Block{{1, 1, 17}}},
	}}
	want := &Fitted{
		Assembly: "old", Kept: 3, Skipped: 2, Lacking: []string{"chrM", "other"},
		OtherMitochondrion: Sequence{"chrM", 17},
		from:               []Sequence{old, {"chrM", 17}},
		joined: []Chain{
			{old, one, false, []Block{{1, 11, 10}, {31, 51, 5}}}, {old, one, true, []Block{{61, 101, 7}}},
		},
	}

	got, err := file.Fit(loaded)
	if err != nil || !reflect.DeepEqual(got, want) || got.Bases() != 22 {
		t.Errorf("got %+v, %v, want %+v", got, err, want)
	}
}

func TestFitRefusesOtherAssemblies(t *testing.T) {
	old, fitting := Sequence{"1", 100}, Sequence{"2", 90}

	for want, chains := range map[string][]Chain{
		`another assembly than new ("1" has 201 bases in the file and 200 in the genome)`: {
			{From: old, To: fitting}, {From: old, To: Sequence{"1", 201}}, {From: old, To: Sequence{"2", 91}},
		},
		`another assembly than new (the genome has none of its target sequences, such as "7")`: {
			{From: old, To: Sequence{"7", 9}},
		},
		"wrong direction, away from new": {{From: fitting, To: old}},
	} {
		_, err := File{Assembly: "old", Chains: chains}.Fit(loaded)
		if err == nil || !strings.Contains(err.Error(), want) || !strings.HasSuffix(err.Error(), "from old to new") {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

func TestBlocksOnOneDiagonalAreMerged(t *testing.T) {
	for _, c := range []struct {
		reverse      bool
		blocks, want []Block
	}{
		{false, []Block{{11, 31, 5}, {1, 21, 10}}, []Block{{1, 21, 15}}},
		{false, []Block{{1, 21, 10}, {3, 23, 2}, {8, 28, 5}}, []Block{{1, 21, 12}}},
		{false, []Block{{1, 21, 10}, {12, 32, 5}}, []Block{{1, 21, 10}, {12, 32, 5}}},
		{false, []Block{{11, 1, 5}, {1, 21, 10}}, []Block{{1, 21, 10}, {11, 1, 5}}},
		{true, []Block{{1, 21, 10}, {11, 16, 5}, {3, 27, 2}}, []Block{{1, 16, 15}}},
		{true, []Block{{1, 21, 10}, {11, 31, 5}}, []Block{{1, 21, 10}, {11, 31, 5}}},
		{true, []Block{{1, 21, 10}, {12, 15, 5}}, []Block{{1, 21, 10}, {12, 15, 5}}},
	} {
		chain := Chain{Reverse: c.reverse, Blocks: slices.Clone(c.blocks)}
		chain.mergeBlocks()

		if !slices.Equal(chain.Blocks, c.want) {
			t.Errorf("%v, reverse %v: got %v, want %v", c.blocks, c.reverse, chain.Blocks, c.want)
		}
	}
}
