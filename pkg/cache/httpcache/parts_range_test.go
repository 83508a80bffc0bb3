package httpcache_test

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"testing"
	"testing/iotest"
	"time"

	"mirrornet/pkg/cache/httpcache"
)

func TestFirstRequestAsksForWholeParts(t *testing.T) {
	withFile(t, hugeFile, func(s *fileSite) {
		asks := func(name, want string, edits ...edit) {
			s.answerWith(reply(500, "", ""))
			s.read(edits...)
			s.expect(name, s.sent("Range"), rangesOf(want))
		}
		shortSuffix := withRange("-10")

		asks("a range", bytesFrom(part, 2*part-1), withRange(bytesFrom(part+1, part+9)))
		asks("a range without an end", fmt.Sprint(part, "-"), withRange(fmt.Sprint(part+1, "-")))
		asks("the whole file", "0-")
		asks("HEAD", bytesFrom(0, part-1), asHead)
		asks("a short suffix", "-10", shortSuffix)
		asks("a long suffix", fmt.Sprint("-", 2*part-1), withRange(fmt.Sprint("-", part)))

		asks("htslib's opening", bytesFrom(0, fileStart-1), byHtslib)
		asks("htslib's index", "0-", byHtslib, forTarget("/a.bam.bai"))
		asks("htslib's seek", bytesFrom(0, 2*part-1), byHtslib, withRange("10-"))
		asks("htslib's range with an end", bytesFrom(0, part-1), byHtslib, withRange("10-19"))

		s.storeParts(1)
		time.Sleep(time.Minute)
		asks("a short suffix of a known file", fmt.Sprint("-", part+9), shortSuffix)
	})
}

func TestSuffixIsServedFromTheLastPart(t *testing.T) {
	withFile(t, twoParts, func(s *fileSite) {
		s.expect("a short suffix", s.read(withRange("-10")).etag(), `"1"`)
		s.expect("its requests", s.sent("Range"), rangesOf("-10", bytesFrom(part, twoParts-1)))
	})

	withFile(t, 2*part+100, func(s *fileSite) {
		s.expect("a long suffix", s.read(withRange(fmt.Sprint("-", part))).etag(), `"1"`)
		s.expect("its requests", len(s.sent("Range")), 1)
	})
}

func TestBodyThatEndsBeforeTheWantedBytesIsAnError(t *testing.T) {
	for _, end := range []error{io.EOF, io.ErrUnexpectedEOF} {
		withFile(t, 100, func(s *fileSite) {
			s.lines = minute
			empty := s.span(0, 100)
			empty.Body = io.NopCloser(iotest.ErrReader(end))

			s.answerWith(empty)
			s.expect(end.Error(), s.read(withRange("10-19")).err, io.ErrUnexpectedEOF)
		})
	}
}

// The file has no validator, so it is not stored in parts.
func TestAnswerThatIsNotStoredServesTheClientIfItCan(t *testing.T) {
	withFile(t, 3*part, func(s *fileSite) {
		s.lines = minute + "|Content-Digest: a"
		ten := withRange("10-19")

		gets := func(name string, want any, answer *http.Response, edits ...edit) reading {
			s.answerWith(answer)
			got := s.read(edits...)
			if got.answer != nil {
				s.expect(name, got.answer.StatusCode, want)
			} else {
				s.expect(name, got.etag(), want)
			}
			return got
		}
		withLength := func(length string) *http.Response {
			resp := s.span(0, part)
			resp.Header.Set("Content-Range", fmt.Sprint("bytes 0-", part-1, "/", length))
			return resp
		}

		got := gets("a range", 206, nil, ten)
		s.expect("its bytes", got.body, bytesAt(10, 10))
		s.expect("its header", got.answer.Header,
			header(fmt.Sprint(minute, "|Content-Length: 10|Content-Range: bytes 10-19/", 3*part)))

		got = gets("a whole part", 206, nil, withRange(bytesFrom(0, part-1)))
		s.expect("its bytes are right", bytes.Equal(got.body, bytesAt(0, part)), true)
		s.expect("its digest", got.answer.Header.Get("Content-Digest"), "a")

		gets("a 404", 404, reply(404, "", ""), ten)
		gets("a 500 despite a condition", 500, reply(500, "", ""), ten, withHeader(`If-Match: "1"`))

		for name, edits := range map[string][]edit{
			"a condition":            {ten, withHeader(`If-Match: "1"`)},
			"the whole file":         nil,
			"two ranges":             {withRange("0-1,5-6")},
			"a range beyond the end": {withRange(fmt.Sprint(3*part, "-"))},
			"htslib's seek":          {byHtslib, withRange("10-")},
		} {
			gets(name, httpcache.ErrPass, nil, edits...)
		}

		gets("HEAD", httpcache.ErrPass, reply(200, "", "body"), asHead)
		gets("a 304", httpcache.ErrPass, reply(304, "", ""), ten)
		gets("another range", httpcache.ErrPass, s.span(5, part), ten)
		gets("an unknown length", httpcache.ErrPass, withLength("*"), ten)
		gets("an absurd length", httpcache.ErrPass, withLength("9223372036854775000"), ten)
		gets("no Content-Range", httpcache.ErrPass, reply(206, "", "body"), ten)

		s.length = 100
		gets("another range of a short file", 206, s.span(5, 50), ten)
		gets("a range beyond the end, within a part", httpcache.ErrPass, nil, withRange("200-209"))
	})
}
