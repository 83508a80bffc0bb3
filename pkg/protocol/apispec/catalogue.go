// Package apispec defines the endpoint catalogue, which describes an API as data. API modules declare their endpoints
// with these types. The origin derives routes, validation and documentation from the catalogue and publishes it at
// [WellKnown]. The edges derive cache keys from it.
//
// Origin and edges both parse requests with [Index.Resolve], so they always agree on a request's meaning.
//
// # Decisions
//
// Content negotiation follows the Perl server behind rest.ensembl.org, because users' scripts rely on it. For GET the
// order is Content-Type, ?content-type=, Accept. For POST it is Accept, Content-Type. The code is in this package
// because cache keys depend on it.
//
// An endpoint's hash is part of cache keys, so it excludes documentation and examples, which vary with the data. The
// catalogue's hash is its ETag and covers everything, so edges notice every change.
package apispec

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"
)

// WellKnown is the path at which an origin publishes its catalogue.
const WellKnown = "/.well-known/catalogue.json"

// MaxBytes is the maximum size of an encoded catalogue.
const MaxBytes = 4 << 20

// Media types of the Ensembl REST API.
const (
	JSON  = "application/json"
	JSONP = "text/javascript"
	XML   = "text/xml"
	YAML  = "text/x-yaml"
	HTML  = "text/html"
	FASTA = "text/x-fasta"
	GFF3  = "text/x-gff3"
	BED   = "text/x-bed"
	Plain = "text/plain"
	// NDJSON has one JSON value per line. A POST that requests it may send any number of lines, and receives each
	// result as soon as it is ready.
	NDJSON = "application/x-ndjson"
	// VCF and TSV are streamed like NDJSON, if the endpoint offers that too.
	VCF = "text/x-vcf"
	TSV = "text/tab-separated-values"
	CSV = "text/csv"

	Newick   = "text/x-nh"
	PhyloXML = "text/x-phyloxml+xml"
	OrthoXML = "text/x-orthoxml+xml"
	// PhyloXMLShort is another name of PhyloXML, which Ensembl's examples use.
	PhyloXMLShort = "text/x-phyloxml"
)

// Catalogue describes an API. It must not be modified after it is published.
type Catalogue struct {
	Title   string `json:"title"`
	Version string `json:"version"` // API version, as in /info/rest
	Release string `json:"release"` // main data release
	// Data is [SampleData] for invented data and "" for Ensembl's. Responses with such data repeat it in [header.Data].
	Data      string     `json:"data,omitempty"`
	Endpoints []Endpoint `json:"endpoints"`
	// Fingerprints change with the data, also within a release. They are not part of cache keys.
	Fingerprints Fingerprints `json:"fingerprints,omitempty"`
	// OtherReleases lists the releases of species that differ from Release. They are not part of cache keys.
	OtherReleases []string `json:"other_releases,omitempty"`
	// SpeciesReleases tells, by production name, which species has which of OtherReleases. It may be empty.
	SpeciesReleases map[string]string `json:"species_releases,omitempty"`
	// Species lists the species of /info/species, if the origin answers that from its own data alone. It is not part of
	// cache keys.
	Species []Species `json:"species,omitempty"`
	// LocalSpecies replaces Species if the origin also mirrors a server, whose /info/species may lack them.
	LocalSpecies []Species `json:"local_species,omitempty"`
	// Published is nil unless the origin serves a signed data folder or a replica. It is not part of cache keys.
	Published *Published `json:"published,omitempty"`
	// Archives names the archives that the origin serves below /datasets/. It is not part of cache keys.
	Archives []string `json:"archives,omitempty"`
	// Upstream is nil unless the origin forwards requests to a server that it names. It is not part of cache keys.
	Upstream *Upstream `json:"upstream,omitempty"`
	// Offline is set if the origin serves stored responses in place of an upstream server. It is not part of cache keys.
	Offline bool `json:"offline,omitempty"`
	// Limits holds the limits of one request by the names of their flags, such as max-sequence. It may be empty. It is
	// not part of cache keys.
	Limits map[string]int64 `json:"limits,omitempty"`
}

