package node

import (
	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/util/observe"
)

// An accessLog applies the settings of the access log.
type accessLog struct {
	log      *observe.AccessLog // nil if the logs were not made by observe.OpenLogs
	turnedOn func()             // ends the fast path's aliases, which were recorded without the log's fields
}

func openAccessLog(c settings.Config, log *observe.AccessLog, turnedOn func()) (accessLog, error) {
	a := accessLog{log: log, turnedOn: turnedOn}
	return a, a.reopen(c)
}

// reopen applies the access log settings of c and opens the file again.
func (a accessLog) reopen(c settings.Config) error { return applySettings(c, []reloadStep{a.prepare}) }

func (a accessLog) prepare(next settings.Config) (change, error) {
	if a.log == nil {
		return change{}, nil
	}

	turnsOn := next.AccessLog && !a.log.Enabled()
	apply, abandon, err := a.log.Prepare(observe.AccessConfig{
		Enabled: next.AccessLog, File: next.AccessLogFile, Format: next.AccessLogFormat,
	})
	return change{abandon: abandon, apply: func() {
		apply()
		if turnsOn {
			a.turnedOn()
		}
	}}, settingError("access_log_file", err)
}
