package edge

import (
	"io"
	"net/http"
	"slices"
	"time"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/internal/martquery"
	"mirrornet/pkg/route"
)

// decide redirects, proxies or refuses a request according to the routing decision. It calls next if this region
// serves the request.
func (dp *dispatcher) decide(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if dp.preflight(w, r) {
			return
		}
		x := exchangeOf(r)
		if r.Method == http.MethodTrace { // it would reveal internal headers (RFC 9110 §9.3.8)
			x.outcome.Action = "refuse"
			dp.responder.fail(w, r, &failure{status: http.StatusMethodNotAllowed, message: "TRACE is not supported"})
			return
		}
		if x.hops > x.maxHops() {
			x.outcome.Action = "refuse"
			dp.responder.fail(w, r,
				&failure{status: http.StatusLoopDetected, message: "this request is looping between mirrors"})
			return
		}
		if err := dp.admission.admitRequest(r.Context(), x); err != nil {
			x.outcome.Action = "refuse"
			dp.responder.fail(w, r, err)
			return
		}
		if !x.decided {
			dp.route(r, x)
		}
		dp.forgetPassedChoice(r, x, w.Header())

		forwards := x.decision.Action != route.Redirect && x.decision.Action != route.Refuse
		if forwards && r.ContentLength != 0 {
			defer x.held.dropBody()

			received, err := dp.receive(r, x)
			if err != nil {
				x.outcome.Action = "refuse"
				dp.responder.fail(w, r, err)
				return
			}
			r = received
		}

		if dp.translatesMart(r, x) {
			dp.serveMart(w, r, x, next)
			return
		}
		dp.act(w, r, x, next)
	})
}

// act carries out the routing decision.
func (dp *dispatcher) act(w http.ResponseWriter, r *http.Request, x *exchange, next http.Handler) {
	switch x.decision.Action {
	case route.Redirect:
		dp.redirect(w, r, x)
	case route.Proxy:
		dp.api.proxy(w, r, x)
	case route.Refuse:
		dp.responder.fail(w, r, &failure{status: http.StatusServiceUnavailable, message: x.decision.Reason(), retryAfter: 5})
	default:
		if x.steering.redirect == "no" && x.navigation {
			setRoutingCookie(w.Header(), "no", 24*time.Hour)
		}
		x.clearRoutingCookie(r, w.Header())
		next.ServeHTTP(w, r)
	}
}

// route locates the client and gets the decision from package route.
func (dp *dispatcher) route(r *http.Request, x *exchange) {
	x.place = dp.locator().Locate(x.client)
	force := x.steering.redirect == "force"
	stay, prefer := x.steering.redirect == "no", x.steering.prefer

	// BioMart's clients and crawlers that ask for their rules must not be redirected, and a POST never is.
	method := r.Method
	if martquery.IsServicePath(r.URL.Path) || dp.answersRobots(r) {
		method = http.MethodPost
	}

	x.navigation = route.Navigation(method, r.Header)
	if x.steering.redirect == "" {
		stay, x.chosen = readRoutingCookie(r)
		if x.chosen != "" && x.navigation { // the cookie does not affect scripts
			prefer = append(slices.Clip(prefer), x.chosen)
		}
	}
	x.decision = x.snapshot.Router.Decide(route.Query{
		Client: x.client, Place: x.place, Host: r.Host, Method: method, Class: apispec.ClassOf(r.URL.Path),
		Navigation: x.navigation, Stay: stay, Force: force,
		Prefer: prefer, Avoid: x.steering.avoid, Forwarded: x.hops > 0,
	})
	x.decided = true
	d, o := &x.decision, &x.outcome
	o.Country = x.place.Country
	o.Action = string(d.Action)
	o.Region = string(d.Region)
	o.Nearest = string(d.Nearest)
	o.Why = d.Why()

	if dp.logsRequests() { // only the log needs the text
		o.Reason = d.Reason()
	}
	if d.Action != route.Redirect { // a redirect has no Server-Timing
		x.located = dp.now().Sub(x.start)
	}
}

// redirect sends a browser to the chosen region's hostname with an uncacheable 307.
func (dp *dispatcher) redirect(w http.ResponseWriter, r *http.Request, x *exchange) {
	const before = "Your nearest mirror is "
	to, _ := x.snapshot.Map.Region(x.decision.Region)
	base, query := to.URLFor(x.scheme)+x.regionalPrefix(), dp.redirectQuery(r, x)
	text := before + base + rootedPath(r) + "\n"
	if query != "" {
		text = before + base + rootedPath(r) + "?" + query + "\n"
	}

	h := w.Header()
	x.clearRoutingCookie(r, h)
	dp.responder.setMirrorHeaders(h, r, x)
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

	x.series, x.reusable = x.dataset.redirects.Load(), true
	if x.series == nil || x.series.Why() != x.outcome.Why {
		o := x.outcome
		o.Status = http.StatusTemporaryRedirect
		x.series = dp.metrics().Series(o)
		x.dataset.redirects.Store(x.series)
	}
	dp.aliases.addRedirect(r, x, h, text, base)
}
