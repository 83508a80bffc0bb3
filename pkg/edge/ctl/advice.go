package ctl

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"mirrornet/pkg/protocol/problem"
	"mirrornet/pkg/util/shellquote"
)

// nodeFlags are the flags that select a node and give access to it.
var nodeFlags = []string{"config", "admin", "admin-listen", "admin-token-file"}

// withNodeFlags adds the flags that selected the node to the commands of a message. Without them, a command could act
// on another node of the machine.
func (cl *client) withNodeFlags(message string, commands ...problem.Command) (done string) {
	for _, command := range commands {
		before, after, found := strings.Cut(message, string(command))
		flags := cl.flagsFor(command)
		if !found || flags == "" {
			continue
		}

		done, message = done+before+string(command)+flags, after
		if message == "." { // it would be copied as part of the last value
			return done
		}
	}
	return done + message
}

// advised returns a command with the flags that selected the node.
func (cl *client) advised(command problem.Command) string {
	return string(command) + cl.flagsFor(command)
}

// flagsFor returns the given nodeFlags that a command accepts. A space precedes each.
func (cl *client) flagsFor(command problem.Command) string {
	path := strings.Fields(strings.TrimPrefix(string(command), "edge"))
	advised, _, _ := cl.command.Root().Find(path) // the root, for a command of a later version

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
