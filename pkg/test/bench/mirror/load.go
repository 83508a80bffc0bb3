package main

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"sync"
	"time"

	"mirrornet/pkg/util/wake"
)

// lookup is a request with its right body.
type lookup struct {
	target string
	body   []byte
}

// readLookups asks the source for the bodies of count genes and transcripts.
func readLookups(ctx context.Context, source string, count int) ([]lookup, error) {
	client := &http.Client{Transport: &http.Transport{}}
	defer client.CloseIdleConnections()

	lookups := make([]lookup, count)
	for i := range lookups {
		id := fmt.Sprintf("ENST%011d", i+1)
		if i%12 == 0 { // a generated gene has fewer than 12 transcripts
			id = fmt.Sprintf("ENSG%011d", i/12+1)
		}

		target := "/lookup/id/" + id
		body, err := get(ctx, client, source+target)
		if err != nil {
			return nil, err
		}

		lookups[i] = lookup{target, body}
	}

	return lookups, nil
}

// get retries only after 429, as Ensembl's example scripts do.
func get(ctx context.Context, client *http.Client, url string) ([]byte, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return nil, err
	}
	request.Header.Set("Content-Type", "application/json")

	for {
		response, err := client.Do(request)
		if err != nil {
			return nil, err
		}

		body, err := io.ReadAll(response.Body)
		response.Body.Close()

		switch {
		case err != nil, response.StatusCode == http.StatusOK:
			return body, err
		case response.StatusCode != http.StatusTooManyRequests:
			return nil, fmt.Errorf("%s: %s: %.200s", url, response.Status, body)
		}

		seconds, err := strconv.ParseFloat(response.Header.Get("Retry-After"), 64)
		if err != nil {
			return nil, fmt.Errorf("%s: 429 without Retry-After", url)
		}
		wake.After(ctx, time.Duration(seconds*float64(time.Second)))
	}
}

// load gives each job an equal share of the lookups.
type load struct {
	url   string
	jobs  int
	every time.Duration // between the starts of two requests of any job; 0 is no pause
}

type result struct {
	asked, right int
	took         time.Duration
	err          error // the first failure
}

// rate returns the right bodies in a second.
func (r result) rate() float64 { return float64(r.right) / r.took.Seconds() }

func (l load) run(ctx context.Context, lookups []lookup) result {
	start := time.Now()
	total := result{asked: len(lookups)}

	var mu sync.Mutex // guards total
	var jobs sync.WaitGroup
	for job := range l.jobs {
		jobs.Go(func() {
			client := &http.Client{Transport: &http.Transport{}}
			defer client.CloseIdleConnections()

			for i := job; i < len(lookups); i += l.jobs {
				wake.After(ctx, time.Until(start.Add(time.Duration(i)*l.every)))
				err := lookups[i].check(ctx, client, l.url)

				mu.Lock()
				total.err = cmp.Or(total.err, err)
				if err == nil {
					total.right++
				}
				mu.Unlock()
			}
		})
	}
	jobs.Wait()

	total.took = time.Since(start)

	return total
}

func (l lookup) check(ctx context.Context, client *http.Client, url string) error {
	body, err := get(ctx, client, url+l.target)
	if err == nil && !bytes.Equal(body, l.body) {
		return fmt.Errorf("%s: got %q, want %q", l.target, body, l.body)
	}

	return err
}
