package annotate

import (
	"archive/zip"
	"bytes"
	"compress/flate"
	"errors"
	"hash/crc32"
	"io"
	"io/fs"

	"github.com/xuri/excelize/v2"
)

// This file puts the rows into the ZIP file of a workbook. excelize writes all the rest, but would take most of the
// command's time for the cells.

const (
	sheetPart = "xl/worksheets/sheet1.xml"
	endOfRows = "</sheetData>"
)

// writeArchive writes a workbook whose only sheet is empty, and gives that sheet the XML of its rows.
func writeArchive(out io.Writer, file *excelize.File, rows io.Reader) error {
	written, err := file.WriteToBuffer()
	if err != nil {
		return err
	}
	empty, err := zip.NewReader(bytes.NewReader(written.Bytes()), int64(written.Len()))
	if err != nil {
		return err
	}

	emptySheet, err := fs.ReadFile(empty, sheetPart)
	if err != nil {
		return err
	}
	end := bytes.Index(emptySheet, []byte(endOfRows))
	if end < 0 {
		return errors.New("the workbook's sheet has no place for rows")
	}
	filledSheet := io.MultiReader(bytes.NewReader(emptySheet[:end]), rows, bytes.NewReader(emptySheet[end:]))

	archive := zip.NewWriter(out)
	if err := addPart(archive, sheetPart, filledSheet); err != nil {
		return err
	}
	for _, part := range empty.File {
		if part.Name == sheetPart {
			continue
		}
		if err := archive.Copy(part); err != nil {
			return err
		}
	}
	return archive.Close()
}

// addPart compresses a part before it writes its header. Excel calls a workbook damaged if a part exceeds 4 GiB, and
// that header does not say so.
func addPart(archive *zip.Writer, name string, content io.Reader) error {
	// The default level would take twice as long, to save a sixth of the bytes.
	var compressed bytes.Buffer
	compressor, err := flate.NewWriter(&compressed, flate.BestSpeed)
	if err != nil {
		return err
	}

	checksum := crc32.NewIEEE()
	size, err := io.Copy(io.MultiWriter(compressor, checksum), content)
	if err != nil {
		return blameTempFolder(err)
	}
	if err := compressor.Close(); err != nil {
		return err
	}

	const withDeflate = 20 // version 2.0 of ZIP
	part, err := archive.CreateRaw(&zip.FileHeader{Name: name, Method: zip.Deflate, CRC32: checksum.Sum32(),
		CreatorVersion: withDeflate, ReaderVersion: withDeflate,
		CompressedSize64: uint64(compressed.Len()), UncompressedSize64: uint64(size)})
	if err != nil {
		return err
	}

	_, err = compressed.WriteTo(part)
	return err
}
