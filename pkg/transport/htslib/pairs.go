package htslib

import (
	"path"
	"slices"
	"time"

	"mirrornet/pkg/util/ttlmap"
)

// This file keeps a client from getting a file and an index of two versions. The one that comes second is refused. That
// is the index, except for a .fai: samtools faidx reads that, then the FASTA file, and then its .gzi.
//
//	the site has confirmed  the two belong together
//	both                    always
//	neither                 unless one has changed since the site last confirmed the other
//	one                     the same, and unless a cache has first seen that one since then

// splitLasts is how long a node remembers that it has seen a file and its index come apart.
const splitLasts = 24 * time.Hour

// Version describes the response for a file or an index. Its times are by the site's clock, and may be zero.
type Version struct {
	Modified  time.Time // as the site says; a copy by rsync keeps the time of its source, which may be much earlier
	Confirmed time.Time // when the site last had this version
	// ChangedAfter is set if a cache has seen this version replace another. That happened after this time.
	ChangedAfter time.Time
	// FirstSeen is when a cache has fetched this version, if it had no earlier one. The site may have got it just then.
	FirstSeen time.Time

	IsNew    bool // the site has just sent it, and no cache had it before
	Fallback bool // a cache has served it because the site has failed
}

// outdates reports whether v may have appeared at the site after the other's last confirmation.
func (v Version) outdates(other Version) bool {
	if !other.Fallback {
		return false
	}

	// Nothing tells for how long the site has had v.
	if v.IsNew {
		return true
	}

	// The next try may get both confirmed, so a doubt costs little. A job fetches the two in turn, perhaps in the next
	// second. Two copies must serve although they were fetched on different days, because an outage may last.
	if !v.Fallback && v.FirstSeen.Sub(other.Confirmed) > time.Second {
		return true
	}

	wasSeenToChange := !v.ChangedAfter.IsZero() && !other.Confirmed.After(v.ChangedAfter)
	return wasSeenToChange || v.Modified.After(other.Confirmed)
}

// pairs holds what clients have got of files and their indexes.
type pairs struct {
	got    ttlmap.Map[half]      // by keyOf; a further request does not prolong it
	splits ttlmap.Map[time.Time] // by path: when a version came new, while the site did not confirm the other half
}

// half is a file or an index that a client has got.
type half struct {
	Version
	path string
	at   time.Time
}

// keyOf returns the key of the client's latest response for a path.
func (r *Request) keyOf(file string) string { return r.client.String() + " " + file }

// comesFirst reports whether htslib reads an index before it opens the file.
func comesFirst(index string) bool { return path.Ext(index) == ".fai" }

// earlierHalves returns the paths that htslib may have read as the first half of a pair, before it asks for a path.
func earlierHalves(asked string) (paths []string) {
	if comesFirst(asked) {
		return nil
	}
	if !IsIndex(asked) {
		return []string{asked + ".fai"}
	}

	// The index of a.bam is a.bam.bai or a.bai.
	file := withoutExtension(asked)
	paths = append(paths, file)
	for format, indexes := range indexesByFormat {
		if slices.Contains(indexes, path.Ext(asked)) {
			paths = append(paths, file+format)
		}
	}
	return paths
}

// MayGet reports whether r, which has no range, may get a version.
func (r *Request) MayGet(v Version) bool {
	now := time.Now()
	second := half{Version: v, path: r.path, at: now}

	for _, earlier := range earlierHalves(r.path) {
		first, found := r.pairs.got.Get(r.keyOf(earlier), now)
		if !found {
			continue
		}

		belongTogether := r.pairs.match(first, second, now)
		if !belongTogether {
			return false
		}

		// Both are known to belong together now, so the failure of a later request casts no doubt on them.
		second.IsNew = false
		if first.IsNew {
			first.IsNew = false
			r.remember(first)
		}
	}

	r.remember(second)
	return true
}

func (r *Request) remember(h half) {
	r.pairs.got.Put(r.keyOf(h.path), h, h.at.Add(ReadLasts), time.Now())
}

// match reports whether a file and an index belong together.
func (p *pairs) match(a, b half, now time.Time) bool {
	if !a.Fallback && !b.Fallback {
		p.splits.Delete(a.path)
		p.splits.Delete(b.path)
		return true
	}

	// The client will try again, and by then the version is stored and no longer new.
	for _, h := range [...]half{a, b} {
		if h.IsNew {
			p.splits.Put(h.path, h.Confirmed, now.Add(splitLasts), now)
		}
	}

	first, second := p.withSplit(a, now), p.withSplit(b, now)
	return !first.outdates(second) && !second.outdates(first)
}

// withSplit returns the version of h, with what this node remembers of its arrival.
func (p *pairs) withSplit(h half, now time.Time) Version {
	arrived, found := p.splits.Get(h.path, now)
	if found && arrived.After(h.ChangedAfter) {
		h.ChangedAfter = arrived
	}
	return h.Version
}

// MaySeekIn reports whether r, which has a range, may get a version. If the client has opened a copy while the site
// failed, the site may be back with a later file, for which the client has no index.
func (r *Request) MaySeekIn(v Version) bool {
	opened, found := r.pairs.got.Get(r.keyOf(r.path), time.Now())
	return !found || !opened.Fallback || opened.Modified.Equal(v.Modified)
}
