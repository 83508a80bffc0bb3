package ctl

import (
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"mirrornet/pkg/edge/admin/adminapi"
	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/gossip/revision"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/shellquote"
	"mirrornet/pkg/util/words"
)

func checkCommand() *cobra.Command {
	c := &cobra.Command{Use: "check", Short: "Validate edge.yaml and the region files, or check a running node",
		Long: `Validate edge.yaml and the region files, and report all errors. These are the
checks that edge serve runs at start-up. The command takes every setting of
edge serve, also as a flag or a variable.

If the node answers DNS, the command prints the records that delegate the
hostnames. It gets the other regions' addresses from the running node.

With --regions and without --config, only the region files are validated. Use
this in the CI of a configuration repository.

With --live, the command checks the running node from a client's side: DNS and
its delegation, certificate, ports, clock, memcached, GeoIP, origins and an API
request. It says what to do about each fault. The exit status is 1 if a check
fails.`,
		Example: `  edge check
  edge check --config /etc/mirrornet/edge.yaml
  edge check --regions ./regions
  edge check --live`,
		Args: cli.NoArgs}
	cl := newFileClient(c, "regions")

	var live liveFlags
	live.add(c.Flags())

	c.RunE = func(c *cobra.Command, _ []string) error {
		if live.on {
			return cl.checkLive(c, &live)
		}

		for _, flag := range liveOnly {
			if cl.given(flag) {
				return cli.Usagef("--%s works only with --live", flag)
			}
		}

		if cl.given("regions") && !cl.given("config") {
			return checkRegionFiles(c.OutOrStdout(), c.Flags().Lookup("regions").Value.String())
		}
		return cl.checkNodeFiles(c.OutOrStdout())
	}
	return c
}

func checkRegionFiles(w io.Writer, dir string) error {
	m, err := region.Load(dir)
	if err != nil {
		return cli.Problems{err.Error()}
	}
	if err := settings.CheckDefaults(m.Network().Defaults); err != nil {
		return err
	}

	_, err = fmt.Fprintf(w, "good: %s%s%s\n", describeMap(m), settings.UnreadFiles(m),
		warningLines(settings.RegionWarnings(m)))
	return err
}

func (cl *client) checkNodeFiles(w io.Writer) error {
	cfg, m, err := settings.Check(cl.config)
	if err != nil {
		return err
	}

	regions := describeMap(m)
	if cfg.Regions == "" {
		regions = "a single edge without region files"
	}

	now := time.Now()
	warnings := warningLines(append(cfg.Warnings(m, os.Environ(), now), cfg.GeoWarnings(m, now)...))
	if cfg.Regions != "" {
		for _, p := range revision.KeyWarnings(cfg.State, cfg.Label, cfg.OperatorPublicKeyFile) {
			warnings += "\nwarning: " + cl.withNodeFlags(p.String(), p.Commands...)
		}
	}

	running, notes := cl.savedRegions(cfg, m)
	notes = cfg.FilesNote(running) + notes
	if fault, advice := cfg.BBRState().Fault(); fault != "" {
		notes += "\nnote: " + fault + ". " + advice
	}
	if fault, advice := settings.UntestedGo().Fault(); fault != "" {
		notes += "\nnote: " + fault + ". " + advice
	}

	_, err = fmt.Fprintf(w, "good: node %s in region %s, %s\nlisten: %s%s%s\n",
		cfg.Node, cfg.Region, regions, cfg.Listeners(), settings.UnreadFiles(m),
		notes+warnings+cl.failoverAdvice(cfg, running))
	return err
}

// failoverAdvice describes the running network if it can, and otherwise the regions that the node has saved.
func (cl *client) failoverAdvice(cfg settings.Config, saved *region.Map) string {
	// Only the delegation needs the other nodes. With --regions, the user asks about other files than the node runs.
	if cfg.DNS.Listen == "" || cl.given("regions") {
		return cfg.FailoverAdvice(saved, nil)
	}

	var live adminapi.Map
	if err := cl.get(cl.command, cfg.Admin, "/map", &live); err != nil {
		return cfg.FailoverAdvice(saved, nil) // it says what is missing
	}

	// While this node is stopped, one of another network may have its admin port.
	running, _, err := live.Parse()
	if err != nil || running.CanonicalURL() != saved.CanonicalURL() {
		return cfg.FailoverAdvice(saved, nil)
	}

	// The node runs without gossip.
	if live.NameServers == nil {
		return cfg.FailoverAdvice(running, live.Addresses)
	}
	return cfg.FailoverAdvice(running, live.NameServers)
}

// savedRegions returns the map that the node runs, and a note if that is not its regions folder alone. A newline
// precedes the note.
func (cl *client) savedRegions(cfg settings.Config, folder *region.Map) (_ *region.Map, note string) {
	if cfg.Regions == "" {
		return folder, ""
	}

	saved := cfg.Saved(folder)
	applied, m := saved.Applied, saved.Map
	regions := words.Count(len(m.Regions()), "region")
	switch {
	case applied != "":
		note = fmt.Sprintf("\nnote: revision %s overrides the folder %s, so the node runs %s; %s lists them",
			applied, cfg.Regions, regions, cl.advised("edge regions"))
	case m.Revision() != folder.Revision():
		note = fmt.Sprintf("\nnote: regions have joined that the folder %s lacks, so the node runs %s; "+
			"%s lists them", cfg.Regions, regions, cl.advised("edge regions"))
	}

	if saved.Refusal != nil {
		note += warningLines([]string{strings.ReplaceAll(saved.Refusal.Error(), "\n", "; ")})
	}

	// The other nodes could send the revision again, but only to a node that runs.
	if _, err := cfg.WithDefaults(folder.Network().Defaults); err != nil {
		note += "\nwarning: the node needs defaults that its regions folder lacks, so it could not start if it lost its " +
			"state folder; run " + cl.advised("edge regions export") + " " + shellquote.Word(cfg.Regions) + " --force"
	}

	if own := cfg.Shadows(); len(own) > 0 {
		note += "\nnote: in place of the network's defaults, this node keeps its own " + strings.Join(own, ", ")
	}
	return m, note
}

func describeMap(m *region.Map) string {
	text := words.Count(len(m.Regions()), "region")

	replicas := 0
	for _, r := range m.Regions() {
		replicas += len(r.Replicas)
	}
	if replicas > 0 {
		text += ", " + words.Count(replicas, "replica")
	}

	var names []string
	for _, d := range m.Datasets() {
		names = append(names, string(d.Name))
	}
	if len(names) > 0 {
		text += fmt.Sprintf(", %s (%s)", words.Count(len(names), "dataset"), strings.Join(names, ", "))
	}

	return text + ", revision " + m.Revision()
}

// warningLines formats warnings. A newline precedes each.
func warningLines(warnings []string) (lines string) {
	for _, text := range warnings {
		lines += "\nwarning: " + text
	}
	return lines
}
