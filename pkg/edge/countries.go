package edge

import (
	"net/http"

	"mirrornet/pkg/edge/topology"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/route"
	"mirrornet/pkg/util/geo"
)

// Countries returns each country's first and second region for page loads, with the reason.
func (explainer Explainer) Countries() []status.CountryRoute {
	codes := geo.Countries()
	list := make([]status.CountryRoute, 0, len(codes))
	for _, code := range codes {
		query := route.Query{Place: topology.CountryPlace(code), Method: http.MethodGet, Navigation: true}
		d := explainer.router.Explain(query)
		c := status.CountryRoute{Country: code, Name: geo.CountryName(code)}
		for _, region := range d.Candidates {
			trip := topology.Milliseconds(region.ExpectedRTT)
			shortest := c.Shortest == "" || trip < c.ShortestRTT
			if !region.Excluded && trip > 0 && shortest {
				c.Shortest, c.ShortestRTT = region.Region, trip
			}

			if region.Excluded {
				continue
			}

			switch {
			case region.Chosen:
				c.First = region.Region
				c.Reason = region.Reason
				c.ExpectedRTT = topology.Milliseconds(region.ExpectedRTT)
				c.Rule = region.Rule
			case c.Second == "":
				c.Second, c.SecondExpectedRTT = region.Region, topology.Milliseconds(region.ExpectedRTT)
			}
		}
		list = append(list, c)
	}
	return list
}
