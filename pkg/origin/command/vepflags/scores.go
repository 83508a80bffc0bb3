package vepflags

import (
	"context"
	"net/url"
	"path/filepath"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/scores"
	"mirrornet/pkg/origin/ensembl/vep"
)

// plugins returns the names of the plugins, without their arguments.
func (l *Line) plugins() (names []string) {
	for _, value := range l.byName["plugin"].values {
		name, _, _ := strings.Cut(value, ",")
		names = append(names, name)
	}
	return names
}

// TableFiles returns the words of --plugin and --custom that may be the names of files.
func (l *Line) TableFiles() (names []string) {
	for _, value := range slices.Concat(l.byName["plugin"].values, l.byName["custom"].values) {
		for word := range strings.SplitSeq(value, ",") {
			if filepath.Ext(word) != "" {
				names = append(names, word[strings.Index(word, "=")+1:])
			}
		}
	}
	return names
}

// OpenTables opens the files of --plugin and --custom, and adds their parameters to query. It warns of all that it
// cannot follow. listed has the tables of --scores, and isTable means that the output is a table. The caller closes the
// result.
func (l *Line) OpenTables(ctx context.Context, species *genomedb.Species, listed []*scores.Source, isTable bool,
	query url.Values) (opened []*scores.Source) {
	line := scores.CommandLine{
		Species:        species.Name,
		Assembly:       species.Core().MetaFirst("assembly.default"),
		MultiAllelic:   l.has("custom_multi_allelic"),
		SuppressFilter: l.has("custom_suppress_filter"),
		Table:          isTable,
		HasGenesOf:     func(file string) bool { return wasLoadedFrom(species, file) },
		Warn:           l.warn,
	}

	for _, argument := range l.byName["plugin"].values {
		name, _, hasArguments := strings.Cut(argument, ",")
		isNamed := func(s *scores.Source) bool { return s.Name == name }
		isListed := slices.ContainsFunc(listed, isNamed)

		switch {
		case isListed && query.Has(name) && hasArguments:
			l.note(differs, "--plugin %s: the table is read as --scores describes it", name)
			if columns := line.ListedPlugin(argument); columns != "" {
				query.Set(name, joinParams(query.Get(name), columns))
			}
		case query.Has(name) && !slices.ContainsFunc(opened, isNamed):
			continue // it is built in, or from --scores
		case isListed:
			l.warn("--plugin %s: its fields are missing. --scores lists it, so add --option %[1]s", name)

		default:
			sources, param := line.Plugin(argument)
			if _, err := vep.WithScores(slices.Concat(listed, opened, sources)); err != nil {
				l.warn("--plugin %s: its fields are missing: %v", name, err)
				scores.Close(sources)
				continue
			}

			if sources != nil {
				query.Set(name, joinParams(query.Get(name), param))
			}
			opened = append(opened, sources...)
		}
	}

	for _, argument := range l.byName["custom"].values {
		if s := line.Custom(ctx, argument); s != nil {
			query.Set(s.Name, "1")
			opened = append(opened, s)
		}
	}
	return opened
}

// joinParams returns the parameter of a plugin that may be named twice. It is 1, or a list of columns.
func joinParams(earlier, later string) string {
	if earlier == "" || earlier == later {
		return later
	}
	return earlier + "," + later
}

// wasLoadedFrom reports whether a species has its genes from a file of that name. Endings do not count, because the
// file is sorted and compressed for VEP.
func wasLoadedFrom(species *genomedb.Species, file string) bool {
	stem := func(name string) string {
		name = filepath.Base(name)
		for slices.Contains([]string{".gz", ".bgz", ".gff", ".gff3", ".gtf", ".sorted"}, filepath.Ext(name)) {
			name = strings.TrimSuffix(name, filepath.Ext(name))
		}
		return name
	}

	sources, _ := species.Core().Sources() // without them, the answer is no
	return slices.ContainsFunc(sources, func(s genomedb.SourceFile) bool {
		return s.Role == "annotation" && stem(s.Name) == stem(file)
	})
}
