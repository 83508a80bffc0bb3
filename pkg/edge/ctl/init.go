package ctl

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/cli/flaggroup"
	"mirrornet/pkg/util/textfile"
)

// A setup holds the input of edge init and edge join.
type setup struct {
	dir     string
	given   map[string]string // the flags on the command line
	values  map[string]string // the accepted values, by flag name
	network *region.Map       // the existing regions; nil for a new network

	journal *journal
	written bool // an earlier run of the same command was killed after its last file

	installation installation
	invitation   *invitation   // nil for edge init
	replica      *replicaFlags // nil without --replica
}

func initCommand() *cobra.Command {
	c := &cobra.Command{Use: "init", Short: "Create edge.yaml, the region files and the keys of a node", Args: cli.NoArgs,
		Long: `Run this command once, on the machine that becomes a network's first node. If a
required flag is missing, the command prompts for the values. It leaves no files
behind if the result fails edge check. If it is killed, run it again.

What all nodes share goes under defaults in regions/network.yaml: the origins,
unless they are on loopback, GeoIP, ACME and the names of the name servers.
Give each origin the new origin.key, or it counts all clients of a node as one.

With --dir /etc/mirrornet, root sets up the installed service. The command then
replaces the package's unchanged edge.yaml, and no other file.

To add nodes, run edge invite on this node and edge join on the new machine.`,
		Example: `  edge init
  edge init --origins http://198.51.100.2:8000 --region europe --country GB \
    --url http://europe.example.org:8080 --gossip-listen 198.51.100.7:7946
  # With DNS, automatic certificates and GeoIP.
  edge init --origins http://198.51.100.2:8000 --region europe --country GB \
    --url https://europe.example.org --gossip-listen 198.51.100.7:7946 \
    --listen-dns-names ns1.example.org,ns2.example.org \
    --listen-https-acme-email ops@example.org --geo-update dbip
  # Behind NAT, as in most clouds, the public address is on no interface.
  edge init --origins http://198.51.100.2:8000 --region europe --country GB \
    --url http://europe.example.org:8080 --gossip-listen 0.0.0.0:7946 \
    --gossip-advertise 198.51.100.7:7946`}

	s := newSetup(c, "the working directory")
	flaggroup.Shorten(c, flaggroup.Usual{Paragraphs: 4,
		Flags: "origins region url country canonical gossip-listen gossip-advertise dir node listen-http " +
			"cache-memcached geo-update"})

	c.RunE = func(c *cobra.Command, _ []string) error {
		s.readFlags(c)
		if err := s.chooseFolder(c, ""); err != nil {
			return err
		}
		if s.written {
			return s.finishEarlierRun(c)
		}

		// A script that gives flags must not wait for input. Without flags, the replies may come from a pipe.
		if err := s.ask(c, cli.IsTerminal(c.InOrStdin()) || len(s.given) == 0); err != nil {
			return err
		}

		s.adoptMemcached(c.OutOrStdout(), usualMemcached)
		return s.write(c, nil)
	}
	return c
}

// setupGroups orders the help of edge init and edge join.
var setupGroups = []flaggroup.Group{
	{Title: "Describe the region", Flags: "region url country title lat lon canonical"},
	{Title: "Set up this node",
		Flags: "origins dir node listen-http admin-listen state cache-memcached catalogue origin-key-file " +
			"trusted-proxies"},
	{Title: "Reach the other nodes",
		Flags: "gossip-listen gossip-advertise advertise gossip-join gossip-key-file gossip-label regions"},
	{Title: "Serve HTTPS", Flags: "listen-https-listen listen-https-cert-file listen-https-key-file advertise-ca-file " +
		"listen-https-acme-email listen-https-acme-directory listen-https-acme-ca-file listen-https-acme-eab-key-id " +
		"listen-https-acme-eab-key-file listen-https-acme-profile"},
	{Title: "Answer DNS queries", Flags: "listen-dns-names addresses listen-dns-listen"},
	{Title: "Locate clients", Flags: "geo-update geo-database"},
}

// newSetup adds the flags of edge init to c. folder describes the default of --dir.
func newSetup(c *cobra.Command, folder string) *setup {
	s := &setup{given: map[string]string{}}
	c.Flags().StringVar(&s.dir, "dir", "", "`folder` to write to (default: "+folder+")")
	for _, q := range s.questions() {
		c.Flags().String(q.flag, "", q.help)
	}
	flaggroup.Set(c, setupGroups)
	return s
}

