package network

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"mirrornet/pkg/edge/display"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
)

// The states in visitors' words.
const (
	working = "working"
	paused  = "paused"
	down    = "down"
	held    = "held back"
)

// outStates are the states in which a region gets no visitors.
var outStates = []string{down, paused, held}

func stateWord(state string) string { return strings.ToLower(display.StateWord(state)) }

// A story is a change that visitors could notice. It stands for all events of one cause.
type story struct {
	Time       time.Time
	Text, More string
	Lasts      bool // it began a fault that has not ended

	state      string
	back       string // the subject's name, if it works again
	byOperator bool
	isAwaited  bool      // the region has joined, but has not worked yet
	outSince   time.Time // when the subject last worked, if it is out
}

func (s *story) isOut() bool { return slices.Contains(outStates, s.state) }

// isUnaskedPause reports whether s is what other nodes see of a node that starts or shuts down.
func (s *story) isUnaskedPause() bool { return s.state == paused && !s.byOperator }

// A subject is a region, a mirrored server, this node's data or the release.
type subject struct {
	kind status.EventKind
	name string
}

// chronicle turns events into stories, the oldest first.
type chronicle struct {
	stories []*story
	latest  map[subject]*story
}

// tell adds a story, unless its subject is in that state already.
func (c *chronicle) tell(of subject, s story) {
	before := c.latest[of]

	// A region's file usually comes before its first node. What has never worked cannot go down or come back.
	if before != nil && before.isAwaited {
		before.isAwaited = s.isOut()
		if s.isOut() && !s.byOperator {
			return
		}
	}

	if before != nil && before.state == s.state {
		return
	}

	// A node that starts takes no clients yet, so its outage goes on.
	if before != nil && before.state == down && s.isUnaskedPause() {
		return
	}

	s.outSince = s.Time
	if before != nil && before.Lasts {
		before.endWith(&s)
	}

	c.stories, c.latest[of] = append(c.stories, &s), &s
}

// endWith ends a fault by the next story of its subject.
func (s *story) endWith(next *story) {
	s.Lasts = false
	if !s.isOut() {
		return
	}

	// A shutdown begins with a pause, which needs no story of its own.
	if s.isUnaskedPause() && next.state == down {
		s.Text = ""
	}

	// To visitors, a pause and a stop in a row are one outage.
	next.outSince = s.outSince
	if next.back != "" {
		next.Text = next.back + " came back after " + duration(next.Time.Sub(s.outSince)) + "."
	}
}

// readEvents sets the stories, the newest first, and since when each region has been down or paused.
func (v *View) readEvents() {
	r := &v.visit.Report
	c := chronicle{latest: map[subject]*story{}}
	lostOrigins := map[int]bool{}

	// A node has no event for its own arrival.
	hasAllEvents := len(r.Events) == 0 || r.Events[len(r.Events)-1].Seq == 1
	if hasAllEvents && !v.Single {
		c.stories = []*story{{Time: r.Started, Text: "This server came online in " + v.Label(r.Region).Name + "."}}
	}

	for _, e := range slices.Backward(r.Events) {
		switch {
		case e.Kind == status.StoodStill:
			text := "This server in " + v.Label(e.Region).Name + " stood still for " + e.To + "."
			c.stories = append(c.stories, &story{Time: e.Time, Text: text})
		case lacksFacts(e):
			c.stories = append(c.stories, &story{Time: e.Time, Text: sentence(e.Text)})
		case e.Kind == status.UpstreamState:
			c.tell(v.upstreamStory(e))
		case e.Kind == status.Release && e.From != "":
			s := story{Time: e.Time, state: e.To, Text: "Release " + e.To + " went live."}
			if before := c.latest[subject{kind: e.Kind}]; before != nil {
				s.Text = "Release " + e.To + " replaced release " + before.state + "."
			}
			c.tell(subject{kind: e.Kind}, s)
		case e.Origin > 0 && e.Node == r.Node:
			delete(lostOrigins, e.Origin)
			if e.To == "unreachable" {
				lostOrigins[e.Origin] = true
			}

			if len(lostOrigins) == len(r.Origins) {
				c.tell(subject{}, story{Time: e.Time, state: down, Lasts: true, Text: "This server lost its data source."})
			} else if c.latest[subject{}] != nil {
				c.tell(subject{}, story{Time: e.Time, state: working, back: "The data source"})
			}
		case e.Region != "" && e.Node == "":
			c.tell(subject{status.State, string(e.Region)}, v.regionStory(e))
		}
	}

	v.since = map[region.Name]time.Time{}
	for _, g := range r.Regions {
		if s := c.latest[subject{status.State, string(g.Name)}]; s != nil && s.Lasts && s.state == stateWord(g.Condition()) {
			v.since[g.Name], s.More = s.Time, v.consequences(g)
		}
	}

	v.stories = slices.DeleteFunc(c.stories, func(s *story) bool { return s.Text == "" })
	slices.Reverse(v.stories)
}

