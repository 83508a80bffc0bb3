package input

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"regexp"
	"slices"

	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/vep/source"
	"mirrornet/pkg/origin/ensembl/vep/varfile"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

// A length in a header can differ from the genome's on the same assembly. Programs write the position of the last
// variant or a placeholder, and a genome can be cut short. So such a length counts only while the alleles do not fit,
// unless the header proves another assembly.

// StatedAssembly tells how the header of a VCF file differs from the genome.
type StatedAssembly struct {
	Summary string
	// bySequence holds a sentence for each sequence of another length.
	bySequence map[string]string
	Proven     bool // the chromosomes are those of another assembly

	ofMitochondrion string // a sentence if the header has hg19's in place of the genome's, or the reverse
}

// checkedContigs limits the lookups for one header.
const checkedContigs = 100

// statedLength is a contig of the header, and the genome's sequence of that name.
type statedLength struct {
	varfile.Contig
	on *assembly.Sequence
}

// isOtherMitochondrion reports whether the lengths are those of hg19's chrM and of the revised Cambridge sequence.
func (c statedLength) isOtherMitochondrion() bool {
	areBoth := min(c.Length, c.on.Length) == 16_569 && max(c.Length, c.on.Length) == 16_571
	return areBoth && assembly.IsMitochondrion(c.on.Name)
}

// CheckStatedAssembly tells how a header differs from the genome, or from the assembly to lift from. It returns nil if
// they agree.
func CheckStatedAssembly(ctx context.Context, data *source.Data, h *varfile.Header) (*StatedAssembly, error) {
	subject, version := "this genome", data.Version
	find := func(ctx context.Context, name string) (*assembly.Sequence, error) {
		return data.Assembly.Find(ctx, name, nil)
	}
	if data.Lift != nil {
		subject, version = AssemblyParam, data.Lift.Name
		find = data.Lift.Find
	}

	differing, equal, err := compareLengths(ctx, find, h)
	if err != nil {
		return nil, err
	}

	stated := &StatedAssembly{bySequence: map[string]string{}}
	if i := slices.IndexFunc(differing, statedLength.isOtherMitochondrion); i >= 0 {
		c := differing[i]
		stated.ofMitochondrion = fmt.Sprintf("The header gives %s a length of %d, but it has %d bases in %s, so its "+
			"variants are probably of another sequence", c.Name, c.Length, c.on.Length, version)
		differing = slices.Delete(differing, i, i+1)
	}

	stated.Proven = lengthsProveOther(version, differing, equal)
	named := otherAssemblyIn(h.Reference(), version)

	switch {
	case !stated.Proven && equal == 0 && named != "": // lengths say more than a file name
		stated.Proven = true
		stated.Summary = fmt.Sprintf("The header names %s as its reference, but %s is %s, so the file is "+
			"probably of another assembly", named, subject, version)
	case len(differing) == 0, !stated.Proven && h.IsFromPLINK():
		if stated.ofMitochondrion == "" {
			return nil, nil
		}
	default:
		for _, c := range differing {
			sentence := fmt.Sprintf("The header gives %s a length of %d, but it has %d bases in %s, so the file is "+
				"probably of another assembly", c.Name, c.Length, c.on.Length, version)
			stated.bySequence[c.on.Name], stated.Summary = sentence, cmp.Or(stated.Summary, sentence)
		}
	}

	// Each lifted reference allele must fit the genome, so only a proof matters. A mitochondrion is never lifted.
	if data.Lift != nil {
		stated.bySequence, stated.ofMitochondrion = nil, ""
	}
	return stated, nil
}

// compareLengths returns the header's lengths that differ from the genome's, and the number of those that do not. It
// ignores placeholders.
func compareLengths(ctx context.Context, find func(context.Context, string) (*assembly.Sequence, error),
	h *varfile.Header) (differing []statedLength, equal int, _ error) {
	for _, c := range varfile.Longest(h.Contigs(), checkedContigs) {
		on, err := find(ctx, c.Name)
		ambiguous := errors.As(err, new(*ensembl.Error))
		isPlaceholder := c.Length <= 1 || c.Length >= math.MaxInt32-2

		switch {
		case err != nil && !ambiguous:
			return nil, 0, err
		case on == nil:
			continue
		case on.Length == c.Length && assembly.IsMitochondrion(on.Name): // assemblies share it
			continue
		case on.Length == c.Length:
			equal++
		case !isPlaceholder:
			differing = append(differing, statedLength{c, on})
		}
	}

	hasOwnLength := func(c statedLength) bool { return c.Length != differing[0].Length }
	if len(differing) > 1 && !slices.ContainsFunc(differing, hasOwnLength) {
		differing = nil // one number for all
	}
	return differing, equal, nil
}

