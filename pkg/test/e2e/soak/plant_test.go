//go:build linux

package soak

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"time"

	"mirrornet/pkg/test/e2e/soak/checker"
)

// A plant is a fault that a proxy adds between a node and one client. The checker must find it.
type plant struct {
	name   string
	want   checker.Kind
	call   call
	tamper func(header http.Header, body []byte) []byte
}

// A tamperer is that proxy.
type tamperer struct {
	next   http.RoundTripper
	tamper func(header http.Header, body []byte) []byte
}

func (t tamperer) RoundTrip(request *http.Request) (*http.Response, error) {
	response, err := t.next.RoundTrip(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()

	body, err := io.ReadAll(response.Body)
	if err != nil {
		return nil, err
	}

	response.Body = io.NopCloser(bytes.NewReader(t.tamper(response.Header, body)))
	return response, nil
}

// plantAll records answers at the start of the run. After a purge and the first switch, it plants faults with them.
func (s *soak) plantAll() {
	// On a busy machine, loading the next release can outlast a short run's load.
	ctx, cancel := context.WithTimeout(s.ctx, s.length+patience)
	defer cancel()

	plants, err := s.preparePlants(ctx)
	if err != nil {
		s.failf("no fault was planted: %v", err)
		return
	}

	for _, p := range plants {
		answer, err := s.obtain(p.call, tamperer{s.clients.kept[p.call.protocol], p.tamper})
		if err != nil {
			s.failf("%q was not planted: %v", p.name, err)
			continue
		}

		verdict, err := s.checker.Check(answer)
		if verdict.Violation != p.want {
			s.failf("the checker took %q for %q: %s (%v)", p.name, verdict.Violation, verdict.Reason, err)
			continue
		}
		s.tally.add(plantsFound, p.name)
	}
}

// obtain repeats a call until its status is 200.
func (s *soak) obtain(c call, transport http.RoundTripper) (answer checker.Answer, err error) {
	err = eventually(s.ctx, func() error {
		answer, err = s.send(s.ctx, transport, c, canonical)
		if err == nil && answer.Status != http.StatusOK {
			return fmt.Errorf("%s: status %d", c.Target, answer.Status)
		}
		return err
	})
	return answer, err
}

func (s *soak) preparePlants(ctx context.Context) ([]plant, error) {
	node, genes := edges[0], s.genomes[0].genes
	callFor := func(dataset checker.Dataset, target, body string) call {
		r := checker.Request{Dataset: dataset, Target: target, Accept: jsonType, Body: body}
		return plainCall(node, request{Request: r})
	}

	target := "/lookup/id/" + genes[0].id
	current, pinned, mirrored := callFor(checker.Default, target, ""), callFor(checker.Pinned, target, ""),
		callFor(checker.Mirror, target, "")
	neighbour := callFor(checker.Pinned, "/lookup/id/"+genes[1].id, "")
	batch := callFor(checker.Default, "/lookup/id", fmt.Sprintf(`{"ids":[%q,%q]}`, genes[0].id, genes[1].id))

	// fetch also shows that the checker accepts the answer without a plant.
	var errs []error
	fetch := func(c call) checker.Answer {
		answer, err := s.obtain(c, s.clients.kept[c.protocol])
		if err == nil {
			s.tally.add(totals, requestsSent)
			c.kind = lookup
			s.judge(c, answer)
		}
		errs = append(errs, err)
		return answer
	}
	oldRelease, oldPinned, oldEdition := fetch(current), fetch(pinned), fetch(mirrored)

	for fetch(current).Header.Get("Ensembl-Release") == strconv.Itoa(firstRelease) {
		if !pause(ctx, 2*time.Second) {
			return nil, fmt.Errorf("%s has not switched to another release", node.name)
		}
	}
	errs = append(errs, s.purgeAt(node, checker.Pinned, target), s.purgeAt(node, checker.Mirror, target))
	other := fetch(neighbour)

	// The replayed response has a new date, unless that is what reveals it.
	replay := func(a checker.Answer, fields ...string) func(http.Header, []byte) []byte {
		return func(header http.Header, _ []byte) []byte {
			for _, field := range fields {
				header.Set(field, a.Header.Get(field))
			}
			return a.Payload
		}
	}
	flipBit := func(_ http.Header, body []byte) []byte {
		if len(body) > 2 {
			body[2] ^= 1
		}
		return body
	}
	ageOneElement := func(header http.Header, body []byte) []byte {
		release, _ := strconv.Atoi(header.Get("Ensembl-Release"))
		return bytes.Replace(body, []byte(checker.ReleaseMark(release)), []byte(checker.ReleaseMark(firstRelease)), 1)
	}

	return []plant{
		{"a flipped bit", checker.WrongByte, current, flipBit},
		{"a purged body", checker.Purged, mirrored, replay(oldEdition)},
		{"a purged response with unchanged data", checker.Purged, pinned, replay(oldPinned, "Date")},
		{"another key's body", checker.Foreign, pinned, replay(other)},
		{"another dataset's body", checker.Foreign, current, replay(oldPinned)},
		{"an old body under a new release", checker.MixedRelease, current, replay(oldRelease)},
		{"a batch of two releases", checker.MixedRelease, batch, ageOneElement},
		{"a return to the old release", checker.MixedRelease, current, replay(oldRelease, "Ensembl-Release")},
	}, errors.Join(errs...)
}

// purgeAt purges a URL until a node confirms it.
func (s *soak) purgeAt(node host, dataset checker.Dataset, target string) error {
	return eventually(s.ctx, func() error {
		confirmed, err := s.purge(node, checker.Purge{Dataset: dataset, URL: target})
		if err == nil && !slices.Contains(confirmed, node.name) {
			return fmt.Errorf("%s has not confirmed the purge", node.name)
		}
		return err
	})
}
