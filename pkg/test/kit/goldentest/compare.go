package goldentest

import (
	"bytes"
	"encoding/json"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"maps"
	"math/big"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"sort"
	"strconv"
	"strings"

	"mirrornet/pkg/protocol/apispec"
)

// compare checks a response against its record. req is nil if the target could not be parsed.
func compare(rec Record, req *http.Request, got *httptest.ResponseRecorder) result {
	if req != nil {
		if res, ok := compareReplaced(exchange{rec, req, got}); ok {
			return res
		}
	}

	if got.Code != rec.Status {
		return differs("status %d, want %d: %.200s", got.Code, rec.Status, got.Body)
	}

	switch {
	case rec.Method == http.MethodHead && got.Body.Len() > 0:
		return differs("HEAD has a body")
	case rec.Method == http.MethodHead, rec.Method == http.MethodOptions:
		return statusOnly("HEAD and OPTIONS")
	case rec.Stability == "unstable":
		return statusOnly("the recorded body changes between runs")
	case rec.mediaType() == apispec.HTML:
		return statusOnly("HTML pages")
	case req == nil:
		return statusOnly("the target cannot be parsed")
	case rec.Status >= 400:
		return compareError(rec, got)
	}

	ourType, _, _ := strings.Cut(got.Header().Get("Content-Type"), ";")
	if ourType != rec.mediaType() {
		return differs("type %s, want %s", ourType, rec.mediaType())
	}

	res := compareBody(rec, ourType, got.Body.Bytes())
	if res.verdict == verdictEqual {
		return res
	}
	if corrected, ok := compareCorrected(rec, got.Body.Bytes()); ok {
		return corrected
	}
	return res
}

// compareBody compares a successful response. Lists that the Perl server orders randomly may be in any order.
func compareBody(rec Record, mediaType string, have []byte) result {
	res := compareInOrder(rec, mediaType, have)
	if res.held() {
		return res
	}

	if rules := hashOrdersNeeded(rec, have); rules != nil {
		return result{verdict: verdictEqual, rules: rules}
	}

	// Any permutation passes these checks, so they do not show that the bodies are equal.
	want := rec.responseBody()
	switch {
	case rec.Stability == "lines-unordered" && bytes.Equal(sorted(want, "\n"), sorted(have, "\n")):
		return statusOnly("the same lines in another order")
	case rec.Stability == "chars-unordered" && bytes.Equal(sorted(want, ""), sorted(have, "")):
		return statusOnly("the same characters in another order")
	}
	return res
}

func compareInOrder(rec Record, mediaType string, have []byte) result {
	want := rec.responseBody()
	unordered := rec.Stability == "unordered" || randomOrder.MatchString(rec.Path)

	switch {
	case mediaType == apispec.JSON:
		return compareJSON(want, have, unordered)
	case mediaType == apispec.JSONP:
		wantCall, wantJSON := cutCall(want)
		haveCall, haveJSON := cutCall(have)
		if wantCall != haveCall {
			return differs("callback %q, want %q", haveCall, wantCall)
		}
		return compareJSON(wantJSON, haveJSON, unordered || rec.Stability == "chars-unordered")
	case rec.Stability == "xml":
		return compareXML(want, have)
	case !bytes.Equal(want, have):
		return differs("%s", firstDifference(have, want))
	}
	return equal
}

// randomOrder matches paths whose lists the Perl server orders randomly. If such a record is marked as ordered, two
// recordings agreed by chance.
var randomOrder = regexp.MustCompile(`^/phenotype/`)

var (
	// perl matches internal error messages, which need not be reproduced.
	perl = regexp.MustCompile(
		`at \S+ line \d+|Can't (?:call|locate|use)|catalyst_go|had a problem|^Bad Request|Cache directory \S+ not found|` +
			// Uncaught argument checks of the Perl libraries, and the server's text for an exception without a message.
			`^(?:name|Bio::\S+) argument expected|^We need a file name to open$|^something bad has happened$`)
	site = regexp.MustCompile(`https?://\S+/`)
)

// compareError requires the recorded message, unless that is an internal one.
func compareError(rec Record, got *httptest.ResponseRecorder) result {
	internal := statusOnly("the recorded error is a message of Perl's")

	if rec.mediaType() != apispec.JSON && rec.mediaType() != apispec.Plain {
		switch {
		case bytes.Equal(site.ReplaceAll(rec.responseBody(), nil), site.ReplaceAll(got.Body.Bytes(), nil)):
			return equal
		case perl.Match(rec.responseBody()):
			return internal
		}
		return differs("%s", firstDifference(got.Body.Bytes(), rec.responseBody()))
	}

	have := errorText(got)
	if have == "" {
		return differs("no JSON with an error: %.200s", got.Body)
	}

	var want struct{ Error string }
	if json.Unmarshal(rec.responseBody(), &want) != nil {
		return statusOnly("the recorded error is plain text")
	}

	switch {
	case site.ReplaceAllString(want.Error, "") == site.ReplaceAllString(have, ""):
		return equal
	case perl.MatchString(want.Error):
		return internal
	case extendsHGVSError(have, want.Error):
		return onPurpose("an HGVS error has no stray colon, and names the residue")
	}
	return differs("error %q, want %q", have, want.Error)
}

// extendsHGVSError reports whether our error starts with the recorded one, apart from a stray colon after the name.
func extendsHGVSError(have, want string) bool {
	name, reason, ok := strings.Cut(want, "':  : ")
	return ok && strings.HasPrefix(have+". ", name+"': "+strings.TrimSpace(reason)+". ")
}

