package advice

import (
	"regexp"
	"slices"
	"strings"

	"mirrornet/pkg/internal/shellquote"
)

// Need is what a message advises to load from Ensembl's dumps.
type Need struct {
	Species  []string // production names, multi or a division; empty if the message cannot name them
	Kinds    []string
	Replaces bool // the load would replace loaded data
}

// loadOfDumps matches the end of a message that recommends [Data.loadDumps].
var loadOfDumps = regexp.MustCompile(explain(dataFolder) + `[^:]*: (origin data remove [^&]+&& )?` +
	`origin load --from \S+ (?:--release \d+ )?--species (\w+(?:,\w+)*) --kinds (\w+(?:,\w+)*) ` +
	`(?:--skip-tracks )?--db ` + dataFolder + `\s*$`)

// NeedOf reads the command that ends a message. It returns false unless that loads dumps into the served folder.
func NeedOf(message string) (Need, bool) {
	match := loadOfDumps.FindStringSubmatch(message)
	if match == nil {
		return Need{}, false
	}

	need := Need{Kinds: strings.Split(match[3], ","), Replaces: match[1] != "" || strings.Contains(message, dropsAdded)}
	if species := match[2]; species == strings.ToLower(species) { // a placeholder has capitals
		need.Species = strings.Split(species, ",")
	}
	return need, true
}

// IsDownloadable reports whether origin run may load the data: it is of a moderate size, and replaces nothing.
func (n Need) IsDownloadable() bool {
	isLarge := func(kind string) bool { return !slices.Contains(strings.Split(martKinds, ","), kind) }
	return len(n.Kinds) > 0 && !n.Replaces && !slices.ContainsFunc(n.Kinds, isLarge)
}

var toUser = strings.NewReplacer(atSource, "", "Its operator ", "You ", "The operator ", "You ",
	"its operator ", "you ", "the operator ", "you ")

// ForRun words a message of the API for the user of origin run. The remedy is empty if the message has no advice. db is
// the data folder, and upstream is a server that could supply what is missing. Both may be empty.
func ForRun(message, db, upstream string) (cause, remedy string) {
	if Sentence(message) == "" {
		return message, ""
	}

	cause, remedy = cutCause(message)
	if upstream != "" {
		remedy = preferUpstream(remedy, upstream)
	}

	remedy, _, _ = strings.Cut(toUser.Replace(remedy), " && origin serve ")
	if db != "" {
		remedy = ForAnnotate(remedy, db)
	}
	return cause, remedy
}

// cutCause returns the sentence that tells best what is missing, and the advice after it.
func cutCause(message string) (cause, remedy string) {
	cause, rest := cutSentence(message)

	var kept []string
	for rest != "" {
		var sentence string
		sentence, rest = cutSentence(rest)

		switch {
		case rest != "" && strings.HasPrefix(sentence, "This server has no "):
			cause, kept = sentence, nil
		case strings.HasPrefix(sentence, "It lacks "), strings.HasPrefix(sentence, "This server has a dataset "):
			// The command names the species, and the plan has named the loaded ones.
		default:
			kept = append(kept, sentence)
		}
	}
	return cause, strings.Join(kept, " ")
}

var speciesFlag = regexp.MustCompile(` --species (\w+) `)

// preferUpstream replaces the advice for dumps that are too large for one program, or that do not fit.
func preferUpstream(remedy, upstream string) string {
	add := "Add --upstream " + shellquote.Word(upstream)
	need, _ := NeedOf(remedy)
	species := speciesFlag.FindStringSubmatch(remedy)

	switch {
	case species != nil && strings.Contains(remedy, " --variants"):
		return recommend(add+", or load a VCF file",
			command{"load", "--variants", placeholder("VCF"), "--species", species[1], "--db", placeholder(dataFolder)})
	case slices.Contains(need.Kinds, "variation"), slices.Contains(need.Kinds, "compara"),
		strings.Contains(remedy, cannotAdd):
		return add
	case slices.Contains(need.Kinds, "funcgen"):
		return add + ". Or " + strings.Replace(remedy, "Its operator can ", "", 1)
	}
	return remedy
}

// WithDownload returns a command line of origin run with --download, for a shell. args are the words after "run".
func WithDownload(program string, args []string) string {
	words := slices.Concat([]string{program, "run", "--download"}, args)
	for i, word := range words {
		words[i] = shellquote.Word(word)
	}
	return strings.Join(words, " ")
}
