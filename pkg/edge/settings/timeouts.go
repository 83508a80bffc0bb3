package settings

import (
	"cmp"
	"time"

	"mirrornet/pkg/transport/fetch"
)

// timeoutSettings is the timeouts section as written.
type timeoutSettings struct {
	Connect      string `yaml:"connect"`
	Answer       string `yaml:"answer"`
	UnsafeAnswer string `yaml:"unsafe_answer"`
	Body         string `yaml:"body"`
	Send         string `yaml:"send"`
	Takeover     string `yaml:"takeover"`
}

func (t *timeoutSettings) all() []setting {
	return []setting{
		{"timeouts.connect", &t.Connect, aDuration, "timeout for connecting to an origin or another edge; default 3s"},
		{"timeouts.answer", &t.Answer, aDuration,
			"timeout for the response header of a GET, HEAD or read-only POST, across all origins; " +
				"default 30s, or a mirror's own timeout"},
		{"timeouts.unsafe_answer", &t.UnsafeAnswer, aDuration,
			"timeout for the response header of any other request; default 60s, or a mirror's own timeout"},
		{"timeouts.body", &t.Body, aDuration,
			"timeout between reads of a cacheable response body, or a request body of up to 4 MiB; default 30s"},
		{"timeouts.send", &t.Send, aDuration, "time after which a client that reads nothing is dropped; default 60s"},
		{"timeouts.takeover", &t.Takeover, aDuration,
			"how long the leading origin may be down before a standby with older or other data replaces it; default never"},
	}
}

// Timeouts is the parsed timeouts section.
type Timeouts struct{ Connect, Answer, UnsafeAnswer, Body, Send, Takeover time.Duration }

// AnswerTimeouts returns the values for Timeout and UnsafeTimeout of edge.Settings. They are zero if the edge is to
// choose, which lets it wait for a mirror.
func (c Config) AnswerTimeouts() (answer, unsafe time.Duration) {
	switch {
	case c.answerSet:
		return c.Timeouts.Answer, c.Timeouts.UnsafeAnswer
	case c.unsafeAnswerSet:
		return 0, c.Timeouts.UnsafeAnswer
	}
	return 0, 0
}

func (doc *document) timeouts(c *Config, report reportFunc) {
	c.answerSet, c.unsafeAnswerSet = doc.Timeouts.Answer != "", doc.Timeouts.UnsafeAnswer != ""
	c.Timeouts = Timeouts{Connect: fetch.ConnectTimeout, Answer: 30 * time.Second, UnsafeAnswer: 60 * time.Second,
		Body: 30 * time.Second, Send: time.Minute}
	for i, d := range []*time.Duration{&c.Timeouts.Connect, &c.Timeouts.Answer, &c.Timeouts.UnsafeAnswer,
		&c.Timeouts.Body, &c.Timeouts.Send, &c.Timeouts.Takeover} {
		f := doc.Timeouts.all()[i]
		text := *f.value.(*string)
		if text == "" {
			continue
		}
		if given, err := ParseDuration(text); err != nil || given < 100*time.Millisecond || given > 24*time.Hour {
			report(f.path, "%q is not a duration between 100ms and 24h; write one like %s", text, cmp.Or(*d, 10*time.Minute))
		} else {
			*d = given
		}
	}
}
