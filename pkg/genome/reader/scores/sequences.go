package scores

import (
	"regexp"
	"strings"

	"mirrornet/pkg/util/lists"
)

// This file finds a sequence of the genome among those of a table.

// spelling is a table's name for a sequence.
type spelling struct {
	name   string
	stored string // in the index; the title of a FASTA record may say more than the name
}

// addSequence notes a sequence of the table.
func (t *table) addSequence(s spelling) {
	if t.sequences == nil {
		t.sequences, t.similar = map[string]string{}, map[string][]spelling{}
	}

	plain, rough := plainChromosome(s.name), roughName(s.name)
	if t.sequences[plain] == "" {
		t.sequences[plain] = s.stored
	}
	t.similar[rough] = append(t.similar[rough], s)
	t.spellings = append(t.spellings, s)
}

// sequence returns the name under which the table stores a chromosome.
func (t *table) sequence(chromosome string) (stored string, ok bool) {
	if t.pinned != "" {
		return t.pinned, true
	}

	stored, ok = t.sequences[plainChromosome(chromosome)]
	return stored, ok
}

// ucscAccession matches the accession in a name such as chrUn_KI270742v1.
var ucscAccession = regexp.MustCompile(`_([a-z]+\d+)v(\d+)`)

// roughName returns what the spellings of a name have in common. Other sequences may share it.
func roughName(name string) string {
	name = strings.ToLower(plainChromosome(name))
	if name == "m" || name == "mtdna" || strings.HasPrefix(name, "mito") {
		return "mt"
	}
	if m := ucscAccession.FindStringSubmatch(name); m != nil {
		return m[1] + "." + m[2]
	}
	return name
}

// On returns the source for queries on one sequence, however its tables spell that. names has the sequence's name and
// synonyms. means reports whether the genome reads a table's name as this sequence. It is asked only about similar
// names, because a table may have a million. The result shares the files of s.
func (s *Source) On(names []string, means func(name string) (bool, error)) (*Source, error) {
	var keys []string
	for _, name := range names {
		keys = lists.AppendNew(keys, roughName(name))
		if dot := strings.LastIndexByte(name, '.'); dot > 0 {
			keys = lists.AppendNew(keys, roughName(name[:dot]))
		}
	}

	on := *s
	on.tables = nil
	for _, t := range s.tables {
		pinned, err := t.pin(keys, means)
		if err != nil {
			return nil, err
		}
		on.tables = append(on.tables, pinned...)
	}
	return &on, nil
}

// pin returns a copy of the table for each of its spellings of a sequence, or else the table itself.
func (t *table) pin(keys []string, means func(name string) (bool, error)) (copies []*table, _ error) {
	for _, key := range keys {
		for _, candidate := range t.similar[key] {
			isSame, err := means(candidate.name)
			if err != nil {
				return nil, err
			}

			if isSame {
				one := *t
				one.pinned = candidate.stored
				copies = append(copies, &one)
			}
		}
	}

	if copies == nil {
		return []*table{t}, nil
	}
	return copies, nil
}
