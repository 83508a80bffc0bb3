package node

import (
	"mirrornet/cmd/edge/internal/settings"
	"mirrornet/pkg/observe"
)

func (n *node) openAccessLog() error { return n.setAccessLog(n.config) }

// setAccessLog applies the access log settings of c and opens the file again.
func (n *node) setAccessLog(c settings.Config) error {
	if n.accessLog == nil { // the logs were not made by observe.OpenLogs
		return nil
	}
	was := n.accessLog.Enabled()
	err := n.accessLog.Configure(observe.AccessConfig{
		Enabled: c.AccessLog, File: c.AccessLogFile, Format: c.AccessLogFormat,
	})
	if n.edge != nil && !was && n.accessLog.Enabled() {
		n.edge.Relocated() // ends the lane's aliases, which were recorded without the log's fields
	}
	return settingError("access_log_file", err)
}
