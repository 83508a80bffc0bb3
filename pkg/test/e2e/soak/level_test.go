//go:build linux

package soak

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"text/tabwriter"
	"time"
)

type seriesName struct {
	process  string
	resource resource
}

// levels holds the samples of all processes.
type levels struct {
	mu     sync.Mutex
	series map[seriesName][]sample
}

// sample skips a process that is down, and waits for one that is frozen.
func (s *soak) sample(h host) error {
	p := s.processes[h.name]

	for _, u := range usages() {
		if u.group == p.life.Load().group {
			s.record(h, anonymous, u.anonymousMiB)
			s.record(h, descriptors, float64(u.descriptors))
		}
	}

	if h.role == memcached {
		return s.sampleMemcached(p)
	}
	return s.sampleProgram(h)
}

// A usage is what the kernel knows about a process. Its memory leaves out mapped files, which the kernel can reclaim.
type usage struct {
	group        int
	anonymousMiB float64
	descriptors  int
	cpu          time.Duration // includes its ended children
}

// usages describes all processes of the namespace.
func usages() (all []usage) {
	folders, _ := filepath.Glob("/proc/[0-9]*")

	for _, folder := range folders {
		stat, statErr := os.ReadFile(folder + "/stat")
		memory, memoryErr := os.ReadFile(folder + "/statm")
		open, openErr := os.ReadDir(folder + "/fd")
		if errors.Join(statErr, memoryErr, openErr) != nil {
			continue
		}

		// The fields have the numbers of proc_pid_stat(5). No program of the soak has a space in its name.
		fields := strings.Fields(string(stat))
		field := func(number int) int {
			value, _ := strconv.Atoi(fields[number-1])
			return value
		}

		var size, resident, shared int
		fmt.Sscan(string(memory), &size, &resident, &shared)

		all = append(all, usage{
			group:        field(5),
			anonymousMiB: float64((resident-shared)*os.Getpagesize()) / (1 << 20),
			descriptors:  len(open),
			cpu:          time.Duration(field(14)+field(15)+field(16)+field(17)) * 10 * time.Millisecond,
		})
	}
	return all
}

// cpuTime returns the time that the whole soak has used.
func cpuTime() (sum time.Duration) {
	for _, u := range usages() {
		sum += u.cpu
	}
	return sum
}

func (s *soak) record(h host, r resource, value float64) {
	at := time.Since(s.began)
	s.appendTo("samples.csv", fmt.Sprintf("%.0f,%s,%s,%.2f", at.Seconds(), h.name, r.name, value))

	s.levels.mu.Lock()
	defer s.levels.mu.Unlock()

	if s.levels.series == nil {
		s.levels.series = map[seriesName][]sample{}
	}
	name := seriesName{h.name, r}
	s.levels.series[name] = append(s.levels.series[name], sample{at, value})
}

var labelPattern = regexp.MustCompile(`(\w+)="([^"]*)"`)

func (s *soak) sampleProgram(h host) error {
	// Each profile starts a garbage collection. After two, the heap has neither garbage nor pooled buffers.
	var profile []byte
	for range 2 {
		var err error
		profile, err = s.get("http://" + h.admin() + "/debug/pprof/heap?gc=1")
		if err != nil {
			return err
		}
	}

	metrics, err := s.get("http://" + h.admin() + "/metrics")
	if err != nil {
		return err
	}

	for line := range strings.Lines(string(metrics)) {
		cut := strings.LastIndexByte(line, ' ')
		value, err := strconv.ParseFloat(strings.TrimSpace(line[cut+1:]), 64)
		if err != nil || line[0] == '#' {
			continue
		}

		name, labels, _ := strings.Cut(line[:cut], "{")
		s.noteMetric(h, name, labels, value)
	}

	stacks, err := s.get("http://" + h.admin() + "/debug/pprof/goroutine")
	if err != nil {
		return err
	}

	latest := map[string]string{
		h.name + ".heap":       string(profile),
		h.name + ".goroutines": string(stacks),
		h.name + ".metrics":    string(metrics),
	}
	if time.Since(s.began) < s.length/2 { // the -base for "go tool pprof"
		latest[h.name+".halfway.heap"] = string(profile)
		latest[h.name+".halfway.goroutines"] = string(stacks)
	}
	return writeFiles(s.path("logs"), latest)
}

func (s *soak) noteMetric(h host, name, labels string, value float64) {
	label := func(key string) string {
		for _, match := range labelPattern.FindAllStringSubmatch(labels, -1) {
			if match[1] == key {
				return match[2]
			}
		}
		return ""
	}
	counter := h.name + name + labels

	switch name {
	case "go_memstats_heap_alloc_bytes":
		s.record(h, liveHeap, value/(1<<20))
	case "go_goroutines":
		s.record(h, goroutines, value)
	case "mirrornet_store_evictions_total":
		s.tally.follow(evictions, label("tier"), counter, int(value))
	case "mirrornet_fetches_total":
		if label("result") == "2xx" {
			s.tally.follow(bySource, sourceName(label("kind"), label("source")), counter, int(value))
		}
	}
}

// sourceName returns an origin's name, or the kind of another source.
func sourceName(kind, url string) string {
	for _, h := range slices.Concat(layout, relays) {
		if h.role == origin && strings.Contains(url, h.address()) {
			return h.name
		}
	}
	return kind
}

func (s *soak) sampleMemcached(p *process) error {
	connection, err := net.DialTimeout("tcp", p.address(), time.Second)
	if err != nil {
		return err
	}
	defer connection.Close()

	connection.SetDeadline(time.Now().Add(5 * time.Second))
	io.WriteString(connection, "stats\r\nquit\r\n")

	lines := bufio.NewScanner(connection)
	for lines.Scan() {
		var evicted int
		if _, err := fmt.Sscanf(lines.Text(), "STAT evictions %d", &evicted); err == nil {
			s.tally.follow(evictions, "memcached", p.name, evicted)
		}
	}
	return lines.Err()
}

// levelTable describes all processes, and names the survivors' resources that are not level. A restart would hide a
// leak, so the others are not judged.
func (s *soak) levelTable(length time.Duration) (table string, rising []string) {
	s.levels.mu.Lock()
	defer s.levels.mu.Unlock()

	var text strings.Builder
	columns := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)

	fmt.Fprint(columns, "process\tstarts")
	for _, r := range resources {
		fmt.Fprint(columns, "\t", r.name)
	}

	for _, h := range layout {
		fmt.Fprintf(columns, "\n%s\t%d", h.name, s.processes[h.name].starts.Load())

		for _, r := range resources {
			series := s.levels.series[seriesName{h.name, r}]
			before, after, level := r.trend(series, length)
			if len(series) == 0 && !h.survivor {
				fmt.Fprint(columns, "\t-")
				continue
			}

			change := fmt.Sprintf("%.1f to %.1f", before, after)
			if before == 0 || after == 0 {
				change = "too few samples"
			}

			fmt.Fprint(columns, "\t", change)
			if h.survivor && !level && length >= judgedFrom {
				fmt.Fprint(columns, " (not level)")
				rising = append(rising, fmt.Sprintf("%s of %s: %s", r.name, h.name, change))
			}
		}
	}

	columns.Flush()
	return text.String(), rising
}
