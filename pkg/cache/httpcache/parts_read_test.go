package httpcache_test

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"mirrornet/pkg/cache/fileparts"
	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/transport/fetch"
)

var inFirstPart, inSecondPart = withRange("0-9"), withRange(bytesFrom(part, part+9))

func TestRangeIsAHitOnlyIfItsPartsAreStored(t *testing.T) {
	withFile(t, twoParts, func(s *fileSite) {
		for _, step := range []struct {
			name     string
			request  edit
			hit      bool
			fwd      string
			requests int
		}{
			{"the first range", inFirstPart, false, "uri-miss", 1},
			{"the same again", inFirstPart, true, "", 0},
			{"another part", inSecondPart, false, "partial", 1},
		} {
			s.answerWith()
			got := s.read(step.request)
			s.expect(step.name, []any{got.Hit, got.Fwd, len(s.sent("Range"))}, []any{step.hit, step.fwd, step.requests})
		}
	})
}

func TestStaleFileIsValidatedIfTheFirstPartIsStored(t *testing.T) {
	withFile(t, twoParts, func(s *fileSite) {
		s.storeParts(1)
		sends := func(name, want string, edits ...edit) {
			time.Sleep(time.Minute)
			s.answerWith()
			s.expect(name, s.read(edits...).etag(), `"1"`)
			s.expect(name+": If-None-Match", s.sent("If-None-Match"), []string{want})
		}

		sends("a stored part", `"1"`, inFirstPart)
		sends("a range beyond the end", `"1"`, withRange(bytesFrom(9*part, 10*part)))
		sends("a missing part", "", inSecondPart)
	})
}

func TestAnswerOtherThanTheStoredVersionRemovesItsParts(t *testing.T) {
	for name, c := range map[string]struct {
		answer  *http.Response
		request edit
		kept    bool
	}{
		"a 404":                     {reply(404, "", ""), inFirstPart, false},
		"a 304 of another version":  {reply(304, secondVersion, ""), inFirstPart, false},
		"a 304 without a condition": {reply(304, tagged, ""), inSecondPart, false},
		"a 500":                     {reply(500, "", ""), inFirstPart, true},
	} {
		withFile(t, twoParts, func(s *fileSite) {
			s.storeParts(1)
			time.Sleep(time.Minute)

			s.answerWith(c.answer)
			s.read(c.request)
			s.expect(name, s.lookUp().InParts(), c.kept)
			s.expect(name+": requests", len(s.sent("Range")), 1)
		})
	}
}

func TestWhenTheSiteMustConfirmAFreshFile(t *testing.T) {
	const atSite = "max-age=0, mirror-file"

	withFile(t, twoParts, func(s *fileSite) {
		sends := func(name string, want []string, edits ...edit) {
			s.answerWith()
			s.read(edits...)
			s.expect(name, fmt.Sprintf("%q", s.sent("Cache-Control")), fmt.Sprintf("%q", want))
		}
		open := withRange("0-")

		s.answerWith(s.span(0, part))
		s.read(open)
		s.expect("an unknown file", s.sent("Cache-Control"), []string{""})

		sends("a range with an end", nil, inFirstPart)
		sends("htslib's seek", nil, open, byHtslib)
		sends("only-if-cached", nil, open, withHeader("Cache-Control: only-if-cached"))
		sends("a range without an end", []string{atSite}, open)
		sends("htslib's opening", []string{atSite}, byHtslib)
		sends("another node's validation", []string{atSite}, open, withHeader(nodeValidates))

		s.storeParts(2)
		sends("a range without an end of a complete file", nil, open)
	})
}

func TestIncompleteFileIsRefusedInAnOutage(t *testing.T) {
	withFile(t, twoParts, func(s *fileSite) {
		s.storeParts(1)
		gets := func(name string, want any, edits ...edit) {
			s.answerWith(reply(503, "", ""), reply(503, "", ""))
			s.expect(name, s.read(edits...).etag(), want)
		}

		gets("without the setting", `"1"`)

		s.settings.RefuseIncomplete = true
		gets("the whole file", httpcache.ErrIncomplete)
		gets("another node's opening", httpcache.ErrIncomplete, inFirstPart, withHeader(nodeValidates))

		time.Sleep(time.Minute)
		gets("a range", `"1"`, inFirstPart)
		gets("HEAD", `"1"`, asHead)

		s.answerWith()
		s.storeParts(2)
		time.Sleep(time.Minute)
		gets("a complete file", `"1"`)
	})
}

