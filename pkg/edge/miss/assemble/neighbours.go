package assemble

import (
	"context"

	"mirrornet/pkg/cache/batch/elements"
	"mirrornet/pkg/cache/batch/gather"
	"mirrornet/pkg/transport/fetch"
)

// neighbourReply is what one neighbour has in its store. It has no results if the query has failed.
type neighbourReply struct {
	answer  *fetch.Answer
	results []elements.Result
}

// queryNeighbours fills in the wanted elements that near nodes have stored. It asks all of them at the same time. It
// ignores failures, because the sources supply whatever is still missing.
func (s *Source) queryNeighbours(ctx context.Context, gathered *gather.Results, wanted []int) {
	queries, endQueries := context.WithTimeout(ctx, s.NeighbourWait)
	defer endQueries()

	replies := make(chan neighbourReply)
	for _, node := range s.Neighbours {
		go func() { replies <- s.queryNeighbour(queries, node, gathered, wanted) }()
	}

	// Each query must have ended before the caller goes on, because it reads the batch.
	for range s.Neighbours {
		reply := <-replies
		if len(reply.results) == 0 {
			continue
		}

		// The error asks for an unsplit batch, which a neighbour may not demand. The rest of this list is dropped, and the
		// sources supply those elements.
		if err := s.adopt(ctx, gathered, reply.answer, reply.results); err != nil {
			continue
		}

		// The client has all its elements, and need not wait for the slower neighbours.
		if len(gathered.StillMissing(wanted)) == 0 {
			endQueries()
		}
	}
}

// queryNeighbour asks one node for those of the wanted elements that it has stored.
func (s *Source) queryNeighbour(ctx context.Context, node fetch.Source, gathered *gather.Results,
	wanted []int) neighbourReply {
	req := s.request(gathered, wanted, elements.Stored)

	// A node that has no catalogue yet cannot read that mode. This directive keeps it from asking its origins.
	req.Header.Set("Cache-Control", "only-if-cached")

	answer, err := s.Network.Do(ctx, []fetch.Source{node}, req)
	if err != nil {
		return neighbourReply{}
	}

	results, _ := s.read(gathered, answer) // there are none after an error
	return neighbourReply{answer: answer, results: results}
}
