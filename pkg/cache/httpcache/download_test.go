package httpcache_test

import (
	"bytes"
	"compress/gzip"
	"context"
	"io"
	"log/slog"
	"net/http"
	"strings"
	"sync"
	"testing"
	"testing/iotest"
	"testing/synctest"
	"time"

	"mirrornet/pkg/cache/fanout"
	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/transport/fetch"
)

// gzipOfZeros has a content that is too long for memory.
var gzipOfZeros = sync.OnceValue(func() []byte {
	var coded bytes.Buffer
	w, _ := gzip.NewWriterLevel(&coded, gzip.BestSpeed)
	w.Write(make([]byte, hugeFile))
	w.Close()
	return coded.Bytes()
})

func longGzip() *http.Response {
	body := httpcache.NewLong(io.NopCloser(bytes.NewReader(gzipOfZeros())), func() {})
	body.Gzip, body.Content = true, hugeFile

	resp := reply(200, tagged, "")
	resp.Body = body
	return resp
}

// readAll reads a streamed result to its end, and closes it.
func (r *rig) readAll(res httpcache.Result) (body []byte, err error) {
	defer synctest.Wait()
	defer res.Close()

	for err == nil {
		var chunk []byte
		chunk, err = res.Reader.Next(r.t.Context(), true)
		body = append(body, chunk...)
	}
	return body, err
}

func TestWhatAStreamedResponseSaysOfItsStoring(t *testing.T) {
	const overOneMiB = fanout.SmallBody + 2

	for name, c := range map[string]struct {
		lines            string
		length           int64
		budget, limit    int64
		storable, stored bool
	}{
		"in memory":           {lines: minute, length: overOneMiB, storable: true, stored: true},
		"of unknown length":   {lines: minute, length: -1, storable: true},
		"without memory":      {lines: minute, length: overOneMiB, budget: 1, storable: true},
		"private":             {lines: "Cache-Control: private", length: overOneMiB},
		"beyond max_object":   {lines: minute, length: 100, budget: 1, limit: 99},
		"long without a file": {lines: inFile, length: 100},
		"an event stream":     {lines: minute + "|Content-Type: text/event-stream", length: -1, storable: true},
	} {
		withRig(t, func(r *rig) {
			defer time.Sleep(time.Minute) // the download waits a while for another reader

			r.settings.MaxObject = c.limit
			if c.budget > 0 {
				r.Budget.Limit = c.budget
			}

			resp, source := arriving(c.lines, c.length)
			defer source.CloseWithError(io.ErrUnexpectedEOF)
			go source.Write(bytesAt(0, fanout.SmallBody+1))

			res, _ := r.fetch(r.request(""), resp)
			defer res.Close()
			r.expect(name+" is storable and stored", []bool{res.Storable(), res.Stored}, []bool{c.storable, c.stored})
		})
	}
}

func TestBodyWithoutMemoryIsDeliveredButNotStored(t *testing.T) {
	withRig(t, func(r *rig) {
		counted := r.count()
		r.Budget.Limit = 1

		res, _ := r.fetch(r.request(""), reply(200, minute, strings.Repeat("x", 8*fanout.WindowChunk)))
		r.expect("read ahead of the client", res.Stream.Size() <= 2*fanout.WindowChunk, true)

		body, err := r.readAll(res)
		r.expect("length and end", []any{len(body), err}, []any{8 * fanout.WindowChunk, io.EOF})
		r.expect("stored, and counted as unstored", []any{r.stored(""), counted.unstored.Load()}, "[none 1]")
		r.expect("later requests collapse", r.Collapses(r.request("")), true)
	})
}

func TestDownloadWithoutMemoryEndsWithItsLastClient(t *testing.T) {
	withRig(t, func(r *rig) {
		r.Budget.Limit = 1
		resp, source := arriving(minute, -1)
		go source.Write(bytesAt(0, 3*fanout.WindowChunk))

		res, _ := r.fetch(r.request(""), resp)
		res.Close()
		time.Sleep(10 * time.Second)

		_, err := source.Write([]byte("x"))
		r.expect("the source after the last client has left", err, io.ErrClosedPipe)
		r.expect("the body's error", res.Stream.Err(), nil)
	})
}

func TestBodyThatTurnsOutTooLongPausesCollapsing(t *testing.T) {
	withRig(t, func(r *rig) {
		r.settings.MaxObject = fanout.SmallBody
		resp, source := arriving(minute, -1)

		res, _ := r.fetch(r.request(""), resp)
		go func() {
			source.Write(bytesAt(0, fanout.SmallBody+fanout.WindowChunk))
			source.Close()
		}()
		r.readAll(res)
		r.expect("collapses", r.Collapses(r.request("")), false)
	})
}

