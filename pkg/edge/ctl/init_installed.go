package ctl

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/util/shellquote"
)

// These values are those of deploy/package.
const (
	packagedHeading  = "# Settings of edge.service;"
	packagedHTTP     = "127.0.0.1:8080"
	packagedState    = "/var/lib/mirrornet/edge"
	packagedDiskSize = "10GiB"
	serviceUser      = "mirrornet-edge"

	packagedOriginState = "/var/lib/mirrornet/origin"

	socketDropIn = "/etc/systemd/system/edge.socket.d/listen.conf"
	dropInStart  = "# Written by edge init or edge join. The address must equal listen.http in edge.yaml.\n" +
		"[Socket]\nListenStream=\nListenStream="
)

// ownDropIn matches the drop-in of an earlier set-up, unless lines were added.
var ownDropIn = regexp.MustCompile(`^` + regexp.QuoteMeta(dropInStart) + `\S+\n$`)

// packagedLines are the lines of the package's edge.yaml that the new file does not take over.
var packagedLines = []string{
	"listen:", "  http: " + packagedHTTP, "admin:", "  listen: " + settings.DefaultAdmin,
	"origins: [http://127.0.0.1:8000]", "cache:",
}

// keptLine matches the other lines of that file. Their values may have been changed.
var keptLine = regexp.MustCompile(`^(state|  memory|  disk|  disk_size): ([\w/.-]+)$`)

// An installation describes what the package has put into the target folder. The zero value is a plain folder.
type installation struct {
	service   bool              // the folder is that of edge.service
	hasSocket bool              // edge.socket is installed too
	group     *int              // of the service; nil unless it needs access and this process can give it
	packaged  []byte            // the package's edge.yaml, which may be replaced
	kept      map[string]string // its settings for the state and the cache, by key

	originUser *int // of origin.service; nil unless the folder is that of the services
}

// readPackaged returns the settings to keep, or nil if text is not the package's edge.yaml.
func readPackaged(text []byte) map[string]string {
	if !bytes.HasPrefix(text, []byte(packagedHeading)) {
		return nil
	}

	kept := map[string]string{}
	for line := range strings.Lines(string(text)) {
		line = strings.TrimRight(line, " \r\n")
		isComment := strings.HasPrefix(strings.TrimSpace(line), "#")
		if line == "" || isComment || slices.Contains(packagedLines, line) {
			continue
		}

		match := keptLine.FindStringSubmatch(line)
		if match == nil {
			return nil
		}
		kept[strings.TrimSpace(match[1])] = match[2]
	}
	return kept
}

// defaultFolder returns the folder to write to if --dir is not given.
//
// edge init uses the working directory. edge join prefers the folder of the installed service. A token works only once,
// so it is an error if that folder cannot be used.
func defaultFolder(installed string, joins bool, notes io.Writer) (string, error) {
	inSettingsFolder := slices.ContainsFunc([]string{settings.DefaultFile, keyFile, "regions"}, func(name string) bool {
		_, err := os.Lstat(name)
		return err == nil
	})

	err := checkInstalled(installed)
	switch {
	case inSettingsFolder || errors.Is(err, fs.ErrNotExist):
	case joins && err != nil:
		return "", fmt.Errorf("%w, or name another folder with --dir", err)
	case joins:
		return installed, nil
	case err == nil:
		fmt.Fprintf(notes, "edge: using the working directory; to set up the installed service, give --dir %s\n", installed)
	}
	return ".", nil
}

// chooseFolder sets the target folder, and reads what the package has put there. It removes the files of a killed run.
// invitationID is empty for edge init.
func (s *setup) chooseFolder(c *cobra.Command, invitationID string) (err error) {
	installed := settings.InstalledFolder()
	if s.dir == "" {
		s.dir, err = defaultFolder(installed, invitationID != "", c.ErrOrStderr())
		if err != nil {
			return err
		}
	}

	s.journal, err = readJournal(s.dir)
	if err != nil {
		return err
	}

	command := digest(fmt.Appendf(nil, "%q %q", invitationID, s.given))
	if r := s.replica; r != nil {
		command = digest(fmt.Appendf(nil, "%s %q %s %q%s", command, r.species, r.key, r.listen,
			archivesFlag(r.archives)))
	}
	repeated := s.journal.Command == command
	s.journal.Command = command

	i := &s.installation
	file := s.existingFile(settings.DefaultFile)
	if file != "" {
		i.packaged, _ = os.ReadFile(file)
		i.kept = readPackaged(i.packaged)
		s.written = i.kept == nil
		if s.written && !repeated {
			return fmt.Errorf("%s already exists; edit it, or name another folder with --dir", file)
		}
	}

	i.service = sameFolder(s.dir, installed) && os.Geteuid() == 0
	if i.service {
		i.group, i.hasSocket = serviceGroup(), socketUnitExists()
		i.originUser = userID(originUser)
		if i.kept == nil {
			i.kept = map[string]string{"state": packagedState}
		}
	}

	if s.written {
		return nil
	}
	return s.journal.removeLeftovers()
}

