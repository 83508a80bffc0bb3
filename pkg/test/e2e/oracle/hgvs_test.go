package oracle

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// numbering converts between the positions of HGVS names and those of a strand.
type numbering struct {
	on *strand
	tr *transcript // nil for g.

	missing int // is added to the number of a coding base
}

// ofSubstitution returns the numbering of one substituted base, which counts those that the first codon lacks.
func (n numbering) ofSubstitution() numbering {
	if n.tr != nil && n.tr.coding() {
		n.missing = (3 - n.tr.phase) % 3
	}
	return n
}

// fitsBothWays reports whether a name is a coding substitution that also fits without the missing bases.
func (g *genome) fitsBothWays(name string) bool {
	e, n, err := g.readName(name)
	if err != nil || n.missing == 0 || !plainSubstitution.MatchString(name) {
		return false
	}

	other := n.tr.offset(e.start) + n.missing
	return other < n.tr.cds.end && n.tr.cdna[other:other+1] == e.ref()
}

var plainSubstitution = regexp.MustCompile(`:c\.[0-9]+[ACGT]>`)

func (n numbering) prefix() string {
	switch {
	case n.tr == nil:
		return n.on.name + ":g."
	case n.tr.coding():
		return n.tr.id + ":c."
	}
	return n.tr.id + ":n."
}

// counted returns the part of the cDNA whose bases have plain numbers.
func (n numbering) counted() span {
	if n.tr.coding() {
		return n.tr.cds
	}
	return span{0, len(n.tr.cdna)}
}

var positionPattern = regexp.MustCompile(`^([-*]?)([1-9][0-9]*)([-+][1-9][0-9]*)?$`)

// read returns the position of a base such as 12, -3, *4 or 88+2.
func (n numbering) read(text string) (int, error) {
	if n.tr == nil {
		number, err := strconv.Atoi(text)
		return number - 1, err
	}

	parts := positionPattern.FindStringSubmatch(text)
	if parts == nil {
		return 0, errors.New("a position is malformed")
	}
	number, _ := strconv.Atoi(parts[2])
	if parts[1] == "" && parts[3] == "" {
		number -= n.missing
	}

	counted := n.counted()
	offset := counted.start + number - 1
	switch {
	case parts[1] == "-":
		offset = counted.start - number
	case parts[1] == "*":
		offset = counted.end + number - 1
	case offset >= counted.end:
		return 0, errors.New("a position after the end lacks its *")
	}

	position := n.tr.position(offset)
	if parts[3] == "" {
		return position, nil
	}

	distance, _ := strconv.Atoi(parts[3])
	for i, exon := range n.tr.exons[1:] {
		intron := span{n.tr.exons[i].end, exon.start}
		adjoins := position == intron.start-1 || position == intron.end
		if adjoins && intron.contains(span{position + distance, position + distance + 1}) {
			return position + distance, nil
		}
	}
	return 0, errors.New("an intronic position is not in an intron")
}

// write is the reverse of read.
func (n numbering) write(position int) string {
	if n.tr == nil {
		return strconv.Itoa(position + 1)
	}

	for i, exon := range n.tr.exons[1:] {
		before, after := n.tr.exons[i].end-1, exon.start
		if position <= before || position >= after {
			continue
		}

		n.missing = 0
		if position-before <= after-position {
			return fmt.Sprintf("%s+%d", n.write(before), position-before)
		}
		return fmt.Sprintf("%s-%d", n.write(after), after-position)
	}

	counted, offset := n.counted(), n.tr.offset(position)
	switch {
	case offset < counted.start:
		return strconv.Itoa(offset - counted.start)
	case offset >= counted.end:
		return "*" + strconv.Itoa(offset-counted.end+1)
	}
	return strconv.Itoa(offset - counted.start + 1 + n.missing)
}

// name writes a trimmed edit where it stands. A transcript must contain the edit and the bases beside it.
func (n numbering) name(e edit) string {
	e = e.along(n.on)
	place := func(s span) string {
		if s.end-s.start == 1 {
			return n.prefix() + n.write(s.start)
		}
		return n.prefix() + n.write(s.start) + "_" + n.write(s.end-1)
	}

	copied := span{e.start - len(e.alt), e.start}
	copyIsInside := n.tr == nil || n.tr.span.contains(copied)
	switch {
	case e.alt == "":
		return place(e.span) + "del"
	case e.start == e.end && copyIsInside && strings.HasSuffix(e.on.bases[:e.start], e.alt):
		return place(copied) + "dup"
	case e.start == e.end:
		return place(span{e.start - 1, e.end + 1}) + "ins" + e.alt
	case len(e.alt) == 1 && e.growth() == 0:
		return n.prefix() + n.ofSubstitution().write(e.start) + e.ref() + ">" + e.alt
	case e.alt == reverseComplement(e.ref()):
		return place(e.span) + "inv"
	}
	return place(e.span) + "delins" + e.alt
}

// readName returns the edit that a g., c. or n. name describes, and the numbering that it uses.
func (g *genome) readName(name string) (edit, numbering, error) {
	reference, description, _ := strings.Cut(name, ":")
	letter, description, _ := strings.Cut(description, ".")

	n := numbering{on: g.chromosomes[reference]}
	if letter != "g" {
		id, _, _ := strings.Cut(reference, ".")
		n.tr = g.byID[id]
		if n.tr != nil {
			n.on = n.tr.on
		}
	}
	if n.on == nil || !strings.HasSuffix(n.prefix(), ":"+letter+".") {
		return edit{}, n, errors.New("the reference is unknown or has another numbering")
	}

	change := strings.TrimLeft(description, "0123456789_+-*")
	if strings.Contains(change, ">") {
		n = n.ofSubstitution()
	}

	place, err := n.readRange(strings.TrimSuffix(description, change))
	if err != nil {
		return edit{}, n, err
	}

	e, err := readChange(edit{on: n.on, span: place}, change)
	return e, n, err
}

func (n numbering) readRange(text string) (span, error) {
	firstText, lastText, isRange := strings.Cut(text, "_")
	if !isRange {
		lastText = firstText
	}

	first, err := n.read(firstText)
	if err != nil {
		return span{}, err
	}
	last, err := n.read(lastText)
	switch {
	case err != nil:
		return span{}, err
	case isRange && last <= first:
		return span{}, errors.New("the range does not ascend")
	case first < 0 || last >= len(n.on.bases):
		return span{}, errors.New("the range leaves the chromosome")
	}
	return span{first, last + 1}, nil
}

// readChange completes an edit whose span is the range of a name.
func readChange(e edit, change string) (edit, error) {
	ref := e.ref()
	switch {
	case slices.Contains([]string{"del", "del" + ref}, change):
		return e, nil
	case change == "dup":
		return edit{e.on, span{e.end, e.end}, ref}, nil
	case change == "inv":
		e.alt = reverseComplement(ref)
	case strings.HasPrefix(change, "delins"):
		e.alt = change[len("delins"):]
	case strings.HasPrefix(change, "ins") && len(ref) == 2:
		e.span, e.alt = span{e.start + 1, e.start + 1}, change[len("ins"):]
	case strings.HasPrefix(change, ref+">") && len(change) == len("A>G"):
		e.alt = change[len("A>"):]
	}

	if e.alt == "" || strings.Trim(e.alt, "ACGT") != "" {
		return edit{}, errors.New("the change is malformed or does not fit its range")
	}
	return e, nil
}
