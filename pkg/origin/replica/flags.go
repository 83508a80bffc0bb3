package replica

import (
	"errors"
	"os"
	"strconv"
	"strings"

	"github.com/spf13/pflag"

	"mirrornet/pkg/origin/flagvalue"
	"mirrornet/pkg/protocol/published"
	"mirrornet/pkg/util/bytesize"
	"mirrornet/pkg/util/cli"
)

// Flags are the flags that origin pull and origin serve --follow share.
type Flags struct {
	keys, species, kinds []string
	archives             []string
	bandwidth            bandwidth
	connections          flagvalue.Connections
}

func (flags *Flags) Add(f *pflag.FlagSet) {
	f.Func("public-key", "the `key` that origin publish printed, or a file with it; repeatable",
		flagvalue.AppendTo(&flags.keys))
	f.Func("species", "pull only these comma-separated `species` or databases (default: all)",
		flagvalue.SplitInto(&flags.species))
	f.Func("kinds", "pull only these `kinds` of database beside core: variation, funcgen … (default: all)",
		flagvalue.SplitInto(&flags.kinds))
	f.Func("archives", "also hold the archives with these comma-separated `names`, or all, and delete the others",
		flagvalue.SplitInto(&flags.archives))
	f.Var(&flags.bandwidth, "bandwidth", "limit of a pull in bytes a second, such as 50MB (default: none)")
	flags.connections.Add(f)
}

// Config checks the flags, and combines them with the folder and the sources.
func (flags Flags) Config(dir string, sources []string) (Config, error) {
	c := Config{Dir: dir, Species: flags.species, Kinds: flags.kinds, Bandwidth: int64(flags.bandwidth),
		Connections: int(flags.connections), Archives: flags.archives}

	if err := published.CheckArchivesFlag(flags.archives); err != nil {
		return c, cli.Usagef("%w", err)
	}
	if len(flags.keys) == 0 {
		return c, cli.Usagef("a pull requires --public-key KEY, the last line that origin publish prints")
	}
	for _, text := range flags.keys {
		key, err := published.ParseKey(text)
		if err != nil {
			return c, cli.Usagef("--public-key: %w", err)
		}
		c.Keys = append(c.Keys, key)
	}

	target, err := os.Stat(dir)
	if err == nil && !target.IsDir() {
		return c, cli.Usagef("--db %s is a file; a replica is a data folder", dir)
	}

	for _, text := range sources {
		source, err := ParseSource(text)
		if err != nil {
			return c, cli.Usagef("%w", err)
		}

		from, err := os.Stat(source.String())
		if err == nil && os.SameFile(from, target) {
			return c, cli.Usagef("%s is both the source and --db; give --db the folder of the copy", source)
		}
		c.Sources = append(c.Sources, source)
	}
	return c, flagvalue.CheckParent(dir)
}

// bandwidth is a flag in bytes a second. Zero is no limit.
type bandwidth int64

func (b *bandwidth) Set(text string) error {
	bytes, ok := bytesize.Parse(strings.TrimSuffix(text, "/s"))
	if !ok || (bytes > 0 && bytes < 1000) {
		return errors.New("write the bytes a second, from 1KB, like 50MB or 500KiB")
	}

	*b = bandwidth(bytes)
	return nil
}

func (b *bandwidth) String() string { return strconv.FormatInt(int64(*b), 10) }

func (*bandwidth) Type() string { return "size" }
