// Package flagvalue reads the values that several of the origin's commands take: files, lists and sizes.
package flagvalue

import (
	"os"
	"path/filepath"
	"slices"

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

// Files declares a flag that names any number of files. A path counts once.
func Files(flags *pflag.FlagSet, paths *[]string, name, usage string) {
	pathFlag(flags, name, usage+"; repeatable", func(path string) error {
		if path != "" && !slices.Contains(*paths, path) {
			*paths = append(*paths, path)
		}
		return nil
	})
}

// SplitFiles is like Files for a configuration that has one field for the first file, and one for the others.
func SplitFiles(flags *pflag.FlagSet, first *string, more *[]string, name, usage string) {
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

// CheckParent fails unless the folder above --db exists.
func CheckParent(db string) error {
	parent := filepath.Dir(filepath.Clean(db))
	if info, err := os.Stat(parent); err != nil || !info.IsDir() {
		return cli.Usagef("--db %q: there is no folder %s; create it first", db, parent)
	}
	return nil
}
