// Package vepfault recognises the coding terms and protein names in which VEP contradicts the edited protein. Tests use
// it to tell these deliberate differences from others. Each fault has a line among the [Documented] examples.
// VEP's own trackers have two of them: the early stop (ensembl-vep 1710) and the late frameshift (ensembl-variation
// 1184).
//
// A condition looks only at the form of both results. Package e2e/oracle checks that ours is right.
package vepfault

import (
	"regexp"
	"slices"
	"strings"
)

// These name the faults, by what is right.
const (
	AcrossBorder     = "an allele that crosses the border of a CDS or exon is translated"
	StopStays        = "an indel that leaves the protein as it is retains the stop codon"
	StopShifted      = "a frameshift that keeps all residues loses the stop codon"
	StartStays       = "a start codon that an indel leaves is retained"
	BesideStart      = "a change beside a retained start codon counts"
	StartDeleted     = "a deleted start codon is lost"
	NoStart          = "a CDS that begins within a codon has no start codon to lose"
	MissenseAtStop   = "a missense change beside a retained stop codon counts"
	PartialCodon     = "an indel at the end of an incomplete CDS is judged by its length"
	NoStop           = "an incomplete CDS has no stop codon to retain"
	UnknownReference = "an allele is translated although its reference allele has an N"

	StartName         = "a lost start is p.Met1?"
	RetainedStartName = "a start codon that stays is not p.Met1?"
	NonsenseName      = "a change that begins with a stop is a substitution"
	ExtensionName     = "the name of a lost stop describes the longer protein"
	UnchangedName     = "unchanged residues are named with ="
	UnknownName       = "an unknown residue is no stop"
	MissingName       = "a changed protein has a name"
	UnshiftedName     = "an insertion moves to the protein's end"
	UncountedName     = "a new stop is counted wherever the change begins"
)

// Row is the consequence of one allele for one transcript.
type Row struct {
	Terms              []string
	Codons, AminoAcids string
	HGVSp              string
}

// TermFault is a kind of wrong terms.
type TermFault struct {
	Name string
	// VEP's row may have the wrong terms, and ours the missing ones. All other terms must be equal.
	wrong, missing []string
	applies        func(vep, ours Row) bool
}

const (
	stopGained    = "stop_gained"
	stopLost      = "stop_lost"
	stopRetained  = "stop_retained_variant"
	startLost     = "start_lost"
	startRetained = "start_retained_variant"
	insertion     = "inframe_insertion"
	deletion      = "inframe_deletion"
	frameshift    = "frameshift_variant"
	missense      = "missense_variant"
	synonymous    = "synonymous_variant"
	altering      = "protein_altering_variant"
	unknown       = "coding_sequence_variant"
	partial       = "incomplete_terminal_codon_variant"
)

// Terms lists the faults of terms.
var Terms = []TermFault{
	{
		AcrossBorder,
		[]string{unknown, stopRetained, startRetained},
		[]string{stopGained, stopLost, startLost, frameshift, insertion, deletion, missense, altering, synonymous,
			stopRetained, startRetained, unknown},
		func(vep, _ Row) bool { return vep.Codons == "" && vep.hasAny(unknown, stopRetained, startRetained) },
	},
	{
		StopStays,
		[]string{insertion, deletion, frameshift, stopLost, stopGained, unknown}, []string{stopRetained},
		func(vep, ours Row) bool {
			return ours.hasAny(stopRetained) && ours.isUnchanged() && !vep.isSubstitution()
		},
	},
	{
		StopShifted,
		nil, []string{stopLost},
		func(vep, ours Row) bool {
			return vep.hasAny(frameshift) && (ours.HGVSp == "" || strings.Contains(ours.HGVSp, "extTer"))
		},
	},
	{
		StartStays,
		[]string{startLost, frameshift, insertion, deletion}, []string{startRetained},
		func(vep, ours Row) bool {
			keepsLengthTerms := vep.hasAny(frameshift, insertion, deletion) == ours.hasAny(frameshift, insertion, deletion)
			return ours.hasAny(startRetained) && !vep.isSubstitution() && (keepsLengthTerms || ours.isUnchanged())
		},
	},
	{
		BesideStart,
		[]string{startLost}, []string{missense, insertion},
		func(vep, _ Row) bool { return vep.hasAny(startRetained) && strings.Contains(vep.AminoAcids, "/M") },
	},
	{
		StartDeleted,
		nil, []string{startLost},
		func(vep, _ Row) bool { return vep.hasAny(deletion) && strings.HasSuffix(vep.AminoAcids, "/-") },
	},
	{
		NoStart,
		[]string{startLost, startRetained}, nil,
		func(vep, _ Row) bool {
			return !vep.isSubstitution() && vep.Codons != "" && !strings.HasPrefix(vep.AminoAcids, "M")
		},
	},
	{
		MissenseAtStop,
		nil, []string{missense},
		func(vep, _ Row) bool {
			return vep.hasAny(stopRetained) && vep.isSubstitution() && len(vep.AminoAcids) > 4
		},
	},
	{
		PartialCodon,
		[]string{insertion, altering, unknown}, []string{frameshift, unknown},
		func(vep, _ Row) bool { return vep.hasAny(partial) && !vep.isSubstitution() },
	},
	{
		NoStop,
		[]string{stopRetained}, []string{synonymous, unknown},
		func(vep, _ Row) bool {
			atEnd := vep.hasAny(insertion) || strings.HasSuffix(vep.AminoAcids, "X")
			return atEnd && vep.hasAny(stopRetained) && !strings.Contains(vep.AminoAcids, "*")
		},
	},
	{
		UnknownReference,
		[]string{unknown},
		[]string{stopGained, stopLost, startLost, insertion, missense, altering, synonymous, stopRetained},
		func(vep, _ Row) bool { return vep.Codons != "" && vep.AminoAcids == "" },
	},
}

