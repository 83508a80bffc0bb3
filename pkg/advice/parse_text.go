package advice

import (
	"regexp"
	"slices"
	"strings"
)

// operatorPhrases occur in each piece of advice that has no command.
var operatorPhrases = []string{"Its operator ", "its operator ", "The operator ", "the operator ", cannotAdd}

// Sentence returns the first sentence of a message that goes on with advice for the operator. That sentence is for
// whoever sent the request. For any other message it returns "", because all of it is for that reader.
//
// Deprecated: Use [ParseRefusal] to recognise a refusal, and [ForVisitor] to shorten it.
func Sentence(message string) string {
	first, rest := cutSentence(message)
	occurs := func(phrase string) bool { return strings.Contains(rest, phrase) }

	if EndsInCommand(rest) || slices.ContainsFunc(operatorPhrases, occurs) {
		return first
	}
	return ""
}

// cutSentence cuts a message after its first sentence. A message may repeat what a user wrote, so a full stop ends
// nothing in quotes or brackets. Nor does a lone one, which is an empty column of VCF.
func cutSentence(message string) (first, rest string) {
	var brackets int
	var quoted bool

	for i := 1; i < len(message)-1; i++ {
		beginsWord := message[i-1] == ' '
		endsWord := strings.IndexByte(" .,:;)", message[i+1]) >= 0

		switch c := message[i]; {
		case c == '\'' && quoted:
			quoted = !endsWord
		case c == '\'':
			quoted = beginsWord
		case c == '(' && !quoted:
			brackets++
		case c == ')' && !quoted:
			brackets = max(brackets-1, 0)
		case c == '.' && !quoted && brackets == 0 && !beginsWord && message[i+1] == ' ':
			return message[:i+1], message[i+2:]
		}
	}
	return message, ""
}

// loadOfDumps matches the end of a message that recommends [Data.loadDumps].
var loadOfDumps = regexp.MustCompile(explain(dataFolder) + `[^:]*: (origin data remove [^&]+&& )?` +
	`origin load --from \S+ (?:--release \d+ )?--species (\w+(?:,\w+)*) --kinds (\w+(?:,\w+)*) ` +
	`(?:--skip-tracks )?--db ` + dataFolder + `\s*$`)

// NeedOf reads the command that ends a message. It returns false unless that loads dumps into the served folder.
//
// Deprecated: Use [ParseRefusal], which does not depend on the wording.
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

// ForRun words a message of the API for the user of origin run. The remedy is empty if the message has no advice. db is
// the data folder, and upstream is a server that could supply what is missing. Both may be empty.
//
// Deprecated: Use [ParseRefusal], [Refusal.RemedyWith] and [ForUser].
func ForRun(message, db, upstream string) (cause, remedy string) {
	if Sentence(message) == "" {
		return message, ""
	}
	cause, remedy = cutCause(message)

	lack := Lack{TakesVCF: strings.Contains(remedy, " --variants"), Unloadable: strings.Contains(remedy, cannotAdd)}
	lack.Need, _ = NeedOf(remedy)
	if species := speciesFlag.FindStringSubmatch(remedy); species != nil {
		lack.Species = species[1:]
	}
	return cause, ForUser(Refusal{Missing: []Lack{lack}, Remedy: remedy}.RemedyWith(upstream), db)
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
