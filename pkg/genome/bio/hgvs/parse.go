package hgvs

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
)

// MaxBases is the maximum length of a repeat in a name.
const MaxBases = 5000

// Error explains to the user why a name is invalid.
type Error struct {
	Sentence string
	// Contradiction means that the name can be parsed, but disagrees with itself or with its reference.
	Contradiction bool
}

func (e *Error) Error() string { return e.Sentence }

func errorf(format string, args ...any) error { return &Error{Sentence: fmt.Sprintf(format, args...)} }

func syntaxError(text string) error { return errorf("Could not parse the HGVS notation %s", text) }

// Parse parses a name. Its errors are of type [*Error].
//
// Parse accepts what [Read] accepts, and drops the labels and the protein change beside a name.
func Parse(text string) (Name, error) {
	in, err := Read(text)
	return in.Name, err
}

// splitNumber matches what is left of c.88+1 if a URL's plus sign became a space.
var splitNumber = regexp.MustCompile(`\d \d`)

// parseChange parses the text after the numbering of n.
func parseChange(n *Name, change string) error {
	r := reader{withoutSpaces(change)}
	genomic := n.Numbering == 'g' || n.Numbering == 'm'

	switch {
	case r.text == "":
		return syntaxError(n.Text)
	case strings.IndexByte(supported, n.Numbering) < 0:
		return errorf("HGVS type %c not recognised for %s", n.Numbering, n.Text)
	case r.text[0] == '[':
		return errorf("Alleles in brackets are not supported")
	case genomic:
		r.text = strings.ReplaceAll(r.text, ",", "")
	case strings.Contains(change, " ") && splitNumber.MatchString(change):
		return &Error{Sentence: "There is a space between two numbers. Write +, - or _ instead", Contradiction: true}
	}

	if n.Numbering != 'p' {
		return r.nucleotides(n, genomic)
	}
	if !r.protein(n) {
		return syntaxError(n.Text)
	}
	return nil
}

// nucleotides parses the positions and the change of a DNA name.
func (r *reader) nucleotides(n *Name, genomic bool) error {
	if strings.Contains(r.text, "?") {
		return errorf("HGVS notation for variation with unknown location is not supported")
	}

	_, inserted, inserts := strings.Cut(r.text, "ins")
	if inserts && (r.text[0] == '(' || strings.Trim(inserted, "()0123456789") == "") {
		return errorf("HGVS notation for insertion '%s' is not supported", r.text)
	}

	leading := strings.ToUpper(r.while(isACGT))
	if !r.places(n) {
		return syntaxError(n.Text)
	}

	hyphenated := n.Start == n.End && -n.Start.Offset > n.Start.Base
	if genomic && hyphenated { // a chromosome has no introns, so g.100-102 is a range
		n.Start, n.End = Position{Base: n.Start.Base}, Position{Base: -n.Start.Offset}
	}

	if leading != "" { // c.G2149A
		n.Type = Substitution
		n.Ref, n.Alt = leading, strings.ToUpper(r.while(isACGT))
		if r.text != "" || n.Alt == "" {
			return syntaxError(n.Text)
		}
		return nil
	}

	if !r.change(n) {
		return errorf("The variant class for HGVS notation '%s' is unknown or could not be correctly recognized", n.Text)
	}
	return nil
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

func isACGT(c byte) bool { return strings.IndexByte("ACGT", c&^0x20) >= 0 }

func (r *reader) bases() string { return strings.ToUpper(r.while(isBase)) }

// number parses an integer of up to nine digits.
func (r *reader) number() (int, bool) {
	text := r.while(digit)
	n, err := strconv.Atoi(text)
	return n, err == nil && len(text) <= 9
}

func (r *reader) places(n *Name) (ok bool) {
	n.Start, ok = r.position()
	if !ok {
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
	p.Base, ok = r.number()
	if !ok {
		return p, false
	}
	if negative {
		p.Base = -p.Base
	}

	if r.take("+") {
		p.Offset, ok = r.number()
	} else if r.take("-") {
		p.Offset, ok = r.number()
		p.Offset = -p.Offset
	}
	return p, ok
}

// change parses the rest of the text as a nucleotide change.
func (r *reader) change(n *Name) bool {
	start := *r
	n.Ref = strings.ToUpper(r.while(isACGT)) // g.100Gdel

	if r.take("del") {
		n.Type = Deletion
		if !r.affected(n) {
			return false
		}

		if r.take("ins") {
			n.Type, n.Alt = Replacement, r.bases()
			return r.text == "" && n.Alt != ""
		}
		return r.text == ""
	}
	if r.take("dup") {
		n.Type = Duplication
		return r.affected(n) && r.text == ""
	}
	if r.take("inv") {
		n.Type = Inversion
		return r.affected(n) && r.text == ""
	}

	*r = start
	n.Ref = r.bases()

	if n.Ref == "" && r.take("ins") {
		n.Type, n.Alt = Insertion, r.bases()
		return r.text == "" && n.Alt != ""
	}
	if r.take(">") || r.take("/") {
		n.Type, n.Alt = Substitution, r.bases()
		return r.text == "" && n.Ref != "" && n.Alt != ""
	}
	if r.take("=") {
		n.Type = Same
		return r.text == ""
	}
	if r.take("[") {
		return r.copies(n) && (r.text == "" || (n.Ref == "" && r.repeated(n)))
	}
	return false
}

// affected parses the bases or their number, which older names state after del, dup and inv.
func (r *reader) affected(n *Name) (ok bool) {
	if r.text != "" && digit(r.text[0]) {
		n.Length, ok = r.number()
		return ok && n.Length > 0 && n.Ref == ""
	}

	if n.Ref == "" {
		n.Ref = r.bases()
	}
	return true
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
