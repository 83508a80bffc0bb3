package filesite

import (
	"cmp"
	"crypto/sha256"
	"math"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"mirrornet/pkg/protocol/rfc9111"
	"mirrornet/pkg/util/ttlmap"
)

const (
	// nextRequest is the time within which a program asks for its next range, or tries again.
	nextRequest = 15 * time.Second
	// cutMemory lets a user run a failed job again on the next morning.
	cutMemory       = 24 * time.Hour
	longestResponse = 24 * time.Hour

	// maxCuts allows one client several segments, which are each cut several times.
	maxCuts = 64
	// lostInBuffers is how much of a response that is cut off a client usually lacks at most.
	lostInBuffers = 256 << 10
)

// Clients keeps a client from joining two versions of a file. A site finishes the response for a file that it replaces.
// A mirror that has lost that response cannot, so its client is cut off. wget, aria2 and rclone then ask for the rest
// without If-Range, and would exit with 0. The zero value is ready, and safe for concurrent use.
type Clients struct {
	reading ttlmap.Map[string] // the version of a running or recent response

	changing sync.Mutex        // is held to replace a list of cuts; the lists themselves never change
	cuts     ttlmap.Map[[]cut] // oldest first
}

// cut is a response that has broken off. Many jobs may share an address, so only the offset at which a request resumes
// tells whether it continues this one.
type cut struct {
	version     string
	at          time.Time
	first, last int64 // the offsets at which its client may resume
	likely      int64 // the first offset at which it resumes if it has kept what it got
}

// Delivery is one response to a client.
type Delivery struct{ key, version string }

// Begin returns nil if r asks for more of a file, and the response with the header h has another version than the
// client. Otherwise the caller must call End. client names its address and the dataset.
func (c *Clients) Begin(client string, r *http.Request, h http.Header, now time.Time) *Delivery {
	d := &Delivery{keyOf(client, r), cmp.Or(strings.TrimPrefix(h.Get("Etag"), "W/"), h.Get("Last-Modified"))}

	isOfOtherVersion := func(resumed cut) bool { return resumed.version != d.version }
	if slices.ContainsFunc(c.resumedBy(d.key, r, now), isOfOtherVersion) {
		return nil
	}

	// A program that downloads in segments has got the earlier ones from the other version.
	version, isReading := c.reading.Get(d.key, now)
	if continues(r) && isReading && version != d.version {
		return nil
	}

	if !continues(r) {
		c.narrowCuts(d, now)
	}
	c.reading.Put(d.key, d.version, now.Add(longestResponse), now)
	return d
}

func keyOf(client string, r *http.Request) string {
	sum := sha256.Sum256([]byte(client + "\n" + r.UserAgent() + "\n" + r.URL.Path))
	return string(sum[:])
}

// continues reports whether a request asks for a later part of a file, without naming the version.
func continues(r *http.Request) bool {
	wanted := r.Header.Get("Range")
	return wanted != "" && !strings.HasPrefix(wanted, "bytes=0-") && r.Header["If-Range"] == nil
}

// ResumesCut reports whether r asks for the rest of a response that was cut off.
func (c *Clients) ResumesCut(client string, r *http.Request, now time.Time) bool {
	return len(c.resumedBy(keyOf(client, r), r, now)) > 0
}

// resumedBy returns the cuts that a request may continue.
func (c *Clients) resumedBy(key string, r *http.Request, now time.Time) (resumed []cut) {
	wanted, isOneRange := rfc9111.ParseRange(r.Header)
	if !continues(r) || !isOneRange {
		return nil
	}

	cuts, _ := c.cuts.Get(key, now)
	for _, earlier := range cuts {
		if earlier.first <= wanted.First && wanted.First <= earlier.last && now.Sub(earlier.at) <= cutMemory {
			resumed = append(resumed, earlier)
		}
	}
	return resumed
}

// narrowCuts lets a download that begins with another version be resumed in its turn. The cuts stay for the offsets at
// which they have ended, because this download may be a colleague's.
func (c *Clients) narrowCuts(d *Delivery, now time.Time) {
	c.changing.Lock()
	defer c.changing.Unlock()

	cuts, wasCut := c.cuts.Get(d.key, now)
	if !wasCut {
		return
	}

	cuts = slices.Clone(cuts)
	for i, earlier := range cuts {
		if earlier.version != d.version {
			cuts[i].first = earlier.likely
		}
	}
	c.cuts.Put(d.key, cuts, cuts[len(cuts)-1].at.Add(cutMemory), now)
}

// End notes the end of a response.
func (c *Clients) End(d *Delivery, now time.Time) {
	c.reading.Put(d.key, d.version, now.Add(nextRequest), now)
}

// Cut notes that a response with the header h has broken off after some bytes, while its client waited.
func (c *Clients) Cut(d *Delivery, h http.Header, sent int64, now time.Time) {
	at, _ := rfc9111.ParseContentRange(h.Get("Content-Range"))
	latest := cut{version: d.version, at: now, first: at.First, last: at.First + sent}

	// The client resumes after the bytes that it has unpacked.
	if h.Get("Content-Encoding") != "" {
		latest.last = math.MaxInt64
	}

	// A new download in segments asks for the same start again, however little has been sent from there.
	latest.likely = max(latest.first+min(sent, 1), latest.last-lostInBuffers)

	c.changing.Lock()
	defer c.changing.Unlock()

	cuts, _ := c.cuts.Get(d.key, now)
	kept := cuts[max(0, len(cuts)+1-maxCuts):]
	c.cuts.Put(d.key, append(slices.Clip(kept), latest), now.Add(cutMemory), now)
}
