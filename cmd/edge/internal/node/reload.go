package node

import (
	"cmp"
	"context"
	"errors"
	"os"
	"os/signal"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"mirrornet/cmd/edge/internal/adminapi"
	"mirrornet/cmd/edge/internal/settings"
)

// A reloader applies changed settings and files to a running node.
type reloader struct {
	*node
	running  sync.Mutex                      // held during a reload
	count    atomic.Uint64                   // of started reloads
	latest   atomic.Pointer[settings.Config] // the last valid settings; nil before the first reload
	restart  atomic.Pointer[[]string]        // the changed settings that need a restart
	rejected atomic.Pointer[error]           // nil unless the last reload rejected the settings
}

// current returns the last valid settings. Only the reloadable ones are in effect; n.config has the others.
func (n *reloader) current() *settings.Config { return cmp.Or(n.latest.Load(), &n.config) }

// reload re-reads edge.yaml and the other files, and logs the result. An error in edge.yaml does not hold back a
// renewed certificate or a new key.
func (n *reloader) reload() (adminapi.Reload, error) {
	n.count.Add(1)
	n.running.Lock()
	defer n.running.Unlock()
	result, err := n.reloadSettings()
	if err = errors.Join(err, n.reloadFiles()); err != nil {
		n.logger.Error("reload failed; keeping the previous version of the invalid files", "error", err)
	}
	result.Warnings = n.revisions.KeyWarnings()
	n.live.Notice()
	return result, err
}

// reloadSettings applies all reloadable settings of edge.yaml or, after an error, keeps all previous ones.
func (n *reloader) reloadSettings() (adminapi.Reload, error) {
	next, err := n.config.Reread()
	_, restart := n.config.Changes(next)
	if slices.Contains(restart, "cache.memory") {
		next = next.KeepMemory(*n.current())
	}
	if err == nil {
		err = applySettings(next, n.reloadSteps())
	}
	if err != nil {
		n.rejected.Store(&err)
		return adminapi.Reload{}, err
	}
	applied, _ := n.current().Changes(next)
	n.restart.Store(&restart)
	n.latest.Store(&next)
	n.rejected.Store(nil)
	n.logger.Info("reloaded the settings", "applied", strings.Join(applied, ", "))
	for _, path := range restart {
		n.logger.Warn("a changed setting needs a restart", "setting", path)
	}
	return adminapi.Reload{OK: true, Applied: append([]string{}, applied...), NeedsRestart: restart}, nil
}

// warnings returns the differences between edge.yaml, as last reloaded, and the settings in effect.
func (n *reloader) warnings() (list []string) {
	if err := n.rejected.Load(); err != nil {
		list = append(list, "the last reload failed, so the previous settings stay in use: "+
			strings.ReplaceAll((*err).Error(), "\n", "; "))
	}
	if restart := n.restart.Load(); restart != nil {
		for _, path := range *restart {
			list = append(list, path+": the setting has changed; restart the node to apply it")
		}
	}
	return list
}

// reloadFiles reopens the access log and re-reads region files, keys and the certificate.
func (n *reloader) reloadFiles() error {
	err := errors.Join(n.setAccessLog(*n.current()), n.regions.Reload(), n.reloadOperatorKeys())
	if n.cert != nil {
		err = errors.Join(err, n.cert.Reload(time.Now()))
	}
	err = errors.Join(err, n.reloadGossipKeys())
	if n.originKeys != nil {
		err = errors.Join(err, n.originKeys.Reload())
	}
	n.edge.Refresh()
	return err
}

// hangups holds a SIGHUP until the node can reload.
var hangups = make(chan os.Signal, 1)

// CatchHangups keeps SIGHUP from ending the process. Call it before the settings are read. A signal that arrives during
// start-up causes a reload once the node runs.
func CatchHangups() { signal.Notify(hangups, syscall.SIGHUP) }

func (n *reloader) reloadOnHangup(ctx context.Context) error {
	for {
		select {
		case <-hangups:
			n.reload() // logs its result
		case <-ctx.Done():
			return nil
		}
	}
}
