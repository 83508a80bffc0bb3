package hgvs

// residues maps one-letter amino acid codes to three-letter codes.
var residues = [256]string{
	'A': "Ala", 'B': "Asx", 'C': "Cys", 'D': "Asp", 'E': "Glu", 'F': "Phe", 'G': "Gly", 'H': "His", 'I': "Ile",
	'J': "Xle", 'K': "Lys", 'L': "Leu", 'M': "Met", 'N': "Asn", 'O': "Pyl", 'P': "Pro", 'Q': "Gln", 'R': "Arg",
	'S': "Ser", 'T': "Thr", 'U': "Sec", 'V': "Val", 'W': "Trp", 'X': "Xaa", 'Y': "Tyr", 'Z': "Glx", '*': "Ter",
}

// ThreeLetters converts residues from one-letter codes to three-letter codes.
func ThreeLetters(letters string) string { return string(appendResidues(nil, letters)) }

func appendResidues(dst []byte, letters string) []byte {
	for i := 0; i < len(letters); i++ {
		dst = append(dst, residues[letters[i]]...)
	}
	return dst
}

// residue converts a case-insensitive three-letter code to its one-letter code.
func residue(name string) (letter byte, ok bool) {
	for i, r := range residues {
		if r != "" && len(name) == 3 && name[0]|0x20 == r[0]|0x20 && name[1]|0x20 == r[1] && name[2]|0x20 == r[2] {
			return byte(i), true
		}
	}
	return 0, false
}
