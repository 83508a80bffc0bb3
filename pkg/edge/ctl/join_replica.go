package ctl

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/url"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"aead.dev/minisign"
	"github.com/spf13/cobra"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/edge/admin/adminapi"
	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/protocol/published"
	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/shellquote"
	"mirrornet/pkg/util/textfile"
)

const (
	defaultOriginListen = "127.0.0.1:8000"
	originSettingsFile  = "origin.env"
	replicaFolder       = "replica"
)

var (
	// speciesName needs no quotes in a command or in an environment file.
	speciesName = regexp.MustCompile(`^\w[\w.-]*$`)

	// These find the parts of origin.env.
	commentLine = regexp.MustCompile(`(?m)^\s*[#;].*$`)
	listenFlag  = regexp.MustCompile(`(?s).*--listen[=\s\\]+([^\s"'\\]+)`) // the last one counts
	dataFlag    = regexp.MustCompile(
		`--(db|dsn|sample|upstream|offline|follow|host|species|archives|public-key)([=\s"']|$)`)
)

// replicaFlags describe the replica that edge invite and edge join give a new node.
type replicaFlags struct {
	species  []string
	archives []string // names, or all
	key      minisign.PublicKey
	listen   string // of its origin; only edge join sets it
}

func addReplicaFlags(c *cobra.Command) {
	c.Flags().StringSlice("replica", nil, "give the new node a replica of these comma-separated `species`")
	c.Flags().StringSlice("archives", nil, "with --replica: also hold the archives with these `names`, or all")
	c.Flags().String("public-key", "", "with --replica: the `key` that origin publish printed, or a file with it")
}

// readReplicaFlags returns nil if the command line asks for no replica.
func readReplicaFlags(c *cobra.Command) (*replicaFlags, error) {
	f := c.Flags()
	if !slices.ContainsFunc([]string{"replica", "archives", "public-key", "replica-listen"}, f.Changed) {
		return nil, nil
	}

	names, _ := f.GetStringSlice("replica")
	keyText, _ := f.GetString("public-key")
	if len(names) == 0 || keyText == "" {
		return nil, cli.Usagef("a replica needs both --replica SPECIES and --public-key FILE; " +
			"the key is the last line that origin publish prints")
	}

	key, err := published.ParseKey(keyText)
	if err != nil {
		return nil, cli.Usagef("--public-key: %w", err)
	}

	r := &replicaFlags{key: key}
	r.listen, _ = f.GetString("replica-listen")
	r.archives, _ = f.GetStringSlice("archives")
	if err := published.CheckArchivesFlag(r.archives); err != nil {
		return nil, cli.Usagef("%w", err)
	}

	for _, name := range names {
		name = strings.Join(strings.Fields(name), "_")
		if !speciesName.MatchString(name) {
			return nil, cli.Usagef("--replica: %q is no name of a species; write names like human,mus_musculus", name)
		}
		r.species = append(r.species, name)
	}
	return r, nil
}

// placeReplica chooses the address of the replica's origin, if the node gets one.
func (s *setup) placeReplica() error {
	r := s.replica
	if r == nil {
		return nil
	}

	if s.installation.hasOrigin() {
		file := filepath.Join(s.dir, originSettingsFile)
		installed, err := installedOriginAddress(file)
		if err != nil {
			return err
		}
		if r.listen != "" && r.listen != installed {
			return fmt.Errorf("--replica-listen: the installed origin listens on %s; change %s instead", installed, file)
		}
		r.listen = installed
	}

	r.listen = cmp.Or(r.listen, defaultOriginListen)
	_, port, _ := net.SplitHostPort(r.listen)
	if number, err := strconv.ParseUint(port, 10, 16); err != nil || number == 0 {
		return fmt.Errorf("the replica cannot listen on %q; write an address like %s", r.listen, defaultOriginListen)
	}
	return nil
}

// installedOriginAddress reads origin.env. It fails if the origin has a source of data already.
func installedOriginAddress(file string) (string, error) {
	text, err := textfile.Read(file)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return "", err
	}
	text = commentLine.ReplaceAll(text, nil)

	if flag := dataFlag.FindSubmatch(text); flag != nil {
		return "", fmt.Errorf("%s gives the origin other data with --%s; remove that flag, or join without a replica",
			file, flag[1])
	}
	if listen := listenFlag.FindSubmatch(text); listen != nil {
		return string(listen[1]), nil
	}
	return defaultOriginListen, nil
}

// appendReplica makes the replica, if any, the node's last origin.
func (s *setup) appendReplica() error {
	if s.replica == nil {
		return nil
	}
	if s.values["catalogue"] == string(edge.None) {
		return errors.New("--replica: a node with catalogue: none uses no replica; remove this flag")
	}

	address := adminapi.LocalAddress(s.replica.listen)
	for _, text := range listItems(s.inEffect("origins")) {
		origin, err := url.Parse(text)
		if err == nil && adminapi.LocalAddress(origin.Host) == address {
			return fmt.Errorf("--replica: %s is already the address of one of the node's origins; give --origins with "+
				"only the leading origin, as this machine reaches it, or move the replica with --replica-listen", address)
		}
	}

	// A line with origins would hide each later change of the network's.
	if s.networkDefaults() != nil {
		s.values["replicas"] = "http://" + address
		return nil
	}

	s.values["origins"] += ",http://" + address
	return nil
}

// followFlags returns the flags with which an origin follows the publication through this machine's edge.
func (r *replicaFlags) followFlags(edgeAddress, db string) string {
	return fmt.Sprintf("--follow %s --db %s --species %s%s --public-key %s",
		shellquote.Word("http://"+adminapi.LocalAddress(edgeAddress)+offerPath), shellquote.Word(db+"/"),
		strings.Join(r.species, ","), archivesFlag(r.archives), r.key)
}

// archivesFlag returns --archives after a space, or "". The names need no quotes.
func archivesFlag(names []string) string {
	return textIf(len(names) > 0, " --archives "+strings.Join(names, ","))
}

// isAt reports whether an origin is the replica. r may be nil.
func (r *replicaFlags) isAt(origin *url.URL) bool {
	return r != nil && origin.Host == adminapi.LocalAddress(r.listen)
}

// printStart prints the commands that start the node and its replica.
func (s *setup) printStart(c *cobra.Command, cfg settings.Config) {
	out := c.OutOrStdout()
	i, r := s.installation, s.replica
	if r != nil && i.hasOrigin() && i.usesSystemd() {
		fmt.Fprintf(out, "Start the node and its replica: %s\n", i.prepareStart(c.Context(), cfg, "origin", "edge"))
		return
	}

	fmt.Fprintf(out, "Start the node: %s\n", i.prepareStart(c.Context(), cfg, "edge"))
	if r == nil {
		return
	}

	program, parent := "origin", filepath.Dir(cfg.File)
	if i.hasOrigin() {
		program, parent = "runuser -u "+originUser+" -- origin", packagedOriginState
	}

	flags := r.followFlags(cfg.HTTP, filepath.Join(parent, replicaFolder))
	if cfg.OriginKeyFile != "" {
		flags += " --edge-key-file " + shellquote.Word(cfg.OriginKeyFile)
	}
	fmt.Fprintf(out, "Start its replica: %s serve --listen %s %s\n", program, shellquote.Word(r.listen), flags)
}
