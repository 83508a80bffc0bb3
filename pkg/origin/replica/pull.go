package replica

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/protocol/manifest"
	"mirrornet/pkg/transport/sitefetch"
)

// Config configures [Pull] and a [Follower].
type Config struct {
	Dir     string      // the replica's data folder; it is created if needed
	Sources []Source    // in the order of preference
	Keys    []PublicKey // one of them must have signed the manifest

	Species, Kinds []string // select databases as in origin load; the default is all
	Archives       []string // names, or all; without any, a pull leaves the folder's archives alone
	Bandwidth      int64    // in bytes a second; 0 is no limit
	Connections    int      // to each source; 0 is the default
	AllowOlder     bool     // accepts a publication whose serial is not above the folder's
	Replace        bool     // allows to delete databases that were loaded into the folder

	// Both may be nil. Note reports the failure of a source, and must be safe for concurrent use.
	Progress func(Progress)
	Note     func(format string, args ...any)
}

// Report tells what a pull did.
type Report struct {
	Serial      int64    `json:"serial"`
	Changed     bool     `json:"changed"`
	Databases   int      `json:"databases"` // that the replica holds
	Lacking     int      `json:"lacking"`
	Fetched     []string `json:"fetched"`
	Removed     []string `json:"removed"`           // databases
	Bytes       int64    `json:"bytes"`             // of the fetched files
	Transferred int64    `json:"transferred_bytes"` // from the sources
	KeptBytes   int64    `json:"kept_bytes"`        // of replaced files that a running origin still uses

	PulledArchives  []string `json:"pulled_archives,omitempty"` // that are new or were mended
	RemovedArchives []string `json:"removed_archives,omitempty"`

	archives []archivePull // for pullArchives
	unread   []offer       // those that may have a higher serial, and whose manifest could not be fetched
}

const (
	// maxPasses limits how often a pull turns to a publication that appeared while it ran.
	maxPasses = 5

	// readerWait is how long a pull waits for running origins to let go of the files that it replaced.
	readerWait = 2 * time.Second
)

// puller is one pull.
type puller struct {
	Config
	meter  *meter
	stamps stamps
}

// Pull makes a folder a replica of the newest publication of some sources. Readers see the change at once, after all
// files are verified. After an error, the next Pull resumes the downloads.
func Pull(ctx context.Context, c Config) (Report, error) {
	report, err := pullOffers(ctx, c, readOffers(ctx, c.Sources, c.Keys), stamps{})
	if err != nil {
		return report, err
	}

	err = report.pullArchives(ctx, c.Dir, stamps{})
	return report, err
}

// pullOffers pulls the current release of the newest of some offers. It updates known.
func pullOffers(ctx context.Context, c Config, offers []offer, known stamps) (Report, error) {
	if c.Note == nil {
		c.Note = func(string, ...any) {}
	}
	p := &puller{Config: c, meter: newMeter(c.Bandwidth), stamps: known}
	p.meter.connections = sitefetch.NewConnections(cmp.Or(c.Connections, connectionsFor(c.Bandwidth)))

	for pullNewest := 1; ; pullNewest++ {
		report, err := p.pullNewest(ctx, slices.Clone(offers))
		if !errors.As(err, new(unavailableError)) || ctx.Err() != nil || pullNewest == maxPasses {
			return report, err
		}

		current := readOffers(ctx, c.Sources, c.Keys)
		if !hasNewSignature(offers, current) {
			return report, err
		}

		c.Note("a source has a new publication; fetching that instead")
		offers = current
	}
}

// hasNewSignature reports whether a source has a valid signature now that it did not have before.
func hasNewSignature(before, now []offer) bool {
	for i, o := range now {
		if o.signature != nil && !sameSignatures(before[i:i+1], now[i:i+1]) {
			return true
		}
	}
	return false
}

// pullNewest pulls the newest of some offers.
func (p *puller) pullNewest(ctx context.Context, offers []offer) (Report, error) {
	next, err := p.newest(ctx, offers)
	if err != nil {
		return Report{}, err
	}
	for _, o := range offers {
		if o.err != nil {
			p.Note("%s: %v", o.source, o.err)
		}
	}

	lacks, gone, err := lacking(next.manifest, folder.Selection{Species: p.Species, Kinds: p.Kinds}, readPast(p.Dir))
	if err != nil {
		return Report{}, err
	}
	for _, name := range gone.Species {
		p.Note("the publisher has removed %s, so the replica goes on without it; you can take it out of --species", name)
	}

	files, err := filesOf(next.manifest, lacks)
	if err != nil {
		return Report{}, err
	}

	c := &change{puller: p, next: next, lacks: lacks, gone: gone, archives: p.chooseArchives(ctx, next.signature)}
	return c.lockAndRun(ctx, files, offers)
}

