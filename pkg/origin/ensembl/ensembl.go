// Package ensembl defines the types that API modules share. A module is a subpackage, such as lookup, that declares
// endpoints and their handlers. Package all lists the modules.
//
// A handler does not deal with HTTP. It receives a [Call] and returns an [Answer] or an [*Error].
//
// "The Perl server" in these packages is the software behind rest.ensembl.org, whose responses the modules reproduce.
package ensembl

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/annotation/cached"
	"mirrornet/pkg/genome/reader/refset"
	"mirrornet/pkg/genome/reader/vcf"
	"mirrornet/pkg/protocol/apispec"
)

// Version is the REST API version that the modules implement for data up to release 115.
const Version = "15.11"

// VersionFor returns the REST API version for a result of [genomedb.Database.SoftwareRelease].
func VersionFor(softwareRelease int) string {
	if softwareRelease >= 116 {
		return "15.12"
	}
	return Version
}

// Module is a set of endpoints that belong together.
type Module struct {
	Name      string
	Endpoints []Endpoint
}

// Endpoint is a catalogue entry and its handler.
type Endpoint struct {
	Spec   apispec.Endpoint
	Handle func(context.Context, Call) (Answer, error)
	// Lines handles a POST that requests a format that Spec streams. It is required if Spec streams [apispec.NDJSON].
	Lines func(context.Context, Call) (Lines, error)
	// Answer is an optional value of the response type, or an [Either] of several. /openapi.json derives the schema
	// from it. Use a pointer for a list that may be null.
	Answer any
	// Elsewhere lists fallback examples for the Perl server's test databases. They replace examples of Spec that find
	// nothing in the served data.
	Elsewhere []apispec.Example
	// MaxElements selects the limit of a batch that declares [apispec.Elements]. The default is [Limits.Post].
	MaxElements func(Limits) int
	// Uses, if set, returns the kinds of data that a request needs beside genes. The origin refuses a request that names
	// one which is not loaded, so the handler need not check. A need that shows only while the handler runs goes to
	// [genomedb.Trace.Need].
	Uses func(Call) Uses
	// Substitute, if set, answers in place of an upstream server that lacks the endpoint. It may ask that server's other
	// endpoints. The Call has no Body, and its Genome may be nil.
	Substitute func(context.Context, Call, Upstream) (Answer, error)
	// Mistaken, if set, is part of the 400 of an upstream server that lacks the endpoint and takes its path for that of
	// another. Substitute then answers, as it does after a 404.
	Mistaken string
	// TakesInputOf lists endpoints whose input this one accepts too, by the first segment of their paths. If the
	// requests of one may not be forwarded, Substitute answers all that the local data cannot.
	TakesInputOf []string
	// NeverForward makes an origin answer from its local data alone, even if it has an upstream server. If it has no
	// local data, Handle gets a Call without Genome.
	NeverForward bool
	// ExampleProbe, if set, maps the target of an example to another one, which has data if the example has. The origin
	// then tries that target at start-up.
	ExampleProbe func(target string) string

	derived derived // from Uses, by [NewModule]
}

// Upstream requests a path and query from the upstream server, and decodes its JSON into value. If the status is not
// 200, it returns an [*Error] with the server's status and message. It is safe for concurrent use.
type Upstream func(ctx context.Context, target string, value any) error

// HasVariantFiles reports whether the origin has a VCF collection.
func HasVariantFiles(c Call) bool { return len(c.VariantFiles) > 0 }

// Examples returns a GET example for each target.
func Examples(contentType string, targets ...string) (list []apispec.Example) {
	for _, t := range targets {
		list = append(list, apispec.Example{Target: t, ContentType: contentType})
	}
	return list
}

// Batch returns a POST example with a JSON response.
func Batch(target, body string) []apispec.Example {
	return []apispec.Example{{Target: target, ContentType: apispec.JSON, Body: body}}
}

// Either holds one value of each type that an endpoint may return.
type Either []any

