//go:build linux

package main

import (
	"encoding/json"
	"fmt"
	"iter"
	"math/rand/v2"
	"slices"
	"strings"
)

// gzipPython holds the headers of Python's requests without its optional brotli, called as in Ensembl's examples.
const gzipPython = "Host: 127.0.0.1\r\nUser-Agent: python-requests/2.32.3\r\nAccept-Encoding: gzip, deflate\r\n" +
	"Accept: */*\r\nConnection: keep-alive\r\nContent-Type: application/json\r\n"

// call is a request, and the origin's answer to it.
type call struct {
	target string
	raw    []byte

	want    []byte // the decoded body; nil until the origin has been asked
	sent    []byte // the body as the origin sent it
	gzipped bool
}

// transcript is a place in a genome that requests can ask about.
type transcript struct {
	species, alias    string
	id, gene, protein string
	chromosome        string
	start, end        int
}

// corpus makes requests for the data of an origin. Each run makes the same ones.
type corpus struct {
	transcripts []transcript     // shuffled
	ids         []string         // of genes, transcripts and proteins, shuffled
	calls       map[string]*call // by raw request, so that the origin is asked once
}

func newCorpus(transcripts []transcript) *corpus {
	c := &corpus{transcripts: transcripts, calls: map[string]*call{}}
	for _, t := range transcripts {
		c.ids = append(c.ids, t.id, t.gene)
		if t.protein != "" {
			c.ids = append(c.ids, t.protein)
		}
	}
	slices.Sort(c.ids)
	c.ids = slices.Compact(c.ids)

	random := rand.New(rand.NewPCG(1, 1))
	shuffle(random, c.ids)
	shuffle(random, c.transcripts)
	return c
}

func shuffle[T any](random *rand.Rand, list []T) {
	random.Shuffle(len(list), func(i, j int) { list[i], list[j] = list[j], list[i] })
}

func (c *corpus) get(target string) *call {
	return c.call(target, "GET "+target+" HTTP/1.1\r\n"+gzipPython+"\r\n")
}

func (c *corpus) batch(ids []string) *call {
	body, _ := json.Marshal(map[string][]string{"ids": ids})
	return c.call("/lookup/id",
		fmt.Sprintf("POST /lookup/id HTTP/1.1\r\n%sContent-Length: %d\r\n\r\n%s", gzipPython, len(body), body))
}

func (c *corpus) call(target, raw string) *call {
	if c.calls[raw] == nil {
		c.calls[raw] = &call{target: target, raw: []byte(raw)}
	}
	return c.calls[raw]
}

// batchSize is 200, unless the data has too few IDs for two such batches.
func (c *corpus) batchSize() int { return min(200, len(c.ids)/2) }

// mixPattern orders the kinds of request: 13 lookups, of which one is expanded, 3 sequences, 2 overlaps and 2 /vep.
const mixPattern = "llsllolvlelsllolvlsl"

// question holds equivalent targets. The first is the usual spelling.
type question []string

// questions yields the mix until the data is used up. No two questions are equivalent.
func (c *corpus) questions() iter.Seq[question] {
	return func(yield func(question) bool) {
		used := map[byte]int{}
		seen := map[string]bool{} // transcripts may end at the same place

		for i := 0; ; i++ {
			kind := mixPattern[i%len(mixPattern)]
			n := used[kind]
			used[kind]++

			usedUp := n == len(c.ids) || (kind != 'l' && n == len(c.transcripts))
			if usedUp {
				return
			}

			q := c.question(kind, n)
			if !seen[q[0]] && !yield(q) {
				return
			}
			seen[q[0]] = true
		}
	}
}

// question returns the n-th question of a kind in mixPattern.
func (c *corpus) question(kind byte, n int) question {
	const format = "content-type=application/json"

	if kind == 'l' {
		path := "/lookup/id/" + c.ids[n]
		return question{path, path + "?" + format, path + "?expand=0"}
	}

	t := c.transcripts[n]
	switch kind {
	case 'e':
		path := "/lookup/id/" + t.id
		return question{path + "?expand=1", path + "?expand=1;" + format, path + "?" + format + "&expand=1"}

	case 's':
		path := "/sequence/id/" + t.id + "?type=cdna"
		if n%2 == 0 && t.protein != "" {
			path = "/sequence/id/" + t.id + "?type=protein"
		}
		return question{path, path + ";" + format, path + "&" + format}

	case 'o':
		region := fmt.Sprintf("/%s:%d-%d?feature=gene", t.chromosome, max(1, t.end-30_000), t.end)
		path := "/overlap/region/" + t.species + region
		return question{path, path + ";" + format, "/overlap/region/" + t.alias + region}
	}

	// A deletion of one base is a valid variant whatever the reference has there.
	at := (t.start + t.end) / 2
	variant := fmt.Sprintf("/region/%s:%d-%d/-", t.chromosome, at, at)
	path := "/vep/" + t.species + variant
	return question{path, path + "?" + format, "/vep/" + t.alias + variant}
}

// mix returns n different requests, or as many as the data allows.
func (c *corpus) mix(n int) (calls []*call) {
	for q := range c.questions() {
		if len(calls) == n {
			break
		}
		calls = append(calls, c.get(q[0]))
	}
	return calls
}

// The make-up of a replay, in percent.
const (
	batchShare     = 2  // of the requests
	repeatedShare  = 25 // of the batches, which equal an earlier one byte for byte
	respelledShare = 30 // of the GET requests, which have another spelling than the usual one
)

// replay returns traffic for an empty cache. Questions and the IDs of batches each follow a Zipf distribution.
// Batches are 2% of the requests, and 30% of the others use another spelling of the same request. On an edge, all
// spellings and the elements of batches share entries.
func replay(c *corpus, n int) (warmUp, measured []*call) {
	questions := slices.Collect(c.questions())
	random := rand.New(rand.NewPCG(2, 2))

	nextID, stop := iter.Pull(zipf(len(c.ids), 1<<30))
	defer stop()

	var batches []*call
	for i := range zipf(len(questions), 4*n) {
		q := questions[i]
		isBatch := random.IntN(100) < batchShare
		isRepeated := isBatch && len(batches) > 0 && random.IntN(100) < repeatedShare
		isRespelled := !isBatch && random.IntN(100) < respelledShare

		switch {
		case isRepeated:
			measured = append(measured, batches[random.IntN(len(batches))])

		case isBatch:
			var ids []string
			for size := 1 + random.IntN(c.batchSize()); len(ids) < size; {
				if j, _ := nextID(); !slices.Contains(ids, c.ids[j]) {
					ids = append(ids, c.ids[j])
				}
			}
			batches = append(batches, c.batch(ids))
			measured = append(measured, c.batch(ids))

		case isRespelled:
			measured = append(measured, c.get(q[1+random.IntN(len(q)-1)]))

		default:
			measured = append(measured, c.get(q[0]))
		}
	}
	return nil, measured
}

// describeCalls gives the number of calls and the sizes of their answers.
func describeCalls(calls []*call) string {
	var sizes []float64
	sum := 0.0
	for _, c := range calls {
		sizes = append(sizes, float64(len(c.want)))
		sum += float64(len(c.want))
	}
	return fmt.Sprintf("%s requests in a round; answers have a median of %s B and a mean of %s B",
		thousands(float64(len(calls))), thousands(spreadOf(sizes).Mid), thousands(sum/float64(len(calls))))
}

func (c *call) String() string {
	method, _, _ := strings.Cut(string(c.raw), " ")
	return method + " " + c.target
}
