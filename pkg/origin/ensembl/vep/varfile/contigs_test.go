package varfile

import (
	"slices"
	"testing"
)

func TestLongestContigs(t *testing.T) {
	for lengths, want := range map[string]string{
		"1": "1", "12": "12", "132": "32", "1324": "43", "41325": "54", "41323": "43", "1234567": "76", "9123418": "98",
	} {
		var all []Contig
		for _, digit := range lengths {
			all = append(all, Contig{Name: string(digit), Length: int64(digit)})
		}

		got := ""
		for _, c := range Longest(slices.Values(all), 2) {
			got += c.Name
		}
		if got != want {
			t.Errorf("of %s, the two longest are %s, want %s", lengths, got, want)
		}
	}
}
