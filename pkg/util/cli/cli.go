// Package cli holds the conventions that the edge and origin commands share: exit codes, the errors that select them,
// the version command and man pages.
package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"mirrornet/pkg/util/observe"
	"mirrornet/pkg/util/redact"
)

const (
	exitFailure = 1
	exitUsage   = 2
	exitConfig  = 78 // EX_CONFIG in sysexits.h
)

type (
	usageError  struct{ error }
	configError struct{ error }
)

// Usagef returns an error about a wrong command line. The exit code is 2.
func Usagef(format string, args ...any) error { return usageError{fmt.Errorf(format, args...)} }

// Configf returns an error about an invalid setting. The exit code is 78.
func Configf(format string, args ...any) error { return configError{fmt.Errorf(format, args...)} }

// WithExitCode returns an error that selects an exit code of the command's own. If err is nil, nothing is printed.
func WithExitCode(code int, err error) error { return codeError{err, code} }

type codeError struct {
	error
	code int
}

func (e codeError) Error() string {
	if e.error == nil {
		return fmt.Sprintf("exit code %d", e.code)
	}
	return e.error.Error()
}

// Problems is a list of configuration errors, each of which names its file or field. They are printed one per line
// without the program's name, so that editors recognise "file:line:". The exit code is 78.
type Problems []string

func (p Problems) Error() string { return strings.Join(p, "\n") }

// Args turns the errors of an argument check into usage errors.
func Args(check cobra.PositionalArgs) cobra.PositionalArgs {
	return func(c *cobra.Command, args []string) error {
		if err := check(c, args); err != nil {
			return usageError{err}
		}
		return nil
	}
}

// NoArgs returns a usage error if the command has positional arguments.
func NoArgs(c *cobra.Command, args []string) error { return Args(cobra.NoArgs)(c, args) }

// CheckOutput returns a usage error unless the value of --output is table or json.
func CheckOutput(output string) error {
	if output != "table" && output != "json" {
		return Usagef("--output %q; write table or json", output)
	}
	return nil
}

// IsTerminal reports whether a command's input or output stream is a terminal.
func IsTerminal(stream any) bool {
	f, ok := stream.(*os.File)
	return ok && term.IsTerminal(int(f.Fd()))
}

// TerminalWidth returns the number of a terminal's columns. It returns 0 if f is no terminal.
func TerminalWidth(f *os.File) int {
	width, _, err := term.GetSize(int(f.Fd()))
	if err != nil {
		return 0
	}
	return width
}

// NewRoot returns a program's root command, with a version command and a --version flag.
func NewRoot(name, summary, version string) *cobra.Command {
	root := &cobra.Command{
		Use: name, Short: summary, Version: version, Args: NoArgs, SilenceUsage: true, SilenceErrors: true,
		RunE: func(c *cobra.Command, _ []string) error { return c.Help() },
	}
	root.SetVersionTemplate("{{.Name}} {{.Version}}\n")
	root.SetUsageFunc(withPlainSwitches(root.UsageFunc()))
	root.SetFlagErrorFunc(func(c *cobra.Command, err error) error { return usageError{suggestFlags(c, err)} })
	root.AddCommand(&cobra.Command{
		Use: "version", Short: "Print the version", Example: "  " + name + " version", Args: NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			_, err := fmt.Fprintln(c.OutOrStdout(), name, version)
			return err
		},
	})
	root.AddCommand(manCommand())
	return root
}

// Run executes the command that args select, prints any error to stderr, and returns the exit code. It warns of a
// repeated flag that keeps only its last value.
func Run(ctx context.Context, root *cobra.Command, args []string, stdout, stderr io.Writer) int {
	root.SetArgs(args)
	root.SetOut(stdout)
	root.SetErr(stderr)
	warnOfRepeats(root, args, stderr)

	command, err := root.ExecuteContextC(ctx)
	if err == nil {
		return 0
	}
	if own, ok := errors.AsType[codeError](err); ok && own.error == nil {
		return own.code
	}

	text, code := withProgram(root.Name(), err.Error()), exitFailure
	if problems, ok := errors.AsType[Problems](err); ok {
		text, code = problems.Error(), exitConfig
	} else if errors.As(err, new(usageError)) {
		text, code = text+"\nRun "+command.CommandPath()+" --help.", exitUsage
	} else if errors.As(err, new(configError)) {
		code = exitConfig
	} else if own, ok := errors.AsType[codeError](err); ok {
		code = own.code
	}
	observe.PrintError(stderr, redact.Text(text))
	return code
}

// withProgram begins a message with the program's name, once. The package of that name begins its errors with it too.
func withProgram(name, message string) string {
	prefix := name + ": "
	for strings.HasPrefix(message, prefix) {
		message = message[len(prefix):]
	}
	return prefix + message
}
