package hostroute

import (
	"context"
	"fmt"
	"io"
	"net/url"
	"slices"
	"strings"

	"mirrornet/pkg/protocol/advice"
	"mirrornet/pkg/protocol/header"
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
	lists         listUse
	null          note // empty unless a result has had nullKnown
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

// isOwn reports whether the server is the user's --db, --dsn or --upstream.
func (s *server) isOwn() bool { return strings.HasPrefix(s.name, "--") }

// dataFolder returns the path of the server's data, or "" if the user cannot load into it.
func (s *server) dataFolder() string {
	if folder, isDB := strings.CutPrefix(s.name, "--db "); isDB {
		return folder
	}

	// A --dsn, an --upstream and a --server have no folder on this machine.
	if s.isOwn() || strings.Contains(s.name, "://") {
		return ""
	}

	// A cache is named by its folder.
	return s.name
}

func (g *gaps) addRefusal(r *advice.Refusal, upstream string) {
	cause := strings.Replace(r.Cause, "This server", g.server.name, 1)
	remedy := advice.ForUser(r.RemedyWith(upstream), g.server.dataFolder())
	if strings.HasPrefix(g.server.name, "--dsn ") { // its advice names flags, and never a folder
		remedy = advice.ForAnnotate(remedy, "")
	}
	g.add(cause, remedy)
}

// addMissing records the values of a response's Ensembl-Missing.
func (g *gaps) addMissing(v verdict, upstream string) {
	var kinds []string
	for _, label := range v.missing {
		species, isSpecies := strings.CutPrefix(label, speciesLabel)
		if slices.Contains(g.species, species) {
			continue
		}

		// A species gets its own advice at the end; see askAboutSpecies.
		if isSpecies && len(g.species) < mostRemedies {
			g.species = append(g.species, species)
			continue
		}
		kinds = append(kinds, label)
	}

	// An error has its own note.
	if v.isError {
		return
	}
	if len(kinds) > 0 {
		g.add("Answers lack this data: "+strings.Join(kinds, ", ")+".", remedyForMissing(kinds, upstream))
	}

	// Other data only adds to an answer, but this can leave a variant without one.
	if slices.Contains(kinds, refSeqLabel) {
		g.add("RefSeq's transcripts (otherfeatures) are not loaded, so a RefSeq name may get no result.",
			"Write such changes on the chromosome, or load those transcripts.")
	}
}

func remedyForMissing(kinds []string, upstream string) string {
	if upstream == "" {
		return "The header Ensembl-Missing marks these answers."
	}
	if slices.Contains(kinds, "variation") {
		return "Load known variants from a VCF file, or add --upstream " + upstream
	}
	return "If Ensembl has that data, add --upstream " + upstream
}

// add files a cause under its remedy, so that the summary gives each remedy once.
func (g *gaps) add(cause, remedy string) {
	known := slices.IndexFunc(g.notes, func(n note) bool { return n.remedy == remedy })
	if known >= 0 {
		g.notes[known].addCause(cause)
		return
	}

	if len(g.notes) == mostRemedies {
		g.hasMoreNotes = true
		return
	}
	g.notes = append(g.notes, note{remedy: remedy, causes: []string{cause}})
}

func (n *note) addCause(cause string) {
	if slices.Contains(n.causes, cause) {
		return
	}

	if len(n.causes) == mostCauses {
		n.hasMoreCauses = true
		return
	}
	n.causes = append(n.causes, cause)
}

// askAboutSpecies gets the advice for the species that a header has only named.
func (g *gaps) askAboutSpecies() {
	ctx, cancel := context.WithTimeout(context.Background(), inquiryTime)
	defer cancel()

	for _, species := range g.species {
		got := g.server.client.prompt().get(ctx, g.server.regions.named.url, "/info/assembly/"+url.PathEscape(species))

		if refusal := advice.ParseRefusal(got.header.Get(header.Refusal)); refusal != nil {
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
		g.writeNote(w, n)
	}
	g.writeNote(w, g.null)

	// The nodes of a cluster often have no internet.
	if g.server.dataFolder() != "" && slices.ContainsFunc(g.notes, note.downloads) {
		fmt.Fprintln(w, "origin run: a download needs a machine that reaches the site. "+
			"If this one does not, load the data on another, and copy the folder.")
	}
	if g.hasMoreNotes {
		fmt.Fprintf(w, "origin run: %s lacks more than this summary can list.\n", g.server.name)
	}

	for _, remark := range g.lists.remarks(isDownloading) {
		fmt.Fprintf(w, "origin run: the command listed %s.\n", remark.listed)
		if remark.downloadHelps {
			g.downloadHelps = true
		}
	}
}

func (g *gaps) writeNote(w io.Writer, n note) {
	for _, cause := range n.causes {
		fmt.Fprintf(w, "origin run: %.1000s\n", printable(cause))
	}
	if n.hasMoreCauses {
		fmt.Fprintln(w, "  There were further errors.")
	}
	if n.remedy != "" {
		fmt.Fprintf(w, "  %s\n", printable(n.remedy))
	}

	advisesFlag := strings.Contains(strings.ToLower(n.remedy), "add --")
	if advisesFlag && g.needsHost {
		fmt.Fprintln(w, "  That flag is for the cache, so write it last, after --host cache.")
	}
}
