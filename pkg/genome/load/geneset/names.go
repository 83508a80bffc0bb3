package geneset

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"mirrornet/pkg/genome/format/fastatext"
	"mirrornet/pkg/genome/format/gff"
)

type organelle int

const (
	nucleus organelle = iota
	mitochondrion
	plastid
)

// organelles maps the usual names of organelles' sequences, without "chr", and NCBI's locations.
var organelles = map[string]organelle{
	"m": mitochondrion, "mt": mitochondrion, "mito": mitochondrion, "mtdna": mitochondrion,
	"mitochondrion": mitochondrion, "mitochondria": mitochondrion, "mitochondrial": mitochondrion,
	"mitochondrion_genome": mitochondrion, "nc_012920.1": mitochondrion,
	"pt": plastid, "pltd": plastid, "cp": plastid, "chloroplast": plastid, "plastid": plastid,
}

var (
	chromosomeName = regexp.MustCompile(`^(\d{1,2}[a-z]?|[ivx]{1,5}|[wyz]|mt|pt)$`)
	// ucscScaffold matches chr1_KI270706v1_random and chrUn_KI270302v1, in lower case.
	ucscScaffold = regexp.MustCompile(`^chr\w+?_([a-z]{2}\d{6})v(\d+)(_random|_alt|_fix)?$`)
)

// plainName reduces the spellings of a sequence's name to one: chr22 and 22, chrM and MT, lcl|a and a.
func plainName(name string) string {
	name = strings.ToLower(strings.TrimSuffix(name, "|"))
	name = name[strings.LastIndexByte(name, '|')+1:]
	name = ucscScaffold.ReplaceAllString(name, "$1.$2")

	for _, prefix := range []string{"chromosome_", "chromosome", "chr_", "chr"} {
		rest, found := strings.CutPrefix(name, prefix)
		if found && rest != "" {
			name = rest
			break
		}
	}

	switch organelles[name] {
	case mitochondrion:
		return "mt"
	case plastid:
		return "pt"
	}

	if len(name) == 2 {
		return strings.TrimPrefix(name, "0")
	}
	return name
}

// nameIndex finds the sequences of the FASTA file by name.
type nameIndex struct {
	exact   map[string]*Sequence // by name
	folded  map[string]*Sequence // by name or synonym in lower case; nil if that fits several
	similar map[string]*Sequence // by plain name; nil if that fits several
}

func indexNames(sequences []*Sequence, file string) (nameIndex, error) {
	index := nameIndex{map[string]*Sequence{}, map[string]*Sequence{}, map[string]*Sequence{}}

	for _, sequence := range sequences {
		first := index.exact[sequence.Name]
		if first != nil {
			return index, fmt.Errorf("%s:%d: the sequence %q has the name of the one in line %d: rename or remove one",
				file, sequence.Line, sequence.Name, first.Line)
		}
		index.exact[sequence.Name] = sequence
		assignName(index.folded, strings.ToLower(sequence.Name), sequence)

		for _, name := range sequence.headerNames() {
			assignName(index.similar, plainName(name), sequence)
		}
	}
	return index, nil
}

// assignName gives a name to a sequence. A name that two sequences claim belongs to none.
func assignName(owners map[string]*Sequence, name string, sequence *Sequence) {
	owner, claimed := owners[name]
	if claimed && owner != sequence {
		sequence = nil
	}
	owners[name] = sequence
}

func (idx nameIndex) find(name string) *Sequence {
	sequence := cmp.Or(idx.exact[name], idx.folded[strings.ToLower(name)])
	if sequence != nil {
		return sequence
	}

	sequence = idx.similar[plainName(name)]
	if sequence != nil || accessionIn(name) == "" {
		return sequence
	}

	// The FASTA file may lack the version. If it has another, the bases differ.
	sequence = idx.similar[plainName(Unversioned(accessionIn(name)))]
	if sequence == nil || accessionIn(sequence.Name) != "" {
		return nil
	}
	return sequence
}

// accessionIn returns the versioned accession in a name such as NC_001802.1 or ENA|K03455|K03455.1, or "".
func accessionIn(name string) string {
	name = strings.TrimSuffix(name, "|")
	name = name[strings.LastIndexByte(name, '|')+1:]

	if !fastatext.IsAccession(name) {
		return ""
	}
	return name
}

// addSynonyms adds the names that the annotation gives the sequences.
func (idx nameIndex) addSynonyms(sequences []*Sequence) {
	for _, sequence := range sequences {
		for _, name := range sequence.Synonyms {
			idx.folded[strings.ToLower(name)] = sequence
		}
	}
}

