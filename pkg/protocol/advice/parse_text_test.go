package advice

import (
	"strings"
	"testing"
)

func TestSentence(t *testing.T) {
	sentences := []string{
		"This server has no DNA of homo_sapiens.",
		"This server's mart lacks NM_000487.6 and the species' genes.",
		"strict=1 refuses '7 43810 . C A . . .' (option_ignored): CADD was ignored.",
		"This server cannot find 'St. John's gene'.",
		"variant skipped (ARSA(NM_000487.6):c. 1055A>G): This server has no RefSeq IDs.",
		"This server cannot find 'Su(H'.",
		"2 of 3 elements are not in the mirror, which is offline: A, B, ….",
	}

	own := Data{Annotated: true, Species: "homo_sapiens"}
	remedies := []string{
		own.NoVariants("homo_sapiens").Remedy, own.NoExternalIDs().Remedy, own.AddRefSeq(), own.NoCoreTables().Remedy,
		own.AddDumps("homo_sapiens", "funcgen"), Data{OnServer: true}.AddDumps("multi", "compara"),
		Data{Sample: true}.AddDumps("multi", "compara"), AddToMirror("a. b"), Prefetch(),
		"A further fact. " + own.AddScores(),
	}

	for _, want := range sentences {
		for _, remedy := range remedies {
			if got := Sentence(want + " " + remedy); got != want {
				t.Errorf("Sentence(%q) = %q, want %q", want+" "+remedy, got, want)
			}
		}
	}
}

func TestSentenceWithoutAdvice(t *testing.T) {
	for _, message := range []string{
		"", ".", "ID 'x' not found", "Binding Matrix x not found. Please check spelling.",
		"The limit 'x' is not valid. Write a number from 1 to 100",
		"ID 'x. Its operator can: origin load' not found",
		"This server has no data of its own, and its operator does not forward /vep to another server.",
	} {
		if got := Sentence(message); got != "" {
			t.Errorf("Sentence(%q) = %q, want none", message, got)
		}
	}
}

func FuzzSentence(f *testing.F) {
	f.Add("No 'a. b' (c. d) . e. " + Prefetch())

	f.Fuzz(func(t *testing.T, message string) {
		got := Sentence(message)
		if got == "" {
			return
		}

		if !strings.HasPrefix(message, got+" ") || !strings.HasSuffix(got, ".") {
			t.Errorf("Sentence(%q) = %q, want a beginning that ends with a full stop", message, got)
		}
	})
}
