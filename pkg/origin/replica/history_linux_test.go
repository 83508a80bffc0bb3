package replica

import (
	"context"
	"encoding/json/v2"
	"errors"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/genome/load/vcfscan"
	"mirrornet/pkg/protocol/manifest"
	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/test/kit/tabixtest"
)

var (
	historySeed  = flag.Uint64("history-seed", 1, "the seed of TestRandomHistory")
	historySteps = flag.Int("history-steps", 0, "the commands of TestRandomHistory (default: 120, or 600 without -short)")
)

// A dataSet holds the release of each species. No two loads have the same release.
type dataSet map[string]int

func dataSetOf(m *manifest.Manifest) dataSet {
	set := dataSet{}
	for _, d := range m.Databases {
		set.add(d.Owner, d.SchemaVersion)
		for _, vcf := range d.VariantFiles() {
			set.addVCF(vcf.Name)
		}
	}
	return set
}

func (s dataSet) add(species string, release int) {
	if species != withVariants {
		s[species] = release
	}
}

// addVCF counts a file of the species whose release is the number of its latest VCF file.
func (s dataSet) addVCF(name string) {
	release, _ := strconv.Atoi(name)
	s[withVariants] = max(s[withVariants], release)
}

func (s dataSet) is(other dataSet) bool { return maps.Equal(s, other) }

func (s dataSet) less(species string) dataSet {
	rest := maps.Clone(s)
	delete(rest, species)
	return rest
}

type verb string

const (
	loads          verb = "load"
	publishes      verb = "publish"
	rollsBack      verb = "rollback"
	removesSpecies verb = "remove species"
	removesSerial  verb = "remove serial"
	keeps          verb = "keep"
	archives       verb = "archive"
	retires        verb = "remove archive"
)

// A command is one change of a folder, and what befalls it.
type command struct {
	Verb    verb
	Species string
	Release int
	Serial  int64
	Archive string

	// These describe a load of withVariants.
	HasGenes bool
	Source   string

	// The process is killed at its first event of a kind in a directory of the folder.
	KillIn string
	KillAt int

	IsFull                bool
	FreePages, FreeInodes uint64
}

// A place holds the paths of a test. Only Dir is on the small disk.
type place struct{ Dir, Scratch string }

func (c command) run(ctx context.Context, at place) error {
	config := PublishConfig{Dir: at.Dir, KeyFile: at.Scratch + "/key", Now: time.Now, Note: func(string, ...any) {}}

	var err error
	switch c.Verb {
	case loads:
		err = c.load(ctx, at)
	case publishes:
		_, err = Publish(ctx, config)
	case rollsBack:
		err = Rollback(ctx, RollbackConfig{PublishConfig: config, To: c.Serial, Done: func(RollbackReport) {}})
	case removesSpecies:
		_, err = load.Remove(ctx, load.RemoveConfig{DB: at.Dir, Names: []string{c.Species}, KeepArchives: true})
	case removesSerial:
		_, err = load.Remove(ctx, load.RemoveConfig{DB: at.Dir, Names: []string{strconv.FormatInt(c.Serial, 10)},
			KeepArchives: true})
	case keeps:
		err = Keep(at.Dir, c.Serial)
	case archives:
		_, err = Archive(ctx, at.Dir, c.Archive, c.Serial)
	case retires:
		_, err = RemoveArchive(ctx, at.Dir, c.Archive)
	}
	return err
}

func (c command) load(ctx context.Context, at place) (err error) {
	switch {
	case c.Species != withVariants:
		_, err = load.Run(ctx, load.Config{From: c.dump(at), DB: at.Dir})
	case c.HasGenes:
		_, err = load.Genome(ctx, load.GenomeConfig{DB: at.Dir, Species: c.Species, Assembly: "v1",
			Annotation: at.Scratch + "/genes.gff3", Variants: c.vcf(at), Source: c.Source, Older: vcfscan.ReplaceOlder})
	default:
		_, err = load.Add(ctx, load.AddConfig{DB: at.Dir, Species: c.Species, Variants: []string{c.vcf(at)},
			Source: c.Source, Older: vcfscan.ReplaceOlder})
	}
	return err
}

