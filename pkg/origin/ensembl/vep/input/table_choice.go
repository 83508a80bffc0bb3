package input

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/idlist"
	"mirrornet/pkg/util/lists"
)

// ColumnsParam is the parameter that holds a [Choice].
const ColumnsParam = "input_columns"

// Choice holds the titles or numbers of the columns that the user gives each role. It replaces the whole proposal.
type Choice map[role][]string

// validRoles matches the sorted roles of a complete choice.
var validRoles = regexp.MustCompile(`^(?:(?:gene )?(?:transcript )?variant|` +
	`(?:(?:a1 a2|alleles) ` + placeRoles + `|alt (?:alt2 )?` + placeRoles + ` ref)(?: strand)?)$`)

const placeRoles = `(?:chr )?(?:end )?(?:id )?(?:info )?pos`

// Choose sets the columns from ROLE=COLUMN,… An empty text keeps the proposal.
func (o *TableOptions) Choose(text string) error {
	if text == "" {
		return nil
	}

	c := Choice{}
	for pair := range strings.SplitSeq(text, ",") {
		name, column, _ := strings.Cut(pair, "=")
		r, column := role(strings.ToLower(strings.TrimSpace(name))), strings.TrimSpace(column)

		isTwice := c[r] != nil && r != wholeRole && r != geneRole && r != transcriptRole
		if column == "" || column == "?" || isTwice {
			return ensembl.BadRequest("In %.300s, %.50q needs one column. Write ROLE=TITLE, or ROLE=NUMBER if the title "+
				"has a comma", o.spell(text), name)
		}
		c[r] = append(c[r], column)
	}

	roles := strings.Trim(fmt.Sprint(slices.Sorted(maps.Keys(c))), "[]")
	if !validRoles.MatchString(roles) {
		return ensembl.BadRequest("The roles in %.300s state no variant. Give chr and pos with ref and alt, with alleles, "+
			"or with a1 and a2; end, strand, id, info and alt2 are optional. Or give variant, optionally with gene and "+
			"transcript", o.spell(text))
	}
	o.choice = c
	return nil
}

// isTitledBy reports whether the choice has titles, and a row has them all.
func (c Choice) isTitledBy(h *titles) bool {
	names := slices.DeleteFunc(slices.Concat(slices.Collect(maps.Values(c))...), isNumber)
	return len(names) > 0 && !slices.ContainsFunc(names, func(name string) bool { return h.named(name) < 0 })
}

// table returns the table of the chosen columns. Its first rows tell whether they begin with names without a title.
func (c Choice) table(h *titles, rows []idlist.Row) (*table, error) {
	plain, err := c.apply(*h)
	if len(h.Cells()) == 0 || !rows[0].MayHaveName(h.Row) {
		return plain, err
	}

	fits := func(t *table) bool { return slices.ContainsFunc(rows, func(r idlist.Row) bool { return t.fits(r, 0) }) }
	named, namedErr := c.apply(*titlesAt(`""`+string(h.separator)+h.Text, h.separator))
	if err != nil || !fits(plain) {
		return named, namedErr
	}
	if namedErr != nil || !fits(named) {
		return plain, nil
	}

	// Columns that were chosen by number fit in both ways. Only the titles above them differ.
	if h.lacksRowNames || len(rows[0].Cells()) <= len(h.Cells()) {
		return plain, nil
	}
	return named, nil
}

// apply returns a table also with an error. It then lacks the columns at fault.
func (c Choice) apply(h titles) (_ *table, err error) {
	h.columns, h.isChosen = map[role][]int{}, true
	taken := map[int]bool{}

	for _, r := range slices.Sorted(maps.Keys(c)) {
		for _, name := range c[r] {
			column := h.named(name)
			if number, err := strconv.Atoi(name); err == nil {
				column = number - 1
			}

			switch {
			case column < 0 || column >= h.Len():
				column, err = unknownColumn, fmt.Errorf("the table has no column %.50q", name)
			case !isNumber(name) && h.isRepeated(column):
				column, err = unknownColumn, fmt.Errorf("several columns are titled %.50q, so it needs a number", name)
			case taken[column]:
				column, err = unknownColumn, fmt.Errorf("the column %.50q has two roles", name)
			}
			h.columns[r], taken[column] = append(h.columns[r], column), true
		}
	}

	t := tableOf(&h)
	t.whole, t.isAligned = h.column(wholeRole), true
	t.variants = h.columns[wholeRole]
	t.genes, t.transcripts = h.columns[geneRole], h.columns[transcriptRole]
	return t, err
}

// unknownColumn stands for a column that the user must name.
const unknownColumn = -2

// choice returns the columns that are read, in the form that Choose takes.
func (t *table) choice() string {
	var pairs []string
	add := func(r role, columns ...int) {
		for _, column := range columns {
			if column != -1 && column < t.Len() {
				pairs = lists.AppendNew(pairs, string(r)+"="+t.nameOf(column))
			}
		}
	}

	if t.whole != -1 {
		names := slices.Concat(t.variants, t.readNames)
		if len(names) == 0 {
			names = []int{t.whole}
		}

		add(geneRole, t.genes...)
		add(transcriptRole, slices.Concat(t.transcripts, t.readAccessions)...)
		add(wholeRole, names...)
		return strings.Join(pairs, ",")
	}

	for _, part := range t.parts() {
		add(part.role, *part.column)
	}
	return strings.Join(pairs, ",")
}

// plainTitle matches a title that is no number, and means nothing to Choose, to a URL or between apostrophes.
var plainTitle = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`^\pL[\pL\d _.:/()-]{0,49}$`) })

func (t *table) nameOf(column int) string {
	switch {
	case column == unknownColumn:
		return "?"
	case plainTitle().MatchString(t.Cell(column)) && !t.isRepeated(column):
		return t.Cell(column)
	}
	return strconv.Itoa(column + t.shift + 1)
}

var unprintable = regexp.MustCompile(`\pC`)

// offer asks the user to complete or change a table's choice, and shows its first row.
func (r *tableReader) offer(t *table, first idlist.Row) string {
	const mostListed = 50

	var list []string
	for column := range min(first.Len(), mostListed) {
		sample := fmt.Sprintf("%.50s: %.30s", t.Cell(column-t.shift), first.Cell(column))
		sample = unprintable.ReplaceAllString(strings.ToValidUTF8(sample, "?"), " ")
		list = append(list, fmt.Sprintf("%d (%s)", column+1, strings.TrimPrefix(sample, ": ")))
	}

	request := "Choose the columns by changing"
	if strings.Contains(t.choice(), "?") {
		request = "Replace the ? in"
	}
	return fmt.Sprintf("%s\n  %s\nThe columns begin: %s", request, r.spell(t.choice()), strings.Join(list, ", "))
}

// offerOtherForm names the columns of positions beside those of IDs. For any other table, it tells of whole variants.
func (r *tableReader) offerOtherForm(t *table) string {
	byPlace := tableOf(t.titles)
	byPlace.shift = t.shift
	byPlace.takePair()

	hasSite := min(byPlace.chrom, byPlace.pos, byPlace.ref, byPlace.alt) >= 0
	if t.whole >= 0 && hasSite {
		return "\nTo read the positions, write " + r.spell(byPlace.choice())
	}
	return "\nIf one column holds whole variants, write " + r.spell("variant=?") +
		". Add gene=? for a change such as c.100del"
}

// spell returns a choice as the user writes it.
func (o *TableOptions) spell(choice string) string {
	if o.Remark != nil {
		return "--input-columns '" + choice + "'"
	}
	return ColumnsParam + "=" + choice
}
