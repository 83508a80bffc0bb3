package httpcache

import (
	"context"
	"fmt"
	"hash/maphash"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/disk"
)

// This file removes hard-purged responses from the disk, because they hold what clients have sent. No request waits
// for that: each lookup checks the purge log.

// erasedBlob holds the [purge.Log.LastHard] from before the last complete pass over the disk.
const erasedBlob = "purges-erased"

const (
	// bodyPrefix begins the tag that holds the request body of a batch, whose key has only a digest of it. No tag of a
	// purge has a control character.
	bodyPrefix = "\nbody 1 "
	// maxKeptBody keeps that tag small beside a response. It allows for a thousand variants.
	maxKeptBody = 64 << 10
)

// withBody adds what tells later, without the request, whether a purge of an item matches a batch.
func (req *Request) withBody(tags []string) []string {
	if req.Body == nil || len(req.Body) > maxKeptBody {
		return tags
	}
	return append(slices.Clip(tags), bodyPrefix+string(req.Body))
}

// bodyOf returns the request body of a stored batch. If that was not kept, the batch counts as having no items: a guess
// would erase responses that no purge matches, and that an outage needs.
func bodyOf(r *store.Response) []byte {
	for _, tag := range r.Tags {
		if body, ok := strings.CutPrefix(tag, bodyPrefix); ok {
			return []byte(body)
		}
	}
	return []byte("{}")
}

// isRemoved reports whether a hard purge matches a stored response. It rebuilds the request, and judges like a lookup.
func (c *Config) isRemoved(r *store.Response) bool {
	stamp := StampOf(r)
	if c.RequestOf == nil || stamp == c.Purges.Position().Stamp() {
		return false
	}

	dataset, key := SplitKey(primaryKey(r.Key))
	req := c.RequestOf(key)
	req.Dataset, req.purges = dataset, c.Purges

	if req.Method == http.MethodPost {
		req.Body = bodyOf(r)
	}
	return req.purged(stamp, r) == purge.Hard
}

// EraseWithin is how long a purge of URLs or tags waits for a pass. It leaves a pass ten minutes to end within the hour
// that the manual promises.
const EraseWithin = 50 * time.Minute

// erasure describes the last time at which the disk was known to hold no purged response.
type erasure struct {
	at           time.Time
	hard, urgent purge.Stamp // [purge.Log.LastHard] and [purge.Log.LastUrgent] at that time
}

// ErasePurged removes the responses that hard purges match from the disk tier, which must exist. One pass serves all
// purges so far. The disk records which those were, so a call without a new one does nothing, also after a restart.
// Call it every few seconds. Calls must not overlap.
//
// A purge of URLs or tags waits for [EraseWithin], unless it belongs to one of the urgent datasets.
func (c *Cache) ErasePurged(ctx context.Context, urgent ...string) error {
	// urgent is read first. A purge between the two reads then leads to a pass too many, and not to one too few.
	wanted := erasure{at: time.Now(), urgent: c.Purges.LastUrgent(urgent...), hard: c.Purges.LastHard()}
	if wanted.hard == c.erased.hard {
		c.erased = wanted
		return nil
	}

	// A pass opens every file, because a URL or a tag may have records under many keys. A site may purge such items all
	// day, so they share a pass. A process's first call does not wait, or frequent restarts would put it off for good.
	mayWait := wanted.urgent == c.erased.urgent
	if mayWait && wanted.at.Sub(c.erased.at) < EraseWithin {
		return nil
	}

	saved, err := c.Disk.LoadBlob(ctx, erasedBlob)
	if err == nil && purge.Stamp(saved) == wanted.hard {
		c.erased = wanted
		return nil
	}

	records, err := c.erase(ctx)
	if err != nil {
		return fmt.Errorf("cannot erase the purged responses: %w", err)
	}
	c.Logger.Debug("erased the purged responses from the disk", "records", records, "took", time.Since(wanted.at))

	c.erased = wanted
	_ = c.Disk.SaveBlob(ctx, erasedBlob, []byte(wanted.hard)) // without it, the next process only repeats the pass
	return nil
}

// erase returns the number of records that it has removed.
func (c *Cache) erase(ctx context.Context) (int, error) {
	f := &families{seed: maphash.MakeSeed(), living: map[uint64]bool{}, needed: map[uint64]bool{}}
	c.storage.erasing.Store(f)
	defer c.storage.erasing.Store(nil)

	responses, err := c.Disk.Erase(ctx, func(head disk.RecordHead) bool {
		if family, isDependent := familyOfDependent(head.Response); isDependent {
			f.need(family)
			return false
		}

		isRemoved := c.isRemoved(head.Response)
		if !isRemoved {
			f.keep(head.Response)
		}
		return isRemoved
	})

	// After an error, a family's response may have been overlooked.
	if err != nil || !f.findOrphans() {
		return responses, err
	}

	orphans, err := c.Disk.Erase(ctx, func(head disk.RecordHead) bool {
		family, isDependent := familyOfDependent(head.Response)
		return isDependent && f.isOrphaned(family)
	})
	return responses + orphans, err
}

// families tells which indexes of variants and which parts of files are still of use. Such a dependent record has no
// stamp and no tags, so it goes when the disk has no response of its family:
//
//	dependent  its family                              the responses of that family
//	an index   the first line of its key               the variants
//	a part     that line, and the file's generation    the file's header
type families struct {
	seed maphash.Seed

	mu     sync.Mutex      // guards the fields below
	living map[uint64]bool // those with a response that has survived, or was stored during the pass
	needed map[uint64]bool // those with a dependent
}

func familyOfDependent(r *store.Response) (family string, isDependent bool) {
	name, isPart := strings.CutPrefix(r.Key, partPrefix)
	if !isPart {
		return primaryKey(r.Key), r.Variants()
	}

	// The generation and the part's number are the last two lines.
	lines := strings.Split(name, "\n")
	return lines[0] + "\n" + lines[max(0, len(lines)-2)], true
}

func (f *families) need(family string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.needed[maphash.String(f.seed, family)] = true
}

// keep notes a response that stays on the disk. f may be nil.
func (f *families) keep(r *store.Response) {
	if f == nil {
		return
	}

	f.mu.Lock()
	defer f.mu.Unlock()

	family := primaryKey(r.Key)
	f.living[maphash.String(f.seed, family)] = true

	isHeader := strings.Contains(r.Key, newerFormats) && !isInBodyFile(r.Body)
	if isHeader {
		generation, _ := r.Body.Identity() // it is too short to be compressed
		f.living[maphash.String(f.seed, family+"\n"+string(generation))] = true
	}
}

// findOrphans reports whether any dependent lacks a response.
func (f *families) findOrphans() bool {
	f.mu.Lock()
	defer f.mu.Unlock()

	maps.DeleteFunc(f.needed, func(family uint64, _ bool) bool { return f.living[family] })
	return len(f.needed) > 0
}

func (f *families) isOrphaned(family string) bool {
	f.mu.Lock()
	defer f.mu.Unlock()

	hash := maphash.String(f.seed, family)
	return f.needed[hash] && !f.living[hash]
}
