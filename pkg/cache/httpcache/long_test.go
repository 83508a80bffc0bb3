package httpcache_test

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"testing"
	"testing/iotest"
	"testing/synctest"
	"time"

	"mirrornet/pkg/cache/fanout"
	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/cache/store/tiered"
	"mirrornet/pkg/transport/fetch"
)

const inFile = tagged + "|Long: yes"

func (r *rig) addDisk() { r.addDiskOf(1 << 30) }

func (r *rig) addDiskOf(bytes int64) {
	diskTier, err := disk.Open(disk.Config{Dir: r.t.TempDir(), Bytes: bytes, Synchronous: true})
	if err != nil {
		r.t.Fatal(err)
	}
	r.t.Cleanup(func() { diskTier.Close() })

	r.Disk, r.Store = diskTier, tiered.New(tiered.Tiers{Memory: r.memory, Disk: diskTier})
}

// arriving returns a response whose body the test writes.
func arriving(lines string, length int64) (*http.Response, *io.PipeWriter) {
	resp := reply(200, lines, "")
	body, source := io.Pipe()
	resp.Body, resp.ContentLength = body, length
	return resp, source
}

// drip sends a byte each second until source is closed. A range that has yet to arrive needs that sign of life.
func drip(t testing.TB, source *io.PipeWriter) {
	var running sync.WaitGroup
	t.Cleanup(running.Wait)

	running.Go(func() {
		for err := error(nil); err == nil; {
			time.Sleep(time.Second)
			_, err = io.WriteString(source, "x")
		}
	})
}

// A range that can be fetched in parts waits only for bytes that are about to arrive.
func TestDistantRangeDoesNotWaitForADownload(t *testing.T) {
	withRig(t, func(r *rig) {
		r.addDisk()
		resp, source := arriving(tagged, 40<<20)
		defer source.CloseWithError(io.ErrUnexpectedEOF)

		first, _ := r.fetch(r.request(""), resp)
		defer first.Close()
		drip(r.t, source)

		for wanted, want := range map[string]bool{"0-": true, "100000-100009": true, "1000000-": false} {
			p := r.request("")
			p.Range, p.NeedsFullBody = "bytes="+wanted, true

			res, ok := r.FromDownload(r.t.Context(), p)
			res.Close()
			r.expect(wanted, ok, want)
		}
	})
}

// Ten bytes of 40 MiB have arrived, and a few more follow.
func TestRangesOfARunningDownload(t *testing.T) {
	const mib = 1 << 20

	withRig(t, func(r *rig) {
		r.addDisk()
		resp, source := arriving(tagged, 40*mib)
		defer source.CloseWithError(io.ErrUnexpectedEOF)

		withoutParts := r.request("")
		withoutParts.Kind = httpcache.OtherPath

		first, _ := r.fetch(withoutParts, resp)
		defer first.Close()
		io.WriteString(source, "0123456789")
		synctest.Wait()
		drip(r.t, source)

		for wanted, want := range map[string]bool{
			"2-5":                                 true,
			fmt.Sprint(16*mib+10, "-", 16*mib+20): true,
			fmt.Sprint(16*mib+20, "-", 16*mib+30): false,
			fmt.Sprint(20*mib, "-"):               true,
			fmt.Sprint(21*mib, "-", 99*mib):       false,
			fmt.Sprint("-", 20*mib):               true,
			"-1":                                  false,
			"0-1,3-4":                             false,
		} {
			p := r.request("")
			p.Range, p.NeedsFullBody = "bytes="+wanted, true

			res, ok := r.FromDownload(r.t.Context(), p)
			r.expect(wanted, ok, want)
			if !ok {
				continue
			}

			var got strings.Builder
			blocks, _ := res.Entry.Body.Source().Open()
			store.CopyBlocks(&got, blocks, 6, 2)
			store.CopyBlocks(&got, blocks, 2, 3)
			r.expect("the bytes and the length", []any{got.String(), res.Entry.Body.Len()}, []any{"67234", 40 * mib})
			res.Close()
		}

		jsonp := r.request("")
		jsonp.NeedsFullBody = true
		_, ok := r.FromDownload(r.t.Context(), jsonp)
		r.expect("served to a request that needs it in memory", ok, false)
	})
}

func TestDownloadThatNeedsValidation(t *testing.T) {
	const noCache = `Cache-Control: no-cache|Etag: "1"|Long: yes`

	for status, shared := range map[int]bool{304: true, 200: false} {
		withRig(t, func(r *rig) {
			r.addDisk()
			resp, source := arriving(noCache, 3)
			defer source.CloseWithError(io.ErrUnexpectedEOF)

			first, _ := r.fetch(r.request(""), resp)
			defer first.Close()
			io.WriteString(source, "a")

			second, err := r.fetch(r.request(""), reply(status, "", ""), reply(200, "", "new"))
			if err != nil {
				r.t.Fatal(err)
			}
			defer second.Close()

			r.expect("sharing", second.Collapsed, shared)
			r.expect("validator", r.asked[0].Get("If-None-Match"), `"1"`)
		})
	}
}

func TestOnlyARevalidationOutlastsItsClients(t *testing.T) {
	for inBackground, want := range map[bool]string{true: "fresh 200 abc", false: "none"} {
		withRig(t, func(r *rig) {
			r.addDisk()
			resp, source := arriving(inFile, 3)
			if inBackground {
				r.Await(r.t.Context(), r.flight(r.request(""), resp))
			}

			go io.WriteString(source, "a")
			client, _ := r.fetch(r.request(""), resp)
			client.Close()
			for _, piece := range []string{"b", "c"} {
				io.WriteString(source, piece)
				time.Sleep(time.Second)
			}

			source.Close()
			synctest.Wait()
			r.expect("stored", r.stored(""), want)
		})
	}
}

