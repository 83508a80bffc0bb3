package scores

import (
	"context"
	"regexp"
	"slices"
	"strings"
)

// This file decides which lists have an item for each allele, or for each transcript.

// The values of Number, in the header of a VCF file, that tie a list to the alleles.
const (
	eachAlt    = "A"
	eachAllele = "R" // the reference allele comes first
)

var (
	declaredID     = regexp.MustCompile(`[<,] *ID=([^,>]+)`)
	declaredNumber = regexp.MustCompile(`[<,] *Number=([^,> ]+)`)
)

// declaredFields returns the Number of each key of INFO that a header declares.
func declaredFields(header []string) map[string]string {
	numbers := map[string]string{}
	for _, line := range header {
		if !strings.HasPrefix(line, "##INFO=") {
			continue
		}

		id, number := declaredID.FindStringSubmatch(line), declaredNumber.FindStringSubmatch(line)
		numbers[at(id, 2)] = at(number, 2)
	}
	return numbers
}

// itemsByAlt returns an item for each of alts alternative alleles, or nil if text is no such list.
// The header's Number decides, whereas VEP guesses from the length of the list.
func itemsByAlt(text, number string, alts int) []string {
	switch items := 1 + strings.Count(text, ","); {
	case number == eachAlt && items == alts:
		return strings.Split(text, ",")
	case number == eachAllele && items == alts+1:
		return strings.Split(text, ",")[1:]
	}
	return nil
}

// ofOtherThings lists columns of dbNSFP whose lists do not follow the row's transcripts, according to its plugin.
var ofOtherThings = strings.Fields(`Interpro_domain MutPred_Top5features Transcript_id_VEST3 Transcript_var_VEST3
	VEST3_score dbNSFP_POPMAX_AC dbNSFP_POPMAX_POP AllofUs_POPMAX_AC AllofUs_POPMAX_AN AllofUs_POPMAX_POP`)

// staysWhole reports whether a column is never split among transcripts. MutationTaster has transcripts of its own.
func staysWhole(column string) bool {
	return strings.HasPrefix(column, "MutationTaster_") || slices.Contains(ofOtherThings, column)
}

// usuallyOfTranscripts matches columns of dbNSFP that describe a transcript. It decides where the rows do not.
var usuallyOfTranscripts = regexp.MustCompile(`^(aapos$|Ensembl_|Uniprot_|HGVS[cp]_)|^(SIFT|SIFT4G|Polyphen2_H...|` +
	`MutationAssessor|FATHMM|PROVEAN|VEST4|REVEL|MetaRNN|MVP|MPC|DEOGEN2|ESM1b|AlphaMissense)_(score|pred)$`)

// findTranscriptColumns sets ofTranscripts. No header names those columns, so dbNSFP's plugin takes them from a row
// with several transcripts. Here the first rows vote.
func (t *table) findTranscriptColumns() error {
	votes := make([]int, len(t.names))
	err := t.firstRows(context.Background(), t.spellings, func(_ spelling, r *Row) {
		transcripts := 1 + strings.Count(r.pick(t.cells["transcript"], 0), ";")

		for i := range votes {
			text := at(r.cells, i+1)
			switch items := 1 + strings.Count(text, ";"); {
			case items == transcripts && items > 1:
				votes[i]++
			case items != transcripts && !absent(text):
				votes[i]--
			}
		}
	})

	t.ofTranscripts = map[string]bool{}
	for i, name := range t.names {
		switch {
		case staysWhole(name) || votes[i] < 0:
			t.ofTranscripts[name] = false
		case votes[i] > 0 || usuallyOfTranscripts.MatchString(name):
			t.ofTranscripts[name] = true
		}
	}
	return err
}

// forTranscript returns what a transcript gets of a cell. One that the row does not name gets no value of another.
func (t *table) forTranscript(column, text string, which position) string {
	list := strings.Split(text, ";")
	isOfTranscripts, isKnown := t.ofTranscripts[column]
	if !isKnown { // the first rows have no value, so this one tells
		isOfTranscripts = which.of > 1 && len(list) == which.of
	}

	switch {
	case isOfTranscripts && which.at < 0:
		return ""
	case isOfTranscripts && len(list) == which.of:
		return list[which.at]
	}
	return text
}
