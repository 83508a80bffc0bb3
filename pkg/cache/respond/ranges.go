package respond

import (
	"crypto/rand"
	"math"
	"net/http"
	"strconv"
	"strings"
	"time"

	"mirrornet/pkg/protocol/rfc9111"
)

// Limits on a Range header.
const (
	maxRanges   = 200 // as in Apache; zsync sends 20
	maxOverlaps = 2
)

// span is a part of the body.
type span struct{ start, length int }

func (s span) contentRange(size int) string {
	return "bytes " + strconv.Itoa(s.start) + "-" + strconv.Itoa(s.start+s.length-1) + "/" + strconv.Itoa(size)
}

type rangeResult int

const (
	rangeIgnored rangeResult = iota
	rangePartial
	rangeUnsatisfiable
)

// ranges evaluates Range and If-Range.
func (resp *response) ranges() ([]span, rangeResult) {
	lines := resp.r.Header["Range"]
	if len(lines) != 1 || resp.body.Len() == 0 || !resp.ifRange() {
		// An empty body is sent with status 200, for clients that always use Range as a size limit.
		return nil, rangeIgnored
	}
	return parseRange(lines[0], resp.body.Len())
}

// ifRange reports whether If-Range is absent or matches the current identity representation (§13.1.5).
func (resp *response) ifRange() bool {
	lines := resp.r.Header["If-Range"]
	switch {
	case len(lines) == 0:
		return true
	case len(lines) > 1:
		return false
	}
	if t, rest, ok := scanTag(lines[0]); ok {
		return strings.TrimSpace(rest) == "" && resp.tag.opaque != "" && !t.weak && t == resp.tag
	}
	t, ok := rfc9111.ParseDate(lines[0])
	modified, known := resp.date("Last-Modified")
	generated, dated := resp.date("Date")
	// Last-Modified is a weak validator if it is within a second of Date (§8.8.2.2).
	return ok && known && dated && t.Equal(modified) && generated.Sub(modified) >= time.Second
}

// parseRange parses a Range header (§14.2) for a body of size > 0 bytes.
func parseRange(s string, size int) ([]span, rangeResult) {
	unit, set, ok := strings.Cut(s, "=")
	if !ok || !strings.EqualFold(strings.TrimSpace(unit), "bytes") {
		return nil, rangeIgnored
	}

	var spans []span
	specs, total := 0, 0
	for spec := range strings.SplitSeq(set, ",") {
		spec = strings.Trim(spec, " \t")
		if spec == "" {
			continue
		}
		specs++
		if specs > maxRanges {
			return nil, rangeIgnored
		}

		part, ok := parseSpec(spec, size)
		if !ok {
			return nil, rangeIgnored
		}
		if part.length > 0 {
			spans = append(spans, part)
			total += part.length // at most maxRanges × size
		}
	}

	switch {
	case specs == 0:
		return nil, rangeIgnored
	case len(spans) == 0:
		return nil, rangeUnsatisfiable
	case len(spans) > 1 && (total > size || overlaps(spans) > maxOverlaps):
		return nil, rangeIgnored
	}
	return spans, rangePartial
}

// parseSpec parses one range-spec. The span is empty if it lies outside the body. It returns false for invalid syntax.
func parseSpec(spec string, size int) (span, bool) {
	first, last, ok := strings.Cut(spec, "-")
	if !ok {
		return span{}, false
	}
	if first == "" {
		n, ok := parsePos(last)
		n = min(n, size)
		return span{size - n, n}, ok
	}
	start, ok := parsePos(first)
	if !ok {
		return span{}, false
	}
	end := size - 1
	if last != "" {
		n, ok := parsePos(last)
		if !ok || n < start {
			return span{}, false
		}
		end = min(n, end)
	}
	return span{start, max(0, end-start+1)}, true
}

// parsePos parses a byte position and caps it to avoid overflow.
func parsePos(s string) (int, bool) {
	if s == "" {
		return 0, false
	}
	n := 0
	for i := range len(s) {
		if s[i] < '0' || s[i] > '9' {
			return 0, false
		}
		n = min(n*10+int(s[i]-'0'), math.MaxInt/32)
	}
	return n, true
}

func overlaps(spans []span) (n int) {
	for i, a := range spans {
		for _, b := range spans[:i] {
			if a.start < b.start+b.length && b.start < a.start+a.length {
				n++
			}
		}
	}
	return n
}

// partial writes a 206 (§15.3.7), in several parts if there are several spans.
func (resp *response) partial(spans []span) (int, int64, error) {
	resp.h.Del("Content-Md5")
	resp.h.Del("Content-Digest")

	size := resp.body.Len()
	if len(spans) == 1 {
		resp.h.Set("Content-Range", spans[0].contentRange(size))
		return resp.sendPieces(http.StatusPartialContent, piece{span: spans[0]})
	}

	boundary := rand.Text()
	typ := ""
	if t := resp.h.Get("Content-Type"); t != "" {
		typ = "Content-Type: " + t + "\r\n"
	}
	resp.h.Set("Content-Type", "multipart/byteranges; boundary="+boundary)

	var pieces []piece
	for i, s := range spans {
		head := "\r\n--" + boundary + "\r\n" + typ + "Content-Range: " + s.contentRange(size) + "\r\n\r\n"
		if i == 0 {
			head = head[2:]
		}
		pieces = append(pieces, piece{head, s})
	}
	pieces = append(pieces, piece{text: "\r\n--" + boundary + "--\r\n"})
	return resp.sendPieces(http.StatusPartialContent, pieces...)
}
