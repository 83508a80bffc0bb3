package httpcache_test

import (
	"context"
	"io"
	"log/slog"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/cache/httpcache"
)

const (
	firstDate = "|Last-Modified: Sat, 25 Jul 1998 11:41:25 GMT"
	laterDate = "|Last-Modified: Sun, 26 Jul 1998 11:41:25 GMT"
)

func TestWhichRequestsNeedTheSite(t *testing.T) {
	withRig(t, func(r *rig) {
		needs := func(edits ...edit) bool { return r.edited(edits...).NeedsSite() }

		r.expect("another client", needs(), false)
		r.expect("htslib's opening", needs(byHtslib), true)
		r.expect("htslib's seek", needs(byHtslib, withRange("0-")), false)
		r.expect("only-if-cached", needs(byHtslib, withHeader("Cache-Control: only-if-cached")), false)
		r.expect("another node's validation", needs(withHeader(nodeValidates)), true)
		r.expect("the same for an API", needs(withHeader(nodeValidates), notStrict), false)
	})
}

// keyedByPath gives a request a key that has its target, as a site's file has.
func (r *rig) keyedByPath(target string) edit {
	return func(p *httpcache.Request) {
		p.Target = target
		r.SetKey(p, "file "+target)
	}
}

func TestOnlyANewVersionRemovesTheIndex(t *testing.T) {
	for name, c := range map[string]struct {
		old, next string
		status    int
		reserve   bool
		edit      edit
		removed   bool
	}{
		"another ETag":      {tagged, secondVersion, 200, false, unchanged, true},
		"no validator":      {minute, minute, 200, false, unchanged, true},
		"the same ETag":     {tagged, tagged, 200, false, unchanged, false},
		"a 304":             {minute + `|Etag: W/"1"`, minute + `|Etag: W/"1"`, 304, false, unchanged, false},
		"a 500":             {tagged, "", 500, false, unchanged, false},
		"a reserve":         {tagged, secondVersion, 200, true, unchanged, false},
		"an API's response": {tagged, secondVersion, 200, false, notStrict, false},
	} {
		withRig(t, func(r *rig) {
			file, index := r.keyedByPath("/a.bam"), r.keyedByPath("/a.bam.bai")
			r.fetch(r.edited(index), reply(200, tagged, "index"))
			r.fetch(r.edited(file), reply(200, c.old, "old"))

			f := r.flight(r.edited(file, c.edit), reply(c.status, c.next, "new"))
			load := f.Fetch
			f.Fetch = func(ctx context.Context, p *httpcache.Request, s httpcache.Lookup) (*httpcache.Response, error) {
				resp, err := load(ctx, p, s)
				resp.Reserve = c.reserve
				return resp, err
			}

			r.Join(r.t.Context(), f)
			r.expect(name, !r.lookUp(index).Found(), c.removed)
		})
	}
}

func TestMissingPartRemovesTheIndexOnlyForANewVersion(t *testing.T) {
	for _, isNew := range []bool{false, true} {
		withFile(t, twoParts, func(s *fileSite) {
			file, index := s.keyedByPath("/a.bam"), s.keyedByPath("/a.bam.bai")
			s.fetch(s.edited(index), reply(200, tagged, "index"))
			s.read(file, inFirstPart)

			if isNew {
				s.lines, s.length = secondVersion, twoParts+1
			} else {
				s.answerWith(reply(404, tagged, ""))
			}
			s.read(file, inSecondPart)
			s.expect("the index is removed", !s.lookUp(index).Found(), isNew)
		})
	}
}

// The new version is not storable, as if htslib had left before its end.
func TestOpeningThatFindsANewVersionRemovesTheOldOne(t *testing.T) {
	withRig(t, func(r *rig) {
		const unstored = `Cache-Control: no-store|Etag: "2"|Content-Length: 3`
		r.fetch(r.edited(), reply(200, tagged, "old"))

		r.fetch(r.edited(), reply(200, unstored, "new"))
		r.expect("after another client", r.stored(""), "fresh 200 old")

		r.fetch(r.edited(byHtslib), reply(200, unstored, "new"))
		r.expect("after an opening", r.stored(""), "none")
	})
}

func TestWholeFileShowsAConflictOnlyToAnOpening(t *testing.T) {
	for name, c := range map[string]struct {
		next     string
		edit     edit
		warnings int
	}{
		"an opening":         {secondVersion, byHtslib, 1},
		"another client":     {secondVersion, unchanged, 0},
		"a later date":       {secondVersion + laterDate, byHtslib, 0},
		"another length":     {secondVersion + "|Content-Length: 3", byHtslib, 0},
		"no longer any ETag": {minute, byHtslib, 0},
	} {
		withFile(t, 100, func(s *fileSite) {
			var log strings.Builder
			s.Logger = slog.New(slog.NewTextHandler(&log, nil))

			for range 2 {
				s.fetch(s.edited(), reply(200, tagged+firstDate, "old"))
				s.fetch(s.edited(c.edit), reply(200, c.next, "new"))
			}
			s.expect(name+": ranges use parts", s.rangesUseParts(), c.warnings == 0)
			s.expect(name+": warnings", strings.Count(log.String(), "\n"), c.warnings)
			s.expect(name+": they name the file", strings.Count(log.String(), "target="+s.edited().Target+" "), c.warnings)
		})
	}
}

func TestChangeThatCutsAResponseNeedsBothSignsOfAReplacement(t *testing.T) {
	for name, c := range map[string]struct {
		date     string
		length   int64
		replaced bool
	}{
		"a later date":   {laterDate, twoParts, false},
		"another length": {firstDate, twoParts + 1, false},
		"both":           {laterDate, twoParts + 1, true},
	} {
		withFile(t, twoParts, func(s *fileSite) {
			s.lines += firstDate
			s.storeParts(1)
			res, _, _ := s.ReadParts(s.t.Context(), s.edited(inFirstPart), s.lookUp(), s)
			defer res.Close()

			s.lines, s.length = secondVersion+c.date, c.length
			blocks, _ := res.Entry.Body.Source().Open()
			blocks.From(part)
			s.expect(name, s.rangesUseParts(), c.replaced)
		})
	}
}

func TestDownloadIsStoredOverOlderOrEqualParts(t *testing.T) {
	for name, partsFirst := range map[string]bool{"older parts of another version": true, "newer equal parts": false} {
		withFile(t, 4, func(s *fileSite) {
			if partsFirst {
				s.lines = secondVersion
				s.storeParts(1)
				time.Sleep(time.Second)
			}

			resp, source := arriving(inFile+"|Content-Length: 4", 4)
			res, _ := s.fetch(s.edited(), resp)
			if !partsFirst {
				time.Sleep(time.Second)
				s.storeParts(1)
			}

			io.WriteString(source, "body")
			source.Close()
			s.readAll(res)
			s.expect(name, s.stored(""), "fresh 200 body")
		})
	}
}
