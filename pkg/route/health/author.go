package health

import (
	"bytes"
	"cmp"
	"net/http"
	"net/url"
	"strings"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/provenance"
	"mirrornet/pkg/protocol/status"
)

// This file fails the probes that another program has answered in the place of an edge or an origin. entrance.go has
// other rules, because a page in front of a region may be meant for its visitors.

// checkAuthor returns an [*provenance.Foreign] unless the target itself has sent a probe's response.
func checkAuthor(c client, t Target, resp *http.Response, body []byte) error {
	if t.Kind == Edge {
		return checkNode(t, resp, body)
	}

	base, err := url.Parse(t.API)
	if t.API == "" || err != nil {
		return nil
	}

	x := provenance.Exchange{Transport: cmp.Or(c.Transport, http.DefaultTransport), Request: resp.Request, Response: resp,
		Prefix: base.EscapedPath(), ForData: asksForData(resp.Request.URL)}
	if err := cmp.Or(t.authors, new(provenance.Checker)).Check(x); err != nil {
		return err
	}

	// A health_path may never have had a mark, so its response says nothing about the page that a client has met.
	if t.doubt != nil && t.HasCatalogue && !provenance.IsMarked(resp.Header) {
		return provenance.CheckCatalogue(x, t.doubt)
	}
	return nil
}

// asksForData reports whether a probe names a format other than HTML, as the test requests of Ensembl's API do.
func asksForData(probe *url.URL) bool {
	format := apispec.ParseQuery(probe.RawQuery).Get("content-type")
	return format != "" && format != apispec.HTML
}

// checkNode judges the response to a node's probe. That probe asks for the node's proof, so it needs no further request.
func checkNode(t Target, resp *http.Response, body []byte) error {
	if !provenance.MayBeForeign(resp.StatusCode) || provenance.IsNodeHealth(bytes.NewReader(body)) {
		return nil
	}

	hasSentProof := provenance.IsNodeHealth(strings.NewReader(t.known))
	if hasSentProof || provenance.IsPage(resp.StatusCode, resp.Header) {
		return provenance.Describe(resp)
	}
	return nil
}

// describeInstead returns [TargetStatus.Instead]. A single response must not alarm an operator, so the target must be
// unreachable.
func (t *target) describeInstead() *status.Foreign {
	if t.instead == nil || t.machine.state != Unreachable {
		return nil
	}
	return (*status.Foreign)(t.instead)
}

// noteAuthor records who has answered a probe. It reports whether that changes [TargetStatus.Instead] in itself.
func (t *target) noteAuthor(got result) (changed bool) {
	before := t.describeInstead()

	t.instead = got.instead
	if got.outcome == succeeded {
		t.doubt = nil
	}
	return before.String() != t.describeInstead().String()
}
