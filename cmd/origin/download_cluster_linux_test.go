package main

import (
	"os"
	"strings"
	"sync"
	"testing"
	"unsafe"

	"golang.org/x/sys/unix"
)

// fileSystemVariable names one of fileSystems, on which a started program then seems to run.
const fileSystemVariable = "ORIGIN_TEST_FILE_SYSTEM"

// fileSystems lists a system call that does nothing on a file system, and what it returns.
var fileSystems = map[string]struct {
	call   uint32
	result unix.Errno
}{
	"flock reaches no other job": {unix.SYS_FLOCK, 0},
	"no flock":                   {unix.SYS_FLOCK, unix.ENOSYS},
	"no lock service":            {unix.SYS_FLOCK, unix.ENOLCK},
	"no hard links":              {unix.SYS_LINKAT, unix.EPERM},
	"no links between folders":   {unix.SYS_LINKAT, unix.EXDEV},
	"full":                       {unix.SYS_LINKAT, unix.ENOSPC},
}

func init() {
	system, ok := fileSystems[os.Getenv(fileSystemVariable)]
	if !ok {
		return
	}

	filter := []unix.SockFilter{
		{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS}, // the call's number
		{Code: unix.BPF_JMP | unix.BPF_JEQ | unix.BPF_K, K: system.call, Jf: 1},
		{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_ERRNO | uint32(system.result)},
		{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_ALLOW},
	}
	program := unix.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]}

	if err := unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0); err != nil {
		panic(err)
	}
	_, _, errno := unix.Syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, unix.SECCOMP_FILTER_FLAG_TSYNC,
		uintptr(unsafe.Pointer(&program)))
	if errno != 0 {
		panic(errno)
	}
}

func (d *downloadRig) runsOn(fileSystem string) {
	d.env = append(d.env, fileSystemVariable+"="+fileSystem)
}

// On GPFS, only the locks of fcntl reach from one node to another.
func TestJobsOnSeveralNodes(t *testing.T) {
	skipCostly(t)
	root := writeThreeSpecies(t)

	t.Run("they share one download", func(t *testing.T) {
		d := newDownloadRig(t, root)
		d.runsOn("flock reaches no other job")
		release := d.hold()

		var requests sync.WaitGroup
		jobs := []*job{d.start(), d.start(), d.start(), d.start()}
		for _, j := range jobs {
			requests.Go(func() { j.ask(askMouse, mouseGene) })
		}
		for _, j := range jobs {
			j.awaitLine("the command waits for")
		}
		release()
		requests.Wait()

		for _, j := range jobs {
			j.end(0)
		}
		d.wantFetched(mouseDump, 1)
		d.origin("data", "verify", "--db", d.cache+"/115")
	})

	t.Run("one deletes the replaced file that another has open", func(t *testing.T) {
		d := newDownloadRig(t, root)
		d.runsOn("flock reaches no other job")

		reader := d.start()
		reader.ask(askHuman, humanGene)
		d.gets(user{}, askBases, "200 OK")

		reader.ask(askHuman+"?expand=1", humanGene)
		reader.ask(askBases, "200 OK")
		reader.end(0)
	})
}

func TestUnfitFileSystemIsNamed(t *testing.T) {
	skipCostly(t)
	root := writeThreeSpecies(t)

	for _, c := range []struct {
		fileSystem        string
		isFilled, isUnfit bool
	}{
		{fileSystem: "no flock", isUnfit: true},
		{fileSystem: "no lock service", isUnfit: true},
		{fileSystem: "no hard links", isUnfit: true},
		{fileSystem: "no hard links", isFilled: true, isUnfit: true},
		{fileSystem: "no links between folders", isUnfit: true},
		{fileSystem: "full"},
	} {
		t.Run(c.fileSystem, func(t *testing.T) {
			d := newDownloadRig(t, root)
			if c.isFilled {
				d.gets(user{}, askHuman, humanGene)
			}
			d.runsOn(c.fileSystem)

			j := d.start()
			answer := j.send(t.Context(), askMouse)
			j.end(0)

			wantParts(t, "the answer", answer, "403 ", "MIRRORNET_CACHE")
			if strings.Contains(answer, "hard links and flock") != c.isUnfit {
				t.Errorf("got %s, want the file system to be named: %t", answer, c.isUnfit)
			}
		})
	}
}
