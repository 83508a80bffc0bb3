package health

import (
	"errors"
	"net"
	"time"

	"mirrornet/pkg/protocol/provenance"
	"mirrornet/pkg/util/redact"
)

// ErrLate tells [Health.ReportFailure] that a request is still waiting for its response. It does not count as a
// failure, because only that request may be slow. It makes probes check that the target responds at all.
var ErrLate = errors.New("a response is overdue")

// ReportFailure records a client request that failed because of the target: no connection, no response or an
// unusable response. It brings the next probe forward. It does not block, and ignores unknown IDs.
//
// Reported failures count towards Config.Failures, but a probe must fail too, unless the target is ConnectOnly.
// For a ConnectOnly target only failed dials count. Other failures switch its probes to HEAD.
func (h *Health) ReportFailure(id string, err error) {
	text := "request failed"
	if err != nil {
		text = redact.Cause(err)
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	t := h.targets[id]
	if t == nil {
		return
	}
	t.suspect = true
	h.noteTrouble(t, time.Now())

	// A firewall may send its page for this request alone, so only the probes decide.
	if foreign, isForeign := errors.AsType[*provenance.Foreign](err); isForeign {
		t.doubt = foreign
		t.wakeWatcher()
		return
	}

	if !errors.Is(err, ErrLate) && !(t.ConnectOnly && connected(err)) {
		var late net.Error
		t.timedOut = errors.As(err, &late) && late.Timeout()
		t.connected = t.connected && connected(err)
		changed := h.step(t, sample{outcome: failed, request: true, err: text}, time.Now())
		h.publishOne(t, changed)
	}

	t.wakeWatcher()
}

// connected reports whether a failed request had a connection. The failure may then be specific to that request,
// for example one that crashes an API worker. It must not count against a ConnectOnly target, whose probes could
// not clear it.
func connected(err error) bool {
	var op *net.OpError
	return !errors.As(err, &op) || op.Op != "dial"
}

// ReportSuccess records that the target responded to a client request. It clears failed requests, but not failed
// HTTP probes. It does not block, and costs one atomic load while the target is healthy.
func (h *Health) ReportSuccess(id string) {
	now := time.Now()
	s, ok := h.view.Load().Status[id]
	if !ok || (s.settled && now.Sub(s.LastOK) < h.conf.Interval) {
		return
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	if t := h.targets[id]; t != nil {
		t.suspect, t.hung = false, false
		h.publishOne(t, h.step(t, sample{outcome: succeeded, request: true}, now))
	}
}

// publishOne publishes after a client request, unless the View is recent enough. Requests are frequent, and each
// View is a full copy.
func (h *Health) publishOne(t *target, changed bool) {
	old, now := h.view.Load().Status[t.ID], t.status()
	if changed || old.settled != now.settled || (old.Err == "") != (now.Err == "") ||
		now.LastOK.Sub(old.LastOK) >= h.conf.Interval/4 {
		h.publish(changed)
	}
}
