//go:build linux

package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"mirrornet/pkg/test/kit/testproc"
)

// tick is the unit of CPU times in /proc: USER_HZ is 100 on every Linux.
const tick = 10 * time.Millisecond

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
		n, err := testproc.Bytes(pid, "smaps_rollup", "Pss")
		if err != nil {
			return 0, err
		}
		sum += n
	}
	return sum, nil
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
