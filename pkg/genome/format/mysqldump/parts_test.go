package mysqldump

import (
	"bufio"
	"fmt"
	"slices"
	"strings"
	"testing"
)

// Joined parts are the rows that are read whole, in the same lines.
func FuzzRowsInParts(f *testing.F) {
	long := strings.Repeat("ACGTT", 20)
	for _, end := range []string{"", "\n", "\r\n2\tA\n", "\\N\n", "\tx\n", "\\\nA\n3\t" + long, "é\xff" + long + "\n"} {
		f.Add("1\t" + long + end)
	}

	f.Fuzz(func(t *testing.T, text string) {
		read := func(unit int) (rows []string, r *Rows) {
			r = NewRows("f", nil)
			r.r = bufio.NewReaderSize(strings.NewReader(text), 16)
			r.InParts(unit)

			var earlier []byte
			for r.Next() {
				fields := r.Fields()
				if r.Offset() != int64(len(earlier)) || len(earlier)%4 != 0 {
					t.Fatalf("offset %d after %d bytes", r.Offset(), len(earlier))
				}
				if r.More() {
					earlier = append(earlier, fields[1].Data...)
					continue
				}

				if len(earlier) > 0 {
					fields[1].Data, earlier = append(earlier, fields[1].Data...), nil
				}
				rows = append(rows, fmt.Sprint(r.Line(), r.Unterminated(), fields, r.Bytes()))
			}
			return rows, r
		}

		want, whole := read(0)
		got, parts := read(4)
		if !slices.Equal(got, want) || fmt.Sprint(parts.Err()) != fmt.Sprint(whole.Err()) {
			t.Errorf("got %v, %v; want %v, %v", got, parts.Err(), want, whole.Err())
		}
	})
}
