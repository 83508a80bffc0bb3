package scores

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/util/lists"
)

// This file finds and describes the records of --custom, by the rules of VEP 115.

// Annotation is a record of a file of --custom.
type Annotation struct {
	Name     string
	Fields   []Value // those that the record has
	OfAllele bool    // it has the allele itself, and does not only overlap it
}

// Custom reports whether the source is from [CommandLine.Custom]. Its rows then have a [Row.Annotation], and Object is
// its short name. The first output is the record's name, and has no Name itself.
func (s *Source) Custom() bool { return s.track != nil }

// Annotation returns the record of a [Source.Custom].
func (r *Row) Annotation() *Annotation { return r.annotation }

// Numbers of columns.
const (
	vcfPOS    = 2
	vcfID     = 3
	vcfREF    = 4
	vcfFILTER = 7
	vcfINFO   = 8

	bedStart = 2
	bedEnd   = 3
	bedName  = 4

	gffType       = 3
	gffStart      = 4
	gffEnd        = 5
	gffAttributes = 9
)

// overlapField is the field that has the percentage of the overlap.
const overlapField = "PC"

func (tr *track) isGFF() bool { return tr.format == "gff" || tr.format == "gtf" }

// find returns the records of a table for a variant. q has the leftmost form of given.
func (tr *track) find(ctx context.Context, t *table, sequence string, given effect.Variant, q Query) ([]Row, error) {
	var rows []Row
	add := func(a *Annotation) error {
		if merged := mergeCOSMIC(rows, a); merged {
			return nil
		}

		switch {
		case float64(len(rows)) >= tr.records:
			rows = append(rows, Row{annotation: &Annotation{Name: "..."}})
			return errEnough
		case len(rows) == MaxRows:
			return ErrTooManyRows
		}

		rows = append(rows, Row{annotation: a})
		return nil
	}

	var err error
	if tr.format == "vcf" && tr.kind == "exact" && given.Kind == effect.Small {
		var same []Row
		same, err = t.withAllele(ctx, sequence, changeOf(given, q))

		// A swapped record has the frequencies of the other allele.
		same = slices.DeleteFunc(same, with(swappedFit))
		for i := 0; i < len(same) && err == nil; i++ {
			err = add(tr.describe(&same[i], true, ""))
		}
	} else {
		err = t.Each(ctx, sequence, given.Start-1, given.End+1, func(line []byte) error {
			r := t.row(line)
			percentage, fits := tr.overlap(&r, given)
			if !fits {
				return nil
			}
			return add(tr.describe(&r, false, percentage))
		})
	}

	if errors.Is(err, errEnough) {
		return rows, nil
	}
	return rows, err
}

// mergeCOSMIC reports whether a record repeats an earlier one of COSMIC, which has a line for each transcript. The
// earlier one gets the fields that it lacks.
func mergeCOSMIC(rows []Row, a *Annotation) bool {
	if !strings.HasPrefix(a.Name, "COSV") {
		return false
	}
	i := slices.IndexFunc(rows, func(r Row) bool { return r.annotation.Name == a.Name })
	if i < 0 {
		return false
	}

	earlier := rows[i].annotation
	earlier.Fields = lists.DistinctBy(append(earlier.Fields, a.Fields...), func(v Value) string { return v.Name })
	return true
}

// overlap reports whether a record lies as the options demand, and returns the percentage of the overlap.
func (tr *track) overlap(r *Row, v effect.Variant) (percentage string, fits bool) {
	var record effect.Range
	isVCF := tr.format == "vcf"
	if isVCF {
		record, v.Range = r.comparedWith(v)
	} else {
		record = tr.interval(r)
	}

	needsType := tr.sameType || (tr.kind == "exact" && v.Kind == effect.Breakpoint)
	switch {
	case isVCF && needsType && r.kind() != kindOf(v):
		return "", false
	case tr.promoters && at(r.cells, gffType) != "promoter_window":
		return "", false
	case tr.kind == "exact":
		return "100", record == v.Range
	case record.Start > v.End+1:
		return "", false
	}

	// Between two small variants, the base before an indel counts, and no limit does.
	isSmall := isVCF && tr.kind == "overlap" && v.Kind == effect.Small && !r.isSymbolic()
	if isSmall {
		record.Start = r.number(vcfPOS)
		record.End = record.Start + len(at(r.cells, vcfREF)) - 1
	}

	start, end := min(v.Start, v.End), max(v.Start, v.End) // an insertion counts as its two flanking bases
	shared := float64(min(end, record.End) - max(start, record.Start) + 1)
	covered := 100 * shared / float64(end-start+1)
	if tr.reciprocal && !isSmall && record.End >= record.Start {
		covered = min(covered, 100*shared/float64(record.End-record.Start+1))
	}
	distance := max(start-record.Start, record.Start-start, end-record.End, record.End-end)

	switch {
	case record.End < start || record.Start > end:
		return "", false
	case tr.kind == "within" && (record.Start < start || record.End > end):
		return "", false
	case tr.kind == "surrounding" && (record.Start > start || record.End < end):
		return "", false
	case !isSmall && (covered < tr.cutoff || float64(distance) > tr.distance):
		return "", false
	}
	return strconv.FormatFloat(covered, 'f', 3, 64), true
}