// OfLoaded returns a Set without genes, which finds the sequences of a loaded genome as [Build] would have found them.
// Their synonyms stand in for their FASTA headers.
func OfLoaded(sequences []*Sequence, database string) (*Set, error) {
	names, err := indexNames(sequences, database)
	if err != nil {
		return nil, err
	}
	names.addSynonyms(sequences)

	bySynonym := map[string]*Sequence{}
	for _, sequence := range sequences {
		for _, name := range sequence.Synonyms {
			assignName(bySynonym, plainName(name), sequence)
		}
	}

	maps.Copy(bySynonym, names.similar)
	names.similar = bySynonym
	return &Set{Sequences: sequences, names: names}, nil
}

// Find returns the sequence for any spelling of its name or for a synonym, or nil.
func (s *Set) Find(name string) *Sequence { return s.names.find(name) }

// match finds the sequence that the annotation describes. An alias counts only with the right length, because NCBI
// gives a scaffold the name of its chromosome.
func (idx nameIndex) match(annotated *gff.Sequence) *Sequence {
	sequence := idx.find(annotated.Name)
	if sequence != nil {
		return sequence
	}

	for _, alias := range annotated.Aliases {
		sequence = idx.find(alias)
		if sequence != nil && (annotated.Length == 0 || annotated.Length == sequence.Length) {
			return sequence
		}
	}
	return nil
}

// headerNames returns the names that the FASTA header gives a sequence.
func (sequence *Sequence) headerNames() []string {
	names := []string{sequence.Name}
	if accession := accessionIn(sequence.Name); accession != "" {
		names = append(names, accession, Unversioned(accession))
	}

	chromosome := sequence.Header.Chromosome()
	switch {
	case chromosome != "":
		names = append(names, chromosome)
	case strings.Contains(sequence.Description, "mitochondrion"):
		names = append(names, "MT")
	case strings.Contains(sequence.Description, "chloroplast"), strings.Contains(sequence.Description, "plastid"):
		names = append(names, "Pt")
	}
	return names
}

// describeSequences gives each sequence its kind and its synonyms.
func (s *Set) describeSequences() {
	owners := map[string]*Sequence{}
	for _, sequence := range s.Sequences {
		sequence.describe()
		for _, name := range sequence.Synonyms {
			assignName(owners, strings.ToLower(name), sequence)
		}
	}

	for _, sequence := range s.Sequences {
		delete(owners, strings.ToLower(sequence.Name))
	}

	for _, sequence := range s.Sequences {
		var unique []string
		for _, name := range sequence.Synonyms {
			key := strings.ToLower(name)
			if owners[key] == sequence {
				unique = append(unique, name)
				delete(owners, key)
			}
		}
		sequence.Synonyms = unique
	}

	if len(s.Sequences) == 1 {
		s.Sequences[0].Chromosome = true
	}
	s.markReference()
}

// markReference leaves haplotypes and patches out of the reference, unless the file has nothing else.
func (s *Set) markReference() {
	var alternatives []string
	for _, sequence := range s.Sequences {
		sequence.Reference = !sequence.Alternative()
		if !sequence.Reference {
			alternatives = append(alternatives, sequence.Name)
		}
	}

	switch len(alternatives) {
	case 0:
	case len(s.Sequences):
		for _, sequence := range s.Sequences {
			sequence.Reference = true
		}
	default:
		s.note("%d of %d sequences are haplotypes or patches, which /info/assembly does not list: %s", len(alternatives),
			len(s.Sequences), examples(alternatives))
	}
}

// describe combines what the FASTA header and the annotation say about a sequence.
func (sequence *Sequence) describe() {
	names := sequence.headerNames()
	sequence.Circular = sequence.Modifier("topology") == "circular" ||
		strings.Contains(sequence.Description, "circular=true")
	sequence.Chromosome = strings.Contains(sequence.Description, ":chromosome ")
	sequence.organelle = organelles[sequence.Modifier("location")]

	for _, annotated := range sequence.annotated {
		names = append(names, annotated.Name)
		names = append(names, annotated.Aliases...)
		sequence.Circular = sequence.Circular || annotated.Circular
		sequence.Chromosome = sequence.Chromosome || annotated.Kind == "chromosome"
		sequence.organelle = max(sequence.organelle, organelles[annotated.Location])
	}

	sequence.Synonyms = slices.Clone(names)
	for _, name := range names {
		plain := plainName(name)
		if !chromosomeName.MatchString(plain) {
			continue
		}

		sequence.Chromosome = true
		sequence.organelle = max(sequence.organelle, organelles[plain])
		sequence.Synonyms = append(sequence.Synonyms, strings.ToUpper(plain), ucscName(plain))
	}
	sequence.Chromosome = sequence.Chromosome || sequence.Circular
}

func ucscName(plain string) string {
	if plain == "mt" {
		return "chrM"
	}
	return "chr" + strings.ToUpper(plain)
}
