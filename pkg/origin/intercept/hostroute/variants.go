package hostroute

import (
	"net/http"
	"path"
	"regexp"
	"strings"

	"mirrornet/pkg/util/redact"
)

var (
	variantEndpoint = regexp.MustCompile(`(?i)^/(?:vep|variant_recoder|variation|ld|ga4gh)\b`)
	// variantSpelling finds a variant that a script has sent to another endpoint: an ID, a name, or alleles after a
	// position.
	variantSpelling = regexp.MustCompile(`(?i)\b(?:rs|COS[MNV]|[en]sv|[RV]CV)\d|\b[cgmnpr]\.[\d(*-]|\bp\.[A-Z]+\d|` +
		`\d[\s:_/.-]*[ACGTN]*[\s:_/>-][ACGTN]+\b`)

	wordWithDigit = regexp.MustCompile(`[^\s/]*\d(?:\S*[^\s.,:;])?`)
	// harmlessWord matches the assemblies and formats that errors name.
	harmlessWord = regexp.MustCompile(`^(?:GRC[a-z]\d+|GFF3|ga4gh(?:/[a-z]+)?)$`)
)

// withoutVariants prepares a server's error for the summary, which often ends in the log of a job. The command itself
// has got the whole error.
func (ex *exchange) withoutVariants(message string) string {
	target := path.Clean("/" + ex.request.URL.Path)
	if !variantEndpoint.MatchString(target) && !variantSpelling.MatchString(message) {
		return message
	}

	// A recommended command names no variant, and must stay whole.
	text, command, hasCommand := strings.Cut(message, ": origin ")

	// A lab's own name for a variant need not have a digit.
	if ex.request.Method == http.MethodGet && strings.Count(target, "/") > 2 {
		name := path.Base(target)
		text = strings.NewReplacer(" "+name, " …", "/"+name, "/…").Replace(text)
	}

	text = wordWithDigit.ReplaceAllStringFunc(redact.Quotations(text), func(word string) string {
		if harmlessWord.MatchString(word) {
			return word
		}
		return "…"
	})

	if hasCommand {
		return text + ": origin " + command
	}
	return text
}
