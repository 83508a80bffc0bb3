package memlimit

import (
	"io/fs"
	"math"
	"path"
	"slices"
	"strconv"
	"strings"
)

// container holds the Linux control groups that limit the process's memory. A systemd unit and a job of a cluster have
// them too. It is empty if there is no limit.
type container []controlGroup

// controlGroup is a control group with a limit.
type controlGroup struct {
	files fs.FS
	dir   string
	names groupNames
	limit int64
}

// groupNames are the names that differ between the two versions of control groups.
type groupNames struct {
	mount     string
	limit     string // a file
	anonymous string // a key of the file memory.stat
}

var (
	version1 = groupNames{mount: "sys/fs/cgroup/memory", limit: "memory.limit_in_bytes", anonymous: "total_rss"}
	version2 = groupNames{mount: "sys/fs/cgroup", limit: "memory.max", anonymous: "anon"}
)

// unlimited is less than the number that version 1 writes for no limit.
const unlimited = 1 << 62

// findContainer reads the process's limits from a root file system. It ignores what it cannot read.
func findContainer(files fs.FS) (c container) {
	memberships, _ := fs.ReadFile(files, "proc/self/cgroup")

	for line := range strings.Lines(string(memberships)) {
		_, rest, _ := strings.Cut(strings.TrimSpace(line), ":")
		controllers, group, _ := strings.Cut(rest, ":")

		switch {
		case controllers == "":
			c = append(c, limitedGroups(files, version2, group)...)
		case slices.Contains(strings.Split(controllers, ","), "memory"):
			c = append(c, limitedGroups(files, version1, group)...)
		}
	}
	return c
}

// limitedGroups returns those of a group and its ancestors that have a limit. Docker mounts a container's own group in
// the place of the root.
func limitedGroups(files fs.FS, names groupNames, group string) (found []controlGroup) {
	for group = path.Join("/", group); ; group = path.Dir(group) {
		dir := path.Join(names.mount, group)
		text, _ := fs.ReadFile(files, path.Join(dir, names.limit))

		limit, err := strconv.ParseInt(strings.TrimSpace(string(text)), 10, 64)
		if err == nil && limit < unlimited {
			found = append(found, controlGroup{files: files, dir: dir, names: names, limit: limit})
		}

		if group == "/" {
			return found
		}
	}
}

// roomFor returns how much memory Go may manage in the container, if it manages the given bytes now.
func (c container) roomFor(managed int64) int64 {
	room := int64(math.MaxInt64)

	for _, g := range c {
		// SQLite and other processes, such as a serving origin, share the limit. A tenth stays free for the kernel.
		others := max(g.anonymousMemory()-managed, 0)
		room = min(room, g.limit-g.limit/10-others)
	}
	return room
}

// anonymousMemory returns what the group's processes hold without files, which the kernel can drop. It is 0 if unknown.
func (g controlGroup) anonymousMemory() int64 {
	statistics, _ := fs.ReadFile(g.files, path.Join(g.dir, "memory.stat"))

	for line := range strings.Lines(string(statistics)) {
		key, value, _ := strings.Cut(strings.TrimSpace(line), " ")
		if key == g.names.anonymous {
			bytes, _ := strconv.ParseInt(value, 10, 64)
			return bytes
		}
	}
	return 0
}
