package upstream

import (
	"time"

	"mirrornet/pkg/protocol/apispec"
)

// Status returns what a mirror knows of its server. The owner of the store adds the stored answers.
func (t *Transport) Status() apispec.UpstreamStatus {
	s := t.sender

	status := s.monitor.Status()
	status.Quota = s.pacer.Quota(time.Now())
	status.Waiting = s.queue.Waiting()
	status.Running = s.queue.Running()

	if t.mirror.Offline {
		status.State = apispec.UpstreamOffline
	}

	return status
}

// CountResponse adds a client's request to the figures of the current outage. See [MirrorConfig.OwnerCounts].
func (t *Transport) CountResponse(answered bool) { t.sender.monitor.CountResponse(answered) }

// Timeout returns how long a request may take.
func (t *Transport) Timeout() time.Duration { return t.sender.timeout }

// Down reports whether a mirror is offline, its server counts as down, or its last check of the release has failed.
func (t *Transport) Down() bool {
	return t.mirror.Offline || t.mirror.failed.Load() || t.QueueStats().Down
}

// QueueStats describes the requests between a [Transport]'s cache and the API.
type QueueStats struct {
	Waiting    int    // in the queue now
	Down       bool   // the API counts as down
	Sent       uint64 // requests to the API
	Combined   uint64 // GETs that were answered from a shared POST
	Retried    uint64 // requests to the API that failed and were repeated
	TurnedAway uint64 // requests that found the queue full
}

// QueueStats returns the state of the queue, and its counts since the start.
func (t *Transport) QueueStats() QueueStats {
	s := t.sender
	return QueueStats{Waiting: s.queue.Waiting(), Down: s.monitor.State() == apispec.UpstreamDown, Sent: s.sent.Load(),
		Combined: s.combined.Load(), Retried: s.retried.Load(), TurnedAway: s.turnedAway.Load()}
}

// PausedUntil returns the end of the pause that follows a refusal by the API, or zero.
func (t *Transport) PausedUntil() time.Time {
	until, _ := t.sender.pacer.Paused()
	return until
}
