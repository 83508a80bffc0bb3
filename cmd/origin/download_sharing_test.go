package main

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"
)

// A user runs the jobs of a rig. The zero id is the test's own user.
type user struct {
	id    uint32
	umask string
}

const labGroup = 5000

// newLab returns a rig whose cache belongs to a group. Its users need not exist.
func newLab(t *testing.T, root string) *downloadRig {
	if os.Geteuid() != 0 {
		t.Skip("only root can act as several users")
	}

	// The test's own folders, and the one with its program, are private.
	home, err := os.MkdirTemp("", "lab")
	must(t, err)
	t.Cleanup(func() { os.RemoveAll(home) })
	must(t, os.Chmod(home, 0o777))

	self, err := os.Executable()
	must(t, err)
	program, err := os.ReadFile(self)
	must(t, err)

	syscall.ForkLock.RLock() // a child that inherits the open file would make it busy
	err = os.WriteFile(home+"/origin", program, 0o755)
	syscall.ForkLock.RUnlock()
	must(t, err)
	must(t, os.Chmod(home+"/origin", 0o755))

	d := newDownloadRig(t, root)
	d.cache = home + "/cache"
	d.env = append(d.env, "PATH="+home+":"+os.Getenv("PATH"), "HOME="+home, "TMPDIR="+home, "MIRRORNET_CACHE="+d.cache)

	must(t, os.Mkdir(d.cache, 0o775))
	if err := os.Chown(d.cache, 0, labGroup); err != nil {
		t.Skipf("this root has no further users: %v", err)
	}
	must(t, os.Chmod(d.cache, 0o775|fs.ModeSetgid))
	return d
}

// gets has a user's job ask for something, and end well.
func (d *downloadRig) gets(u user, request, want string) {
	d.Helper()
	d.user = u

	j := d.start()
	j.ask(request, want)
	j.end(0)

	if strings.Contains(j.said, "denied") {
		d.Errorf("user %d is told of a denial:\n%s", u.id, j.said)
	}
}

// isKilled kills a user's run and its loader in the middle of a download.
func (d *downloadRig) isKilled(u user, request string) {
	d.user = u
	release := d.hold()
	defer release()

	j := d.start()
	go j.send(d.Context(), request)
	j.awaitLine("to download")
	d.awaitFile(".partial/fetch/*/*")

	must(d.T, syscall.Kill(loaderOf(j), syscall.SIGKILL))
	must(d.T, j.process.Process.Kill())
	j.end(-1)
}

// awaitFile waits until the folder of release 115 has a file that matches a pattern.
func (d *downloadRig) awaitFile(pattern string) {
	for deadline := time.Now().Add(time.Minute); time.Now().Before(deadline); time.Sleep(10 * time.Millisecond) {
		if found, _ := filepath.Glob(d.cache + "/115/" + pattern); len(found) > 0 {
			return
		}
	}
	d.Fatalf("no file matches %s", pattern)
}

func (d *downloadRig) wantNoFile(pattern string) {
	d.Helper()

	if found, _ := filepath.Glob(d.cache + "/115/" + pattern); len(found) > 0 {
		d.Errorf("the cache still has %q", found)
	}
}

func TestLabSharesOneCache(t *testing.T) {
	skipCostly(t)
	root := writeThreeSpecies(t)
	alice := user{5001, "002"}

	for _, umask := range []string{"002", "022", "077"} {
		bob := user{5002, umask}

		t.Run("a colleague with umask "+umask+" takes turns", func(t *testing.T) {
			d := newLab(t, root)
			d.gets(alice, askHuman, humanGene)
			d.gets(bob, askBases, "200 OK")
			d.isKilled(bob, askMouse)

			d.gets(alice, askMouse, mouseGene)
			d.wantNoFile(".partial*")
			d.origin("data", "verify", "--db", d.cache+"/115")
		})

		t.Run("the first load is killed under umask "+umask, func(t *testing.T) {
			d := newLab(t, root)
			d.isKilled(bob, askMouse)
			d.gets(alice, askMouse, mouseGene)
			d.gets(bob, askHuman, humanGene)

			d.site.Close()
			d.gets(alice, askBoth, humanGene)
		})
	}

	t.Run("only its owner can delete a leftover", func(t *testing.T) {
		d := newLab(t, root)
		bob := user{5002, "022"}
		d.gets(alice, askHuman, humanGene)
		d.isKilled(bob, askMouse)
		d.chmod("-R", "g-w", d.cache+"/115/.partial")

		d.gets(alice, askMouse, mouseGene)
		d.gets(bob, askBases, "200 OK")
		d.wantNoFile(".partial*")
	})

	t.Run("a user who may not write is refused before any download", func(t *testing.T) {
		d := newLab(t, root)
		bob := user{5002, "002"}
		d.gets(alice, askHuman, humanGene)

		closed := []string{".", "databases"}
		if protects, _ := os.ReadFile("/proc/sys/fs/protected_hardlinks"); string(protects) == "1\n" {
			closed = append(closed, "manifest.json")
		}

		for _, name := range closed {
			d.chmod("g-w", d.cache+"/115/"+name)
			d.user = bob

			j := d.start()
			j.ask(askHuman, humanGene)
			j.ask(askMouse, "403 ", "permission denied", "MIRRORNET_CACHE")
			j.end(0)

			d.wantFetched(mouseDump, 0)
			d.wantNoFile(".partial*")
			d.chmod("g+w", d.cache+"/115/"+name)
		}
		d.gets(bob, askMouse, mouseGene)
	})
}

func (d *downloadRig) chmod(args ...string) {
	d.Helper()
	must(d.T, exec.Command("chmod", args...).Run())
}

func TestUmaskSharesOnlyTheCache(t *testing.T) {
	skipCostly(t)
	root := writeThreeSpecies(t)

	for _, c := range []struct {
		umask                       string
		isOwnFolder                 bool
		folder, manifest, databases fs.FileMode
	}{
		{umask: "002", folder: 0o775, manifest: 0o664, databases: 0o775},
		{umask: "022", folder: 0o755, manifest: 0o644, databases: 0o755},
		{umask: "077", folder: 0o700, manifest: 0o644, databases: 0o700},
		{umask: "002", isOwnFolder: true, folder: 0o775, manifest: 0o644, databases: 0o755},
	} {
		d := newDownloadRig(t, root)
		d.user.umask = c.umask
		must(t, os.Chmod(d.cache, 0o775|fs.ModeSetgid))

		dir, flags := d.cache+"/115/", []string(nil)
		if c.isOwnFolder {
			dir = d.cache + "/own/"
			d.origin("load", "--db", dir, "--from", d.from+"/release-115/", "--species", "mus_musculus", "--kinds", "core")
			d.chmod("-R", "go=u-w", dir) // whatever the test's own umask
			d.chmod("g+w", dir)
			flags = []string{"--db", dir}
		}

		j := d.start(flags...)
		j.ask(askBoth, mouseGene, humanGene)
		j.end(0)

		want := map[string]fs.FileMode{dir: c.folder, dir + "manifest.json": c.manifest, dir + "databases": c.databases}
		files, _ := filepath.Glob(dir + "databases/*")
		for _, file := range files {
			want[file] = 0o644
		}

		for path, mode := range want {
			info, err := os.Stat(path)
			must(t, err)
			if got := info.Mode().Perm(); got != mode {
				t.Errorf("umask %s: %s has the mode %o, want %o", c.umask, path, got, mode)
			}
		}
	}
}
