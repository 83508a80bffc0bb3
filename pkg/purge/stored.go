package purge

import (
	"encoding/binary"
	"hash/crc32"
	"slices"
	"strings"
)

// This file judges a stored response without a request for it, so that a disk can be cleared of purged ones. The key of
// a batch has only a digest of its body, so the response keeps a short mark of each item in the body.

const (
	markBytes = 4
	// maxMarkedBody keeps the marks small beside a response. It allows for a thousand variants.
	maxMarkedBody = 64 << 10
)

// Marks stand for the items of a batch. They are stored, so their form must not change. The empty value means that the
// items are unknown.
type Marks string

// MarksOf returns the marks of a batch's target and JSON body.
func MarksOf(target string, body []byte) Marks {
	if len(body) > maxMarkedBody {
		return ""
	}

	path, _ := normalize(target)
	var marks []byte
	for _, s := range appendBatch(nil, path, body) {
		if s.namesItem() {
			marks = binary.BigEndian.AppendUint32(marks, s.mark())
		}
	}
	return Marks(marks)
}

// namesItem reports whether a batch can have the selector because of one of its items. Prefixes are left out.
func (s selector) namesItem() bool {
	return s.kind == byElement || (s.kind == byTag && strings.HasPrefix(s.text, "id:"))
}

// mark may be the same for two selectors, which only erases more.
func (s selector) mark() uint32 { return crc32.ChecksumIEEE([]byte(s.text)) }

// LastHard returns a stamp that changes whenever further responses may have become unusable: by a hard purge, or
// because purges were missed.
func (l *Log) LastHard() Stamp {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.lastHard
}

// RemovesBatch reports whether a hard purge after stamp matches a batch of which only the marks are left. s has no Body.
//
// Marks cannot tell how an item begins, so a prefix below the batch's path counts as a match. Without marks, so does
// any item that the batch could have had.
func (l *Log) RemovesBatch(stamp Stamp, s Subject, marks Marks) bool {
	s.Body = []byte("{}")
	if l.Check(stamp, s) == Hard {
		return true
	}

	l.mu.RLock()
	defer l.mu.RUnlock()

	since, purged := l.steps[stamp], l.currentItemPurges()
	path, _ := normalize(s.Target)
	if since < purged.below[scoped{s.Dataset, selector{byPrefix, path}}] {
		return true
	}

	if marks == "" {
		byURL := purged.below[scoped{s.Dataset, selector{byElement, path}}]
		return since < max(byURL, purged.anyID[s.Dataset])
	}

	for mark := range slices.Chunk([]byte(marks), markBytes) {
		if len(mark) == markBytes && since < purged.marked[scopedMark{s.Dataset, binary.BigEndian.Uint32(mark)}] {
			return true
		}
	}
	return false
}

// itemPurges has the steps of the latest hard purges that can match an item of a batch. It is immutable.
type itemPurges struct {
	lastHard Stamp // of the log that it describes

	marked map[scopedMark]uint64
	below  map[scoped]uint64 // by the kind of a selector, and each path above its text
	anyID  map[string]uint64 // by dataset
}

type scopedMark struct {
	dataset string
	mark    uint32
}

// currentItemPurges derives them from the index when they are needed, so that a purge costs no more for them. The
// caller holds l.mu for reading.
func (l *Log) currentItemPurges() *itemPurges {
	if known := l.itemPurges.Load(); known != nil && known.lastHard == l.lastHard {
		return known
	}

	p := &itemPurges{l.lastHard, map[scopedMark]uint64{}, map[scoped]uint64{}, map[string]uint64{}}
	for s, last := range l.index.last {
		p.add(s, last.hard)
	}

	l.itemPurges.Store(p)
	return p
}

func (p *itemPurges) add(s scoped, step uint64) {
	if s.namesItem() {
		mark := scopedMark{s.dataset, s.mark()}
		p.marked[mark] = max(p.marked[mark], step)
	}

	if s.namesItem() && s.kind == byTag {
		p.anyID[s.dataset] = max(p.anyID[s.dataset], step)
	}

	if s.kind != byPrefix && s.kind != byElement {
		return
	}

	// An item may have slashes of its own, as in /vep/human/region/7:100/T.
	for end := range len(s.text) {
		if s.text[end] == '/' {
			above := scoped{s.dataset, selector{s.kind, s.text[:end]}}
			p.below[above] = max(p.below[above], step)
		}
	}
}
