package bio

import (
	"cmp"
	"strings"
)

// standard is NCBI's table 1, codons in the order TTT TTC TTA TTG TCT … GGG.
const standard = "FFLLSSSSYY**CC*WLLLLPPPPHHQQRRRRIIIMTTTTNNKKSSRRVVVVAAAADDEEGGGG"

// tables holds NCBI's genetic codes and their start codons. Each code is written as its differences from the standard
// code, which makes it easy to check against a textbook.
var tables = map[int]struct{ name, differences, starts string }{
	1: {"Standard", "", "TTG CTG ATG"},
	2: {"Vertebrate Mitochondrial", "AGA* AGG* ATAM TGAW", "ATT ATC ATA ATG GTG"},
	3: {"Yeast Mitochondrial", "ATAM CTTT CTCT CTAT CTGT TGAW", "ATA ATG GTG"},
	4: {"Mold, Protozoan and Coelenterate Mitochondrial; Mycoplasma; Spiroplasma", "TGAW",
		"TTA TTG CTG ATT ATC ATA ATG GTG"},
	5:  {"Invertebrate Mitochondrial", "AGAS AGGS ATAM TGAW", "TTG ATT ATC ATA ATG GTG"},
	6:  {"Ciliate, Dasycladacean and Hexamita Nuclear", "TAAQ TAGQ", "ATG"},
	9:  {"Echinoderm and Flatworm Mitochondrial", "AAAN AGAS AGGS TGAW", "ATG GTG"},
	10: {"Euplotid Nuclear", "TGAC", "ATG"},
	11: {"Bacterial, Archaeal and Plant Plastid", "", "TTG CTG ATT ATC ATA ATG GTG"},
	12: {"Alternative Yeast Nuclear", "CTGS", "CTG ATG"},
	13: {"Ascidian Mitochondrial", "AGAG AGGG ATAM TGAW", "TTG ATA ATG GTG"},
	14: {"Alternative Flatworm Mitochondrial", "AAAN AGAS AGGS TAAY TGAW", "ATG"},
	15: {"Blepharisma Nuclear", "TAGQ", "ATG"},
	16: {"Chlorophycean Mitochondrial", "TAGL", "ATG"},
	21: {"Trematode Mitochondrial", "AAAN AGAS AGGS ATAM TGAW", "ATG GTG"},
	22: {"Scenedesmus obliquus Mitochondrial", "TCA* TAGL", "ATG"},
	23: {"Thraustochytrium Mitochondrial", "TTA*", "ATT ATG GTG"},
	24: {"Rhabdopleuridae Mitochondrial", "AGAS AGGK TGAW", "TTG CTG ATG GTG"},
	25: {"Candidate Division SR1 and Gracilibacteria", "TGAG", "TTG ATG GTG"},
	26: {"Pachysolen tannophilus Nuclear", "CTGA", "CTG ATG"},
	27: {"Karyorelict Nuclear", "TAAQ TAGQ TGAW", "ATG"},
	28: {"Condylostoma Nuclear", "TAAQ TAGQ TGAW", "ATG"},
	29: {"Mesodinium Nuclear", "TAAY TAGY", "ATG"},
	30: {"Peritrich Nuclear", "TAAE TAGE", "ATG"},
	31: {"Blastocrithidia Nuclear", "TAAE TAGE TGAW", "ATG"},
	32: {"Balanophoraceae Plastid", "TAGW", "TTG CTG ATT ATC ATA ATG GTG"},
	33: {"Cephalodiscidae Mitochondrial", "AGAS AGGK TAAY TGAW", "TTG CTG ATG GTG"},
}

// CodonTable is a genetic code. The zero value is not usable; call [Codons].
type CodonTable struct {
	ID     int
	Name   string // name used by NCBI
	amino  [64]byte
	starts string
}

// Codons returns the NCBI codon table with the given ID. ID 0 means the standard code. The table is shared and must not
// be modified.
func Codons(id int) (*CodonTable, bool) {
	id = cmp.Or(id, 1)
	t, ok := codonTables[id]
	return t, ok
}

// codonTables holds the tables by ID.
var codonTables = func() map[int]*CodonTable {
	all := map[int]*CodonTable{}
	for id, t := range tables {
		c := &CodonTable{ID: id, Name: t.name, starts: t.starts}
		copy(c.amino[:], standard)
		for d := range strings.FieldsSeq(t.differences) {
			i, _ := index(d[0], d[1], d[2])
			c.amino[i] = d[3]
		}
		all[id] = c
	}
	return all
}()