func (c command) vcf(at place) string { return fmt.Sprintf("%s/%d", at.Scratch, c.Release) }

// writeVariants writes the genome of withVariants, and a VCF file with a chunk on each of its first sequences.
func (c command) writeVariants(t *testing.T, at place, sequences int) {
	genes := "1\tx\tgene\t1\t4\t.\t+\t.\tID=g1\n1\tx\texon\t1\t4\t.\t+\t.\tParent=g1\n##FASTA\n>1\nACGT\n>2\nACGT\n"
	must(t, os.WriteFile(at.Scratch+"/genes.gff3", []byte(genes), 0o644))

	records := "#CHROM\tPOS\tID\tREF\tALT\tQUAL\tFILTER\tINFO\n"
	for sequence := range sequences {
		records += fmt.Sprintf("%d\t1\trs%d\tA\tT\t.\t.\t.\n", sequence+1, c.Release)
	}
	tabixtest.Write(t, c.vcf(at), records, 1, 2, 2)
}

// dump returns the folder of a load's files. As in Ensembl, each release of a database has another name.
func (c command) dump(at place) string {
	return fmt.Sprintf("%s/%s_core_%d_1", at.Scratch, c.Species, c.Release)
}

func (c command) writeDump(t *testing.T, at place) {
	const table = "CREATE TABLE meta (meta_id int PRIMARY KEY, species_id int, meta_key varchar(40), " +
		"meta_value varchar(255));\n"
	rows := fmt.Sprintf("1\t\\N\tschema_version\t%d\n2\t1\tspecies.production_name\t%s\n", c.Release, c.Species)

	must(t, os.Mkdir(c.dump(at), 0o755))
	must(t, os.WriteFile(c.dump(at)+"/table.sql", []byte(table), 0o644))
	must(t, os.WriteFile(c.dump(at)+"/meta.txt", []byte(rows), 0o644))
}

// These are events of F_NOTIFY in fcntl(2).
const (
	onCreate = 0x4
	onDelete = 0x8
	onRename = 0x10
)

// dieAt makes the kernel kill this process at an event in a directory. So a busy machine hits the same moments.
func dieAt(dir string, event int) error {
	fd, err := syscall.Open(dir, syscall.O_RDONLY, 0)
	if err != nil {
		return err
	}

	for _, call := range [][2]int{{syscall.F_SETSIG, int(syscall.SIGKILL)}, {syscall.F_NOTIFY, event}} {
		_, _, errno := syscall.Syscall(syscall.SYS_FCNTL, uintptr(fd), uintptr(call[0]), uintptr(call[1]))
		if errno != 0 {
			return errno
		}
	}
	return nil
}

// A sight is what a folder has at one time.
type sight struct {
	current, served *manifest.Manifest
	history         folder.History
	waits           bool
	archives        map[string]archiveSight
}

// all returns each data set that the folder can still serve.
func (s sight) all() []dataSet {
	sets := []dataSet{dataSetOf(s.current)}
	for _, r := range s.history.Releases() {
		sets = append(sets, dataSetOf(r.Manifest))
	}
	return sets
}

func (s sight) String() string {
	return fmt.Sprintf("served %v of %v (%d previous)", dataSetOf(s.served), s.all(), len(s.history.Previous))
}

// A trial changes a folder at random while an origin serves it and a replica pulls it.
type trial struct {
	*testing.T
	place
	random  *rand.Rand
	replica Config
	partial Config         // names two species, which come and go
	release int            // of the last load
	kept    map[int64]bool // the serials that were spared, and not removed since

	seen        sight
	files       map[manifest.File]bool // all that any manifest has had
	goneSerials map[int64]bool
	hasReserve  bool // no kill or full disk can have cost the reserve
	counts      map[string]int

	switched chan dataSet // by the origin
	serves   dataSet
}

const (
	diskOptions = "size=64m,nr_inodes=2000"

	insideVariable  = "REPLICA_TEST_HISTORY"
	commandVariable = "REPLICA_TEST_COMMAND"
)

// childPlan is the value of commandVariable.
type childPlan struct {
	Command command
	Place   place
}

