package ctl

import (
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"mirrornet/pkg/util/shellquote"
)

// nodeFlags are the flags that select a node and give access to it.
var nodeFlags = []string{"config", "admin", "admin-listen", "admin-token-file"}

var (
	commandStart = regexp.MustCompile(`\bedge( [a-z]+)+`)
	// operands matches a command together with the arguments that a message gives it. Any word counts as a name only
	// after a command that needs one. After the others, it is the rest of the sentence.
	operands = regexp.MustCompile(
		`^edge ((resume|members forget) [\w.-]*\w|promote( \d+)?( --dataset [\w-]+)?|check --live)`)
	// elsewhere matches the words after a command that is meant for another node.
	elsewhere = regexp.MustCompile(`^ (there|writes|on another node|in a region)\b`)
)

// withNodeFlags adds the flags that selected the node to each edge command in a message. Without them, the command
// could act on another node of the machine.
func (cl *client) withNodeFlags(message string) string {
	var done strings.Builder

	for {
		at := commandStart.FindStringIndex(message)
		if at == nil {
			return done.String() + message
		}

		before, text := message[:at[0]], message[at[0]:]
		advised, _, _ := cl.command.Root().Find(strings.Fields(message[at[0]:at[1]])[1:]) // the root, for other words
		end := max(len(advised.CommandPath()), len(operands.FindString(text)))
		command, after := text[:end], text[end:]

		forThisNode := !strings.HasSuffix(before, "on another node: ") && !elsewhere.MatchString(after)
		if flags := cl.flagsFor(advised, command); forThisNode && flags != "" {
			command += flags
			if after == "." { // it would be copied as part of the last value
				after = ""
			}
		}

		done.WriteString(before + command)
		message = after
	}
}

// flagsFor returns the given nodeFlags that a command accepts. A space precedes each.
func (cl *client) flagsFor(advised *cobra.Command, command string) string {
	if slices.Contains([]string{"edge init", "edge join", "edge serve"}, command) { // these concern no running node
		return ""
	}

	var accepted []string
	for _, name := range nodeFlags {
		needsLive := command == "edge check" && slices.Contains(liveOnly, name)
		if advised.Flags().Lookup(name) != nil && !needsLive {
			accepted = append(accepted, name)
		}
	}
	return givenFlags(cl.command, accepted)
}

// sameNodeFlags returns the flags that make another command act on the node that c selected. A space precedes each.
func sameNodeFlags(c *cobra.Command) string { return givenFlags(c, nodeFlags) }

// givenFlags repeats those of the named flags that the command line of c has. A space precedes each.
func givenFlags(c *cobra.Command, names []string) (flags string) {
	for _, name := range names {
		if c.Flags().Changed(name) {
			flags += " --" + name + " " + shellquote.Word(c.Flag(name).Value.String())
		}
	}
	return flags
}