// change brings a folder to a publication.
type change struct {
	*puller
	writer *folder.Writer
	next   *publication
	lacks  map[string]bool
	gone   folder.Selection

	archives        []archivePull // that the folder is to hold
	isListedArchive bool          // the folder is such an archive
}

func (c *change) lockAndRun(ctx context.Context, files []file, offers []offer) (_ Report, err error) {
	heir, inherits := ownerOfPulledFiles(c.Dir)
	c.writer, err = folder.LockToPull(c.Dir)
	if err != nil {
		return Report{}, explainPermission(err, c.Dir)
	}
	defer func() { err = errors.Join(err, c.writer.Close()) }()

	report, err := c.run(ctx, files, offers)

	if inherits {
		if err := heir.handOver(c.Dir); err != nil {
			c.Note("the owner of %s may be unable to pull updates: %v", c.Dir, err)
		}
	}
	return report, explainPermission(err, c.Dir)
}

func (c *change) run(ctx context.Context, files []file, offers []offer) (Report, error) {
	text, signature, err := c.writer.Signed()
	if err != nil {
		return Report{}, err
	}

	if err := c.checkArchiveStays(ctx, text); err != nil {
		return Report{}, err
	}
	if err := c.checkOwnData(); err != nil {
		return Report{}, err
	}

	sameManifest := bytes.Equal(text, c.next.text)
	if !sameManifest {
		if err := c.checkSuccession(signature); err != nil {
			return Report{}, err
		}
	}

	// Files of an earlier change may take the room for this one.
	if _, err := c.writer.Clean(ctx, 0); err != nil {
		return Report{}, err
	}

	missing, err := c.missingFiles(ctx, files)
	if err != nil {
		return Report{}, err
	}

	fetched, removedArchives, err := c.stage(ctx, missing, offers)
	if err != nil {
		return Report{}, explainFullDisk(err)
	}

	report := c.describe(fetched)
	report.archives, report.RemovedArchives = c.archives, removedArchives
	report.unread = slices.DeleteFunc(offers, func(o offer) bool { return o.err == nil || !o.mayBeNewer(c.next) })
	report.Changed = !sameManifest || len(missing) > 0 || !c.sameHoldings()
	if report.Changed {
		if err := c.commit(ctx, missing); err != nil {
			return Report{}, explainFullDisk(err)
		}
	}
	report.Changed = report.Changed || len(removedArchives) > 0

	c.keepStamps(files)
	c.stamp(manifest.Name, "replica.json")

	report.KeptBytes, err = c.finish(ctx)
	if err != nil {
		return report, fmt.Errorf("%s has the new data, but: %w", c.Dir, explainFullDisk(err))
	}
	return report, nil
}

// stage links or downloads the missing files, and returns the latter. Retired archives make room for them.
func (c *change) stage(
	ctx context.Context, missing []file, offers []offer,
) (fetched []file, removedArchives []string, err error) {
	// The commit links the files, so it would fail after the whole download.
	if len(missing) > 0 {
		if err := folder.CheckLinks(c.Dir); err != nil {
			return nil, nil, fmt.Errorf("%w; give --db a folder on another disk", err)
		}
	}
	if err := c.pruneStaged(missing); err != nil {
		return nil, nil, err
	}

	fetched, err = c.linkKnown(ctx, missing)
	if err != nil {
		return nil, nil, err
	}
	removedArchives = c.prepareArchives()

	err = c.fetchAll(ctx, fetched, offers)
	if errors.Is(err, errNoRoom) || folder.IsFull(err) {
		if hasMadeRoom := c.makeRoom(); hasMadeRoom {
			err = c.fetchAll(ctx, fetched, offers)
		}
	}
	return fetched, removedArchives, err
}

