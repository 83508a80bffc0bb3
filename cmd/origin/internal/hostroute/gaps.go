package hostroute

import (
	"context"
	"fmt"
	"io"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strings"

	"mirrornet/pkg/advice"
	"mirrornet/pkg/apispec"
)

// These limits bound the summary, and the memory for it.
const (
	mostRemedies = 30
	mostCauses   = 3 // for one remedy
)

// gaps collects what the command has not got from one server. The tally's mutex guards it.
type gaps struct {
	server        *server
	notes         []note
	hasMoreNotes  bool
	species       []string // that answers have lacked
	downloadHelps bool
	needsHost     bool // a further flag would go to the user's own source, and not to this cache

	// A client checks a name against these lists by itself, so what it misses there is never refused.
	listedSpecies bool
	lastMartList  string // the type of the latest list, unless a query or an error has followed
	unusedLists   int    // of datasets, less the opened datasets
}

// note is a piece of advice. Errors without advice share the empty remedy.
type note struct {
	remedy        string
	causes        []string
	hasMoreCauses bool
}

// withGaps lets change edit the gaps of a server.
func (t *tally) withGaps(s *server, change func(*gaps)) {
	t.mutex.Lock()
	defer t.mutex.Unlock()

	i := slices.IndexFunc(t.gaps, func(g *gaps) bool { return g.server.name == s.name })
	if i < 0 {
		i = len(t.gaps)
		t.gaps = append(t.gaps, &gaps{})
	}

	t.gaps[i].server = s
	change(t.gaps[i])
}

// count adds a server's response to the summary.
func (rt *Router) count(ex *exchange, a *answer) {
	name, s := hostname(ex.request.URL.Host), ex.server
	v := ex.judge(a)

	result, detail := answered, s.name
	switch {
	case isOutage(a.StatusCode):
		result, detail = failed, fmt.Sprintf("the server %s answered with status %d", s.name, a.StatusCode)
	case ex.isTestQuery():
		rt.tally.add(name, paged, "")
		return
	case v.refusal != nil:
		result = lacking
	case v.isError:
		result = rejected
		v.message = ex.withEndpoint(v.message)
	case len(v.missing) > 0:
		result = partial
	}

	rt.tally.add(name, result, detail)
	rt.tally.withGaps(s, func(g *gaps) {
		g.needsHost = s.cache != nil && len(rt.servers) > 0 && rt.servers[0].isOwn()
		if v.refusal != nil {
			g.addRefusal(v.refusal, ex.upstream())
		} else if v.isError {
			g.add(v.message, "")
		}
		g.addMissing(v, ex.upstream())
		g.followLists(ex, v)

		isDownloadable := len(v.needs()) > 0 || (v.refusal != nil && v.refusal.Missing[0].IsDownloadable())
		g.downloadHelps = g.downloadHelps || (isDownloadable && rt.couldDownload(ex.promise))
	})

	watchLines(a, func(message string) {
		if result == answered {
			result = partial
			rt.tally.recount(name, answered, partial, detail)
		}
		rt.tally.withGaps(s, func(g *gaps) { g.add(advice.ForUser(message, s.dataFolder()), "") })
	})
}

// couldDownload reports whether --download would serve a promise. Beside --upstream, the REST API downloads nothing.
func (rt *Router) couldDownload(p apispec.Promise) bool {
	return !p.REST || !slices.ContainsFunc(rt.servers, func(s *server) bool { return s.isOwn() && s.mirrored })
}

// withEndpoint adds to an error of the REST API which request it is about.
func (ex *exchange) withEndpoint(message string) string {
	method, target := ex.request.Method, path.Clean("/"+ex.request.URL.Path)

	switch {
	case !ex.promise.REST:
		return message
	case strings.HasPrefix(message, "page not found"):
		return fmt.Sprintf("The API has no endpoint for %s %.100s. Older scripts may lack the species in the path.",
			method, target)
	}

	segments := strings.SplitN(target, "/", 4)
	return fmt.Sprintf("%s %.60s: %s", method, strings.Join(segments[:min(len(segments), 3)], "/"), message)
}

// upstream returns the value of --upstream that could add to the answer, or "".
func (ex *exchange) upstream() string {
	if !ex.promise.REST || ex.server.mirrored {
		return ""
	}
	return "https://" + hostname(ex.request.URL.Host)
}

// isOwn reports whether the server is the user's --db, --dsn or --upstream.
func (s *server) isOwn() bool { return strings.HasPrefix(s.name, "--") }

// dataFolder returns the path of the server's data, or "" if that is not the user's own.
func (s *server) dataFolder() string {
	folder, isDB := strings.CutPrefix(s.name, "--db ")
	if !isDB && (s.isOwn() || strings.Contains(s.name, "://")) {
		return ""
	}
	return folder
}

func (g *gaps) addRefusal(r *advice.Refusal, upstream string) {
	cause := strings.Replace(r.Cause, "This server", g.server.name, 1)
	remedy := advice.ForUser(r.RemedyWith(upstream), g.server.dataFolder())
	if strings.HasPrefix(g.server.name, "--dsn ") { // its advice names flags, and never a folder
		remedy = advice.ForAnnotate(remedy, "")
	}
	g.add(cause, remedy)
}

