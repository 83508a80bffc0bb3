package files_test

import (
	"time"

	"mirrornet/pkg/test/sim/rig"
)

// beginDownload returns one second into a download.
func beginDownload(e *rig.Edge, target string, fields ...string) <-chan *rig.Response {
	done := e.Start(e.NewRequest("GET", target, nil, fields...))
	time.Sleep(time.Second)
	return done
}
