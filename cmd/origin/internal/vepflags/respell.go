package vepflags

import (
	"cmp"
	"os"
	"slices"
	"strings"

	"github.com/spf13/pflag"
)

// Respell rewrites the arguments that only VEP's parser reads: a long name after one dash, a switch with a value, as in
// --failed 1, and --cache with a folder. set has all flags of the command.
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

// lookUp returns the flag that a word names, or nil, and the word with the flag's long name after two dashes.
func lookUp(set *pflag.FlagSet, word string) (*pflag.Flag, string) {
	name, _, _ := strings.Cut(strings.TrimPrefix(word[1:], "-"), "=")
	rest := word[strings.Index(word, name)+len(name):]

	f := set.Lookup(cmp.Or(ownAliases[name], name))
	if f == nil && len(name) == 1 {
		f = set.ShorthandLookup(name)
	}

	switch {
	case f == nil:
		return nil, word
	case strings.HasPrefix(word, "--") && f == set.Lookup(name):
		return f, word
	}
	return f, "--" + f.Name + rest
}

// isSwitchValue reports whether VEP would take a word for the value of a switch.
func isSwitchValue(set *pflag.FlagSet, f *pflag.Flag, word string) bool {
	if f == set.Lookup("cache") {
		return !strings.HasPrefix(word, "-")
	}

	isNumeric := slices.ContainsFunc(numericSwitches, func(name string) bool { return f == set.Lookup(name) })
	return isNumeric && (word == "0" || word == "1")
}
