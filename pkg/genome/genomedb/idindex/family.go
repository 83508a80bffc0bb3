package idindex

import (
	"crypto/sha256"
	"encoding/binary"
	"strings"
)

const digits = "0123456789"

// maskedDigits is the number of final digits in which the IDs of one family differ.
const maskedDigits = 3

// typePrefixes may precede any ID of a genome from annotation files.
var typePrefixes = []string{"gene:", "transcript:", "cds:"}

// family returns what an ID has in common with its other spellings and with its neighbours. All of ENSG00000157764,
// ensg00000157001.13 and gene:ENSG00000157764 yield "ensg00000157". Stored indexes depend on this function, so a change
// needs a new version of the format.
func family(id string) string {
	id = withoutPrefixes(withoutVersions(strings.ToLower(id)))

	// The last long number counts the features. Short ones often name a strain, a chromosome or an isoform.
	for rest := id; rest != ""; {
		end := strings.LastIndexAny(rest, digits) + 1
		rest = strings.TrimRight(rest[:end], digits)

		if end-len(rest) > maskedDigits {
			return id[:end-maskedDigits] + id[end:]
		}
	}
	return id
}

// withoutVersions removes all trailing versions, dots and spaces. A stored ID may itself end in what looks like one.
func withoutVersions(id string) string {
	for {
		id = strings.TrimRight(id, ". ")

		stem := strings.TrimRight(id, digits)
		if !strings.HasSuffix(stem, ".") {
			return id
		}
		id = stem
	}
}

func withoutPrefixes(id string) string {
	for {
		whole := id
		for _, prefix := range typePrefixes {
			id = strings.TrimPrefix(id, prefix)
		}

		if id == whole {
			return id
		}
	}
}

// hashOf returns a family's entry for the first database.
func hashOf(family string) entry {
	sum := sha256.Sum256([]byte(family))
	return entry(binary.LittleEndian.Uint64(sum[:])).withDatabase(0)
}
