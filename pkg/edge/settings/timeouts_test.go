package settings

import (
	"strings"
	"testing"
	"time"
)

// The edge follows a mirror's catalogue only for the timeouts that it gets as zero.
func TestOnlyWrittenAnswerTimeoutsReachTheEdge(t *testing.T) {
	for _, c := range []struct {
		flags          map[string]string
		answer, unsafe time.Duration
	}{
		{nil, 0, 0},
		{map[string]string{"timeouts-answer": "30s"}, 30 * time.Second, time.Minute},
		{map[string]string{"timeouts-unsafe-answer": "5s"}, 0, 5 * time.Second},
	} {
		config, err := Read(minimal, noEnv, c.flags)
		answer, unsafe := config.AnswerTimeouts()
		if err != nil || answer != c.answer || unsafe != c.unsafe {
			t.Errorf("%v: %v and %v, %v", c.flags, answer, unsafe, err)
		}
	}
}

func TestTimeouts(t *testing.T) {
	c, err := Read(minimal, noEnv, nil)
	want := Timeouts{3 * time.Second, 30 * time.Second, time.Minute, 30 * time.Second, time.Minute, 0}
	if err != nil || c.Timeouts != want {
		t.Errorf("%v %v, want %v", c.Timeouts, err, want)
	}
	c, err = Read(minimal, fromMap(map[string]string{"EDGE_TIMEOUTS_ANSWER": "2m"}), map[string]string{
		"timeouts-connect": "500ms", "timeouts-unsafe-answer": "5m", "timeouts-body": "1h", "timeouts-send": "5s",
	})
	want = Timeouts{500 * time.Millisecond, 2 * time.Minute, 5 * time.Minute, time.Hour, 5 * time.Second, 0}
	if err != nil || c.Timeouts != want {
		t.Errorf("%v %v, want %v", c.Timeouts, err, want)
	}
	for _, bad := range []string{"30", "0s", "-1s", "25h", "soon"} {
		_, err := Read(minimal, noEnv, map[string]string{"timeouts-answer": bad})
		if err == nil || !strings.Contains(err.Error(),
			`timeouts.answer: "`+bad+`" is not a duration between 100ms and 24h; write one like 30s`) {
			t.Errorf("%s: %v", bad, err)
		}
	}
}
