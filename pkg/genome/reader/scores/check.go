package scores

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"path/filepath"
	"slices"
	"strings"
)

// This file tells whether a table has the sequences and the IDs of a genome.

// Genome is what [Source.Check] compares tables with.
type Genome interface {
	// Sequence returns the genome's own name for a sequence, or "" if it has none.
	Sequence(ctx context.Context, name string) (string, error)
	// HasID reports whether the genome has a wanted ID. setting is transcript, gene or refseq.
	HasID(ctx context.Context, setting string, wanted func(id string) bool) (bool, error)
}

// Label names the source and its files in a message.
func (s *Source) Label() string {
	name, files := s.Name, filepath.Base(s.tables[0].name)
	if s.Custom() {
		name = s.Object
	}
	if len(s.tables) > 1 {
		files += fmt.Sprintf(" and %d more", len(s.tables)-1)
	}
	return name + " (" + files + ")"
}

// Check returns a warning for each reason why a table cannot match the genome. It reads the headers and the first rows.
// param is the value of the source's parameter.
func (s *Source) Check(ctx context.Context, genome Genome, param string) (warnings []string, _ error) {
	var unused []string // about files of one sequence, of which a genome needs only some
	for _, t := range s.tables {
		shared, err := t.sharedSequences(ctx, genome)
		if err != nil {
			return nil, err
		}

		switch {
		case len(shared) > 0 || s.match == byName:
			found, err := s.checkIDs(ctx, t, genome, shared, param)
			if err != nil {
				return nil, err
			}
			warnings = append(warnings, found...)
		case len(t.spellings) == 0:
			unused = append(unused, t.name+" has no rows. Copy or download it again")
		case len(t.spellings) == 1:
			unused = append(unused, t.sharesNoSequence())
		default:
			warnings = append(warnings, t.sharesNoSequence())
		}
	}

	if len(unused) == len(s.tables) {
		return unused[:1], nil
	}
	return warnings, nil
}

func (t *table) sharesNoSequence() string {
	return fmt.Sprintf("%s shares no sequence with the genome: it has names such as %.60q. Rename its sequences as "+
		"those of the genome, or use a table of this assembly", t.name, t.spellings[0].name)
}

const (
	inspectedSequences = 10   // share the rows whose IDs are inspected
	sampledSequences   = 1000 // each costs a lookup in the genome
)

// sharedSequences returns the first sequences that the genome has too, each under the genome's name.
func (t *table) sharedSequences(ctx context.Context, genome Genome) (shared []spelling, _ error) {
	for _, s := range t.spellings {
		own, err := genome.Sequence(ctx, s.name)
		if own == "" && err == nil {
			own, err = genome.Sequence(ctx, plainChromosome(s.name))
		}
		if err != nil {
			return nil, err
		}

		if own != "" {
			shared = append(shared, spelling{own, s.stored})
		}
		if len(shared) == sampledSequences {
			break
		}
	}
	return shared, nil
}

// firstRows visits the first rows of the first sequences, or all rows of a table without positions.
func (t *table) firstRows(ctx context.Context, sequences []spelling, visit func(spelling, *Row)) error {
	if t.File == nil {
		for _, rows := range t.rows {
			for _, cells := range rows {
				visit(spelling{}, &Row{table: t, cells: cells, alts: 1})
			}
		}
		return nil
	}

	sequences = sequences[:min(len(sequences), inspectedSequences)]
	for _, on := range sequences {
		left := inspected / len(sequences)
		err := t.Each(ctx, on.stored, 1, math.MaxInt32, func(line []byte) error {
			visit(on, new(t.row(line)))

			left--
			if left == 0 {
				return errEnough
			}
			return nil
		})
		if err != nil && !errors.Is(err, errEnough) {
			return err
		}
	}
	return nil
}

// checkIDs compares the IDs of a table with the genome's.
func (s *Source) checkIDs(ctx context.Context, t *table, genome Genome, shared []spelling, param string) (
	warnings []string, _ error) {
	_, matchesTranscripts := t.requested(param)
	ignoresTranscripts := s.any && !matchesTranscripts && !s.PerTranscript()

	for _, setting := range []string{"transcript", "gene", "refseq"} {
		if t.cells[setting].at == 0 || (setting == "transcript" && ignoresTranscripts) {
			continue
		}

		id, err := t.foreignID(ctx, genome, shared, setting)
		if err != nil {
			return nil, err
		}
		if id != "" {
			warnings = append(warnings, fmt.Sprintf("%s has %s IDs such as %.60q, and the genome has none of that kind. "+
				"%s, or use a genome with such IDs", t.name, setting, id, s.wayAround(setting)))
		}
	}
	return warnings, nil
}

// wayAround tells how to use the source without the IDs of a setting.
func (s *Source) wayAround(setting string) string {
	isPlugin := s.files[0].line == 0

	switch {
	case s.Name == "REVEL" && isPlugin:
		return "Match by residue with no_match=1"
	case s.Name == "REVEL":
		return "Match by residue, as no_match=1 does, with transcript: {column: none, optional: true} in its settings"
	case setting == "transcript" && s.any && !s.PerTranscript(), isPlugin && s.Name == "AlphaMissense":
		return "Remove transcript_match=1"
	case s.Name == "LOEUF":
		return "Match by symbol with LOEUF: {file: FILE, gene: gene} in the file of --scores"
	}
	return "Name a column with the genome's IDs as " + setting + ": in the file of --scores"
}

// foreignID returns an ID of the first rows, if the genome has no ID of any of their kinds.
func (t *table) foreignID(ctx context.Context, genome Genome, shared []spelling, setting string) (string, error) {
	examples := map[string]string{} // by kind
	err := t.firstRows(ctx, shared, func(_ spelling, r *Row) {
		for id := range strings.SplitSeq(r.pick(t.cells[setting], 0), ";") {
			kind := kindOfID(id)
			if !absent(id) && (examples[kind] == "" || id < examples[kind]) {
				examples[kind] = id
			}
		}
	})
	if err != nil || len(examples) == 0 {
		return "", err
	}

	isShared, err := genome.HasID(ctx, setting, func(id string) bool { return examples[kindOfID(id)] != "" })
	if isShared || err != nil {
		return "", err
	}
	return slices.Min(slices.Collect(maps.Values(examples))), nil
}

// kindOfID returns what the IDs of one database have in common, such as ENST. All symbols are of one kind.
func kindOfID(id string) string {
	const accessionDigits = 6 // a symbol such as KIAA1549 or LINC01234 has fewer

	id = unversioned(id)
	prefix := strings.TrimRight(id, "0123456789")
	digits := len(id) - len(prefix)

	switch {
	case digits == 0:
		return "symbol"
	case prefix == "NM_", prefix == "NR_", prefix == "XM_", prefix == "XR_":
		return "NM_"
	case prefix == "", digits >= accessionDigits, strings.HasPrefix(prefix, "ENS"), strings.HasSuffix(prefix, ":"):
		return prefix
	}
	return "symbol"
}
