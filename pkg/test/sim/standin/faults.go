package standin

import (
	"net/http"
	"slices"

	"mirrornet/pkg/test/sim/badday"
)

// BadDay is a way in which a proxy, or another program at the server's address, has failed. Its method Before wraps a
// Server or any other handler.
type BadDay = badday.Day

// ForeignDays returns the bad days on which another program answers every request.
func ForeignDays() []BadDay {
	return slices.DeleteFunc(slices.Clone(badday.All), func(d BadDay) bool { return d.Kind != badday.Foreign })
}

// Fault is a response that replaces the right one.
type Fault struct {
	Status            int
	ContentType, Body string
}

// The failures of the public server and its load balancer.
var (
	InternalError      = &Fault{500, "text/html; charset=utf-8", page("Ensembl Rest API - 500 Server Error")}
	BadGateway         = &Fault{502, "text/html", page("502 Bad Gateway")}
	ServiceUnavailable = &Fault{503, "text/html", page("503 Service Unavailable")}
	GatewayTimeout     = &Fault{504, "text/html", page("504 Gateway Time-out")}
	Banned             = &Fault{403, "text/plain", "IP blacklisted"}
	MaintenancePage    = &Fault{200, "text/html", page("Ensembl is down for maintenance")}

	// DatabaseError has the status of an unknown ID, although the next request may succeed.
	DatabaseError = &Fault{400, "application/json", `{"error":"Could not connect to database ` +
		`homo_sapiens_core_115_38 as user ensro using [DBI:mysql:database=homo_sapiens_core_115_38] as a locator:` +
		`DBI connect failed: Too many connections"}`}

	// These errors also pass. They follow the reports 610, 642 and 688 of github.com/Ensembl/ensembl-rest.
	PerlError = &Fault{400, "application/json", `{"error":"Can't call method \"close\" on unblessed reference at ` +
		`/ensembl-io/modules/Bio/EnsEMBL/IO/TabixParser.pm line 121.\n"}`}
	VEPCacheError = &Fault{400, "application/json", `{"error":"ERROR: Cache directory /vep/homo_sapiens not found"}`}
	SpeciesError  = &Fault{400, "application/json", `{"error":"Can not find internal name for species 'human'"}`}

	// DatabaseLost gives a batch the results of only its first half. A GET gets DatabaseError.
	DatabaseLost = &Fault{Body: "the database fails in the middle of the request"}

	BrokenConnection = &Fault{Body: "the connection breaks before the response"}
	TruncatedBody    = &Fault{Body: "the connection breaks after half of the right body"}

	// These last until the client leaves. Other requests are answered meanwhile.
	LostRequest = &Fault{Body: "the response never comes"}
	StalledBody = &Fault{Body: "the connection falls silent after half of the right body"}
)

var (
	serverErrors  = []*Fault{InternalError, BadGateway, ServiceUnavailable, GatewayTimeout}
	passingErrors = []*Fault{DatabaseError, MaintenancePage}
)

func page(title string) string {
	return "<!DOCTYPE html>\n<html><head><title>" + title + "</title></head><body><h1>" + title + "</h1></body></html>\n"
}

func (f *Fault) response() *response {
	return &response{status: f.Status, header: http.Header{"Content-Type": {f.ContentType}}, body: []byte(f.Body)}
}

// chooseFault returns a request's fault, or nil. The hook comes first, then FailNext, then chance.
func (s *Server) chooseFault(request *Request) *Fault {
	if s.config.Hook != nil {
		fault := s.config.Hook(*request)
		if fault != nil {
			return fault
		}
	}

	s.mu.Lock()
	defer s.mu.Unlock()

	if len(s.faults) > 0 {
		fault := s.faults[0]
		s.faults = s.faults[1:]
		return fault
	}

	chance := s.random.Float64()
	switch {
	case chance < s.config.ServerErrors:
		return serverErrors[s.random.IntN(len(serverErrors))]
	case chance < s.config.ServerErrors+s.config.PassingErrors:
		return passingErrors[s.random.IntN(len(passingErrors))]
	default:
		return nil
	}
}
