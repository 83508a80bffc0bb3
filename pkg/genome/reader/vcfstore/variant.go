package vcfstore

import (
	"cmp"
	"fmt"
	"hash/crc32"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/vcf"
)

// Variant is the short or the structural part of a record, in Ensembl's coordinates.
type Variant struct {
	ID         int64 // from the chunk and the line; set by a Store
	File       *File // set by a Store
	On         *assembly.Sequence
	Start, End int64    // Start is End + 1 for a short insertion
	Names      []string // the name, then synonyms
	Unnamed    bool     // the record has no ID, so the name is made from its place and alleles
	Alleles    []string // the reference first, "-" for no bases; nil for a structural variant
	Class      string   // Sequence Ontology term
	Failed     string   // the filters that the record failed

	// OwnName is the name that the record has without RS, if that field gives it another one.
	OwnName string

	ref, info string   // as in the record
	alts      []string // as in the record
}

// Structural reports whether the variant has symbolic alleles or breakends.
func (v *Variant) Structural() bool { return v.Alleles == nil }

// touches reports whether the variant has a base in an interval. An insertion touches both flanking bases.
func (v *Variant) touches(start, end int64) bool {
	return min(v.Start, v.End) <= end && max(v.Start, v.End) >= start
}

// AlleleString returns the alleles as a variation database stores them.
func (v *Variant) AlleleString() string { return strings.Join(v.Alleles, "/") }

// Append appends the variants of a record to dst: one for all alleles that are bases, and one for all symbolic ones.
func Append(dst []Variant, r *vcf.Record, on *assembly.Sequence) ([]Variant, error) {
	alleles := append(make([]string, 0, 1+len(r.Alts)), strings.ToUpper(r.Ref))
	if !isBases(alleles[0]) {
		return dst, fmt.Errorf("REF is %.40q: write one or more bases", r.Ref)
	}

	var symbols []string
	for _, alt := range r.Alts {
		alt = strings.ToUpper(alt)
		if slices.Contains(placeholders, alt) || alt == alleles[0] {
			continue
		}

		switch {
		case isBases(alt):
			alleles = append(alleles, alt)
		case strings.ContainsAny(alt, "<[]."):
			symbols = append(symbols, alt)
		default:
			return dst, fmt.Errorf("ALT has %.40q: write bases, a symbol such as <DEL>, or a breakend", alt)
		}
	}

	common := Variant{On: on, Start: int64(r.Position), Names: ids(r), ref: r.Ref, alts: r.Alts, info: r.Info}
	common.Unnamed = len(common.Names) == 0
	if !passes(r.Filter) {
		common.Failed = r.Filter
	}

	if len(alleles) > 1 {
		dst = append(dst, short(common, alleles))
	}
	if len(symbols) > 0 {
		dst = append(dst, structural(common, r, symbols))
	}
	return dst, nil
}

func passes(filter string) bool { return filter == "." || strings.EqualFold(filter, "PASS") }

// placeholders are the values of ALT that describe no change at the record's position. Ensembl writes <.> for
// alleles that it may not publish.
var placeholders = []string{".", "*", "<*>", "<NON_REF>", "<X>", "<.>"}

func isBases(s string) bool {
	for i := range len(s) {
		switch s[i] {
		case 'A', 'C', 'G', 'T', 'N', 'R', 'Y', 'K', 'M', 'S', 'W', 'B', 'D', 'H', 'V':
		default:
			return false
		}
	}
	return s != ""
}

func ids(r *vcf.Record) (names []string) {
	if len(r.IDs) == 1 && rsNumber([]byte(r.IDs[0])) != 0 { // the usual record needs no list of its own
		return r.IDs
	}

	for _, field := range r.IDs {
		for id := range strings.SplitSeq(field, ",") { // some programs separate IDs with commas
			id = strings.TrimSpace(id)
			if id != "." && id != "" {
				names = append(names, id)
			}
		}
	}
	return names
}

// NameByRS puts the rsIDs of the INFO field RS before the names of variants that have none. ClinVar has them there.
func NameByRS(variants []Variant) {
	isRS := func(name string) bool { return strings.HasPrefix(name, "rs") }
	isSeparator := func(c rune) bool { return c == '|' || c == ',' }

	for i := range variants {
		v := &variants[i]
		if slices.ContainsFunc(v.Names, isRS) {
			continue
		}

		var names []string
		for number := range strings.FieldsFuncSeq(infoValue(v.info, "RS="), isSeparator) {
			number = strings.TrimPrefix(number, "rs")
			isNumber := number != "" && strings.Trim(number, "0123456789") == ""
			if isNumber && !slices.Contains(names, "rs"+number) {
				names = append(names, "rs"+number)
			}
		}
		if len(names) > 0 {
			v.OwnName = v.Names[0]
			v.Names = append(names, v.Names...)
			v.Unnamed = false
		}
	}
}

