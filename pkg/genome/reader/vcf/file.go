package vcf

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"mirrornet/pkg/genome/format/tabix"
)

// ErrStop can be returned by the callback of Each to end the iteration without an error.
var ErrStop = errors.New("vcf: stop")

// File is one open VCF file.
type File struct {
	Header
	table *tabix.File
}

// Header is the header of a VCF file.
type Header struct {
	Meta    []Meta   // the lines that start with ##
	Samples []string // in column order, without the collection's prefix
}

// Meta is a header line of the form ##Key=Value.
type Meta struct {
	Key, Value string
	// Fields holds the unquoted fields of a value like <ID=DP,Description="Depth">. It is nil for other values.
	Fields map[string]string
}

func openFile(name string) (*File, error) {
	table, err := tabix.Open(name)
	if err != nil {
		return nil, err
	}
	f := &File{table: table}
	lines, err := table.Header()
	if err == nil {
		f.Header, err = ParseHeader(lines)
	}
	if err != nil {
		table.Close()
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return f, nil
}

// ParseHeader parses the header lines of a VCF file.
func ParseHeader(lines []string) (h Header, err error) {
	for _, line := range lines {
		if text, ok := strings.CutPrefix(line, "##"); ok {
			key, value, _ := strings.Cut(text, "=")
			h.Meta = append(h.Meta, Meta{key, value, metaFields(value)})
		} else if columns := strings.Split(strings.TrimSpace(line), "\t"); columns[0] == "#CHROM" {
			h.Samples = columns[min(fixedColumns+1, len(columns)):]
			return h, nil
		}
	}
	return h, errors.New("the tab-separated header line #CHROM POS ID … is missing; use a VCF file with its header")
}

func metaFields(value string) map[string]string {
	if !strings.HasPrefix(value, "<") || !strings.HasSuffix(value, ">") {
		return nil
	}
	fields := map[string]string{}
	var field []byte
	quoted, escaped := false, false
	for _, b := range []byte(value[1:len(value)-1] + ",") {
		switch {
		case escaped:
			field, escaped = append(field, b), false
		case b == '\\' && quoted:
			escaped = true
		case b == '"':
			quoted = !quoted
		case b == ',' && !quoted:
			key, text, _ := strings.Cut(string(field), "=")
			fields[strings.TrimSpace(key)], field = text, field[:0]
		default:
			field = append(field, b)
		}
	}
	return fields
}

// Each calls each, in file order, for the records that overlap a 1-based, inclusive interval. The Record is reused
// after the call, but its strings and slices of strings may be kept. each may return [ErrStop].
func (f *File) Each(ctx context.Context, sequence string, start, end int, each func(*Record) error) error {
	return ignoreStop(f.table.Each(ctx, sequence, start, end, f.parser(ctx, each)))
}

// EachFrom is like Each, but visits only the records that start in the interval. It is faster for short intervals.
func (f *File) EachFrom(ctx context.Context, sequence string, start, end int, each func(*Record) error) error {
	return ignoreStop(f.table.EachFrom(ctx, sequence, start, end, f.parser(ctx, each)))
}

func (f *File) parser(ctx context.Context, each func(*Record) error) func(line []byte) error {
	r := Record{Header: &f.Header}
	return func(line []byte) error {
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		if err := r.Parse(line); err != nil {
			return err
		}
		return each(&r)
	}
}

func ignoreStop(err error) error {
	if errors.Is(err, ErrStop) {
		return nil
	}
	return err
}