// Call is one request to an endpoint. A handler must not keep or change it.
type Call struct {
	apispec.Request
	Body   map[string]json.RawMessage // the POST body's object; nil for GET
	Genome *genomedb.Registry
	Limits Limits
	// GFF3Source fills GFF3's source column for features without a source. "" means ".".
	GFF3Source string
	// ProgramVersion is the version of mirrornet. It may be empty.
	ProgramVersion string
	// VEPCache holds the cache folders of Ensembl's Variant Effect Predictor. It may be nil.
	VEPCache *cached.Folders
	// VariantFiles holds the VCF collections of all species. It may be empty.
	VariantFiles vcf.Collections
	// ReferenceSets holds the GA4GH reference sets. It may be empty.
	ReferenceSets refset.Sets
	// Loadable lists the species that the origin offers. It is nil unless the origin loads data [Call.OnDemand].
	Loadable Loadable
	// PerElement means that only [Answer.Elements] will be used. The elements are then distinct and not blank.
	PerElement bool
	// Missing lists what the origin's upstream server could add to the response, if it cannot be asked. These are
	// values of the header Ensembl-Missing. A handler may warn of them.
	Missing []string
	// StandsIn means that the client expects the data of the upstream server, which has failed or would misread it.
	StandsIn bool
	// HasLength means that a batch of lines has stated its length, so its client does not wait for each result.
	HasLength bool
	// Notify, if set, is told each warning and error of a batch of lines. It may be called concurrently.
	Notify func(Notice)
	// Local holds options that no request can give, only a caller in this process. The module defines their type.
	Local any
}

// Limits restricts the size of one request. WithDefaults replaces zero fields with the limits of rest.ensembl.org.
type Limits struct {
	Sequence     int64 // bases of one sequence slice; 10,000,000
	Overlap      int64 // bases of one overlap slice; 5,000,000
	Post         int   // elements of a POST; 1,000
	PostSequence int   // elements of a POST for sequences; 50
	PostVEP      int   // elements of a POST for consequences; 200
	Alignment    int64 // bases of one alignment slice; 10,000,000

	StructuralVariant int64 // bases of one variant for /vep; 10,000,000; negative for no limit
}

// WithDefaults fills in zero fields.
func (l Limits) WithDefaults() Limits {
	l.Sequence = cmp.Or(l.Sequence, 10_000_000)
	l.Overlap = cmp.Or(l.Overlap, 5_000_000)
	l.Alignment = cmp.Or(l.Alignment, 10_000_000)
	l.Post = cmp.Or(l.Post, 1000)
	l.PostSequence = cmp.Or(l.PostSequence, 50)
	l.PostVEP = cmp.Or(l.PostVEP, 200)
	l.StructuralVariant = cmp.Or(l.StructuralVariant, 10_000_000)
	return l
}

// Answer is a handler's result. The origin encodes Value as JSON, JSONP, XML or HTML. For other formats, the handler
// sets Text.
type Answer struct {
	// Value is written by encoding/json, unless it is a JSONAppender, a list of
	// them or a LongText.
	Value any
	Text  []byte
	// Stream, if set, replaces Value and Text with a long body in the request's format. For HTML it is the page's text.
	Stream *Stream
	// Series, if set, replaces Value.
	Series *Series
	// Tags are invalidation tags in addition to the endpoint's.
	Tags []string
	// Elements holds the results of a batch separately; see [Call.PerElement]. If it is nil, the batch is not split.
	Elements Elements
	// OverLimit marks an answer in which one of the [Limits] refused a part. Another origin may have another limit, so
	// the response is cached as briefly as a 400.
	OverLimit bool
	// NoStore keeps the response out of caches, where a batch would take it for the result of one of its elements.
	NoStore bool
}

// JSONAppender is a value that encodes itself as JSON. It is faster than encoding/json on hot paths.
type JSONAppender interface {
	AppendJSON(b []byte) []byte
}

// Stream is a body that is written incrementally to save memory.
type Stream struct {
	Length int64 // in bytes; -1 if unknown
	// Write writes the body. It is called more than once, and writes the same
	// bytes each time.
	Write func(context.Context, io.Writer) error
}

// Error is an error with an HTTP status and a message for the client. The genomedb packages return the same type.
type Error = genomedb.Refusal

// BadRequest returns an error with status 400.
func BadRequest(format string, args ...any) *Error { return genomedb.Refuse(format, args...) }

// NotFound returns an error with status 404.
func NotFound(format string, args ...any) *Error {
	return &Error{Status: http.StatusNotFound, Message: fmt.Sprintf(format, args...)}
}
