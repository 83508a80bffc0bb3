package loopback

import (
	"fmt"
	"strings"

	"mirrornet/pkg/internal/shellquote"
)

// startCommand returns the command that starts the network.
func (d *demo) startCommand() string {
	switch {
	case d.Make:
		return "make run"
	case d.Dir == DefaultDir:
		return shellLine(d.Edge, "demo")
	}
	return shellLine(d.Edge, "demo", "--dir", d.Dir)
}

// runCommand returns the command that starts the network with one option.
func (d *demo) runCommand(option, value string) string {
	if d.Make {
		return d.startCommand() + " " + strings.ToUpper(option) + "=" + value
	}
	return d.startCommand() + " --" + option + " " + value
}

// edgeCommand returns the command that restarts a region's edge.
func (d *demo) edgeCommand(region string) string {
	switch {
	case d.Make && d.Offset == 0:
		return "make edge REGION=" + region
	case d.Make:
		return fmt.Sprintf("bin/demo -offset %d edge %s", d.Offset, region)
	case d.Offset == 0:
		return d.runCommand("region", region)
	}
	return fmt.Sprintf("%s --offset %d", d.runCommand("region", region), d.Offset)
}

func shellLine(program string, args ...string) string {
	words := []string{shellquote.Word(program)}
	for _, arg := range args {
		words = append(words, shellquote.Word(arg))
	}
	return strings.Join(words, " ")
}
