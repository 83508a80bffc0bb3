package ctl

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"io/fs"
	"net"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/gossip/invite"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/util/shellquote"
	"mirrornet/pkg/util/writefile"
)

// The modes of the files that edge init creates.
const (
	publicMode  fs.FileMode = 0o644
	serviceMode fs.FileMode = 0o640 // a secret that the node reads; without a service, it becomes ownerMode
	ownerMode   fs.FileMode = 0o600
)

// A newFile is a file that edge init creates.
type newFile struct {
	name     string // relative to the target folder, or absolute
	data     []byte
	mode     fs.FileMode
	replaces []byte // the content that may be overwritten; nil if there is none
}

// A writer creates files, and can undo that.
type writer struct {
	dir     string
	group   *int     // of the service; nil without one
	undo    []func() // in the order of the changes
	written []string // a description of each file

	originUser *int // see [installation]

	journal     *journal
	keepJournal bool // after an error too, because its claim may have redeemed the token
}

// draftFile holds the settings while they are checked.
const draftFile = ".edge.yaml.draft"

// write creates the files and checks them. It then calls finish, if that is not nil. After an error, it restores the
// folder. edge.yaml comes last, so a killed run leaves no node that could start.
func (s *setup) write(c *cobra.Command, finish func(*writer) error) (err error) {
	files, err := s.files()
	if err != nil {
		return err
	}

	held := make(chan os.Signal, 1) // a signal must not leave half of the files
	signal.Notify(held, os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	defer signal.Stop(held)

	out := c.OutOrStdout()
	w := &writer{dir: s.dir, group: s.installation.group, originUser: s.installation.originUser,
		journal: s.journal, keepJournal: s.journal.found}
	defer func() {
		if err != nil {
			w.restore()
			fmt.Fprintln(out, "Nothing was written.")
		}
	}()

	lock, err := w.begin()
	if err != nil {
		return err
	}
	defer lock.Close()

	last := files[len(files)-1]
	draft := newFile{name: draftFile, data: last.data, mode: ownerMode}
	for _, f := range append(files[:len(files)-1], draft) {
		if err := w.add(f); err != nil {
			return err
		}
	}

	cfg, m, err := checkSettings(filepath.Join(s.dir, draftFile), nil)
	if err != nil {
		return err
	}
	if err := os.Remove(cfg.File); err != nil {
		return err
	}
	cfg.File = filepath.Join(filepath.Dir(cfg.File), last.name)

	if finish != nil {
		if err := finish(w); err != nil {
			return err
		}
	}
	if err := w.add(last); err != nil {
		return err
	}

	fmt.Fprintf(out, "wrote %s\n", strings.Join(w.written, "\nwrote "))
	s.printWarnings(out, cfg, m)
	s.printNextSteps(c, cfg, m)
	os.Remove(s.journal.path()) // beside edge.yaml, a journal does no harm
	return nil
}

// finishEarlierRun does the steps that follow the last file.
func (s *setup) finishEarlierRun(c *cobra.Command) error {
	file := filepath.Join(s.dir, settings.DefaultFile)
	cfg, _, err := checkSettings(file, nil)
	if err != nil {
		return err
	}

	info, err := os.Stat(file)
	if err == nil && s.installation.group != nil {
		err = (&writer{group: s.installation.group}).share(file, info.Mode().Perm())
	}
	if err != nil {
		return err
	}

	fmt.Fprintf(c.OutOrStdout(), "An earlier run has written all files of node %s.\n", cfg.Node)
	s.printStart(c, cfg)
	return os.Remove(s.journal.path())
}

// begin creates and locks the folder.
func (w *writer) begin() (*os.File, error) {
	if err := w.makeFolder(w.dir); err != nil {
		return nil, fmt.Errorf("cannot create %s: %w", w.dir, err)
	}

	lock, err := lockFolder(w.dir)
	if err != nil {
		return nil, fmt.Errorf("cannot create the files: %w", err)
	}

	w.undo = append(w.undo, func() {
		if !w.keepJournal {
			os.Remove(w.journal.path())
		}
	})
	return lock, nil
}

// add creates a file. It keeps an equal file that the user has copied into place.
func (w *writer) add(f newFile) error {
	path := f.name
	if !filepath.IsAbs(path) {
		path = filepath.Join(w.dir, path)
	}
	if f.mode == serviceMode && w.group == nil {
		f.mode = ownerMode
	}

	old, err := os.ReadFile(path)
	switch {
	case err != nil:
		err = w.create(path, f)
	case bytes.Equal(old, f.data):
		return w.share(path, f.mode)
	case f.replaces != nil && bytes.Equal(old, f.replaces):
		err = w.replace(path, f)
	default:
		return fmt.Errorf("%s already exists; move it away, or name another folder with --dir", path)
	}
	if err != nil {
		return fmt.Errorf("cannot create %s: %w", path, err)
	}

	note := map[fs.FileMode]string{
		ownerMode:   " (secret; only its owner can read it)",
		serviceMode: " (secret; only its owner and the service can read it)",
	}[f.mode]
	if f.name != draftFile && !slices.Contains(w.written, path+note) {
		w.written = append(w.written, path+note)
	}
	return w.share(path, f.mode)
}

func (w *writer) create(path string, f newFile) error {
	if err := w.makeFolder(filepath.Dir(path)); err != nil {
		return err
	}
	if err := w.journal.note(f); err != nil {
		return err
	}
	if err := writefile.Create(path, f.data, f.mode); err != nil {
		return err
	}

	w.undo = append(w.undo, func() { os.Remove(path) })
	return nil
}

func (w *writer) makeFolder(dir string) error {
	for _, folder := range missingFolders(dir) {
		if err := os.Mkdir(folder, 0o755); err != nil {
			return err
		}
		w.undo = append(w.undo, func() { os.Remove(folder) })

		if w.group != nil { // root's umask must not lock the service out
			if err := os.Chmod(folder, 0o755); err != nil {
				return err
			}
		}
		if err := writefile.SyncFolder(filepath.Dir(folder)); err != nil {
			return err
		}
	}
	return nil
}

func (w *writer) replace(path string, f newFile) error {
	info, err := os.Stat(path)
	if err != nil {
		return err
	}
	if w.journal.Files[f.name] != nil { // this run has created it
		if err := w.journal.note(f); err != nil {
			return err
		}
	}
	if err := writefile.Replace(path, f.data, f.mode); err != nil {
		return err
	}

	w.undo = append(w.undo, func() { _ = writefile.Replace(path, f.replaces, info.Mode().Perm()) })
	return nil
}

// share lets the service read a secret file. Both services read the origin key, so the origin's user owns that.
func (w *writer) share(path string, mode fs.FileMode) error {
	if mode != serviceMode {
		return nil
	}

	owner := -1
	if filepath.Base(path) == originKeyFile && w.originUser != nil {
		owner = *w.originUser
	}

	if err := os.Chown(path, owner, *w.group); err != nil {
		return err
	}
	return os.Chmod(path, mode)
}

func (w *writer) restore() {
	for _, undo := range slices.Backward(w.undo) {
		undo()
	}
}

// missingFolders lists dir and its parents if they do not exist, outermost first.
func missingFolders(dir string) []string {
	dir = filepath.Clean(dir)
	if _, err := os.Lstat(dir); !os.IsNotExist(err) || dir == filepath.Dir(dir) {
		return nil
	}
	return append(missingFolders(filepath.Dir(dir)), dir)
}

func (s *setup) printWarnings(out io.Writer, cfg settings.Config, m *region.Map) {
	list := cfg.Warnings(m, nil, time.Now())
	if own, err := net.InterfaceAddrs(); err == nil {
		list = append(list, cfg.InterfaceWarnings(own)...)
	}
	if s.invitation != nil {
		list = append(list, s.invitationWarnings(cfg)...)
	}

	for _, text := range list {
		fmt.Fprintln(out, "warning:", text)
	}
}

// printNextSteps tells the operator what to do.
func (s *setup) printNextSteps(c *cobra.Command, cfg settings.Config, m *region.Map) {
	out := c.OutOrStdout()
	fmt.Fprintln(out)
	if s.invitation != nil {
		fmt.Fprintf(out, "Joined the network as node %s of region %s.\n", cfg.Node, cfg.Region)
	}
	if s.replica != nil {
		fmt.Fprintf(out, "It gets a replica of %s. Until that has pulled, misses go the long way.\n",
			strings.Join(s.replica.species, ", "))
	}
	s.printStart(c, cfg)

	r, _ := m.Region(cfg.Region)
	switch {
	case s.knownRegion():
	case s.invitation != nil:
		printLocation(out, r, "edit location in its file:\n"+
			"on the operator's machine, edge regions export writes the files, and edge regions apply sends them")
	default:
		printLocation(out, r, "edit location in "+filepath.Join(cfg.Regions, string(r.Name)+".yaml"))
	}

	fmt.Fprintf(out, "Links and redirects use %s and %s, so clients must reach these URLs.\n", r.URL, m.CanonicalURL())
	if strings.HasPrefix(r.URL, "https:") && cfg.HTTPS == "" {
		fmt.Fprintln(out, "For HTTPS, add listen.https to edge.yaml, unless a proxy in front of the node handles TLS.")
	}
	if cfg.CertFile != "" && s.installation.group != nil {
		fmt.Fprintf(out, "The user %s must be able to read %s and %s.\n", serviceUser, cfg.CertFile, cfg.CertKeyFile)
	}
	if cfg.GeoDatabase == "" && cfg.Gossip.IsValid() {
		fmt.Fprintln(out, "To send clients to their nearest region, add geo: {update: dbip} to edge.yaml, "+
			"or for all nodes under defaults in network.yaml.")
	}
	s.printOriginFlags(out, cfg)

	for _, text := range s.dnsAdvice(cfg, m) {
		fmt.Fprintln(out, text)
	}

	thisNode := "--config " + shellquote.Word(cfg.File) // the machine may have other nodes
	switch {
	case s.invitation != nil:
		fmt.Fprintln(out, "Then check the node: edge check --live", thisNode)
	case s.network == nil && cfg.Gossip.IsValid():
		gossip := cmp.Or(cfg.GossipAdvertise, cfg.Gossip)
		fmt.Fprintf(out, "Other nodes connect to %s by TCP and UDP.%s\n", gossip, invite.AdviseOnNAT(gossip.Addr()))
		fmt.Fprintln(out, "To add a region, start the node and run: edge invite --region NAME", thisNode)
	case s.network == nil:
		fmt.Fprintln(out, "This node runs alone. For edge invite, it needs gossip.listen and gossip.key_file.")
	case !s.knownRegion() && !m.Network().Announced.AllowsURL(r.URL):
		fmt.Fprintf(out, "Copy %s.yaml to the other nodes, because its URL does not match announced.urls.\n",
			filepath.Join(cfg.Regions, string(r.Name)))
	}
}
