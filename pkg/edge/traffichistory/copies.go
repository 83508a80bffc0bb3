package traffichistory

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"io"
	"slices"
	"time"
)

const (
	maxCopy = 32 << 20 // bytes of JSON
	maxLine = 128 << 10
	maxName = 256
	// maxSkew is how far the clock of another node may be ahead.
	maxSkew = time.Minute
)

// export encodes the samples that end after the Unix time since, one run a line. Unless all is true, it includes only
// the runs of this node.
func (s *Store) export(all bool, since int64) []byte {
	var runs []run
	s.mu.Lock()
	for id, r := range s.runs {
		if (all || id.Node == s.own.Node) && r.end() > since {
			c := run{runID: id}
			for i, list := range r.Samples {
				c.Samples[i] = slices.Clone(after(list, since))
			}
			runs = append(runs, c)
		}
	}
	s.mu.Unlock()
	var b bytes.Buffer
	for _, r := range runs {
		json.NewEncoder(&b).Encode(r) // strings and integers always encode
	}
	return b.Bytes()
}

// merge adds the result of an export. It skips samples that have expired or lie in the future.
func (s *Store) merge(from io.Reader) error {
	now := time.Now().UnixMilli()
	defer func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.prune(now)
	}()
	lines := bufio.NewScanner(io.LimitReader(from, maxCopy))
	lines.Buffer(nil, maxLine)
	for lines.Scan() {
		var r run
		if err := json.Unmarshal(lines.Bytes(), &r); err != nil {
			return err
		}
		if r.Node == "" || len(r.Node) > maxName || !r.Region.Valid() || r.Started <= 0 {
			return errors.New("a run lacks a valid node, region or start time")
		}
		if r.runID != s.own {
			s.mergeRun(&r, now)
		}
	}
	return lines.Err()
}

func (s *Store) mergeRun(r *run, now int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for i, g := range ranges {
		for _, p := range r.Samples[i] {
			current := p.To > now-g.Length.Milliseconds() && p.To <= now+maxSkew.Milliseconds()
			if current && p.From < p.To && g.slot(p.From+1) == g.slot(p.To) {
				s.run(r.runID).put(i, p, newer)
			}
		}
	}
}

func compress(text []byte) []byte {
	var b bytes.Buffer
	z := gzip.NewWriter(&b)
	z.Write(text) // a bytes.Buffer cannot fail
	z.Close()
	return b.Bytes()
}

func (s *Store) mergeCompressed(from io.Reader) error {
	z, err := gzip.NewReader(from)
	if err != nil {
		return err
	}
	return s.merge(z)
}
