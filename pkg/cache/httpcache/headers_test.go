package httpcache_test

import (
	"compress/gzip"
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/transport/fetch"
)

func gzipped(content string) string {
	var coded strings.Builder
	w, _ := gzip.NewWriterLevel(&coded, gzip.NoCompression)
	io.WriteString(w, content)
	w.Close()
	return coded.String()
}

func TestHeadersOfADecodedResponse(t *testing.T) {
	const digests = "Content-Digest: a|Content-Md5: a|Digest: a|Repr-Digest: a"
	coded := gzipped("body")

	for lines, want := range map[string]string{
		digests + "|Content-Length: 27|Vary: Accept-Encoding": "",
		`Etag: "1-gzip"`:              `Etag: "1"`,
		`Etag: W/"1-zstd"`:            `Etag: W/"1"`,
		"Vary: accept-encoding":       "",
		"Vary: B, Accept-Encoding, A": "Vary: A, B",
	} {
		withRig(t, func(r *rig) {
			p, resp := r.request(""), reply(200, minute+"|Content-Type: text/plain|Content-Encoding: gzip|"+lines, coded)
			p.Header.Set("Accept-Encoding", "gzip")
			resp.Trailer = header(digests + "|A: 1")

			res, _ := r.fetch(p, resp)
			r.expect(lines, res.Entry.Header, header(minute+"|Content-Type: text/plain|"+want))
			r.expect("body and trailer", []any{summary(res.Response), res.Trailer}, "[200 body map[A:[1]]]")
		})
	}
}

func TestArchivesAreAskedForWithoutACoding(t *testing.T) {
	withRig(t, func(r *rig) {
		for extension := range strings.FieldsSeq("gz tgz bgz svgz zst br bz2 xz zip 7z bam tbi vcf.GZ.gzi") {
			r.expect(extension, r.AcceptEncoding(&httpcache.Request{Target: "/a." + extension}), "")
		}
		for _, target := range []string{"/a.tar", "/a.gz/b", "/gz", "/a?b.gz"} {
			r.expect(target, r.AcceptEncoding(&httpcache.Request{Target: target}), "gzip, zstd;q=0.5")
		}
	})
}

// The cache unpacks a body only if its source would have sent the content to a client without Accept-Encoding.
func TestCodingThatMayBeTheFilesOwn(t *testing.T) {
	const negotiated, own = "200 body after 1", "200 as sent after 2"

	for lines, want := range map[string]string{
		"Content-Type: application/x-tar|Vary: Accept-Encoding":      negotiated,
		`Content-Type: application/x-tar|Etag: "1-gzip"`:             negotiated,
		"Content-Type: application/x-tar|Chunked: yes":               negotiated,
		"Content-Type: application/x-tar":                            own,
		"Vary: Accept-Encoding|Accept-Ranges: bytes":                 own,
		"Content-Type: text/plain":                                   own,
		"Content-Type: application/GZIP|Vary: Accept-Encoding":       own,
		"Content-Type: application/x-compress|Vary: Accept-Encoding": own,
		"Content-Type: application/zstd|Chunked: yes":                own,
	} {
		withRig(t, func(r *rig) {
			p, first := r.request(""), reply(200, minute+"|Content-Encoding: gzip|"+lines, gzipped("body"))
			p.Header.Set("Accept-Encoding", "gzip")
			if first.Header.Get("Chunked") != "" {
				first.ContentLength = -1
			}

			res, _ := r.fetch(p, first, reply(200, minute+"|Content-Encoding: gzip", "as sent"))
			r.expect(lines, fmt.Sprint(summary(res.Response), " after ", len(r.asked)), want)
			r.expect(lines+": the last request accepts gzip", r.asked[len(r.asked)-1]["Accept-Encoding"] != nil,
				want == negotiated)
		})
	}
}

func TestValidationOfAWeakenedTag(t *testing.T) {
	withRig(t, func(r *rig) {
		r.fetch(r.request(""), reply(200, minute+`|Etag: W/"1"`, "body"))
		time.Sleep(time.Minute)

		r.fetch(r.request(""), reply(304, minute+`|Etag: "1"`, ""))
		r.expect("stored", r.stored(""), "fresh 200 body")
	})
}

