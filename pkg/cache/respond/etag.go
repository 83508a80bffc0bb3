package respond

import (
	"net/http"
	"slices"
	"strings"
)

// tag is an entity tag (RFC 9110 §8.8.3). A tag with an empty opaque part is treated as absent.
type tag struct {
	opaque string // between the quotes
	weak   bool
}

func (t tag) String() string {
	if t.weak {
		return `W/"` + t.opaque + `"`
	}
	return `"` + t.opaque + `"`
}

// of returns the tag for a content coding. A weak tag is the same for all codings.
func (t tag) of(coding string) tag {
	if t.weak || t.opaque == "" || coding == "" {
		return t
	}
	t.opaque += "-" + coding
	return t
}

// covers reports whether other is the tag of t in any coding.
func (t tag) covers(other tag) bool {
	if t.opaque == "" {
		return false
	}
	if other.opaque == t.opaque {
		return true
	}
	coding, ok := strings.CutPrefix(other.opaque, t.opaque+"-")
	return ok && !t.weak && isCoding(coding)
}

// scanTag parses the entity tag at the start of s.
func scanTag(s string) (t tag, rest string, ok bool) {
	s = strings.TrimLeft(s, " \t")
	s, t.weak = strings.CutPrefix(s, "W/")
	if !strings.HasPrefix(s, `"`) {
		return tag{}, s, false
	}
	for i := 1; i < len(s); i++ {
		switch c := s[i]; {
		case c == '"':
			t.opaque = s[1:i]
			return t, s[i+1:], true
		case c < 0x21 || c == 0x7f:
			return tag{}, s, false
		}
	}
	return tag{}, s, false
}

// tagList is a parsed If-Match or If-None-Match header.
type tagList struct {
	any  bool // "*"
	tags []tag
}

// parseTags parses each line up to its first invalid member.
func parseTags(lines []string) (l tagList) {
	for _, s := range lines {
		for {
			s = strings.TrimLeft(s, " \t,")
			if strings.HasPrefix(s, "*") {
				l.any = true
				break
			}
			t, rest, ok := scanTag(s)
			if !ok {
				break
			}
			l.tags = append(l.tags, t)
			s = rest
		}
	}
	return l
}

// SourceTags translates the preconditions of an unsafe request for the upstream server. For each tag with a coding
// suffix from [Write], such as "abc-gzip", it adds the original tag "abc". It does not modify header.
func SourceTags(header http.Header) http.Header {
	for _, name := range [...]string{"If-Match", "If-None-Match"} {
		lines := header[name]
		var added []string
		for _, t := range parseTags(lines).tags {
			if stem, suffix, _ := strings.CutLast(t.opaque, "-"); stem != "" && isCoding(suffix) {
				t.opaque = stem
				added = append(added, t.String())
			}
		}
		if len(added) > 0 {
			header = header.Clone()
			header[name] = []string{strings.Join(slices.Concat(lines, added), ", ")}
		}
	}
	return header
}
