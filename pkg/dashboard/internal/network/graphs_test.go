package network

import (
	"fmt"
	"net/url"
	"testing"

	"mirrornet/pkg/history"
	"mirrornet/pkg/region"
)

func TestGapsBreakALine(t *testing.T) {
	got := quantities[1].line([]*float64{new(0.0), new(1.0), nil, new(0.12345), nil, new(0.5), new(0.5)}, 100)
	want := graphLine{Path: "M0 200L1 0M5 100L6 100", Dots: "M3 175v.1", Values: "0,100,,12.3,,50,50"}
	if got != want {
		t.Errorf("%+v", got)
	}
}

// Among many regions, the selected one and a quiet one with errors stay visible.
func TestGraphsOfManyRegions(t *testing.T) {
	r := &history.Report{Range: "1h", Step: 60, Steps: 1}
	for i := range 100 {
		n, zero := []*float64{new(float64(100 - i))}, []*float64{new(0.0)}
		r.Regions = append(r.Regions, history.Series{Region: region.Name(fmt.Sprintf("r%02d", i)), Requests: n, Rate: n,
			HitRatio: zero, ErrorRatio: zero, P99: n})
	}
	r.Regions[99].ErrorRatio = []*float64{new(0.5)}
	v := &View{Selected: "r80", query: url.Values{}, History: func(string) *history.Report { return r }}
	errors := v.Graphs().List[3]
	if l := errors.Lines; len(l) != maxLines || l[maxLines-1].Region != "r80" || l[maxLines-pens-1].Region != "r99" ||
		errors.Axis[0] != "60 %" || len(v.Graphs().Legend) != 100 {
		t.Errorf("%+v", errors)
	}
}
