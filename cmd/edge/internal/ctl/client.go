package ctl

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"mirrornet/cmd/edge/internal/settings"
	"mirrornet/pkg/cli"
)

const requestTimeout = 3 * time.Second

// errNotRunning means that no admin listener could be reached.
var errNotRunning = errors.New("no running node found")

// send makes a request to an admin listener and decodes the JSON response into v.
func send(ctx context.Context, method, admin, path, token string, body []byte, v any) error {
	if admin == "" {
		return errNotRunning
	}
	if !strings.Contains(admin, "://") {
		admin = "http://" + admin
	}
	admin = strings.TrimSuffix(admin, "/")
	if _, limited := ctx.Deadline(); !limited {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, requestTimeout)
		defer cancel()
	}
	req, err := http.NewRequestWithContext(ctx, method, admin+path, bytes.NewReader(body))
	if err != nil {
		return cli.Usagef("%w", err)
	}
	if token != "" {
		req.Header.Set("Authorization", "Bearer "+token)
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return fmt.Errorf("%w at %s: %v\nStart the node, or select another one with --admin", errNotRunning, admin, err)
	}
	defer resp.Body.Close()
	data, err := io.ReadAll(io.LimitReader(resp.Body, 8<<20))
	if err != nil {
		return err
	}
	var failure struct{ Error string }
	switch {
	case (resp.StatusCode == http.StatusForbidden || resp.StatusCode == http.StatusUnauthorized) &&
		strings.Contains(string(data), "Authorization: Bearer"):
		if token == "" {
			return fmt.Errorf("%s requires a token; give --admin-token-file FILE, "+
				"with the file that admin.token_file names in that node's edge.yaml", admin)
		}
		return fmt.Errorf("%s rejected the token; give --admin-token-file FILE, "+
			"with the file that admin.token_file names in that node's edge.yaml", admin)
	case resp.StatusCode != http.StatusOK && json.Unmarshal(data, &failure) == nil && failure.Error != "":
		return fmt.Errorf("%s returned %s: %s", admin, resp.Status, failure.Error)
	case resp.StatusCode != http.StatusOK:
		return fmt.Errorf("%s%s returned %s: %s", admin, path, resp.Status, strings.TrimSpace(string(data)))
	}
	if err := json.Unmarshal(data, v); err != nil {
		return fmt.Errorf("%s%s did not return the expected JSON: %v; name a node's admin listener with --admin",
			admin, path, err)
	}
	return nil
}

// A client talks to the admin listener that a command's flags select.
type client struct {
	admin, output string
	config        func() (settings.Config, error)
	command       *cobra.Command
	notified      bool // the notice about defaultAdmin was printed
}

// defaultAdmin is the admin address used when there is no configuration. The examples of edge.yaml use it too.
const defaultAdmin = settings.DefaultAdmin

func (a *client) given(flag string) bool { return a.command.Flags().Changed(flag) }

// newClient adds the flags for reaching a node to c. The command accepts every setting as a flag, but its help
// lists only the token file and the flags in shown.
func newClient(c *cobra.Command, shown ...string) *client {
	a := &client{config: settings.AddFlags(c), command: c}
	c.Flags().VisitAll(func(f *pflag.Flag) {
		f.Hidden = f.Name != "config" && f.Name != "admin-token-file" && !slices.Contains(shown, f.Name)
	})
	c.Flags().StringVar(&a.admin, "admin",
		"", "admin address of the node (default: admin.listen from the configuration, else "+defaultAdmin+")")
	c.Flags().StringVarP(&a.output, "output", "o", "table", "output format: table or json")
	return a
}

func (a *client) check() error { return cli.CheckOutput(a.output) }

// address returns the address of the admin listener.
func (a *client) address() (string, error) {
	if a.admin != "" {
		return a.admin, nil
	}
	c, err := a.config()
	if c.Admin == "" && c.File == "" && c.Regions == "" && !a.given("admin-listen") { // no configuration at all
		if !a.notified {
			a.notified = true
			fmt.Fprintf(a.command.ErrOrStderr(), "edge: using the node at %s; select another one with --admin\n", defaultAdmin)
		}
		return defaultAdmin, nil
	}
	if err != nil && c.Admin == "" {
		return "", err
	}
	if c.Admin == "" {
		return "", errors.Join(errNotRunning,
			cli.Problems{"admin.listen is empty, so the node cannot be contacted; set it, or give --admin"})
	}
	return c.Admin, nil
}

// get requests path from the admin listener at where. It ignores an unreadable token file unless a flag named it,
// because most nodes allow reads without a token.
func (a *client) get(c *cobra.Command, where, path string, v any) error {
	token, err := a.token()
	if err != nil && a.given("admin-token-file") {
		return err
	}
	return send(c.Context(), http.MethodGet, where, path, token, nil, v)
}

// token returns the configured admin token. It ignores errors in other settings.
func (a *client) token() (string, error) {
	cfg, err := a.config()
	var problems cli.Problems
	if errors.As(err, &problems) {
		problems = slices.DeleteFunc(problems, func(s string) bool { return !strings.Contains(s, "admin.token_file: ") })
		if len(problems) > 0 {
			return "", problems
		}
	}
	return cfg.Token, nil
}

func (a *client) print(w io.Writer, v any, table func(*tabwriter.Writer)) error {
	if a.output == "json" {
		e := json.NewEncoder(w)
		e.SetIndent("", "  ")
		return e.Encode(v)
	}
	t := tabwriter.NewWriter(w, 0, 8, 2, ' ', 0)
	table(t)
	return t.Flush()
}

// status fetches the node's status into v.
func (a *client) status(c *cobra.Command, v any) error { return a.fetch(c, "/status.json", v) }

// fetch validates the flags and requests path from the admin listener.
func (a *client) fetch(c *cobra.Command, path string, v any) error {
	if err := a.check(); err != nil {
		return err
	}
	where, err := a.address()
	if err != nil {
		return err
	}
	return a.get(c, where, path, v)
}
