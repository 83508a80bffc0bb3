package chain

import (
	"reflect"
	"strings"
	"testing"
	"testing/iotest"
)

const twoChains = "chain 9 chr1 100 + 10 45 1 200 + 20 52 1\n10\t5\t2\n20\n\n" +
	"chain 1.5e3 chr2 50 + 0 12 1 200 - 5 20\n4 0 3\n8\n"

func TestRead(t *testing.T) {
	target := Sequence{"1", 200}
	want := []Chain{
		{Sequence{"chr1", 100}, target, false, []Block{{11, 21, 10}, {26, 33, 20}}},
		{Sequence{"chr2", 50}, target, true, []Block{{1, 192, 4}, {5, 181, 8}}},
	}

	for name, text := range map[string]string{
		"plain":           twoChains,
		"CRLF":            strings.ReplaceAll(twoChains, "\n", "\r\n"),
		"CR":              strings.ReplaceAll("# made by hand\n"+twoChains, "\n", "\r"),
		"tabs":            strings.ReplaceAll(twoChains, " ", "\t"),
		"comments":        "##matrix=axtChain 16\n" + strings.ReplaceAll(twoChains, "\n\n", "\n# next\n"),
		"no empty lines":  strings.ReplaceAll(twoChains, "\n\n", "\n"),
		"no last newline": strings.TrimSpace(twoChains),
		"an empty block":  strings.Replace(twoChains, "10\t5\t2\n", "10 5 0\n0 0 2\n", 1),
	} {
		got, err := Read(strings.NewReader(text), "f")
		if err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got %v, %v", name, got, err)
		}
	}
}

func TestReadNamesTheFaultyLine(t *testing.T) {
	for _, tt := range []struct{ name, old, new, place string }{
		{"another format", "chain 9", ">chr1", "f:1:"},
		{"a strand", "100 +", "100 1", "f:1:"},
		{"past the sequence", "10 45", "10 101", "f:1:"},
		{"a negative gap", "\t5\t", "\t-5\t", "f:2:"},
		{"a huge block", "10\t5", "99999999999\t5", "f:2:"},
		{"short blocks", "\n20\n", "\n19\n", "f:3:"},
		{"no last block", "\n20\n", "\n", "f:4:"},
		{"two lengths", "chr2", "chr1", "f:5:"},
		{"a short header", "20 52 1", "20", "f:1:"},
		{"a long header", "20 52 1", "20 52 1 1", "f:1:"},
		{"an end before the start", "10 45", "46 45", "f:1:"},
		{"long blocks", "10\t5", "31\t5", "f:2:"},
	} {
		_, err := Read(strings.NewReader(strings.Replace(twoChains, tt.old, tt.new, 1)), "f")
		if err == nil || !strings.HasPrefix(err.Error(), tt.place) {
			t.Errorf("%s: got %v, want an error at %s", tt.name, err, tt.place)
		}
	}
}

func TestReadCountsEachLineEndOnce(t *testing.T) {
	for _, end := range []string{"\n", "\r\n", "\r"} {
		text := strings.NewReplacer("\n", end, "chr2", "chr1").Replace(twoChains)

		_, err := Read(iotest.OneByteReader(strings.NewReader(text)), "f")
		if err == nil || !strings.HasPrefix(err.Error(), "f:5:") {
			t.Errorf("%q: got %v, want an error in line 5", end, err)
		}
	}
}

func TestReadRefusesEveryCutInsideAChain(t *testing.T) {
	for end := range len(twoChains) - 1 {
		text := twoChains[:end]
		betweenChains := strings.HasSuffix(strings.TrimSpace(text), "\n20")

		_, err := Read(strings.NewReader(text), "f")
		if (err == nil) != betweenChains {
			t.Errorf("%q: error %v", text, err)
		}
	}
}

// Every block lies on its sequences, also after it is merged with others.
func FuzzRead(f *testing.F) {
	f.Add(twoChains)
	f.Add(twoChains + twoChains)
	f.Add("chain 0 a 9 - 1 4 b 9 - 6 9\n1 0 0\n2\n")

	f.Fuzz(func(t *testing.T, text string) {
		chains, _ := Read(strings.NewReader(text), "f")
		for _, c := range chains {
			c.mergeBlocks()

			for _, b := range c.Blocks {
				inside := b.FromStart+b.Length-1 <= c.From.Length && b.ToStart+b.Length-1 <= c.To.Length
				if min(b.FromStart, b.ToStart, b.Length) < 1 || !inside {
					t.Fatalf("block %v of %v and %v", b, c.From, c.To)
				}
			}
		}
	})
}

func TestReadEveryPairOfStrands(t *testing.T) {
	from, to := Sequence{"a", 100}, Sequence{"b", 200}

	for header, want := range map[string]Chain{
		"a 100 + 10 15 b 200 + 20 25": {from, to, false, []Block{{11, 21, 5}}},
		"a 100 + 10 15 b 200 - 20 25": {from, to, true, []Block{{11, 176, 5}}},
		"a 100 - 10 15 b 200 + 20 25": {from, to, true, []Block{{86, 21, 5}}},
		"a 100 - 10 15 b 200 - 20 25": {from, to, false, []Block{{86, 176, 5}}},
	} {
		got, err := Read(strings.NewReader("chain 9 "+header+"\n5\n"), "f")
		if err != nil || !reflect.DeepEqual(got, []Chain{want}) {
			t.Errorf("%s: got %v, %v, want %v", header, got, err, want)
		}
	}
}
