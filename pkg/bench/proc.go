//go:build linux

package main

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// tick is the unit of CPU times in /proc: USER_HZ is 100 on every Linux.
const tick = 10 * time.Millisecond

// stat holds the needed fields of /proc/PID/stat.
type stat struct {
	Parent   int
	Runnable bool // it runs, or waits for a core or a disk
}

func parseStat(line []byte) (stat, error) {
	_, rest, ok := cutLast(line, ") ") // the name in parentheses may hold anything
	f := strings.Fields(string(rest))
	if !ok || len(f) < 2 {
		return stat{}, fmt.Errorf("malformed /proc/PID/stat: %q", line)
	}
	parent, err := strconv.Atoi(f[1])
	if err != nil {
		return stat{}, fmt.Errorf("malformed /proc/PID/stat: %q", line)
	}
	return stat{parent, f[0] == "R" || f[0] == "D"}, nil
}

func cutLast(b []byte, sep string) (before, after []byte, found bool) {
	i := bytes.LastIndex(b, []byte(sep))
	if i < 0 {
		return b, nil, false
	}
	return b[:i], b[i+len(sep):], true
}

func readStat(pid int) (stat, error) {
	line, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		return stat{}, err
	}
	return parseStat(line)
}

// processTree lists processes and their descendants.
func processTree(roots []int) []int {
	children := map[int][]int{}
	files, _ := filepath.Glob("/proc/[0-9]*/stat")
	for _, f := range files {
		pid, _ := strconv.Atoi(filepath.Base(filepath.Dir(f)))
		if s, err := readStat(pid); err == nil { // an error means that the process has exited
			children[s.Parent] = append(children[s.Parent], pid)
		}
	}
	all := slices.Clone(roots)
	for i := 0; i < len(all); i++ {
		all = append(all, children[all[i]]...)
	}
	return all
}

// cpuTime returns the total CPU time of processes. It fails if one has exited, because its time is lost.
func cpuTime(pids []int) (sum time.Duration, err error) {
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

// runnable reports whether a thread of the processes has work to do.
func runnable(pids []int) bool {
	for _, pid := range pids {
		threads, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/stat", pid))
		for _, file := range threads {
			line, _ := os.ReadFile(file) // the thread may have exited
			if s, err := parseStat(line); err == nil && s.Runnable {
				return true
			}
		}
	}
	return false
}

// coreTime is how long a core was busy since the machine started.
func coreTime(core int) (time.Duration, error) {
	text, err := os.ReadFile("/proc/stat")
	if err != nil {
		return 0, err
	}
	return parseCoreTime(string(text), core)
}

func parseCoreTime(text string, core int) (time.Duration, error) {
	for line := range strings.Lines(text) {
		f := strings.Fields(line)
		if len(f) < 9 || f[0] != fmt.Sprintf("cpu%d", core) {
			continue
		}
		var busy int64
		for i, s := range f[1:9] { // user nice system idle iowait irq softirq steal
			n, err := strconv.ParseInt(s, 10, 64)
			if err != nil {
				return 0, fmt.Errorf("/proc/stat: %q", line)
			}
			if i != 3 && i != 4 {
				busy += n
			}
		}
		return time.Duration(busy) * tick, nil
	}
	return 0, fmt.Errorf("there is no core %d", core)
}

// resident returns the memory of processes. Shared pages count once.
func resident(pids []int) (sum int64, err error) {
	for _, pid := range pids {
		text, err := os.ReadFile(fmt.Sprintf("/proc/%d/smaps_rollup", pid))
		if err != nil {
			return 0, err
		}
		n, err := parseKB(string(text), "Pss:")
		if err != nil {
			return 0, fmt.Errorf("/proc/%d/smaps_rollup: %w", pid, err)
		}
		sum += n
	}
	return sum, nil
}

// parseKB finds a line like "Pss:  12 kB" and returns its bytes.
func parseKB(text, field string) (int64, error) {
	for line := range strings.Lines(text) {
		if f := strings.Fields(line); len(f) == 3 && f[0] == field && f[2] == "kB" {
			n, err := strconv.ParseInt(f[1], 10, 64)
			return n << 10, err
		}
	}
	return 0, fmt.Errorf("no line %s", field)
}

// folderSize returns the space that the files of a directory occupy.
func folderSize(dir string) (sum int64) {
	filepath.WalkDir(dir, func(_ string, d os.DirEntry, err error) error {
		if err == nil && d.Type().IsRegular() {
			if i, err := d.Info(); err == nil {
				sum += (i.Size() + 4095) &^ 4095 // whole pages
			}
		}
		return nil
	})
	return sum
}
