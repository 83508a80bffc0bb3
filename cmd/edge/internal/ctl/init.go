package ctl

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"mirrornet/cmd/edge/internal/settings"
	"mirrornet/pkg/cli"
	"mirrornet/pkg/region"
	"mirrornet/pkg/textfile"
)

// A setup holds the input of edge init.
type setup struct {
	dir     string
	given   map[string]string // the flags on the command line
	values  map[string]string // the accepted values, by flag name
	network *region.Map       // the existing regions; nil for a new network
}

func initCommand() *cobra.Command {
	c := &cobra.Command{Use: "init", Short: "Create edge.yaml, the region files and the keys of a node", Args: cli.NoArgs,
		Long: `Create edge.yaml, the region files and the keys of a node. If a required flag is
missing, the command prompts for the values. It never replaces a file, and it
leaves no files behind if the result fails edge check.

To join a network, first copy the regions folder and gossip.key from one of its
nodes. Then give --gossip-join.`,
		Example: `  edge init
  edge init --origins http://127.0.0.1:8000 --region europe --country GB \
    --url http://europe.example.org:8080`}
	s := &setup{given: map[string]string{}}
	c.Flags().StringVar(&s.dir, "dir", ".", "folder to write to")
	for _, q := range s.questions() {
		c.Flags().String(q.flag, "", q.help)
	}
	c.RunE = func(c *cobra.Command, _ []string) error {
		if file := s.existing(settings.DefaultFile); file != "" {
			return fmt.Errorf("%s already exists; edit it, or name another folder with --dir", file)
		}
		for _, q := range s.questions() {
			if f := c.Flags().Lookup(q.flag); f.Changed {
				s.given[q.flag] = textfile.Value(f.Value.String())
			}
		}
		err := s.collect(nil)
		// A script that gives flags must not wait for input. Without flags, the replies may come from a pipe.
		if in := c.InOrStdin(); errors.Is(err, errRequired) && (cli.IsTerminal(in) || len(s.given) == 0) {
			fmt.Fprintln(c.ErrOrStderr(), "Press Enter to accept a value in [brackets]. Files are written at the end.")
			err = s.collect(&prompter{bufio.NewScanner(in), c.ErrOrStderr()})
		}
		if err != nil {
			return cli.Usagef("%w; nothing was written", err)
		}
		return s.write(c.OutOrStdout())
	}
	return c
}

// existing returns the path of a file in the target folder, or "" if there is no such file.
func (s *setup) existing(name string) string {
	path := filepath.Join(s.dir, name)
	if _, err := os.Lstat(path); err != nil {
		return ""
	}
	return path
}

var errRequired = errors.New("a value is required")

// A question is one value that edge init takes from a flag, a prompt or a default.
type question struct {
	flag, help string
	prompt     string                   // empty if only a flag sets the value
	required   bool                     // an empty value is an error
	preset     string                   // the default
	unused     string                   // the reason why the value does not apply, if any
	check      func(value string) error // validates a non-empty value; nil for a plain setting
}

// collect takes and validates the values in order. If p is nil, it does not prompt.
func (s *setup) collect(p *prompter) error {
	s.values, s.network = map[string]string{}, nil
	for i := range s.questions() {
		q := s.questions()[i] // a question depends on the earlier values
		value, given := s.given[q.flag]
		var err error
		switch {
		case q.unused != "" && value != "":
			err = fmt.Errorf("%s; remove this flag", q.unused)
		case q.unused != "":
		case given:
			err = s.accept(q, value)
		case p != nil && q.prompt != "":
			err = p.ask(q, s.accept)
		default:
			err = s.accept(q, q.preset)
		}
		if err != nil {
			return fmt.Errorf("--%s: %w", q.flag, err)
		}
	}
	return nil
}

// accept stores a value and validates it.
func (s *setup) accept(q question, value string) error {
	s.values[q.flag] = value
	switch {
	case value == "" && q.required:
		return fmt.Errorf("%w: %s", errRequired, q.help)
	case value == "":
		return nil
	case q.check != nil:
		return q.check(value)
	}
	return s.checkSetting(q.flag)
}

// A prompter reads one reply per line.
type prompter struct {
	lines *bufio.Scanner
	out   io.Writer
}

// ask repeats a question until the reply is accepted.
func (p *prompter) ask(q question, accept func(question, string) error) error {
	if q.preset != "" {
		q.prompt += " [" + q.preset + "]"
	}
	for {
		fmt.Fprintf(p.out, "%s: ", q.prompt)
		if !p.lines.Scan() {
			fmt.Fprintln(p.out)
			return errors.Join(errors.New("the input ended early; reply to each prompt, or give flags"), p.lines.Err())
		}
		err := accept(q, cmp.Or(textfile.Value(strings.TrimPrefix(p.lines.Text(), "\ufeff")), q.preset))
		if err == nil {
			return nil
		}
		fmt.Fprintf(p.out, "  %v\n", err)
	}
}
