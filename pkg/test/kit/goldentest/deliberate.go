package goldentest

import (
	"bytes"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"

	"mirrornet/pkg/protocol/apispec"
)

// exchange is a record and this server's response to its request.
type exchange struct {
	rec Record
	req *http.Request
	got *httptest.ResponseRecorder
}

// replacement is a case in which this server's whole response differs on purpose.
type replacement struct {
	name    string
	applies func(exchange) bool
	holds   func(exchange) bool // our response is the intended one
}

// replacements are tried in order. Other files add those of their subject.
var replacements = []replacement{
	{"a 4xx in place of a 5xx", func(x exchange) bool { return x.rec.Status >= 500 }, exchange.isClientError},
	{"an answer in place of a crash", exchange.replacesCrash, exchange.isAnswer},
	{"the error names the unknown symbol", exchange.lostSymbolError, func(x exchange) bool {
		return x.isBadRequest() && strings.HasPrefix(errorText(x.got), "Cannot find a suitable gene")
	}},
	{"the error names the server's assemblies", func(x exchange) bool {
		return x.recordHas("Cannot create chromosome alias") || x.recordHas("unknown coordinate system [chromosome ")
	}, func(x exchange) bool { return x.isBadRequest() && strings.Contains(errorText(x.got), "GRCh37, NCBI36") }},
	{"genome metadata from the core databases", func(x exchange) bool {
		return x.got.Code == http.StatusOK && x.recordHas("Could not get genome info adaptor")
	}, exchange.isAnswer},
	{"a 400 for a malformed body", func(x exchange) bool { return x.recordHas("had a problem with your request") },
		exchange.isBadRequest},
	{"JSON in place of HTML if no type is requested", func(x exchange) bool {
		return x.asksNoType() && x.rec.Status == http.StatusOK && x.rec.mediaType() == apispec.HTML
	}, exchange.isJSONAnswer},
	{"JSON in place of a 415 if no type is requested", func(x exchange) bool {
		return x.asksNoType() && x.rec.Status == http.StatusUnsupportedMediaType
	}, func(x exchange) bool { return x.isJSONAnswer() || x.isBadRequest() }},
	{"a 400 for an unsafe callback", func(x exchange) bool {
		return strings.ContainsAny(apispec.ParseQuery(x.req.URL.RawQuery).Get("callback"), "<>(){};' \"")
	}, func(x exchange) bool { return x.got.Code == http.StatusBadRequest }},
	{"a 304 for If-None-Match: *", func(x exchange) bool {
		return x.req.Header.Get("If-None-Match") == "*" && x.rec.Status == http.StatusOK
	}, func(x exchange) bool { return x.got.Code == http.StatusNotModified }},
	{"a region as people type it", func(x exchange) bool {
		return x.rec.Status == http.StatusBadRequest && typedRegion.MatchString(x.req.URL.Path)
	}, exchange.isAnswer},
	{"the error says how to load what is missing", func(x exchange) bool {
		return x.rec.Status == http.StatusBadRequest && x.refusesUnloaded()
	}, exchange.isBadRequest},
	{"data that is not loaded is refused", func(x exchange) bool {
		unknownSpecies := strings.HasPrefix(errorText(x.got), "Can not find internal name for species")
		return x.rec.Status != http.StatusBadRequest && (x.refusesUnloaded() || unknownSpecies)
	}, exchange.isBadRequest},
}

// notInTestDatabases matches our refusals of what the test databases lack.
var notInTestDatabases = regexp.MustCompile(`This server has no (genes of |` +
	`(RefSeq transcripts and no otherfeatures|cdna|rnaseq) database|` +
	`[\w ]+ of (species ')?` + withFewData + `)|Species ` + withFewData + ` does not have a variation database here`)

const withFewData = "(gallus_gallus|meleagris_gallopavo|taeniopygia_guttata|ancestral_sequences)"

func (ex exchange) refusesUnloaded() bool { return notInTestDatabases.MatchString(errorText(ex.got)) }

// compareReplaced checks the first replacement that applies. ok is false if there is none.
func compareReplaced(ex exchange) (res result, ok bool) {
	for _, r := range replacements {
		if !r.applies(ex) {
			continue
		}

		if !r.holds(ex) {
			return differs("want %s, got status %d: %.200s", r.name, ex.got.Code, ex.got.Body), true
		}
		return onPurpose(r.name), true
	}
	return result{}, false
}

func (ex exchange) recordHas(text string) bool {
	return bytes.Contains(ex.rec.responseBody(), []byte(text))
}

func (ex exchange) isAnswer() bool { return ex.got.Code == http.StatusOK && errorText(ex.got) == "" }

func (ex exchange) isJSONAnswer() bool {
	return ex.isAnswer() && ex.got.Header().Get("Content-Type") == apispec.JSON && json.Valid(ex.got.Body.Bytes())
}

func (ex exchange) isClientError() bool {
	return ex.got.Code >= 400 && ex.got.Code < 500 && errorText(ex.got) != ""
}

func (ex exchange) isBadRequest() bool {
	return ex.got.Code == http.StatusBadRequest && ex.isClientError()
}

func (ex exchange) asksNoType() bool {
	query := apispec.ParseQuery(ex.req.URL.RawQuery)
	_, suffix := apispec.CutExtension(ex.req.URL.EscapedPath(), ex.req.URL.RawQuery, ex.req.Header)
	return len(apispec.Asked(ex.req.Method, query.Get("content-type"), suffix, ex.req.Header)) == 0
}

// typedRegion matches a region that starts with a space, groups digits with underscores, or is a slice name.
var typedRegion = regexp.MustCompile(
	`^/(?:sequence|overlap)/region/[^/]+/(?: [0-9]|[^:/]+:[0-9]{1,3}(?:_[0-9]{3}){2,}\.\.|chromosome:GRCh37:6:)`)

// crash matches a crash that the Perl server reports as 400. The last three come from writing a gene tree as YAML, and
// a CAFE tree or the beacon as XML.
var crash = regexp.MustCompile(`Can't call method .* on an undefined value at \S+ line \d+|` +
	`unblessed reference at \S+GeneTreePhyloXMLWriter|circular data structures|` +
	`Can't encode a value of type: JSON::PP::Boolean`)

func (ex exchange) replacesCrash() bool {
	return ex.rec.Status == http.StatusBadRequest && ex.got.Code == http.StatusOK && crash.Match(ex.rec.responseBody())
}

// lostSymbolError reports whether the record is the error for an unknown symbol under /homology. The Perl server loses
// that message and sends only the species.
func (ex exchange) lostSymbolError() bool {
	rest, ok := strings.CutPrefix(ex.rec.Path, "/homology/symbol/")
	species, _, _ := strings.Cut(rest, "/")
	return ok && string(ex.rec.responseBody()) == `{"error":"`+species+`"}`
}
