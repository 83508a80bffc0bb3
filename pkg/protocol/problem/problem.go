// Package problem defines a fault that an operator should see. The parts of a node report theirs as values, and
// package problems of the edge makes one list of them.
//
// # Decisions
//
// Programs read a problem's code, subject and severity. Its sentence is only printed, so it may be reworded freely.
//
// Each code has one severity and one rank, both in codes.go. A fault that only sometimes reaches clients has two codes.
package problem

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// A Problem is one fault.
type Problem struct {
	Code     Code     `json:"code"`
	Subject  string   `json:"subject,omitempty"` // such as a node, an origin or a setting
	Severity Severity `json:"severity"`
	Text     string   `json:"text"`
	Advice   string   `json:"advice,omitempty"` // only for operators

	Commands []Command `json:"commands,omitempty"` // those in Advice, in its order
}

// A Command is a command line in advice, such as "edge resume asia", for the node that the operator has asked. edge
// check adds the flags that select this node. A command that is meant for another node is plain text.
type Command string

// Forget removes a node that is gone.
const Forget Command = "edge members forget NAME"

// CommandsIn returns the commands among the arguments of a format.
func CommandsIn(args []any) (commands []Command) {
	for _, arg := range args {
		if command, ok := arg.(Command); ok {
			commands = append(commands, command)
		}
	}
	return commands
}

// Severity tells what a problem means for clients.
type Severity string

const (
	Failing  Severity = "failing"  // requests fail or are slow, and the network has no way around that
	Degraded Severity = "degraded" // something is lost, and the network works around it
	Note     Severity = "note"     // all parts work, but one needs attention
)

// severities has the worst first.
var severities = []Severity{Failing, Degraded, Note}

// New returns a problem with the severity of its code. A part that reports a fault of its whole node leaves the subject
// empty, and the node puts in its name.
func New(code Code, subject, format string, args ...any) Problem {
	return Problem{Code: code, Subject: subject, Severity: code.Severity(), Text: fmt.Sprintf(format, args...)}
}

// Advise returns p with what an operator can do. An argument may be a [Command].
func (p Problem) Advise(format string, args ...any) Problem {
	p.Advice, p.Commands = fmt.Sprintf(format, args...), CommandsIn(args)
	return p
}

// Naming returns p with the command that its advice has, if that is not empty.
func (p Problem) Naming(command Command) Problem {
	if command != "" {
		p.Commands = []Command{command}
	}
	return p
}

// Of returns p with the name of a setting before its text.
func (p Problem) Of(setting string) Problem {
	p.Text = setting + ": " + p.Text
	p.Subject = cmp.Or(p.Subject, setting)
	return p
}

// Is reports whether both are the same fault, in whatever words.
func (p Problem) Is(other Problem) bool { return p.Code == other.Code && p.Subject == other.Subject }

// String returns the text and the advice. A semicolon joins them, unless the text is a whole sentence.
func (p Problem) String() string {
	switch {
	case p.Advice == "":
		return p.Text
	case strings.HasSuffix(p.Text, "."):
		return p.Text + " " + p.Advice
	}
	return p.Text + "; " + p.Advice
}

// Sentences returns each problem as it is printed.
func Sentences(list []Problem) (sentences []string) {
	for _, p := range list {
		sentences = append(sentences, p.String())
	}
	return sentences
}

// Compare puts the worse problem first. A code of a later version comes last among those of its severity.
func Compare(a, b Problem) int {
	return cmp.Or(position(severities, a.Severity)-position(severities, b.Severity),
		position(ranked, a.Code)-position(ranked, b.Code))
}

// position returns the index of an item, or the length of a list that lacks it.
func position[T comparable](list []T, item T) int {
	if i := slices.Index(list, item); i >= 0 {
		return i
	}
	return len(list)
}
