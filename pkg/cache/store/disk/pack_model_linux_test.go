package disk_test

import (
	"bufio"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/test/kit/storetest"
)

var (
	modelSeeds = flag.Int("disk-seeds", 0, "number of seeds for TestDiskAgainstAModel; 0: a few")
	modelSeed  = flag.Int("disk-seed", 0, "first seed for TestDiskAgainstAModel")
)

const (
	modelKeys  = 100
	modelSteps = 120

	victimFolder = "MIRRORNET_TEST_VICTIM"
)

func modelKey(k int) string { return fmt.Sprintf("<key %d>", k) }

// modelRecord returns one version of a key. A few are too long for a pack.
func modelRecord(k, version int) *store.Response {
	random := rand.NewChaCha8([32]byte{byte(k), byte(version), byte(version >> 8), byte(version >> 16)})

	body := make([]byte, random.Uint64()%1500)
	if random.Uint64()%100 == 0 {
		body = make([]byte, 16_300+random.Uint64()%100)
	}
	random.Read(body)

	r := &store.Response{Key: modelKey(k), Status: 200, Tags: []string{strconv.Itoa(version)}, Body: store.NewBody(body)}
	r.ResponseTime = time.Unix(int64(version), 0)
	if isClockSetBack(version) {
		r.ResponseTime = time.Unix(1, 0)
	}
	return r
}

func isClockSetBack(version int) bool { return version%7 == 0 }

// A change follows from its version, so that another process can make it.
type change struct {
	version  int
	keys     []int
	isDelete bool
}

func changeOf(version int) change {
	random := rand.New(rand.NewPCG(uint64(version), 0))
	c := change{version: version, keys: random.Perm(modelKeys)}

	switch random.IntN(6) {
	case 0:
		c.keys = c.keys[:1]
	case 1, 2:
		c.keys, c.isDelete = c.keys[:1+random.IntN(8)], true
	default:
		c.keys = c.keys[:7+random.IntN(40)]
	}
	return c
}

func (c change) apply(t *testing.T, d *disk.Store) {
	to, finish := store.Store(d), func() {}
	if len(c.keys) > 1 {
		to, finish = d.Group()
	}
	defer finish()

	for _, k := range c.keys {
		if c.isDelete {
			to.Delete(t.Context(), modelKey(k))
		} else {
			to.Put(t.Context(), modelRecord(k, c.version), 1000*time.Hour)
		}
	}
}

// modelState is what a lookup of one key may give.
type modelState struct {
	stored  []int // the versions since the last purge
	current []int // those of them that may be the latest
	isSure  bool  // a miss is a loss
}

type diskModel struct {
	*testing.T
	random    *rand.Rand
	config    disk.Config
	filler    string // a file that fills the disk; empty if the disk is too large
	processes [2]*disk.Store
	reader    *disk.Store
	isCopying atomic.Bool

	version int
	keys    [modelKeys]modelState
	counts  map[string]int
	history []string
}

// TestDiskAgainstAModel draws what may happen to a folder. No lookup may give a purged or outdated record, or other
// bytes than were stored, and no record may be lost without a cause.
func TestDiskAgainstAModel(t *testing.T) {
	if dir := os.Getenv(victimFolder); dir != "" {
		changeUntilKilled(t, dir)
		return
	}

	race.SkipCostly(t)
	runDiskModels(t, t.TempDir(), "")
}

func TestDiskAgainstAModelOnASmallDisk(t *testing.T) {
	if dir := smallFileSystem(t, "6m"); dir != "" {
		runDiskModels(t, dir, filepath.Join(dir, "filler"))
	}
}

