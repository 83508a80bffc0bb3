package main

import (
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"mirrornet/pkg/cli"
)

// pathValue is a flag that hands each of its paths to a function.
type pathValue func(path string) error

func (add pathValue) Set(path string) error { return add(path) }
func (pathValue) String() string            { return "" }
func (pathValue) Type() string              { return "string" }

func pathFlag(flags *pflag.FlagSet, name, usage string, add pathValue) {
	cli.MarkRepeatable(flags.VarPF(add, name, "", usage))
}

// filesFlag declares a flag that names any number of files. A path counts once.
func filesFlag(flags *pflag.FlagSet, paths *[]string, name, usage string) {
	pathFlag(flags, name, usage+"; repeatable", func(path string) error {
		if path != "" && !slices.Contains(*paths, path) {
			*paths = append(*paths, path)
		}
		return nil
	})
}

// splitFilesFlag is like filesFlag for a configuration that has one field for the first file, and one for the others.
func splitFilesFlag(flags *pflag.FlagSet, first *string, more *[]string, name, usage string) {
	pathFlag(flags, name, usage+"; repeatable", func(path string) error {
		switch {
		case *first == "":
			*first = path
		case path != "" && path != *first && !slices.Contains(*more, path):
			*more = append(*more, path)
		}
		return nil
	})
}

// globFlags are the flags of origin load that a shell pattern may follow.
var globFlags = []string{"--variants", "--fasta", "--proteins", "--xrefs", "--annotation", "--homologies"}

// repeatBeforeGlobs turns "--variants a b" into "--variants a --variants b". origin load has no other arguments.
func repeatBeforeGlobs(args []string) (out []string) {
	flag, hasValue := "", false

	for _, arg := range args {
		switch {
		case strings.HasPrefix(arg, "-"):
			flag, _, hasValue = strings.Cut(arg, "=")
		case hasValue && slices.Contains(globFlags, flag):
			out = append(out, flag)
		default:
			hasValue = true
		}
		out = append(out, arg)
	}
	return out
}
