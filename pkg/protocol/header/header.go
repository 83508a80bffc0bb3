// Package header names the HTTP headers that our programs have added to HTTP. pkg/PROTOCOL.md says who sends each, and
// who reads it. All names are canonical, so they can index an http.Header.
//
// The one header of tracing is named in util/observe/tracing, which may not import this package.
package header

// These are about the way of a request.
const (
	// Region names the region that has served a request. It also marks a response as a node's own.
	Region = "Mirror-Region"
	// Nearest names the client's nearest region.
	Nearest = "Mirror-Nearest"
	// Prefer lists the regions that a client wants tried first.
	Prefer = "Mirror-Prefer"
	// Avoid lists the regions that a client wants avoided.
	Avoid = "Mirror-Avoid"

	// Hop is where an edge names the client of a request to another edge; see fetch.Hop.
	Hop = "Mirror-Hop"
	// Client is where an edge names the client of a request to an origin; see package clientsig.
	Client = "Mirror-Client"
	// Probe is where an edge signs its probe of an origin; see package clientsig.
	Probe = "Mirror-Probe"
	// LastHop marks a request that the receiving edge must not send to another edge. Such a request may exceed
	// fetch.MaxHops by one. It needs no signature, because it can only prevent forwarding.
	LastHop = "Mirror-Last-Hop"
	// StoreOnly marks a request that the receiving edge answers as if all its sources had failed: with a stored
	// response, or with an error. It may ask its siblings for their stores, unless the request has [LastHop]. Such a
	// request cannot loop, so fetch.MaxHops does not apply. It needs no signature either.
	StoreOnly = "Mirror-Store-Only"
	// Origin is the random name by which a running origin tells an edge who it is. URLs cannot show that.
	Origin = "Mirror-Origin"
	// Failed lists the origins that have answered a request with a 5xx; see fetch.Failures. It needs no signature,
	// because it can only keep its own request from an origin.
	Failed = "Mirror-Failed"
	// Page marks a request of the dashboard's scripts. Its cache directives concern only the browser's own copy.
	Page = "Mirror-Page"
	// Forward, with the value "never", keeps the body of a POST from an upstream server.
	Forward = "Ensembl-Forward"

	// ContentLength states the length of a long compressed body's content. It lets the next node send Content-Length to
	// a client for which it unpacks the body.
	ContentLength = "Mirror-Content-Length"
)

// These are about the data behind a response.
const (
	// Dataset names the dataset of an edge's response, or that which an origin serves for the asking edge. The default
	// dataset has none.
	Dataset = "Mirror-Dataset"
	// Release names one of the catalogue's releases.
	Release = "Ensembl-Release"
	// Fingerprint identifies the data, as "scope=fingerprint".
	Fingerprint = "Ensembl-Fingerprint"
	// Data repeats the catalogue's mark of made-up data.
	Data = "Ensembl-Data"
	// Source says who has answered: "local", "upstream", or "local, upstream" for a batch. Only an origin with an
	// upstream server sends it.
	Source = "Ensembl-Source"
	// Missing lists the kinds of data that a response lacks.
	Missing = "Ensembl-Missing"
	// Input tells which column of a posted table was read, and what was left out. The server that has read the text
	// sets it, so no cache stores it.
	Input = "Ensembl-Input"
	// Verdict tells as JSON how the lines of a stream to /vep fit the genome, if its header asks for that.
	Verdict = "Ensembl-Verdict"

	// Refusal carries an advice.Refusal as JSON.
	Refusal = "Ensembl-Refusal"
	// Optional comes from an origin that loads on demand. It names the downloads that could change the response, in the
	// form of [Refusal].
	//
	// Beside an upstream server, origin run sends it as a request header too. The origin then answers that server's
	// failure with status 424, if a download would help.
	Optional = "Ensembl-Optional"
)

// These go with the catalogue, also with a 304. Its ETag does not change with them.
const (
	// Catalogue gives a probe the hash of an origin's catalogue.
	Catalogue = "Mirror-Catalogue"
	// Pull holds a replica's apispec.Pull.
	Pull = "Mirror-Pull"
	// PullError tells an edge why that pull fails; see apispec.Pull.ErrorField.
	PullError = "Mirror-Pull-Error"
	// Unpublished tells an edge since when an origin's folder has had unpublished changes, as an apispec.DateField.
	Unpublished = "Mirror-Unpublished"
	// Upstream holds a mirror's apispec.UpstreamStatus as JSON. It also comes with a 503.
	Upstream = "Mirror-Upstream"
	// Lead holds a node's report on its leading origin, as JSON.
	Lead = "Mirror-Lead"
	// Switch, in a request, names a sibling that has switched to other data. The receiver follows it before it responds.
	Switch = "Mirror-Switch"
)

// These let an edge cache the elements of a batch singly.
const (
	// Elements asks for elements.MediaType. A server that does not know it sends the ordinary response.
	Elements = "Mirror-Elements"
	// MoreElements, in a request, says that the edge accepts a list that is cut at elements.MaxBytes. In a response, it
	// says that the list is cut, so the edge asks for the other elements again.
	MoreElements = "Mirror-More-Elements"
	// DeriveTags says that the asking edge can derive the results' ETags from their bodies. A hash does not compress, so
	// it would take more bandwidth than a short result does.
	DeriveTags = "Mirror-Derive-Tags"
)

// These pass between edges with a mirrored file.
const (
	// CORS says that a response lacks CORS headers because the site has not answered, and not because it refuses the
	// website.
	CORS = "Mirror-Cors"
	// Denial holds the httpcache.Denial of a response. The node that has asked the site sets it.
	Denial = "Mirror-Denial"
	// Withdrawn says when the site last withdrew the file, because the reader's own copy may not have met the denial.
	Withdrawn = "Mirror-Withdrawn"

	// ChangedAfter and FirstSeen are stored with a file that may have an index, and with an index. They hold fields of
	// htslib.Version.
	ChangedAfter = "Mirror-Changed-After"
	FirstSeen    = "Mirror-First-Seen"

	// PartsPrefix precedes Etag and Last-Modified in a node's 504 for a file of which it has only some parts.
	PartsPrefix = "Mirror-Parts-"
)

// These belong to purges and warm starts.
const (
	// Purges tells another edge which purges a response takes into account. Its value is a purge.Position's History.
	Purges = "Mirror-Purges"
	// PurgeSignature holds the length and hash of a purge's body, and their signature. An unsigned body is never read.
	PurgeSignature = "Mirror-Purge-Signature"

	// Warm holds the signed request for a copy of a donor's cache.
	Warm = "Mirror-Warm"
	// WarmTime holds the donor's Unix time, in the response to a request with another time.
	WarmTime = "Mirror-Warm-Time"
	// WarmSalt holds the donor's part of the salt.
	WarmSalt = "Mirror-Warm-Salt"
)
