package vep

import (
	"fmt"
	"slices"
	"strings"

	"mirrornet/pkg/ensembl"
)

// warningCode is the stable name of a kind of warning. docs/vep.md lists the codes.
type warningCode string

const (
	refMismatch       warningCode = "ref_mismatch"
	otherAssembly     warningCode = "other_assembly"
	outsideSequence   warningCode = "outside_sequence"
	otherTranscript   warningCode = "other_transcript"
	otherVersion      warningCode = "other_version"
	ambiguousInput    warningCode = "ambiguous_input"
	optionIgnored     warningCode = "option_ignored"
	transcriptOmitted warningCode = "transcript_omitted"
	innerStop         warningCode = "inner_stop"
	cdsMissing        warningCode = "cds_missing"
	refSeqMismatch    warningCode = "refseq_mismatch"
	cacheIncomplete   warningCode = "cache_incomplete"
	dataMissing       warningCode = "data_missing"
	notAnnotated      warningCode = "not_annotated"
	inputSkipped      warningCode = "input_skipped"
)

// warning tells why a result may not be what was asked for.
type warning struct {
	code     warningCode
	sentence string
}

// warnings is a list without duplicates.
type warnings []warning

// with returns the list and w. It never writes to the storage of list, which other lists may share.
func (list warnings) with(w warning) warnings {
	if slices.Contains(list, w) {
		return list
	}
	return append(slices.Clip(list), w)
}

func (list warnings) has(code warningCode) bool {
	return slices.ContainsFunc(list, func(w warning) bool { return w.code == code })
}

// columns returns the fields warnings and warning_codes.
func (list warnings) columns() (sentences, codes []string) {
	for _, w := range list {
		sentences = append(sentences, w.sentence)
		codes = append(codes, string(w.code))
	}
	return sentences, codes
}

// warn adds a warning to the variant's result.
func (v *variant) warn(code warningCode, format string, args ...any) {
	v.warnings = v.warnings.with(warning{code, fmt.Sprintf(format, args...)})
}

// warn adds a warning to every result of the request.
func (q *request) warn(code warningCode, format string, args ...any) {
	q.warnings = q.warnings.with(warning{code, fmt.Sprintf(format, args...)})
}

// warnOfMissingData tells that an upstream server could add to the results.
func (q *request) warnOfMissingData(c ensembl.Call) {
	if len(c.Missing) > 0 {
		q.warn(dataMissing, "This result comes from local data alone, and the upstream server may have more: %s",
			strings.Join(c.Missing, ", "))
	}
}

// warningsOf returns the warnings of an annotated variant. With strict=1, it returns the first as an error.
func (q *request) warningsOf(v *variant) (warnings, error) {
	list := v.warnings
	for _, w := range q.warnings {
		list = list.with(w)
	}

	if q.strict && len(list) > 0 {
		return nil, strictError(v.input, list)
	}
	return list, nil
}

// strictError returns the error that replaces the warnings of an input. It quotes the warning as such, because many
// tell what was done with the input.
func strictError(input string, list warnings) error {
	first := list[0]
	verdict := slices.IndexFunc(list, func(w warning) bool { return w.code == otherAssembly })
	if verdict > 0 {
		first.sentence += ". " + list[verdict].sentence
	}
	return ensembl.BadRequest("strict=1 refuses '%s' (%s): its result would have this warning: %s", input, first.code,
		first.sentence)
}
