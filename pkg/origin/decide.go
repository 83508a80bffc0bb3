package origin

// serverState tells what the upstream server can still do for one request.
type serverState uint8

const (
	serverAddsNothing serverState = iota // there is none, or the request's species is only local
	serverIsOpen                         // it may be asked
	serverIsClosed                       // by --no-forward, by the kind of request, or by an empty response
	serverIsForbidden                    // by this client, so another client may get a better response
	serverHasFailed                      // it has responded to this request with an error
)

// shortfall is all that [decide] knows of a local response.
type shortfall struct {
	exists     bool // the complete data could add to the response
	isAskedFor bool // the request names data that is not loaded
	misleads   bool // the client would take "not found" for the truth
	namesOwn   bool // the request names a lab's own score, variant or cross-reference
	isError    bool // the handler has refused the request
}

// An action is what becomes of a local response.
type action uint8

const (
	sendWhole       action = iota // with Ensembl-Missing if unloaded data would add to it
	sendInPart                    // with Ensembl-Missing
	sendProvisional               // likewise, and no cache keeps it
	leaveToServer                 // the client gets the server's response, or its failure
	refuseAsUnknown               // the error says why the server is not asked
	refuseWithLoad                // the error names the data to load, and origin run may load it
)

// decide is the one rule for "answer, forward or refuse?". ARCHITECTURE.md shows it as a table.
func decide(s shortfall, server serverState) action {
	switch {
	// 1. Only a load can bring what the request asks for.
	case server == serverAddsNothing && s.isAskedFor:
		return refuseWithLoad

	// 2. Nobody has a better response.
	case server == serverAddsNothing, !s.exists:
		return sendWhole

	// 3. The server has more, unless the request is about a lab's own data.
	case server == serverIsOpen && !s.namesOwn:
		return leaveToServer

	// 4. After "not found", the client would not try again. Advice to load data that the server has would be wrong.
	case server == serverHasFailed && (s.misleads || s.isAskedFor):
		return leaveToServer

	// 5. The server's failure is truer than a local error.
	case server == serverHasFailed && s.isError:
		return leaveToServer

	// 6. The server is not asked, and the client would take "not found" for the truth.
	case s.misleads:
		return refuseAsUnknown

	// 7. The server is not asked, so the error says how to load the data.
	case s.isAskedFor:
		return refuseWithLoad

	// 8. After the outage, or for a client that allows forwarding, the same request gets the whole response.
	case server == serverHasFailed, server == serverIsForbidden:
		return sendProvisional
	}
	return sendInPart
}
