package fasta

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
)

// record is one line of a .fai file.
type record struct {
	length      int64
	start       int64 // uncompressed offset of the first base
	bases, line int64 // bases and bytes per line
}

// at returns the offset of a 0-based position.
func (r record) at(base int) int64 {
	return r.start + int64(base)/r.bases*r.line + int64(base)%r.bases
}

// readIndex parses a .fai file: name, length, offset, bases per line, bytes per line.
func readIndex(text string) (map[string]record, []string, error) {
	all := map[string]record{}
	var names []string
	number := 0
	for line := range strings.Lines(text) {
		number++
		columns := strings.Split(strings.TrimRight(line, "\r\n"), "\t")
		if len(columns) < 5 {
			return nil, nil, fmt.Errorf("line %d has %d columns, not 5", number, len(columns))
		}

		var n [4]int64
		for i := range n {
			var err error
			if n[i], err = strconv.ParseInt(columns[i+1], 10, 64); err != nil || n[i] < 0 || n[i] > math.MaxInt64>>20 {
				return nil, nil, fmt.Errorf("line %d: column %d is %.50q, which is not a valid length or offset", number,
					i+2, columns[i+1])
			}
		}

		r := record{n[0], n[1], n[2], n[3]}
		linesFit := r.bases != 0 && r.line >= r.bases && r.line <= r.bases+2
		if r.length > 0 && (!linesFit || r.length > math.MaxInt64>>22) {
			return nil, nil, fmt.Errorf("line %d: lines of %d bytes cannot hold %d bases", number, r.line, r.bases)
		}
		if _, twice := all[columns[0]]; twice {
			return nil, nil, fmt.Errorf("line %d: the sequence %.100q appears twice", number, columns[0])
		}

		all[columns[0]] = r
		names = append(names, columns[0])
	}

	if len(all) == 0 {
		return nil, nil, errors.New("there is no sequence")
	}
	return all, names, nil
}

// indexer builds a .fai file from consecutive chunks of a FASTA file.
type indexer struct {
	strings.Builder

	name    string
	record  record
	at      int64 // offset of the current line
	number  int64 // line number
	line    []byte
	length  int64 // bytes of the current line already dropped from line
	last    bool  // the previous line was short, so it must end the sequence
	started bool
}

// maxName limits the length of a header line.
const maxName = 1 << 20

func (idx *indexer) read(data []byte) error {
	for len(data) > 0 {
		i := bytes.IndexByte(data, '\n')
		piece := data
		if i >= 0 {
			piece = data[:i+1]
		}
		data = data[len(piece):]
		// For a sequence line, only the length and the last two bytes matter.
		if len(idx.line) > 0 && idx.line[0] != '>' && len(idx.line) > 2 {
			idx.length += int64(len(idx.line) - 2)
			idx.line = append(idx.line[:0], idx.line[len(idx.line)-2:]...)
		}
		idx.line = append(idx.line, piece...)
		if len(idx.line) > maxName && idx.line[0] == '>' {
			return fmt.Errorf("line %d: the name of a sequence has more than %d bytes", idx.number+1, maxName)
		}
		if i >= 0 {
			if err := idx.endLine(); err != nil {
				return err
			}
		}
	}
	return nil
}

func (idx *indexer) endLine() error {
	idx.number++
	length := idx.length + int64(len(idx.line))
	text := bytes.TrimSuffix(bytes.TrimSuffix(idx.line, []byte("\n")), []byte("\r"))
	bases := length - int64(len(idx.line)-len(text))
	start := idx.at
	idx.at += length
	first := idx.line[0]
	idx.line, idx.length = idx.line[:0], 0

	switch {
	case first == '>' && bases == int64(len(text)):
		idx.flush()
		fields := bytes.Fields(text[1:])
		if len(fields) == 0 {
			return fmt.Errorf("line %d has no name: write > and the name of the sequence", idx.number)
		}

		idx.name = string(fields[0])
		idx.record = record{start: idx.at}
		idx.started = true
		idx.last = false
	case !idx.started && bases > 0:
		return fmt.Errorf("line %d is no FASTA: the file must start with > and a sequence name", idx.number)
	case bases == 0:
		idx.last = true
	case idx.last:
		return fmt.Errorf("line %d comes after a shorter line of the sequence %.100s: all lines but the last must "+
			"have the same length, as samtools and Ensembl write them", idx.number, idx.name)
	case idx.record.bases == 0:
		idx.record.bases = bases
		idx.record.line = length
		idx.record.start = start
		idx.record.length = bases
	case bases > idx.record.bases:
		return fmt.Errorf("line %d is longer than those before it: all lines of a sequence but the last must have the "+
			"same length", idx.number)
	default:
		idx.last = bases < idx.record.bases || length != idx.record.line
		idx.record.length += bases
	}
	return nil
}

func (idx *indexer) flush() {
	if idx.started {
		r := idx.record
		fmt.Fprintf(idx, "%s\t%d\t%d\t%d\t%d\n", idx.name, r.length, r.start, r.bases, r.line)
	}
}

// end finishes the last line and sequence.
func (idx *indexer) end() error {
	if len(idx.line) > 0 {
		if err := idx.endLine(); err != nil {
			return err
		}
	}
	idx.flush()
	return nil
}