// lengthsProveOther reports whether only another assembly explains the lengths. Either one is that of a chromosome of
// another common assembly, or none is equal and they differ in both directions.
func lengthsProveOther(version string, differing []statedLength, equal int) bool {
	longer, shorter := false, false
	for _, c := range differing {
		theirs, ours := assemblyWithLength(c.Length), assemblyWithLength(c.on.Length)
		differ := ours != "" && ours != theirs
		if theirs != "" && (differ || otherAssemblyIn(theirs, version) != "") {
			return true
		}

		longer = longer || c.Length > c.on.Length+1 // PLINK adds one to the last position
		shorter = shorter || c.Length < c.on.Length
	}
	return equal == 0 && longer && shorter
}

// againstChromosomes returns the sentence that proves another assembly, or "". s may be nil, as in the next three.
func (s *StatedAssembly) againstChromosomes() string {
	if s == nil || !s.Proven {
		return ""
	}
	return s.Summary
}

func (s *StatedAssembly) againstMitochondrion() string {
	if s == nil {
		return ""
	}
	return s.ofMitochondrion
}

// warnOfLength warns a variant whose sequence has another length in the header, although that proves nothing.
func (s *StatedAssembly) warnOfLength(v *variant.Variant) {
	if v.On != nil && s.otherLength(v.On.Name) != "" {
		v.Warn(variant.OtherAssembly, "%s", s.otherLength(v.On.Name))
	}
}

// otherLength returns the sentence on a sequence that has another length in the header, or "".
func (s *StatedAssembly) otherLength(sequence string) string {
	if s == nil {
		return ""
	}
	return s.bySequence[sequence]
}

// chromosomeLengths lists the lengths of the chromosomes 1 to 22, X and Y.
var chromosomeLengths = map[string][]int64{
	"GRCh37": {
		249250621, 243199373, 198022430, 191154276, 180915260, 171115067, 159138663, 146364022, 141213431, 135534747,
		135006516, 133851895, 115169878, 107349540, 102531392, 90354753, 81195210, 78077248, 59128983, 63025520,
		48129895, 51304566, 155270560, 59373566,
	},
	"GRCh38": {
		248956422, 242193529, 198295559, 190214555, 181538259, 170805979, 159345973, 145138636, 138394717, 133797422,
		135086622, 133275309, 114364328, 107043718, 101991189, 90338345, 83257441, 80373285, 58617616, 64444167,
		46709983, 50818468, 156040895, 57227415,
	},
}

// assemblyWithLength returns the assembly that has a chromosome of a length, or "".
func assemblyWithLength(length int64) string {
	for name, lengths := range chromosomeLengths {
		if slices.Contains(lengths, length) {
			return name
		}
	}
	return ""
}

// referenceNames lists the words by which file names refer to common assemblies.
var referenceNames = assemblyPatterns(anyWord)

func assemblyPatterns(compile func(words string) *regexp.Regexp) map[string]*regexp.Regexp {
	patterns := map[string]*regexp.Regexp{}
	for name, words := range vocabulary.Assemblies {
		patterns[name] = compile(words)
	}
	return patterns
}

func anyWord(words string) *regexp.Regexp {
	return regexp.MustCompile(`(?i)(?:^|[^a-z0-9])(?:` + words + `)(?:$|[^a-z0-9])`)
}

// commonAssemblies returns the common assemblies that a text names.
func commonAssemblies(text string) (list []string) {
	for name, words := range referenceNames {
		if words.MatchString(text) {
			list = append(list, name)
		}
	}
	return list
}

// otherAssemblyIn returns the assembly that a reference names, if that differs from a common assembly own.
func otherAssemblyIn(reference, own string) string {
	return otherAssemblyOf(commonAssemblies(reference), own)
}

// otherAssemblyOf returns one of some common assemblies, unless own is among them or is not common.
func otherAssemblyOf(theirs []string, own string) string {
	ours := commonAssemblies(own)
	if len(ours) != 1 || len(theirs) == 0 || slices.Contains(theirs, ours[0]) {
		return ""
	}
	return slices.Min(theirs)
}