// TestRandomHistory draws loads, publications, rollbacks, removals, releases to keep and archives. One species has VCF
// files, of which the longer ones get segments. Some commands are killed, and some meet a full disk.
func TestRandomHistory(t *testing.T) {
	race.SkipCostly(t)

	switch {
	case os.Getenv(commandVariable) != "":
		var plan childPlan
		must(t, json.Unmarshal([]byte(os.Getenv(commandVariable)), &plan))
		must(t, dieAt(filepath.Join(plan.Place.Dir, plan.Command.KillIn), plan.Command.KillAt))
		must(t, plan.Command.run(t.Context(), plan.Place))

	case os.Getenv(insideVariable) != "":
		runTrial(t)

	default:
		child := exec.Command(os.Args[0], "-test.v", "-test.run=^"+t.Name()+"$", fmt.Sprint("-test.short=", testing.Short()),
			fmt.Sprint("-history-seed=", *historySeed), fmt.Sprint("-history-steps=", *historySteps))
		child.Env = append(os.Environ(), insideVariable+"=1", "MIRRORNET_SEGMENT_CHUNKS=2")
		child.SysProcAttr = &syscall.SysProcAttr{Unshareflags: syscall.CLONE_NEWNS}

		out, err := child.CombinedOutput()
		if errors.Is(err, os.ErrPermission) {
			t.Skipf("a mount namespace needs root: %v", err)
		}
		t.Logf("%s", out)
		must(t, err)
	}
}

func runTrial(t *testing.T) {
	tr := &trial{T: t, place: place{t.TempDir(), t.TempDir()}, random: rand.New(rand.NewPCG(*historySeed, 0)),
		release: 100, files: map[manifest.File]bool{}, goneSerials: map[int64]bool{}, counts: map[string]int{},
		kept: map[int64]bool{}, switched: make(chan dataSet, 100)}
	must(t, syscall.Mount("tmpfs", tr.Dir, "tmpfs", 0, diskOptions))
	defer syscall.Unmount(tr.Dir, syscall.MNT_DETACH)
	must(t, os.Mkdir(filepath.Join(tr.Dir, manifest.ArchivesDir), 0o755)) // for dieAt

	for _, species := range trialSpecies {
		must(t, tr.loadOf(species).run(t.Context(), tr.place))
	}
	p := &publisher{t: t, dir: tr.Dir, keyFile: tr.Scratch + "/key"}
	p.publish()
	tr.replica, tr.seen = p.newReplica(), tr.look()
	tr.replica.Archives = []string{manifest.AllArchives}
	defer tr.startOrigin()()

	tr.partial = p.newReplica()
	tr.partial.Species = trialSpecies[:2]
	pull(t, tr.partial)

	steps := *historySteps
	if steps == 0 && testing.Short() {
		steps = 120
	} else if steps == 0 {
		steps = 600
	}

	for step := range steps {
		c, before := tr.draw(), tr.seen
		err := tr.execute(c)
		tr.seen = tr.look()

		tr.checkEffect(c, err, before, tr.seen)
		tr.checkNothingReturns(before, tr.seen)
		tr.checkKept(c, err, before, tr.seen)
		tr.checkArchives(c, err, before, tr.seen)
		tr.checkOrigin(before, tr.seen)
		tr.checkOffer()

		if t.Failed() {
			t.Fatalf("seed %d, step %d: %+v gave %v\nbefore: %v\nafter: %v", *historySeed, step, c, err, before, tr.seen)
		}
	}

	for _, outcome := range slices.Sorted(maps.Keys(tr.counts)) {
		t.Logf("%4d %s", tr.counts[outcome], outcome)
	}
}

func (tr *trial) startOrigin() (stop func()) {
	unused := make(chan struct{})
	close(unused)

	follower, err := genomedb.OpenFollower(tr.Context(), genomedb.FollowConfig{
		Config: genomedb.Config{SQLite: tr.Dir, Publication: true}, Every: 2 * time.Millisecond,
		Switch: func(ctx context.Context, r *genomedb.Registry) (<-chan struct{}, error) {
			set := dataSet{}
			for _, d := range r.Databases() {
				set.add(d.Owner, d.SchemaVersion)
				for _, vcf := range d.VariantFiles() {
					set.addVCF(vcf.Name)
				}
			}
			tr.switched <- set
			return unused, nil
		}})
	must(tr, err)
	tr.serves = dataSetOf(tr.seen.served)

	ctx, cancel := context.WithCancel(tr.Context())
	var running sync.WaitGroup
	running.Go(func() { follower.Run(ctx) })

	return func() {
		cancel()
		running.Wait()
		must(tr, follower.Close())
	}
}

