package dashboard

// A Credit is a link that the licence of some data requires on every page.
type Credit struct {
	Text string
	URL  string
}

// ShowCredits adds the current result of credits to the footer of each page. Call it before the first page is served.
func (p *Pages) ShowCredits(credits func() []Credit) { p.credits = credits }
