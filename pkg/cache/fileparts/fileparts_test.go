package fileparts_test

import (
	"bytes"
	"context"
	"errors"
	"io"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"testing/iotest"
	"testing/synctest"
	"time"

	"pgregory.net/rapid"

	"mirrornet/pkg/cache/fileparts"
)

var content = func() []byte {
	b := make([]byte, 40*fileparts.Size+77)
	rand.NewChaCha8([32]byte{}).Read(b)
	return b
}()

// site is the source and the store of one file.
type site struct {
	fileparts.Downloads

	mu      sync.Mutex // guards the fields below
	stored  map[int64][]byte
	asked   []fileparts.Span
	open    int   // responses
	breakAt int64 // each response breaks off after so many bytes, unless it is zero
	forgets bool
}

func newSite() *site { return &site{stored: map[int64][]byte{}} }

func (s *site) file() *fileparts.File {
	return &fileparts.File{ID: "file", Length: int64(len(content)), Store: s, Fetch: s.fetch}
}

func (s *site) Has(ctx context.Context, number int64) bool { return s.Load(ctx, number) != nil }

func (s *site) Load(_ context.Context, number int64) []byte {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.stored[number]
}

func (s *site) Save(number int64, part []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()

	if !s.forgets {
		s.stored[number] = part
	}
}

func (s *site) fetch(_ context.Context, span fileparts.Span) (io.ReadCloser, error) {
	time.Sleep(150 * time.Millisecond)

	s.mu.Lock()
	defer s.mu.Unlock()

	s.asked = append(s.asked, span)
	s.open++

	var body io.Reader = bytes.NewReader(content[span.Start:span.End])
	if s.breakAt > 0 && span.End-span.Start > s.breakAt {
		body = io.MultiReader(io.LimitReader(body, s.breakAt), iotest.ErrReader(errors.New("reset")))
	}
	return response{body, s}, nil
}

type response struct {
	io.Reader
	site *site
}

func (r response) Read(p []byte) (int, error) {
	time.Sleep(time.Millisecond)
	return r.Reader.Read(p[:min(len(p), 50_000)])
}

func (r response) Close() error {
	r.site.mu.Lock()
	defer r.site.mu.Unlock()

	r.site.open--
	return nil
}

// read reads a span as a client that leaves after so many bytes, and pauses after each piece.
func (s *site) read(span fileparts.Span, reading fileparts.Reading, leave int64, pause time.Duration) error {
	r := s.NewReader(context.Background(), s.file(), span, reading)
	defer r.Close()

	if _, err := r.Prepare(); err != nil {
		return err
	}

	for at := span.Start; at < min(span.End, span.Start+leave); {
		piece, err := r.From(at)
		if err != nil {
			return err
		}
		if len(piece) == 0 || !bytes.HasPrefix(content[at:], piece) {
			return errors.New("wrong bytes")
		}

		at += int64(len(piece))
		time.Sleep(pause)
	}
	return nil
}

// requests returns the requests since the last call, in parts, once all downloads have ended.
func (s *site) requests(t *testing.T) (runs [][2]int64) {
	time.Sleep(time.Minute)

	s.mu.Lock()
	defer s.mu.Unlock()

	if s.open != 0 {
		t.Errorf("%d responses are still open", s.open)
	}
	for _, span := range s.asked {
		runs = append(runs, [2]int64{span.Start / fileparts.Size, span.Aligned().End / fileparts.Size})
	}

	s.asked = nil
	return runs
}

const all = 1 << 40

func between(start, end int64) fileparts.Span { return fileparts.Span{Start: start, End: end} }

func from(offset int64) fileparts.Span { return between(offset, int64(len(content))) }

func TestRequestsOfOneClient(t *testing.T) {
	for name, c := range map[string]struct {
		stored  []int64
		span    fileparts.Span
		reading fileparts.Reading
		leave   int64
		want    [][2]int64
	}{
		"a short range": {nil, between(fileparts.Size-1, fileparts.Size+1), fileparts.Bounded, all,
			[][2]int64{{0, 2}}},
		"around stored parts": {[]int64{0, 3}, between(5, 6*fileparts.Size), fileparts.Bounded, all,
			[][2]int64{{1, 3}, {4, 6}}},
		"a client that leaves": {nil, from(10*fileparts.Size + 5), fileparts.Open, 1000, [][2]int64{{10, 12}}},
		"a client that stays": {nil, from(10 * fileparts.Size), fileparts.Open, all,
			[][2]int64{{10, 12}, {12, 16}, {16, 24}, {24, 41}}},
		"the whole file": {[]int64{0, 1, 7}, from(0), fileparts.Whole, all, [][2]int64{{2, 41}}},
		"the last byte":  {nil, from(int64(len(content)) - 1), fileparts.Open, all, [][2]int64{{40, 41}}},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := newSite()
			for _, number := range c.stored {
				s.Save(number, content[number*fileparts.Size:][:fileparts.Size])
			}

			for _, want := range [][][2]int64{c.want, nil} {
				err := s.read(c.span, c.reading, c.leave, 0)
				if got := s.requests(t); err != nil || !slices.Equal(got, want) {
					t.Errorf("%s: fetched the parts %v, %v; want %v", name, got, err, want)
				}
			}
		})
	}
}

func TestClientsShareADownloadAndNoneWaitsForASlowOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, began := newSite(), time.Now()

		var clients sync.WaitGroup
		for _, pause := range []time.Duration{time.Minute, 0, 0, 0} {
			clients.Go(func() {
				err := s.read(from(0), fileparts.Bounded, all, pause)
				if took := time.Since(began); err != nil || (pause == 0 && took > time.Second) {
					t.Errorf("with pauses of %v: %v after %v", pause, err, took)
				}
			})
			synctest.Wait()
		}
		clients.Wait()

		if got := s.requests(t); len(got) != 1 {
			t.Errorf("fetched the parts %v, want one request", got)
		}
	})
}

