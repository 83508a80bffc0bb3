package gff

import (
	"cmp"
	"iter"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/bio/genecopies"
)

// named is the identity of a gene, transcript or protein.
type named struct {
	id       *ID
	others   *[]string
	fallback string // the name for a feature without one
	line     int
	namePriority
}

// namePriority decides which of several copies keeps their name. The zero value has the best claim.
type namePriority struct {
	sequence genecopies.Rank
	numbered bool // the file calls it a further copy
}

func (p namePriority) order() int {
	if p.numbered {
		return 2*int(p.sequence) + 1
	}
	return 2 * int(p.sequence)
}

// of returns the standing of a feature within one that has the standing p.
func (p namePriority) of(id ID, spellings []string) namePriority {
	// NCBI writes rna-NM_002116.8-2 or NM_002116.8_1.
	p.numbered = p.numbered || slices.ContainsFunc(spellings, func(spelling string) bool {
		original := genecopies.Original(spelling)
		return original != "" && id.isWrittenAs(withoutType(original))
	})
	return p
}

// nameFeatures gives every gene, transcript and protein an ID of its own.
func (r *reader) nameFeatures(transcripts int) {
	genes := r.result.Genes
	taken := make(map[string]string, transcripts)

	ranks := make([]genecopies.Rank, len(r.result.Sequences))
	for i, sequence := range r.result.Sequences {
		ranks[i] = genecopies.RankOf(sequence.Name)
	}

	standings := make([]namePriority, len(genes))
	for i, gene := range genes {
		standings[i] = namePriority{ranks[gene.Sequence.Index], gene.extraCopy}.of(gene.ID, gene.OtherIDs)
	}

	r.makeUnique("genes", taken, func(yield func(named) bool) {
		for i, gene := range genes {
			if !yield(named{&gene.ID, &gene.OtherIDs, gene.fallbackName(), gene.Line, standings[i]}) {
				return
			}
		}
	})

	// A protein has the standing of its transcript.
	var proteins []namePriority

	r.makeUnique("transcripts", taken, func(yield func(named) bool) {
		for i, gene := range genes {
			for _, t := range gene.Transcripts {
				own := standings[i].of(t.ID, t.OtherIDs)
				proteins = append(proteins, own)

				if !yield(named{&t.ID, &t.OtherIDs, gene.ID.Name, t.Line, own}) {
					return
				}
			}
		}
	})

	r.makeUnique("proteins", taken, func(yield func(named) bool) {
		for _, gene := range genes {
			for _, t := range gene.Transcripts {
				own := proteins[0]
				proteins = proteins[1:]

				if t.CDS != nil && !yield(named{&t.CDS.ID, &t.CDS.OtherIDs, t.ID.Name, t.Line, own}) {
					return
				}
			}
		}
	})
}

func (g *Gene) fallbackName() string {
	if g.ID.Name != "" {
		return ""
	}

	first := g.Transcripts[0]
	for _, name := range []string{first.ID.Name, g.Symbol, first.Name} {
		if name != "" {
			return name
		}
	}

	return g.Sequence.Name + "_" + strconv.Itoa(int(g.Start))
}

// makeUnique leaves a name to the first feature of the best standing. The others get a suffix that makes no name of the
// file. It reads the features once. taken is scratch space.
func (r *reader) makeUnique(plural string, taken map[string]string, features iter.Seq[named]) {
	clear(taken) // the first spelling of each name, by the name in upper case
	otherCases := map[string]bool{}

	var waiting, repeated, twins []named
	heirs := map[string]named{} // by the accession that their names number, as UCSC's NM_002116_2 does

	claim := func(feature named) {
		name := feature.id.Name
		folded := strings.ToUpper(name)
		first, isTaken := taken[folded]

		switch {
		case !isTaken:
			taken[folded] = name
		case name == first || otherCases[name]:
			repeated = append(repeated, feature)
			return
		default:
			otherCases[name] = true
			twins = append(twins, feature)
		}

		accession := genecopies.Original(name)
		if feature.sequence < genecopies.Unplaced && isAccession(accession) && heirs[accession].id == nil {
			heirs[accession] = feature
		}
	}

	for feature := range features {
		if feature.id.Name == "" || feature.order() > 0 {
			waiting = append(waiting, feature)
		} else {
			claim(feature)
		}
	}

	// The file's own names come before those that are made up.
	slices.SortStableFunc(waiting, func(a, b named) int {
		return cmp.Or(min(len(b.id.Name), 1)-min(len(a.id.Name), 1), a.order()-b.order())
	})

	for _, feature := range waiting {
		if feature.id.Name == "" {
			feature.id.Name = feature.fallback
			*feature.others = otherIDs(nil, *feature.id, *feature.others...)
		}

		// UCSC numbers the copies in the order of the rows, so the bare accession may be on a haplotype.
		name := feature.id.Name
		heir, hasHeir := heirs[name]
		if hasHeir && feature.sequence >= genecopies.Unplaced && taken[strings.ToUpper(name)] == "" {
			*heir.others = append(*heir.others, heir.id.Name)
			heir.id.Name = name
			claim(heir)
		}

		claim(feature)
	}

	counts := map[string]int{}
	withSuffix := func(feature named) string {
		base := feature.id.Name
		folded := strings.ToUpper(base)

		name := base
		if feature.sequence == genecopies.Y && strings.HasPrefix(base, "ENS") {
			name += parSuffix
		}

		for taken[strings.ToUpper(name)] != "" {
			counts[folded]++
			name = base + "_" + strconv.Itoa(counts[folded]+1)
		}

		taken[strings.ToUpper(name)] = name
		return name
	}

	// Versions before 0.4.0 ignored case, and served dl as dl_2 beside Dl. That name keeps working.
	for _, feature := range twins {
		*feature.others = append(*feature.others, withSuffix(feature))
	}

	for _, feature := range repeated {
		feature.id.Name = withSuffix(feature)
		r.inferred.add("IDs with a suffix such as _2, for "+plural+" that share an ID", feature.line)
	}
}
