package standin

import (
	"fmt"
	"math"
	"net/http"
	"strconv"
	"time"
)

// throttle counts requests in fixed windows of a second and an hour. All clients share it, like those of one address.
type throttle struct {
	perSecond, perHour int
	inSecond, inHour   int
	second             int64
	hourEnd            time.Time
}

// count returns the X-RateLimit headers for one more request, and a refusal if it exceeds a limit. The headers describe
// only the hour. A refused request counts too.
func (t *throttle) count(now time.Time) (http.Header, *response) {
	for !now.Before(t.hourEnd) {
		t.hourEnd, t.inHour = t.hourEnd.Add(time.Hour), 0
	}
	if now.Unix() != t.second {
		t.second, t.inSecond = now.Unix(), 0
	}

	t.inHour++
	t.inSecond++

	reset := int(math.Ceil(t.hourEnd.Sub(now).Seconds()))
	limits := http.Header{}
	limits.Set("X-RateLimit-Limit", strconv.Itoa(t.perHour))
	limits.Set("X-RateLimit-Period", "3600")
	limits.Set("X-RateLimit-Remaining", strconv.Itoa(max(0, t.perHour-t.inHour)))
	limits.Set("X-RateLimit-Reset", strconv.Itoa(reset))

	switch {
	case t.inHour > t.perHour:
		return limits, refuse(reset, "Too many requests")
	case t.perSecond > 0 && t.inSecond > t.perSecond:
		return limits, refuse(1, fmt.Sprintf("You have exceeded the limit of %d requests per second; "+
			"please reduce your concurrent connections", t.perSecond-1))
	default:
		return limits, nil
	}
}

func refuse(reset int, message string) *response {
	refusal := (&Fault{Status: http.StatusTooManyRequests, ContentType: "text/plain", Body: message}).response()
	refusal.header.Set("Retry-After", strconv.Itoa(reset+1))
	refusal.header.Set("Vary", "Origin")

	return refusal
}
