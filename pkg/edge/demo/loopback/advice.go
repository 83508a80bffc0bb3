package loopback

import (
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"

	"mirrornet/pkg/util/shellquote"
)

// startCommand returns the command that starts the network.
func (d *demo) startCommand() string {
	switch {
	case d.Make:
		return "make run"
	case d.Dir == DefaultDir:
		return shellLine(typed(d.Edge), "demo")
	}
	return shellLine(typed(d.Edge), "demo", "--dir", d.Dir)
}

// runCommand returns the command that starts the network on the same ports, with one more option.
func (d *demo) runCommand(option, value string) string {
	command := d.startCommand() + d.option(option, value)
	if d.Offset != 0 && option != "offset" {
		command += d.option("offset", strconv.Itoa(d.Offset))
	}
	return command
}

func (d *demo) option(name, value string) string {
	if d.Make {
		return " " + strings.ToUpper(name) + "=" + value
	}
	return " --" + name + " " + value
}

// edgeCommand returns the command that starts a region's edge in the running network.
func (d *demo) edgeCommand(region string) string {
	if !d.Make {
		return d.runCommand("region", shellquote.Word(region))
	}

	var args []string
	bin := filepath.Dir(d.Edge)
	if bin != "bin" {
		args = append(args, "-bin", bin)
	}
	if d.Dir != "run" {
		args = append(args, "-dir", d.Dir)
	}
	if d.Offset != 0 {
		args = append(args, "-offset", strconv.Itoa(d.Offset))
	}

	if len(args) == 0 {
		return "make edge REGION=" + shellquote.Word(region)
	}
	return shellLine(bin+"/demo", append(args, "edge", region)...)
}

// typed returns a short way to call a program from the current folder.
func typed(program string) string {
	if !filepath.IsAbs(program) {
		return program
	}

	name := filepath.Base(program)
	if found, err := exec.LookPath(name); err == nil && found == program {
		return name
	}

	folder, _ := os.Getwd() // Rel fails without it
	if below, err := filepath.Rel(folder, program); err == nil && filepath.IsLocal(below) {
		return "./" + below
	}
	return program
}

func shellLine(program string, args ...string) string {
	words := []string{shellquote.Word(program)}
	for _, arg := range args {
		words = append(words, shellquote.Word(arg))
	}
	return strings.Join(words, " ")
}
