package ctl

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/textfile"
)

const (
	requestTimeout = 3 * time.Second
	maxResponse    = 8 << 20
)

// errNotRunning means that no admin listener could be reached.
var errNotRunning = errors.New("no running node found")

// adminClient takes the token to the named listener and nowhere else. It follows no redirect. It keeps no
// connection, because after a handover that would lead to the old process.
var adminClient = &http.Client{
	Transport:     &http.Transport{Proxy: proxyForHTTPS, DisableKeepAlives: true},
	CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
}

// proxyForHTTPS uses a proxy only for HTTPS, where the proxy cannot read the request.
func proxyForHTTPS(r *http.Request) (*url.URL, error) {
	if r.URL.Scheme != "https" {
		return nil, nil
	}
	return http.ProxyFromEnvironment(r)
}

// send makes a request to an admin listener, and decodes a JSON response of up to limit bytes into v.
func send(ctx context.Context, limit int64, method, admin, path, token string, body []byte, v any) error {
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

	ip, _ := netip.ParseAddr(req.URL.Hostname()) // a name gives the zero value
	if ip.IsUnspecified() {
		req.Host = "localhost" // 0.0.0.0 leads to this machine, and every listener accepts this name
	}

	resp, err := adminClient.Do(req)
	if err != nil {
		return fmt.Errorf("%w at %s: %v\nStart the node, or select another one with --admin", errNotRunning, admin, err)
	}
	defer resp.Body.Close()
	data, err := io.ReadAll(io.LimitReader(resp.Body, limit))
	if err != nil {
		return err
	}

	switch {
	case (resp.StatusCode == http.StatusForbidden || resp.StatusCode == http.StatusUnauthorized) &&
		strings.Contains(string(data), "Authorization: Bearer"):
		return readTokenRefusal(admin, token != "", data)
	case resp.StatusCode != http.StatusOK:
		var failure struct{ Error, Field, Problem string }
		if err := json.Unmarshal(data, &failure); err == nil && failure.Error != "" {
			return responseError{admin, resp.StatusCode, failure.Error, failure.Field, failure.Problem}
		}
		return responseError{from: admin + path, status: resp.StatusCode, message: strings.TrimSpace(string(data))}
	}
	if err := json.Unmarshal(data, v); err != nil {
		return fmt.Errorf("%s%s did not return the expected JSON: %v; name a node's admin listener with --admin",
			admin, path, err)
	}
	return nil
}

// responseError is a response of an admin listener with another status than 200.
type responseError struct {
	from    string
	status  int
	message string

	field, problem string // the parts of message, if the node has refused one field of the request
}

func (e responseError) Error() string {
	return fmt.Sprintf("%s returned %d %s: %s", e.from, e.status, http.StatusText(e.status), e.message)
}

// A client talks to the admin listener that a command's flags select.
type client struct {
	admin, output string
	read          func() (settings.Config, error)
	command       *cobra.Command
	reads         []string        // the flags of the settings that the command reads
	source        settings.Source // how the settings file was chosen
	searched      bool            // source is set
	notified      bool            // the notice about defaultAdmin was printed
}

// defaultAdmin is the admin address used when there is no configuration. The examples of edge.yaml use it too.
const defaultAdmin = settings.DefaultAdmin

func (cl *client) given(flag string) bool { return cl.command.Flags().Changed(flag) }

// accessSettings are the flags that find a node, its token and the operator's keys. They change nothing on the node,
// and a script may give the same ones to all its commands.
var accessSettings = []string{
	"admin-listen", "admin-token-file", "state", "operator-key-file", "operator-public-key-file",
}

// newClient adds the flags for reaching a node to c. Of the settings, the command takes accessSettings and those in
// shown. Its help lists only the token file and the flags in shown.
func newClient(c *cobra.Command, shown ...string) *client {
	cl := &client{read: settings.AddFlags(c), command: c, reads: slices.Concat(accessSettings, shown)}
	c.PreRunE = func(*cobra.Command, []string) error { return cl.refuseUnreadSettings() }

	c.Flags().SortFlags = false // only the help needs the order
	c.Flags().VisitAll(func(f *pflag.Flag) {
		f.Hidden = f.Name != "config" && f.Name != "admin-token-file" && !slices.Contains(shown, f.Name)
	})
	c.Flags().SortFlags = true

	c.Flags().Lookup("config").Usage = settings.SearchHelp
	c.Flags().StringVar(&cl.admin, "admin",
		"", "admin `address` of the node (default: admin.listen from the configuration, else "+defaultAdmin+")")
	c.Flags().StringVarP(&cl.output, "output", "o", "table", "output `format`: table or json")
	return cl
}

