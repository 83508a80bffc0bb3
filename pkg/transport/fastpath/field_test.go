package fastpath

import (
	"cmp"
	"net/http/httptest"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/test/kit/race"
)

// headerUse matches a header lookup by name, any string that looks like a header name with a hyphen, and the methods of
// http.Request that read a skipped header.
var headerUse = regexp.MustCompile(`(?:Header|\bh)\.(?:Get|Values)\("([\w-]+)"|(?:Get\(|Values\(|\[)"([A-Z][\w-]*)"|` +
	`"([A-Z][A-Za-z]*(?:-[A-Z]\w*)+)"|\.(UserAgent|Referer|Cookies?|CookiesNamed)\(`)

// headerPackage names our own headers, and uses none. They count where a headerConstant stands.
const headerPackage = "pkg/protocol/header"

var headerConstant = regexp.MustCompile(`header\.[A-Z]\w*`)

// modulePath is not "mirrornet" in the tagged copy of a release.
var modulePath = strings.TrimSuffix(reflect.TypeFor[conn]().PkgPath(), "/pkg/transport/fastpath")

var projectImport = regexp.MustCompile(`"` + regexp.QuoteMeta(modulePath) + `/(pkg/[\w/]+)"`)

// responseHeaders are never read from a request.
var responseHeaders = strings.Fields(`Accept-Ranges Age Alt-Svc Cache-Status Cache-Tag Cdn-Cache-Control Date ETag Etag
	Ensembl-Data Ensembl-Release Expires Last-Modified Link Location Referrer-Policy Repr-Digest Retry-After Server-Timing
	Surrogate-Control Timing-Allow-Origin Vary X-Content-Type-Options X-Frame-Options X-Rate-Limit X-Ratelimit X-Runtime
	Ensembl-Fingerprint Ensembl-Input Ensembl-Missing Ensembl-Source X-RateLimit-Limit X-Squid-Error
	X-Ensembl-Rest-Version X-RateLimit-Period X-RateLimit-Remaining X-RateLimit-Reset X-Accel-Buffering
	X-Ratelimit-Limit X-Ratelimit-Period X-Ratelimit-Remaining X-Ratelimit-Reset`)

// unlocated reads headers for a warning, on both paths, and never affects a response.
const unlocated = "pkg/route/unlocated"

// reviewedUses are the uses of skipped request headers that cannot change the response to a hit.
var reviewedUses = map[string][]string{
	"Accept-Charset": {"pkg/protocol/rfc9111"}, // only if Vary names it

	// Its presence, Alias.Cookie and requests to sources.
	"Cookie": {"pkg/edge", "pkg/edge/miss", "pkg/protocol/provenance", "pkg/cache/httpcache",
		"pkg/transport/fastpath"},

	// For logs, usage, traces and the node's own requests, and for htslib and mirrored files, which leave the fast path.
	"Referer": {"pkg/edge"},
	"User-Agent": {"pkg/edge", "pkg/edge/filesite", "pkg/cache/warm", "pkg/transport/fetch", "pkg/route/health",
		"pkg/protocol/provenance", "pkg/transport/egress", "pkg/protocol/rfc9111", "pkg/util/observe/tracing", unlocated},

	// Read for purges, which never use the fast path.
	"Soft-Purge": {"pkg/edge"}, "Fastly-Soft-Purge": {"pkg/edge"}, "X-Real-Ip": {"pkg/edge", "pkg/cache/purge"},

	// Read for POSTs, which never use the fast path.
	"Ensembl-Forward": {"pkg/edge"},

	// The client's class, Alt-Svc (by their presence), purges and requests to sources.
	"X-Forwarded-For": {"pkg/edge/node", "pkg/edge", "pkg/cache/purge", unlocated},
	"Forwarded":       {"pkg/edge", "pkg/cache/purge"},
	"Via": {"pkg/edge/node", "pkg/edge", "pkg/edge/miss/assemble", "pkg/cache/httpcache",
		"pkg/cache/purge"},

	// Only for the warning about clients without a location.
	"X-Real-IP": {unlocated}, "CF-Connecting-IP": {unlocated}, "True-Client-IP": {unlocated},
	"Fastly-Client-IP": {unlocated}, "X-Client-IP": {unlocated},
	"ELB-HealthChecker": {unlocated}, "Amazon-Route53-Health": {unlocated}, // values of User-Agent

	// For traces and requests to sources.
	"Traceparent": {"pkg/edge", "pkg/util/observe/tracing"}, "Tracestate": {"pkg/edge", "pkg/util/observe/tracing"},

	// Values of User-Agent, for the count of usage.
	"HTTP-Tiny": {"pkg/edge/usage"}, "Apache-HttpClient": {"pkg/edge/usage"},

	// The type of a GeoIP database, which only looks like a header.
	"Demo-City-With-Visitors": {"pkg/protocol/status"},

	// Removed from forwarded requests.
	"X-Http-Method-Override": {"pkg/edge"}, "X-Original-Url": {"pkg/edge"}, "X-Rewrite-Url": {"pkg/edge"},
}

