package hostroute

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"sync"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/util/words"
)

// WritePlan tells which names get which data.
func (rt *Router) WritePlan(w io.Writer) {
	var text strings.Builder

	for _, s := range rt.servers {
		if s.silence != nil {
			fmt.Fprintf(&text, "origin run: %s %s. The names that it might fit will fail.\n", s.name, s.silence)
			continue
		}

		fmt.Fprintf(&text, "origin run: %s has %s\n", s.name, s.describeData())
		for _, line := range rt.describe(s) {
			fmt.Fprintf(&text, "  %s\n", line)
		}
	}

	for _, m := range rt.mirrors {
		fmt.Fprintf(&text, "origin run: %s mirrors %s%s/\n", m.name, fileHost, printable(m.folder))
	}

	switch {
	case rt.downloads.cover(apispec.Promise{REST: true}): // the cache answers the other names
	case rt.downloads.OnlyMart && !rt.strict:
		text.WriteString("origin run: all other names of the REST API go to Ensembl.\n")
	case rt.downloads.OnlyMart:
		text.WriteString("origin run: all other names of the REST API are refused.\n")
	case rt.strict:
		fmt.Fprintf(&text, "origin run: all other names of %s are refused.\n", domain)
	default:
		fmt.Fprintf(&text, "origin run: all other names of %s go to Ensembl.\n", domain)
	}
	io.WriteString(w, text.String())
}

// describe returns the lines of the plan about one server.
func (rt *Router) describe(s *server) (lines []string) {
	// A genome of no known division is in the marts of all. Their names would suggest data of plants or fungi.
	isInAll := !slices.ContainsFunc(divisions, func(d string) bool {
		p := apispec.Promise{Division: d}
		return !s.fits(p) || rt.serverFor(p) != s
	})

	var rest, sites []string
	for _, p := range s.promises() {
		switch {
		case rt.serverFor(p) != s, isInAll && p.Division != "":
			continue
		case p.REST:
			rest = append(rest, namesOf(p)...)
		default:
			sites = append(sites, namesOf(p)...)
		}
	}

	if isInAll {
		sites = append(sites, "the divisions' sites")
	}
	if len(rest)+len(sites) == 0 {
		return []string{"It answers no name, because " + whyUnused(s) + "."}
	}

	add := func(title string, names []string) {
		if len(names) > 0 {
			lines = append(lines, "It answers "+title+" at "+strings.Join(names, ", "))
		}
	}

	add("REST", rest)
	add("BioMart", sites)

	if u := s.client.upstream; u != nil {
		lines = append(lines, fmt.Sprintf("A request that needs %s waits for it up to %s (--upstream-timeout)", u.Name,
			words.Setting(u.Timeout)))
	}

	var regions []string
	for _, r := range s.regions.all {
		if r != s.regions.named || !s.regions.namedIsExtra {
			regions = append(regions, r.url.Host)
		}
	}
	if len(regions) > 0 {
		lines = append(lines, "Its regions are "+shortList(regions, 4))
	}
	return lines
}

// describeData names what a server has, and nothing that it lacks.
func (h holdings) describeData() string {
	ofRelease := func(release string) string {
		if release == "" || release == apispec.NoRelease {
			return ""
		}
		return " of release " + release
	}

	data := ofRelease(h.release)
	if h.human != "" {
		data += ", with human " + h.human
	}

	switch {
	case h.sample:
		return h.identity.String()
	case h.martRelease != "":
		return "its own data" + ofRelease(h.martRelease) + ", and its upstream's" + data
	case h.mirrored:
		return "its upstream's species" + data
	case len(h.species) == 0:
		return "no species"
	}
	return shortList(h.species, 5) + data
}

func whyUnused(s *server) string {
	switch {
	case s.sample:
		return "the sample's sequences are invented"
	case len(s.promises()) > 0:
		return "an earlier server fits the same names"
	}
	return "no name of Ensembl stands for this data"
}

// namesOf returns the usual names of a promise.
func namesOf(p apispec.Promise) []string {
	const genomesLag = 53 // of the release numbers of Ensembl Genomes

	switch {
	case p.Division != "" && p.Release > genomesLag:
		return []string{fmt.Sprintf("eg%d-%s.archive.%s", p.Release-genomesLag, p.Division, domain)}
	case p.Division != "" && p.Release > 0:
		return nil
	case p.Division != "":
		return []string{p.Division + "." + domain}
	case p.GRCh37 && p.REST:
		return []string{"grch37.rest." + domain}
	case p.GRCh37:
		return []string{"grch37." + domain}
	case p.Release == 0 && p.REST:
		return []string{"rest." + domain}
	case p.Release == 0:
		return []string{"www." + domain + " (also useast, uswest, asia)"}
	}

	ofMonth, ofNumber := ".archive."+domain, "."+domain
	if p.REST {
		ofMonth, ofNumber = ".rest."+domain, ".rest."+domain
	}

	var names []string
	for _, a := range apispec.Archives() {
		if a.Release == p.Release {
			names = append(names, a.Name+ofMonth)
		}
	}
	return append(names, fmt.Sprintf("e%d%s", p.Release, ofNumber))
}