// Species is the part of an entry of /info/species that a page needs before its first call.
type Species struct {
	Name        string   `json:"name"` // production name
	DisplayName string   `json:"display_name,omitempty"`
	TaxonID     string   `json:"taxon_id,omitempty"`
	Assembly    string   `json:"assembly,omitempty"`
	Division    string   `json:"division,omitempty"`
	Aliases     []string `json:"aliases,omitempty"`
	Groups      []string `json:"groups,omitempty"` // kinds of databases, such as core and variation
	// Unloaded lists the kinds of data that the origin lacks for the species, such as variation or domains. It refuses
	// a request that names one, unless it can forward that.
	Unloaded []string `json:"unloaded,omitempty"`
	// OnlyLocal is set in [Catalogue.LocalSpecies] if no response about the species comes from the upstream server.
	OnlyLocal bool `json:"only_local,omitempty"`
}

// NoRelease is the release of a genome that has no release number.
const NoRelease = "none"

// SampleData marks the sample genome, whose genes have real names and invented sequences.
const SampleData = "sample"

// Endpoint is one method on one path.
type Endpoint struct {
	ID          string `json:"id"`     // unique in the catalogue
	Group       string `json:"group"`  // heading in the documentation
	Method      string `json:"method"` // GET (implies HEAD) or POST
	Path        string `json:"path"`   // "/lookup/id/{id}": a {name} is one whole segment
	Summary     string `json:"summary"`
	Description string `json:"description,omitempty"`
	// Aliases are other paths of the endpoint, each with a subset of the parameters. A final {name...} matches one or
	// more segments.
	Aliases []string `json:"aliases,omitempty"`
	Params  []Param  `json:"params,omitempty"`
	Body    *Body    `json:"body,omitempty"` // POST only
	// Formats lists the media types of successful responses. The first is the default. To offer JSONP, list both
	// [JSONP] and [JSON].
	Formats []string `json:"formats"`
	// Columns lists the columns of a response that is a table. It is empty for other responses.
	Columns []Column `json:"columns,omitempty"`
	// Refuse415 makes a request for an unsupported type fail with 415 instead of getting the default format.
	Refuse415 bool      `json:"refuse_unsupported_type,omitempty"`
	Freshness Freshness `json:"freshness"`
	// Tags are invalidation tags; "{name}" stands for a parameter's value.
	Tags []string `json:"tags,omitempty"`
	// Canaries are targets (path and query) that return 200 on a healthy origin.
	Canaries []string  `json:"canaries,omitempty"`
	Examples []Example `json:"examples,omitempty"`
	// NoData is set if no example works on the served data.
	NoData bool `json:"no_data,omitempty"`
	// Unavailable tells users why a mirror cannot be expected to answer at this endpoint. Pages then do not offer it.
	Unavailable string `json:"unavailable,omitempty"`
}

// Type is the type of a parameter's value.
type Type string

const (
	String  Type = "string"
	Integer Type = "integer"
	Float   Type = "float"
	// Boolean is false if absent, empty or "0", and true otherwise, as in Perl.
	Boolean Type = "boolean"
	Enum    Type = "enum"
)

// In is the location of a parameter.
type In string

const (
	InPath  In = "path"
	InQuery In = "query"
)

// Param is one parameter of an endpoint.
type Param struct {
	Name        string   `json:"name"`
	In          In       `json:"in"`
	Type        Type     `json:"type"`
	Required    bool     `json:"required,omitempty"`
	Default     string   `json:"default,omitempty"`
	Allowed     []string `json:"allowed,omitempty"` // values of an Enum
	Aliases     []string `json:"aliases,omitempty"` // other names of the query parameter
	Repeated    bool     `json:"repeated,omitempty"`
	CaseBlind   bool     `json:"case_blind,omitempty"` // the value is case-insensitive
	Lenient     bool     `json:"lenient,omitempty"`    // the handler receives invalid values too
	Description string   `json:"description,omitempty"`
	Examples    []string `json:"examples,omitempty"`
	// FreeText means that a semicolon ends the value only before another name=value, so q=CDKA;1 needs no escape.
	FreeText bool `json:"free_text,omitempty"`
}