// interval returns the bases of a record.
func (tr *track) interval(r *Row) effect.Range {
	switch {
	case tr.format == "bed":
		return effect.Range{Start: r.number(bedStart) + 1, End: r.number(bedEnd)}
	case tr.isGFF():
		return effect.Range{Start: r.number(gffStart), End: r.number(gffEnd)}
	}
	return r.vcfInterval()
}

// comparedWith returns the intervals by which a VCF record and a variant are compared. Two structural insertions each
// count as the base after POS, however their callers write END.
func (r *Row) comparedWith(v effect.Variant) (record, variant effect.Range) {
	record, variant = r.vcfInterval(), v.Range
	isGap := v.Kind != effect.Small && v.End < v.Start
	isAtRecord := v.Kind == effect.Insertion && v.Start == record.Start

	if (isGap || isAtRecord) && r.kind() == v.Kind {
		record.End, variant.End = max(record.Start, record.End), v.Start
	}
	return record, variant
}

// vcfInterval returns the bases of a VCF record. They do not include the base before an indel.
func (r *Row) vcfInterval() effect.Range {
	start, ref := r.number(vcfPOS), at(r.cells, vcfREF)
	end := start + len(ref) - 1
	if !r.isSymbolic() {
		isIndel := func(alt string) bool { return len(alt) != len(ref) }
		if slices.ContainsFunc(strings.Split(at(r.cells, vcfALT), ","), isIndel) {
			start++
		}
		return effect.Range{Start: start, End: end}
	}

	lengths, _, _ := strings.Cut(r.info("SVLEN"), ",")
	length, lengthErr := strconv.Atoi(strings.TrimPrefix(lengths, "-"))
	stated, endErr := strconv.Atoi(r.info("END"))
	switch kind := r.kind(); {
	case kind == effect.Insertion || kind == effect.Breakpoint:
		end = start
	case lengthErr == nil && (length > 1 || endErr != nil): // beside END, callers write 0 or -1 for no length
		end = start + length
	case endErr == nil:
		end = stated
	}
	return effect.Range{Start: start + 1, End: max(end, start+1)}
}

// number returns a cell with a position. The index has shown that it is one.
func (r *Row) number(column int) int {
	n, _ := strconv.Atoi(at(r.cells, column))
	return n
}

// isSymbolic reports whether a VCF record is a structural variant whose bases are not written out.
func (r *Row) isSymbolic() bool {
	alt := at(r.cells, vcfALT)
	isSingleBreakend := len(alt) > 1 && (alt[0] == '.' || alt[len(alt)-1] == '.')
	return isSingleBreakend || strings.ContainsAny(alt, "[]") || (strings.HasPrefix(alt, "<") && alt != "<*>")
}

// symbolicKinds maps the starts of ALT to the kinds of variants. The first that fits counts.
var symbolicKinds = []struct {
	prefix string
	kind   effect.Kind
}{
	{"<DEL", effect.Deletion}, {"<CN0>", effect.Deletion}, {"<INS", effect.Insertion},
	{"<DUP:TANDEM", effect.TandemDuplication}, {"<DUP", effect.Duplication}, {"<CN2>", effect.Duplication},
	{"<INV", effect.Inversion}, {"<CNV:TR", effect.TandemRepeat}, {"<CN", effect.CopyNumber},
	{"<BND", effect.Breakpoint}, {"<", effect.OtherKind}, {"", effect.Breakpoint},
}

