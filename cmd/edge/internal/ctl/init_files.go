package ctl

import (
	"bytes"
	"cmp"
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"io"
	"io/fs"
	"net"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"
	"unicode"

	"mirrornet/cmd/edge/internal/settings"
	"mirrornet/pkg/region"
	"mirrornet/pkg/writefile"
)

const keyFile, tokenFile = "gossip.key", "admin.token"

// A newFile is a file that edge init creates.
type newFile struct {
	name string // relative to the target folder
	data []byte
	mode fs.FileMode
}

// write creates the files and checks them. After an error, it removes the files and folders that it created.
func (s *setup) write(out io.Writer) (err error) {
	files, err := s.files()
	if err != nil {
		return err
	}
	held := make(chan os.Signal, 1) // a signal must not leave half of the files
	signal.Notify(held, os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	defer signal.Stop(held)
	var created, written []string
	defer func() {
		if err != nil {
			for _, path := range slices.Backward(created) {
				os.Remove(path)
			}
			fmt.Fprintln(out, "Nothing was written.")
		}
	}()
	for _, f := range files {
		path := filepath.Join(s.dir, f.name)
		if old, err := os.ReadFile(path); err == nil && bytes.Equal(old, f.data) {
			continue // the user copied the file into place
		} else if err == nil {
			return fmt.Errorf("%s already exists; move it away, or name another folder with --dir", path)
		}
		created = append(created, missingFolders(filepath.Dir(path))...)
		if err := writefile.Create(path, f.data, f.mode); err != nil {
			return fmt.Errorf("cannot create %s: %w", path, err)
		}
		created = append(created, path)
		written = append(written, path+when(f.mode == 0o600, " (secret; only its owner can read it)"))
	}
	cfg, m, err := checkSettings(filepath.Join(s.dir, settings.DefaultFile), nil)
	if err != nil {
		return err
	}
	fmt.Fprintf(out, "wrote %s\n", strings.Join(written, "\nwrote "))
	s.printNextSteps(out, cfg, m)
	return nil
}

// missingFolders lists dir and its parents if they do not exist, outermost first.
func missingFolders(dir string) []string {
	if _, err := os.Lstat(dir); !os.IsNotExist(err) || dir == filepath.Dir(dir) {
		return nil
	}
	return append(missingFolders(filepath.Dir(dir)), dir)
}

// files returns the files to create. edge.yaml comes last, so it exists only if the others do.
func (s *setup) files() ([]newFile, error) {
	files, err := s.regionFiles()
	if err != nil {
		return nil, err
	}
	var key []byte
	if from := s.values["gossip-key-file"]; from != "" {
		if key, err = os.ReadFile(from); err != nil {
			return nil, err
		}
	} else if s.values["gossip-listen"] != "" && s.values["gossip-join"] == "" {
		key = newSecret()
	}
	if key != nil {
		files = append(files, newFile{keyFile, key, 0o600})
	}
	host, port, _ := net.SplitHostPort(s.values["admin-listen"])
	token := port != "" && host != "localhost" && !net.ParseIP(host).IsLoopback()
	if token && s.existing(tokenFile) == "" {
		files = append(files, newFile{tokenFile, newSecret(), 0o600})
	}
	for _, flag := range []string{"state", "geo-database"} { // in the file, a relative path would start at its folder
		if s.values[flag] != "" {
			if s.values[flag], err = filepath.Abs(s.values[flag]); err != nil {
				return nil, err
			}
		}
	}
	return append(files, newFile{settings.DefaultFile, []byte(s.settingsText(key != nil, token)), 0o644}), nil
}

func newSecret() []byte {
	secret := make([]byte, 32)
	rand.Read(secret)
	return append(base64.StdEncoding.AppendEncode(nil, secret), '\n')
}

const networkText = `# URLs that every region serves. A browser that opens one is sent to its nearest region.
canonical: [%q]
# The region for clients whose location is unknown.
home: %s
`

// regionFiles returns the file of a new region, and either a new network.yaml or copies of the network's files.
func (s *setup) regionFiles() (files []newFile, err error) {
	add := func(name string, data []byte) { files = append(files, newFile{"regions/" + name, data, 0o644}) }
	if !s.knownRegion() {
		add(s.values["region"]+".yaml", []byte(s.regionText()))
	}
	if s.network == nil {
		add("network.yaml", fmt.Appendf(nil, networkText, s.values["canonical"], scalar(s.values["region"])))
		return files, nil
	}
	entries, err := os.ReadDir(s.values["regions"])
	for _, e := range entries {
		extension := strings.ToLower(filepath.Ext(e.Name()))
		if e.IsDir() || strings.HasPrefix(e.Name(), ".") || extension != ".yaml" && extension != ".yml" {
			continue
		}
		data, err := os.ReadFile(filepath.Join(s.values["regions"], e.Name()))
		if err != nil {
			return nil, err
		}
		add(e.Name(), data)
	}
	return files, err
}

// settingsText returns edge.yaml. key and token tell whether the node has these files.
func (s *setup) settingsText(key, token bool) string {
	v := s.values
	line := func(name, value string) string { return when(value != "", name+": "+scalar(value)+"\n") }
	list := func(name, value string) string {
		items := strings.FieldsFunc(value, func(r rune) bool { return r == ',' || unicode.IsSpace(r) })
		for i := range items {
			items[i] = strconv.Quote(items[i])
		}
		return when(len(items) > 0, name+": ["+strings.Join(items, ", ")+"]\n")
	}
	section := func(name string, lines ...string) string {
		lines = slices.DeleteFunc(lines, func(l string) bool { return l == "" })
		return when(len(lines) > 0, name+":\n  "+strings.Join(lines, "  "))
	}
	return "# edge serve --help lists all settings. Paths are relative to this file.\n" +
		line("node", v["node"]) + line("region", v["region"]) + line("regions", "regions") +
		line("state", cmp.Or(v["state"], "state")) +
		list("origins", v["origins"]) + line("catalogue", v["catalogue"]) +
		section("listen", line("http", v["listen-http"])) +
		section("admin", line("listen", v["admin-listen"]), line("token_file", when(token, tokenFile)),
			when(token, "guard_reads: true\n")) +
		section("geo", line("database", v["geo-database"])) +
		line("advertise", v["advertise"]) +
		section("gossip", line("listen", v["gossip-listen"]), line("advertise", v["gossip-advertise"]),
			list("join", v["gossip-join"]), line("label", v["gossip-label"]), line("key_file", when(key, keyFile)))
}

func (s *setup) printNextSteps(out io.Writer, cfg settings.Config, m *region.Map) {
	for _, text := range cfg.Warnings(m, nil, time.Now()) {
		fmt.Fprintln(out, "warning:", text)
	}
	r, _ := m.Region(cfg.Region)
	fmt.Fprintf(out, "\nStart the node: edge serve --config %s\n", scalar(cfg.File))
	fmt.Fprintf(out, "Links and redirects use %s and %s, so clients must reach these URLs.\n", r.URL, m.CanonicalURL())
	if strings.HasPrefix(r.URL, "https:") {
		fmt.Fprintln(out, "For HTTPS, add listen.https to edge.yaml, unless a proxy in front of the node handles TLS.")
	}
	switch {
	case s.network == nil && cfg.Gossip.IsValid():
		fmt.Fprintf(out, "To add a node, copy %s and %s to it and run there: edge init --gossip-join %s\n",
			cfg.Regions, cfg.GossipKeyFile, cmp.Or(cfg.GossipAdvertise, cfg.Gossip))
	case s.network != nil && !s.knownRegion() && !m.Network().Announced.AllowsURL(r.URL):
		fmt.Fprintf(out, "Copy %s.yaml to the other nodes, because its URL does not match announced.urls.\n",
			filepath.Join(cfg.Regions, string(r.Name)))
	}
}