func TestWhichAnswersAreStoredInParts(t *testing.T) {
	for name, c := range map[string]struct {
		prepare func(*fileSite)
		stored  bool
	}{
		"fewer parts":      {func(s *fileSite) { s.answerWith(s.span(0, part+5)) }, true},
		"less than a part": {func(s *fileSite) { s.answerWith(s.span(0, 5)) }, false},
		"another start":    {func(s *fileSite) { s.answerWith(s.span(part, 2*part)) }, false},
		"no range":         {func(s *fileSite) { s.answerWith(s.whole()) }, false},
		"an edge that has missed a purge": {func(s *fileSite) {
			s.source.Kind = fetch.Sibling
			s.purges.Purge(s.t.Context(), purge.Request{All: true})
		}, false},

		"a weak ETag":       {func(s *fileSite) { s.lines = minute + `|Etag: W/"1"` }, false},
		"private":           {func(s *fileSite) { s.lines = `Cache-Control: private|Etag: "1"` }, false},
		"beyond max_object": {func(s *fileSite) { s.settings.MaxObject = 2 * part }, false},
	} {
		withFile(t, 2*part+100, func(s *fileSite) {
			c.prepare(s)
			got := s.read(withRange(bytesFrom(0, part+9)))
			s.expect(name, []bool{got.Response != nil, s.lookUp().InParts()}, []bool{c.stored, c.stored})
		})
	}
}

func (s *fileSite) rangesUseParts() bool {
	return s.UsesParts(s.t.Context(), s.edited(inFirstPart), s.lookUp())
}

func TestSeeksArePassedOnAfterAnOpeningWithoutParts(t *testing.T) {
	withFile(t, 100, func(s *fileSite) {
		s.lines = minute

		s.read(inFirstPart)
		s.expect("after a range", s.rangesUseParts(), true)

		s.answerWith(reply(404, "", ""))
		s.read(byHtslib)
		s.expect("after a 404", s.rangesUseParts(), true)

		s.read(byHtslib)
		s.expect("after an opening", s.rangesUseParts(), false)
	})
}

// Another ETag with the same length and no later date looks like the copy of another machine.
func TestConflictingVersionsEndTheUseOfParts(t *testing.T) {
	for name, wait := range map[string]time.Duration{"fresh": 0, "stale": time.Minute} {
		withFile(t, twoParts, func(s *fileSite) {
			s.storeParts(1)
			time.Sleep(wait)

			s.lines = secondVersion
			s.expect(name, s.read(inSecondPart).etag(), "the source's answer")
			s.expect(name+": later ranges use parts", s.rangesUseParts(), false)
		})
	}
}

func TestReplacedFileIsServedInItsNewVersion(t *testing.T) {
	withFile(t, twoParts, func(s *fileSite) {
		s.storeParts(1)
		s.lines, s.length = secondVersion, twoParts+1

		s.expect("a missing part", s.read(inSecondPart).etag(), `"2"`)
		s.expect("a part of the old version", s.read(inFirstPart).Hit, false)
	})
}

func TestFileThatChangesBetweenTwoRequestsIsPassedOn(t *testing.T) {
	withFile(t, twoParts, func(s *fileSite) {
		s.answerWith(s.span(twoParts-10, twoParts))
		s.lines, s.length = secondVersion, twoParts+1

		s.expect("error", s.read(withRange("-10")).err, httpcache.ErrPass)
		s.expect("the old version is stored", s.lookUp().InParts(), false)
	})
}

func TestAnswersForAMissingPart(t *testing.T) {
	for name, c := range map[string]struct {
		source   fetch.Kind
		answer   func(*fileSite) *http.Response
		times    int // that the answer is given
		requests int
		want     any
	}{
		"the whole file":   {fetch.Origin, (*fileSite).whole, 1, 1, `"1"`},
		"an earlier start": {fetch.Origin, func(s *fileSite) *http.Response { return s.span(5, twoParts) }, 1, 1, `"1"`},
		"a 500":            {fetch.Origin, replying(500, ""), 1, 1, &fetch.Error{}},

		// The first request removes the head, and the second brings a new one.
		"a later start": {fetch.Origin, func(s *fileSite) *http.Response { return s.span(part+1, twoParts) }, 1, 2, `"1"`},
		"a 404":         {fetch.Origin, replying(404, tagged), 1, 2, `"1"`},

		"a 404 of another edge and the site": {fetch.Sibling, replying(404, ""), 2, 3, `"1"`},
	} {
		withFile(t, twoParts, func(s *fileSite) {
			s.storeParts(1)
			s.source.Kind = c.source

			var answers []*http.Response
			for range c.times {
				answers = append(answers, c.answer(s))
			}
			s.answerWith(answers...)

			s.expect(name, s.read(inSecondPart).etag(), c.want)
			s.expect(name+": requests", len(s.sent("Range")), c.requests)
			for i, directives := range s.sent("Cache-Control") {
				s.expect(fmt.Sprint(name, ": request ", i, " is for the site"), directives != "", i == 1 && c.source.Edge())
			}
		})
	}
}

