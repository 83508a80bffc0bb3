package settings

import (
	"cmp"
	"time"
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

func (t timeoutSettings) parse(report reportFunc) Timeouts {
	return Timeouts{
		Connect:      parseTimeout("timeouts.connect", t.Connect, report),
		Answer:       parseTimeout("timeouts.answer", t.Answer, report),
		UnsafeAnswer: parseTimeout("timeouts.unsafe_answer", t.UnsafeAnswer, report),
		Body:         parseTimeout("timeouts.body", t.Body, report),
		Send:         parseTimeout("timeouts.send", t.Send, report),
		Takeover:     parseTimeout("timeouts.takeover", t.Takeover, report),
	}
}

// parseTimeout returns the default for an invalid text, so that the origins' timeouts can still be checked.
func parseTimeout(path, text string, report reportFunc) time.Duration {
	given, err := ParseDuration(text)
	inRange := err == nil && given >= 100*time.Millisecond && given <= 24*time.Hour
	if inRange || text == "" {
		return given
	}

	preset, _ := ParseDuration(declared(path).preset) // 0 if there is none
	example := "one like " + cmp.Or(preset, 10*time.Minute).String()
	report(path, "%q is not a duration between 100ms and 24h; write %s", text, ungroupedOr(text, example))
	return preset
}
