package origin

import (
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"
)

func TestPathStaysBelowTheUpstreamsPrefix(t *testing.T) {
	upstream := http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { t.Errorf("forwarded %s", r.URL) })

	for name, change := range map[string]func(*Config){
		"mirror":     func(c *Config) { c.Genome, c.Upstream = nil, upstream },
		"local data": func(c *Config) { c.Upstream = upstream },
	} {
		h := newHandler(t, change)
		for _, target := range []string{"/../a", "/%2e%2E/a", "/x/../../a", "/thing/..%2f..%2fa", "/%252e./a", "/..;/a"} {
			if w := request(h, "GET", target, ""); w.Code != 400 {
				t.Errorf("%s, %s: %d", name, target, w.Code)
			}
		}
	}
}

func TestLiftIsNotLeftToAnUpstreamThatIgnoresIt(t *testing.T) {
	upstream := http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { t.Errorf("forwarded %s", r.URL) })

	for name, change := range map[string]func(*Config){
		"mirror":     func(c *Config) { c.Genome, c.Upstream = nil, upstream },
		"local data": func(c *Config) { c.Upstream = upstream },
	} {
		if w := request(newHandler(t, change), "GET", "/thing/a?input_assembly=GRCh37", ""); w.Code != 400 {
			t.Errorf("%s: status %d, want 400", name, w.Code)
		}
	}
}

// timedWriter has a write deadline, like a connection.
type timedWriter struct {
	*httptest.ResponseRecorder
	deadline time.Time
}

func (w *timedWriter) SetWriteDeadline(t time.Time) error {
	w.deadline = t
	return nil
}

func TestWriteTimeoutBeginsWithAForwardedResponse(t *testing.T) {
	var client *timedWriter
	h := newHandler(t, func(c *Config) {
		c.Genome = nil
		c.Upstream = http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			time.Sleep(5 * time.Minute)
			if !client.deadline.IsZero() {
				t.Error("the deadline has passed during the wait")
			}
			w.Write([]byte("late"))
		})
	})

	synctest.Test(t, func(t *testing.T) {
		client = &timedWriter{httptest.NewRecorder(), time.Now().Add(writeTimeout)}
		h.ServeHTTP(client, httptest.NewRequest("GET", "/thing/a", nil))

		if left := time.Until(client.deadline); left != writeTimeout {
			t.Errorf("the client has %v to read the response", left)
		}
	})
}