func TestHostsShareAFileUntilItIsReplaced(t *testing.T) {
	withRig(t, func(r *rig) {
		r.addDisk()
		at := func(host string) *httpcache.Request {
			p := r.request("")
			r.SetKey(p, host)
			r.SetFileKey(p, "file")
			return p
		}

		res, _ := r.fetch(at("a"), reply(200, inFile, "long"))
		res.Close()
		r.expect("at another host", summary(r.Peek(r.t.Context(), at("b"))), "200 long")

		time.Sleep(time.Minute)
		r.Invalidate(r.t.Context(), "a")
		r.fetch(at("b"), reply(200, minute, "short"))
		r.expect("at the host that fetched", summary(r.Peek(r.t.Context(), at("b"))), "200 short")
		r.expect("at another host", summary(r.Peek(r.t.Context(), at("c"))), "none")

		r.fetch(at("a"), reply(200, minute, "again"))
		r.expect("after an invalidation of one key", summary(r.Peek(r.t.Context(), at("a"))), "200 again")
	})
}

func TestLongestBodyInAFile(t *testing.T) {
	for body, want := range map[string]string{"1234": "fresh 200 1234", "12345": "none"} {
		withRig(t, func(r *rig) {
			r.addDisk()
			r.settings.MaxObject = 4

			res, _ := r.fetch(r.request(""), reply(200, inFile, body))
			defer res.Close()
			r.expect(body, r.stored(""), want)
		})
	}
}

func TestInvalidationDuringADownload(t *testing.T) {
	withRig(t, func(r *rig) {
		p := r.request("")
		res, _ := r.fetch(p, streamed(minute, "old", io.EOF))
		r.Invalidate(r.t.Context(), "key")

		res, _ = r.Buffer(r.t.Context(), p, res)
		defer res.Close()
		synctest.Wait()
		r.expect("response", summary(res.Response), "200 old")
		r.expect("stored", r.stored(""), "none")
	})
}

func TestShortBodyThatBreaksOff(t *testing.T) {
	for after, want := range map[time.Duration]error{time.Second: httpcache.ErrTruncated, time.Minute: fetch.ErrTime} {
		withRig(t, func(r *rig) {
			resp, source := arriving(minute, 3)
			time.AfterFunc(after, func() { source.CloseWithError(io.ErrUnexpectedEOF) })

			_, err := r.fetch(r.request(""), resp)
			r.expect("error", err, want)
		})
	}
}

func TestRangesDoNotWaitForABodyThatWasTooLong(t *testing.T) {
	withRig(t, func(r *rig) {
		r.settings.MaxObject = 2 * httpcache.MaxBody
		passes := func(needsFullBody bool) bool {
			p := r.request("")
			p.NeedsFullBody = needsFullBody
			return r.MustPass(t.Context(), p, r.LookUp(r.t.Context(), p))
		}

		resp := reply(200, minute, "")
		resp.ContentLength = httpcache.MaxBody + 1
		res, _ := r.fetch(r.request(""), resp)
		res.Close()
		r.expect("a range and a stream pass", []bool{passes(true), passes(false)}, "[true false]")

		r.forward(r.request(""), reply(200, minute, "short"))
		r.expect("with a stored response", passes(true), false)

		r.Invalidate(r.t.Context(), "key")
		time.Sleep(11 * time.Second)
		r.expect("later", passes(true), false)
	})
}

// The next range may arrive before the download has taken another step.
func TestOnlyOneRangeWaitsForALongBodyOfUnknownLength(t *testing.T) {
	const limit = 2 * fanout.SmallBody

	for name, wrap := range map[string]func(io.Reader) io.Reader{
		"the end follows the last bytes":    func(body io.Reader) io.Reader { return body },
		"the end comes with the last bytes": iotest.DataErrReader,
	} {
		withRig(t, func(r *rig) {
			r.settings.MaxObject = limit

			resp := reply(200, minute, strings.Repeat("A", limit+1))
			resp.Body, resp.ContentLength = io.NopCloser(wrap(resp.Body)), -1

			p := r.request("")
			p.NeedsFullBody = true

			res, _ := r.Join(r.t.Context(), r.flight(p, resp))
			_, err := r.Buffer(r.t.Context(), p, res)

			r.expect(name+": the first range", err, httpcache.ErrPass)
			r.expect(name+": the next range passes", r.MustPass(r.t.Context(), p, r.LookUp(r.t.Context(), p)), true)
			time.Sleep(time.Minute) // the download ends
		})
	}
}

// The offsets of a range would not count the coded bytes, so the whole body is fetched again.
func TestRestOfACodedBodyOfKnownLength(t *testing.T) {
	for again, want := range map[string]string{"0123": "23", "01234": "refused"} {
		withRig(t, func(r *rig) {
			res, _ := r.fetch(r.request(""), reply(200, inFile+"|Content-Encoding: br", "0123"), reply(200, "", again))
			defer res.Close()

			var have httpcache.Progress
			have.Add([]byte("01"))

			got := []byte("refused")
			if rest, err := r.FetchRest(r.t.Context(), res.Response, &have); err == nil {
				got, _ = io.ReadAll(rest)
				rest.Close()
			}
			r.expect("the rest", string(got), want)
		})
	}
}