func runDiskModels(t *testing.T, dir, filler string) {
	seeds := 20
	if testing.Short() {
		seeds = 2
	}
	if *modelSeeds > 0 {
		seeds = *modelSeeds
	}

	counts := map[string]int{}
	for seed := *modelSeed; seed < *modelSeed+seeds; seed++ {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			isMirror := seed%2 == 1
			m := &diskModel{T: t, random: rand.New(rand.NewPCG(uint64(seed), 1)), filler: filler, counts: counts,
				version: seed % 100 * 100_000, config: disk.Config{Dir: filepath.Join(dir, "cache"), Bytes: disk.MinBytes,
					Synchronous: true, KeepOlder: isMirror, KeepWhenFull: isMirror}}
			m.config.Now = m.now
			t.Cleanup(func() {
				os.RemoveAll(m.config.Dir)
				if t.Failed() {
					t.Log(strings.Join(m.history, "\n"))
				}
			})

			m.start()
			for range modelSteps {
				m.step()
			}
		})
	}

	t.Log(counts)
	if counts["sure hits"] < 500*seeds || counts["steps with packs"] < modelSteps*seeds/2 {
		t.Error("too few hits or packs to prove anything")
	}
}

// now makes each pack look old, except during a copy.
func (m *diskModel) now() time.Time {
	if m.isCopying.Load() {
		return time.Now()
	}
	return inTwoHours()
}

func (m *diskModel) start() {
	for i, d := range m.processes {
		if d != nil {
			must(m, d.Close())
		}
		m.processes[i] = storetest.OpenDisk(m.T, m.config)
	}
	m.reader = storetest.OpenDisk(m.T, disk.Config{Dir: m.config.Dir, ReadOnly: true})
}

func (m *diskModel) step() {
	i := m.random.IntN(2)
	d, other := m.processes[i], m.processes[1-i]
	evictions := func() uint64 { return d.Stats().Evictions + other.Stats().Evictions }
	before := evictions()

	var event string
	switch dice := m.random.IntN(100); {
	case dice < 56:
		event = m.change(d)
	case dice < 62:
		event = m.copyIn()
	case dice < 70:
		event = m.purge(d)
	case dice < 75:
		event = m.crowd(d)
	case dice < 81:
		event = m.kill()
	case dice < 87:
		event = m.truncate()
	case dice < 92:
		event = m.spoilHints()
	case dice < 97 && m.filler != "":
		event = m.changeOnFullDisk(d)
	default:
		event = "restarts"
		m.start()
		d, other, before = m.processes[0], m.processes[1], 0
	}
	m.counts[event]++
	m.history = append(m.history, fmt.Sprintf("%s by process %d, at version %d", event, i, m.version))

	must(m, d.Flush(m.Context()))
	if evictions() != before {
		m.counts["steps with evictions"]++
		m.mayHaveLost()
	}
	if len(packFiles(m, m.config.Dir)) > 0 {
		m.counts["steps with packs"]++
	}

	m.check(event, d)
	m.checkUninformed(event, other)
	m.checkUninformed(event, m.reader)
}

func (m *diskModel) mayHaveLost() {
	for k := range m.keys {
		m.keys[k].isSure = false
	}
}

// lookUp returns the version that a tier has, or 0.
func (m *diskModel) lookUp(event string, d *disk.Store, k int, allowed []int) int {
	r, _, ok := d.Get(m.Context(), modelKey(k))
	if !ok {
		return 0
	}

	version, _ := strconv.Atoi(r.Tags[0])
	if !slices.Contains(allowed, version) || r.Key != modelKey(k) || !r.Body.Equal(modelRecord(k, version).Body) {
		m.Fatalf("after %s: %s gives version %d of %s, want the bytes of one of %v", event, modelKey(k), version, r.Key,
			allowed)
	}
	return version
}

func (m *diskModel) check(event string, d *disk.Store) {
	for k := range m.keys {
		state := &m.keys[k]
		version := m.lookUp(event, d, k, state.current)

		switch {
		case version == 0 && state.isSure:
			m.Fatalf("after %s, at version %d: %s is lost; it had one of %v; %+v", event, m.version, modelKey(k),
				state.current, d.Stats())
		case version == 0:
			state.current = nil
			continue
		case state.isSure:
			m.counts["sure hits"]++
		}
		state.current, state.isSure = []int{version}, true
	}
}

// checkUninformed asks a process that may not know the latest packs yet. Removals hold for it at once.
func (m *diskModel) checkUninformed(event string, d *disk.Store) {
	for k, state := range m.keys {
		m.lookUp(event, d, k, state.stored)
	}
}

