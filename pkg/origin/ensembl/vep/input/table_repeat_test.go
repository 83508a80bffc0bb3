package input

import (
	"fmt"
	"strings"
	"testing"

	"mirrornet/pkg/origin/ensembl"
)

// A cohort has more columns than are searched for titles.
func TestEachSampleOfACohortGetsItsGenotype(t *testing.T) {
	lines := []string{"#CHROM\tPOS\tID\tREF\tALT\tQUAL\tFILTER\tINFO\tFORMAT", "7\t100\t.\tT\tC\t9\tPASS\t.\tGT:DP"}
	var wantTitles, wantRow string
	for n := range 2504 {
		lines[0] += fmt.Sprintf("\ts%d", n)
		lines[1] += fmt.Sprintf("\t0/%d:30", n%2)
		wantTitles += fmt.Sprintf("s%d_GT\t", n)
		wantRow += fmt.Sprintf("0/%d\t", n%2)
	}
	wantTitles, wantRow = lines[0][1:]+"\t"+wantTitles, lines[1]+"\t"+wantRow

	var titles string
	ignore := func(string) {}
	options := TableOptions{Remark: ignore, Offer: ignore, Titles: func(cells string) { titles = cells }}
	next := options.ReadTables(sourceOf(lines))

	var row ensembl.Line
	for range lines {
		var err error
		if row, err = next(); err != nil {
			t.Fatal(err)
		}
	}

	if titles != wantTitles || row.Row != wantRow {
		t.Errorf("got %d titles and %d cells, want %d with each sample's genotype", strings.Count(titles, "\t"),
			strings.Count(row.Row, "\t"), strings.Count(wantRow, "\t"))
	}
}
