package vepflags

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/textfile"
)

var (
	// configWord matches a word of a line. Spaces between quotes belong to it.
	configWord = regexp.MustCompile(`(?:"[^"]*"|'[^']*'|\S)+`)
	unquote    = strings.NewReplacer(`"`, "", "'", "")
)

// readConfig sets the flags in the file of --config, which has a name and a value on each line.
func (l *Line) readConfig() error {
	if l.has("config") {
		text, err := textfile.Read(l.value("config"))
		if err != nil {
			return cli.Usagef("--config: %w", err)
		}
		if err := l.configure(string(text)); err != nil {
			return err
		}
	}

	defaults := filepath.Join(l.value("dir"), "vep.ini")
	if _, err := os.Stat(defaults); err == nil && l.has("dir") && !l.has("config") {
		l.note(differs, "--dir: %s is read only if --config names it", defaults)
	}
	return nil
}

// configure sets the flags in the text of a file. As in VEP, the command line comes first and then the earlier line,
// except that a repeatable flag gets all its values.
func (l *Line) configure(text string) error {
	for i, line := range strings.Split(textfile.WithUnixLines(text), "\n") {
		words := configWord.FindAllString(line, -1)
		if len(words) == 0 || strings.HasPrefix(words[0], "#") {
			continue
		}

		name, _, hasSign := strings.Cut(strings.TrimLeft(words[0], "-"), "=")
		if hasSign || (len(words) > 1 && words[1] == "=") {
			return cli.Usagef("--config: line %d has =; write a name, a space and a value, such as: species human", i+1)
		}

		f := flagOf(l.set, name)
		if f == nil {
			l.warn("--config: line %d names no flag, and is left out. Write a name and a value, such as: hgvs 1", i+1)
			continue
		}

		values := words[1:]
		if comment := slices.IndexFunc(values, func(w string) bool { return w[0] == '#' }); comment >= 0 {
			values = values[:comment]
		}
		if err := l.configureFlag(f, values); err != nil {
			return cli.Usagef("--config: line %d: %w", i+1, err)
		}
	}
	return nil
}

// configureFlag sets a flag to the words after its name.
func (l *Line) configureFlag(f *pflag.Flag, words []string) error {
	isList := slices.ContainsFunc([]string{"plugin", "custom", "phyloP", "phastCons", "option", "scores"},
		func(name string) bool { return f == l.set.Lookup(name) })
	if !isList && l.isSet(f) {
		return nil
	}

	value := unquote.Replace(strings.Join(words, " "))
	isSwitch := f.NoOptDefVal != ""
	if isSwitch && (value == "0" || strings.EqualFold(value, "false")) {
		return nil
	}

	namesCacheFolder := f == l.set.Lookup("cache") && isFolder(value) && !l.has("dir_cache")
	switch {
	case namesCacheFolder:
		if err := l.set.Set("dir_cache", value); err != nil {
			return err
		}
	case !isSwitch && value == "":
		return cli.Usagef("%s needs a value", f.Name)
	}

	if isSwitch {
		value = f.NoOptDefVal
	}
	return l.set.Set(f.Name, value)
}

// isSet reports whether a flag has a value already, under any of its names.
func (l *Line) isSet(f *pflag.Flag) bool {
	vepFlag, isVEPs := f.Value.(*flag)
	switch {
	case f.Name == "output" || vepFlag == l.byName["output_file"]:
		return l.set.Changed("output") || l.has("output_file")
	case vepFlag == l.byName["input_file"] || vepFlag == l.byName["input_data"]:
		return l.set.NArg() > 0 || l.has("input_file") || l.has("input_data")
	case isVEPs:
		return l.given(vepFlag)
	}
	return f.Changed
}

func isFolder(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}
