package ctl

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/netip"
	"os"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"mirrornet/pkg/edge/ctl/livecheck"
	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/protocol/problem"
	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/words"
)

// liveFlags holds the flags of edge check --live.
type liveFlags struct {
	on                     bool
	resolver, caFile, path string
	timeout                *time.Duration
}

// liveOnly lists the flags that have no meaning without --live.
var liveOnly = []string{"admin", "output", "resolver", "ca-file", "path", "timeout"}

func (l *liveFlags) add(f *pflag.FlagSet) {
	f.BoolVar(&l.on, "live", false, "check the running node from a client's side")
	f.StringVar(&l.resolver, "resolver", "",
		"with --live: IP `address` of the DNS server to ask (default: the system's)")
	f.StringVar(&l.caFile, "ca-file", "",
		"with --live: PEM `file` with further certificate authorities that clients trust")
	f.StringVar(&l.path, "path", "",
		"with --live: `path` of the API request to send, like /info/data (default: from the catalogue)")
	l.timeout = settings.DurationFlag(f, "timeout", requestTimeout, "with --live: how long to wait for each response")
}

// config validates the flags.
func (l *liveFlags) config() (cfg livecheck.Config, err error) {
	cfg.Timeout, cfg.Path = *l.timeout, l.path
	if cfg.Timeout <= 0 || cfg.Timeout > time.Hour {
		return cfg, cli.Usagef("--timeout %s; write a duration of up to an hour, like 10s", words.Setting(cfg.Timeout))
	}
	if l.path != "" && !strings.HasPrefix(l.path, "/") {
		return cfg, cli.Usagef("--path %q; write a path like /info/data", l.path)
	}

	cfg.Resolver = l.resolver
	if net.ParseIP(l.resolver) != nil {
		cfg.Resolver = net.JoinHostPort(l.resolver, "53")
	}
	if _, err := netip.ParseAddrPort(cfg.Resolver); err != nil && l.resolver != "" {
		return cfg, cli.Usagef("--resolver %q; write an IP address, like 192.0.2.53 or 192.0.2.53:5353", l.resolver)
	}

	if l.caFile != "" {
		cfg.Roots, err = settings.LoadRoots(l.caFile)
		if err != nil {
			return cfg, cli.Usagef("--ca-file: %w", err)
		}
	}
	return cfg, nil
}

// liveReport is the output of edge check --live.
type liveReport struct {
	OK     bool               `json:"ok"` // no check failed
	Checks []livecheck.Result `json:"checks"`
}

func (r liveReport) count(state livecheck.State) (n int) {
	for _, result := range r.Checks {
		if result.State == state {
			n++
		}
	}
	return n
}

// checkLive runs edge check --live.
func (cl *client) checkLive(c *cobra.Command, flags *liveFlags) error {
	if err := cl.check(); err != nil {
		return err
	}

	cfg, err := flags.config()
	if err != nil {
		return err
	}

	where, err := cl.address()
	if err != nil {
		return err
	}

	report := liveReport{Checks: cl.runChecks(c.Context(), where, cfg)}
	for i, result := range report.Checks {
		report.Checks[i].Advice = cl.withNodeFlags(result.Advice, result.Commands...)
	}

	failures := report.count(livecheck.Failed)
	report.OK = failures == 0

	if err := cl.print(c.OutOrStdout(), report, report.table); err != nil {
		return err
	}
	if !report.OK {
		return fmt.Errorf("%s failed", words.Count(failures, "check"))
	}
	return nil
}

// runChecks asks the node at where for its status, and checks it.
func (cl *client) runChecks(ctx context.Context, where string, cfg livecheck.Config) []livecheck.Result {
	asking, cancel := context.WithTimeout(ctx, cfg.Timeout)
	defer cancel()
	cl.command.SetContext(asking)

	sent := time.Now()
	err := cl.get(cl.command, where, "/status.json", &cfg.Node)
	cfg.Clock = livecheck.Read(cfg.Node.Time, sent, time.Now())
	if err != nil {
		detail, _, _ := strings.Cut(err.Error(), "\n")
		return nodeFailure(detail, "Start the node, and read its log if it stops. To check another node, give --admin.")
	}

	file, _ := cl.config() // settingsResult reports the errors
	ownFile := file.File != "" && file.Node == cfg.Node.Node
	cfg.OwnRoots = file.Roots

	if cfg.Node.Setup == nil {
		return nodeFailure("the response lacks a node's settings", "Name a node's admin listener with --admin.")
	}

	machine, _ := os.Hostname()
	cfg.Local = machine != "" && machine == cfg.Node.Setup.Machine

	cfg.Delegation, err = cl.runningDelegation(where, cfg.Node)
	results := livecheck.Run(ctx, cfg)
	if err != nil && cfg.Node.Setup.DNS != "" {
		results = append(results, uncheckedDelegation(err))
	}
	if ownFile {
		results = slices.Insert(results, 1, cl.settingsResult())
	}
	return results
}

func uncheckedDelegation(err error) livecheck.Result {
	cause, _, _ := strings.Cut(err.Error(), "\n")
	return livecheck.Result{Check: "delegation", State: livecheck.Warning,
		Detail: "the delegation was not checked, because the node's regions are unknown: " + cause,
		Advice: "Check again, with the node's own version of this program."}
}

func nodeFailure(detail, advice string) []livecheck.Result {
	return []livecheck.Result{{Check: "node", State: livecheck.Failed, Detail: detail, Advice: advice}}
}

// settingsResult tells whether the node would start again with its files.
func (cl *client) settingsResult() livecheck.Result {
	cfg, _, err := settings.Check(cl.config)
	r := livecheck.Result{Check: "settings", Subject: cfg.File, State: livecheck.OK, Detail: "the files are valid"}
	if err == nil {
		return r
	}

	problems, _ := errors.AsType[settings.Errors](err)
	problems = slices.DeleteFunc(problems, func(e settings.Error) bool { return errors.Is(e, fs.ErrPermission) })
	if len(problems) == 0 {
		r.State, r.Detail = livecheck.Skipped, "your user may not read all files"
		return r
	}

	r.State = livecheck.Failed
	r.Detail, _, _ = strings.Cut(problems[0].Error(), "\n")
	const check = "edge check"
	r.Advice = "Correct this before the next restart. " + check + " lists all errors."
	r.Commands = []problem.Command{check}
	return r
}

func (r liveReport) table(t *tabwriter.Writer) {
	for _, result := range r.Checks {
		detail := result.Detail
		if result.Subject != "" {
			detail = result.Subject + ": " + detail
		}

		fmt.Fprintf(t, "%s\t%s\t%s\n", result.State, result.Check, detail)
		if result.Advice != "" {
			fmt.Fprintf(t, "\t\t→ %s\n", result.Advice)
		}
		for _, record := range result.Delete {
			fmt.Fprintf(t, "\t\t  delete %s\n", record)
		}
		for _, record := range result.Add {
			fmt.Fprintf(t, "\t\t  add    %s\n", record)
		}
	}

	fmt.Fprintf(t, "\n%d ok, %s, %d failed, %d skipped\n", r.count(livecheck.OK),
		words.Count(r.count(livecheck.Warning), "warning"), r.count(livecheck.Failed), r.count(livecheck.Skipped))

	// The network's problems are only warnings, so the line above may look harmless.
	worst := slices.IndexFunc(r.Checks, func(result livecheck.Result) bool { return result.HitsClients })
	if worst >= 0 {
		fmt.Fprintln(t, "Clients are affected.", r.Checks[worst].Detail)
	}
}
