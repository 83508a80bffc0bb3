package annotate

import (
	"archive/zip"
	"bytes"
	"compress/flate"
	"io"
	"strconv"
	"strings"
)

// This file mends two things in the sheet that excelize streams, which has no setting for them.

// archive is the ZIP file of a workbook.
type archive struct {
	*zip.Writer
	extent string // the range of the sheet's cells
}

// newArchive compresses at the lowest level. The default would take twice as long, to save a sixth of the bytes.
func newArchive(out io.Writer, extent string) archive {
	a := archive{zip.NewWriter(out), extent}
	a.RegisterCompressor(zip.Deflate, func(w io.Writer) (io.WriteCloser, error) {
		return flate.NewWriter(w, flate.BestSpeed)
	})
	return a
}

// Create implements excelize.ZipWriter.
func (a archive) Create(name string) (io.Writer, error) {
	w, err := a.Writer.Create(name)
	if err != nil || !strings.HasPrefix(name, "xl/worksheets/sheet") {
		return w, err
	}
	return &sheetMender{out: w, extent: a.extent}, nil
}

// sheetMender passes on the XML of a sheet. A user's text has no < there, so it cannot look like a tag.
type sheetMender struct {
	out    io.Writer
	extent string // "" once it is declared

	waiting []byte // follows the last end tag
	mended  []byte
}

func (m *sheetMender) Write(p []byte) (int, error) {
	m.waiting = append(m.waiting, p...)

	// A piece must not end within a number. The sheet itself ends with an end tag.
	lastTag := bytes.LastIndex(m.waiting[:bytes.LastIndexByte(m.waiting, '>')+1], []byte("</"))
	if lastTag < 0 {
		return len(p), nil
	}
	end := lastTag + bytes.IndexByte(m.waiting[lastTag:], '>') + 1
	piece := m.waiting[:end]

	// In its mode read_only, openpyxl reads only the declared range.
	const declared = `<dimension ref="A1"`
	if m.extent != "" && bytes.Contains(piece, []byte(declared)) {
		piece = bytes.Replace(piece, []byte(declared), []byte(`<dimension ref="`+m.extent+`"`), 1)
		m.extent = ""
	}

	m.mended = appendWithExponents(m.mended[:0], piece)
	m.waiting = append(m.waiting[:0], m.waiting[end:]...)
	_, err := m.out.Write(m.mended)
	return len(p), err
}

// appendWithExponents appends XML with its long numbers shortened. excelize spells 3.6e-260 with all its zeros, and
// Excel calls such a workbook damaged.
func appendWithExponents(b, xml []byte) []byte {
	const tag, longestPlain = "<v>", 24

	for {
		before, after, found := bytes.Cut(xml, []byte(tag))
		b = append(b, before...)
		if !found {
			return b
		}
		b, xml = append(b, tag...), after

		length := bytes.IndexByte(after, '<')
		if length <= longestPlain {
			continue
		}

		number, err := strconv.ParseFloat(string(after[:length]), 64)
		if err == nil {
			b, xml = strconv.AppendFloat(b, number, 'E', -1, 64), after[length:]
		}
	}
}
