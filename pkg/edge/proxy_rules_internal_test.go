package edge

import (
	"context"
	"net/http"
	"testing"

	"mirrornet/pkg/edge/miss"
	"mirrornet/pkg/transport/fetch"
)

func TestWhichResponsesOfAnotherRegionAreRetriedHere(t *testing.T) {
	type situation struct {
		status                          int
		unrepeatable, timedOut, hasLeft bool
	}

	for c, want := range map[situation]bool{
		{status: http.StatusGatewayTimeout}:                     true,
		{status: http.StatusLoopDetected}:                       true,
		{status: http.StatusInternalServerError}:                false,
		{status: http.StatusGatewayTimeout, unrepeatable: true}: false,
		{status: http.StatusGatewayTimeout, timedOut: true}:     false,
		{status: http.StatusGatewayTimeout, hasLeft: true}:      false,
	} {
		ctx, leave := context.WithCancel(t.Context())
		defer leave()
		if c.hasLeft {
			leave()
		}

		r, req := new(http.Request).WithContext(ctx), &fetch.Request{Repeatable: !c.unrepeatable}
		answer := &fetch.Answer{Response: &http.Response{StatusCode: c.status}, TimedOut: c.timedOut}
		if deservesLocalRetry(r, req, answer) != want {
			t.Errorf("%+v: want %t", c, want)
		}
	}
}

func TestOnlyAFetchsErrorProvesThatNothingWasSent(t *testing.T) {
	for err, want := range map[error]bool{&fetch.Error{Unsent: true}: true, &fetch.Error{}: false, fetch.ErrTime: false} {
		if miss.WasNeverSent(err) != want {
			t.Errorf("%#v: want %t", err, want)
		}
	}
}