func (g *gaps) addMissing(v verdict, upstream string) {
	var kinds []string
	for _, label := range v.missing {
		species, isSpecies := strings.CutPrefix(label, speciesLabel)

		switch {
		case slices.Contains(g.species, species):
		case isSpecies && len(g.species) < mostRemedies:
			g.species = append(g.species, species)
		default:
			kinds = append(kinds, label)
		}
	}
	if len(kinds) == 0 || v.isError {
		return
	}

	remedy := "The header Ensembl-Missing marks these answers."
	switch {
	case upstream != "" && slices.Contains(kinds, "variation"):
		remedy = "Load known variants from a VCF file, or add --upstream " + upstream
	case upstream != "":
		remedy = "If Ensembl has that data, add --upstream " + upstream
	}
	g.add("Answers lack this data: "+strings.Join(kinds, ", ")+".", remedy)
}

func (g *gaps) add(cause, remedy string) {
	i := slices.IndexFunc(g.notes, func(n note) bool { return n.remedy == remedy })
	if i < 0 && len(g.notes) == mostRemedies {
		g.hasMoreNotes = true
		return
	}
	if i < 0 {
		i = len(g.notes)
		g.notes = append(g.notes, note{remedy: remedy})
	}

	switch n := &g.notes[i]; {
	case slices.Contains(n.causes, cause):
	case len(n.causes) < mostCauses:
		n.causes = append(n.causes, cause)
	default:
		n.hasMoreCauses = true
	}
}

var martListType = regexp.MustCompile(`(?:^|[&;])type=(\w{1,20})`)

func (g *gaps) followLists(ex *exchange, v verdict) {
	if ex.promise.REST {
		isList := strings.HasPrefix(path.Clean(ex.request.URL.Path), "/info/species")
		g.listedSpecies = g.listedSpecies || (isList && !ex.server.mirrored)
		return
	}

	const longestForm = 500 // that asks for a list
	match := martListType.FindStringSubmatch(fmt.Sprintf("%.*s&%.*s", longestForm, ex.request.URL.RawQuery,
		longestForm, ex.upload.start))

	switch {
	case match == nil || v.isError:
		g.lastMartList = ""
	case match[1] != "version":
		g.lastMartList = match[1]
	}

	switch {
	case match == nil:
	case match[1] == "datasets" && !v.isError:
		g.unusedLists++
	case match[1] == "attributes", match[1] == "configuration":
		g.unusedLists = max(g.unusedLists-1, 0)
	}
}

// askAboutSpecies gets the advice for the species that a header has only named.
func (g *gaps) askAboutSpecies() {
	ctx, cancel := context.WithTimeout(context.Background(), inquiryTime)
	defer cancel()

	for _, species := range g.species {
		got := g.server.client.get(ctx, g.server.regions.named.url, "/info/assembly/"+url.PathEscape(species))

		if refusal := advice.ParseRefusal(got.header.Get(advice.RefusalField)); refusal != nil {
			g.addRefusal(refusal, "")
		} else {
			g.add("Answers lack the genes of "+species+".", errorMessage(string(got.body)))
		}
	}
	g.species = nil
}

func (n note) downloads() bool { return strings.Contains(n.remedy, "origin load --from http") }

func (g *gaps) reword(change func(remedy string) string) {
	for i, n := range g.notes {
		g.notes[i].remedy = change(n.remedy)
	}
}

// write tells each piece of advice once. isDownloading is set if the lists had all that can be downloaded.
func (g *gaps) write(w io.Writer, isDownloading bool) {
	for _, n := range g.notes {
		for _, cause := range n.causes {
			fmt.Fprintf(w, "origin run: %.1000s\n", printable(cause))
		}
		if n.hasMoreCauses {
			fmt.Fprintln(w, "  There were further errors.")
		}
		if n.remedy != "" {
			fmt.Fprintf(w, "  %s\n", printable(n.remedy))
		}
		if g.needsHost && strings.Contains(strings.ToLower(n.remedy), "add --") {
			fmt.Fprintln(w, "  That flag is for the cache, so write it last, after --host cache.")
		}
	}
	if g.server.dataFolder() != "" && slices.ContainsFunc(g.notes, note.downloads) {
		fmt.Fprintln(w, "origin run: a download needs a machine that reaches the site. "+
			"If this one does not, load the data on another, and copy the folder.")
	}
	if g.hasMoreNotes {
		fmt.Fprintf(w, "origin run: %s lacks more than this summary can list.\n", g.server.name)
	}

	tell := func(text string, downloadHelps bool) {
		fmt.Fprintf(w, "origin run: the command listed %s.\n", text)
		g.downloadHelps = g.downloadHelps || downloadHelps
	}

	switch {
	case g.lastMartList == "registry":
		tell("the marts and opened none. There are marts of genes, but none of variation or regulation", false)
	case g.lastMartList == "datasets":
		tell("the mart's datasets and opened none. Its species may be missing", true)
	case g.lastMartList != "":
		tell("a dataset's attributes or filters and sent no query. One may be missing, or the result was cached", true)
	}
	if g.unusedLists > 0 && g.lastMartList != "datasets" && !isDownloading {
		tell("the mart's datasets more often than it opened one. That list has only the loaded species", true)
	}
	if g.listedSpecies && !isDownloading {
		tell("the species. That list has only the loaded ones", true)
	}
}
