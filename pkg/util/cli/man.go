package cli

import (
	"os"
	"regexp"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/cobra/doc"
	"github.com/spf13/pflag"
)

// MarkForDevelopers hides a flag from the help and the shell's completions.
// The man page keeps it, because that is the full reference.
func MarkForDevelopers(f *pflag.Flag) {
	f.Hidden = true
	annotate(f, developersKey, "true")
}

// manCommand returns the hidden command that make install and make package use.
func manCommand() *cobra.Command {
	return &cobra.Command{
		Use: "man FOLDER", Short: "Write a man page for each command", Hidden: true, Args: Args(cobra.ExactArgs(1)),
		RunE: func(c *cobra.Command, args []string) error {
			if err := os.MkdirAll(args[0], 0o755); err != nil {
				return err
			}
			root := c.Root()
			helpToMarkdown(root, map[*pflag.Flag]bool{})
			header := &doc.GenManHeader{Source: "mirrornet " + root.Version, Manual: "mirrornet manual"}
			return doc.GenManTree(root, header, args[0])
		},
	}
}

// helpToMarkdown rewrites the plain help texts of c and its subcommands, because the generator reads them as Markdown.
// Commands can share a flag, so converted records the flags that are done.
func helpToMarkdown(c *cobra.Command, converted map[*pflag.Flag]bool) {
	c.DisableAutoGenTag = true
	c.Short = escapeMarkdown(c.Short)
	paragraphs := strings.Split(c.Long, "\n\n")
	for i, text := range paragraphs {
		if indentedLine.MatchString(text) { // a table, a list or a command
			paragraphs[i] = "\n```\n" + text + "\n```"
		} else {
			paragraphs[i] = escapeMarkdown(text)
		}
	}
	c.Long = strings.Join(paragraphs, "\n\n")
	c.LocalFlags().VisitAll(func(f *pflag.Flag) {
		if f.Annotations[developersKey] != nil {
			f.Hidden = false
		}
		if !converted[f] {
			_, usage := pflag.UnquoteUsage(f)
			f.Usage = escapeMarkdown(usage)
			converted[f] = true
		}
	})
	for _, sub := range c.Commands() {
		helpToMarkdown(sub, converted)
	}
}

var (
	indentedLine   = regexp.MustCompile(`(?m)^[ \t]`)
	markdownSyntax = regexp.MustCompile("[\\\\`*_<>[\\]|&~:]")
)

func escapeMarkdown(text string) string { return markdownSyntax.ReplaceAllString(text, `\$0`) }
