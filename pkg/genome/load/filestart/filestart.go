// Package filestart fetches the start of a file on a site, and cuts its text after the last whole line.
package filestart

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"
)

const (
	// fetchedBytes is enough for hundreds of rows, also after the header of a VCF file.
	fetchedBytes = 64 << 10
	maxText      = 4 << 20
)

// Start is the first bytes of a file, as the site stores them.
type Start struct {
	Data  []byte
	Whole bool  // Data is all of the file
	Size  int64 // of the whole file; -1 if unknown
}

// Fetch asks for a range. If the site sends the whole file instead, Fetch reads no more than that range.
func Fetch(ctx context.Context, client *http.Client, at *url.URL) (Start, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, at.String(), nil)
	if err != nil {
		return Start{}, err
	}
	req.Header.Set("Range", fmt.Sprintf("bytes=0-%d", fetchedBytes-1))
	req.Header.Set("Accept-Encoding", "identity")

	resp, err := client.Do(req)
	if err != nil {
		return Start{}, err
	}
	defer resp.Body.Close()

	if resp.StatusCode != http.StatusOK && resp.StatusCode != http.StatusPartialContent {
		return Start{}, fmt.Errorf("%s: the server returned %s", at, resp.Status)
	}

	data, err := io.ReadAll(io.LimitReader(resp.Body, fetchedBytes))
	if err != nil {
		return Start{}, fmt.Errorf("%s: %w", at, err)
	}

	size := fileSize(resp)
	if size < 0 && len(data) < fetchedBytes {
		size = int64(len(data))
	}
	return Start{Data: data, Whole: size == int64(len(data)), Size: size}, nil
}

// fileSize returns the size of the whole file, or -1.
func fileSize(resp *http.Response) int64 {
	if resp.StatusCode == http.StatusOK {
		return resp.ContentLength
	}

	_, total, _ := strings.Cut(resp.Header.Get("Content-Range"), "/")
	size, err := strconv.ParseInt(total, 10, 64)
	if err != nil {
		return -1
	}
	return size
}

// Lines returns the text that decode makes of the start. Only the text of a whole file can end within a line.
func (s Start) Lines(decode func(io.Reader) (io.Reader, error)) ([]byte, error) {
	decoded, err := decode(bytes.NewReader(s.Data))
	if err != nil {
		return nil, err
	}

	text, err := io.ReadAll(io.LimitReader(decoded, maxText))
	endsWithRange := !s.Whole && errors.Is(err, io.ErrUnexpectedEOF)
	if err != nil && !endsWithRange {
		return nil, err
	}
	if s.Whole && len(text) < maxText {
		return text, nil
	}

	for end := len(text); end > 0; end-- {
		isEscaped := end > 1 && text[end-2] == '\\' // in a dump, such a line break is part of a value
		if text[end-1] == '\n' && !isEscaped {
			return text[:end], nil
		}
	}
	return nil, fmt.Errorf("the first %d bytes of text have no line end", len(text))
}