func pick[T any](random *rand.Rand, choices ...T) T { return choices[random.IntN(len(choices))] }

const withVariants = "bos_fictus"

var trialSpecies = []string{"avis_ficta", withVariants, "canis_fictus"}

func (tr *trial) loadOf(species string) command {
	tr.release++
	c := command{Verb: loads, Species: species, Release: tr.release}
	if species != withVariants {
		c.writeDump(tr.T, tr.place)
		return c
	}

	isLoaded := tr.seen.current != nil && dataSetOf(tr.seen.current)[species] != 0
	c.HasGenes = !isLoaded || tr.random.IntN(4) == 0
	c.Source = pick(tr.random, "a", "b", "c")
	c.writeVariants(tr.T, tr.place, pick(tr.random, 1, 2))
	return c
}

// draw returns a command that the folder has no reason to refuse.
func (tr *trial) draw() command {
	s := tr.seen
	some := pick(tr.random, s.history.Releases()...)
	wanted := pick(tr.random, loads, loads, loads, publishes, publishes, rollsBack, rollsBack,
		removesSpecies, removesSerial, keeps, archives, archives, retires)
	name := pick(tr.random, "a", "b", "c")
	_, isTaken := s.archives[name]

	c := command{Verb: wanted}
	switch {
	case wanted == publishes && len(s.current.Databases) > 0:
	case wanted == rollsBack && len(s.history.Previous) > 0 && s.history.Published.Has(s.current): // without a serial
	case wanted == rollsBack:
		c.Serial = some.Serial
	case wanted == removesSpecies && len(some.Databases) > 0:
		c.Species = pick(tr.random, some.Databases...).Owner
	case wanted == removesSerial && some != s.history.Published && some.Serial != s.current.Serial:
		c.Serial = some.Serial
	case wanted == keeps && len(some.Databases) > 0:
		c.Serial = some.Serial
	case wanted == archives && !isTaken && len(some.Databases) > 0 && !slices.Contains(s.history.Withdrawn, some):
		c.Archive, c.Serial = name, some.Serial
	case (wanted == archives || wanted == retires) && isTaken:
		c.Verb, c.Archive = retires, name
	default:
		c = tr.loadOf(pick(tr.random, trialSpecies...))
	}

	switch tr.random.IntN(5) {
	case 0, 1:
		c.KillIn = pick(tr.random, ".", ".", ".retired", "published", "published", "databases")
		if c.Archive != "" {
			c.KillIn = manifest.ArchivesDir
		}
		c.KillAt = pick(tr.random, onCreate, onDelete, onRename)
	case 2:
		c.IsFull = true
		c.FreePages, c.FreeInodes = pick[uint64](tr.random, 0, 0, 1, 3, 30), pick[uint64](tr.random, 0, 2, 100, 100)
	}
	return c
}

var errKilled = errors.New("killed")

func (tr *trial) execute(c command) (err error) {
	if c.IsFull {
		var disk syscall.Statfs_t
		must(tr, syscall.Statfs(tr.Dir, &disk))
		limits := fmt.Sprintf("nr_blocks=%d,nr_inodes=%d", disk.Blocks-disk.Bfree+c.FreePages,
			disk.Files-disk.Ffree+c.FreeInodes)

		must(tr, syscall.Mount("", tr.Dir, "", syscall.MS_REMOUNT, limits))
		defer func() { must(tr, syscall.Mount("", tr.Dir, "", syscall.MS_REMOUNT, diskOptions)) }()
	}

	if c.KillIn == "" {
		err = c.run(tr.Context(), tr.place)
	} else {
		err = tr.runInChild(c)
	}

	outcome := "done"
	switch {
	case errors.Is(err, errKilled):
		outcome = "killed"
	case err != nil:
		outcome = "failed on a full disk"
	case c.IsFull:
		outcome = "done on a full disk"
	}
	tr.counts[string(c.Verb)+": "+outcome]++

	// A full disk may stop what needs room. It stops the other commands only if an earlier fault has cost the reserve.
	needsRoom := c.Verb == loads || c.Verb == publishes || c.Verb == archives || !tr.hasReserve
	mayFail := errors.Is(err, errKilled) || (c.IsFull && needsRoom)
	if err != nil && !mayFail {
		tr.Errorf("the command has failed")
	}

	// The usual way to a full disk is a load, so that must leave the reserve.
	sparesReserve := c.Verb == loads && !errors.Is(err, errKilled)
	if c.Verb != retires { // which neither needs nor renews it
		tr.hasReserve = (err == nil && !c.IsFull) || (tr.hasReserve && sparesReserve)
	}
	return err
}

