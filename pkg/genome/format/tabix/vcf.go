package tabix

import (
	"bytes"
	"slices"
	"strconv"

	"mirrornet/pkg/genome/format/bgzip"
)

// This file tells where a VCF record ends.

// Numbers of VCF's columns.
const (
	vcfREF  = 4
	vcfALT  = 5
	vcfINFO = 8
)

// vcfEnd returns the last base of a record at a position, and whether only SVLEN states it, as VCF 4.4 allows.
func vcfEnd(line []byte, position int) (end int, isByLength bool) {
	end = position + max(len(cut(line, vcfREF)), 1) - 1
	info := cut(line, vcfINFO)

	if text := infoValue(info, "END="); text != nil {
		stated, err := strconv.Atoi(string(text))
		if err == nil {
			return max(end, stated), false
		}
	}

	alts := cut(line, vcfALT)
	if bytes.IndexByte(alts, '<') < 0 {
		return end, false
	}

	// SVLEN has a value for each allele, or one for all. Before VCF 4.4, that of a deletion is negative.
	lengths := bytes.Split(infoValue(info, "SVLEN="), []byte(","))
	for i, alt := range bytes.Split(alts, []byte(",")) {
		text := bytes.TrimPrefix(lengths[min(i, len(lengths)-1)], []byte("-"))
		length, err := strconv.ParseInt(string(text), 10, 40)
		if err == nil && coversReference(alt) && position+int(length) > end {
			end, isByLength = position+int(length), true
		}
	}
	return end, isByLength
}

// coversReference reports whether an allele is symbolic, and its SVLEN counts bases of the reference.
func coversReference(alt []byte) bool {
	begins := func(prefix string) bool { return bytes.HasPrefix(alt, []byte(prefix)) }
	return begins("<") && !slices.ContainsFunc([]string{"<INS", "<BND", "<TRA"}, begins)
}

// infoValue returns the value of a key of INFO, or nil. key ends with its equals sign.
func infoValue(info []byte, key string) []byte {
	for from := 0; ; {
		i := bytes.Index(info[from:], []byte(key))
		if i < 0 {
			return nil
		}

		begin := from + i
		from = begin + len(key)
		if begin == 0 || info[begin-1] == ';' { // CIEND is not END
			value, _, _ := bytes.Cut(info[from:], []byte(";"))
			return value
		}
	}
}

// EndsByLength reports whether a line is a VCF record whose end only SVLEN states.
func (f *File) EndsByLength(line []byte) bool {
	if !f.index.VCF {
		return false
	}

	_, isByLength := vcfEnd(line, 0)
	return isByLength
}

// IndexLengths reads the whole file, so that [File.Each] finds the records that [File.EndsByLength] in all their bases.
// An index of tabix 1.16 has them only at their first. It must be called before the file is shared.
func (f *File) IndexLengths() error {
	var line []byte
	var at chunk

	err := f.table.Read(bgzip.Offset{}, nil, func(block bgzip.Offset, data []byte) (bool, error) {
		at.to = uint64(block.File) << 16
		for piece := range bytes.Lines(data) {
			if len(line) == 0 {
				at.from = at.to
			}
			line = append(line, piece...)
			at.to += uint64(len(piece))

			if bytes.HasSuffix(line, []byte("\n")) {
				f.addLength(bytes.TrimRight(line, "\r\n"), at)
				line = line[:0]
			}
		}
		return true, checkLength(f.table, line)
	})

	f.addLength(line, at) // the last line may lack its newline
	return err
}

// addLength notes a line if SVLEN takes it beyond the smallest bin of its position.
func (f *File) addLength(line []byte, at chunk) {
	if len(line) == 0 || line[0] == f.index.Comment || !f.EndsByLength(line) {
		return
	}

	start, end, err := f.Interval(line)
	i := slices.Index(f.index.names, string(cut(line, f.index.Sequence)))
	leavesBin := (start-1)>>f.index.minShift != (end-1)>>f.index.minShift
	if err == nil && i >= 0 && leavesBin {
		s := &f.index.sequences[i]
		s.long = append(s.long, longLine{start - 1, end, at})
	}
}