func TestTrailerOfDecodedBodyHasNoDigest(t *testing.T) {
	withRig(t, func(r *rig) {
		resp := reply(200, minute+"|Content-Encoding: gzip|Vary: Accept-Encoding", gzipped("body"))
		resp.Trailer = header("Content-Digest: a|A: 1")

		res, _ := r.fetch(r.edited(withHeader("Accept-Encoding: gzip")), resp)
		r.expect("trailer", res.Trailer, header("A: 1"))
	})
}

type panicking struct{}

func (panicking) Read([]byte) (int, error) { panic("a fault") }

func TestPanicInADownloadIsLoggedAndEndsItsReaders(t *testing.T) {
	withRig(t, func(r *rig) {
		var log strings.Builder
		r.Logger = slog.New(slog.NewTextHandler(&log, nil))

		resp := reply(200, inFile, "body")
		resp.Body = io.NopCloser(io.MultiReader(paused{io.EOF}, panicking{}))

		res, _ := r.fetch(r.request(""), resp)
		_, err := r.readAll(res)
		r.expect("error", err, fanout.ErrTruncated)
		r.expect("logged", strings.Contains(log.String(), "panicking"), true)
		r.expect("its text is logged", strings.Contains(log.String(), "a fault"), false)
	})
}

// breakOff has a client read a download that ends after its first part.
func (s *fileSite) breakOff() {
	resp := s.whole()
	resp.Body = io.NopCloser(io.MultiReader(bytes.NewReader(bytesAt(0, part+5)), paused{io.ErrUnexpectedEOF}))

	res, _ := s.fetch(s.edited(), resp)
	s.readAll(res)
}

func TestBrokenDownloadLeavesPartsUnlessAWholeCopyIsStored(t *testing.T) {
	for _, hasCopy := range []bool{false, true} {
		withFile(t, hugeFile, func(s *fileSite) {
			if hasCopy {
				s.fetch(s.edited(), reply(200, secondVersion, "old"))
			}
			s.breakOff()

			s.Store.Delete(s.t.Context(), "key")
			s.expect("parts", s.lookUp().InParts(), !hasCopy)
		})
	}
}

func TestDownloadIsNotStoredOverNewerParts(t *testing.T) {
	plain := func() *http.Response {
		resp := reply(200, tagged, "old")
		resp.Body = httpcache.NewLong(resp.Body, func() {})
		return resp
	}

	for name, c := range map[string]struct {
		answer func() *http.Response
		edits  []edit
		stored bool
	}{
		"a file":     {plain, nil, false},
		"gzip":       {longGzip, nil, true},
		"not strict": {plain, []edit{notStrict}, true},
	} {
		withFile(t, 100, func(s *fileSite) {
			download := s.joinLater(0, s.answeredBy(s.edited(c.edits...), c.answer))

			time.Sleep(time.Second)
			s.lines = secondVersion
			s.storeParts(1)

			res, _ := download()
			s.readAll(res)
			s.expect(name, s.lookUp().Found(), c.stored)
		})
	}
}

func TestDownloadIsNotResumed(t *testing.T) {
	withRig(t, func(r *rig) {
		r.Resumer = nil
		res, _ := r.Join(r.t.Context(), r.answeredBy(r.request(""), func() *http.Response {
			resp := streamed(tagged, "0123", io.ErrUnexpectedEOF)
			resp.Body = httpcache.NewLong(resp.Body, func() {})
			return resp
		}))

		_, err := r.readAll(res)
		r.expect("without a Resumer", err, fanout.ErrTruncated)
	})

	withRig(t, func(r *rig) {
		reports := 0
		r.Report = func(fetch.Try) { reports++ }

		resp := streamed(inFile, "", io.ErrUnexpectedEOF)
		res, _ := r.fetch(r.request(""), resp, rangeOf(tagged, 0, 9))
		res.Close()

		synctest.Sleep(time.Minute)
		r.expect("reports and requests without a client", []int{reports, len(r.asked)}, "[0 1]")
	})
}

