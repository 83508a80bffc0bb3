//go:build linux

package main

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"slices"
	"strings"
	"syscall"
	"time"
)

// target says what an origin serves.
type target struct {
	program  string   // the origin binary, if it is not that of -origin
	args     []string // of origin serve
	database int      // the process ID of a database server, whose CPU time counts too; or 0
	allCores bool     // the origin is not pinned to one core
}

func serving(db string, more ...string) target {
	return target{args: append([]string{"--db", db}, more...)}
}

// mostClients is the most clients that any row has at once.
const mostClients = 8

// server is a running origin.
type server struct {
	*process
	url    string
	client *http.Client
	pids   []int
	ready  time.Duration // from the start to the first answer
}

// withServer starts an origin, calls use, and stops the origin.
func (b *bench) withServer(ctx context.Context, label string, t target, use func(*server) error) (usage, error) {
	announcements, stdout, err := os.Pipe()
	if err != nil {
		return usage{}, err
	}
	defer announcements.Close()

	cores := []int{b.core}
	if t.allCores {
		cores = nil
	}

	args := append([]string{cmp.Or(t.program, b.origin), "serve", "--listen", "127.0.0.1:0"}, t.args...)
	p, err := b.start(ctx, command{label: label, cores: cores, args: args, stdout: stdout})
	stdout.Close()
	if err != nil {
		return usage{}, err
	}

	s := &server{process: p, pids: []int{p.Pid},
		client: &http.Client{Transport: &http.Transport{DisableCompression: true, MaxIdleConnsPerHost: mostClients}}}
	if t.database != 0 {
		s.pids = append(s.pids, t.database)
	}

	err = s.awaitReady(ctx, announcements)
	if err == nil {
		err = use(s)
	}

	s.anonymousMemory()
	s.client.CloseIdleConnections()
	s.Signal(syscall.SIGTERM)
	u, ended := s.wait()

	if t.program == "" && !slices.Contains(t.args, "--memory") {
		b.peak = max(b.peak, u.Peak)
	}
	return u, errors.Join(err, ended)
}

func (s *server) awaitReady(ctx context.Context, stdout io.Reader) error {
	line, _ := bufio.NewReader(stdout).ReadString('\n')
	url, ok := strings.CutPrefix(strings.TrimSpace(line), "serving ")
	if !ok {
		return fmt.Errorf("the origin did not start; it printed %q", line)
	}

	s.url = url
	_, err := s.ask(ctx, ping)
	s.ready = time.Since(s.Started)
	return err
}

// request is a request with what its answer must be.
type request struct {
	path    string
	body    string   // of a POST
	form    bool     // the body is a form instead of JSON
	unknown bool     // the status must be 400 instead of 200
	want    []string // parts of the answer
}

var ping = request{path: "/info/ping", want: []string{`"ping":1`}}

// errWrongAnswer is wrapped by the error for an answer that is not as its request wants.
var errWrongAnswer = errors.New("wrong answer")

// ask returns the checked answer.
func (s *server) ask(ctx context.Context, r request) ([]byte, error) {
	body, status, err := s.fetch(ctx, r)
	if err != nil {
		return nil, err
	}
	return body, r.check(status, body)
}

func (s *server) fetch(ctx context.Context, r request) (body []byte, status int, err error) {
	method := http.MethodGet
	if r.body != "" {
		method = http.MethodPost
	}

	req, err := http.NewRequestWithContext(ctx, method, s.url+r.path, strings.NewReader(r.body))
	if err != nil {
		return nil, 0, err
	}
	req.Header.Set("Content-Type", "application/json")
	if r.form {
		req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	}

	response, err := s.client.Do(req)
	if err != nil {
		return nil, 0, err
	}
	defer response.Body.Close()

	body, err = io.ReadAll(response.Body)
	return body, response.StatusCode, err
}

func (r request) check(status int, body []byte) error {
	wanted := http.StatusOK
	if r.unknown {
		wanted = http.StatusBadRequest
	}
	if status != wanted {
		return fmt.Errorf("%w to %s %.200s: status %d: %.300s", errWrongAnswer, r.path, r.body, status, body)
	}

	for _, part := range r.want {
		if !bytes.Contains(body, []byte(part)) {
			return fmt.Errorf("%w to %s %.200s: it lacks %s: %.300s", errWrongAnswer, r.path, r.body, part, body)
		}
	}
	return nil
}

// answer is a response with what it cost.
type answer struct {
	cost
	body []byte
}

// measure asks while the origin does nothing else. The CPU time includes what the origin does afterwards.
func (s *server) measure(ctx context.Context, r request) (answer, error) {
	const pause = 100 * time.Microsecond
	before := settledCPUTime(s.pids, pause)

	start := time.Now()
	body, status, err := s.fetch(ctx, r)
	wall := time.Since(start)
	if err != nil {
		return answer{}, err
	}

	return answer{cost{settledCPUTime(s.pids, pause) - before, wall}, body}, r.check(status, body)
}

// measureAll measures requests one after the other.
func (s *server) measureAll(ctx context.Context, requests []request) (answers []answer, err error) {
	for _, r := range requests {
		a, err := s.measure(ctx, r)
		if err != nil {
			return nil, err
		}
		answers = append(answers, a)
	}
	return answers, nil
}

// mean returns the mean cost and size of answers.
func mean(answers []answer) (each cost, size float64) {
	var total cost
	length := 0
	for _, a := range answers {
		total, length = total.plus(a.cost), length+len(a.body)
	}
	return total.per(len(answers)), ratio(length, len(answers))
}

// sameBodies returns an error unless two lists of answers to the same requests are equal.
func sameBodies(requests []request, a, b []answer) error {
	for i, r := range requests {
		if !bytes.Equal(a[i].body, b[i].body) {
			return fmt.Errorf("%w: two answers to %s %.200s differ:\n%.300s\n%.300s",
				errWrongAnswer, r.path, r.body, a[i].body, b[i].body)
		}
	}
	return nil
}
