package variant

import (
	"fmt"
	"slices"
	"strings"

	"mirrornet/pkg/origin/ensembl"
)

// WarningCode is the stable name of a kind of warning. docs/vep.md lists the codes.
type WarningCode string

const (
	RefMismatch       WarningCode = "ref_mismatch"
	RefUnchecked      WarningCode = "ref_unchecked"
	OtherAssembly     WarningCode = "other_assembly"
	OutsideSequence   WarningCode = "outside_sequence"
	OtherTranscript   WarningCode = "other_transcript"
	OtherVersion      WarningCode = "other_version"
	AmbiguousInput    WarningCode = "ambiguous_input"
	OptionIgnored     WarningCode = "option_ignored"
	TranscriptOmitted WarningCode = "transcript_omitted"
	InnerStop         WarningCode = "inner_stop"
	CDSMissing        WarningCode = "cds_missing"
	refSeqMismatch    WarningCode = "refseq_mismatch"
	twoDonors         WarningCode = "two_donors"
	CacheIncomplete   WarningCode = "cache_incomplete"
	DataMissing       WarningCode = "data_missing"
	NotAnnotated      WarningCode = "not_annotated"
	InputSkipped      WarningCode = "input_skipped"
)

// Warning tells why a result may not be what was asked for.
type Warning struct {
	Code     WarningCode
	Sentence string
}

// Warnings is a list without duplicates.
type Warnings []Warning

// With returns the list and w. It never writes to the storage of list, which other lists may share.
func (list Warnings) With(w Warning) Warnings {
	if slices.Contains(list, w) {
		return list
	}
	return append(slices.Clip(list), w)
}

func (list Warnings) Has(code WarningCode) bool {
	return slices.ContainsFunc(list, func(w Warning) bool { return w.Code == code })
}

// Columns returns the fields warnings and warning_codes.
func (list Warnings) Columns() (sentences, codes []string) {
	for _, w := range list {
		sentences = append(sentences, w.Sentence)
		codes = append(codes, string(w.Code))
	}
	return sentences, codes
}

// Warn adds a warning to the variant's result.
func (v *Variant) Warn(code WarningCode, format string, args ...any) {
	v.Warnings = v.Warnings.With(Warning{code, fmt.Sprintf(format, args...)})
}

// AllWarnings returns the warnings of an annotated variant, and those that all results share. If strict, it returns
// the first as an error, unless there is only [DataMissing].
func (v *Variant) AllWarnings(shared Warnings, strict bool) (Warnings, error) {
	list := v.Warnings
	for _, w := range shared {
		list = list.With(w)
	}

	if !strict {
		return list, nil
	}

	// Missing data says nothing against the input, and would make a server that forwards nothing refuse all of them.
	faults := slices.DeleteFunc(slices.Clone(list), func(w Warning) bool { return w.Code == DataMissing })
	if len(faults) > 0 {
		return nil, strictError(v.Input, faults)
	}
	return list, nil
}

// strictError returns the error that replaces the warnings of an input. It quotes the warning as such, because many
// tell what was done with the input.
func strictError(input string, list Warnings) error {
	first := list[0]
	verdict := slices.IndexFunc(list, func(w Warning) bool { return w.Code == OtherAssembly })
	if verdict > 0 {
		first.Sentence += ". " + list[verdict].Sentence
	}
	return ensembl.BadRequest("strict=1 refuses '%s' (%s): its result would have this warning: %s", input, first.Code,
		first.Sentence)
}

// Add appends a warning unless the list has it.
func (list *Warnings) Add(code WarningCode, format string, args ...any) {
	*list = list.With(Warning{code, fmt.Sprintf(format, args...)})
}

// Reject withholds the consequences of a variant, because they would be false. Its result keeps the cause as a warning.
func (v *Variant) Reject(code WarningCode, cause, remedy string) {
	v.Warn(code, "%s", cause)
	v.Misfit = cause + ". " + remedy
}

// WarnOfCodes warns of the first allele that has an ambiguity code.
func (v *Variant) WarnOfCodes() {
	for _, a := range v.Each {
		if strings.ContainsAny(a.Text, AmbiguityCodes) {
			v.Warn(AmbiguousInput, "The allele '%.40s' has a code for several bases, so its effect on a protein is not "+
				"known. Write each allele with A, C, G and T", a.Text)
			return
		}
	}
}
