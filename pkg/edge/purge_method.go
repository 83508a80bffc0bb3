package edge

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/protocol/rollout"
)

// handlesPurge reports whether r is a PURGE for this node. Any other PURGE goes to the origin.
func (e *Edge) handlesPurge(r *http.Request) bool {
	return r.Method == "PURGE" && e.id.Catalogue == None && len(e.settings.Load().PurgeFrom) > 0
}

// servePurgeMethod purges the request's URL, or the tags in its headers, and responds with the receipt.
func (e *Edge) servePurgeMethod(w http.ResponseWriter, r *http.Request) {
	client, err := e.purgeClient(r)
	if err != nil {
		writePurgeResult(w, http.StatusForbidden, map[string]string{"error": err.Error()})
		return
	}
	var receipt rollout.Receipt
	request, err := parsePurgeMethod(r, e.planner.target(r, r.URL.RawQuery))
	if err == nil {
		request.Dataset = exchangeOf(r).dataset.namespace
		receipt, err = e.Purge(r.Context(), request)
	}
	if err != nil {
		writePurgeResult(w, purge.Status(err), map[string]string{"error": err.Error()})
		return
	}
	purge.Audit(e.deps.Logger, client.String(), "PURGE", request, receipt)
	writePurgeResult(w, http.StatusOK, receipt)
}

// purgeClient returns the client's address, or an error if it may not purge. The connection's peer must be in
// PurgeFrom, so no header can grant access. Edges and proxies in those networks do not lend it to their clients.
func (e *Edge) purgeClient(r *http.Request) (netip.Addr, error) {
	check := func(a netip.Addr) (netip.Addr, error) {
		if !slices.ContainsFunc(e.settings.Load().PurgeFrom, func(p netip.Prefix) bool { return p.Contains(a) }) {
			return a, fmt.Errorf("PURGE is not allowed from %s; send it from a network in cache.purge_from", a)
		}
		return a, nil
	}
	has := func(names ...string) bool {
		return slices.ContainsFunc(names, func(name string) bool { return len(r.Header[name]) > 0 })
	}
	remote, _ := netip.ParseAddrPort(r.RemoteAddr) // an invalid address is in no network
	peer, err := check(normalizeAddr(remote.Addr()))
	switch ex := exchangeOf(r); {
	case err != nil:
		return peer, err
	case ex.hops > 0 || has(header.Hop):
		return peer, fmt.Errorf("PURGE is not allowed through another edge; send it directly to %s", e.id.Node)
	case !has("X-Forwarded-For", "Forwarded", "X-Real-Ip", "Via"):
		return peer, nil
	case !e.clients.isProxy(peer) || !ex.client.IsValid():
		return peer, fmt.Errorf("PURGE is allowed through a proxy only if that is in trusted_proxies and names the client "+
			"in X-Forwarded-For; send it directly to %s", e.id.Node)
	default:
		return check(ex.client)
	}
}

func parsePurgeMethod(r *http.Request, target string) (request purge.Request, err error) {
	if r.ContentLength > 0 {
		return request, &purge.RequestError{Problem: "PURGE takes no body; list tags in Cache-Tag or Surrogate-Key"}
	}
	for _, name := range [...]string{"Cache-Tag", "Surrogate-Key"} {
		for _, line := range r.Header[name] {
			tags := strings.Fields(strings.ReplaceAll(line, ",", " "))
			if len(tags) == 0 {
				return request, &purge.RequestError{Field: name,
					Problem: "the tag is empty; write a tag, or omit the header to purge the URL"}
			}
			request.Tags = append(request.Tags, tags...)
		}
	}
	if request.Tags == nil {
		request.URLs = []string{target}
	}
	for _, name := range [...]string{"Fastly-Soft-Purge", "Soft-Purge"} {
		for _, value := range r.Header[name] {
			if request.Soft, err = strconv.ParseBool(value); err != nil {
				return request, &purge.RequestError{Field: name, Problem: fmt.Sprintf("%.80q is invalid; write 1 or 0", value)}
			}
		}
	}
	return request, nil
}

func writePurgeResult(w http.ResponseWriter, status int, result any) {
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Cache-Control", "no-store")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(result) // fails only if the client has disconnected
}