// checkInstalled returns nil if this process can set up the installed service.
func checkInstalled(dir string) error {
	file := filepath.Join(dir, settings.DefaultFile)
	text, err := os.ReadFile(file)
	_, noJournal := os.Stat(filepath.Join(dir, journalFile))

	switch {
	case errors.Is(err, fs.ErrNotExist):
		return err
	case os.Geteuid() != 0:
		return fmt.Errorf("only root can set up the service in %s; use sudo", dir)
	case err != nil || (readPackaged(text) == nil && noJournal != nil):
		return fmt.Errorf("%s has settings of its own, which are never replaced; edit it", file)
	}
	return nil
}

func sameFolder(a, b string) bool {
	infoA, errA := os.Stat(a)
	infoB, errB := os.Stat(b)
	return errA == nil && errB == nil && os.SameFile(infoA, infoB)
}

// serviceGroup returns nil if the machine lacks the group.
func serviceGroup() *int {
	group, err := user.LookupGroup(serviceUser)
	if err != nil {
		return nil
	}

	id, err := strconv.Atoi(group.Gid)
	if err != nil {
		return nil
	}
	return &id
}

// userID returns nil if the machine lacks the user.
func userID(name string) *int {
	account, err := user.Lookup(name)
	if err != nil {
		return nil
	}

	id, err := strconv.Atoi(account.Uid)
	if err != nil {
		return nil
	}
	return &id
}

func socketUnitExists() bool {
	return slices.ContainsFunc([]string{"/etc", "/usr/local/lib", "/usr/lib", "/lib"}, func(prefix string) bool {
		_, err := os.Stat(prefix + "/systemd/system/edge.socket")
		return err == nil
	})
}

// files returns the copy of the package's edge.yaml, and the drop-in that moves edge.socket to the new address.
func (i installation) files(listen string) (files []newFile) {
	if i.packaged != nil {
		files = append(files, newFile{name: settings.DefaultFile + ".packaged", data: i.packaged, mode: publicMode})
	}
	if !i.hasSocket {
		return files
	}

	dropIn := newFile{name: socketDropIn, data: dropInText(listen), mode: publicMode}
	old, _ := os.ReadFile(socketDropIn)
	if ownDropIn.Match(old) {
		dropIn.replaces = old
	}
	return append(files, dropIn)
}

// dropInText returns the lines that make edge.socket listen on an address.
func dropInText(listen string) []byte {
	address, err := net.ResolveTCPAddr("tcp", listen)
	switch {
	case err != nil: // systemd reports the address
	case address.IP == nil || address.IP.IsUnspecified():
		listen = strconv.Itoa(address.Port) // a port alone serves IPv4 and IPv6
	default:
		listen = address.String()
	}
	return []byte(dropInStart + listen + "\n")
}

// hasOrigin reports whether this process can set up origin.service too.
func (i installation) hasOrigin() bool { return i.group != nil && i.originUser != nil }

func (i installation) usesSystemd() bool {
	_, err := os.Stat("/run/systemd/system")
	return err == nil && i.hasSocket
}

// prepareStart returns the command that starts some services, among them the edge.
//
// systemd cannot move the socket of a running service. So the socket is stopped here, while the running edge keeps its
// own copy. The restart then ends that edge, and starts the socket at the new address.
func (i installation) prepareStart(ctx context.Context, cfg settings.Config, services ...string) string {
	if !i.usesSystemd() {
		return textIf(i.group != nil, "runuser -u "+serviceUser+" -- ") + "edge serve --config " + shellquote.Word(cfg.File)
	}

	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	systemctl := func(args ...string) bool { return exec.CommandContext(ctx, "systemctl", args...).Run() == nil }

	names := strings.Join(services, " ")
	disabled := func(service string) bool { return !systemctl("--quiet", "is-enabled", service) }

	if !systemctl("stop", "edge.socket") || !systemctl("daemon-reload") {
		return "systemctl daemon-reload && systemctl stop edge.socket " + names + " && systemctl start " + names
	}
	if slices.ContainsFunc(services, disabled) {
		return "systemctl enable " + names + " && systemctl restart " + names
	}
	return "systemctl restart " + names
}
