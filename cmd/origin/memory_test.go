package main

import (
	"bufio"
	"context"
	"database/sql"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"testing"

	_ "modernc.org/sqlite"
)

const (
	denseVariants = 140_000 // the number in 400 kb of the human genome
	denseBases    = 1000    // length of the interval that holds them
)

// The race detector more than doubles the memory of a process.
var hasRaceDetector bool

// TestMemoryOfLongResponse requests a long list of variants in each format. The origin's memory must not grow with the
// length of the response.
func TestMemoryOfLongResponse(t *testing.T) {
	if testing.Short() {
		t.Skip("size: responses with 140,000 variants")
	}
	file := sampleFile(t)
	region := addDenseVariants(t, file)

	for _, format := range []string{"application/json", "text/x-gff3", "text/xml", "text/x-bed"} {
		t.Run(format, func(t *testing.T) {
			ctx, stop := context.WithCancel(t.Context())
			c := exec.CommandContext(ctx, "origin", "serve", "--listen", "127.0.0.1:0", "--db", file)
			out, err := c.StdoutPipe()
			must(t, err)
			must(t, c.Start())
			defer c.Wait()
			defer stop()
			line, err := bufio.NewReader(out).ReadString('\n')
			must(t, err)
			url := strings.TrimSpace(strings.TrimPrefix(line, "serving "))
			res, err := http.Get(url + "/overlap/region/human/" + region + "?feature=variation;content-type=" + format)
			must(t, err)
			defer res.Body.Close()
			n, err := io.Copy(io.Discard, res.Body)
			if err != nil || res.StatusCode != http.StatusOK || n < denseVariants*30 {
				t.Fatalf("%s with %d bytes, %v", res.Status, n, err)
			}
			peak := peakMemory(t, c.Process.Pid)
			t.Logf("response of %d MiB, peak memory %d MiB", n>>20, peak>>20)
			if peak > 300<<20 && !hasRaceDetector {
				t.Errorf("the origin took %d MiB, want at most 300", peak>>20)
			}
		})
	}
}

// addDenseVariants adds many variants to the sample genome and returns the interval that holds them.
func addDenseVariants(t *testing.T, file string) (region string) {
	t.Helper()
	db, err := sql.Open("sqlite", file)
	must(t, err)
	defer db.Close()
	var table string
	err = db.QueryRow(
		`SELECT name FROM sqlite_master WHERE type = 'table' AND name LIKE 'homo_sapiens_variation%.variation_feature'`).Scan(&table)
	must(t, err)
	core := strings.Replace(strings.TrimSuffix(table, ".variation_feature"), "_variation", "_core", 1)
	var name string
	var template, start int64
	err = db.QueryRow(
		fmt.Sprintf(`SELECT v.variation_feature_id, s.name, v.seq_region_start FROM %q v JOIN %q s USING (seq_region_id)
		WHERE v.display = 1 AND v.somatic = 0 ORDER BY v.seq_region_start LIMIT 1`, table, core+".seq_region")).Scan(
		&template, &name, &start)
	must(t, err)
	rows, err := db.Query(fmt.Sprintf("SELECT * FROM %q LIMIT 0", table))
	must(t, err)
	columns, err := rows.Columns()
	rows.Close()
	must(t, err)
	values := make([]string, len(columns))
	for i, c := range columns {
		switch c {
		case "variation_feature_id":
			values[i] = "1000000000 + n"
		case "seq_region_start", "seq_region_end":
			values[i] = fmt.Sprintf("v.seq_region_start + n %% %d", denseBases)
		default:
			values[i] = "v." + c
		}
	}
	_, err = db.Exec(
		fmt.Sprintf(`WITH RECURSIVE numbers(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM numbers WHERE n < %[1]d)
		INSERT INTO %[2]q SELECT %[3]s FROM numbers, %[2]q v WHERE v.variation_feature_id = %[4]d`,
			denseVariants, table, strings.Join(values, ", "), template))
	must(t, err)
	return fmt.Sprintf("%s:%d-%d", name, start, start+denseBases)
}

// peakMemory returns the peak resident memory of a process in bytes.
func peakMemory(t *testing.T, pid int) int64 {
	t.Helper()
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	if err != nil {
		t.Skip("this system does not report peak memory")
	}
	found := regexp.MustCompile(`VmHWM:\s+(\d+) kB`).FindSubmatch(status)
	if found == nil {
		t.Skip("this kernel does not report peak memory")
	}
	kB, _ := strconv.ParseInt(string(found[1]), 10, 64)
	return kB << 10
}
