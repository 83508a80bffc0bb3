package gff

import (
	"math"
	"slices"
	"strings"
)

const parSuffix = "_PAR_Y"

var (
	ensemblPrefixes = []string{"gene:", "transcript:", "CDS:"}
	typePrefixes    = []string{"gene:", "transcript:", "cds:", "mrna:", "gene-", "rna-", "cds-", "id-"}
)

// stableName chooses a feature's name from an attribute such as gene_id, and from its ID attribute.
func stableName(stable, written string) string {
	isStandIn := strings.HasPrefix(stable, "unassigned_transcript") || strings.HasPrefix(stable, "unknown_transcript")

	// GENCODE's GFF3 marks the copy on Y only in the ID.
	if stable == "" || isStandIn || strings.HasSuffix(written, parSuffix) {
		stable = written
	}

	stable = withoutType(stable)

	// A submitter's own name has the form gnl|centre|name.
	if strings.HasPrefix(stable, "gnl|") {
		return stable[strings.LastIndexByte(stable, '|')+1:]
	}

	return stable
}

// withoutType removes a prefix such as "gene:", unless only a number would remain.
func withoutType(name string) string {
	for _, prefix := range typePrefixes {
		size := len(prefix)
		hasPrefix := len(name) > size && name[size-1] == prefix[size-1] && strings.EqualFold(name[:size], prefix)

		if hasPrefix && number(name[size:]) == 0 {
			return name[size:]
		}
	}

	return name
}

// parseID splits the version from an accession of Ensembl or RefSeq. Other names keep their dot, as it counts isoforms.
func parseID(name string, version uint32) ID {
	accession, suffix, dotted := strings.Cut(name, ".")

	if dotted && isAccession(accession) {
		// GENCODE appends _PAR_Y, and on GRCh37 the version of the mapping.
		digits, mapping, _ := strings.Cut(strings.TrimSuffix(suffix, parSuffix), "_")

		if number(digits) > 0 && (mapping == "" || number(mapping) > 0) {
			name, version = accession, number(digits)

			if strings.HasSuffix(suffix, parSuffix) {
				name += parSuffix
			}
		}
	}

	return newID(name, version)
}

func newID(name string, version uint32) ID { return ID{name, int32(min(version, math.MaxInt32))} }

// parseProteinID also knows the protein accessions of INSDC: three capitals and five or seven digits.
func parseProteinID(name string, version uint32) ID {
	accession, suffix, _ := strings.Cut(name, ".")
	letters, digits := cutDigits(accession)

	isINSDC := len(letters) == 3 && (digits == 5 || digits == 7) &&
		!strings.ContainsFunc(letters, func(c rune) bool { return c < 'A' || c > 'Z' })
	if isINSDC && number(suffix) > 0 {
		return parseID(accession, number(suffix))
	}

	return parseID(name, version)
}

func isAccession(name string) bool {
	letters, digits := cutDigits(name)

	switch letters {
	case "NM_", "NR_", "NP_", "XM_", "XR_", "XP_", "YP_", "WP_", "AP_", "ZP_":
		return digits >= 6
	default:
		return strings.HasPrefix(letters, "ENS") && digits >= 10
	}
}

// cutDigits returns a name without its final digits, and their number.
func cutDigits(name string) (string, int) {
	end := len(name)
	for end > 0 && name[end-1] >= '0' && name[end-1] <= '9' {
		end--
	}

	return name[:end], len(name) - end
}

// isWrittenAs reports whether text is the ID, with or without its version and Ensembl's prefix.
func (id ID) isWrittenAs(text string) bool {
	if text == id.Name {
		return true
	}

	for _, prefix := range ensemblPrefixes {
		text = strings.TrimPrefix(text, prefix)
	}

	suffix, hasName := strings.CutPrefix(text, id.Name)
	isVersion := id.Version > 0 && strings.HasPrefix(suffix, ".") && number(suffix[1:]) == uint32(id.Version)

	return hasName && (suffix == "" || isVersion)
}

// otherIDs appends the spellings that say more than the ID.
func otherIDs(others []string, id ID, spellings ...string) []string {
	for _, spelling := range spellings {
		if spelling != "" && !id.isWrittenAs(spelling) && !slices.Contains(others, spelling) {
			others = append(others, spelling)
		}
	}

	return others
}