// newFileClient is newClient for a command that can work from a node's settings alone. It takes them all.
func newFileClient(c *cobra.Command, shown ...string) *client {
	cl := newClient(c, shown...)
	c.PreRunE = nil
	return cl
}

// refuseUnreadSettings returns an error if the command has the flag of a setting that it would ignore. The exit code 0
// would let the operator believe that the node has that setting. Variables pass, because a node shares its own with the
// commands in its container.
func (cl *client) refuseUnreadSettings() error {
	var flags, paths []string
	cl.command.Flags().Visit(func(f *pflag.Flag) {
		path, isSetting := settings.PathOfFlag(f.Name)
		if isSetting && !slices.Contains(cl.reads, f.Name) {
			flags, paths = append(flags, "--"+f.Name), append(paths, path)
		}
	})

	if len(flags) == 0 {
		return nil
	}
	return cli.Usagef("%s does not read %s, so nothing was done; to change the node's %s, edit its edge.yaml",
		cl.command.CommandPath(), strings.Join(flags, ", "), strings.Join(paths, ", "))
}

// configFlag adds only --config to c. The returned function finds and reads the settings as a client does.
func configFlag(c *cobra.Command) func() (settings.Config, error) {
	file := c.Flags().StringP("config", "c", os.Getenv("EDGE_CONFIG"), settings.SearchHelp)
	return func() (settings.Config, error) {
		settings.FindFile(c)
		return settings.Read(*file, os.LookupEnv, nil)
	}
}

func (cl *client) check() error { return cli.CheckOutput(cl.output) }

// config reads the settings. If no file is named, it uses the one that [settings.FindFile] finds.
func (cl *client) config() (settings.Config, error) {
	if !cl.searched {
		cl.source, cl.searched = settings.FindFile(cl.command), true
	}
	return cl.read()
}

// address returns the address of the admin listener.
func (cl *client) address() (string, error) {
	if cl.admin != "" {
		return cl.admin, nil
	}

	c, err := cl.config()
	chosen := cl.given("admin-listen")
	if cl.source != settings.Named && cl.given("regions") && !chosen { // the user means these files, not a node
		return "", errors.Join(errNotRunning, cli.Problems{"--regions selects no node; give --admin"})
	}
	if c.Admin != "" {
		return c.Admin, nil
	}

	unconfigured := c.File == "" && c.Regions == ""
	found := cl.source != settings.Named // its node may have got the default address by a flag
	mayNameAnother := cl.source == settings.Local && err != nil && hasAdminSection(c.File)
	if !chosen && !mayNameAnother && (unconfigured || found) {
		if !cl.notified {
			cl.notified = true
			fmt.Fprintf(cl.command.ErrOrStderr(), "edge: using the node at %s; select another one with --admin\n",
				defaultAdmin)
		}
		return defaultAdmin, nil
	}

	if err != nil {
		return "", err
	}
	return "", errors.Join(errNotRunning,
		cli.Problems{"admin.listen is empty, so the node cannot be contacted; set it, or give --admin"})
}

var adminSection = regexp.MustCompile(`(?m)^admin:`)

// hasAdminSection reports whether a settings file has the section admin, also if it cannot be parsed.
func hasAdminSection(file string) bool {
	text, _ := textfile.Read(file) // an unreadable file counts as absent
	return adminSection.Match(text)
}

// get requests path from the admin listener at where.
func (cl *client) get(c *cobra.Command, where, path string, v any) error {
	return cl.request(c.Context(), maxResponse, http.MethodGet, where, path, nil, v)
}

func (cl *client) print(w io.Writer, v any, table func(*tabwriter.Writer)) error {
	if cl.output == "json" {
		e := json.NewEncoder(w)
		e.SetIndent("", "  ")
		return e.Encode(v)
	}
	t := tabwriter.NewWriter(w, 0, 8, 2, ' ', 0)
	table(t)
	return t.Flush()
}

// status fetches the node's status into v.
func (cl *client) status(c *cobra.Command, v any) error { return cl.fetch(c, "/status.json", v) }

// fetch validates the flags and requests path from the admin listener.
func (cl *client) fetch(c *cobra.Command, path string, v any) error {
	if err := cl.check(); err != nil {
		return err
	}
	where, err := cl.address()
	if err != nil {
		return err
	}
	return cl.get(c, where, path, v)
}