func (s *setup) readFlags(c *cobra.Command) {
	for _, q := range s.questions() {
		f := c.Flags().Lookup(q.flag)
		if f.Changed {
			s.given[q.flag] = textfile.Value(f.Value.String())
		}
	}
}

// ask takes the values from the flags. If required ones are missing and mayPrompt is true, it prompts for them.
func (s *setup) ask(c *cobra.Command, mayPrompt bool) error {
	err := s.collect(nil)
	if errors.Is(err, errRequired) && mayPrompt {
		in := c.InOrStdin()
		fmt.Fprintln(c.ErrOrStderr(), "Press Enter to accept a value in [brackets]. Files are written at the end.")
		err = s.collect(&prompter{lines: bufio.NewScanner(in), out: c.ErrOrStderr(), terminal: cli.IsTerminal(in)})
	}
	if err == nil {
		s.preferOwnDatabase(c.OutOrStdout())
		return nil
	}

	if errors.Is(err, errRequired) && s.invitation == nil && s.given["gossip-join"] != "" {
		return cli.Usagef("%w; nothing was written\nedge invite and edge join need no copied files", err)
	}
	return cli.Usagef("%w; nothing was written", err)
}

// preferOwnDatabase turns GeoIP downloads off if the operator names a database, because they would supersede it.
func (s *setup) preferOwnDatabase(out io.Writer) {
	if s.values["geo-database"] == "" || s.values["geo-update"] == "" {
		return
	}

	s.values["geo-update"] = ""
	fmt.Fprintln(out, "The node uses the file of --geo-database, so geo.update stays off.")
}

// existingFile returns the path of a file in the target folder, or "" if there is no such file.
func (s *setup) existingFile(name string) string {
	path := filepath.Join(s.dir, name)
	if _, err := os.Lstat(path); err != nil {
		return ""
	}
	return path
}

var errRequired = errors.New("a value is required")

// A question is one value that edge init takes from a flag, a prompt or a default.
type question struct {
	flag, help   string
	prompt       string                   // empty if only a flag sets the value
	terminalOnly bool                     // replies from a pipe do not include this one
	required     bool                     // an empty value is an error
	preset       string                   // the default
	aliases      map[string]string        // other spellings of values, in lower case
	unused       string                   // the reason why the value does not apply, if any
	check        func(value string) error // validates a non-empty value; nil for a plain setting
}

// collect takes and validates the values in order. If p is nil, it does not prompt, and names all missing flags.
func (s *setup) collect(p *prompter) error {
	s.values, s.network = map[string]string{}, nil
	if s.invitation != nil {
		maps.Copy(s.values, s.invitation.Settings)
		s.network = s.invitation.regions
	} else if dir := s.given["regions"]; dir != "" {
		s.network, _ = region.Load(dir) // its defaults spare the first question; a later one reports the error
	}

	var missing []error
	for i := range s.questions() {
		q := s.questions()[i] // a question depends on the earlier values
		err := s.answer(q, p)
		if err == nil {
			continue
		}

		err = fmt.Errorf("--%s: %w", q.flag, err)
		if errors.Is(err, errRequired) {
			missing = append(missing, err)
		} else if missing == nil { // otherwise a missing value may be the cause
			return err
		}
	}
	return errors.Join(missing...)
}

// answer takes the value of one question.
func (s *setup) answer(q question, p *prompter) error {
	value, given := s.given[q.flag]
	prompts := p != nil && q.prompt != "" && (p.terminal || !q.terminalOnly)

	switch {
	case q.unused != "" && value != "":
		return fmt.Errorf("%s; remove this flag", q.unused)
	case q.unused != "":
		return nil
	case given:
		return s.accept(q, value)
	case prompts:
		return p.ask(q, s.accept)
	}
	return s.accept(q, q.preset)
}

// accept stores a value and validates it.
func (s *setup) accept(q question, value string) error {
	alias, isAlias := q.aliases[strings.ToLower(value)]
	if isAlias {
		value = alias
	}

	s.values[q.flag] = value
	switch {
	case value == "" && q.required:
		return fmt.Errorf("%w: %s", errRequired, strings.ReplaceAll(q.help, "`", ""))
	case value == "":
		return nil
	case q.check != nil:
		return q.check(value)
	}
	return s.checkSetting(q.flag)
}

// A prompter reads one reply per line.
type prompter struct {
	lines    *bufio.Scanner
	out      io.Writer
	terminal bool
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