// kind returns the kind of a VCF record's first allele.
func (r *Row) kind() effect.Kind {
	alt, _, _ := strings.Cut(at(r.cells, vcfALT), ",")
	for _, symbolic := range symbolicKinds {
		if r.isSymbolic() && strings.HasPrefix(alt, symbolic.prefix) {
			return symbolic.kind
		}
	}
	return kindOf(effect.Variant{Ref: at(r.cells, vcfREF), Alt: alt})
}

// kindOf returns the kind of a variant. A small indel has that of a structural one.
func kindOf(v effect.Variant) effect.Kind {
	switch {
	case v.Kind != effect.Small:
		return v.Kind
	case len(v.Alt) < len(v.Ref):
		return effect.Deletion
	case len(v.Alt) > len(v.Ref):
		return effect.Insertion
	}
	return effect.Small
}

// describe returns the name and the fields of a record. ofAllele means that the row has the variant's allele.
func (tr *track) describe(r *Row, ofAllele bool, percentage string) *Annotation {
	a := &Annotation{Name: tr.nameOf(r), OfAllele: ofAllele}

	fields := tr.fields
	if tr.addsFilter {
		fields = append(slices.Clip(fields), "FILTER")
	}
	for _, field := range fields {
		text := percentage
		if field != overlapField {
			text = tr.field(r, field, ofAllele)
		}
		if text != "" {
			a.Fields = append(a.Fields, Value{Output{Name: field}, strings.Clone(text)}) // a line can be very long
		}
	}
	return a
}

// nameOf returns a record's ID, or else its interval.
func (tr *track) nameOf(r *Row) string {
	var name string
	sequence := at(r.cells, 1)

	switch tr.format {
	case "vcf":
		name, _, _ = strings.Cut(at(r.cells, vcfID), ";")
	case "bed":
		name = at(r.cells, bedName)
		sequence = strings.TrimPrefix(sequence, "chr")
	case "gff":
		name = cmp.Or(r.attribute("ID"), r.attribute("Name"))
	case "gtf":
		name = cmp.Or(r.attribute("exon_id"), r.attribute("transcript_id"), r.attribute("gene_id"))
	}

	if tr.coords || tr.promoters || name == "" || name == "." {
		record := tr.interval(r)
		return fmt.Sprintf("%s:%d-%d", sequence, record.Start, record.End)
	}
	return strings.Clone(name)
}

// field returns the value of a record's field, or "".
func (tr *track) field(r *Row, name string, ofAllele bool) string {
	switch {
	case tr.format == "bed":
		return ""
	case tr.promoters && name == "feature_id":
		return r.attribute("ID")
	case tr.promoters && name == "associated_gene":
		return cmp.Or(r.attribute("gene_id"), ".")
	case tr.isGFF() && name == "type":
		return at(r.cells, gffType)
	case tr.isGFF():
		return r.attribute(name)
	case name == "FILTER":
		return at(r.cells, vcfFILTER)
	}

	text := r.info(name)
	if tr.wholeLists || !strings.Contains(text, ",") {
		return text
	}

	list := itemsByAlt(text, r.table.numbers[name], 1+strings.Count(at(r.cells, vcfALT), ","))
	switch {
	case list == nil:
		return text
	case ofAllele:
		return list[r.alt]
	}
	return strings.Join(list, ",")
}

// info returns the value of a key of INFO, or "". A flag has the value 1.
func (r *Row) info(key string) string {
	for pair := range strings.SplitSeq(at(r.cells, vcfINFO), ";") {
		rest, found := strings.CutPrefix(pair, key)
		switch {
		case found && rest == "":
			return "1"
		case found && rest[0] == '=':
			return rest[1:]
		}
	}
	return ""
}

// attribute returns the value of an attribute of GFF or GTF, or "". GTF repeats a key for a list.
func (r *Row) attribute(key string) string {
	var values []string
	for _, pair := range gffAttribute.FindAllStringSubmatch(at(r.cells, gffAttributes), -1) {
		if pair[1] == key {
			values = append(values, strings.Trim(pair[2], `" `))
		}
	}
	return strings.Join(values, ",")
}

var gffAttribute = regexp.MustCompile(`([^\s;=]+)[= ]("[^"]*"|[^;]*)`)
