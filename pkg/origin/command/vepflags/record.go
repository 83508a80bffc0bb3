package vepflags

import (
	"path/filepath"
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
// --config too, no secrets, and no folders. A folder may be named after a patient.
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
			value = l.withoutFolders(name, value)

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
		words = append(words, quoted(withoutSecrets(l.baseName(input))))
	}
	return strings.Join(words, " ")
}

// withoutFolders returns the value of a flag with the base name of each path.
func (l *Line) withoutFolders(flag, value string) string {
	// A title such as Ref/Alt is no path.
	if flag == "input-columns" || flag == "fields" {
		return value
	}
	if flag != "plugin" && flag != "custom" {
		return l.baseName(value)
	}

	// These take a list of arguments, each of which may have a name. The query of a URL must be hidden before it is cut.
	arguments := strings.Split(withoutSecrets(value), ",")
	for i, argument := range arguments {
		name := argumentName.FindString(argument)
		arguments[i] = name + l.baseName(argument[len(name):])
	}
	return strings.Join(arguments, ",")
}

var argumentName = regexp.MustCompile(`^\w+=`)

// baseName returns the last element of a path, and remembers the path for WithoutFolders. A URL stays as it is.
func (l *Line) baseName(path string) string {
	if !strings.Contains(path, "/") || urlArgument.MatchString(path) {
		return path
	}

	l.paths = append(l.paths, path, filepath.Clean(path))
	return filepath.Base(path)
}

// WithoutFolders returns some warnings for the header, with base names in place of the command's paths.
func (l *Line) WithoutFolders(warnings []string) (shown []string) {
	// A path may begin with a shorter one.
	paths := slices.SortedFunc(slices.Values(l.paths), func(a, b string) int { return len(b) - len(a) })

	var pairs []string
	for _, path := range paths {
		pairs = append(pairs, path, filepath.Base(path))
	}

	replacer := strings.NewReplacer(pairs...)
	for _, warning := range warnings {
		shown = append(shown, replacer.Replace(warning))
	}
	return shown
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
