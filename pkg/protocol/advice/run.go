package advice

import (
	"slices"
	"strings"

	"mirrornet/pkg/util/shellquote"
)

// IsDownloadable reports whether origin run may load the data: it is of a moderate size, and replaces nothing.
func (n Need) IsDownloadable() bool {
	moderate := append(strings.Split(martKinds, ","), "otherfeatures")
	isLarge := func(kind string) bool { return !slices.Contains(moderate, kind) }
	return len(n.Kinds) > 0 && !n.Replaces && !slices.ContainsFunc(n.Kinds, isLarge)
}

var toUser = strings.NewReplacer(atSource, "", "Its operator ", "You ", "The operator ", "You ",
	"its operator ", "you ", "the operator ", "you ")

// ForUser words the advice in a text for the user of origin run. db is the data folder, and may be empty.
func ForUser(text, db string) string {
	text, _, _ = strings.Cut(toUser.Replace(text), " && origin serve ")
	if db == "" {
		return text
	}
	return ForAnnotate(text, db)
}

// RemedyWith prefers an upstream server to dumps that are too large for one program, or that do not fit. upstream may
// be empty.
func (r Refusal) RemedyWith(upstream string) string {
	if upstream == "" || len(r.Missing) == 0 {
		return r.Remedy
	}
	add, lack := "Add --upstream "+shellquote.Word(upstream), r.Missing[0]

	switch {
	case lack.TakesVCF && len(lack.Species) == 1:
		return recommend(add+", or load a VCF file", loadFile("--variants", "VCF", lack.Species[0]))
	case lack.Unloadable, slices.Contains(lack.Kinds, "variation"), slices.Contains(lack.Kinds, "compara"):
		return add
	case slices.Contains(lack.Kinds, "funcgen"):
		return add + ". Or " + strings.Replace(r.Remedy, "Its operator can ", "", 1)
	}
	return r.Remedy
}

// WithDownload returns a command line of origin run with --download, for a shell. args are the words after "run".
func WithDownload(program string, args []string) string {
	words := slices.Concat([]string{program, "run", "--download"}, args)
	for i, word := range words {
		words[i] = shellquote.Word(word)
	}
	return strings.Join(words, " ")
}

// NoGroups returns the lack of some groups of tables in the species' core database.
func (d Data) NoGroups(groups []string) Lack {
	return Lack{Kind: "groups", Species: []string{d.Species}, Kinds: []string{"core"}, Groups: groups,
		Remedy: recommend("Its operator can complete the species", append(d.loadDumps("core", d.Species), "--skip-tracks"))}
}

// Complete tells how to add the remaining groups of a core database to the folder db. dump is the URL that the others
// came from, and may be empty.
func (d Data) Complete(dump, db string) string {
	from := command{"--from", dump}
	if dump == "" {
		from = append(d.dumpSource(), "--species", d.Species, "--kinds", "core")
	}
	return recommend("load the species' remaining tables",
		slices.Concat(command{"load"}, from, command{"--skip-tracks", "--db", db}))
}