// Matches reports whether the fault accounts for the different terms of two rows.
func (f TermFault) Matches(vep, ours Row) bool {
	onlyVEP, onlyOurs := without(vep.Terms, ours.Terms), without(ours.Terms, vep.Terms)
	differ := len(onlyVEP)+len(onlyOurs) > 0
	return differ && len(without(onlyVEP, f.wrong)) == 0 && len(without(onlyOurs, f.missing)) == 0 && f.applies(vep, ours)
}

func without(terms, others []string) []string {
	return slices.DeleteFunc(slices.Clone(terms), func(term string) bool { return slices.Contains(others, term) })
}

func (r Row) hasAny(terms ...string) bool { return len(without(terms, r.Terms)) < len(terms) }

func (r Row) isUnchanged() bool {
	return !r.hasAny(stopGained, stopLost, startLost, frameshift, insertion, deletion, missense, altering)
}

func (r Row) isSubstitution() bool {
	ref, alt, _ := strings.Cut(strings.ReplaceAll(r.Codons, "-", ""), "/")
	return r.Codons != "" && len(ref) == len(alt)
}

// NameFault is a kind of wrong or missing protein names.
type NameFault struct {
	Name string
	// forms matches VEP's description and ours, with a space between them. Each pair of groups must be equal.
	forms []*regexp.Regexp
}

// Names lists the faults of protein names. In their forms, @ is a residue and # a number.
var Names = []NameFault{
	{StartName, forms(`(?:@+#(?:_\?#|\?)|@1(?:_@#)?del)? @1\?`)},
	{RetainedStartName, forms(`@+#(?:_\?#|\?) (?:Met1=|@2\D.*)`)},
	{NonsenseName, forms(
		`(@#)(?:_@#)?delinsTer (@#)Ter`, `@#_(@#)insTer (@#)Ter`,
	)},
	{ExtensionName, forms(
		`(Ter#@)fsTer\S+ (Ter#@)extTer\S+`, `(Ter#)(?:=|Ter|del\S+) (Ter#)@extTer\S+`,
		`(@#)_Ter#del\S+ (@#)(?:@fsTer\S+|Ter)`, `(Ter#)Ter (Ter#)delextTer\?`,
	)},
	{UnchangedName, forms(`(Ter#)delinsTer (Ter#)=`, `(@)@+#= (@)#(?:_@#)?=`)},
	{UnknownName, forms(`(?:\S*Ter#\S*|@#(?:_@#)?del|@#@fsTer\?) `, `Ter1(_\S+) Xaa1(_\S+)`)},
	{MissingName, forms(` (?:@#_Ter#\S+|Ter#\S+|@#@fsTer\S+|@#@|@#_@#(?:del)?ins@+)`)},
	{UnshiftedName, forms(`@#_@#ins@+ (?:@#_Ter#ins@+|@#(?:_@#)?dup)`)},
	{UncountedName, forms(`(\S+Ter)\? (\S+Ter)#`)},
}

func forms(patterns ...string) (all []*regexp.Regexp) {
	expand := strings.NewReplacer("@", "(?:[A-Z][a-z]{2})", "#", "[0-9]+")
	for _, pattern := range patterns {
		all = append(all, regexp.MustCompile("^"+expand.Replace(pattern)+"$"))
	}
	return all
}

// Matches reports whether the fault accounts for two different protein names. A missing name is empty.
func (f NameFault) Matches(vep, ours string) bool {
	vep, ours = description(vep), description(ours)

	return vep != ours && slices.ContainsFunc(f.forms, func(form *regexp.Regexp) bool {
		groups := form.FindStringSubmatch(vep + " " + ours)
		return len(groups) == 1 || (len(groups) == 3 && groups[1] == groups[2])
	})
}

// description returns the part of a name after "p.".
func description(name string) string {
	_, text, _ := strings.Cut(name, ":p.")
	return strings.ReplaceAll(text, "%3D", "=")
}

// Explains reports whether the terms and protein names of two rows are equal, or differ by listed faults.
func Explains(vep, ours Row) bool {
	if len(without(vep.Terms, ours.Terms))+len(without(ours.Terms, vep.Terms)) > 0 {
		return slices.ContainsFunc(Terms, func(f TermFault) bool { return f.Matches(vep, ours) })
	}

	sameName := description(vep.HGVSp) == description(ours.HGVSp)
	return sameName || slices.ContainsFunc(Names, func(f NameFault) bool { return f.Matches(vep.HGVSp, ours.HGVSp) })
}
