// Package flagvalue reads the values that several of the origin's commands take: files, lists and sizes.
package flagvalue

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/pflag"

	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/util/bytesize"
	"mirrornet/pkg/util/cli"
)

// pathValue is a flag that hands each of its paths to a function.
type pathValue func(path string) error

func (add pathValue) Set(path string) error { return add(path) }
func (pathValue) String() string            { return "" }
func (pathValue) Type() string              { return "string" }

func pathFlag(flags *pflag.FlagSet, name, usage string, add pathValue) {
	cli.MarkRepeatable(flags.VarPF(add, name, "", usage))
}

// pathList is a flag that collects paths. A path counts once.
type pathList struct{ paths *[]string }

func (pathList) String() string       { return "" }
func (pathList) Type() string         { return "string" }
func (l pathList) GetSlice() []string { return *l.paths }

func (l pathList) Set(path string) error {
	if path != "" && !slices.Contains(*l.paths, path) {
		*l.paths = append(*l.paths, path)
	}
	return nil
}

// Files declares a flag that names any number of files. A path counts once.
func Files(flags *pflag.FlagSet, paths *[]string, name, usage string) {
	cli.MarkRepeatable(flags.VarPF(pathList{paths}, name, "", usage+"; repeatable"))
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

// AppendTo returns the setter of a repeatable flag. Unlike those of pflag, it keeps no state that outlasts a --host.
func AppendTo(list *[]string) func(string) error {
	return func(value string) error {
		*list = append(*list, value)
		return nil
	}
}

// SplitInto is like AppendTo for comma-separated names.
func SplitInto(list *[]string) func(string) error {
	return func(names string) error {
		for name := range strings.SplitSeq(names, ",") {
			name = strings.TrimSpace(name)
			if name == "" {
				return errors.New("a name is empty; omit the flag to pull all")
			}
			*list = append(*list, name)
		}
		return nil
	}
}

// Size is the value of --cache-size or --memory.
type Size int64

func (s *Size) Set(text string) error {
	bytes, ok := bytesize.Parse(text)
	if !ok {
		return errors.New("write a size like 500MiB or 50GiB")
	}
	if bytes > bytesize.Max || bytes < disk.MinBytes {
		return errors.New("write a size from 4MiB to 1024TiB")
	}

	*s = Size(bytes)
	return nil
}

func (s *Size) String() string { return strconv.FormatInt(int64(*s), 10) }

func (*Size) Type() string { return "size" }
