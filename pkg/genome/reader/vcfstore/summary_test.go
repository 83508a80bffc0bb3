package vcfstore

import (
	"strings"
	"testing"

	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/vcf"
)

func FuzzCountAgreesWithAppend(f *testing.F) {
	for _, alt := range []string{"C", "c,G", "a", "*", "*,AT", "<DEL>", "<DEL>,T", ".", "A[1:5["} {
		for _, filter := range []string{".", "pass", "LowQual"} {
			f.Add("A", alt, filter)
		}
	}

	f.Fuzz(func(t *testing.T, ref, alt, filter string) {
		line := []byte("1\t5\t.\t" + ref + "\t" + alt + "\t.\t" + filter + "\t.")

		var record vcf.Record
		if strings.ContainsAny(ref+alt+filter, "\t\n") || record.Parse(line) != nil {
			return
		}
		variants, err := Append(nil, &record, &assembly.Sequence{Name: "1", Length: 100})
		if err != nil {
			return
		}

		want := 0
		if len(variants) > 0 && !variants[0].Structural() && variants[0].Failed == "" {
			want = 1
		}
		if got := countPassedShort(line); got != want {
			t.Errorf("%q: got %d, want %d", line, got, want)
		}
	})
}
