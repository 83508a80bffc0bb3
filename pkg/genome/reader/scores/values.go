package scores

import (
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/bio/effect"
)

// Target is the consequence for which scores are selected.
type Target struct {
	Transcript string   // transcript ID; empty for other features
	Genes      []string // the gene's identifier and symbol
	AminoAcids string   // reference and alternative, as in K/R
	Terms      effect.Terms

	Range   effect.Range // the transcript on the genome
	RefSeq  []string     // the transcript's RefSeq accessions
	Residue int          // position of the first changed residue
}

// Value is one score or label from a table.
type Value struct {
	Output
	Text string
}

// applies reports whether the source describes consequences of the target's kind.
func (s *Source) applies(t Target) bool {
	wrongFeature := s.transcripts && t.Transcript == ""
	wrongTerms := (s.consequences != 0 && s.consequences&t.Terms == 0) || s.except&t.Terms != 0
	return !wrongFeature && !wrongTerms
}

// Records returns the values of the rows that match the target. There is at most one record, unless the source is a
// [Source.List]. param is the value of the request parameter. With "values: any" it lists the columns.
func (s *Source) Records(rows []Row, t Target, param string) (records [][]Value) {
	if !s.applies(t) || s.Custom() {
		return nil
	}

	var weights []int
	for i := range rows {
		r := &rows[i]
		for entry := range r.entries() {
			which, ok := r.isFor(t, entry, s.any)
			if !ok {
				continue
			}

			if s.any {
				return distinct(r.named(param, which))
			}
			values := r.withAttributes(r.values(s.Outputs, entry, which))
			if s.rows == firstRow {
				return distinct(values)
			}
			records, weights = append(records, values), append(weights, max(r.bases, 1))
		}
	}

	if s.rows == meanRow || s.rows == leastRow {
		return distinct(s.summarise(records, weights))
	}
	return distinct(records...)
}

// entries returns the number of entries in cells such as C|GENE1|0.1,C|GENE2|0.2, or of a pattern's matches.
func (r *Row) entries() int {
	n := 1
	for _, c := range r.table.values {
		switch {
		case c.regexp != nil:
			n = max(n, len(r.matches(c)))
		case c.part > 0:
			n = max(n, 1+strings.Count(c.text(r.cells), ","))
		}
	}
	return n
}

// matches returns the matches of a cell's pattern.
func (r *Row) matches(p placed) [][]string {
	found, ok := r.matched[p.regexp]
	if ok {
		return found
	}

	if r.matched == nil {
		r.matched = map[*regexp.Regexp][][]string{}
	}
	found = p.regexp.FindAllStringSubmatch(p.text(r.cells), -1)
	r.matched[p.regexp] = found
	return found
}

// text returns the cell's column, or the value of its key in that column.
func (p placed) text(cells []string) string {
	text := at(cells, p.at)
	if p.withAt != 0 {
		text += "/" + at(cells, p.withAt)
	}
	if p.key == "" {
		return text
	}
	_, after, ok := strings.Cut(";"+text, ";"+p.key+"=")
	if !ok {
		return ""
	}
	text, _, _ = strings.Cut(after, ";")
	return text
}

// pick returns the cell's value for the row's allele, or the configured part of an entry.
func (r *Row) pick(p placed, entry int) string {
	if p.regexp != nil {
		found := r.matches(p)
		if entry >= len(found) {
			return ""
		}
		return found[entry][1]
	}

	text := p.text(r.cells)
	if p.part == 0 {
		if list := itemsByAlt(text, p.number, r.alts); list != nil {
			return list[r.alt]
		}
		return text
	}
	parts := strings.Split(item(text, ",", entry), "|")
	if p.part > len(parts) {
		return ""
	}
	return parts[p.part-1]
}

// item returns item n of a list. A list of one item returns that item for any n.
func item(text, separator string, n int) string {
	list := strings.Split(text, separator)
	if len(list) == 1 {
		return text
	}
	if n >= len(list) {
		return ""
	}
	return list[n]
}

// position is a transcript's index in a row's transcript list, and the length of that list.
type position struct{ at, of int }

