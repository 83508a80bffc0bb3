package ctl

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"net/http"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"mirrornet/pkg/edge/admin/adminapi"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/util/bytesize"
	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/words"
)

// filesTimeout allows for a large store on a spinning disk. The node reads the start of each record.
const filesTimeout = 6 * time.Hour

func filesCommand() *cobra.Command {
	c := &cobra.Command{
		Use:   "files [PREFIX]",
		Short: "List the files of mirrored sites that a node has stored",
		Long: `List the files that a node could serve while their site is down. Each node has
its own store. Sizes are in bytes. Only a whole file survives an outage; of a
partial one, the node has just the ranges that clients have read. A file that
was purged without --soft is not listed.

PREFIX is the start of a path, or of a URL of the mirror or of the site. Without
it, all files are listed. A dataset's hostname or /datasets/NAME/ selects one site.

The last line says how full the whole store is. A file that was too
large to keep gets a warning on standard error. The command needs the admin
token.`,
		Example: `  edge files
  edge files /pub/release-115/gtf/
  edge files https://ftp.ensembl.org/pub/release-115/
  edge files --dataset ftp --output json`,
		Args: cli.Args(cobra.MaximumNArgs(1)),
	}
	cl := newClient(c)
	dataset := c.Flags().String("dataset", "", "`name` of the dataset to list")

	c.RunE = func(c *cobra.Command, args []string) error {
		if cl.given("dataset") && *dataset == "" {
			return cli.Usagef("--dataset is empty; write the name of a dataset, or default")
		}

		request := adminapi.FilesRequest{Dataset: region.DatasetName(*dataset)}
		if len(args) > 0 {
			request.Prefix = args[0]
		}

		files, err := cl.listFiles(c, request)
		if err != nil {
			return err
		}

		for _, f := range files.TooLarge {
			fmt.Fprintf(c.ErrOrStderr(), "warning: %s (%s) was too large to keep; it needs a cache.files_size of %s\n",
				pathCell(f.Path), bytesize.Binary(f.Size), bytesize.Setting(f.Needs))
		}

		out := bufio.NewWriter(c.OutOrStdout()) // a table is written cell by cell
		if err := cl.print(out, files, func(t *tabwriter.Writer) { filesTable(t, files) }); err != nil {
			return err
		}
		return out.Flush()
	}
	return c
}

// listFiles asks the node. Unlike other responses, the list may be of any length.
func (cl *client) listFiles(c *cobra.Command, request adminapi.FilesRequest) (files adminapi.Files, err error) {
	// A node that hangs must not get the long timeout.
	if err := cl.status(c, &struct{}{}); err != nil {
		return files, err
	}

	where, err := cl.address()
	if err != nil {
		return files, err
	}
	body, _ := json.Marshal(request) // it has only strings

	ctx, cancel := context.WithTimeout(c.Context(), filesTimeout)
	defer cancel()

	err = cl.request(ctx, math.MaxInt64, http.MethodPost, where, "/files/list", body, &files)
	if err != nil {
		return files, explainNoFiles(err)
	}
	if files.Node == "" {
		return files, errors.New("the response is not a list of files; name a node's admin listener with --admin")
	}
	return files, nil
}

// explainNoFiles rewords a node's refusal in the terms of the command line.
func explainNoFiles(err error) error {
	response, _ := errors.AsType[responseError](err)
	if response.status != http.StatusUnprocessableEntity {
		return err
	}

	if problem, ok := strings.CutPrefix(response.message, "dataset: "); ok {
		return cli.Usagef("--dataset: %s", problem)
	}
	if problem, ok := strings.CutPrefix(response.message, "prefix: "); ok {
		return cli.Usagef("%s", problem)
	}
	return errors.New(response.message)
}

func filesTable(w io.Writer, files adminapi.Files) {
	if len(files.Files) > 0 {
		fmt.Fprintln(w, "STATE\tSIZE\tSTORED\tPATH")
	}

	var whole int
	var stored int64
	for _, f := range files.Files {
		state := "partial"
		if f.Whole {
			state = "whole"
			whole++
		}

		stored += f.Stored
		fmt.Fprintf(w, "%s\t%d\t%d\t%s\n", state, f.Size, f.Stored, pathCell(f.Path))
	}

	fmt.Fprintf(w, "%s lists %s: %d whole and %d partial, with %s stored.\n", files.Node,
		words.Count(len(files.Files), "file"), whole, len(files.Files)-whole, bytesize.Binary(stored))

	store := files.Store
	fmt.Fprintf(w, "Its store uses %s of %s", bytesize.Binary(store.Used), bytesize.Binary(store.Size))
	if store.Room < store.Size {
		fmt.Fprintf(w, ", but the disk has room for only %s", bytesize.Binary(store.Room))
	}
	fmt.Fprintln(w, ".")
}

// pathCell keeps a path from steering the terminal. A node escapes its paths, so they usually stay as they are.
func pathCell(path string) string {
	quoted := strconv.QuoteToASCII(path)
	if quoted[1:len(quoted)-1] == path {
		return path
	}
	return quoted
}
