package node

import (
	"cmp"
	"strings"
	"sync/atomic"

	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/protocol/region"
)

// settingsInUse holds a node's settings. The reloader changes them, and other parts may read them at any time.
type settingsInUse struct {
	started settings.Config
	latest  atomic.Pointer[settings.Config] // the last valid settings; nil before the first change
	restart atomic.Pointer[[]string]        // the changed settings that need a restart
}

// current returns the last valid settings. Only the reloadable ones are in effect; s.started has the others.
func (s *settingsInUse) current() *settings.Config { return cmp.Or(s.latest.Load(), &s.started) }

// needRestart returns the paths of the changed settings that are not in effect.
func (s *settingsInUse) needRestart() []string {
	if paths := s.restart.Load(); paths != nil {
		return *paths
	}
	return nil
}

// accept returns an error if the node could not start with these defaults.
func (s *settingsInUse) accept(defaults region.Defaults) error {
	_, err := s.current().WithDefaults(defaults)
	return err
}

// remarks tells, for the receipt of a revision, which of the network's defaults are not in effect on this node.
func (s *settingsInUse) remarks() string {
	var remarks []string
	if own := s.current().Shadows(); len(own) > 0 {
		remarks = append(remarks, "keeps its own "+strings.Join(own, ", "))
	}
	if waiting := s.needRestart(); len(waiting) > 0 {
		remarks = append(remarks, "restart it for "+strings.Join(waiting, ", "))
	}
	return strings.Join(remarks, "; ")
}
