package vepflags

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/pflag"
)

// Respell rewrites the arguments that only VEP's parser reads: an abbreviation, a long name after one dash, a switch
// with a value, as in --failed 1, and --cache with a folder. set has all flags of the command.
func Respell(set *pflag.FlagSet, args []string) []string {
	args = slices.Clone(args)

	var inputs int
	var doubtful []int // the words that are the input, or else the value of the switch before them
	for i := 0; i < len(args); i++ {
		if args[i] == "--" {
			inputs += len(args) - i - 1
			break
		}
		if !isFlag(args[i]) {
			inputs++
			continue
		}

		if isFilterExpression(args[i:]) {
			continue // the parser refuses it, and Explain says why
		}

		var f *pflag.Flag
		f, args[i] = lookUp(set, args[i])
		if f == nil {
			continue
		}
		if f == set.Lookup("input_file") || f == set.Lookup("input_data") {
			inputs++
		}

		switch {
		case strings.Contains(args[i], "=") || i+1 == len(args):
		case f.NoOptDefVal == "":
			i++ // its value
		case isSwitchValue(set, f, args[i+1]):
			i++
			doubtful = append(doubtful, i)
		}
	}

	for _, i := range slices.Backward(doubtful) {
		isCache := set.Lookup(strings.TrimPrefix(args[i-1], "--")) == set.Lookup("cache")
		info, err := os.Stat(args[i])
		isFile := err == nil && !info.IsDir()

		switch {
		case inputs == 0 && (isFile || (isCache && err != nil)):
			inputs++
		case isCache:
			args = slices.Insert(args, i, "--dir_cache")
		default:
			args = slices.Replace(args, i-1, i+1, args[i-1]+"="+args[i])
		}
	}
	return args
}

func isFlag(word string) bool { return len(word) > 1 && word[0] == '-' }

// isFilterExpression reports whether args start like --filter "IMPACT is HIGH". That is a flag of VEP's program
// filter_vep, and must not pass for an abbreviation of --filter_common and the input.
func isFilterExpression(args []string) bool {
	name, _, hasValue := strings.Cut(strings.TrimLeft(args[0], "-"), "=")
	if !strings.EqualFold(name, "filter") {
		return false
	}
	if hasValue {
		return true
	}
	if len(args) == 1 || strings.HasPrefix(args[1], "-") {
		return false
	}

	_, err := os.Stat(args[1])
	return err != nil
}

// lookUp returns the flag that a word names, or nil, and the word with the flag's long name after two dashes.
func lookUp(set *pflag.FlagSet, word string) (*pflag.Flag, string) {
	name, _, _ := strings.Cut(strings.TrimPrefix(word[1:], "-"), "=")
	rest := word[strings.Index(word, name)+len(name):]

	f := flagOf(set, name)
	isLetters := word[1] != '-' && len(name) > 1 && strings.Trim(name, switchLetters) == "" // as in -ve

	switch {
	case f == nil || isLetters:
		return nil, word
	case strings.HasPrefix(word, "--") && f == set.Lookup(name):
		return f, word
	}
	return f, "--" + f.Name + rest
}

// switchLetters are the short names of switches, which may share one dash.
const switchLetters = "eqv"

// flagOf returns the flag with a name in any case, or else the only flag of VEP that starts with it, or nil.
func flagOf(set *pflag.FlagSet, name string) *pflag.Flag {
	lower := strings.ToLower(name)
	f := cmp.Or(set.Lookup(name), set.Lookup(cmp.Or(ownAliases[lower], lower)))
	if f == nil && len(lower) == 1 {
		f = set.ShorthandLookup(lower)
	}
	if f != nil {
		return f
	}

	if names := completions(name); len(names) == 1 {
		return set.Lookup(names[0])
	}
	return nil
}

// completions returns the flags of VEP that have a name with a prefix. Flags that only origin annotate has do not
// count, so that a new one breaks no command line.
func completions(prefix string) (names []string) {
	if prefix == "" {
		return nil
	}
	prefix = strings.ToLower(strings.ReplaceAll(prefix, "-", "_"))

	entries := strings.Fields(sharedFlags)
	for _, g := range groups {
		entries = append(entries, strings.Fields(g.flags)...)
	}

	former := strings.Fields(formerNames)
	fits := func(name string) bool {
		return strings.HasPrefix(strings.ToLower(name), prefix) && !slices.Contains(former, name)
	}

	for _, entry := range entries {
		entry, _, _ = strings.Cut(entry, "=")
		if aliases := strings.Split(entry, "|"); slices.ContainsFunc(aliases, fits) {
			names = append(names, aliases[0])
		}
	}
	slices.Sort(names)
	return names
}

// Explain adds the possible meanings to the parser's error about an ambiguous abbreviation, or about --filter.
func Explain(err error) error {
	unknown, ok := errors.AsType[*pflag.NotExistError](err)
	if !ok {
		return err
	}

	name, _, _ := strings.Cut(cmp.Or(unknown.GetSpecifiedShortnames(), unknown.GetSpecifiedName()), "=")
	if strings.EqualFold(name, "filter") {
		return errors.New("--filter takes no expression here; write a .tsv file and select its rows, as by the column " +
			"IMPACT. To leave out common alleles, write --filter_common")
	}

	names := completions(name)
	if len(names) < 2 {
		return err
	}
	return fmt.Errorf("--%s is ambiguous; write one of --%s", name, strings.Join(names, ", --"))
}

// isSwitchValue reports whether VEP would take a word for the value of a switch.
func isSwitchValue(set *pflag.FlagSet, f *pflag.Flag, word string) bool {
	if f == set.Lookup("cache") {
		return !strings.HasPrefix(word, "-")
	}

	isNumeric := slices.ContainsFunc(numericSwitches, func(name string) bool { return f == set.Lookup(name) })
	return isNumeric && (word == "0" || word == "1")
}
