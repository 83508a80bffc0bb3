package tabix

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

var asVCF = Columns{Sequence: 1, Start: 2, VCF: true}

func TestEndOfAVCFRecord(t *testing.T) {
	for record, want := range map[string]int{
		"ACG A . . .":                         102,
		"A <DEL> . . END=200":                 200,
		"A <DEL> . . CIEND=300;END=200":       200,
		"A <DEL> . . SVLEN=50;END=200":        200,
		"A <DEL> . . CIEND=300;SVLEN=50":      150,
		"A <DEL> . . END=.;SVLEN=-50":         150,
		"A <DEL> . . SVLEN=.":                 100,
		"A <INS:ME> . . SVLEN=50":             100,
		"A ACGT . . SVLEN=3":                  100,
		"A <INS>,<DUP>,C . . SVLEN=900,50,.":  150,
		"A <DEL>,<INV> . . MYSVLEN=9;SVLEN=5": 105,
	} {
		_, end, err := asVCF.place([]byte(strings.ReplaceAll("1 100 . "+record, " ", "\t")))
		if end != want || err != nil {
			t.Errorf("%s at 100 ends at %d, %v; want %d", record, end, err, want)
		}
	}
}

// With an index that lacks the lengths, Each still returns the same lines as a full scan.
func TestIndexLengths(t *testing.T) {
	r := rand.New(rand.NewPCG(7, 8))
	var text strings.Builder
	for _, sequence := range []string{"1", "2"} {
		for i := range 2000 {
			fmt.Fprintf(&text, "%s\t%d\t.\tN\t<DEL>\t.\t.\tSVLEN=%d\n", sequence, 1+5000*i, r.IntN(1<<r.IntN(21)))
		}
	}

	name := filepath.Join(t.TempDir(), "table.gz")
	write(t, name, text.String(), 2)
	f, err := Open(name)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()

	f.index.VCF = true
	if err := f.IndexLengths(); err != nil {
		t.Fatal(err)
	}
	compare(t, f, text.String(), 50)
}

func TestOfTwoIndexesTheNewerThatFitsCounts(t *testing.T) {
	const rows = "1\t5\t5\t9\n1\t70000\t70000\t70009\n"
	dir := t.TempDir()

	// Each index is told by its column of the end.
	indexOf := func(table string, endColumn int) []byte {
		write(t, filepath.Join(dir, "other.gz"), table, endColumn)
		index, _ := os.ReadFile(filepath.Join(dir, "other.gz.tbi"))
		return index
	}
	third, fourth, stale := indexOf(rows, 3), indexOf(rows, 4), indexOf("1\t5\t5\n", 2)

	name := filepath.Join(dir, "table.gz")
	write(t, name, rows, 2)

	for _, endings := range [][2]string{{".tbi", ".csi"}, {".csi", ".tbi"}} {
		for _, c := range []struct {
			older, newer []byte
			want         int // 0 for an error about the newer
		}{{stale, third, 3}, {fourth, third, 3}, {fourth, stale, 4}, {stale, stale, 0}} {
			for i, index := range [][]byte{c.older, c.newer} {
				written := time.Unix(int64(1e9+i), 0)
				os.WriteFile(name+endings[i], index, 0o600)
				os.Chtimes(name+endings[i], written, written)
			}

			f, err := Open(name)
			if err != nil {
				if c.want != 0 || !strings.Contains(err.Error(), name+endings[1]) {
					t.Errorf("with a newer %s: %v, want the index of column %d", endings[1], err, c.want)
				}
				continue
			}

			if got := f.Columns().End; got != c.want {
				t.Errorf("with a newer %s: got the index of column %d, want %d", endings[1], got, c.want)
			}
			f.Close()
		}
	}
}
