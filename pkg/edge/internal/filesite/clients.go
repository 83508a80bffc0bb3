package filesite

import (
	"cmp"
	"crypto/sha256"
	"net/http"
	"strings"
	"time"

	"mirrornet/pkg/internal/collection/ttlmap"
)

const (
	// nextRequest is the time within which a program asks for its next range, or tries again.
	nextRequest = 15 * time.Second
	// cutMemory outlasts all its retries.
	cutMemory       = 10 * time.Minute
	longestResponse = 24 * time.Hour
)

// Clients keeps a client from joining two versions of a file. A site finishes the response for a file that it replaces.
// A download in ranges cannot, so its client is cut off. wget, aria2 and rclone then ask for the rest without If-Range,
// and would exit with 0. The zero value is ready, and safe for concurrent use.
type Clients struct {
	reading ttlmap.Map[string] // the version of a running or recent response
	cuts    ttlmap.Map[cut]
}

type cut struct {
	version string
	at      time.Time
}

// Delivery is one response to a client.
type Delivery struct{ key, version string }

// Begin returns nil if r asks for more of a file, and the response with the header h has another version than the
// client. Otherwise the caller must call End. client names its address and the dataset.
func (c *Clients) Begin(client string, r *http.Request, h http.Header, now time.Time) *Delivery {
	d := &Delivery{keyOf(client, r), cmp.Or(strings.TrimPrefix(h.Get("Etag"), "W/"), h.Get("Last-Modified"))}

	version, isReading := c.reading.Get(d.key, now)
	last, wasCut := c.cuts.Get(d.key, now)
	readsOther := isReading && version != d.version
	cutFromOther := wasCut && last.version != d.version

	wanted := r.Header.Get("Range")
	continues := wanted != "" && !strings.HasPrefix(wanted, "bytes=0-") && r.Header["If-Range"] == nil
	if continues && (readsOther || cutFromOther) {
		return nil
	}

	if cutFromOther { // the client begins again, unless this is another one at its address
		c.cuts.Put(d.key, last, last.at.Add(nextRequest), now)
	}
	c.reading.Put(d.key, d.version, now.Add(longestResponse), now)
	return d
}

func keyOf(client string, r *http.Request) string {
	sum := sha256.Sum256([]byte(client + "\n" + r.UserAgent() + "\n" + r.URL.Path))
	return string(sum[:])
}

// WasCut reports whether the client has lately been cut off from the file of r.
func (c *Clients) WasCut(client string, r *http.Request, now time.Time) bool {
	_, wasCut := c.cuts.Get(keyOf(client, r), now)
	return wasCut
}

// End notes the end of a response. isCut means that it broke off while its client waited.
func (c *Clients) End(d *Delivery, isCut bool, now time.Time) {
	c.reading.Put(d.key, d.version, now.Add(nextRequest), now)
	if isCut {
		c.cuts.Put(d.key, cut{d.version, now}, now.Add(cutMemory), now)
	}
}
