//go:build linux

package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"text/tabwriter"
	"time"

	"mirrornet/pkg/test/kit/testproc"
)

const (
	peerName = "peer"
	// maxPeerTargets is small, so that a slow server also gets through all targets of a row.
	maxPeerTargets = 12
	// slowRate is the number of requests a second below which wrk is unfair, because it drops unfinished requests.
	slowRate = 1000
)

// peerFlag reads the URL of another server of the same API.
func (o *apiOptions) peerFlag(text string) error {
	u, err := url.Parse(text)
	if err != nil || u.Scheme != "http" || u.Port() == "" || strings.Trim(u.Path, "/") != "" {
		return errors.New("write a URL with a port and no path, such as http://127.0.0.1:3000")
	}

	o.peer = u.Host
	return nil
}

// compareWithPeer measures another server beside the origins, with the same requests and as many connections.
func (r *rig) compareWithPeer(ctx context.Context, o apiOptions, rows []apiRow, origins []backend) error {
	if err := testproc.Pin(ctx, os.Getpid(), r.o.loadCore); err != nil { // this process generates load too
		return err
	}

	fmt.Fprintf(r.out, "Each server gets %d connections. For equal terms, run the peer at %s\n"+
		"with %[1]d workers under taskset -c %[3]d, and its database under taskset -c %[4]d.\n\n",
		o.connections, o.peer, r.o.serverCore, r.o.loadCore)

	servers := append([]backend{{name: peerName, addr: o.peer}}, origins...)
	table := tabwriter.NewWriter(r.out, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprint(table, "row\ttargets\tpeer/s\t(range)\t")
	for _, b := range origins {
		fmt.Fprintf(table, "%s/s\t(range)\tof peer\t", b.name)
	}
	fmt.Fprintln(table)

	var notes []string
	var failed []error
	measured := 0
	for _, row := range rows {
		if !o.wants(row.name) {
			continue
		}

		row.connections = o.connections
		same, err := agreedTargets(ctx, servers, row)
		if err != nil {
			notes = append(notes, fmt.Sprintf("left out of %s: %v\n", row.name, err))
		}
		row.targets = same
		if len(same) == 0 {
			continue
		}

		result, err := r.measureBesidePeer(ctx, servers, row)
		if err != nil {
			failed = append(failed, err)
			continue
		}
		fmt.Fprintln(table, peerLine(result, len(same), origins))
		measured++
	}

	failed = append(failed, table.Flush())
	fmt.Fprint(r.out, "\n", strings.Join(notes, ""))
	if measured == 0 {
		failed = append(failed, errors.New("no row was measured; -peer must serve the databases of -from"))
	}
	return errors.Join(failed...)
}

// agreedTargets returns those of some evenly spread targets that all servers answer correctly and alike. The error
// describes the others.
func agreedTargets(ctx context.Context, servers []backend, row apiRow) (same []string, err error) {
	client := &http.Client{Transport: &http.Transport{DisableKeepAlives: true}, Timeout: time.Minute}

	check := func(target string) error {
		var first string
		for i, b := range servers {
			body, err := row.fetch(ctx, client, b.addr, target)
			if err != nil {
				return fmt.Errorf("%s: %w", b.name, err)
			}

			if text := comparableText(body); i == 0 {
				first = text
			} else if text != first {
				return fmt.Errorf("%s and %s answer %s differently", servers[0].name, b.name, target)
			}
		}
		return nil
	}

	count := min(maxPeerTargets, len(row.targets))
	for i := range count {
		target := row.targets[i*len(row.targets)/count]
		if failure := check(target); failure != nil {
			err = failure
		} else {
			same = append(same, target)
		}
	}

	if err != nil {
		err = fmt.Errorf("%d of %d targets; %w", count-len(same), count, err)
	}
	return same, err
}

// comparableText returns a text that is equal for equal answers. JSON is compared as values. The Perl server orders
// lists randomly and quotes some numbers, so neither counts.
func comparableText(body []byte) string {
	var value any
	if json.Unmarshal(body, &value) != nil {
		return string(body)
	}
	return comparableValue(value)
}

func comparableValue(value any) string {
	var parts []string
	switch v := value.(type) {
	case []any:
		for _, element := range v {
			parts = append(parts, comparableValue(element))
		}
	case map[string]any:
		for name, element := range v {
			parts = append(parts, name+":"+comparableValue(element))
		}
	case string:
		if number, err := strconv.ParseFloat(v, 64); err == nil {
			return fmt.Sprint(number)
		}
		return strconv.Quote(v)
	default:
		return fmt.Sprint(v)
	}

	slices.Sort(parts)
	return fmt.Sprintf("%T%s", value, parts)
}

// measureBesidePeer warms up every server. It then measures each once per round, in rotating order.
func (r *rig) measureBesidePeer(ctx context.Context, servers []backend, row apiRow) (Result, error) {
	result := Result{Row: row.name}

	generators := map[string]func(context.Context, string, apiRow, time.Duration) (load, error){}
	for _, b := range servers {
		warm, err := loadToTheEnd(ctx, b.addr, row, time.Second)
		if err != nil {
			return result, fmt.Errorf("%s over %s: %w", row.name, b.name, err)
		}

		generators[b.name] = r.loadAPI
		if float64(warm.Requests) < slowRate*warm.Time.Seconds() {
			generators[b.name] = loadToTheEnd
		}
	}

	for round := range r.o.rounds {
		for _, b := range orderOfRound(servers, round) {
			l, err := generators[b.name](ctx, b.addr, row, r.o.duration)
			if err != nil {
				return result, fmt.Errorf("%s over %s: %w", row.name, b.name, err)
			}
			result.add(b.name, sample{PerSecond: float64(l.Requests) / l.Time.Seconds()}, nil)
		}
	}
	return result, nil
}

// loadToTheEnd sends requests for at least length, and at least one for each target. It waits for all answers, so
// all work is counted and none is left for the next measurement.
func loadToTheEnd(ctx context.Context, addr string, row apiRow, length time.Duration) (load, error) {
	client := &http.Client{Timeout: time.Minute,
		Transport: &http.Transport{MaxIdleConnsPerHost: row.connections, DisableCompression: true}}
	defer client.CloseIdleConnections()

	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)

	targets := make(chan string)
	var clients sync.WaitGroup
	for range row.connections {
		clients.Go(func() {
			for target := range targets {
				if _, err := row.fetch(ctx, client, addr, target); err != nil {
					fail(err)
				}
			}
		})
	}

	start, sent := time.Now(), 0
	for ctx.Err() == nil && (time.Since(start) < length || sent < len(row.targets)) {
		targets <- row.targets[sent%len(row.targets)]
		sent++
	}
	close(targets)
	clients.Wait()

	return load{Requests: int64(sent), Time: time.Since(start)}, context.Cause(ctx)
}

// peerLine formats a result as a line of the table.
func peerLine(result Result, targets int, origins []backend) string {
	peer := result.server(peerName).median(perSecond)
	line := fmt.Sprintf("%s\t%d\t%.1f\t%.1f–%.1f\t", result.Row, targets, peer.Mid, peer.Low, peer.High)

	for _, b := range origins {
		rate := result.server(b.name).median(perSecond)
		line += fmt.Sprintf("%.0f\t%.0f–%.0f\t%.1f\t", rate.Mid, rate.Low, rate.High, rate.Mid/peer.Mid)
	}
	return line
}