func TestHeadersOfAnUnstoredResponse(t *testing.T) {
	const limit, cookie = "X-Ratelimit-Reset: 9", "Set-Cookie: a=1"

	for _, c := range []struct {
		status int
		kind   httpcache.Kind
		want   string
	}{
		{503, httpcache.Site, ""}, {503, httpcache.Upstream, ""},
		{429, httpcache.Site, limit}, {429, httpcache.Upstream, limit},
	} {
		withRig(t, func(r *rig) {
			p := r.request("")
			p.Kind, r.OwnHeaders = c.kind, []string{"Own"}

			res, _ := r.fetch(p, reply(c.status, limit+"|"+cookie+"|Keep-Alive: 1|Own: 1", ""))
			r.expect("header", res.Entry.Header, header(c.want))
			r.expect("cookies", res.Cookies, header(cookie))
			r.expect("limits one client", r.ClientLimited(c.status), false)
		})
	}
}

func TestBufferedStreamKeepsWhatItsSourceSent(t *testing.T) {
	const hops, timing, limit = "Via: 1.1 a|Cache-Status: a; hit", "|Server-Timing: db", "X-Ratelimit-Limit: 9"

	for kind, want := range map[fetch.Kind]string{fetch.Origin: hops + timing, fetch.Sibling: hops} {
		withRig(t, func(r *rig) {
			r.source.Kind, r.LimitsClients = kind, func() bool { return true }
			p, resp := r.request(""), streamed(minute+"|Release: 2|"+limit+"|"+hops+timing, "body", io.EOF)
			p.Data, resp.Trailer = release("1"), header("A: 1")

			res, _ := r.fetch(p, resp)
			res, _ = r.Buffer(r.t.Context(), p, res)
			defer res.Close()
			synctest.Wait()

			r.expect("headers", []any{res.EarlierHops, res.RateLimits, res.Trailer},
				[]any{header(want), header(limit), header("A: 1")})
			r.expect("status", []any{res.Source, res.Fwd, res.FwdStatus, res.OtherData, res.Stored},
				"[source uri-miss 200 true false]")
		})
	}
}

func TestKeyMustCoverVary(t *testing.T) {
	for vary, want := range map[string]bool{"A": true, "A, Accept-Encoding": true, "A, B": false, "*": false} {
		withRig(t, func(r *rig) {
			p := r.request("")
			p.Kind, p.KeyHeaders = httpcache.Upstream, []string{"A"}

			res, _ := r.fetch(p, reply(200, minute+"|Vary: "+vary, "body"))
			r.expect(vary, res.Stored, want)
		})
	}
}

func TestErrorReplacesNoAnswer(t *testing.T) {
	for _, vary := range []string{"", "|Vary: A"} {
		for status, want := range map[int]string{404: "fresh 404 error", 500: "fresh 200 body"} {
			withRig(t, func(r *rig) {
				r.fetch(r.request("A: 1"), reply(200, minute+vary, "body"))
				r.fetch(r.request("A: 2"), reply(status, minute, "error"))
				r.expect("stored", r.stored("A: 1"), want)
			})
		}
	}
}

func TestPartsAreUncompressedAndHaveNoDigestOfOtherBytes(t *testing.T) {
	withRig(t, func(r *rig) {
		r.forward(r.request("Range: bytes=2-5"), rangeOf(tagged+"|Content-Digest: a|Content-Md5: a", 2, 5))

		p := r.request("Range: bytes=3-4")
		p.Header.Set("Accept-Encoding", "gzip")
		r.expect("sent", p.PassHeader(), header("Range: bytes=3-4"))

		got := p.FromParts(r.LookUp(r.t.Context(), p))
		r.expect("served", got.Entry.Header, header(tagged+"|Content-Range: bytes 3-4/10"))
	})
}

func TestEventStreamsMediaType(t *testing.T) {
	for mediaType, want := range map[string]bool{"Text/Event-Stream ; charset=utf-8": true, "text/plain": false} {
		if httpcache.IsEventStream(header("Content-Type: "+mediaType)) != want {
			t.Errorf("%s: want %t", mediaType, want)
		}
	}
}
