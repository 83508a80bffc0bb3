package geoupdate

import (
	"archive/tar"
	"bufio"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"net/http"
	"path"
	"strings"
)

const (
	headBytes     = 512 // enough to recognise a format
	maxGzipLayers = 2   // some servers compress a .gz file again
	tarMagicAt    = 257
)

// unpack copies the database in body to w. The body is a database or a tar archive with one, with or without gzip.
// Neither the body nor any unpacked form of it may exceed limit.
func unpack(w io.Writer, body io.Reader, limit int64) error {
	err := copyDatabase(w, body, limit)
	if err == io.ErrUnexpectedEOF { // a wrapped one is the transfer's
		return errors.New("the archive is cut off")
	}
	return err
}

func copyDatabase(w io.Writer, body io.Reader, limit int64) error {
	content, head, err := peek(body, limit)
	if err != nil {
		return err
	}

	for layer := 0; layer < maxGzipLayers && bytes.HasPrefix(head, []byte("\x1f\x8b")); layer++ {
		unzipped, err := gzip.NewReader(content)
		if err != nil {
			return err
		}

		content, head, err = peek(unzipped, limit)
		if err != nil {
			return err
		}
	}

	isTar := len(head) > tarMagicAt && bytes.HasPrefix(head[tarMagicAt:], []byte("ustar"))
	if isTar {
		return copyFromTar(w, content, limit)
	}

	if err := wrongFormat(head); err != nil {
		return err
	}

	_, err = io.Copy(w, content)
	return err
}

// peek returns all of r as a reader that fails beyond limit, and its first bytes.
func peek(r io.Reader, limit int64) (io.Reader, []byte, error) {
	buffered := bufio.NewReaderSize(&boundedReader{r: r, limit: limit}, 64<<10)

	head, err := buffered.Peek(headBytes)
	if err != nil && err != io.EOF {
		return nil, nil, err
	}
	return buffered, head, nil
}

// wrongFormat names the usual things that arrive in place of a database.
func wrongFormat(head []byte) error {
	kind := http.DetectContentType(head)
	switch {
	case len(head) == 0:
		return errors.New("the file is empty")
	case strings.HasPrefix(kind, "text/html"):
		return errors.New("the server sent a web page; the URL must lead to the file itself")
	case strings.HasSuffix(kind, "charset=utf-8"):
		return errors.New("the server sent text; the URL must lead to a database in MMDB format")
	case kind == "application/zip":
		return errors.New("the server sent a ZIP archive; the URL must lead to an .mmdb, .mmdb.gz or .tar.gz file")
	}
	return nil
}

// copyFromTar copies the first .mmdb file of an archive.
func copyFromTar(w io.Writer, content io.Reader, limit int64) error {
	archive := tar.NewReader(content)
	for {
		member, err := archive.Next()
		if err == io.EOF {
			return errors.New("the archive holds no .mmdb file")
		}
		if err != nil {
			return err
		}

		name := strings.ToLower(path.Base(member.Name))
		hidden := strings.HasPrefix(name, ".") // macOS adds a file ._NAME for each member
		if member.Typeflag == tar.TypeReg && path.Ext(name) == ".mmdb" && !hidden {
			break
		}
	}

	if _, err := io.Copy(w, &boundedReader{r: archive, limit: limit}); err != nil { // a sparse member expands
		return err
	}

	_, err := io.Copy(io.Discard, content) // gzip's checksum comes last
	return err
}

// A boundedReader fails once it has read more than limit bytes.
type boundedReader struct {
	r     io.Reader
	limit int64
	count int64
}

func (b *boundedReader) Read(p []byte) (int, error) {
	n, err := b.r.Read(p)
	b.count += int64(n)
	if b.count > b.limit {
		return 0, tooLarge(b.limit)
	}
	return n, err
}

func tooLarge(limit int64) error { return fmt.Errorf("the file is larger than %d MiB", limit>>20) }