// checkSuccession fails if the publication must not replace the folder's manifest, whose signature may be nil.
func (c *change) checkSuccession(signature []byte) error {
	current, next := c.writer.Manifest(), c.next.manifest
	if c.AllowOlder || next.Serial > current.Serial {
		return nil
	}
	if !c.writer.IsReplica() && !c.trusts(signature) {
		return nil // the serials of unrelated folders say nothing
	}

	raise := fmt.Sprintf("publish it again, and if that is not enough, with --serial %d", current.Serial+1)
	if next.Serial == current.Serial {
		return fmt.Errorf("the published manifest differs from that of %s, but both have the serial %d; "+
			"if the source is a new folder or a restored backup, %s", c.Dir, next.Serial, raise)
	}
	return fmt.Errorf("the published manifest is older than that of %s: its serial is %d instead of %d; "+
		"if the source is a new folder or a restored backup, %s; otherwise wait until it has caught up, "+
		"or run origin pull again with --allow-older to go back", c.Dir, next.Serial, current.Serial, raise)
}

// trusts reports whether one of the keys made a signature.
func (c *change) trusts(signature []byte) bool {
	signed, err := parseSignature(signature)
	if err != nil {
		return false
	}

	_, err = signed.signer(c.Keys)
	return err == nil
}

// checkOwnData fails if the pull would delete a database that was loaded into the folder.
func (c *change) checkOwnData() error {
	if c.Replace || c.writer.IsReplica() {
		return nil
	}

	stays := map[manifest.File]bool{}
	for _, d := range c.next.manifest.Databases {
		for _, f := range d.Files() {
			stays[f] = !c.lacks[d.Name]
		}
	}

	isLost := func(d manifest.Database) bool {
		return slices.ContainsFunc(d.Files(), func(f manifest.File) bool {
			_, err := c.writer.Stat(f)
			return !stays[f] && !errors.Is(err, folder.ErrIncomplete)
		})
	}
	refuse := func(what string) error {
		return fmt.Errorf("%s is no replica, and the pull would delete %s; choose another folder, "+
			"or run origin pull again with --replace", c.Dir, what)
	}

	for _, d := range c.writer.Manifest().Databases {
		if isLost(d) {
			return refuse("its database " + d.Name)
		}
	}

	// A rollback has only set the withdrawn releases aside, and they may never have left the folder.
	history := c.writer.History()
	for _, r := range slices.Concat(history.Withdrawn, history.Spared) {
		if i := slices.IndexFunc(r.Databases, isLost); i >= 0 {
			return refuse(fmt.Sprintf("the database %s of its release %d", r.Databases[i].Name, r.Serial))
		}
	}
	return nil
}

// sameHoldings reports whether the folder is a replica of the wanted databases.
func (c *change) sameHoldings() bool {
	differs := func(d manifest.Database) bool { return c.writer.Holds(d.Name) == c.lacks[d.Name] }
	return c.writer.IsReplica() && !slices.ContainsFunc(c.next.manifest.Databases, differs)
}

// describe must be called before commit.
func (c *change) describe(fetched []file) Report {
	m := c.next.manifest
	report := Report{Serial: m.Serial, Databases: len(m.Databases) - len(c.lacks), Lacking: len(c.lacks),
		Fetched: namesOf(fetched), Removed: []string{}, Bytes: totalSize(fetched), Transferred: c.meter.bytes.Load()}

	stays := map[string]bool{}
	for _, d := range m.Databases {
		stays[d.Name] = !c.lacks[d.Name]
	}
	for _, d := range c.writer.Manifest().Databases {
		if c.writer.Holds(d.Name) && !stays[d.Name] {
			report.Removed = append(report.Removed, d.Name)
		}
	}
	return report
}

// commit switches the folder. The downloads keep their names until finish, so an interruption loses none.
func (c *change) commit(ctx context.Context, fetched []file) error {
	for _, f := range fetched {
		if err := c.writer.AddPulled(c.staged(f), f.File); err != nil {
			return err
		}
		c.stamp(f.Path)
	}

	if err := ctx.Err(); err != nil {
		return err
	}
	return c.writer.CommitPulled(c.next.text, c.next.signature.text, slices.Sorted(maps.Keys(c.lacks)), c.gone)
}

// finish makes the folder a source for others, and deletes what it no longer needs.
func (c *change) finish(ctx context.Context) (kept int64, err error) {
	if err := errors.Join(c.pruneStaged(nil), c.writer.Publish(c.next.text, c.next.signature.text)); err != nil {
		return 0, err
	}

	published := manifest.PublishedPath(c.next.text)
	c.stamp(manifest.SignatureName, published, published+".minisig")

	return c.writer.Clean(ctx, readerWait)
}