// lacksFacts reports whether e comes from a node that sends no fields for its story.
func lacksFacts(e status.Event) bool {
	switch e.Kind {
	case status.UpstreamState:
		return e.Mirror == nil
	case status.Release:
		return e.From == "" && e.Catalogue == ""
	case status.State:
		return e.Node == "" && e.To != "" && e.From == "" && !e.New
	}
	return false
}

func (v *View) regionStory(e status.Event) story {
	name := v.Label(e.Region).Name
	s := story{Time: e.Time, state: stateWord(e.To), byOperator: e.Kind == status.Drained}

	switch {
	case e.To == "" || e.To == string(region.Retired):
		s.Text, s.state = name+" left the network.", string(region.Retired)
	case e.New:
		s.Text, s.state = name+" joined the network.", working
		s.isAwaited = slices.Contains(outStates, stateWord(e.To))
	case s.state == down:
		s.Text, s.Lasts = name+" went down.", true
	case s.state == held:
		s.Text, s.Lasts = name+" answered again, and was held back.", true
	case s.byOperator:
		s.Text = "An operator paused " + name + "."
		s.Lasts = true
		s.state = paused
	case s.state == paused:
		s.Text, s.Lasts = name+" was paused.", true
	case e.To == "overloaded": // it still works
		s.back, s.state = name, working
	default:
		s.Text = name + " came online."
		s.back = name
		s.state = working
	}
	return s
}

func (v *View) upstreamStory(e status.Event) (subject, story) {
	server := e.MirroredServer()
	name := display.Capital(server)
	if e.Mirror.Dataset == "" && !e.Mirror.Several && v.visit.Report.Dataset == "" {
		name = display.MirroredServer(v.visit)
	}

	s := story{Time: e.Time, state: e.To, More: sentence(e.Mirror.Reason), Lasts: true}
	switch apispec.UpstreamState(e.To) {
	case apispec.UpstreamDown:
		s.Text = name + " went down."
	case apispec.UpstreamSlow:
		s.Text = name + " became slow."
	case apispec.UpstreamOffline:
		s.Text, s.Lasts = "The mirror went offline.", false
	default:
		s = story{Time: e.Time, state: working, Text: name + " answers normally again.", back: name}
	}
	return subject{e.Kind, server}, s
}

// consequences says why a region takes no visitors, and where its countries went.
func (v *View) consequences(g status.Region) string {
	var text []string
	nodes := v.nodes[g.Name]

	if isSilent := len(nodes) > 0 && !slices.ContainsFunc(nodes, (*status.Node).Responds); isSilent && len(nodes) == 1 {
		text = append(text, "Its only node stopped answering.")
	} else if isSilent {
		text = append(text, "Its "+counted(len(nodes), "node", "nodes")+" stopped answering.")
	}

	moved := v.coverage.Moved[g.Name]
	heirs, countries := v.heirs(g.Name)
	slices.SortStableFunc(heirs, func(a, b region.Name) int { return cmp.Compare(moved[b], moved[a]) })

	switch {
	case len(heirs) == 2:
		text = append(text, counted(moved[heirs[0]], "country", "countries")+" moved to "+v.titles(heirs[:1])+", and "+
			strconv.Itoa(moved[heirs[1]])+" to "+v.titles(heirs[1:])+".")
	case countries > 0:
		text = append(text, counted(countries, "country", "countries")+" moved to "+v.titles(heirs)+".")
	}
	return strings.Join(text, " ")
}

// Happened returns the latest stories.
func (v *View) Happened() []*story { return v.stories[:min(len(v.stories), 3)] }

// An outage is a fault that lasts, for the graph to mark.
type outage struct {
	Since time.Time
	Text  string
}

func (v *View) outages() (list []outage) {
	for _, s := range v.stories {
		if s.Lasts && s.isOut() && s.state != held { // the graph has no gap for a region that answers
			list = append(list, outage{s.Time, strings.TrimSuffix(s.Text, ".")})
		}
	}
	return list
}
