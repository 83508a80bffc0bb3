package bgzip

import "testing"

func TestOffsetsOfAnIndex(t *testing.T) {
	index, err := ReadIndex((&Index{[]block{{}, {30, 100}, {58, 100}}}).Bytes()) // the second block is empty
	if err != nil {
		t.Fatal(err)
	}

	for at, want := range map[int64]Offset{99: {Block: 99}, 100: {File: 58}, 65_635: {File: 58, Block: 65_535}} {
		if got, err := index.Offset(at); err != nil || got != want {
			t.Errorf("byte %d is at %v, %v, want %v", at, got, err, want)
		}
	}

	for _, at := range []int64{-1, 65_636} {
		if got, err := index.Offset(at); err == nil {
			t.Errorf("byte %d is at %v", at, got)
		}
	}
}

func TestDamagedIndexes(t *testing.T) {
	whole := (&Index{[]block{{}, {30, 100}}}).Bytes()

	for i, data := range [][]byte{
		whole[:7], whole[:8], append(whole[:24:24], 0),
		(&Index{[]block{{}, {30, 100}, {30, 200}}}).Bytes(), (&Index{[]block{{}, {30, 100}, {60, 99}}}).Bytes(),
	} {
		if _, err := ReadIndex(data); err == nil {
			t.Errorf("index %d is accepted", i)
		}
	}
}
