package fetch

import (
	"net/http"

	"mirrornet/pkg/protocol/provenance"
)

// checkAuthor refuses a response that another program has sent in the source's place.
func (c *call) checkAuthor(resp *http.Response) error {
	source := c.try.source
	x := provenance.Exchange{Transport: c.transportOfKind(source), Request: c.out, Response: resp,
		Prefix: source.URL.EscapedPath(), ForData: c.req.ForData, HasLogin: provenance.HasCredentials(c.req.Header)}

	// Without a catalogue, an origin may be any site, and its word counts. A poll of the catalogue judges the body itself.
	if source.Kind == Origin && !c.req.ForAPI && !c.req.ForData {
		c.authors.Note(x)
		return nil
	}
	return c.authors.Check(x)
}

// Authors applies the rule by which a [Client] tells a server's own responses from another program's. It serves a
// caller that sends its requests to one server itself, perhaps at several addresses. The zero value is ready, and is
// safe for concurrent use.
type Authors struct{ checker provenance.Checker }

// Note learns from the header of a response that the caller judges itself.
func (a *Authors) Note(h http.Header) { a.checker.NoteForAll(h) }

// Check returns an error if another program has sent a response in the server's place. It may send the server one
// further request through the transport. prefix is the escaped path that precedes all paths of the server, resp.Request
// must be set, and client is the header of the client's own request.
func (a *Authors) Check(transport http.RoundTripper, prefix string, resp *http.Response, client http.Header) error {
	return a.checker.Check(provenance.Exchange{Transport: transport, Request: resp.Request, Response: resp, Prefix: prefix,
		HasLogin: provenance.HasCredentials(client)})
}
