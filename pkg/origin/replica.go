package origin

import (
	"context"
	"errors"
	"maps"
	"net/http"
	"net/netip"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin/coverage"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/util/lists"
)

// describePublished returns the catalogue's description of a signed folder or replica. For other data it returns nil.
func describePublished(genome *genomedb.Registry) *apispec.Published {
	key, published := genome.Published()
	if !published {
		return nil
	}

	p := &apispec.Published{Key: key, Serial: genome.Serial()}
	owners := map[string]apispec.Holding{}
	for _, db := range genome.Databases() {
		h := owners[db.Owner]
		if db.Held() {
			h.Holds = append(h.Holds, db.Kind)
		} else {
			h.Lacks = append(h.Lacks, db.Kind)
			p.Lacking++
		}

		owners[db.Owner] = h
		p.Databases++
	}
	if p.Complete() {
		return p
	}

	for _, name := range slices.Sorted(maps.Keys(owners)) {
		h := owners[name]
		h.Name = name

		species, resolved := genome.Resolve(name)
		switch {
		case !resolved || species.Name != name:
			h.Group = true
		case len(h.Holds) == 0:
			continue
		default:
			h.Aliases = otherNames(genome, species)
		}
		p.Owners = append(p.Owners, h)
	}
	return p
}

// otherNames returns the names that resolve to a species, except its production name.
func otherNames(genome *genomedb.Registry, species *genomedb.Species) []string {
	names := slices.Concat(species.Aliases, []string{strings.ToLower(species.ScientificName), species.TaxonID})
	names = slices.DeleteFunc(names, func(name string) bool {
		owner, _ := genome.Resolve(name)
		return owner != species || name == species.Name
	})

	return lists.SortedSet(names)
}

// lacksDatabases reports whether s is the state of a partial replica.
func (s *state) lacksDatabases() bool {
	p := s.catalogue.Published
	return p != nil && !p.Complete()
}

// preferAbsence returns the error of a request that has needed an absent database, and err for any other request. A
// handler may have ignored that error, or have reported it as its own.
func preferAbsence(ctx context.Context, err error) error {
	absence := genomedb.AbsenceIn(ctx)
	if absence == nil || errors.Is(err, errDeclined) {
		return err
	}
	return absence
}

// misdirected returns the response to a request that needs an absent database (RFC 9110 §15.5.20).
//
// With --upstream, a replica forwards most such requests instead.
func misdirected(absent *genomedb.AbsentError) *ensembl.Error {
	return &ensembl.Error{Status: http.StatusMisdirectedRequest, Message: "This server is a partial replica and does " +
		"not hold the database " + absent.Database + ". Ask a server that holds it."}
}

// checkDeclaredReads returns an [*genomedb.AbsentError] if a replica lacks a database that an endpoint declares for a
// request. sure is false if the request may read other databases too, because it names no species.
func checkDeclaredReads(e *ensembl.Endpoint, call ensembl.Call) (sure bool, err error) {
	species, named := call.Genome.Resolve(call.Path["species"])
	if e.ReadsAllSpecies() || !named {
		return false, nil
	}
	reads := coverage.ReadsOf(e, call)

	for _, kind := range slices.Concat([]string{"core"}, reads.Species) {
		db, exists := species.Database(kind)
		if exists && !db.Held() {
			return true, &genomedb.AbsentError{Database: db.Name}
		}
	}

	for _, kind := range reads.Shared {
		db, exists := call.Genome.Database(kind)
		if exists && !db.Held() {
			return true, &genomedb.AbsentError{Database: db.Name}
		}
	}
	return true, nil
}

// markPull sets the headers that tell edges the progress of a pull.
func (h *Handler) markPull(head http.Header, r *http.Request) {
	pull := h.pull()
	if pull == nil {
		return
	}
	head.Set(header.Pull, pull.Field())

	if pull.Failing {
		_, isKnownEdge := h.limiter.client(r)
		markPullError(head, r, *pull, isKnownEdge)
	}
}

// markPullError tells an edge why a pull fails. The error names sources and paths, which the public must not learn.
func markPullError(head http.Header, r *http.Request, pull apispec.Pull, isKnownEdge bool) {
	isPoll := r.URL.Path == apispec.WellKnown && r.UserAgent() == edgeAgent
	if pull.Failing && isPoll && (isKnownEdge || isFromOwnNetwork(r)) {
		head.Set(header.PullError, pull.ErrorField())
	}
}

// isFromOwnNetwork reports whether a request comes from a private address, and not through a proxy there.
func isFromOwnNetwork(r *http.Request) bool {
	for _, name := range []string{"Forwarded", "Via", "X-Forwarded-For", "X-Real-Ip"} {
		if r.Header[name] != nil {
			return false
		}
	}

	peer, _ := netip.ParseAddrPort(r.RemoteAddr) // an invalid address is not private
	return peer.Addr().IsLoopback() || peer.Addr().IsPrivate()
}

// pull returns the progress of a pull, or nil.
func (h *Handler) pull() *apispec.Pull {
	if h.cfg.Pull == nil {
		return nil
	}

	pull, running := h.cfg.Pull()
	if !running {
		return nil
	}
	return &pull
}
