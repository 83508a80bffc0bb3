package ctl

import (
	"cmp"
	"errors"
	"fmt"
	"net/netip"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"mirrornet/pkg/edge/admin/adminapi"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/route/replay"
	"mirrornet/pkg/route/rtt"
	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/words"
)

func replayCommand() *cobra.Command {
	c := &cobra.Command{
		Use:   "replay --log FILE --to FOLDER",
		Short: "Preview a change to the region files against an access log",
		Long: `Preview a change to the region files against an access log. The report shows
which clients would move, how their distances and round-trip times would change,
and the load on each region. Nothing is applied.

The folder given by --to is compared with the running node's regions, using its
measured round-trip times and the nodes' addresses. If no node is running, it is
compared with the region files named in edge.yaml.

Logs may come from an edge, or from nginx or Apache in the common or combined
format. They may be compressed with gzip. Line prefixes added by docker compose
or a log collector are ignored.`,
		Example: "  edge regions replay --log access.log.gz --to network",
		Args:    cli.NoArgs,
	}
	cl := newFileClient(c, "regions", "geo-database", "geo-asn-database", "trusted-proxies")
	logs := c.Flags().StringArray("log", nil, "access log `file`, or - for standard input; may be repeated (required)")
	to := c.Flags().String("to", "", "`folder` with the changed region files (required)")
	c.RunE = func(c *cobra.Command, _ []string) error {
		if err := cl.check(); err != nil {
			return err
		}
		if len(*logs) == 0 || *to == "" {
			return cli.Usagef("give --log FILE and --to FOLDER")
		}
		after, err := region.Load(*to)
		if err != nil {
			return cli.Problems{err.Error()}
		}
		var live adminapi.Map
		before, trips, err := cl.currentMap(c, &live)
		if err != nil {
			return err
		}
		cfg, _ := cl.config() // only the GeoIP and proxy settings matter here
		geo, err := cl.openGeoIP(cfg)
		if err != nil {
			return cli.Problems{"geo: " + err.Error()}
		}
		if cfg.GeoDatabase == "" {
			fmt.Fprintln(c.ErrOrStderr(),
				"edge: no geo.database is given, so clients cannot be located and only network rules apply")
		}
		noteAwaitedDatabase(c.ErrOrStderr(), cfg, geo)
		rc := replay.Config{Before: before, After: after, Locate: geo.Locate}
		rc.Addresses = func(name region.Name) []netip.Addr { return live.Addresses[name] }
		if trips.Len() > 0 {
			rc.Clients = trips
		}
		v := replayResult{Before: before.Revision(), After: after.Revision()}
		in := &logFiles{names: *logs, stdin: c.InOrStdin(), proxies: cfg.TrustedProxies}
		stop := in.progress(c.ErrOrStderr())
		v.Report = replay.Replay(rc, in.entries(&v))
		stop()
		if in.err != nil {
			return in.err
		}
		if v.Lines.Read+v.Lines.Forwarded == 0 {
			return v.Lines.noRequests(*logs)
		}
		return cl.print(c.OutOrStdout(), v, func(t *tabwriter.Writer) { replayTable(t, v) })
	}
	return c
}

// currentMap returns the running node's map, or the map of the region files if no node is running.
// It stores the node's answer in live.
func (cl *client) currentMap(c *cobra.Command, live *adminapi.Map) (*region.Map, *rtt.Map, error) {
	where, err := cl.address()
	if err == nil {
		err = cl.get(c, where, "/map", live)
	}
	if err == nil {
		return live.Parse()
	}
	var problems cli.Problems // other settings may be invalid if the regions folder is given
	if (!errors.Is(err, errNotRunning) && !errors.As(err, &problems)) || cl.admin != "" {
		return nil, nil, err
	}
	cfg, err := cl.config()
	if cfg.Regions == "" && cfg.File == "" && len(cfg.Origins) == 0 {
		return nil, nil, cli.Problems{"regions: no running node found; name the current region files with --regions or --config"}
	}
	if cfg.Regions == "" {
		return region.Standalone(cfg.Region), nil, err
	}
	fmt.Fprintf(c.ErrOrStderr(), "edge: no running node found; comparing with %s, without round trips\n", cfg.Regions)
	m, err := region.Load(cfg.Regions)
	if err != nil {
		return nil, nil, cli.Problems{err.Error()}
	}
	return m, nil, nil
}

