package vcfstore

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/vcf"
	"mirrornet/pkg/util/lists"
)

// A search of valid records finds what parsing all of them does.
func FuzzChunk(f *testing.F) {
	f.Add("1\t5\trs1\tA\tC,<DEL>\t.\t.\tEND=50\n1\t6\t.\tA\tA\t.\t.\t.\r\n1\t+7\t.\tac\tA\t.\t.\tRS=12", int64(7), "RS12")
	f.Add("1\t1\t.\tAC\tC\t.\t.\t.\n1\t9\t.\tA\tAT\t.\t.\tTSA=insertion\n", int64(11), "1_9_a_at")

	f.Fuzz(func(t *testing.T, text string, at int64, name string) {
		on := &assembly.Sequence{Name: "1", Length: 1000}
		file := &File{project: Cohort, populations: fields[Cohort], traits: Traits{EarlyInsertions: true}}
		c := new(chunk)
		chunkErr := c.set(0, file, on, []byte(text))

		var all []Variant
		for line := range strings.Lines(text) {
			var record vcf.Record
			err := record.Parse([]byte(strings.TrimRight(line, "\r\n")))
			if err == nil {
				all, err = Append(all, &record, on)
			}
			if err != nil || int64(record.Position) > on.Length { // a load stores no such record
				return
			}
		}
		if chunkErr != nil {
			t.Fatal(chunkErr)
		}
		NameByRS(all)
		MoveInsertions(all)

		check := func(search filter, isWanted func(*Variant) bool) {
			var want []*Variant
			for i, v := range all {
				v.ID, v.File = int64(i), file
				if isWanted(&v) {
					want = append(want, &v)
				}
			}

			got, err := c.variants(search)
			if err != nil || !slices.EqualFunc(got, want, func(a, b *Variant) bool { return reflect.DeepEqual(a, b) }) {
				t.Errorf("found %v (%v), want %v", got, err, want)
			}
		}
		check(touching(at, at), func(v *Variant) bool { return v.touches(at, at) })
		check(withName(name), func(v *Variant) bool { return lists.ContainsFold(v.Names, name) })
	})
}
