package advice

import (
	"slices"
	"strings"
)

// operatorPhrases occur in each piece of advice that has no command.
var operatorPhrases = []string{"Its operator ", "its operator ", "The operator ", "the operator ", cannotAdd}

// Sentence returns the first sentence of a message that goes on with advice for the operator. That sentence is for
// whoever sent the request. For any other message it returns "", because all of it is for that reader.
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
