package edge

import (
	"net/http"
	"strings"
	"time"
)

const robotsPath = "/robots.txt"

// robotsRules lists what crawlers may fetch (RFC 9309), which is only what an edge serves from its own memory. So the
// rules need no loaded catalogue, and also cover the paths that no catalogue lists. The longest rule that matches
// decides, and "$" ends a URL. Older parsers take the first match and know no "$", so they fetch no page.
const robotsRules = `# The API and the other pages with a query are not for crawlers.
User-agent: *
Allow: /$
Allow: /?page=api$
Allow: /network$
Allow: /-/assets/
Disallow: /
`

// answersRobots reports whether r asks for robots.txt and the edge answers it. Without a catalogue the API does.
func (dp *dispatcher) answersRobots(r *http.Request, ex *exchange) bool {
	return r.URL.Path == robotsPath && isRead(r) && (dp.mode != None || ex.dataset.holdsFiles)
}

// wgetRules admits wget -r to the mirrored sites. It would otherwise fetch nothing, and exit with 0.
func (dp *dispatcher) wgetRules(ex *exchange) string {
	const agent = "\nUser-agent: Wget\n"
	if ex.dataset.holdsFiles {
		return agent + "Disallow:\n"
	}

	allowed := ""
	for _, ds := range dp.datasets.all() {
		if ds.holdsFiles {
			allowed += "Allow: " + ds.prefix + "/\n"
		}
	}
	if allowed == "" {
		return ""
	}
	return agent + allowed + "Disallow: /\n"
}

// serveRobots responds whatever routing has decided, because a crawler takes the rules for those of the host it asked.
func (dp *dispatcher) serveRobots(w http.ResponseWriter, r *http.Request, ex *exchange) {
	o := &ex.outcome
	o.Action = "self"
	o.Region = ""
	o.Nearest = ""
	o.Why = ""
	o.Reason = ""

	h := w.Header()
	h.Set("Content-Type", "text/plain; charset=utf-8")
	h.Set("Cache-Control", "public, max-age=3600")
	http.ServeContent(w, r, "", time.Time{}, strings.NewReader(robotsRules+dp.wgetRules(ex)))
}
