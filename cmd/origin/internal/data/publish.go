package data

import (
	"encoding/json"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"mirrornet/cmd/origin/internal/display"
	"mirrornet/cmd/origin/internal/replica"
	"mirrornet/pkg/cli"
	"mirrornet/pkg/words"
)

// maxSerial keeps serials exact in all JSON readers.
const maxSerial int64 = 1 << 52

func PublishCommand() *cobra.Command {
	var flags folderFlags
	var config replica.PublishConfig

	c := &cobra.Command{
		Use:   "publish --db DIR --key-file FILE",
		Short: "Sign and compress a data folder, so that replicas can pull it",
		Args:  cli.NoArgs,
		Long: `Sign the manifest of a data folder, and add compressed copies of its files. Then
any web server, object store or disk can carry the folder to "origin pull".

Run it again after each load. It compresses only new files. Until it has ended,
replicas get the previous publication.

The key file is a minisign secret key, and is made if it does not exist. The last
line of the output is the public key that replicas need.`,
		Example: `  origin publish --db data/ --key-file publish.key`,
	}
	flags.add(c)
	c.Flags().StringVar(&config.KeyFile, "key-file", "", "the secret key, outside the data folder (required)")
	c.Flags().Int64Var(&config.Serial, "serial", 0,
		"raise the folder's serial to this `number`, above the replicas', after a restore or in a new folder")

	c.RunE = func(c *cobra.Command, _ []string) error {
		if config.KeyFile == "" {
			return cli.Usagef("publish requires --key-file FILE; it makes the key if the file does not exist")
		}
		if config.Serial < 0 || config.Serial > maxSerial {
			return cli.Usagef("--serial %d: write a number from 1 to %d", config.Serial, maxSerial)
		}
		if err := flags.checkExists(); err != nil {
			return err
		}

		p := display.NewProgress(c.ErrOrStderr())
		config.Dir, config.Progress, config.Note = flags.dir, showTransfer(p), p.PrintLine

		report, err := replica.Publish(c.Context(), config)
		p.End()
		if err != nil {
			return err
		}
		return printPublished(c.OutOrStdout(), flags.output, report)
	}
	return c
}

func printPublished(w io.Writer, output string, report replica.PublishReport) error {
	if output == "json" {
		return json.NewEncoder(w).Encode(report)
	}

	_, err := fmt.Fprintf(w, "published serial %d: %s, %s, compressed to %s\nThe public key is:\n%s\n",
		report.Serial, words.Count(report.Files, "file"), display.Bytes(report.Bytes),
		display.Bytes(report.CompressedBytes), report.PublicKey)
	return err
}
