package settings

import (
	"errors"
	"slices"
	"strings"

	"mirrornet/pkg/util/cli"
)

// An Error is what is wrong with one setting.
type Error struct {
	Path string // of the setting or section; empty for an error of a whole file

	heading wording // where the user wrote the value: a key, a flag or a variable
	text    wording
	cause   error
	naming  Naming
}

// Errorf returns the error of a field: a path, an item such as origins[2], or a key below datasets. An argument that is
// an error becomes its cause.
func Errorf(field, format string, args ...any) Error {
	path, _, _ := strings.Cut(field, "[")
	e := Error{Path: path, heading: wording{field, named(path)[Flags]}, text: wordf(format, args...)}

	// One flag or variable holds the whole section.
	if dataset, isBelow := strings.CutPrefix(path, "datasets."); isBelow {
		e.Path, e.heading[Flags] = "datasets", "--datasets: "+dataset
	}

	for _, arg := range args {
		if cause, isError := arg.(error); isError {
			e.cause = cause
		}
	}
	return e
}

// Text returns the message without the setting's name.
func (e Error) Text() string { return e.text[e.naming] }

func (e Error) Error() string { return e.in(e.naming) }

func (e Error) Unwrap() error { return e.cause }

func (e Error) in(n Naming) string {
	if e.Path == "" {
		return e.text[n]
	}
	return e.heading[n] + ": " + e.text[n]
}

// Errors keep a node from starting. They are printed as [cli.Problems], with that exit code.
type Errors []Error

func (list Errors) Error() string { return list.Unwrap().Error() }

func (list Errors) Unwrap() error {
	var lines cli.Problems
	for _, e := range list {
		lines = append(lines, e.Error())
	}
	return lines
}

// ofFiles returns errors whose texts name their own place, such as a line of a file.
func ofFiles(texts ...string) (list Errors) {
	for _, text := range texts {
		list = append(list, Errorf("", "%s", text))
	}
	return list
}

// withSource makes e name the variable or the key of network.yaml that set its value. Otherwise it names file, if any.
func (c Config) withSource(e Error, file string) Error {
	if source, isSet := c.sources[e.Path]; isSet {
		e.heading = wording{source, source}
	} else if file != "" {
		e.heading = wordf("%s: %s", file, e.heading)
	}
	return e
}

// NameFlagsIn makes the errors of settings name flags if the user has no settings file.
func (c Config) NameFlagsIn(err error) error {
	if list, ok := errors.AsType[Errors](err); ok {
		list = slices.Clone(list)
		for i := range list {
			list[i].naming = c.naming
		}
		return list
	}
	if e, ok := err.(Error); ok {
		e.naming = c.naming
		return e
	}
	return err
}
