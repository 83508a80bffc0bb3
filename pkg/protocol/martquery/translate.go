package martquery

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"maps"
	"mime"
	"mime/multipart"
	"net/http"
	"net/url"
	"strings"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/util/textfile"
)

// Translate returns the ordinary request that a request of the service stands for, and the body of that request. Equal
// queries give equal requests. body is that of r; it may end after MaxRequestBytes+1 bytes.
//
// A query that does not parse is passed on as it is. The origin then refuses it, and may be of a later version that
// accepts it. An error means that the request holds no text which could be passed on.
func Translate(r *http.Request, body []byte, arrival Arrival) (*http.Request, []byte, error) {
	params, err := readParams(r, body)
	if err != nil {
		return nil, nil, err
	}

	out := r.WithContext(r.Context())
	out.Header = r.Header.Clone()
	out.TransferEncoding = nil
	out.Trailer = nil

	for _, name := range []string{"Content-Type", "Content-Length", "Expect"} {
		out.Header.Del(name)
	}
	out.Header.Set("Accept", apispec.Plain)

	query := url.Values{}
	if service, _ := parseServicePath(r.URL.Path); service.pin != "" { // as a parameter, it is part of cache keys
		query.Set(PinParam, service.pin)
	}

	var content []byte
	if document, isQuery := params["query"]; isQuery {
		out.Method, out.URL = http.MethodPost, &url.URL{Path: QueryPath, RawQuery: query.Encode()}
		out.Header.Set("Content-Type", apispec.JSON)
		content, err = queryBody(document)
	} else {
		out.Method, out.URL = http.MethodGet, &url.URL{Path: MetadataPath}
		out.URL.RawQuery, err = metadataQuery(query, r, params, arrival)
	}
	if err != nil {
		return nil, nil, err
	}

	out.RequestURI = out.URL.RequestURI()
	out.Body, out.ContentLength = io.NopCloser(bytes.NewReader(content)), int64(len(content))
	return out, content, nil
}

// MayBeQuery reports whether a request of the service may be for [QueryPath], before its body has arrived.
func MayBeQuery(r *http.Request) bool {
	return r.Method == http.MethodPost || strings.Contains(r.URL.RawQuery, "query=")
}

func queryBody(document string) ([]byte, error) {
	document = string(textfile.ByMark([]byte(document)))
	if err := checkText(document); err != nil {
		return nil, err
	}

	if q, err := Parse(document); err == nil {
		document = q.Canonical()
	}

	// JSON's escapes could take six times the document's memory, so they are counted first.
	escapes := 0
	for _, c := range []string{"<", ">", "&", `"`, `\`, "\t", "\n", "\r"} {
		escapes += strings.Count(document, c)
	}
	if len(document)+len(`u003c`)*escapes > MaxRequestBytes {
		return nil, errTooLong
	}

	body, err := json.Marshal(map[string]string{"query": document})
	if len(body) > MaxRequestBytes {
		return nil, errTooLong
	}
	return body, err
}

// metadataQuery adds the parameters that the type of request depends on to query, and encodes it.
func metadataQuery(query url.Values, r *http.Request, params map[string]string, arrival Arrival) (string, error) {
	keep := func(name string) {
		if params[name] != "" {
			query.Set(name, params[name])
		}
	}

	switch params["type"] {
	case "registry":
		maps.Copy(query, arrival.address(r))
	case "version", "datasets":
		keep("mart")
	case "attributes", "filters", "configuration":
		keep("dataset")
	}
	keep("type")

	encoded := query.Encode()
	if len(encoded) > 2*MaxValueBytes || !apispec.ValidQuery(apispec.ParseQuery(encoded)) {
		return "", errors.New("the Host, type, mart or dataset is too long, or is not UTF-8")
	}
	return encoded, nil
}

// params holds the first value of each parameter that the service reads.
type params map[string]string

func (p params) wants(name string) bool {
	_, seen := p[name]
	return !seen && (name == "query" || name == "type" || name == "mart" || name == "dataset")
}

// readParams reads the body, and then the URL.
func readParams(r *http.Request, body []byte) (params, error) {
	if len(body) > MaxRequestBytes || r.ContentLength > MaxRequestBytes {
		return nil, errTooLong
	}

	p := params{}
	mediaType, options, _ := mime.ParseMediaType(r.Header.Get("Content-Type")) // Ensembl's Perl example sends none

	switch {
	case len(body) == 0:
	case mediaType == "multipart/form-data":
		if err := p.addParts(multipart.NewReader(bytes.NewReader(body), options["boundary"])); err != nil {
			return nil, errors.New("the multipart form is damaged or incomplete; send it again")
		}
	case bytes.HasPrefix(bytes.TrimSpace(textfile.ByMark(body)), []byte("<")):
		p["query"] = string(body)
	default:
		p.addPairs(string(body))
	}
	p.addPairs(r.URL.RawQuery)

	if len(p) == 0 && r.Method == http.MethodPost {
		return nil, errors.New("the POST has no query; send the XML in the form field query")
	}
	return p, nil
}

// addPairs reads a URL's query or a form. Only & separates pairs, because wget leaves ; and = unescaped.
func (p params) addPairs(encoded string) {
	for pair := range strings.SplitSeq(encoded, "&") {
		name, value, _ := strings.Cut(pair, "=")
		if p.wants(name) {
			p[name] = unescape(value)
		}
	}
}

func (p params) addParts(form *multipart.Reader) error {
	for {
		part, err := form.NextPart()
		if err == io.EOF {
			return nil
		}
		if err != nil {
			return err
		}

		value, err := io.ReadAll(part)
		if err != nil {
			return err
		}
		if p.wants(part.FormName()) {
			p[part.FormName()] = string(value)
		}
	}
}

// unescape decodes a value as the API does: a % that begins no escape stands for itself.
func unescape(value string) string {
	return apispec.ParseQuery("v=" + strings.ReplaceAll(value, ";", "%3B")).Get("v")
}