// expect applies a change to the model. One that is not certain may also have been left out.
func (m *diskModel) expect(c change, isCertain bool) {
	for _, k := range c.keys {
		state := &m.keys[k]

		switch {
		case c.isDelete && isCertain:
			*state = modelState{}
		case c.isDelete:
			state.isSure = false
		case isCertain:
			*state = modelState{append(state.stored, c.version), []int{c.version}, true}
		default:
			state.stored, state.current = append(state.stored, c.version), append(state.current, c.version)
		}
	}
}

func (m *diskModel) change(d *disk.Store) string {
	m.version++
	c := changeOf(m.version)

	c.apply(m.T, d)
	m.expect(c, true)
	return "changes"
}

// copyIn stores a batch in another folder, and copies its pack into this one while all processes look for its records.
func (m *diskModel) copyIn() string {
	m.version++
	c := change{version: m.version, keys: m.random.Perm(modelKeys)[:30]}
	c.keys = slices.DeleteFunc(c.keys, func(k int) bool { return modelRecord(k, c.version).Body.Len() > 1500 })

	// A record's own file counts before all packs, so only the other records can be replaced.
	c.keys = slices.DeleteFunc(c.keys, m.hasFile)
	if len(c.keys) < 8 {
		return "idle steps"
	}

	// The name of a pack may be ahead of the clock, and the new one must follow all others.
	later := inTwoHours()
	for _, pack := range packFiles(m, m.config.Dir) {
		packedAt, _ := strconv.ParseInt(filepath.Base(pack)[12:24], 16, 64)
		later = time.UnixMilli(max(later.UnixMilli(), packedAt+1))
	}

	elsewhere := m.TempDir()
	source := storetest.OpenDisk(m.T, disk.Config{Dir: elsewhere, Synchronous: true,
		Now: func() time.Time { return later }})
	c.apply(m.T, source)
	must(m, source.Close())
	m.expect(c, true)

	m.isCopying.Store(true)
	defer m.isCopying.Store(false)

	copyRecords(m, elsewhere, m.config.Dir, func(size int) int { return m.random.IntN(size) >> m.random.IntN(8) }, func() {
		for _, d := range []*disk.Store{m.processes[0], m.processes[1], m.reader} {
			must(m, d.Flush(m.Context()))
			m.checkUninformed("half a copy", d)
			must(m, d.Flush(m.Context()))
		}
	})
	return "copies"
}

func (m *diskModel) hasFile(k int) bool {
	hash := store.KeyOf(modelKey(k)).String()
	paths, err := filepath.Glob(filepath.Join(m.config.Dir, "responses-v1", hash[:2], hash[:14]+"*"))
	must(m, err)
	return len(paths) > 0
}

// countCopiedPacks does what the tier does within a minute, or at its next write to the packs' directory. The count may
// show that the tier is past its own limit, where a mirror evicts too, once it has stored something.
func (m *diskModel) countCopiedPacks() {
	d := storetest.OpenDisk(m.T, m.config)
	d.Put(m.Context(), storetest.Sample("first write", 10), time.Hour)
	must(m, d.Flush(m.Context()))
	must(m, d.Close())

	if d.Stats().Evictions > 0 {
		m.mayHaveLost()
	}
}

func (m *diskModel) changeOnFullDisk(d *disk.Store) string {
	// Only the full disk may be left as a cause of evictions.
	if m.config.KeepWhenFull {
		m.countCopiedPacks()
	}

	if os.WriteFile(m.filler, make([]byte, 6<<20), 0o644) == nil {
		m.Fatal("the disk is not full")
	}
	defer os.Remove(m.filler)

	m.version++
	c := changeOf(m.version)
	before := d.Stats().Evictions
	c.apply(m.T, d)

	// A mirror keeps the older version, and an edge removes it.
	m.expect(c, c.isDelete || !m.config.KeepOlder)
	for _, k := range c.keys {
		m.keys[k].isSure = m.keys[k].isSure && m.config.KeepOlder
	}

	if m.config.KeepWhenFull && d.Stats().Evictions != before {
		m.Fatalf("a full disk has made a mirror evict: %+v", d.Stats())
	}
	return "full disks"
}

