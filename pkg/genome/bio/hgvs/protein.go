package hgvs

import "strings"

// protein parses the text after "p.".
func (r *reader) protein(n *Name) (ok bool) {
	if strings.HasPrefix(r.text, "(") && strings.HasSuffix(r.text, ")") {
		r.text = r.text[1 : len(r.text)-1]
	}
	n.Ref = r.residue()
	n.Start.Base, ok = r.number()
	if !ok {
		return false
	}
	n.End = n.Start
	if r.take("_?") {
		n.Type = Unknown
		n.End.Base, ok = r.number()
		return ok && r.text == ""
	}
	if r.take("_") {
		last := r.residue()
		n.Ref += last
		n.End.Base, ok = r.number()
		if !ok || last == "" || len(n.Ref) != 2 {
			return false
		}
	}

	return r.proteinChange(n)
}

// proteinChange parses the text after the positions of a protein name.
func (r *reader) proteinChange(n *Name) bool {
	if r.take("=") {
		n.Type = Same
		return r.text == ""
	}
	if r.take("?") {
		n.Type = Unknown
		return r.text == ""
	}

	if r.take("delins") {
		n.Type, n.Alt = Replacement, r.residues()
		return r.text == "" && n.Alt != ""
	}
	if r.take("delext") {
		return r.extension(n)
	}
	if r.take("del") {
		n.Type = Deletion
		return r.text == "" || r.deleted(n)
	}
	if r.take("dup") {
		n.Type = Duplication
		return r.text == ""
	}
	if r.take("ins") {
		n.Type, n.Alt = Insertion, r.residues()
		return r.text == "" && n.Alt != ""
	}

	if !r.atKeyword() {
		n.Alt = r.residue()
	}
	if r.take("fs") {
		n.Type = Frameshift
		return r.text == "" || r.count(n)
	}
	if r.take("ext") {
		return r.extension(n)
	}

	n.Type = Substitution
	return r.text == "" && len(n.Alt) == 1
}

func (r *reader) extension(n *Name) bool {
	n.Type = Extension
	return r.count(n)
}

// count parses the distance to the new stop, as in Ter12.
func (r *reader) count(n *Name) (ok bool) {
	if !r.take("Ter") && !r.take("*") && !r.take("X") {
		return false
	}
	if r.take("?") {
		return r.text == ""
	}
	n.Count, ok = r.number()
	return ok && r.text == ""
}

// atKeyword reports whether fs or ext follows, whose first letters are residues too.
func (r *reader) atKeyword() bool {
	ahead := *r
	return ahead.take("fs") || ahead.take("ext")
}

// deleted parses the residues of a name such as p.E746_A750delELREA.
func (r *reader) deleted(n *Name) bool {
	length := n.End.Base - n.Start.Base + 1

	all := strings.ToUpper(r.text)
	if len(all) != length {
		all = r.residues()
		if r.text != "" || len(all) != length {
			return false
		}
	}

	ends := n.Ref == "" || (all[0] == n.Ref[0] && all[length-1] == n.Ref[len(n.Ref)-1])
	n.Ref = all
	return ends && !strings.ContainsFunc(all, func(c rune) bool { return c > 'Z' || residues[c] == "" })
}

// threeLetters parses a run of three-letter codes.
func (r *reader) threeLetters() string {
	var letters []byte
	for len(r.text) >= 3 {
		letter, ok := residue(r.text[:3])
		if !ok {
			break
		}

		letters = append(letters, letter)
		r.text = r.text[3:]
	}
	return string(letters)
}

// residue parses a run of three-letter codes or a single one-letter code, in any case. The letter X means a stop, as
// in older names.
func (r *reader) residue() string {
	letters := r.threeLetters()
	if letters != "" || r.text == "" {
		return letters
	}
	if r.take("stop") || r.take("X") || r.take("*") {
		return "*"
	}
	if !isLetter(r.text[0]) {
		return ""
	}

	letter := strings.ToUpper(r.text[:1])
	r.text = r.text[1:]
	return letter
}

// residues parses a run of three-letter codes or of upper-case one-letter codes.
func (r *reader) residues() string {
	var letters strings.Builder
	letters.WriteString(r.threeLetters())

	for r.text != "" && residues[r.text[0]] != "" {
		letters.WriteString(r.residue())
	}
	return letters.String()
}
