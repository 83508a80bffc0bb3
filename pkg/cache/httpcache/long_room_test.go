package httpcache_test

import (
	"io"
	"net/netip"
	"strings"
	"testing"
	"testing/synctest"

	"mirrornet/pkg/cache/httpcache"
)

// readChunked fetches a body of unknown length to its end, and reports whether it has been stored.
func (r *rig) readChunked(key string, length int) bool {
	p, resp := r.request(""), reply(200, inFile, strings.Repeat("x", length))
	r.SetKey(p, key)
	resp.ContentLength = -1

	res, err := r.fetch(p, resp)
	for err == nil {
		_, err = res.Reader.Next(r.t.Context(), true)
	}
	res.Close()
	synctest.Wait()

	r.expect("the end of "+key, err, io.EOF)
	return r.LookUp(r.t.Context(), p).Found()
}

func TestSecondDownloadKnowsItsLength(t *testing.T) {
	withRig(t, func(r *rig) {
		r.addDiskOf(16 << 20)
		r.readChunked("too long", 9<<20)

		r.expect("a body of 6 MiB is stored", r.readChunked("other", 6<<20), true)
		r.readChunked("too long", 9<<20)
		r.expect("bodies that were begun and ran out of room", r.Disk.Stats().NoRoom, 0)

		// With the other one, the tier has too little free space for a body of unknown length.
		r.expect("the first download of 7.5 MiB is stored", r.readChunked("long", 15<<19), false)
		r.expect("the second is stored", r.readChunked("long", 15<<19), true)
	})
}

func TestDownloadsCountForTheirClients(t *testing.T) {
	withRig(t, func(r *rig) {
		r.addDiskOf(64 << 20)

		for i, c := range []struct {
			client string
			filed  bool
		}{{"192.0.2.1", true}, {"192.0.2.1", false}, {"192.0.2.2", true}} {
			p := r.request("")
			r.SetKey(p, strings.Repeat("k", i+1))
			p.Client = netip.MustParseAddr(c.client)

			resp, source := arriving(tagged, httpcache.MaxBody+8<<20)
			defer source.CloseWithError(io.ErrUnexpectedEOF)

			res, _ := r.fetch(p, resp)
			defer res.Close()
			r.expect("a download of 24 MiB by "+c.client+" has a file", res.Stream.Filed(), c.filed)
		}
	})
}
