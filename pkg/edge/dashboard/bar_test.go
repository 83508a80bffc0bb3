package dashboard

import (
	"testing"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/status"
)

// A page has at most one bar. The network page's bar tells of no outage, and a failover gets only the triangle.
func TestBar(t *testing.T) {
	const (
		sample = "Sample data, not for research."
		madeUp = sample + " Genes have their real names and IDs. Positions, sequences and variants are made up."
		noData = "This server cannot reach its data. Only stored answers work. Details"
		since  = " has been down since 11:35 UTC. "
	)

	type change func(*status.Visit)
	var (
		isSample = func(v *status.Visit) { v.Catalogue.Data = apispec.SampleData }
		isDown   = func(v *status.Visit) { v.Report.Origins[0].Upstream.State = apispec.UpstreamDown }
		isNamed  = func(v *status.Visit) { v.Catalogue.Upstream = &apispec.Upstream{Host: "rest.example.net"} }
		hasLocal = func(v *status.Visit) { v.Report.Origins[0].Upstream.LocalData = true }
		isCutOff = func(v *status.Visit) { v.Report.Origins[0].State = "unreachable" }
		isAlone  = func(v *status.Visit) { v.Report.Isolated = true }
		isNew    = func(v *status.Visit) { v.Catalogue = nil }
		hasOther = func(v *status.Visit) { v.Report.Origins = append(v.Report.Origins, status.Origin{State: "serving"}) }
		failover = func(v *status.Visit) { v.Report.Regions = full().Report.Regions }
	)

	for name, c := range map[string]struct {
		changes       []change
		bar, network  string
		wantsTriangle bool
	}{
		"healthy":  {nil, "", "", false},
		"failover": {[]change{failover}, "", "", true},
		"sample":   {[]change{isSample}, madeUp, madeUp, false},
		"isolated": {[]change{isAlone}, noData, "", true},
		"upstream": {[]change{isDown}, "The mirrored server" + since + "Stored answers still work. Details", "", true},
		"local data": {[]change{isDown, isNamed, hasLocal},
			"rest.example.net" + since + "Local data and stored answers still work. Details", "", true},
		"another origin serves": {[]change{isDown, hasOther}, "", "", false},
		"all at once":           {[]change{isSample, isDown, isCutOff}, sample + " " + noData, madeUp, true},
		"never reached":         {[]change{isNew, isCutOff}, noData, "", true},
		"no endpoints yet": {[]change{isNew},
			"This server has not loaded the endpoint list yet. Requests are forwarded to the API. Details", "", true},
	} {
		v := lab(apispec.UpstreamUp)
		for _, change := range c.changes {
			change(&v)
		}

		for page, want := range map[string]string{body(t, homePage(v)): c.bar, body(t, networkPage(v)): c.network} {
			d := parsed(t, page)
			bar := textOf(d.with(t, "id", "bar").Node)
			hasTriangle := d.with(t, "id", "network-sign").FirstChild != nil

			if bar != want || hasTriangle != c.wantsTriangle {
				t.Errorf("%s: the bar says %q, triangle %v; want %q, %v", name, bar, hasTriangle, want, c.wantsTriangle)
			}
		}
	}
}
