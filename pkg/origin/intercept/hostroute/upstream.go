package hostroute

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"time"

	"mirrornet/pkg/protocol/advice"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/util/words"
)

// Upstream is the upstream server behind a source of the run's own data. Only a request that needs it waits for it.
type Upstream struct {
	Name    string        // in messages
	Timeout time.Duration // of a request to it
	// IsAbsent reports whether it has never answered, and is not merely slow.
	IsAbsent func() bool
	// IsFallback means that local data stands before it.
	IsFallback bool
	// IsKept means that its answers may be those of an earlier run.
	IsKept bool
	// Human is the assembly that is assumed until it has told its own. It may be empty.
	Human string
}

// describeAnswers tells the summary where its answers come from.
func (u *Upstream) describeAnswers() string {
	if u.IsKept {
		return u.Name + " or its kept answers"
	}
	return u.Name
}

// prompt returns a client whose own requests do not wait for the upstream server, if local data stands before that.
// They get the local data and what is stored.
func (c client) prompt() client {
	c.onlyStored = c.upstream != nil && c.upstream.IsFallback
	return c
}

// limit sets the time for an inquiry. A slow upstream server gets as long as for any request.
func (c client) limit(ctx context.Context) (context.Context, context.CancelFunc) {
	if c.upstream == nil {
		return context.WithTimeoutCause(ctx, inquiryTime, errSilent)
	}

	longest := inquiryTime + c.upstream.Timeout
	ctx, stop := context.WithTimeoutCause(ctx, longest, fmt.Errorf("no response in %s", longest))
	ctx, giveUp := context.WithCancelCause(ctx)

	timer := time.AfterFunc(inquiryTime, func() {
		if c.upstream.IsAbsent() {
			giveUp(errSilent)
		}
	})
	return ctx, func() {
		timer.Stop()
		giveUp(nil)
		stop()
	}
}

// askUpstreamFirst downloads only for a request that the server's upstream has failed, which status 424 tells. These
// loads are optional: if one fails, the request is answered as without downloads.
func (rt *Router) askUpstreamFirst(ex *exchange, supply Supply) (*answer, error) {
	// A long stream can be sent only once.
	if ex.upload.rest != nil {
		return rt.askRegions(ex)
	}

	tried := map[string]bool{}
	isTried := func(n advice.Need) bool { return tried[fmt.Sprint(n)] }

	ex.header.Set(header.Optional, "name them")
	for {
		a, err := rt.askAcrossSwitch(ex)
		if err != nil || a.StatusCode != http.StatusFailedDependency {
			return a, err
		}
		v := ex.judge(a)
		a.close()

		// Optional data comes last, because the needed data may make it needless.
		needs := slices.DeleteFunc(v.needs(), isTried)
		if len(needs) == 0 {
			needs = slices.DeleteFunc(v.optional, isTried)
		}
		if len(needs) == 0 {
			break
		}

		err = supply(ex.request.Context(), Demand{Promise: ex.promise, Needs: needs, IsOptional: true})
		if err != nil && ex.request.Context().Err() != nil { // the client has waited for the load, not for the upstream
			return nil, loadError{error: err}
		}
		if err != nil { // the summary tells why
			break
		}
		for _, n := range needs {
			tried[fmt.Sprint(n)] = true
		}
	}

	ex.header.Del(header.Optional)
	return rt.askAcrossSwitch(ex)
}

const (
	// turnsPerWait is how many timeouts must fit into a client's time limit. A request may wait for the upstream
	// server's release, for its species and for the answer, or again after each download. The local answer follows.
	turnsPerWait = 4
	// shortestAdvised is the least value that --upstream-timeout takes.
	shortestAdvised = time.Second
	// longestAdvised is enough for a server that works. A script with many requests may wait that long for each.
	longestAdvised = 20 * time.Second
)

// adviseOnWait continues the summary's line about a client that has left. It returns "" if it has no advice.
func (ex *exchange) adviseOnWait() string {
	waited := time.Since(ex.began).Round(time.Second)
	sooner := min(waited/turnsPerWait, longestAdvised).Truncate(time.Second)

	// The command has probably ended or cancelled the request, and has not run into a time limit.
	if sooner < shortestAdvised {
		return ""
	}
	text := " after " + words.Setting(waited) + ". Raise its time limit"

	// No local data would take the place of an upstream server. BioMart is never forwarded.
	u := ex.server.client.upstream
	if u == nil || !u.IsFallback || !ex.promise.REST {
		return text
	}

	// The timeout is that short already, so the time went elsewhere.
	if u.Timeout <= sooner {
		return text
	}

	return fmt.Sprintf("%s, or add --upstream-timeout %s to use local data when %s is slow. "+
		"That data may lack known variants", text, words.Setting(sooner), u.Name)
}