func (tr *trial) runInChild(c command) error {
	plan, err := json.Marshal(childPlan{c, tr.place})
	must(tr, err)

	child := exec.Command(os.Args[0], "-test.run=^"+tr.Name()+"$")
	child.Env = append(os.Environ(), commandVariable+"="+string(plan))
	out, err := child.CombinedOutput()

	switch {
	case err == nil:
		return nil
	case strings.Contains(err.Error(), "killed"):
		return errKilled
	}
	return fmt.Errorf("%w: %s", err, out)
}

// look reads the folder, and verifies the files of all that it keeps.
func (tr *trial) look() sight {
	current, err := folder.Open(tr.Dir)
	must(tr, err)
	defer current.Close()

	served, err := folder.OpenPublication(tr.Dir)
	must(tr, err)
	defer served.Close()

	s := sight{current.Manifest, served.Manifest, historyOf(tr.T, tr.Dir), !served.UnpublishedSince().IsZero(),
		tr.lookAtArchives(tr.Dir)}
	files := current.Manifest.OwnFiles()
	for _, r := range s.history.Releases() {
		files = append(files, r.OwnFiles()...)
	}

	if slices.ContainsFunc(s.served.Databases, func(d manifest.Database) bool { return len(d.Segments) > 0 }) {
		tr.counts["served with segments"]++
	}

	for _, f := range files {
		tr.files[f] = true
		if err := current.Verify(tr.Context(), f); err != nil {
			tr.Error(err)
		}
	}
	return s
}

// checkEffect requires a command to have its whole effect on the served data. One that has failed may have none.
func (tr *trial) checkEffect(c command, err error, before, after sight) {
	old, now := dataSetOf(before.served), dataSetOf(after.served)
	want, mustStay := old, before.all()

	switch c.Verb {
	case loads:
		mustStay = mustStay[1:]
		if err == nil && dataSetOf(after.current)[c.Species] != c.Release {
			tr.Error("the folder lacks the load")
		}

	case publishes:
		want = dataSetOf(before.current)
		if !now.is(old) {
			mustStay = []dataSet{old, want}
		}

	case rollsBack:
		target := before.history.Find(c.Serial)
		if c.Serial == 0 {
			target = before.history.Previous[0]
		}
		want = dataSetOf(target.Manifest)

	case removesSpecies:
		want = old.less(c.Species)
		hasSpecies := func(set dataSet) bool { return set[c.Species] != 0 }
		if err == nil && slices.ContainsFunc(after.all(), hasSpecies) {
			tr.Error("a release keeps the species")
		}

	case removesSerial:
		gone := dataSetOf(before.history.Find(c.Serial).Manifest)
		mustStay = slices.DeleteFunc(mustStay, gone.is)
		if err == nil && after.history.Find(c.Serial) != nil {
			tr.Error("the history keeps the release")
		}
	}

	isUnchanged := err != nil && now.is(old)
	if !now.is(want) && !isUnchanged {
		tr.Errorf("%v is served, want %v", now, want)
	}
	if !now.is(dataSetOf(after.current)) && !after.waits {
		tr.Error("nobody is told of the unpublished change")
	}

	for _, set := range mustStay {
		stays := func(kept dataSet) bool {
			return kept.is(set) || (c.Verb == removesSpecies && kept.is(set.less(c.Species)))
		}
		isEmptied := len(set) == 0 || (c.Verb == removesSpecies && len(set.less(c.Species)) == 0)
		if !isEmptied && !slices.ContainsFunc(after.all(), stays) {
			tr.Errorf("%v is lost", set)
		}
	}
}

