package ctl

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/route/geoip"
	"mirrornet/pkg/util/cli"
)

// A routeQuery describes the request that edge route explains, apart from its client.
type routeQuery struct {
	host, dataset string
	navigate      bool
}

// path returns the target on the admin listener for some clients.
func (q routeQuery) path(clients ...netip.Addr) string {
	values := url.Values{}
	for _, client := range clients {
		values.Add("addr", client.String())
	}

	if q.host != "" {
		values.Set("host", q.host)
	}
	if q.dataset != "" {
		values.Set("dataset", q.dataset)
	}
	if q.navigate {
		values.Set("navigate", "1")
	}
	return "/route?" + values.Encode()
}

func routeCommand() *cobra.Command {
	c := &cobra.Command{Use: "route ADDRESS | --file FILE", Short: "Explain which region serves a client, and why",
		Long: `Explain which region serves a client, and why.

The command queries the running node. If no node is running, it uses the region
files and assumes that every region is healthy.

` +
			"With --file, it reads many addresses and prints one line for each.",
		Example: `  edge route 203.0.113.9
  edge route 203.0.113.9 --navigate
  edge route --file addresses.txt`,
		Args: cli.Args(cobra.MaximumNArgs(1))}
	cl := newFileClient(c, "region", "regions", "geo-database", "geo-asn-database")

	var q routeQuery
	c.Flags().StringVar(&q.host, "host", "", "`hostname` that the client uses (default: the first canonical hostname)")
	c.Flags().StringVar(&q.dataset, "dataset", "", "`dataset` that the client asks for (default: that of the hostname)")
	c.Flags().BoolVar(&q.navigate, "navigate", false, "route a browser's page load instead of an API call")
	file := c.Flags().String("file", "", "`file` with one address per line; - reads standard input")

	c.RunE = func(c *cobra.Command, args []string) error {
		if err := cl.check(); err != nil {
			return err
		}

		switch {
		case (*file == "") == (len(args) == 0):
			return cli.Usagef("give one address, or --file with many")
		case *file != "":
			return cl.routeFile(c, *file, q)
		}

		client, err := netip.ParseAddr(args[0])
		if err != nil {
			return cli.Usagef("%q is not an IP address; write one like 203.0.113.9", args[0])
		}

		x, err := cl.explain(c, client, q)
		if err != nil {
			return err
		}
		return cl.print(c.OutOrStdout(), x, func(t *tabwriter.Writer) { explanationTable(t, x) })
	}
	return c
}

const notRunning = "edge: no running node found; deciding from the files and assuming that every region is healthy"

// explain asks the running node if there is one, and otherwise uses the files.
func (cl *client) explain(c *cobra.Command, client netip.Addr, q routeQuery) (x status.Explanation, err error) {
	where, err := cl.address()
	if err == nil {
		err = cl.get(c, where, q.path(client), &x)
	}
	if !errors.Is(err, errNotRunning) || cl.admin != "" {
		return x, err
	}

	explainer, places, err := cl.explainerFromFiles(c.ErrOrStderr(), q)
	if err != nil {
		return x, err
	}

	client = client.Unmap()
	return explainer.Explain(client, places.Locate(client), q.host, q.navigate), nil
}

// explainerFromFiles replaces a node that does not run, and says so.
func (cl *client) explainerFromFiles(notes io.Writer, q routeQuery) (edge.Explainer, *geoip.Locator, error) {
	fmt.Fprintln(notes, notRunning)

	m, c, places, err := cl.loadFiles(notes)
	if err != nil {
		return edge.Explainer{}, nil, err
	}

	x, err := edge.ExplainUnprobed(m, c.Region).Select(region.DatasetName(q.dataset), q.host)
	return x, places, err
}

// loadFiles loads everything that a node routes by, except health.
func (cl *client) loadFiles(notes io.Writer) (*region.Map, settings.Config, *geoip.Locator, error) {
	c, err := cl.config()
	if err != nil {
		return nil, c, nil, err
	}
	m, err := c.LoadRegions()
	if err != nil {
		return nil, c, nil, cli.Problems{err.Error()}
	}
	if _, ok := m.Region(c.Region); !ok {
		return nil, c, nil, settings.MissingRegion(c, m)
	}
	places, err := cl.openGeoIP(c)
	if err != nil {
		return nil, c, nil, cli.Problems{"geo: " + err.Error()}
	}

	noteAwaitedDatabase(notes, c, places)
	return m, c, places, nil
}

func explanationTable(t *tabwriter.Writer, x status.Explanation) {
	place := x.Place.City
	if x.Place.Country != "" {
		place = strings.TrimPrefix(place+", "+x.Place.Country, ", ")
	}
	place = cmp.Or(place, "unknown")

	fmt.Fprintf(t, "client\t%s\nplace\t%s\nhost\t%s (%s)\n", x.Client, place, x.Host, x.HostKind)
	if x.Dataset != "" {
		fmt.Fprintf(t, "dataset\t%s\n", x.Dataset)
	}
	fmt.Fprintf(t, "action\t%s\nregion\t%s\nnearest\t%s\nreason\t%s\n\n", x.Action, x.Region, x.Nearest, fullReason(x))

	fmt.Fprintln(t, "CANDIDATE\tSERVING\tKM\tRULE\tREASON")
	for _, c := range x.Candidates {
		km, name := "-", string(c.Region)
		if c.DistanceKm != nil {
			km = fmt.Sprintf("%.0f", *c.DistanceKm)
		}
		if c.Chosen {
			name = "* " + name
		}
		rule := cmp.Or(c.Rule, "-")
		fmt.Fprintf(t, "%s\t%t\t%s\t%s\t%s\n", name, c.Serving, km, rule, c.Reason)
	}
}

// fullReason adds the regions that would be nearer than x.Nearest, which is only the nearest of the available ones.
func fullReason(x status.Explanation) string {
	i := slices.IndexFunc(x.Candidates, func(c status.Candidate) bool { return c.Region == x.Nearest })
	if i < 0 || x.Candidates[i].DistanceKm == nil {
		return x.Reason
	}

	var nearer []string
	for _, c := range x.Candidates {
		unavailable := c.Excluded || !c.Serving
		if unavailable && c.DistanceKm != nil && *c.DistanceKm < *x.Candidates[i].DistanceKm {
			nearer = append(nearer, string(c.Region))
		}
	}

	if len(nearer) == 0 {
		return x.Reason
	}
	return fmt.Sprintf("%s (not counting %s, which cannot take this client)", x.Reason, strings.Join(nearer, ", "))
}
