//go:build linux

package world

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

// A machine is a host that runs systemd. It has its own files, processes and cgroup.
type machine struct {
	*host
	init string // process ID of its systemd
}

// newCgroup creates a cgroup below this process's own. It skips the test if the system cannot boot a machine.
func newCgroup(t *testing.T) string {
	t.Helper()
	for _, program := range []string{"/lib/systemd/systemd", "unshare", "nsenter", "setpriv", "findmnt", "curl", "make"} {
		if _, err := exec.LookPath(program); err != nil {
			t.Skipf("%s is not installed; run .ci/tools all", program)
		}
	}

	const find = `findmnt -fn -t cgroup2 -o TARGET | tr -d '\n' | grep . && sed -n 's/^0:://p' /proc/self/cgroup`
	out, err := exec.Command("sh", "-c", find).Output()
	if err != nil {
		t.Skipf("cgroup v2 is not mounted: %v", err)
	}

	cgroup, err := os.MkdirTemp(strings.ReplaceAll(string(out), "\n", ""), "mirrornet-machine-")
	if err != nil {
		t.Skipf("systemd needs a cgroup of its own: %v", err)
	}
	t.Cleanup(func() {
		// The kernel refuses until it has ended all processes of the machine.
		if _, err := until(time.Minute, func() error { return removeCgroup(cgroup) }); err != nil {
			t.Error(err)
		}
	})

	if err := os.Chmod(cgroup, 0o755); err != nil {
		t.Fatal(err)
	}
	return cgroup
}

func removeCgroup(cgroup string) error {
	var folders []string
	err := filepath.WalkDir(cgroup, func(path string, entry fs.DirEntry, err error) error {
		if err == nil && entry.IsDir() {
			folders = append(folders, path)
		}
		return err
	})

	for _, folder := range slices.Backward(folders) {
		err = errors.Join(err, os.Remove(folder))
	}
	return err
}

// boot starts systemd on a host, and waits until it is up. files is a folder with files for its /etc and /root.
func boot(t *testing.T, h *host, cgroup, files string) *machine {
	t.Helper()
	const script = `echo $$ >"$1/cgroup.procs"; shift
		exec unshare --cgroup --mount --pid --uts --ipc --fork --kill-child testdata/boot.sh "$@"`
	var console strings.Builder
	cmd := exec.Command("sh", "-ec", script, "sh", cgroup, h.name, t.TempDir(), files)
	cmd.Stdout, cmd.Stderr = &console, &console
	if err := h.ns.start(cmd); err != nil {
		t.Fatal(err)
	}

	ended := make(chan struct{})
	go func() {
		cmd.Wait()
		close(ended)
	}()
	t.Cleanup(func() {
		cmd.Process.Kill()
		<-ended
	})

	m := &machine{host: h}
	_, err := until(time.Minute, func() error {
		select {
		case <-ended:
			t.Fatalf("%s did not boot: %s", h.name, &console)
		default:
		}
		return m.booted(cmd.Process.Pid)
	})
	if err != nil {
		t.Fatalf("%s did not boot: %v", h.name, err)
	}
	return m
}

// booted finds the machine's systemd, which is the only child of parent, and asks whether it and memcached are up.
func (m *machine) booted(parent int) error {
	child, err := os.ReadFile(fmt.Sprintf("/proc/%d/task/%[1]d/children", parent))
	if err != nil {
		return err
	}
	m.init = strings.TrimSpace(string(child))

	// Until systemd runs, a command would still see this system's files.
	name, _ := os.ReadFile(filepath.Join("/proc", m.init, "comm"))
	if string(name) != "systemd\n" {
		return fmt.Errorf("its first process is %q", name)
	}

	_, err = m.shell("systemctl is-active multi-user.target && : </dev/tcp/127.0.0.1/11211")
	return err
}

// shell runs commands as root in the machine's /root, and returns all their output.
func (m *machine) shell(commands string) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()

	cmd := exec.CommandContext(ctx, "nsenter", "--all", "--target", m.init,
		"env", "-i", "HOME=/root", "PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
		"bash", "-eo", "pipefail", "-c", "cd\n"+commands)
	cmd.WaitDelay = time.Second

	var out strings.Builder
	cmd.Stdout, cmd.Stderr = &out, &out

	// The host's thread starts it, so that a server among the commands has less priority than the forwarder.
	err := m.ns.start(cmd)
	if err == nil {
		err = cmd.Wait()
	}
	if err != nil {
		err = fmt.Errorf("%s: %w\n%s", m.name, err, &out)
	}
	return out.String(), err
}
