package sources_test

import (
	"compress/gzip"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"mirrornet/pkg/cache/batch/elements"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/kit/pools"
	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/test/sim/rig"
)

// Ten results are longer than a list between edges, and than a response that is joined in memory.
func TestLongBatchIsJoinedFromTheStore(t *testing.T) {
	race.SkipCostly(t)

	result := strings.Repeat("ACGT", 300<<10)

	for _, nodes := range [][]node{{nodeOf("europe-1", "a"), nodeOf("europe-2", "a")},
		{nodeOf("oceania-1", "a"), nodeOf("asia-1", "a")}} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			t.Cleanup(pools.Empty)
			a := startDelayedOrigins(n, 0, nil, nodes...)

			var asked atomic.Int64
			n.Server("a").Handle(func(w http.ResponseWriter, r *http.Request) {
				if r.Method != http.MethodPost {
					a.ServeHTTP(w, r)
					return
				}

				var batch struct{ IDs []string }
				json.NewDecoder(r.Body).Decode(&batch)

				var list elements.Encoder
				for _, id := range batch.IDs {
					if !list.HasRoom(len(result)) {
						list.Cut = true
						break
					}

					asked.Add(1)
					h := http.Header{"Content-Type": {apispec.JSON}, "Cache-Control": {"max-age=60"}}
					list.Add(elements.Result{ID: id, Header: h, Body: fmt.Appendf(nil, `"%s%s"`, id, result)})
				}
				list.Respond(w)
			})

			ask := func(node string, ids []string, coding string) {
				body, _ := json.Marshal(map[string][]string{"ids": ids})
				w := n.Node(node).Post("/thing", string(body), "Accept-Encoding", coding)

				content := io.Reader(strings.NewReader(w.Body))
				if w.Header.Get("Content-Encoding") == "gzip" {
					content, _ = gzip.NewReader(content)
				}

				// Decoding megabytes of JSON is slow, so a star replaces each intact result.
				text, err := io.ReadAll(content)
				var got map[string]string
				if err == nil {
					err = json.Unmarshal([]byte(strings.ReplaceAll(string(text), result, "*")), &got)
				}

				isWrong := func(id string) bool { return got[id] != id+"*" }
				if err != nil || slices.ContainsFunc(ids, isWrong) || w.Header.Get("Content-Encoding") != coding {
					t.Errorf("%v at %s of %v: status %d, %d results, header %v, %v", ids, node, nodes, w.Status, len(got),
						w.Header, err)
				}
			}

			ids := strings.Fields("a b c d e f g h i j")
			for i, node := range append(nodes, nodes[0]) {
				ids[0], ids[i+1] = ids[i+1], ids[0]
				ask(node.name, ids, []string{"gzip", ""}[i%2])
			}

			if asked.Load() != int64(len(ids)) {
				t.Errorf("%v: the origin has sent %d results, want %d", nodes, asked.Load(), len(ids))
			}
		})
	}
}