func TestBrokenGzip(t *testing.T) {
	const lines = tagged + "|Content-Encoding: gzip|Vary: Accept-Encoding"
	coded := gzipped("0123456789")

	withRig(t, func(r *rig) {
		p := r.edited(forTarget("/a"), withHeader("Accept-Encoding: gzip"))
		res, _ := r.fetch(p, streamed(lines, coded[:len(coded)-4], io.ErrUnexpectedEOF), reply(200, tagged, "0123456789"))
		r.readAll(res)
		r.expect("gzip that is cut", r.stored(""), "fresh 200 0123456789")
	})

	withRig(t, func(r *rig) {
		resp := streamed(lines, coded[:len(coded)-8], io.EOF)
		resp.Body = io.NopCloser(io.MultiReader(resp.Body, strings.NewReader("badcheck")))

		p := r.edited(forTarget("/a"), withHeader("Accept-Encoding: gzip"))
		res, _ := r.fetch(p, resp, reply(200, tagged, "0123456789"))
		_, err := r.readAll(res)
		r.expect("corrupt gzip: error and requests", []any{err, len(r.asked)}, []any{fanout.ErrTruncated, 1})
		r.expect("the next Accept-Encoding", r.AcceptEncoding(p), "")
	})
}

func TestDownloadThatAdvancesMayBeResumedOften(t *testing.T) {
	withFile(t, 2*fanout.SmallBody, func(s *fileSite) {
		counted := s.count()
		cutAfter := func(start, length int64) *http.Response {
			resp := s.span(start, s.length)
			resp.Body = io.NopCloser(io.MultiReader(io.LimitReader(resp.Body, length), iotest.ErrReader(io.ErrClosedPipe)))
			return resp
		}

		// Seven tries bring a byte each, the eighth brings a megabyte, and the ninth a further byte.
		script := []*http.Response{streamed(tagged, "x", io.ErrUnexpectedEOF)}
		for start := range int64(7) {
			script = append(script, cutAfter(1+start, 1))
		}
		script = append(script, cutAfter(8, fanout.SmallBody), cutAfter(8+fanout.SmallBody, 1))

		res, _ := s.fetch(s.edited(), script...)
		s.readAll(res)
		s.expect("resumptions", counted.resumed.Load(), 9)
	})
}

// The source sends a byte, pauses and breaks off. All further requests fail.
func TestHowLongADownloadWaitsForItsSite(t *testing.T) {
	for name, c := range map[string]struct {
		public        bool
		pause, leaves time.Duration
		tries         int
	}{
		"an API":               {false, 11 * time.Second, time.Hour, 1},
		"a replaced file":      {true, time.Second, time.Hour, 1},
		"a site that is away":  {true, 11 * time.Second, time.Hour, 26},
		"a client that leaves": {true, 11 * time.Second, 14 * time.Second, 3},
	} {
		withRig(t, func(r *rig) {
			r.settings.BodyTimeout = 10 * time.Second
			resp, source := arriving(inFile, 9)
			go func() {
				io.WriteString(source, "x")
				time.Sleep(c.pause)
				source.CloseWithError(io.ErrUnexpectedEOF)
			}()

			tries := map[time.Time]bool{} // each may ask the source twice
			r.Resumer = fetch.New(fetch.Config{Transport: transportFunc(func(out *http.Request) (*http.Response, error) {
				if out.Header.Get("Range") == "" {
					return resp, nil
				}
				tries[time.Now()] = true
				return reply(404, "", ""), nil
			})})

			p := r.edited()
			if c.public {
				p.Kind = httpcache.File
			}
			res, _ := r.fetch(p)

			ctx, leave := context.WithTimeout(r.t.Context(), c.leaves)
			defer leave()
			for err := error(nil); err == nil; {
				_, err = res.Reader.Next(ctx, true)
			}
			res.Close()

			synctest.Sleep(time.Hour)
			r.expect(name+": tries", len(tries), c.tries)
		})
	}
}

func TestLongResponseKeepsItsOwnReasonAgainstStoring(t *testing.T) {
	withRig(t, func(r *rig) {
		short, _ := r.fetch(r.edited(), reply(200, "Cache-Control: private", "body"))
		long, _ := r.fetch(r.edited(), reply(200, "Cache-Control: private|Long: yes", "body"))
		r.readAll(long)
		r.expect("detail", long.Detail, short.Detail)
	})
}

func TestSourceIsTimedAgainAfterAWaitForTheClient(t *testing.T) {
	withRig(t, func(r *rig) {
		resp, source := arriving(minute, 9)
		resp.Body = httpcache.NewLong(resp.Body, func() { source.CloseWithError(io.ErrUnexpectedEOF) })
		res, _ := r.Join(r.t.Context(), r.answeredBy(r.edited(), func() *http.Response { return resp }))

		io.WriteString(source, "x")
		limit := time.AfterFunc(time.Hour, func() { source.Close() })
		defer limit.Stop()

		began := time.Now()
		r.readAll(res)
		r.expect("the stall is cut after", time.Since(began).Round(time.Second), r.settings.BodyTimeout)
	})
}
