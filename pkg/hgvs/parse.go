package hgvs

import (
	"fmt"
	"strconv"
	"strings"
)

// MaxBases is the maximum length of an interval or a repeat in a name.
const MaxBases = 5000

// Error explains to the user why a name is invalid.
type Error struct{ Sentence string }

func (e *Error) Error() string { return e.Sentence }

func errorf(format string, args ...any) error { return &Error{fmt.Sprintf(format, args...)} }

// Parse parses a name. Its errors are of type [*Error].
//
// Parse also accepts older forms: explicit deleted or duplicated bases, a gene symbol in parentheses after the
// reference, one-letter residues, and a protein change in parentheses.
func Parse(text string) (Name, error) {
	n := Name{Text: text}
	reference, rest, ok := strings.Cut(strings.Join(strings.Fields(text), ""), ":")
	if i := strings.LastIndexByte(reference, '('); i > 0 && strings.HasSuffix(reference, ")") {
		reference = reference[:i] // drop the gene of NM_004333.6(BRAF), but keep yeast's tP(UGG)A_tRNA whole
	}
	if i := strings.Index(rest, "(p."); i > 0 && strings.HasSuffix(rest, ")") {
		rest = rest[:i] // drop the predicted protein change
	}
	syntaxErr := errorf("Could not parse the HGVS notation %s", text)
	if !ok || reference == "" || len(rest) < 3 || rest[1] != '.' {
		return n, syntaxErr
	}
	n.Reference, n.Numbering = reference, rest[0]|0x20
	p := reader{rest[2:]}
	switch n.Numbering {
	case 'g', 'm', 'c', 'n':
	case 'p':
		if !p.protein(&n) {
			return n, syntaxErr
		}
		return n, nil
	default:
		return n, errorf("HGVS type %c not recognised for %s", rest[0], text)
	}
	if strings.Contains(p.text, "?") {
		return n, errorf("HGVS notation for variation with unknown location is not supported")
	}
	if _, after, ins := strings.Cut(p.text, "ins"); ins && (p.text[0] == '(' ||
		strings.Trim(after, "()0123456789") == "") {
		return n, errorf("HGVS notation for insertion '%s' is not supported", p.text)
	}
	if !p.places(&n) {
		return n, syntaxErr
	}
	if !p.change(&n) {
		return n, errorf("The variant class for HGVS notation '%s' is unknown or could not be correctly recognized", text)
	}
	return n, nil
}

// reader consumes a string from left to right.
type reader struct{ text string }

// take consumes a case-insensitive prefix and reports whether it was present.
func (r *reader) take(prefix string) bool {
	if len(r.text) < len(prefix) || !strings.EqualFold(r.text[:len(prefix)], prefix) {
		return false
	}
	r.text = r.text[len(prefix):]
	return true
}

// while consumes and returns the leading bytes that satisfy holds.
func (r *reader) while(holds func(byte) bool) string {
	i := 0
	for i < len(r.text) && holds(r.text[i]) {
		i++
	}
	text := r.text[:i]
	r.text = r.text[i:]
	return text
}

func digit(c byte) bool { return c >= '0' && c <= '9' }

func isBase(c byte) bool { return strings.IndexByte("ACGTUMRWSYKVHDBN", c&^0x20) >= 0 }

func (r *reader) bases() string { return strings.ToUpper(r.while(isBase)) }

// number parses an integer of up to nine digits.
func (r *reader) number() (int, bool) {
	text := r.while(digit)
	n, err := strconv.Atoi(text)
	return n, err == nil && len(text) <= 9
}

func (r *reader) places(n *Name) (ok bool) {
	if n.Start, ok = r.position(); !ok {
		return false
	}
	n.End = n.Start
	if r.take("_") {
		n.End, ok = r.position()
	}
	return ok
}

func (r *reader) position() (p Position, ok bool) {
	p.After = r.take("*")
	negative := r.take("-")
	if p.Base, ok = r.number(); !ok {
		return p, false
	}
	if negative {
		p.Base = -p.Base
	}
	switch {
	case r.take("+"):
		p.Offset, ok = r.number()
	case r.take("-"):
		p.Offset, ok = r.number()
		p.Offset = -p.Offset
	}
	return p, ok
}

// change parses the rest of the text as a nucleotide change.
func (r *reader) change(n *Name) bool {
	switch {
	case r.take("del"):
		n.Type = Deletion
		if n.Ref = r.bases(); n.Ref == "" {
			r.while(digit) // older names count the deleted bases
		}
		if r.take("ins") {
			n.Type, n.Alt = Replacement, r.bases()
			return r.text == "" && n.Alt != ""
		}
	case r.take("dup"):
		n.Type, n.Ref = Duplication, r.bases()
	case r.take("inv"):
		n.Type, n.Ref = Inversion, r.bases()
	case r.take("ins"):
		n.Type, n.Alt = Insertion, r.bases()
		return r.text == "" && n.Alt != ""
	case r.take("["):
		return r.copies(n) && r.repeated(n)
	default:
		n.Ref = r.bases()
		switch {
		case r.take(">"):
			n.Type, n.Alt = Substitution, r.bases()
			return r.text == "" && n.Ref != "" && n.Alt != ""
		case r.take("="):
			n.Type = Same
		case r.take("["):
			return r.copies(n) && r.text == ""
		default:
			return false
		}
	}
	return r.text == ""
}

// copies parses the repeat count after the opening bracket.
func (r *reader) copies(n *Name) (ok bool) {
	n.Type = Repeat
	n.Count, ok = r.number()
	return ok && r.take("]") && n.Count > 0 && n.Count*max(len(n.Ref), 1) <= MaxBases
}

// repeated parses a repeat unit that follows the closing bracket.
func (r *reader) repeated(n *Name) bool {
	n.Ref = r.bases()
	return r.text == "" && n.Count*max(len(n.Ref), 1) <= MaxBases
}