func (m *diskModel) purge(d *disk.Store) string {
	c := change{keys: m.random.Perm(modelKeys)[:1+m.random.IntN(modelKeys)], isDelete: true}

	var keys []string
	for _, k := range c.keys {
		keys = append(keys, modelKey(k))
	}
	_, err := d.Erase(m.Context(), func(head disk.RecordHead) bool { return slices.Contains(keys, head.Key) })
	must(m, err)

	m.expect(c, true)
	wantNoTrace(m, m.config.Dir, keys...)
	return "purges"
}

// crowd stores other batches of half the tier's size.
func (m *diskModel) crowd(d *disk.Store) string {
	m.version++
	putBatch(m, d, fmt.Sprint("crowd ", m.version, " "), 200, 10_000)
	return "crowds"
}

// kill lets a third process make changes, and ends it in the middle of one.
func (m *diskModel) kill() string {
	child := exec.Command(os.Args[0], "-test.run=^TestDiskAgainstAModel$")
	child.Env = append(os.Environ(), victimFolder+"="+m.config.Dir, fmt.Sprint(childFirst, "=", m.version+1))
	out, err := child.StdoutPipe()
	must(m, err)
	must(m, child.Start())

	delay := time.Duration(m.random.IntN(3000)) * time.Microsecond
	lines := bufio.NewScanner(out)
	for isFirst := true; lines.Scan(); isFirst = false {
		if isFirst {
			time.AfterFunc(delay, func() { child.Process.Kill() })
		}
		if !strings.HasPrefix(lines.Text(), "done") {
			m.Fatalf("the third process says %q", lines.Text())
		}

		m.version++
		m.expect(changeOf(m.version), true)
	}
	must(m, lines.Err())
	child.Wait()

	m.version++
	m.expect(changeOf(m.version), false)

	// Its evictions are not counted here.
	if m.processes[0].Stats().Bytes > m.config.Bytes/2 {
		m.mayHaveLost()
	}
	return "kills"
}

func changeUntilKilled(t *testing.T, dir string) {
	d := storetest.OpenDisk(t, disk.Config{Dir: dir, Synchronous: true})
	first, _ := strconv.Atoi(os.Getenv(childFirst))

	for version := first; version < first+20; version++ {
		changeOf(version).apply(t, d)
		fmt.Println("done")
	}
	os.Exit(0)
}

// truncate cuts a pack off. That may cost the records behind the cut, and no others.
func (m *diskModel) truncate() string {
	packs := packFiles(m, m.config.Dir)
	if len(packs) == 0 {
		return "idle steps"
	}

	pack := packs[m.random.IntN(len(packs))]
	content, err := os.ReadFile(pack)
	must(m, err)
	cut := m.random.IntN(len(content) + 1)
	if m.random.IntN(4) == 0 {
		cut = min(cut, m.random.IntN(100)) // within the table
	}
	must(m, os.Truncate(pack, int64(cut)))

	for k := range m.keys {
		state := &m.keys[k]
		at := strings.Index(string(content), modelKey(k))
		if at >= 0 && at+17_000 > cut {
			state.current, state.isSure = slices.Clone(state.stored), false
		}
	}

	// Each process removes the damaged records that it meets, with their older copies.
	for _, d := range m.processes {
		m.checkUninformed("truncations", d)
		must(m, d.Flush(m.Context()))
	}
	return "truncations"
}

// spoilHints damages the files that may cost no record.
func (m *diskModel) spoilHints() string {
	file := []string{journalFile(m.config.Dir), ledgerFile(m.config.Dir)}[m.random.IntN(4)/3]
	content, _ := os.ReadFile(file)

	if m.random.IntN(3) == 0 && file == journalFile(m.config.Dir) {
		os.Remove(file)
	} else {
		must(m, os.WriteFile(file, content[:m.random.IntN(len(content)+1)], 0o644))
	}
	return "spoilt hints"
}