// The fast path skips harmless and unknown headers and the values of cookies. Code that starts to read one must be
// reviewed.
func TestRequestPathReadsKnownHeaders(t *testing.T) {
	if race.Enabled {
		t.Skip("reads only source files; run it without -race")
	}
	t.Parallel()
	packages, known := []string{"pkg/edge/node", "pkg/edge"}, 0
	literalOf := headerLiterals(t)
	for i := 0; i < len(packages); i++ {
		files, _ := filepath.Glob("../../../" + packages[i] + "/*.go")
		for _, file := range slices.DeleteFunc(files, func(f string) bool { return strings.HasSuffix(f, "_test.go") }) {
			source, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			for _, m := range projectImport.FindAllStringSubmatch(string(source), -1) {
				// The node's other imports do not handle API requests.
				if i > 0 && m[1] != headerPackage && !slices.Contains(packages, m[1]) {
					packages = append(packages, m[1])
				}
			}

			spelt := headerConstant.ReplaceAllStringFunc(string(source), func(use string) string {
				return cmp.Or(literalOf[use], use)
			})
			for _, name := range usedHeaders(spelt) {
				if f := fieldOf(name); f != harmless && f != userAgent && skippedBy(f) == 0 {
					known++
				} else if !slices.Contains(responseHeaders, name) && !slices.Contains(reviewedUses[name], packages[i]) {
					t.Errorf("%s uses %s, which the fast path skips; add it to fieldOf, responseHeaders or reviewedUses", file, name)
				}
			}
		}
	}
	if known < 50 {
		t.Errorf("found only %d uses of known headers in %q", known, packages)
	}
}

// headerLiterals returns the quoted value of each constant of headerPackage, by its qualified name.
func headerLiterals(t *testing.T) map[string]string {
	source, err := os.ReadFile("../../../" + headerPackage + "/header.go")
	if err != nil {
		t.Fatal(err)
	}

	literals := map[string]string{}
	for _, m := range regexp.MustCompile(`(?m)^\t(\w+) += (".*")`).FindAllStringSubmatch(string(source), -1) {
		literals["header."+m[1]] = m[2]
	}
	return literals
}

func usedHeaders(source string) (names []string) {
	methods := strings.NewReplacer("UserAgent", "User-Agent", "CookiesNamed", "Cookie", "Cookies", "Cookie")
	for line := range strings.Lines(source) {
		// The expression is slow, and most lines cannot match.
		mayMatch := slices.ContainsFunc([]string{`"`, ".UserAgent", ".Referer", ".Cookie"},
			func(part string) bool { return strings.Contains(line, part) })
		if !mayMatch {
			continue
		}

		for _, m := range headerUse.FindAllStringSubmatch(line, -1) {
			names = append(names, m[1]+m[2]+m[3]+methods.Replace(m[4]))
		}
	}
	return names
}

func TestParseDoesNotAllocate(t *testing.T) {
	request, h := []byte(get("/a", "Cookie: a=b", "X-Request-Id: 7", "X-Forwarded-For: 192.0.2.1")),
		new(head[[]byte])
	if n := testing.AllocsPerRun(10, func() { parse(h, request) }); n > 0 && !race.Enabled {
		t.Errorf("%v allocations", n)
	}
}

// A caller of AppendForwardedAnyKey may record its response without looking at ranges and dates.
func TestHeadersThatKeysAllow(t *testing.T) {
	for name, allowsAnyTarget := range map[string]bool{
		"Range": false, "If-Range": false, "If-Modified-Since": false, "Cookie": true, "X-Id": true,
		"X-Forwarded-For": true, "X-Forwarded-Proto": true, "X-Forwarded-Scheme": true, "Forwarded": true, "Via": true,
		"Cdn-Loop": true, "Tracestate": true,
	} {
		r := httptest.NewRequest("GET", "/a", nil)
		r.Header.Set(name, "1")

		_, oneTarget := AppendForwardedKey(nil, r, nil, true)
		_, anyTarget := AppendForwardedAnyKey(nil, r, true)
		if !oneTarget || anyTarget != allowsAnyTarget {
			t.Errorf("%s: keys %t and %t, want true and %t", name, oneTarget, anyTarget, allowsAnyTarget)
		}
	}
}

func TestEachDecidingHeaderChangesTheKey(t *testing.T) {
	owners := map[string]string{}

	for name := range strings.FieldsSeq(`Accept Accept-Encoding Accept-Language Content-Type Origin Sec-Fetch-Mode
		X-Requested-With If-None-Match If-Modified-Since If-Range Range Te X-Forwarded-Proto Cdn-Loop`) {
		for _, value := range []string{"1", "2"} {
			r := httptest.NewRequest("GET", "/a", nil)
			r.Header.Set(name, value)

			key, ok := AppendForwardedKey(nil, r, nil, false)
			if !ok || owners[string(key)] != "" {
				t.Errorf("%s: %s has no key, or that of %s", name, value, owners[string(key)])
			}
			owners[string(key)] = name

			trusted, _ := AppendForwardedKey(nil, r, nil, true)
			if (string(trusted) != string(key)) != (name == "X-Forwarded-Proto") {
				t.Errorf("%s: a trusted proxy gets the key %q, and others %q", name, trusted, key)
			}
		}
	}
}

func TestHeadersThatLeaveTheFastPath(t *testing.T) {
	for name := range strings.FieldsSeq(`Trailer Expect Upgrade Http2-Settings Keep-Alive Cache-Control Pragma
		Content-Length Transfer-Encoding If-Match If-Unmodified-Since Proxy-Connection Access-Control-Request-Method
		Mirror-Prefer Authorization X_Id`) {
		if fieldOf(name) != excluded {
			t.Errorf("%s stays in the fast path", name)
		}
	}
}
