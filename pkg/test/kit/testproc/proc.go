package testproc

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// CPU returns the total CPU time of processes. It fails if one has ended, because its time is lost.
func CPU(pids ...int) (sum time.Duration, err error) {
	for _, pid := range pids {
		var t unix.Timespec
		clock := int32(^pid<<3 | 2) // as clock_getcpuclockid(3) computes it; /proc counts only hundredths of a second
		if err := unix.ClockGettime(clock, &t); err != nil {
			return 0, fmt.Errorf("CPU time of process %d: %w", pid, err)
		}
		sum += time.Duration(t.Nano())
	}
	return sum, nil
}

// PeakMemory returns the most resident bytes that a running process has had.
func PeakMemory(pid int) (int64, error) { return Bytes(pid, "status", "VmHWM") }

// Bytes returns an amount in a file of /proc/PID, such as the line "Pss: 12 kB".
func Bytes(pid int, file, label string) (int64, error) {
	path := fmt.Sprintf("/proc/%d/%s", pid, file)
	text, err := os.ReadFile(path)
	if err != nil {
		return 0, err
	}

	_, rest, _ := strings.Cut(string(text), "\n"+label+":")
	line, _, _ := strings.Cut(rest, "\n")
	number, inKiB := strings.CutSuffix(strings.TrimSpace(line), " kB")

	n, err := strconv.ParseInt(number, 10, 64)
	if err != nil {
		return 0, fmt.Errorf("%s has no number for %s", path, label)
	}
	if inKiB {
		n <<= 10
	}
	return n, nil
}

// readStat reads a file like /proc/PID/stat. The state is empty if the process or thread has gone.
func readStat(file string) (state string, parent int) {
	line, _ := os.ReadFile(file)
	afterName := strings.LastIndexByte(string(line), ')') + 1 // the name may hold anything
	fmt.Sscan(string(line[afterName:]), &state, &parent)
	return state, parent
}

// Tree lists processes and their descendants.
func Tree(roots ...int) []int {
	children := map[int][]int{}
	files, _ := filepath.Glob("/proc/[0-9]*/stat")
	for _, file := range files {
		pid, _ := strconv.Atoi(filepath.Base(filepath.Dir(file)))
		_, parent := readStat(file)
		children[parent] = append(children[parent], pid)
	}

	all := slices.Clone(roots)
	for i := 0; i < len(all); i++ {
		all = append(all, children[all[i]]...)
	}
	return all
}

// States of a thread.
const (
	Running  = "R" // or waiting for a core
	DiskWait = "D"
	Zombie   = "Z" // ended, but not yet reaped
)

// AnyThread reports whether a thread of the processes is in one of the states.
func AnyThread(pids []int, states ...string) bool {
	for _, pid := range pids {
		threads, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/stat", pid))
		for _, file := range threads {
			state, _ := readStat(file)
			if slices.Contains(states, state) {
				return true
			}
		}
	}
	return false
}