// isFor reports whether an entry of the row matches the target. If others is true, the transcript need not match.
func (r *Row) isFor(t Target, entry int, others bool) (which position, ok bool) {
	get := func(name string) (string, bool) {
		c, ok := r.table.cells[name]
		if !ok {
			return "", false
		}
		return r.pick(c, entry), true
	}
	if allele, ok := get("allele"); ok &&
		!strings.EqualFold(allele, item(at(r.cells, r.table.cells["alt"].at), ",", r.alt)) {
		return which, false
	}
	if gene, ok := get("gene"); ok && !slices.ContainsFunc(strings.Split(gene, ";"), func(g string) bool {
		return g != "" && slices.Contains(t.Genes, geneName(g))
	}) {
		return which, false
	}
	before, after, changed := strings.Cut(t.AminoAcids, "/")
	if !changed {
		after = before
	}
	if residue, ok := get("aaref"); ok && (residue == "" || before != stop(residue[:1])) {
		return which, false
	}
	if residue, ok := get("aaalt"); ok && (residue == "" || after != stop(residue[len(residue)-1:])) {
		return which, false
	}
	if change, ok := get("hgvsp"); ok && !t.hasChange(change) {
		return which, false
	}
	if accession, ok := get("refseq"); ok && !absent(accession) && !t.hasAccession(accession) {
		return which, false
	}

	names, ok := get("transcript")
	if !ok {
		return which, true
	}
	list := strings.Split(names, ";")
	which = position{slices.IndexFunc(list,
		func(name string) bool { return unversioned(name) == unversioned(t.Transcript) }), len(list)}
	return which, others || which.at >= 0 || names == "." || names == ""
}

// stop converts X, which some tables use for a stop codon, to *.
func stop(residue string) string {
	if residue == "X" {
		return "*"
	}
	return residue
}

func unversioned(name string) string {
	name, _, _ = strings.Cut(name, ".")
	return name
}

// geneName removes the version from an Ensembl gene ID. A symbol such as AC006946.15 keeps its dot.
func geneName(name string) string {
	if versionedGene.MatchString(name) {
		return unversioned(name)
	}
	return name
}

var versionedGene = regexp.MustCompile(`^ENS[A-Z]*G\d+\.\d+$`)

// values returns the configured values. From a per-transcript list it selects the target's item.
func (r *Row) values(outputs []Output, entry int, which position) (all []Value) {
	for i, c := range r.table.values {
		text := r.pick(c, entry)
		if list := strings.Split(text, ";"); which.of > 1 && len(list) == which.of && which.at >= 0 && !c.staysWhole {
			text = list[which.at]
		}
		if c.regexp == nil || text != "-" { // a pattern may ask for a strand
			text = outputs[i].Type.read(text)
		}
		if text != "" && c.cutoff > 0 {
			text = passOrFail(text, c.cutoff)
		}
		if text != "" {
			all = append(all, Value{outputs[i], text})
		}
	}
	return all
}

// read returns a value's text, or "" if the value is missing. For Number it returns the first number in a list.
func (t Type) read(text string) string {
	if t != Number {
		if absent(text) {
			return ""
		}
		return text
	}
	for one := range strings.FieldsFuncSeq(text, func(r rune) bool { return r == ';' || r == ',' }) {
		one = strings.TrimSpace(one)
		if f, err := strconv.ParseFloat(one, 64); err == nil && !math.IsNaN(f) && !math.IsInf(f, 0) {
			return one
		}
	}
	return ""
}

func absent(text string) bool {
	switch strings.ToUpper(text) {
	case "", ".", "-", "NA", "NAN":
		return true
	}
	return false
}

// requested returns the columns that a parameter lists, and whether it has transcript_match=1.
func (t *table) requested(param string) (columns []string, match bool) {
	for name := range strings.SplitSeq(param, ",") {
		name = strings.TrimSpace(name)

		switch {
		case strings.HasPrefix(name, "transcript_match="):
			match = !strings.HasSuffix(name, "=0")
		case strings.EqualFold(name, "ALL"):
			columns = slices.Clip(t.names)
		case name != "" && !strings.Contains(name, "="):
			columns = append(columns, name)
		}
	}
	return columns, match
}

// Requested returns the columns that a parameter selects from a source without Outputs, and those of them that no table
// has. A column's value has its name in lower case.
func (s *Source) Requested(param string) (columns, unknown []string) {
	seen, held := map[string]bool{}, map[string]bool{}
	for _, t := range s.tables {
		for _, name := range t.names {
			held[name] = true
		}
	}

	for _, t := range s.tables {
		names, _ := t.requested(param)
		for _, name := range names {
			if seen[name] {
				continue
			}

			seen[name], columns = true, append(columns, name)
			if !held[name] {
				unknown = append(unknown, name)
			}
		}
	}
	return columns, unknown
}

// named returns the columns that a request lists, as in LRT_pred,REVEL_score or ALL. With transcript_match=1 it selects
// the target's item from per-transcript lists.
func (r *Row) named(param string, which position) (all []Value) {
	columns, match := r.table.requested(param)
	for _, name := range columns {
		text := "invalid_field" // as on the Perl server
		if n := slices.Index(r.table.names, name) + 1; n > 0 {
			text = at(r.cells, n)
			if match {
				text = r.table.forTranscript(name, text, which)
			}
		}
		if !absent(text) {
			all = append(all, Value{Output{Name: strings.ToLower(name)}, separators.Replace(text)})
		}
	}
	return all
}

var separators = strings.NewReplacer(";", ",", "|", "&")
