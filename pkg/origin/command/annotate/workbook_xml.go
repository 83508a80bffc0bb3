package annotate

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
)

// This file spells the cells and rows of a sheet, and keeps them until the workbook is written.

// cellXML is what follows the reference of a cell, as in <c r="B7". It is empty for an empty cell.
type cellXML []byte

// plainStyle is that of a cell without a format.
const plainStyle = 0

func (c cellXML) withStyle(style int) cellXML {
	if style == plainStyle {
		return c
	}

	c = append(c, ` s="`...)
	c = strconv.AppendInt(c, int64(style), 10)
	return append(c, '"')
}

// setNumber reuses the memory of the cell's earlier content, as setText does.
func (c *cellXML) setNumber(value float64, style int) {
	start := append((*c)[:0].withStyle(style), "><v>"...)
	b := strconv.AppendFloat(start, value, 'f', -1, 64)

	// Excel calls a workbook damaged if 3.6e-260 is spelt with all its zeros.
	const longestPlain = 24
	if len(b)-len(start) > longestPlain {
		b = strconv.AppendFloat(start, value, 'E', -1, 64)
	}
	*c = append(b, "</v></c>"...)
}

// excelEscape is how Excel spells a character by its code, as _x0041_ for A.
var excelEscape = regexp.MustCompile(`^_x[0-9A-Fa-f]{4}_`)

// setText takes a text that has passed checkCell.
func (c *cellXML) setText(text string, style int) {
	b := append((*c)[:0].withStyle(style), ` t="inlineStr"><is><t`...)
	if strings.TrimSpace(text) != text {
		b = append(b, ` xml:space="preserve"`...)
	}
	b = append(b, '>')

	for i := range len(text) {
		switch char := text[i]; {
		case char == '<':
			b = append(b, "&lt;"...)
		case char == '>':
			b = append(b, "&gt;"...)
		case char == '&':
			b = append(b, "&amp;"...)
		// Other underscores stay, as in score_x, because not every reader undoes this.
		case char == '_' && strings.HasPrefix(text[i:], "_x") && excelEscape.MatchString(text[i:]):
			b = append(b, "_x005F_"...)
		default:
			b = append(b, char)
		}
	}
	*c = append(b, "</t></is></c>"...)
}

// rowsInMemory is the size up to which the rows need no temporary file. Only tests change it.
var rowsInMemory = 16 << 20

// rowsXML collects the rows of a sheet. Its owner must call close.
type rowsXML struct {
	earlier *os.File // nil until the rows have exceeded rowsInMemory
	latest  []byte
}

// add appends the row with a number, which counts from 1.
func (r *rowsXML) add(number int, columns []column) error {
	if r.latest == nil {
		r.latest = make([]byte, 0, rowsInMemory+rowsInMemory/16)
	}

	row := strconv.Itoa(number) + `"`
	b := append(r.latest, `<row r="`...)
	b = append(b, row...)
	b = append(b, '>')

	for i := range columns {
		if c := &columns[i]; len(c.xml) > 0 {
			b = append(b, `<c r="`...)
			b = append(b, c.letters...)
			b = append(b, row...)
			b = append(b, c.xml...)
		}
	}
	r.latest = append(b, "</row>"...)

	if len(r.latest) < rowsInMemory {
		return nil
	}
	return blameTempFolder(r.moveToFile())
}

func (r *rowsXML) moveToFile() (err error) {
	if r.earlier == nil {
		r.earlier, err = os.CreateTemp("", "annotate-")
		if err != nil {
			return err
		}

		// The file holds results. Without a name, it goes with the process, however that ends.
		if err := os.Remove(r.earlier.Name()); err != nil {
			return err
		}
	}

	_, err = r.earlier.Write(r.latest)
	r.latest = r.latest[:0]
	return err
}

// all returns the rows so far. No more may be added.
func (r *rowsXML) all() (io.Reader, error) {
	latest := bytes.NewReader(r.latest)
	if r.earlier == nil {
		return latest, nil
	}

	_, err := r.earlier.Seek(0, io.SeekStart)
	return io.MultiReader(r.earlier, latest), blameTempFolder(err)
}

func (r *rowsXML) close() {
	if r.earlier != nil {
		r.earlier.Close()
	}
}

// blameTempFolder explains a failure of the file that collects the rows. It may be on another disk than the output. err
// may be nil.
func blameTempFolder(err error) error {
	failed, ok := errors.AsType[*fs.PathError](err)
	if !ok {
		return err
	}
	return fmt.Errorf("a workbook's rows are collected in the temporary folder %s: %w. Make room there, or name "+
		"another folder in TMPDIR", filepath.Dir(failed.Path), failed.Err)
}
