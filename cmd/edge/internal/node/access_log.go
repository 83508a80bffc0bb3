package node

import (
	"mirrornet/cmd/edge/internal/settings"
	"mirrornet/pkg/observe"
)

func (n *reloader) openAccessLog() error { return n.setAccessLog(n.config) }

// setAccessLog applies the access log settings of c and opens the file again.
func (n *reloader) setAccessLog(c settings.Config) error {
	return applySettings(c, []reloadStep{n.prepareAccessLog})
}

func (n *reloader) prepareAccessLog(next settings.Config) (change, error) {
	if n.accessLog == nil { // the logs were not made by observe.OpenLogs
		return change{}, nil
	}
	turnsOn := next.AccessLog && !n.accessLog.Enabled()
	apply, abandon, err := n.accessLog.Prepare(observe.AccessConfig{
		Enabled: next.AccessLog, File: next.AccessLogFile, Format: next.AccessLogFormat,
	})
	return change{abandon: abandon, apply: func() {
		apply()
		if turnsOn && n.edge != nil {
			n.edge.Relocated() // ends the lane's aliases, which were recorded without the log's fields
		}
	}}, settingError("access_log_file", err)
}
