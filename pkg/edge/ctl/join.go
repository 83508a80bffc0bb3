package ctl

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"mirrornet/pkg/gossip/invite"
	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/cli/flaggroup"
	"mirrornet/pkg/util/textfile"
)

const maxTokenText = 8 << 10

func joinCommand() *cobra.Command {
	c := &cobra.Command{Use: "join TOKEN", Short: "Set up this machine as a node of a running network",
		Long: `TOKEN comes from edge invite, which you run on a node of the network.
To keep it out of the shell's history, write - and paste it, or use --token-file.

The command verifies the inviting node, and fetches the keys, the origins and the
region files from it. It finds this machine's address and a local memcached. If
network.yaml has ACME or DNS names under defaults, it sets up HTTPS or DNS, and
prints the DNS records to add. The inviting node checks that it reaches this
machine's ports. After an error, nothing is written and the token stays valid.
If the command is killed, run it again within an hour.

The flags are those of edge init, and override what the command finds. A new
region needs --url and --country. In a large country, add --lat and --lon.
A further node of a region needs no flag.

With --replica, an origin on this machine follows the network's published data.
The command sets up the installed origin, or else prints how to start one.`,
		Example: `  edge join mnjoin1-… --url https://africa.example.org --country ZA
  edge join --token-file token.txt --node africa-2`,
		Args: cobra.ArbitraryArgs}

	s := newSetup(c, "the installed settings folder, else the working directory")
	flaggroup.Shorten(c, flaggroup.Usual{Paragraphs: 4,
		Flags: "token-file url country lat lon dir node listen-http gossip-listen gossip-advertise replica public-key"})

	file := c.Flags().String("token-file", "", "`file` that holds the token")
	skipPorts := c.Flags().Bool("skip-port-check", false, "join although the inviting node cannot reach this machine yet")
	addReplicaFlags(c)
	c.Flags().String("replica-listen", "",
		"with --replica: `address` of its origin (default: the installed one's, else "+defaultOriginListen+")")

	c.RunE = func(c *cobra.Command, args []string) error {
		token, err := readToken(c, args, *file)
		if err != nil {
			return err
		}

		s.replica, err = readReplicaFlags(c)
		if err != nil {
			return err
		}

		s.readFlags(c)
		if err := s.chooseFolder(c, token.ID); err != nil {
			return err
		}
		if err := s.placeReplica(); err != nil {
			return cli.Usagef("%w; nothing was written", err)
		}
		if s.written {
			return s.finishEarlierRun(c)
		}

		client := invite.NewClient(token)
		client.Claim = s.journal.Claim
		s.invitation, err = fetchInvitation(c.Context(), client)
		if err != nil {
			return err
		}

		if err := s.ask(c, cli.IsTerminal(c.InOrStdin())); err != nil {
			return err
		}
		s.adoptMemcached(c.OutOrStdout(), usualMemcached)
		if err := s.appendReplica(); err != nil {
			return cli.Usagef("%w; nothing was written", err)
		}

		if err := s.checkApplication(c, client, *skipPorts); err != nil {
			fmt.Fprintln(c.OutOrStdout(), "Nothing was written.")
			return err
		}
		return s.write(c, func(w *writer) error { return s.redeem(c, client, w) })
	}
	return c
}

// readToken takes the token from the arguments, standard input or a file. No error repeats it.
func readToken(c *cobra.Command, args []string, file string) (invite.Token, error) {
	text := strings.Join(args, " ") // mail may have put spaces into it
	var err error

	switch {
	case invite.LooksLikeToken(file) && !strings.ContainsAny(file, "./"):
		err = errors.New("--token-file takes the name of a file; give the token without this flag")
	case file != "" && text != "":
		err = errors.New("give either a token or --token-file")
	case file != "":
		var data []byte
		data, err = textfile.Read(file)
		text = string(data)
	case strings.TrimSpace(text) == "":
		err = errors.New("a token is required; edge invite prints one on a node of the network")
	case text == "-":
		text, err = readPasted(c.InOrStdin(), c.ErrOrStderr())
	}
	if err != nil {
		return invite.Token{}, cli.Usagef("%w", err)
	}

	token, err := invite.ParseToken(text)
	if err != nil {
		return invite.Token{}, cli.Usagef("%w", err)
	}
	return token, nil
}

// readPasted prompts for the token on a terminal, or else reads all input.
func readPasted(in io.Reader, prompts io.Writer) (string, error) {
	limited := io.LimitReader(in, maxTokenText)
	if !cli.IsTerminal(in) {
		data, err := io.ReadAll(textfile.NewReader(limited))
		return string(data), err
	}
	return promptForToken(limited, prompts)
}

// promptForToken reads lines until the token is complete, because the shell would run the rest of a wrapped one.
func promptForToken(in io.Reader, prompts io.Writer) (text string, err error) {
	fmt.Fprint(prompts, "Token: ")
	lines := bufio.NewScanner(in)
	for lines.Scan() && strings.TrimSpace(lines.Text()) != "" {
		text += lines.Text() + "\n"
		if _, err := invite.ParseToken(text); !errors.Is(err, invite.ErrMistyped) {
			break
		}
		fmt.Fprint(prompts, "Rest of the token, or Enter: ")
	}
	return text, lines.Err()
}

// redeem uses up the token, and writes the keys. The other files have passed edge check.
func (s *setup) redeem(c *cobra.Command, client *invite.Client, w *writer) error {
	welcome, err := client.Redeem(c.Context(), s.application())
	if errors.Is(err, invite.ErrLost) {
		w.keepJournal = true
		return fmt.Errorf("%w\nRun the command again within an hour", err)
	} else if err != nil {
		return err
	}

	w.keepJournal = true
	s.invitation.warnings = welcome.Warnings

	err = errors.Join(s.takeGossipKeys(w, welcome.GossipKeys), s.takeOriginKey(w, welcome.OriginKey))
	if err != nil {
		return fmt.Errorf("%w\nCorrect that, and run the command again within an hour", err)
	}
	return nil
}

// takeGossipKeys writes the network's gossip keys in the place of the stand-in.
func (s *setup) takeGossipKeys(w *writer, keys [][]byte) error {
	if s.invitation.standInKey == nil {
		return nil
	}

	var text []byte
	for _, key := range keys {
		text = append(text, keyLine(key)...)
	}
	return w.add(newFile{keyFile, text, serviceMode, s.invitation.standInKey})
}