// checkNothingReturns requires rising serials, and no database or release that the folder had given up.
func (tr *trial) checkNothingReturns(before, after sight) {
	if after.current.Serial < before.current.Serial || after.served.Serial < before.served.Serial {
		tr.Error("a serial has fallen")
	}

	for _, r := range before.history.Releases() {
		tr.goneSerials[r.Serial] = after.history.Find(r.Serial) == nil
	}
	for _, r := range after.history.Releases() {
		if tr.goneSerials[r.Serial] {
			tr.Errorf("the release %d has returned", r.Serial)
		}
	}

	for _, set := range after.all() {
		for species, release := range set {
			wasKept := slices.ContainsFunc(before.all(), func(old dataSet) bool { return old[species] == release })
			if !wasKept && release != tr.release {
				tr.Errorf("%s %d has returned", species, release)
			}
		}
	}
}

// checkKept requires that a spared release stays under its serial, and loses only what is removed.
func (tr *trial) checkKept(c command, err error, before, after sight) {
	if c.Verb == keeps && err == nil {
		tr.kept[c.Serial] = true
	}

	for serial := range tr.kept {
		was, now := dataSetOf(before.history.Find(serial).Manifest), after.history.Find(serial)
		rest := was
		if c.Verb == removesSpecies {
			rest = was.less(c.Species)
		}

		mayGo := len(rest) == 0 || (c.Verb == removesSerial && c.Serial == serial)
		switch {
		case mayGo && (now == nil || len(now.Databases) == 0):
			delete(tr.kept, serial)
		case now == nil:
			tr.Errorf("the kept release %d is lost", serial)
		case !dataSetOf(now.Manifest).is(was) && !dataSetOf(now.Manifest).is(rest):
			tr.Errorf("the kept release %d has become %v", serial, dataSetOf(now.Manifest))
		}
	}
}

// checkOrigin waits until the origin has followed. It must have served nothing in between.
func (tr *trial) checkOrigin(before, after sight) {
	old, now := dataSetOf(before.served), dataSetOf(after.served)

	for !tr.serves.is(now) || len(tr.switched) > 0 {
		select {
		case tr.serves = <-tr.switched:
		case <-time.After(time.Minute):
			tr.Errorf("the origin stays at %v", tr.serves)
			return
		}

		if !tr.serves.is(old) && !tr.serves.is(now) {
			tr.Errorf("the origin has served %v", tr.serves)
		}
	}
}

// checkOffer requires that only the served files are offered, and that a replica gets a publication that is whole.
func (tr *trial) checkOffer() {
	s, err := folder.OpenPublication(tr.Dir)
	must(tr, err)
	defer s.Close()

	isOffered := func(path string) bool {
		f, err := s.OpenPublished(tr.Context(), path)
		return err == nil && f.Close() == nil
	}

	for f := range tr.files {
		isServed := slices.Contains(s.Manifest.OwnFiles(), f)
		if isOffered(f.Path) != isServed || (isOffered(f.CompressedPath()) && !isServed) {
			tr.Errorf("%s is served: %v, and its offer differs", f.Path, isServed)
		}
	}

	// A removal has no key, so the signed manifest still lists the species.
	if s.KeyID() == "" {
		return
	}
	if got := pull(tr.T, tr.replica).Serial; got != s.Manifest.Serial {
		tr.Errorf("the replica has the serial %d, want %d", got, s.Manifest.Serial)
	}
	tr.checkReplicasArchives()
	tr.checkPartialReplica(s.Manifest)
}

// checkPartialReplica requires that a replica holds those of its species that are published, and no other.
func (tr *trial) checkPartialReplica(published *manifest.Manifest) {
	want := dataSetOf(published).less(trialSpecies[2])
	if len(want) < len(tr.partial.Species) {
		tr.counts["pull: names a removed species"]++
	}

	report := pull(tr.T, tr.partial)
	held := readPast(tr.partial.Dir).held
	if got := dataSetOf(&held); !got.is(want) || report.Serial != published.Serial {
		tr.Errorf("the partial replica has %v of serial %d, want %v of %d", got, report.Serial, want, published.Serial)
	}
}