// baseIndex holds the index of each base in NCBI's order, and -1 for other bytes.
var baseIndex = func() (table [256]int8) {
	for i := range table {
		table[i] = -1
	}
	for i, letters := range []string{"TtUu", "Cc", "Aa", "Gg"} {
		for _, letter := range letters {
			table[letter] = int8(i)
		}
	}
	return table
}()

// index returns the position of a codon in NCBI's order. ok is false if one of its bases is ambiguous.
func index(a, b, c byte) (i int, ok bool) {
	i = int(baseIndex[a])<<4 | int(baseIndex[b])<<2 | int(baseIndex[c])
	return i, i >= 0
}

// Start reports whether codon is a start codon.
func (t *CodonTable) Start(codon string) bool {
	codon = strings.ReplaceAll(strings.ToUpper(codon), "U", "T")
	return len(codon) == 3 && strings.Contains(t.starts, codon)
}

// finalStops holds, by table, the codons that are a stop at the end of a coding sequence and a residue elsewhere.
var finalStops = map[int]string{27: "TGA", 28: "TAA TAG TGA", 31: "TAA TAG"}

// Stop reports whether codon is a stop codon if it stands last in a coding sequence.
func (t *CodonTable) Stop(codon string) bool {
	codon = strings.ReplaceAll(strings.ToUpper(codon), "U", "T")
	if len(codon) != 3 {
		return false
	}
	return t.Codon(codon[0], codon[1], codon[2]) == '*' || strings.Contains(finalStops[t.ID], codon)
}

// Translate translates a coding sequence from its first base. It writes '*' for a stop, '-' for a gap, B, Z or J for
// the IUPAC pairs, and X for other ambiguous codons. Two trailing bases are translated if they determine the amino
// acid.
func (t *CodonTable) Translate(cds []byte) []byte {
	protein := make([]byte, len(cds)/3, len(cds)/3+1)
	for n := range protein {
		i, ok := index(cds[0], cds[1], cds[2]) // Codon is too long to be inlined
		if ok {
			protein[n] = t.amino[i]
		} else {
			protein[n] = t.ambiguous(cds[0], cds[1], cds[2])
		}
		cds = cds[3:]
	}

	if len(cds) == 2 {
		if a := t.ambiguous(cds[0], cds[1], 'N'); a != 'X' {
			protein = append(protein, a)
		}
	}
	return protein
}

// Codon translates a single codon, as Translate does.
func (t *CodonTable) Codon(a, b, c byte) byte {
	if i, ok := index(a, b, c); ok {
		return t.amino[i]
	}
	return t.ambiguous(a, b, c)
}

// bases returns the bases that an IUPAC code stands for.
func bases(code byte) string {
	switch code &^ 0x20 {
	case 'A', 'C', 'G', 'T':
		return string(rune(code &^ 0x20))
	case 'U':
		return "T"
	case 'M':
		return "AC"
	case 'R':
		return "AG"
	case 'W':
		return "AT"
	case 'S':
		return "CG"
	case 'Y':
		return "CT"
	case 'K':
		return "GT"
	case 'V':
		return "ACG"
	case 'H':
		return "ACT"
	case 'D':
		return "AGT"
	case 'B':
		return "CGT"
	case 'N':
		return "ACGT"
	}

	return ""
}

// ambiguous translates a codon with IUPAC's ambiguity codes.
func (t *CodonTable) ambiguous(a, b, c byte) byte {
	if a == '-' && b == '-' && c == '-' {
		return '-'
	}
	if a == 'N' && b == 'N' { // a gap in the assembly
		return 'X'
	}

	var seen [128]bool
	var only byte
	n := 0
	for _, x := range bases(a) {
		for _, y := range bases(b) {
			for _, z := range bases(c) {
				i, _ := index(byte(x), byte(y), byte(z))
				only = t.amino[i]
				if !seen[only] {
					seen[only] = true
					n++
				}
			}
		}
	}
	switch {
	case n == 1:
		return only
	case n == 2 && seen['D'] && seen['N']:
		return 'B'
	case n == 2 && seen['E'] && seen['Q']:
		return 'Z'
	case n == 2 && seen['I'] && seen['L']:
		return 'J'
	}
	return 'X'
}
