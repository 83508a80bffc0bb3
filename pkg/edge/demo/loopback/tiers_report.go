package loopback

import (
	"crypto/sha256"
	_ "embed"
	"fmt"
	"io"
	"net/http"
	"regexp"

	"mirrornet/pkg/util/pageframe"
)

//go:embed tiers.tmpl
var tiersTemplate string

var tiersPage = pageframe.Parse(tiersTemplate)

var cacheDuration = regexp.MustCompile(`cache;[^,]*dur=([\d.]+)`)

// tiersReport tells how one answer came from each tier.
type tiersReport struct {
	pageframe.Page
	Region, URL string
	Steps       []tierStep
	Advice      string
	Failure     error
}

type tierStep struct {
	Title, Cause              string
	CacheStatus, ServerTiming string
	Body                      string // its size and checksum
}

// Milliseconds returns the time that the edge took to get the answer, or "" if it does not tell.
func (s tierStep) Milliseconds() string {
	match := cacheDuration.FindStringSubmatch(s.ServerTiming)
	switch {
	case match == nil:
		return ""
	case match[1] == "0.00":
		return "< 0.01"
	}
	return match[1]
}

func (t *tiersReport) add(title, cause string, resp *http.Response) {
	body, _ := io.ReadAll(resp.Body) // it is in memory
	sum := sha256.Sum256(body)

	t.Steps = append(t.Steps, tierStep{title, cause, cacheStatus(resp), serverTiming(resp),
		fmt.Sprintf("%d bytes, SHA-256 %x…", len(body), sum[:8])})
}

func (t *tiersReport) writePage(out io.Writer) {
	t.Title, t.Program = "Cache", "demo"
	t.Links = []pageframe.Link{{URL: t.Root + "/", Text: "Dashboard"}, {URL: t.Root + "/network", Text: "Network"}}

	out.Write(pageframe.Render(tiersPage, "tiers", t))
}

func (t *tiersReport) writeText(out io.Writer) {
	if t.URL != "" {
		fmt.Fprintf(out, "The demo has just sent this request to %s. Reload the page to repeat it all.\n", t.Region)
		fmt.Fprintf(out, "GET %s\n", t.URL)
	}

	for _, step := range t.Steps {
		fmt.Fprintf(out, "\n%s, %s\n", step.Title, step.Cause)
		fmt.Fprintf(out, "   Cache-Status:  %s\n", step.CacheStatus)
		fmt.Fprintf(out, "   Server-Timing: %s\n", step.ServerTiming)
		fmt.Fprintf(out, "   Body:          %s\n", step.Body)
	}

	if t.Advice != "" {
		fmt.Fprintf(out, "\n%s\n", t.Advice)
	}
	if t.Failure != nil {
		fmt.Fprintf(out, "\nThis step failed: %v\n", t.Failure)
	}
}