// replayResult is the output of edge regions replay.
type replayResult struct {
	Before string `json:"revision_before"`
	After  string `json:"revision_after"`
	replay.Report
	Lines lineCounts `json:"lines"`
}

func replayTable(t *tabwriter.Writer, result replayResult) {
	period := ""
	if !result.From.IsZero() {
		period = ", " + result.From.UTC().Format(time.RFC3339) + " to " + result.To.UTC().Format(time.RFC3339)
	}
	fmt.Fprintf(t, "%s of %s%s; revision %s against %s\n", words.Count(result.Requests, "request"),
		words.Count(result.Clients, "client"), period, result.Before, result.After)
	if result.Unlocated > 0 {
		fmt.Fprintf(t, "%s from unknown locations\n", words.Count(result.Unlocated, "request"))
	}

	if l := result.Lines; l.Forwarded+l.Other+l.Broken > 0 {
		fmt.Fprintf(t, "left out: %s that another edge forwarded, %s of other kinds, %d broken\n",
			words.Count(l.Forwarded, "request"), words.Count(l.Other, "line"), l.Broken)
		if l.Unread != nil {
			fmt.Fprintf(t, "the first line that cannot be read is %s\n", l.Unread)
		}
	}

	if len(result.Moves) == 0 {
		fmt.Fprintln(t, "No client moves.")
	} else {
		fmt.Fprintf(t, "%s (%s) with %s (%s) would move to another region\n\n",
			words.Count(result.Moved.Clients, "client"),
			share(result.Moved.Clients, result.Clients), words.Count(result.Moved.Requests, "request"),
			share(result.Moved.Requests, result.Requests))
		fmt.Fprintln(t, "FROM\tTO\tCLIENTS\tREQUESTS\tKM\tROUND TRIP\tEXAMPLE")

		row := func(from, to, example string, m replay.Moved) {
			km, trip := "-", "-"
			if m.KmKnown > 0 {
				km = fmt.Sprintf("%.0f → %.0f", m.KmBefore, m.KmAfter)
			}
			if m.RTTKnown > 0 {
				trip = fmt.Sprintf("%s → %s", words.Duration(m.RTTBefore.Round(time.Millisecond)),
					words.Duration(m.RTTAfter.Round(time.Millisecond)))
			}
			fmt.Fprintf(t, "%s\t%s\t%d\t%d\t%s\t%s\t%s\n", from, to, m.Clients, m.Requests, km, trip, example)
		}

		for _, m := range result.Moves {
			row(cmp.Or(string(m.From), "(none)"), cmp.Or(string(m.To), "(none)"), m.Example.String(), m.Moved)
		}
		row("all", "", "", result.Moved)
	}

	fmt.Fprintln(t, "\nREGION\tREQUESTS\tCLIENTS\tBUSIEST MINUTE, REQUESTS/S\tLIMITS")
	for _, l := range result.Regions {
		var limits []string
		if l.SoftRPS > 0 {
			limits = append(limits, fmt.Sprintf("soft %g", l.SoftRPS))
		}
		if l.HardRPS > 0 {
			limits = append(limits, fmt.Sprintf("hard %g", l.HardRPS))
		}
		if l.Over != "" {
			limits = append(limits, "ABOVE "+l.Over)
		}

		fmt.Fprintf(t, "%s\t%d → %d\t%d → %d\t%.1f → %.1f\t%s\n", cmp.Or(string(l.Region), "(none)"), l.RequestsBefore,
			l.RequestsAfter,
			l.ClientsBefore, l.ClientsAfter, l.PeakBefore, l.PeakAfter, cmp.Or(strings.Join(limits, ", "), "-"))
	}
}

func share(part, total int) string {
	if total == 0 {
		return "0 %"
	}
	return fmt.Sprintf("%.1f %%", 100*float64(part)/float64(total))
}
