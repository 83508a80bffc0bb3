package rig

import (
	"bytes"
	"encoding/json"
	"log/slog"

	"mirrornet/pkg/util/observe"
)

// LogLine is a line of the access log in the JSON format.
type LogLine map[string]any

// AccessLog is a real access log that a test reads.
type AccessLog struct {
	network *Network
	logs    *observe.Logs
	output  markedOutput
}

// NewAccessLog returns a log that is on. An edge gets it with the option [AccessLog.Attach].
func (n *Network) NewAccessLog() *AccessLog {
	l := &AccessLog{network: n, output: markedOutput{marked: make(chan []byte, 1)}}
	l.logs = observe.OpenLogs(&l.output, &l.output, false, slog.LevelInfo)
	n.t.Cleanup(l.logs.Close)

	n.must(l.logs.Access.Configure(observe.AccessConfig{Enabled: true}))
	return l
}

// Attach makes an edge write to the log.
func (l *AccessLog) Attach(c *Config) { c.Access = l.logs.Access }

// Take returns the lines since its last call.
func (l *AccessLog) Take() []LogLine {
	// Requests wait in a queue. An event flushes that queue at once, so no simulated time passes.
	l.logs.Events.Info("mark")

	var lines []LogLine
	for text := range bytes.Lines(<-l.output.marked) {
		var line LogLine
		l.network.must(json.Unmarshal(text, &line))
		lines = append(lines, line)
	}
	return lines
}

// markedOutput collects the lines of requests, and passes them on at each event.
type markedOutput struct {
	requests []byte
	marked   chan []byte
}

func (o *markedOutput) Write(lines []byte) (int, error) {
	for line := range bytes.Lines(lines) {
		if bytes.Contains(line, []byte(`"msg":"request"`)) {
			o.requests = append(o.requests, line...)
			continue
		}

		o.marked <- o.requests
		o.requests = nil
	}
	return len(lines), nil
}
