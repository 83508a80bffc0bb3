package miss

import (
	"context"
	"net/http"

	"mirrornet/pkg/transport/fetch"
)

// noteWithdrawal lets the cache learn from an answer that a mirrored site has withdrawn a file.
//
// Other regions may have copies that no client asks for before the site fails, and in an outage they ask no shield. So
// the node that has met the denial of a stored file has them validate it now. Their other nodes ask the key's owner.
func (m *miss) noteWithdrawal(a *fetch.Answer) {
	hasMarkedCopy := m.Cache.NoteWithdrawal(m.Request.Request, a)
	if !hasMarkedCopy || a.Source.Kind.Edge() {
		return
	}

	for _, owner := range m.Snapshot.RegionSources(m.class, m.OwnerKey()) {
		check := fetch.Request{Method: http.MethodHead, Target: m.Target, Repeatable: true, Total: m.timeout(),
			Header: http.Header{"Cache-Control": {"max-age=0"}}}

		m.Cache.Background(func(ctx context.Context) {
			// A region that misses this check learns of the withdrawal when it next asks for the file.
			checked, err := m.Network.Do(ctx, []fetch.Source{owner}, check)
			if err == nil {
				checked.Response.Body.Close()
			}
		})
	}
}
