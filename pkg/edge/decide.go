package edge

import (
	"io"
	"net/http"
	"slices"
	"time"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/martquery"
	"mirrornet/pkg/route"
)

// decide redirects, proxies or refuses a request according to the routing decision. It calls next if this region
// serves the request.
func (dp *dispatcher) decide(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if dp.preflight(w, r) {
			return
		}
		ex := exchangeOf(r)
		if ex.dataset.holdsFiles && (!isRead(r) || r.ContentLength != 0) {
			ex.outcome.Action = "refuse"
			dp.responder.fail(w, r, errOnlyReads)
			return
		}
		if r.Method == http.MethodTrace { // it would reveal internal headers (RFC 9110 §9.3.8)
			ex.outcome.Action = "refuse"
			dp.responder.fail(w, r, &failure{status: http.StatusMethodNotAllowed, message: "TRACE is not supported"})
			return
		}
		if ex.hops > ex.maxHops() && !ex.storeOnly {
			ex.outcome.Action = "refuse"
			dp.responder.fail(w, r,
				&failure{status: http.StatusLoopDetected, message: "this request is looping between mirrors"})
			return
		}
		if err := dp.admission.admitRequest(r, ex); err != nil {
			ex.outcome.Action = "refuse"
			dp.responder.fail(w, r, err)
			return
		}
		if !ex.decided {
			dp.route(r, ex)
		}

		forwards := ex.decision.Action != route.Redirect && ex.decision.Action != route.Refuse
		if forwards && r.ContentLength != 0 {
			defer ex.held.dropBody()

			received, err := dp.receive(r, ex)
			if err != nil {
				ex.outcome.Action = "refuse"
				dp.responder.fail(w, r, err)
				return
			}
			r = received
		}

		if !ex.dataset.holdsFiles && dp.translatesMart(r, ex) {
			dp.serveMart(w, r, ex, next)
			return
		}
		dp.act(w, r, ex, next)
	})
}

// act carries out the routing decision.
func (dp *dispatcher) act(w http.ResponseWriter, r *http.Request, ex *exchange, next http.Handler) {
	switch ex.decision.Action {
	case route.Redirect:
		dp.redirect(w, r, ex)
	case route.Proxy:
		if ex.wantsFile(r) {
			r = ex.asFileRequest(r)

			// The other region finds out whether the website may read the file.
			if ex.website() != "" {
				r.Header.Set("Origin", ex.website())
			}
		}
		dp.api.proxy(w, r, ex)
	case route.Refuse:
		dp.responder.fail(w, r, &failure{status: http.StatusServiceUnavailable,
			message: ex.decision.Reason(), retryAfter: 5})
	default:
		if ex.steering.redirect == "no" && ex.navigation {
			setRoutingCookie(w.Header(), "no", 24*time.Hour)
		}
		ex.clearRoutingCookie(r, w.Header())
		next.ServeHTTP(w, r)
	}
}

// route locates the client and gets the decision from package route.
func (dp *dispatcher) route(r *http.Request, ex *exchange) {
	ex.place = dp.locator.Locate(ex.client)
	force := ex.steering.redirect == "force"
	stay, prefer := ex.steering.redirect == "no", ex.steering.prefer

	// BioMart's clients and crawlers that ask for their rules must not be redirected. Neither must a download, because
	// curl -O would save the text of a redirect as the file.
	noRedirect := martquery.IsServicePath(r.URL.Path) || dp.answersRobots(r, ex) || ex.wantsFile(r)

	ex.navigation = !noRedirect && route.Navigation(r.Method, r.Header)
	if ex.steering.redirect == "" {
		stay, ex.chosen = readRoutingCookie(r)
		if ex.chosen != "" && ex.navigation { // the cookie does not affect scripts
			prefer = append(slices.Clip(prefer), ex.chosen)
		}
	}
	ex.decision = ex.snapshot.Router.Decide(route.Query{
		Client: ex.client, Place: ex.place, Host: r.Host, Method: r.Method, Class: apispec.ClassOf(r.URL.Path),
		Navigation: ex.navigation, NoRedirect: noRedirect, Stay: stay, Force: force,
		Prefer: prefer, Avoid: ex.steering.avoid, Forwarded: ex.hops > 0,
	})
	ex.decided = true
	d, o := &ex.decision, &ex.outcome
	o.Country = ex.place.Country
	o.Action = string(d.Action)
	o.Region = string(d.Region)
	o.Nearest = string(d.Nearest)
	o.Why = d.Why()

	if dp.access.Enabled() { // only the log needs the text
		o.Reason = d.Reason()
	}
	if d.Action != route.Redirect { // a redirect has no Server-Timing
		ex.located = dp.now().Sub(ex.start)
	}
}

// redirect sends a browser to the chosen region's hostname with an uncacheable 307.
func (dp *dispatcher) redirect(w http.ResponseWriter, r *http.Request, ex *exchange) {
	const before = "Your nearest mirror is "
	to, _ := ex.snapshot.Map.Region(ex.decision.Region)
	base, query := to.URLFor(ex.scheme)+ex.regionalPrefix(), dp.redirectQuery(r, ex)
	text := before + base + rootedPath(r) + "\n"
	if query != "" {
		text = before + base + rootedPath(r) + "?" + query + "\n"
	}

	h := w.Header()
	ex.clearRoutingCookie(r, h)
	dp.responder.setMirrorHeaders(h, r, ex)
	// Scripts cannot read a redirect's headers. A map of at most eight entries is also cheaper to build and
	// copy.
	delete(h, "Access-Control-Expose-Headers")

	h["Cache-Control"] = dp.responder.fixed.private
	h["Vary"] = dp.responder.fixed.varyRedirect
	h["Content-Type"] = dp.responder.fixed.text
	h["Location"] = []string{text[len(before) : len(text)-1]}

	w.WriteHeader(http.StatusTemporaryRedirect)
	if r.Method != http.MethodHead {
		io.WriteString(w, text)
	}

	ex.series, ex.reusable = ex.dataset.redirects.Load(), true
	if ex.series == nil || ex.series.Why() != ex.outcome.Why {
		o := ex.outcome
		o.Status = http.StatusTemporaryRedirect
		ex.series = dp.metrics.Series(o)
		ex.dataset.redirects.Store(ex.series)
	}
	dp.aliases.addRedirect(r, ex, h, text, base)
}