func TestChangeIsFoundBesideEarlierDownloads(t *testing.T) {
	for name, c := range map[string]struct {
		stored   []int64
		arriving [][2]int64 // runs of parts whose responses began before the file changed
		want     error
	}{
		"none":                 {[]int64{0}, nil, fileparts.ErrOtherVersion},
		"at the start":         {nil, [][2]int64{{0, 3}}, fileparts.ErrOtherVersion},
		"after a stored part":  {[]int64{0}, [][2]int64{{1, 3}}, fileparts.ErrOtherVersion},
		"several":              {[]int64{4}, [][2]int64{{0, 2}, {2, 4}, {5, 9}}, fileparts.ErrOtherVersion},
		"all that is required": {[]int64{0}, [][2]int64{{1, 40}}, nil},
	} {
		for _, reading := range []fileparts.Reading{fileparts.Bounded, fileparts.Whole} {
			synctest.Test(t, func(t *testing.T) {
				s := newSite()
				defer s.requests(t)

				for _, number := range c.stored {
					s.Save(number, content[number*fileparts.Size:][:fileparts.Size])
				}
				for _, run := range c.arriving {
					span := between(run[0]*fileparts.Size, run[1]*fileparts.Size)
					earlier := s.NewReader(t.Context(), s.file(), span, fileparts.Bounded)
					defer earlier.Close()

					if _, err := earlier.Prepare(); err != nil {
						t.Fatal(err)
					}
				}

				changed := s.file()
				changed.Fetch = func(context.Context, fileparts.Span) (io.ReadCloser, error) {
					return nil, fileparts.ErrOtherVersion
				}

				r := s.NewReader(t.Context(), changed, between(0, 40*fileparts.Size), reading)
				defer r.Close()

				if _, err := r.Prepare(); err != c.want {
					t.Errorf("%s, reading %d: got %v before the response begins, want %v", name, reading, err, c.want)
				}
			})
		}
	}
}

// The client's request may be waiting for another node, whose own request for the part arrives here.
func TestForwardedRequestDoesNotWaitForAClients(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite()

		forwarded := s.file()
		forwarded.Hops = 1

		clients := s.file()
		clients.Fetch = func(ctx context.Context, span fileparts.Span) (io.ReadCloser, error) {
			r := s.NewReader(ctx, forwarded, span, fileparts.Bounded)
			defer r.Close()

			if _, err := r.Prepare(); err != nil {
				return nil, err
			}
			return s.fetch(ctx, span)
		}

		r := s.NewReader(t.Context(), clients, from(0), fileparts.Open)
		if _, err := r.Prepare(); err != nil {
			t.Error(err)
		}
		r.Close()
		s.requests(t)
	})
}

func TestSourceThatNeverCompletesAPartFails(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite()
		s.breakAt = 1000

		err := s.read(from(0), fileparts.Open, all, 0)
		if got := s.requests(t); err == nil || len(got) > 6 || len(s.stored) > 0 {
			t.Errorf("%v after fetching %v, with %d stored parts; want an error, and none", err, got, len(s.stored))
		}
	})
}

func TestAnyClientsGetTheirBytes(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		type client struct {
			span         fileparts.Span
			reading      fileparts.Reading
			leave        int64
			delay, pause time.Duration
		}

		offsets := rapid.Custom(func(t *rapid.T) int64 {
			near := rapid.Int64Range(0, 40).Draw(t, "part")*fileparts.Size + rapid.Int64Range(-1, 1).Draw(t, "beside")
			return max(0, near)
		})
		times := rapid.SampledFrom([]time.Duration{0, time.Millisecond, 150 * time.Millisecond, time.Second})

		clients := rapid.SliceOfN(rapid.Custom(func(t *rapid.T) client {
			start := offsets.Draw(t, "start")
			return client{between(start, max(start+1, offsets.Draw(t, "end"))),
				fileparts.Reading(rapid.IntRange(0, 2).Draw(t, "reading")),
				rapid.SampledFrom([]int64{1, 1e6, all}).Draw(t, "leave"),
				times.Draw(t, "delay"), times.Draw(t, "pause")}
		}), 1, 6).Draw(rt, "clients")

		s := newSite()
		s.forgets = rapid.Bool().Draw(rt, "the store forgets")
		s.breakAt = rapid.SampledFrom([]int64{0, fileparts.Size, 3*fileparts.Size + 5}).Draw(rt, "responses break at")

		failures := make([]error, len(clients))
		synctest.Test(t, func(t *testing.T) {
			var running sync.WaitGroup
			for i, c := range clients {
				running.Go(func() {
					time.Sleep(c.delay)
					failures[i] = s.read(c.span, c.reading, c.leave, c.pause)
				})
			}
			running.Wait()
			s.requests(t)
		})

		if err := errors.Join(failures...); err != nil {
			rt.Fatal(err)
		}
	})
}

func TestOnlyFinishedPartsAreSaved(t *testing.T) {
	for written, want := range map[int]int{fileparts.Size - 1: 0, fileparts.Size: 1, 3*fileparts.Size + 9: 3,
		len(content): 41} {
		s := newSite()
		s.file().SaveFrom(bytes.NewReader(content[:written]))

		if len(s.stored) != want || s.file().Complete(t.Context()) != (want == 41) {
			t.Errorf("%d bytes: %d parts, want %d", written, len(s.stored), want)
		}
		for number, part := range s.stored {
			if !bytes.HasPrefix(content[number*fileparts.Size:], part) {
				t.Errorf("%d bytes: part %d has other bytes", written, number)
			}
		}
	}
}
