package vepflags

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/spf13/pflag"

	"mirrornet/pkg/util/redact"
	"mirrornet/pkg/util/shellquote"
)

// Command returns the command for the header of the output. It has one line, the full names of the flags, those of
// --config too, and no secrets.
func (l *Line) Command() string { return l.command }

// record returns the command with the flags that are set now.
func (l *Line) record() string {
	words := []string{"origin", "annotate"}
	done := slices.Clone(unrecorded)

	l.set.Visit(func(f *pflag.Flag) {
		name, values := valuesOf(f)
		if slices.Contains(done, name) {
			return
		}
		done = append(done, name) // it may come again under an alias

		for _, value := range values {
			switch f.NoOptDefVal {
			case "":
				words = append(words, "--"+name, quoted(withoutSecrets(value)))
			case value:
				words = append(words, "--"+name)
			default:
				words = append(words, "--"+name+"="+quoted(value))
			}
		}
	})

	for _, input := range l.set.Args() {
		words = append(words, quoted(withoutSecrets(input)))
	}
	return strings.Join(words, " ")
}

// valuesOf returns the usual name of a flag, and its values.
func valuesOf(f *pflag.Flag) (name string, values []string) {
	switch value := f.Value.(type) {
	case *flag:
		return value.name, value.values
	case interface{ GetSlice() []string }:
		return f.Name, value.GetSlice()
	}
	return f.Name, []string{f.Value.String()}
}

var (
	// secretArgument matches an argument of a plugin such as password=….
	secretArgument = regexp.MustCompile(`(?i)((?:pass|passwd|password|pwd|token|secret|api_?key)=)[^,]*`)
	// urlArgument matches a URL. Its query may have commas, so it takes the arguments after it.
	urlArgument = regexp.MustCompile(`\w+://[^,\s?]*(?:\?\S*)?`)
)

// withoutSecrets hides the credentials and the query of a URL, and an argument that is named like a password.
func withoutSecrets(text string) string {
	text = urlArgument.ReplaceAllStringFunc(redact.Text(text), redact.URL)
	return secretArgument.ReplaceAllString(text, "${1}xxxxx")
}

// quoted returns a text as one word of a shell, on one line.
func quoted(text string) string {
	isHidden := func(r rune) bool { return !strconv.IsPrint(r) || r == utf8.RuneError }

	if strings.ContainsFunc(text, isHidden) {
		escaped := strconv.Quote(text)
		return "$'" + strings.ReplaceAll(escaped[1:len(escaped)-1], "'", `\'`) + "'"
	}
	return shellquote.Word(text)
}
