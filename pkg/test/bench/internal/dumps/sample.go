package dumps

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"strings"
)

// Row holds the text of each column that is not NULL.
type Row map[string]string

// Sample returns up to n different rows of a table, spread evenly over its file. It reads only those rows, and skips a
// row with an escaped tab or line break.
func Sample(dir, name string, n int) ([]Row, error) {
	schema, err := ReadSchema(dir)
	if err != nil {
		return nil, err
	}
	definition := schema.tables[name]
	if definition == nil {
		return nil, fmt.Errorf("the schema of %s has no table %s", dir, name)
	}

	lines, err := sampleLines(filepath.Join(dir, name+".txt"), int64(n))
	if err != nil {
		return nil, err
	}

	var rows []Row
	for _, line := range lines {
		fields := strings.Split(line, "\t")
		if len(fields) != len(definition.Columns) {
			continue
		}

		row := Row{}
		for i, text := range fields {
			if text != `\N` {
				row[definition.Columns[i].Name] = text
			}
		}
		rows = append(rows, row)
	}
	return rows, nil
}

// Names maps the column TABLE_id of a small table to its column name.
func Names(dir, table string) (map[string]string, error) {
	rows, err := Sample(dir, table, math.MaxInt32)

	names := map[string]string{}
	for _, row := range rows {
		names[row[table+"_id"]] = row["name"]
	}
	return names, err
}

// sampleLines cuts a file into n equal parts, and returns the first line that starts in each.
func sampleLines(path string, n int64) (lines []string, err error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()

	info, err := f.Stat()
	if err != nil {
		return nil, err
	}

	n = min(n, info.Size())
	in := bufio.NewReader(nil)
	next := int64(0) // where the line after the last sampled one starts
	for part := range n {
		from, to := info.Size()*part/n, info.Size()*(part+1)/n
		if next >= to {
			continue
		}

		if from > next {
			in.Reset(io.NewSectionReader(f, from-1, info.Size()))
			rest, _ := in.ReadString('\n') // the next read repeats an error
			next = from - 1 + int64(len(rest))
		}

		in.Reset(io.NewSectionReader(f, next, info.Size()))
		line, err := in.ReadString('\n')
		if err != nil && !errors.Is(err, io.EOF) {
			return nil, err
		}
		if line != "" {
			lines = append(lines, strings.TrimSuffix(line, "\n"))
		}
		next += int64(len(line))
	}
	return lines, nil
}