func replying(status int, lines string) func(*fileSite) *http.Response {
	return func(*fileSite) *http.Response { return reply(status, lines, "") }
}

// A reader has begun with the first version, and finds out that it is gone.
func TestLateReaderLeavesTheNewVersionStored(t *testing.T) {
	withFile(t, twoParts, func(s *fileSite) {
		s.storeParts(1)
		res, _, _ := s.ReadParts(s.t.Context(), s.edited(inFirstPart), s.lookUp(), s)
		defer res.Close()

		time.Sleep(time.Minute)
		s.lines, s.length = secondVersion+"|Last-Modified: Sat, 25 Jul 1998 11:41:25 GMT", twoParts+1
		s.read(inFirstPart)

		blocks, _ := res.Entry.Body.Source().Open()
		_, err := blocks.From(part)
		s.expect("the late reader fails", err != nil, true)
		s.expect("the new version is a hit", s.read(inFirstPart).Hit, true)
	})
}

func TestOtherVersionInIfRangeFetchesTheWholeFile(t *testing.T) {
	withFile(t, 3*part, func(s *fileSite) {
		s.storeParts(1)
		s.read(inFirstPart, withHeader(`If-Range: "2"`))
		s.expect("requests", s.sent("Range"), rangesOf(bytesFrom(part, 3*part-1)))
	})
}

func TestOpeningAlsoFetchesTheEndOfALongFile(t *testing.T) {
	withFile(t, hugeFile, func(s *fileSite) {
		s.storeParts(1)
		requests := func(first *http.Response, edits ...edit) int {
			s.answerWith(first)
			s.read(edits...)
			return len(s.sent("Range"))
		}

		s.expect("a range", requests(nil, inSecondPart), 1)
		s.expect("an opening in an outage", requests(reply(503, "", ""), byHtslib), 1)
		s.expect("an opening", requests(nil, byHtslib), 2)
		s.expect("its second range", s.sent("Range")[1], "bytes="+bytesFrom(hugeFile-part, hugeFile-1))
	})
}

func TestOnlyHtslibPausesBeforeItReadsOn(t *testing.T) {
	for _, isHtslib := range []bool{false, true} {
		withFile(t, 2*part+100, func(s *fileSite) {
			s.storeParts(2)
			p := s.edited(withRange("0-"))
			if isHtslib {
				byHtslib(p)
			}

			res, _, _ := s.ReadParts(s.t.Context(), p, s.lookUp(), s)
			defer res.Close()

			began := time.Now()
			blocks, _ := res.Entry.Body.Source().Open()
			blocks.From(2 * part)
			s.expect("pauses", time.Since(began) > 0, isHtslib)
		})
	}
}

func TestSeveralRangesAreValidatedLikeAnOpenOne(t *testing.T) {
	withFile(t, twoParts, func(s *fileSite) {
		s.storeParts(1)
		s.read(withRange("0-1,5-6"))
		s.expect("If-None-Match", s.sent("If-None-Match"), []string{`"1"`})
	})
}

func TestPartsReplaceAWholeCopy(t *testing.T) {
	withFile(t, 100, func(s *fileSite) {
		s.fetch(s.edited(), reply(200, secondVersion, "old"))
		time.Sleep(time.Minute)

		s.read(inFirstPart)
		s.expect("a whole copy and parts", []bool{s.lookUp().Found(), s.lookUp().InParts()}, "[false true]")
	})
}

func TestReaderFailsIfTheFileHasGone(t *testing.T) {
	withFile(t, twoParts, func(s *fileSite) {
		s.storeParts(1)
		res, _, _ := s.ReadParts(s.t.Context(), s.edited(inFirstPart), s.lookUp(), s)
		defer res.Close()

		s.answerWith(reply(404, "", ""), reply(404, "", ""), reply(404, "", ""))
		blocks, _ := res.Entry.Body.Source().Open()
		_, err := blocks.From(part)
		s.expect("error and parts", []any{err, s.lookUp().InParts()}, []any{fileparts.ErrOtherVersion, false})
	})
}

func TestHeadRequestNeedsNoPart(t *testing.T) {
	withFile(t, twoParts, func(s *fileSite) {
		s.read(inSecondPart)
		s.expect("a hit", s.read(asHead).Hit, true)
	})
}
