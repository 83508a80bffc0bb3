package scores

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/util/lists"
)

// distinct returns the records that are neither empty nor repeated.
func distinct(records ...[]Value) [][]Value {
	records = slices.DeleteFunc(records, func(r []Value) bool { return len(r) == 0 })
	return lists.DistinctBy(records, func(r []Value) string { return fmt.Sprintf("%q", r) })
}

// summarise returns the least number of each output, or its mean with three decimals. weights has the number of bases
// of each record.
func (s *Source) summarise(records [][]Value, weights []int) (all []Value) {
	for _, o := range s.Outputs {
		sum, bases := 0.0, 0
		least, text := math.Inf(1), ""

		for i, record := range records {
			at := slices.IndexFunc(record, func(v Value) bool { return v.Name == o.Name })
			if at < 0 {
				continue
			}

			number := Number.read(record[at].Text)
			f, err := strconv.ParseFloat(number, 64)
			if err != nil {
				continue
			}

			sum, bases = sum+f*float64(weights[i]), bases+weights[i]
			if f < least {
				least, text = f, number
			}
		}

		if bases == 0 {
			continue
		}
		if s.rows == meanRow {
			text = strconv.FormatFloat(sum/float64(bases), 'f', 3, 64)
		}
		all = append(all, Value{o, text})
	}
	return all
}

// withAttributes appends the key=value pairs of the row's attributes, with keys in lower case. A key that another
// value has gets the prefix attrib_.
func (r *Row) withAttributes(values []Value) []Value {
	find := func(name string) int {
		return slices.IndexFunc(values, func(v Value) bool { return v.Name == name })
	}

	for _, pair := range attribute.FindAllStringSubmatch(at(r.cells, r.table.attributes.at), -1) {
		v := Value{Output{Name: strings.ToLower(pair[1])}, strings.Trim(pair[2], `" `)}
		if v.Name == "id" {
			v.Type = Text
		}

		other := find(v.Name)
		if other >= 0 && values[other].Text != v.Text {
			v.Name = "attrib_" + v.Name
		}

		internal := v.Name == "submitter_id" // a database key; submitter_name has its meaning
		if find(v.Name) < 0 && !absent(v.Text) && !internal {
			values = append(values, v)
		}
	}
	return values
}

var attribute = regexp.MustCompile(`([^\s;=]+)=("[^"]*"|[^;]*)`)

// hasAccession reports whether an ID is the transcript's own or one of its RefSeq accessions, in any version.
func (t Target) hasAccession(id string) bool {
	same := func(other string) bool { return unversioned(other) == unversioned(id) }
	return same(t.Transcript) || slices.ContainsFunc(t.RefSeq, same)
}

var proteinChange = regexp.MustCompile(`^\(?([A-Za-z]+)(\d+)([A-Za-z]+|[=*])\)?$`)

// hasChange reports whether an HGVS name such as NP_000537.3:p.Arg175His describes the target's change of a residue. A
// name that is not on a protein fits any target.
func (t Target) hasChange(name string) bool {
	_, text, onProtein := strings.Cut(":"+name, ":p.")
	if !onProtein {
		return true
	}

	m := proteinChange.FindStringSubmatch(text)
	if m == nil || m[2] != strconv.Itoa(t.Residue) {
		return false
	}

	before, after := oneLetter(m[1]), oneLetter(m[3])
	if after == "=" || after == before {
		return t.AminoAcids == before
	}
	return t.AminoAcids == before+"/"+after
}

// oneLetter converts a residue's three-letter code. It returns any other text unchanged.
func oneLetter(code string) string {
	const letters = "ARNDCQEGHILKMFPSTWYVU*"

	i := slices.Index(threeLetters, code)
	if i < 0 {
		return code
	}
	return letters[i : i+1]
}

var threeLetters = strings.Fields("Ala Arg Asn Asp Cys Gln Glu Gly His Ile Leu Lys Met Phe Pro Ser Thr Trp Tyr Val " +
	"Sec Ter")
