package load_test

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"

	"mirrornet/pkg/genome/load"
)

// smallDisk is a file system of 2 MiB that only this process sees.
type smallDisk struct {
	t   *testing.T
	dir string
}

// mountSmallDisk returns nil in the first process, after it has run the test again in a mount namespace of its own.
func mountSmallDisk(t *testing.T) *smallDisk {
	const variable = "LOAD_TEST_NAMESPACE"
	if os.Getenv(variable) != "" {
		d := &smallDisk{t: t, dir: t.TempDir()}
		if err := syscall.Mount("tmpfs", d.dir, "tmpfs", 0, "size=2m"); err != nil {
			t.Skipf("cannot mount a small file system: %v", err)
		}
		t.Cleanup(func() { syscall.Unmount(d.dir, syscall.MNT_DETACH) })
		return d
	}

	child := exec.Command(os.Args[0], "-test.v", "-test.run=^"+t.Name()+"$")
	child.Env = append(os.Environ(), variable+"=1")
	child.SysProcAttr = &syscall.SysProcAttr{Unshareflags: syscall.CLONE_NEWNS}

	out, err := child.CombinedOutput()
	switch {
	case errors.Is(err, os.ErrPermission):
		t.Skipf("a mount namespace needs root: %v", err)
	case err != nil:
		t.Fatalf("%v\n%s", err, out)
	case strings.Contains(string(out), "--- SKIP"):
		t.Skipf("%s", out)
	}
	t.Logf("%s", out)
	return nil
}

// leave fills the disk except for some blocks.
func (d *smallDisk) leave(blocks int) {
	d.free()

	var system syscall.Statfs_t
	if err := syscall.Statfs(d.dir, &system); err != nil {
		d.t.Fatal(err)
	}

	ballast := make([]byte, (int(system.Bavail)-blocks)*int(system.Bsize))
	if err := os.WriteFile(d.dir+"/ballast", ballast, 0o644); err != nil {
		d.t.Fatal(err)
	}
}

func (d *smallDisk) free() {
	if err := os.RemoveAll(d.dir + "/ballast"); err != nil {
		d.t.Fatal(err)
	}
}

// TestFolderSurvivesAFullDisk runs a load with each amount of free space, and fills the disk at each of its steps.
func TestFolderSurvivesAFullDisk(t *testing.T) {
	skipWithDetector(t)

	disk := mountSmallDisk(t)
	if disk == nil {
		return
	}

	u := newUpdate(t)
	dir := disk.dir + "/data/"
	failures := 0

	attempt := func(when string, progress func(load.Progress)) (succeeded bool) {
		_, err := load.Run(t.Context(), load.Config{From: u.dumps, DB: dir, Progress: progress})
		if err != nil {
			failures++
			if !errors.Is(err, syscall.ENOSPC) && !strings.Contains(err.Error(), "disk is full") {
				t.Errorf("%s: the error does not name the full disk: %v", when, err)
			}
		}

		if u.checkWhole(t, when, dir) != (err == nil) {
			t.Fatalf("%s: the data does not agree with the error %v", when, err)
		}

		disk.free()
		u.checkResumes(t, when, dir)
		return err == nil
	}

	for blocks, succeeded := 0, false; !succeeded; blocks++ {
		u.copyServed(t, dir)
		disk.leave(blocks)
		succeeded = attempt(fmt.Sprintf("with %d free blocks", blocks), nil)
	}

	for full := 1; full <= u.steps; full++ {
		u.copyServed(t, dir)
		step := 0
		attempt(fmt.Sprint("full at step ", full), func(load.Progress) {
			step++
			if step == full {
				disk.leave(0)
			}
		})
	}

	t.Logf("%d loads failed", failures)
	if failures < u.steps {
		t.Errorf("only %d loads failed", failures)
	}
}

// A removal must work when the disk has room for the manifest, but not for another index.
func TestRemoveFreesAFullDisk(t *testing.T) {
	skipWithDetector(t)

	disk := mountSmallDisk(t)
	if disk == nil {
		return
	}

	var genes strings.Builder
	for i := range 3000 { // each ID is of another family, and so has its own entry
		fmt.Fprintf(&genes, "%d\tENSG%d000\t5\t0.5\tmiRNA\tx\n", i+1, i+1)
	}
	dir := disk.dir + "/data/"
	mustLoad(t, load.Config{DB: dir, From: tinyDumps(t, genes.String(), "ape_core_115_1", "cat_core_115_1")})
	index := *tidyManifest(t, dir).Index

	disk.leave(2)
	if _, err := load.Remove(t.Context(), load.RemoveConfig{DB: dir, Names: []string{"ape"}}); err != nil {
		t.Fatal(err)
	}

	after := tidyManifest(t, dir)
	if len(after.Databases) != 1 || *after.Index != index {
		t.Errorf("the folder has %s and the index %v; want only the cat, and %v", databaseNames(after), after.Index, index)
	}
}
