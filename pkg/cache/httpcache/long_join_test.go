package httpcache_test

import (
	"io"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/cache/store"
)

// startDownload has a client begin a download, and returns the writer of its body. stop ends both.
func (r *rig) startDownload(lines string, length int64, edits ...edit) (source *io.PipeWriter, stop func()) {
	resp, source := arriving(lines, length)
	res, _ := r.fetch(r.edited(edits...), resp)

	return source, func() {
		source.CloseWithError(io.ErrUnexpectedEOF)
		res.Close()
	}
}

func (r *rig) joinsDownload(edits ...edit) bool {
	synctest.Wait()

	res, ok := r.FromDownload(r.t.Context(), r.edited(edits...))
	res.Close()
	return ok
}

func TestWhichRequestsJoinADownload(t *testing.T) {
	withFile(t, 0, func(s *fileSite) {
		s.expect("without a download", s.joinsDownload(), false)

		source, stop := s.startDownload(inFile+"|Vary: A", -1, withHeader("A: 1"))
		defer stop()
		same := withHeader("A: 1")
		s.expect("before the first byte", s.joinsDownload(same), false)

		io.WriteString(source, "abc")
		s.expect("the whole body", s.joinsDownload(same), true)
		s.expect("another variant of an endpoint", s.joinsDownload(ofKind(httpcache.Endpoint)), true)
		s.expect("a range of an unknown length", s.joinsDownload(same, withRange("0-1")), false)

		res, _ := s.FromDownload(s.t.Context(), s.edited(same))
		s.expect("the whole body is a stream", res.Stream != nil, true)
		res.Close()

		time.Sleep(31 * time.Second)
		s.expect("after a stall", s.joinsDownload(same), false)
	})
}

func TestHtslibSeeksInNoRunningDownload(t *testing.T) {
	withFile(t, 0, func(s *fileSite) {
		source, stop := s.startDownload(inFile, 9)
		defer stop()
		io.WriteString(source, "abc")

		s.expect("another client", s.joinsDownload(withRange("0-1")), true)
		s.expect("htslib", s.joinsDownload(withRange("0-1"), byHtslib), false)
	})
}

func TestOnlyAStalledDownloadGivesWayToALaterOne(t *testing.T) {
	for pause, want := range map[time.Duration]string{time.Second: "first", 31 * time.Second: "second"} {
		withFile(t, 0, func(s *fileSite) {
			first, stop := s.startDownload(inFile+"|Name: first", 9)
			defer stop()
			io.WriteString(first, "abc")
			synctest.Sleep(pause)

			resp, second := arriving(inFile+"|Name: second", 9)
			defer second.CloseWithError(io.ErrUnexpectedEOF)
			f := s.flight(s.edited(), resp)
			f.Route = "other"

			own, _ := s.Join(s.t.Context(), f)
			defer own.Close()
			io.WriteString(second, "a")
			synctest.Wait()

			res, _ := s.FromDownload(s.t.Context(), s.edited())
			defer res.Close()
			s.expect("the download on offer", res.Entry.Header.Get("Name"), want)
		})
	}
}

func TestRangeOfArrivingGzipHasItsContent(t *testing.T) {
	withFile(t, 0, func(s *fileSite) {
		resp, source := arriving(tagged, -1)
		defer source.CloseWithError(io.ErrUnexpectedEOF)

		long := httpcache.NewLong(resp.Body, func() {})
		long.Gzip, long.Content = true, 10
		resp.Body = long

		first, _ := s.Join(s.t.Context(), s.answeredBy(s.edited(), func() *http.Response { return resp }))
		defer first.Close()
		io.WriteString(source, gzipped("0123456789"))
		synctest.Wait()

		res, _ := s.FromDownload(s.t.Context(), s.edited(withRange("2-4")))
		defer res.Close()
		source.Close()

		var got strings.Builder
		blocks, _ := res.Entry.Body.Source().Open()
		store.CopyBlocks(&got, blocks, 2, 3)
		s.expect("the range", got.String(), "234")
	})
}

// The response has expired during its download, so a second client cannot just join it.
func TestDownloadIsNotValidatedInVain(t *testing.T) {
	public := ofKind(httpcache.File)

	for name, c := range map[string]struct {
		lines string
		edit  edit
	}{
		"no validator": {"", unchanged},
		"a POST":       {`|Etag: "1"`, func(p *httpcache.Request) { p.Method = "POST" }},
	} {
		withFile(t, 0, func(s *fileSite) {
			_, stop := s.startDownload("Cache-Control: max-age=1|Long: yes"+c.lines, 9)
			defer stop()
			time.Sleep(2 * time.Second)

			res, _ := s.fetch(s.edited(public, c.edit), reply(200, "", "own"))
			s.expect(name, []any{summary(res.Response), len(s.asked)}, "[200 own 1]")
		})
	}
}

func TestDownloadIsNotSharedIfItsValidationFails(t *testing.T) {
	withFile(t, 0, func(s *fileSite) {
		_, stop := s.startDownload(`Cache-Control: no-cache|Etag: "1"|Long: yes`, 9)
		defer stop()

		_, err := s.fetch(s.edited())
		s.expect("fails", err != nil, true)
	})
}

func TestWhichLongBodiesGetAFile(t *testing.T) {
	for name, c := range map[string]struct {
		lines   string
		prepare func(*rig)
		filed   bool
	}{
		"a storable one":  {inFile, func(*rig) {}, true},
		"a private one":   {"Cache-Control: private|Long: yes", func(*rig) {}, false},
		"an event stream": {inFile + "|Content-Type: text/event-stream", func(*rig) {}, false},
		"an outdated one": {inFile, func(r *rig) { r.Invalidate(r.t.Context(), "key") }, false},
	} {
		withFile(t, 0, func(s *fileSite) {
			p := s.edited()
			c.prepare(s.rig)

			res, _ := s.fetch(p, reply(200, c.lines, "body"))
			s.expect(name, res.Stream.Filed(), c.filed)
			s.readAll(res)
		})
	}
}

func TestBodyThatFitsInMemoryGetsNoFile(t *testing.T) {
	withFile(t, 0, func(s *fileSite) {
		res, _ := s.fetch(s.edited(), streamed(minute, "body", io.EOF))
		s.expect("filed", res.Stream.Filed(), false)
		s.readAll(res)
	})
}

func TestWhichLongBodiesPauseCollapsing(t *testing.T) {
	for name, c := range map[string]struct{ hasDisk, alwaysCollapse, collapses bool }{
		"without a file":          {},
		"with a file":             {hasDisk: true, collapses: true},
		"a cache that always may": {alwaysCollapse: true, collapses: true},
	} {
		withRig(t, func(r *rig) {
			r.AlwaysCollapse = c.alwaysCollapse
			if c.hasDisk {
				r.addDisk()
			}

			_, stop := r.startDownload(inFile, hugeFile)
			defer stop()
			r.expect(name, r.Collapses(r.edited()), c.collapses)
		})
	}
}