func errorText(got *httptest.ResponseRecorder) string {
	var e struct{ Error string }
	if json.Unmarshal(got.Body.Bytes(), &e) != nil {
		return ""
	}
	return e.Error
}

func compareJSON(want, have []byte, unordered bool) result {
	w, err := decode(want)
	if err != nil {
		return differs("the record is not JSON: %v", err)
	}
	h, err := decode(have)
	if err != nil {
		return differs("not JSON: %v", err)
	}
	if identical(w, h) {
		return equal
	}

	wantText, haveText := canonical(w, false, unordered), canonical(h, false, unordered)
	if wantText != haveText {
		return differs("%s", firstDifference([]byte(haveText), []byte(wantText)))
	}
	return result{verdict: verdictEqual, loose: canonical(w, true, unordered) != canonical(h, true, unordered)}
}

func decode(b []byte) (v any, err error) {
	dec := json.NewDecoder(bytes.NewReader(b))
	dec.UseNumber()
	if err := dec.Decode(&v); err != nil {
		return nil, err
	}
	if _, err := dec.Token(); !errors.Is(err, io.EOF) {
		return nil, errors.New("more than one value")
	}
	return v, nil
}

// identical reports whether two decoded values have the same types, order and spelling. It is much faster than
// [canonical].
func identical(a, b any) bool {
	switch a := a.(type) {
	case nil, bool, string, json.Number:
		return a == b
	case []any:
		list, ok := b.([]any)
		return ok && (a == nil) == (list == nil) && slices.EqualFunc(a, list, identical)
	case map[string]any:
		fields, ok := b.(map[string]any)
		return ok && maps.EqualFunc(a, fields, identical)
	}
	return false
}

// canonical returns a string that is equal for equal values. Unless strict is set, a decimal string equals its number.
// If unordered is set, the order of lists is ignored.
func canonical(v any, strict, unordered bool) string {
	switch v := v.(type) {
	case nil:
		return "null"
	case bool:
		return fmt.Sprint(v)
	case json.Number:
		return decimal(v.String())
	case string:
		if !strict && isDecimal.MatchString(v) {
			return decimal(v)
		}
		b, _ := json.Marshal(v)
		return string(b)
	case []any:
		items := make([]string, len(v))
		for i, e := range v {
			items[i] = canonical(e, strict, unordered)
		}
		if unordered {
			sort.Strings(items)
		}
		return "[" + strings.Join(items, ",") + "]"
	case map[string]any:
		items := make([]string, 0, len(v))
		for k, e := range v {
			name, _ := json.Marshal(k)
			items = append(items, string(name)+":"+canonical(e, strict, unordered))
		}
		sort.Strings(items)
		return "{" + strings.Join(items, ",") + "}"
	}

	return fmt.Sprintf("?%T", v)
}

var isDecimal = regexp.MustCompile(`^-?[0-9]{1,40}(?:\.[0-9]{1,40})?(?:[eE][-+]?[0-9]{1,3})?$`)

// decimal returns the canonical spelling of a number.
func decimal(s string) string {
	if n, err := strconv.ParseInt(s, 10, 64); err == nil {
		return strconv.FormatInt(n, 10)
	}
	if r, ok := new(big.Rat).SetString(s); ok {
		return r.RatString()
	}
	return s
}

func cutCall(b []byte) (call string, inner []byte) {
	open := bytes.IndexByte(b, '(')
	if open > 0 && bytes.HasSuffix(b, []byte(");")) {
		return string(b[:open]), b[open+1 : len(b)-2]
	}
	return "", b
}

func sorted(b []byte, sep string) []byte {
	parts := strings.Split(string(b), sep)
	slices.Sort(parts)
	return []byte(strings.Join(parts, sep))
}

// compareXML compares XML trees, ignoring attribute order and surrounding white space.
func compareXML(want, have []byte) result {
	w, err := xmlTree(want)
	if err != nil {
		return differs("the record is not XML: %v", err)
	}
	h, err := xmlTree(have)
	if err != nil {
		return differs("not XML: %v", err)
	}
	if w != h {
		return differs("%s", firstDifference([]byte(h), []byte(w)))
	}
	return equal
}

func xmlTree(b []byte) (string, error) {
	var out strings.Builder
	dec := xml.NewDecoder(bytes.NewReader(b))
	for {
		tok, err := dec.Token()
		if errors.Is(err, io.EOF) {
			return out.String(), nil
		}
		if err != nil {
			return "", err
		}
		switch tok := tok.(type) {
		case xml.StartElement:
			attrs := make([]string, len(tok.Attr))
			for i, a := range tok.Attr {
				attrs[i] = fmt.Sprintf("%s=%q", a.Name.Local, a.Value)
			}
			sort.Strings(attrs)
			fmt.Fprintf(&out, "<%s %s>\n", tok.Name.Local, strings.Join(attrs, " "))
		case xml.EndElement:
			out.WriteString("</>\n")
		case xml.CharData:
			if s := strings.TrimSpace(string(tok)); s != "" {
				out.WriteString(s + "\n")
			}
		}
	}
}

// firstDifference quotes both texts around their first difference.
func firstDifference(have, want []byte) string {
	i := 0
	for i < len(have) && i < len(want) && have[i] == want[i] {
		i++
	}
	around := func(b []byte) string { return fmt.Sprintf("%.160q", b[min(max(i-40, 0), len(b)):]) }
	return fmt.Sprintf("at byte %d: %s, want %s", i, around(have), around(want))
}
