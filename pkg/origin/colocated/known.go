package colocated

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"mirrornet/pkg/genome/bio/alleleedit"
	"mirrornet/pkg/util/lists"
)

// object keeps the values of a JSON object as they were written.
type object map[string]json.RawMessage

// known is an element of colocated_variants.
type known struct {
	place
	ID          text                                  `json:"id"`
	Frequencies map[string]map[string]json.RawMessage `json:"frequencies"` // by allele and population
	Terms       []text                                `json:"clin_sig"`
	ByAllele    string                                `json:"clin_sig_allele"` // as in G:benign;T:pathogenic

	written json.RawMessage
}

func parseKnown(list []json.RawMessage) ([]known, error) {
	all := make([]known, len(list))
	for i, written := range list {
		if err := json.Unmarshal(written, &all[i]); err != nil {
			return nil, err
		}
		all[i].written = written
	}
	return all, nil
}

// withKnown returns a result of the server with the lab's known variants after its own.
func withKnown(result json.RawMessage, own []json.RawMessage) (json.RawMessage, error) {
	const field = "colocated_variants"

	var fields object
	if err := json.Unmarshal(result, &fields); err != nil {
		return nil, err
	}

	var list []json.RawMessage
	if written, hasKnown := fields[field]; hasKnown {
		if err := json.Unmarshal(written, &list); err != nil {
			return nil, err
		}
	}

	theirs, err := parseKnown(list)
	if err != nil {
		return nil, err
	}
	ours, err := parseKnown(own)
	if err != nil {
		return nil, err
	}

	for _, k := range ours {
		i := slices.IndexFunc(theirs, func(other known) bool { return k.ID != "" && other.ID == k.ID })
		if i < 0 {
			list = append(list, k.written)
			continue
		}

		// A second entry would hide the server's from a reader that indexes them by ID.
		theirs[i].addFrequencies(k)
		theirs[i].addTerms(k)
		list[i] = theirs[i].encode()
	}

	fields[field] = encode(list)
	return encode(fields), nil
}

// addFrequencies adds the populations that k lacks. Both name an allele as the result does.
func (k *known) addFrequencies(own known) {
	for allele, frequencies := range own.Frequencies {
		if k.Frequencies == nil {
			k.Frequencies = map[string]map[string]json.RawMessage{}
		}

		// The server's values are copied last, so they stay.
		both := map[string]json.RawMessage{}
		maps.Copy(both, frequencies)
		maps.Copy(both, k.Frequencies[allele])
		k.Frequencies[allele] = both
	}
}

// addTerms adds the clinical terms that k lacks.
func (k *known) addTerms(own known) {
	// Terms without alleles count for all of them. A reader that finds the lab's pairs would pass over those terms.
	mayNameAlleles := k.ByAllele != "" || len(k.Terms) == 0

	for _, term := range own.Terms {
		k.Terms = lists.AppendNew(k.Terms, term)
	}
	if !mayNameAlleles {
		return
	}

	pairs := splitPairs(k.ByAllele)
	for _, pair := range own.pairs() {
		allele, term, _ := strings.Cut(pair, ":")
		if theirs, ok := k.spell(own, allele); ok {
			pairs = lists.AppendNew(pairs, theirs+":"+term)
		}
	}
	k.ByAllele = strings.Join(pairs, ";")
}

func splitPairs(byAllele string) []string {
	return strings.FieldsFunc(byAllele, func(r rune) bool { return r == ';' })
}

// pairs returns each of k's terms with its allele, as in G:benign.
func (k *known) pairs() []string {
	if k.ByAllele != "" {
		return splitPairs(k.ByAllele)
	}

	var pairs []string
	_, alts := k.alleles()
	for _, alt := range alts {
		for _, term := range k.Terms {
			pairs = append(pairs, alt+":"+string(term))
		}
	}
	return pairs
}

func (k *known) alleles() (ref string, alts []string) {
	all := strings.Split(string(k.Alleles), "/")
	return all[0], all[1:]
}

// spell returns k's name for an allele of own. Ensembl writes an indel with its whole repeat, so the - of T/- is the TT
// of TTT/TT/TTTT.
func (k *known) spell(own known, allele string) (name string, ok bool) {
	ownRef, _ := own.alleles()
	wanted := alleleedit.Stored(own.Start, own.Strand, ownRef, allele)

	ref, alts := k.alleles()
	for _, alt := range alts {
		edit := alleleedit.Stored(k.Start, k.Strand, ref, alt)
		if edit.Same(&wanted) {
			return alt, true
		}
	}

	// The server lacks the allele. The lab's name will do, unless it means another allele there.
	return allele, allele != ref && !slices.Contains(alts, allele)
}

// encode returns k as it was written, with what has been added.
func (k *known) encode() json.RawMessage {
	var fields object
	_ = json.Unmarshal(k.written, &fields) // it has an ID, so it is an object

	if len(k.Frequencies) > 0 {
		fields["frequencies"] = encode(k.Frequencies)
	}
	if len(k.Terms) > 0 {
		fields["clin_sig"] = encode(k.Terms)
	}
	if k.ByAllele != "" {
		fields["clin_sig_allele"] = encode(k.ByAllele)
	}
	return encode(fields)
}