// Body describes the JSON object that a POST endpoint reads.
type Body struct {
	Fields   []Param `json:"fields"`
	ListOf   string  `json:"list_of"`             // the field that holds the batch
	MaxItems int     `json:"max_items,omitempty"` // maximum length of ListOf; 0 means no limit
	// Safe marks a read-only endpoint. Equal bodies get equal responses, so edges may cache them.
	Safe bool `json:"safe,omitempty"`
	// Elements, if not nil, lets edges cache each element of the batch separately.
	Elements *Elements `json:"elements,omitempty"`
	// PlainList means that the body may also be text with an element on each line. It stands for the object that has
	// only ListOf, and may have MaxItems elements.
	PlainList bool `json:"plain_list,omitempty"`
}

// Freshness holds cache lifetimes in seconds. Zero disables the lifetime.
type Freshness struct {
	MaxAge               int `json:"max_age"`
	StaleWhileRevalidate int `json:"stale_while_revalidate,omitempty"` // RFC 5861
	StaleIfError         int `json:"stale_if_error,omitempty"`         // RFC 5861
	Negative             int `json:"negative,omitempty"`               // max-age of 400 and 404
}

// Example is one request that works against the API's own data.
type Example struct {
	Target      string `json:"target"` // path and query
	ContentType string `json:"content_type"`
	Body        string `json:"body,omitempty"`
}

// CacheControl returns the Cache-Control header for a response with the given status.
func (f Freshness) CacheControl(status int) string {
	switch {
	case status == 200 && f.MaxAge > 0:
		v := fmt.Sprintf("public, max-age=%d", f.MaxAge)
		if f.StaleWhileRevalidate > 0 {
			v += fmt.Sprintf(", stale-while-revalidate=%d", f.StaleWhileRevalidate)
		}
		if f.StaleIfError > 0 {
			v += fmt.Sprintf(", stale-if-error=%d", f.StaleIfError)
		}
		return v
	case (status == 400 || status == 404) && f.Negative > 0:
		return fmt.Sprintf("public, max-age=%d", f.Negative)
	default:
		return "no-store"
	}
}

// StaleFor returns how long after expiry a cached response may be served if a fetch fails.
func (f Freshness) StaleFor() time.Duration { return time.Duration(f.StaleIfError) * time.Second }

// Param finds a parameter by its name or an alias.
func (e *Endpoint) Param(name string) (*Param, bool) {
	for i := range e.Params {
		p := &e.Params[i]
		if p.Name == name || (p.In == InQuery && slices.Contains(p.Aliases, name)) {
			return p, true
		}
	}
	return nil, false
}

// Offers reports whether the endpoint supports mediaType.
func (e *Endpoint) Offers(mediaType string) bool { return slices.Contains(e.Formats, mediaType) }

// Streams reports whether a request for mediaType may send any number of lines, and is answered while they arrive.
func (e *Endpoint) Streams(mediaType string) bool {
	return streamed(mediaType) && e.Offers(NDJSON) && !e.IsTable()
}

func streamed(mediaType string) bool {
	return mediaType == NDJSON || mediaType == VCF || mediaType == TSV
}

// Hash identifies the endpoint's behaviour. Endpoints with the same hash parse requests alike and may share cached
// responses. It excludes documentation and examples, so editing them does not empty the edges' caches.
func (e *Endpoint) Hash() string {
	plain := *e
	plain.Group = ""
	plain.Summary = ""
	plain.Description = ""
	plain.Canaries = nil
	plain.Examples = nil
	plain.NoData = false
	plain.Unavailable = ""

	plain.Columns = nil // the default ones are in Params, and edges that ignore the field must compute the same keys
	plain.Params = withoutDocs(e.Params)
	if e.Body != nil {
		b := *e.Body
		b.Fields = withoutDocs(b.Fields)
		b.Elements = nil    // it changes no response, and edges that ignore it must compute the same keys
		b.PlainList = false // likewise; such an edge passes a plain list through
		plain.Body = &b
	}
	return hash(&plain)
}

