package hostroute

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"encoding/json"
	"html"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"strings"

	"github.com/klauspost/compress/zstd"

	"mirrornet/pkg/protocol/advice"
	"mirrornet/pkg/protocol/header"
)

const (
	maxError     = 64 << 10 // of an error page
	maxMartError = 4 << 10  // of a mart's error whose length is not announced

	speciesLabel = "species:"
	refSeqLabel  = "otherfeatures"
)

// verdict tells what keeps a response from being a whole answer.
type verdict struct {
	isError  bool
	refusal  *advice.Refusal // set if the error is about missing data
	message  string          // the text of any other error
	missing  []string        // the values of Ensembl-Missing
	optional []advice.Need   // the downloads that could change the response, although it can do without them
}

// needs lists the downloads without which the request has no answer.
func (v verdict) needs() (list []advice.Need) {
	if v.refusal != nil {
		for _, lack := range v.refusal.Missing {
			if !lack.IsDownloadable() || len(lack.Species) == 0 { // the request would be refused all the same
				break
			}
			list = append(list, lack.Need)
		}
	}

	for _, label := range v.missing {
		if species, isSpecies := strings.CutPrefix(label, speciesLabel); isSpecies {
			list = append(list, advice.Need{Species: []string{species}, Kinds: []string{"core"}})
		}
	}
	return list
}

var martError = regexp.MustCompile(`^(?:Query ERROR: (?:caught \S+ )?|(Problem retrieving ))`)

// judge may read the start of a response, which can still be relayed.
func (ex *exchange) judge(a *answer) verdict {
	v := verdict{missing: strings.Fields(strings.ReplaceAll(a.Header.Get(header.Missing), ",", " "))}
	v.refusal = advice.ParseRefusal(a.Header.Get(header.Refusal))

	if optional := advice.ParseRefusal(a.Header.Get(header.Optional)); optional != nil {
		for _, lack := range optional.Missing {
			v.optional = append(v.optional, lack.Need)
		}
	}

	switch {
	case v.refusal != nil:
		v.isError = true

	case a.StatusCode >= http.StatusBadRequest:
		v.isError = true
		v.message = cmp.Or(errorMessage(a.peek(maxError)), a.Status)

	case !ex.promise.REST: // a mart's errors have status 200
		if text := a.peek(maxMartError); martError.MatchString(text) {
			v.isError = true
			v.message = martError.ReplaceAllString(strings.TrimSpace(text), "$1")
		}
	}
	return v
}

// peek returns the unpacked start of the body. It reads up to limit bytes if none are held.
func (a *answer) peek(limit int64) string {
	if !a.isWhole && a.start == nil {
		var err error
		a.start, err = io.ReadAll(io.LimitReader(a.Body, limit))
		if err != nil {
			a.Body = brokenBody{a.Body, err}
		}
	}

	body, err := unpack(bytes.NewReader(a.start), a.Header.Get("Content-Encoding"))
	if err != nil {
		return ""
	}

	text, _ := io.ReadAll(io.LimitReader(body, maxError)) // a start ends unexpectedly
	return string(text)
}

func unpack(body io.Reader, coding string) (io.Reader, error) {
	switch coding {
	case "gzip":
		return gzip.NewReader(body)
	case "zstd": // a single decoder starts no goroutines, so it need not be closed
		return zstd.NewReader(body, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(8<<20))
	}
	return body, nil
}

// brokenBody keeps an error for the next reader.
type brokenBody struct {
	io.Closer
	err error
}

func (b brokenBody) Read([]byte) (int, error) { return 0, b.err }

// markedUpError matches the message in XML, or its two parts on a page.
var markedUpError = regexp.MustCompile(
	`\serror="([^"]*)"|<p>([^<]*)</p>(?:<details><summary>\w*</summary><p>([^<]*)</p></details>)?<nav>`)

// errorMessage returns the message of an error in any of the API's formats, or "".
func errorMessage(body string) string {
	var fields struct{ Error string }
	message, isYAML := strings.CutPrefix(strings.TrimSpace(body), "---\nerror: ")

	switch {
	case isYAML && strings.HasPrefix(message, "'"):
		message = strings.ReplaceAll(strings.TrimSuffix(message[1:], "'"), "''", "'")
	case isYAML:
		message = strings.Trim(message, `"`)

	case strings.HasPrefix(message, "{"):
		_ = json.Unmarshal([]byte(message), &fields) // other JSON has no message
		message = fields.Error

	case strings.HasPrefix(message, "<"):
		match := markedUpError.FindStringSubmatch(message)
		if match == nil {
			return ""
		}
		message = html.UnescapeString(strings.Join(match[1:], " "))
	}
	return strings.Join(strings.Fields(message), " ")
}

var testQuery = regexp.MustCompile(`<Dataset name = "hsapiens_gene_ensembl" interface = "default" >\s*` +
	`<Filter name = "ensembl_gene_id" value = "ENSG00000000003"/>\s*<Attribute name = "ensembl_gene_id" />\s*</Dataset>`)

// isTestQuery recognises the query with which biomaRt's useEnsembl tests a site. It ignores the result.
func (ex *exchange) isTestQuery() bool {
	const longest = 4 << 10
	if ex.promise.REST || !strings.Contains(ex.request.URL.RawQuery, "redirect=no") || len(ex.upload.start) > longest {
		return false
	}

	body, _ := url.QueryUnescape(string(ex.upload.start)) // the query has no percent sign of its own
	return testQuery.MatchString(body)
}