func shortList(items []string, most int) string {
	if len(items) <= most {
		return strings.Join(items, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(items[:most], ", "), len(items)-most)
}

// outcome is what became of a request.
type outcome int

const (
	answered   outcome = iota
	forwarded          // answered by the upstream server of the user's own data
	paged              // one of the two pages, or biomaRt's test query
	partial            // with Ensembl-Missing, or with failed lines
	lacking            // refused with advice
	rejected           // any other error of a server
	brokenOff          // also counted as answered
	distrusted         // a connection whose client has not accepted the certificate
	failed
	givenUp // the client has left before the response
	refused
	unreachable // passed on, without a response
	passedOn
	tunnelled
)

// tally counts the outcomes by hostname.
type tally struct {
	mutex   sync.Mutex
	counts  map[tallyKey]int
	details map[tallyKey]string // the server, or the latest reason
	gaps    []*gaps
}

type tallyKey struct {
	name   string // empty for all hosts outside Ensembl
	result outcome
}

func (t *tally) add(name string, result outcome, detail string) {
	key := tallyKey{name, result}
	if !isEnsembl(name) {
		key = tallyKey{"", tunnelled}
	}

	t.mutex.Lock()
	defer t.mutex.Unlock()

	if t.counts == nil {
		t.counts = map[tallyKey]int{}
		t.details = map[tallyKey]string{}
	}
	t.counts[key]++

	// A client that leaves at once, as at the command's end, must not erase the advice for one that has waited.
	t.details[key] = cmp.Or(detail, t.details[key])
}

// Distrusted counts connections to a host whose client has not accepted the proxy's certificate.
func (rt *Router) Distrusted(host string, connections int) {
	for range connections {
		rt.tally.add(hostname(host), distrusted, "")
	}
}

// recount changes the outcome of a request that has been counted.
func (t *tally) recount(name string, from, to outcome, detail string) {
	t.add(name, to, detail)

	t.mutex.Lock()
	defer t.mutex.Unlock()

	t.counts[tallyKey{name, from}]--
}

// WriteSummary tells what was answered, refused and passed on, and how to get what was missing. withDownload returns
// the user's command line with --download. It is nil if that has the flag.
func (rt *Router) WriteSummary(w io.Writer, withDownload func() string) {
	t := &rt.tally
	t.mutex.Lock()
	defer t.mutex.Unlock()

	keys := slices.SortedFunc(maps.Keys(t.counts), func(a, b tallyKey) int {
		return cmp.Or(cmp.Compare(a.result, b.result), cmp.Compare(a.name, b.name))
	})
	keys = slices.DeleteFunc(keys, func(k tallyKey) bool { return k.name == "" || t.counts[k] == 0 })

	downloadHelps := withDownload != nil && slices.ContainsFunc(keys, rt.lacksSource)

	var text strings.Builder
	if len(keys) == 0 {
		text.WriteString("origin run: no request for Ensembl's names came through the proxy. " +
			"A program that ignores proxies reaches Ensembl unseen.\n")
	}

	// One line has all names with the same outcome and detail, such as the archives that a program has tried in turn.
	for len(keys) > 0 {
		first := keys[0]
		isAlike := func(k tallyKey) bool { return k.result == first.result && t.details[k] == t.details[first] }

		var names []string
		var total int
		for _, k := range keys {
			if isAlike(k) {
				names = append(names, printable(k.name))
				total += t.counts[k]
			}
		}

		fmt.Fprintf(&text, "origin run: %s\n", first.result.describe(total, shortList(names, 8), t.details[first]))
		keys = slices.DeleteFunc(keys, isAlike)
	}

	if data := rt.diverted.Load(); data != nil {
		fmt.Fprintf(&text, "origin run: %s is biomaRt's default host, so it got your data (%s). "+
			"For release %d, write useEnsembl(..., host = \"https://%s\")\n", DefaultHost, data, defaultRelease, PinnedHost)
	}
	if n := t.counts[tallyKey{"", tunnelled}]; n > 0 {
		fmt.Fprintf(&text, "origin run: %s to other hosts passed unread\n", words.Count(n, "connection"))
	}

	for _, g := range t.gaps {
		isFolder := g.server.dataFolder() != ""
		g.askAboutSpecies()
		if isFolder && rt.rewordFor != nil && slices.ContainsFunc(g.notes, note.downloads) {
			g.reword(rt.rewordFor(g.server.dataFolder()))
		}

		g.write(&text, isFolder && withDownload == nil)
		downloadHelps = downloadHelps || (isFolder && g.downloadHelps)
	}

	if downloadHelps && withDownload != nil {
		fmt.Fprintf(&text, "origin run: to download what the command needs: %s\n", withDownload())
	}
	io.WriteString(w, text.String())
}

// lacksSource reports whether requests were for a name of Ensembl's data that no server fits.
func (rt *Router) lacksSource(k tallyKey) bool {
	promise, isKnown := apispec.PromiseOf(k.name)
	wasAnswered := k.result < failed
	return isKnown && !wasAnswered && rt.serverFor(promise) == nil && rt.couldDownload(promise)
}

func (o outcome) describe(n int, names, detail string) string {
	requests := words.Count(n, "request") + " for " + names

	switch o {
	case answered, forwarded:
		return requests + " answered by " + detail
	case paged:
		return requests + " answered (biomaRt's own checks of the site)"
	case partial:
		return requests + " answered only in part by " + detail
	case lacking:
		return requests + " refused, because " + detail + " lacks data"
	case rejected:
		return requests + " got an error from " + detail
	case brokenOff:
		return words.Count(n, "response") + " for " + names + " broke off: " + detail
	case distrusted:
		return words.Count(n, "connection") + " for " + names + " ended at the run's certificate"
	case givenUp:
		return requests + " given up: the command stopped waiting" + detail
	case failed:
		return requests + " failed: " + detail
	case refused:
		return requests + " refused: " + detail
	case unreachable:
		return requests + " passed on to Ensembl in vain: " + detail
	case passedOn:
		return requests + " passed on to Ensembl"
	}
	return words.Count(n, "connection") + " for " + names + " passed on to Ensembl"
}