func withoutDocs(params []Param) []Param {
	params = slices.Clone(params)
	for i := range params {
		params[i].Description, params[i].Examples = "", nil
		params[i].FreeText = false // a key has the value escaped, and edges that ignore it must compute the same keys
	}
	return params
}

// Hash identifies the entire catalogue, including its release.
func (c *Catalogue) Hash() string { return hash(c) }

func hash(v any) string {
	b, err := json.Marshal(v)
	if err != nil { // v holds only strings, numbers and booleans
		panic(err)
	}
	sum := sha256.Sum256(b)
	return hex.EncodeToString(sum[:8])
}

// Decode reads and validates a JSON catalogue of at most [MaxBytes]. It ignores unknown fields, so that an edge works
// with a newer origin.
func Decode(r io.Reader) (*Catalogue, error) {
	b, err := io.ReadAll(io.LimitReader(r, MaxBytes+1))
	if err != nil {
		return nil, fmt.Errorf("catalogue: %w", err)
	}
	if len(b) > MaxBytes {
		return nil, fmt.Errorf("catalogue: longer than %d bytes", MaxBytes)
	}
	var c Catalogue
	if err := json.Unmarshal(b, &c); err != nil {
		return nil, fmt.Errorf("catalogue: invalid JSON: %w", err)
	}
	if err := c.Validate(); err != nil {
		return nil, err
	}
	return &c, nil
}

// Validate returns all errors in the catalogue.
func (c *Catalogue) Validate() error {
	var errs []error
	seen := map[string]bool{}
	for i := range c.Endpoints {
		e := &c.Endpoints[i]
		report := func(format string, args ...any) {
			errs = append(errs, fmt.Errorf("catalogue: endpoint %q: %s", e.ID, fmt.Sprintf(format, args...)))
		}

		if e.ID == "" || seen[e.ID] {
			report("id is empty or used twice; give each endpoint its own")
		}
		seen[e.ID] = true
		if e.Method != "GET" && e.Method != "POST" {
			report("method %q; write GET or POST", e.Method)
		}
		if len(e.Formats) == 0 {
			report("formats is empty; list at least one media type")
		}

		for _, p := range append([]string{e.Path}, e.Aliases...) {
			for _, name := range pathNames(p) {
				if q, ok := e.Param(name); !ok || q.In != InPath {
					report("path %q names {%s}, which params does not declare in path", p, name)
				}
			}
			if !strings.HasPrefix(p, "/") || (strings.HasSuffix(p, "/") && p != "/") {
				report("path %q; start it with a slash and end it without one", p)
			}
		}

		for _, p := range e.Params {
			if p.Type == Enum && len(p.Allowed) == 0 {
				report("parameter %q is an enum without allowed values", p.Name)
			}
			if p.In != InPath && p.In != InQuery {
				report("parameter %q has the location %q; write path or query", p.Name, p.In)
			}
		}

		f := e.Freshness
		if min(f.MaxAge, f.StaleWhileRevalidate, f.StaleIfError, f.Negative) < 0 {
			report("freshness has a negative number of seconds")
		}
	}

	return errors.Join(errs...)
}

func pathNames(pattern string) (names []string) {
	for seg := range strings.SplitSeq(pattern, "/") {
		if n, ok := paramSegment(seg); ok {
			names = append(names, n)
		}
	}
	return names
}

func paramSegment(seg string) (name string, ok bool) {
	if len(seg) > 2 && seg[0] == '{' && seg[len(seg)-1] == '}' {
		return strings.TrimSuffix(seg[1:len(seg)-1], restMark), true
	}
	return "", false
}

// restMark marks a final parameter that matches one or more segments. Aliases use it for the extra segments that the
// Perl server ignores.
const restMark = "..."

func isRest(seg string) bool { return strings.HasSuffix(seg, restMark+"}") }

// PassesOver reports whether a path pattern ends in a {name...}.
func PassesOver(pattern string) bool { return isRest(pattern) }