// infoValue returns the value of one INFO field, or "". key ends with =. It is faster than splitting the column.
func infoValue(info, key string) string {
	for from := 0; ; {
		i := strings.Index(info[from:], key)
		if i < 0 {
			return ""
		}

		start := from + i
		from = start + len(key)
		if start == 0 || info[start-1] == ';' {
			value, _, _ := strings.Cut(info[from:], ";")
			return value
		}
	}
}

// longestChange is the length above which a made name has a checksum in place of the alleles.
const longestChange = 60

func madeName(v Variant, change string) []string {
	if len(change) > longestChange {
		change = fmt.Sprintf("%08x", crc32.ChecksumIEEE([]byte(change)))
	}
	return []string{v.On.Name + "_" + strconv.FormatInt(v.Start, 10) + "_" + change}
}

// short completes a short variant. It removes the anchor base of an indel.
func short(v Variant, alleles []string) Variant {
	if v.Unnamed {
		v.Names = madeName(v, strings.Join(alleles, "_"))
	}

	ref := alleles[0]
	sameLength := true
	sameFirst := true
	sameLast := true

	for _, alt := range alleles[1:] {
		sameLength = sameLength && len(alt) == len(ref)
		sameFirst = sameFirst && alt[0] == ref[0]
		sameLast = sameLast && alt[len(alt)-1] == ref[len(ref)-1]
	}

	before, after := 0, 0
	switch {
	case sameLength:
	case sameFirst:
		before = 1
	case sameLast && v.Start == 1: // at the start of a sequence, the anchor follows the change
		after = 1
	}
	for i, a := range alleles {
		alleles[i] = cmp.Or(a[before:len(a)-after], "-")
	}

	v.End = v.Start + int64(len(ref)-1-after)
	v.Start += int64(before)
	v.Alleles = alleles
	v.Class = shortClass(alleles, sameLength)
	return v
}

func shortClass(alleles []string, sameLength bool) string {
	switch {
	case sameLength && len(alleles[0]) == 1:
		return "SNV"
	case sameLength:
		return "substitution"
	case alleles[0] == "-":
		return "insertion"
	case len(alleles) == 2 && alleles[1] == "-":
		return "deletion"
	}
	return "indel"
}

const breakpoint = "chromosome_breakpoint"

// structural completes a structural variant. As in VEP, it starts after the anchor base.
func structural(v Variant, r *vcf.Record, symbols []string) Variant {
	v.Class = structuralClass(symbols[0])
	for _, symbol := range symbols[1:] {
		switch class := structuralClass(symbol); {
		case class == v.Class:
		case changesCopies(class) && changesCopies(v.Class):
			v.Class = "copy_number_variation"
		default:
			v.Class = "structural_variant"
		}
	}

	atOnePoint := v.Class == breakpoint || strings.HasSuffix(v.Class, "insertion")
	if !atOnePoint {
		v.End = statedEnd(r)
	}
	v.End = min(max(v.End, v.Start+1), v.On.Length)

	if v.Unnamed {
		v.Names = madeName(v, strconv.FormatInt(v.End, 10)+"_"+v.Class)
	}
	v.Start = min(v.Start+1, v.End)
	return v
}

// statedEnd returns the last base according to END and SVLEN, or 0.
func statedEnd(r *vcf.Record) (end int64) {
	for key, values := range r.InfoFields() {
		if key != "END" && key != "SVLEN" {
			continue
		}

		for value := range strings.SplitSeq(values, ",") {
			n, err := strconv.ParseInt(value, 10, 40)
			if err != nil {
				continue
			}
			if key == "SVLEN" {
				n = int64(r.Position) + max(n, -n)
			}
			end = max(end, n)
		}
	}
	return end
}

// symbolClasses maps the start of a symbolic allele to its term. The first match counts.
var symbolClasses = []struct{ prefix, class string }{
	{"<DEL:ME", "mobile_element_deletion"}, {"<DEL", "deletion"}, {"<CN0>", "deletion"},
	{"<INS:ME", "mobile_element_insertion"}, {"<INS", "insertion"},
	{"<DUP:TANDEM", "tandem_duplication"}, {"<DUP", "duplication"}, {"<CN2>", "duplication"},
	{"<CNV:TR", "tandem_repeat"}, {"<CN", "copy_number_variation"},
	{"<INV", "inversion"}, {"<BND", breakpoint}, {"<TRA", breakpoint}, {"<", "structural_variant"},
}

func structuralClass(symbol string) string {
	for _, s := range symbolClasses {
		if strings.HasPrefix(symbol, s.prefix) {
			return s.class
		}
	}
	return breakpoint
}

func changesCopies(class string) bool {
	return class == "deletion" || class == "duplication" || class == "copy_number_variation"
}
