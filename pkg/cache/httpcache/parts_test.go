package httpcache_test

import (
	"testing"
	"time"

	"mirrornet/pkg/cache/httpcache"
)

func TestWhichRequestsUseParts(t *testing.T) {
	withFile(t, twoParts, func(s *fileSite) {
		uses := func(edits ...edit) bool {
			p := s.edited(edits...)
			return s.UsesParts(s.t.Context(), p, s.LookUp(s.t.Context(), p))
		}
		oneRange, twoRanges := withRange("0-9"), withRange("0-1,5-6")

		s.expect("a range", uses(oneRange), true)
		s.expect("a malformed range", uses(withRange("x")), false)
		s.expect("a range that is not strict", uses(oneRange, notStrict), false)
		s.expect("a range with no-store", uses(oneRange, withHeader("Cache-Control: no-store")), false)
		s.expect("a range without a key", uses(oneRange, func(p *httpcache.Request) { p.Key = "" }), false)
		s.expect("htslib's opening", uses(byHtslib), true)
		s.expect("a whole file without parts", uses(), false)
		s.expect("two ranges without parts", uses(twoRanges), false)

		s.storeParts(1)
		s.expect("a whole file with one part", uses(), true)
		s.expect("two ranges with one part", uses(twoRanges), false)

		s.storeParts(2)
		s.expect("two ranges with all parts", uses(twoRanges), true)

		s.Disk = nil
		s.expect("a range without a disk tier", uses(oneRange), false)
	})
}

func TestWantedPartsAreStored(t *testing.T) {
	const modified = "Sat, 25 Jul 1998 11:41:25 GMT"

	withFile(t, twoParts, func(s *fileSite) {
		has := func(edits ...edit) bool {
			p := s.edited(edits...)
			return s.HasWantedParts(s.t.Context(), p, s.LookUp(s.t.Context(), p))
		}
		first := withRange("0-9")
		s.expect("without parts", has(first), false)

		s.lines += "|Last-Modified: " + modified
		s.storeParts(1)
		s.expect("the first part", has(first), true)
		s.expect("both parts", has(withRange(bytesFrom(0, part))), false)
		s.expect("HEAD", has(asHead), true)

		s.expect("If-Range with the ETag", has(first, withHeader(`If-Range: "1"`)), true)
		s.expect("If-Range with the date", has(first, withHeader("If-Range: "+modified)), true)
		s.expect("If-Range with another ETag", has(first, withHeader(`If-Range: "2"`)), false)
		s.expect("If-Range without a range", has(asHead, withHeader(`If-Range: "2"`)), true)
	})
}

// prefersParts reports whether a request is kept from starting a download.
func (s *fileSite) prefersParts(edits ...edit) bool {
	p := s.edited(edits...)
	return s.MustPass(s.t.Context(), p, s.LookUp(s.t.Context(), p))
}

func TestShortFileIsDownloadedUnlessAllPartsAreStored(t *testing.T) {
	withFile(t, twoParts, func(s *fileSite) {
		s.expect("without parts", s.prefersParts(), false)
		s.expect("htslib without parts", s.prefersParts(byHtslib), true)
		s.expect("a range without parts", s.prefersParts(func(p *httpcache.Request) { p.Range = "bytes=0-9" }), true)

		s.storeParts(1)
		s.expect("with one part", s.prefersParts(), false)
		s.expect("htslib with one part", s.prefersParts(byHtslib), true)

		s.storeParts(2)
		s.expect("with all parts", s.prefersParts(), true)

		s.fetch(s.edited(), reply(200, tagged, "body"))
		time.Sleep(time.Minute)
		s.expect("htslib with a stale whole copy", s.prefersParts(byHtslib), false)
	})
}

func TestLongFileIsCompletedInPartsUnlessGzipIsShorter(t *testing.T) {
	for contentType, compressible := range map[string]bool{"text/plain": true, "application/gzip": false} {
		withFile(t, hugeFile, func(s *fileSite) {
			s.lines += "|Content-Type: " + contentType
			s.storeParts(1)

			s.expect(contentType, s.prefersParts(), true)
			s.expect(contentType+" as gzip", s.prefersParts(withHeader("Accept-Encoding: gzip")), !compressible)
			s.expect("only-if-cached", s.prefersParts(withHeader("Cache-Control: only-if-cached")), false)
		})
	}
}
