// Package colocated adds a lab's known variants to another server's answer to /vep, in JSON.
//
// The lab's files may lack the rsID or the transcript that an input names. So each result is looked up by what the
// server has made of its input: the position, the alleles and the strand. No value of the server's is replaced.
package colocated

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"
)

// Answer is the server's list of results.
type Answer struct {
	original []byte
	results  []json.RawMessage
	lines    []string

	unchecked map[text]int // the positions in results of those that may lack a known variant, by the ID of their line
	isChanged bool
}

// place is what a result says of its variant.
type place struct {
	Sequence text `json:"seq_region_name"`
	Start    int  `json:"start"`
	End      int  `json:"end"`
	Strand   int  `json:"strand"`
	Alleles  text `json:"allele_string"`
}

// text is a string that Ensembl writes as a number if it looks like one.
type text string

func (t *text) UnmarshalJSON(value []byte) error {
	var number json.Number
	if json.Unmarshal(value, &number) == nil {
		*t = text(number)
		return nil
	}
	return json.Unmarshal(value, (*string)(t))
}

// Parse reads the server's answer. It fails unless that is a list.
func Parse(body []byte) (*Answer, error) {
	a := &Answer{original: body, unchecked: map[text]int{}}
	if err := json.Unmarshal(body, &a.results); err != nil {
		return nil, err
	}

	for i, result := range a.results {
		var p place
		err := json.Unmarshal(result, &p)
		id := text(fmt.Sprint("result", i))

		switch {
		// The server has not understood the input, or does not tell where the variant lies.
		case err != nil || p.Sequence == "" || p.Alleles == "":
			a.unchecked[id] = i

		// A structural variant has a label, such as "deletion", and no known variants.
		case !strings.Contains(string(p.Alleles), "/"):

		default:
			a.unchecked[id] = i
			a.lines = append(a.lines, fmt.Sprintf("%s %d %d %s %d %s", p.Sequence, p.Start, p.End, p.Alleles, p.Strand, id))
		}
	}
	return a, nil
}

// Lines returns the variants to annotate from the lab's data, in VEP's default format.
func (a *Answer) Lines() []string { return a.lines }

// Add takes the known variants from the lab's answer for some of the lines.
func (a *Answer) Add(body []byte) error {
	var results []struct {
		ID          text              `json:"id"`
		Consequence string            `json:"most_severe_consequence"`
		Known       []json.RawMessage `json:"colocated_variants"`
	}
	if err := json.Unmarshal(body, &results); err != nil {
		return err
	}

	for _, own := range results {
		i, isAskedFor := a.unchecked[own.ID]

		// The lab's genome lacks the sequence, or has other bases there.
		if !isAskedFor || own.Consequence == "" {
			continue
		}

		if len(own.Known) > 0 {
			merged, err := withKnown(a.results[i], own.Known)
			if err != nil {
				return err
			}
			a.results[i], a.isChanged = merged, true
		}
		delete(a.unchecked, own.ID)
	}
	return nil
}

// IsWhole reports whether all results have been compared with the lab's variants.
func (a *Answer) IsWhole() bool { return len(a.unchecked) == 0 }

// JSON returns the results with what they have gained.
func (a *Answer) JSON() []byte {
	if !a.isChanged {
		return a.original
	}
	return encode(a.results)
}

// encode is for values that were read from JSON. It keeps the > of an HGVS name as the server has written it.
func encode[T any](value T) json.RawMessage {
	var out bytes.Buffer
	encoder := json.NewEncoder(&out)
	encoder.SetEscapeHTML(false)

	_ = encoder.Encode(value) // such a value cannot fail
	return bytes.TrimSpace(out.Bytes())
}
