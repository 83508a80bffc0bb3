package purge

import (
	"cmp"
	"crypto/rand"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// LogConfig configures a [Log].
type LogConfig struct {
	Node string
	// Bytes limits the remembered purges. The default is 8 MiB.
	Bytes int
	// Issuers limits the processes that have ever issued a purge. Beyond it, the log starts again with a purge of
	// everything. It must exceed the number of nodes. The default is 4,096.
	Issuers int
}

// record is one purge.
type record struct {
	Issuer string `json:"issuer"`
	Number uint64 `json:"number"`
	Only   string `json:"only,omitempty"` // if set, the purge has no effect on other nodes
	Time   int64  `json:"time,omitempty"` // Unix milliseconds by the issuer's clock; zero if it is unknown
	Request

	compressed, packed func() []byte // nil unless the record is large
}

// weight is the record's share of [LogConfig.Bytes].
func (r *record) weight() int {
	items, bytes := r.size()
	return 128 + 32*items + bytes
}

// applied is a record in one node's order.
type applied struct {
	*record
	step  uint64
	stamp Stamp // of the log after the record
	at    time.Time
}

// mark is a point in one node's order of purges.
type mark struct {
	step  uint64
	stamp Stamp
}

// Log holds the recent purges. It is safe for concurrent use.
type Log struct {
	config   LogConfig
	issuer   string
	position atomic.Pointer[Position]

	mu        sync.RWMutex // guards the fields below
	version   version
	digest    digest
	step      uint64 // counts the changes of version
	floor     uint64 // responses from before this step count as purged
	floorName Stamp
	lastHard  Stamp           // see LastHard
	lastBroad mark            // see LastUrgent
	lastItems map[string]mark // the last hard purge of a URL or a tag, by dataset
	records   []applied       // oldest first
	steps     map[Stamp]uint64
	forgotten map[string]uint64 // the highest forgotten number of each issuer
	index     index
	stats     LogStats
	onChange  []func()
}

// LogStats are the figures of a [Log].
type LogStats struct {
	Issued, Applied uint64 // Applied includes Issued
	Gaps            uint64 // times that missed purges were no longer available
	Bytes           int
}

// NewLog returns an empty Log.
func NewLog(c LogConfig) *Log {
	c.Bytes, c.Issuers = cmp.Or(c.Bytes, 8<<20), cmp.Or(c.Issuers, 4096)
	l := &Log{config: c, issuer: strings.ToLower(rand.Text()[:13])}
	l.reset(0)
	l.position.Store(&Position{})
	return l
}

// OnChange registers a function that is called after new purges, before they are confirmed. It must not use l.
func (l *Log) OnChange(f func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.onChange = append(l.onChange, f)
}

// Position returns the current position. It returns nil if l is nil.
func (l *Log) Position() *Position {
	if l == nil {
		return nil
	}
	return l.position.Load()
}

// Stats returns the current figures.
func (l *Log) Stats() LogStats {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.stats
}

// Latest returns the latest stamp of a [Position.History] that l knows, or the empty stamp.
func (l *Log) Latest(history string) Stamp {
	l.mu.RLock()
	defer l.mu.RUnlock()
	for s := range strings.FieldsSeq(history) {
		if _, ok := l.steps[Stamp(s)]; ok {
			return Stamp(s)
		}
	}
	return ""
}

// Check returns the effect of the purges after stamp on a response.
func (l *Log) Check(stamp Stamp, s Subject) Verdict {
	selectors := s.selectors(make([]selector, 0, 16)) // a large batch must not be parsed under the lock
	l.mu.RLock()
	defer l.mu.RUnlock()
	since := l.steps[stamp]

	// The log lacks purges that may match, and treats them as one of everything.
	if since < l.floor && !s.OnlyItems {
		return Hard
	}

	switch last := l.index.match(&s, selectors); {
	case since < last.hard:
		return Hard
	case since < last.soft:
		return Soft
	}
	return Valid
}

// LastHard returns a stamp that changes whenever further responses may have become unusable: by a hard purge, or
// because purges were missed.
func (l *Log) LastHard() Stamp {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.lastHard
}

// LastUrgent is like [Log.LastHard], but a purge of only URLs and tags changes it only if one of them belongs to one of
// the datasets. The default dataset has the empty name.
func (l *Log) LastUrgent(datasets ...string) Stamp {
	l.mu.RLock()
	defer l.mu.RUnlock()

	last := l.lastBroad
	for _, dataset := range datasets {
		if items := l.lastItems[dataset]; items.step > last.step {
			last = items
		}
	}
	return last.stamp
}

// issue appends a new purge and returns its ID.
func (l *Log) issue(r record) string {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.appendOwn(&r)
	l.publish()
	return r.Issuer + "-" + strconv.FormatUint(r.Number, 10)
}

func (l *Log) appendOwn(r *record) {
	r.Issuer, r.Number = l.issuer, l.version.Counts[l.issuer]+1
	r.Time = time.Now().UnixMilli()
	l.stats.Issued++
	l.append(r)
}

func (l *Log) append(r *record) { l.appendAt(r, time.Now()) }

func (l *Log) appendAt(r *record, at time.Time) {
	if r.weight() > largeRecord {
		r.compressed = sync.OnceValue(func() []byte { return encode(r, true) })
		r.packed = sync.OnceValue(func() []byte { return appendPacked(nil, marshal(r)) })
	}
	l.advance(r.Issuer, r.Number)
	a := applied{r, l.step, l.digest.stamp(), at}
	l.records, l.steps[a.stamp] = append(l.records, a), a.step
	if r.Only == "" || r.Only == l.config.Node {
		l.index.add(a)
		if !r.Soft {
			l.noteHard(a)
		}
	}
	l.stats.Applied++
	for l.stats.Bytes += r.weight(); l.stats.Bytes > l.config.Bytes; {
		l.forgetOldest()
	}
}

// noteHard keeps what LastHard and LastUrgent return.
func (l *Log) noteHard(a applied) {
	l.lastHard = a.stamp
	if a.All || len(a.Prefixes) > 0 {
		l.lastBroad = mark{a.step, a.stamp}
	}

	for _, item := range slices.Concat(a.URLs, a.Tags) {
		dataset, _ := cutDataset(item)
		l.lastItems[dataset] = mark{a.step, a.stamp}
	}
}

func (l *Log) advance(issuer string, count uint64) {
	l.digest ^= term(issuer, l.version.Counts[issuer]) ^ term(issuer, count)
	l.version.Counts[issuer] = count
	l.step++
}

func (l *Log) forgetOldest() {
	a := l.records[0]
	l.records[0], l.records = applied{}, l.records[1:]
	l.stats.Bytes -= a.weight()
	l.forgotten[a.Issuer] = max(l.forgotten[a.Issuer], a.Number)
	l.index.remove(a.Request, a.step)
	delete(l.steps, a.stamp)
	if a.step > l.floor {
		l.setFloor(a.step, a.stamp)
	}
}

func (l *Log) setFloor(step uint64, stamp Stamp) {
	delete(l.steps, l.floorName)
	l.floor = step
	l.floorName = stamp
	l.steps[stamp] = step
}

// dropAllBefore makes all earlier responses count as purged, because the log lacks purges that may match them.
func (l *Log) dropAllBefore() {
	l.setFloor(l.step, l.digest.stamp())
	l.lastHard, l.lastBroad = l.floorName, mark{l.floor, l.floorName}
}

func (l *Log) reset(epoch uint64) {
	l.version, l.digest = version{epoch, map[string]uint64{}}, term("", epoch)
	l.records = nil
	l.steps = map[Stamp]uint64{}
	l.forgotten = map[string]uint64{}
	l.lastItems = map[string]mark{}
	l.index = newIndex()
	l.stats.Bytes = 0
}

// enterEpoch empties the log. A purge of everything replaces the old records, which other nodes may lack.
func (l *Log) enterEpoch(epoch uint64) {
	hadPurges := len(l.version.Counts) > 0
	l.reset(epoch)
	l.step++
	l.dropAllBefore()
	if hadPurges {
		l.appendOwn(&record{All: true})
	}
}

// publish makes the changes visible to requests.
func (l *Log) publish() {
	if len(l.version.Counts) > l.config.Issuers {
		l.enterEpoch(l.version.Epoch + 1)
	}
	p := &Position{stamp: l.digest.stamp(), version: version{l.version.Epoch, maps.Clone(l.version.Counts)}}
	p.history = string(p.stamp)
	p.group = p.stamp
	p.at = time.Now()

	if n := len(l.records) - frequentPurges; n >= 0 && p.at.Sub(l.records[n].at) < frequentPeriod {
		p.group = l.Position().group
	}
	p.halfFull = l.stats.Bytes > l.config.Bytes/2
	for back := 1; back < len(l.records); back *= 4 {
		p.history += " " + string(l.records[len(l.records)-1-back].stamp)
	}
	l.position.Store(p)
	for _, f := range l.onChange {
		f()
	}
}

// delta carries purges from one log to another.
type delta struct {
	Version   version           `json:"version"`             // of the sender
	Forgotten map[string]uint64 `json:"forgotten,omitempty"` // purges that the sender can no longer supply
	Records   []*record         `json:"records,omitempty"`
}

// since returns the purges that other lacks, oldest first, up to a total weight of limit.
func (l *Log) since(other version, limit int) *delta {
	l.mu.RLock()
	defer l.mu.RUnlock()
	d := &delta{Version: l.Position().version, Forgotten: map[string]uint64{}}
	if other.Epoch != l.version.Epoch {
		other = version{}
	}
	var missing uint64
	for issuer, count := range l.version.Counts {
		if l.forgotten[issuer] > other.Counts[issuer] {
			d.Forgotten[issuer] = l.forgotten[issuer]
		}
		missing += count - min(count, max(other.Counts[issuer], l.forgotten[issuer]))
	}
	for i := len(l.records) - 1; i >= 0 && uint64(len(d.Records)) < missing; i-- {
		if r := l.records[i].record; r.Number > max(other.Counts[r.Issuer], l.forgotten[r.Issuer]) {
			d.Records = append(d.Records, r)
		}
	}
	slices.Reverse(d.Records)
	for i, r := range d.Records {
		limit -= r.weight()
		if limit < 0 {
			d.Records = d.Records[:i]
			break
		}
	}
	return d
}

// isLargeRelayed reports whether r is a large purge that another process issued.
func (l *Log) isLargeRelayed(r *record) bool {
	return r.Issuer != l.issuer && r.weight() > largeRecord
}

// merge applies the purges of d that come next in their issuer's order.
func (l *Log) merge(d *delta) { l.mergeDated(d, nil) }

// mergeDated is merge for records that this node has applied before. times may be nil; see [Log.restoredTime].
func (l *Log) mergeDated(d *delta, times []int64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	before := l.step
	if d.Version.Epoch < l.version.Epoch {
		return
	}
	if d.Version.Epoch > l.version.Epoch {
		l.enterEpoch(d.Version.Epoch)
	}
	for issuer, count := range d.Forgotten {
		if count > l.version.Counts[issuer] {
			l.advance(issuer, count)
			l.forgotten[issuer] = count
			l.dropAllBefore()
		}
	}
	if before > 0 && l.step > before {
		l.stats.Gaps++
	}
	for i, r := range d.Records {
		if r != nil && r.Number == l.version.Counts[r.Issuer]+1 {
			l.appendAt(r, l.restoredTime(times, i))
		}
	}
	if l.step > before {
		l.publish()
	}
}
