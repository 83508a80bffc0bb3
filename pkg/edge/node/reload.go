package node

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"os"
	"os/signal"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/edge/admin/adminapi"
	"mirrornet/pkg/edge/eventstream"
	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/gossip/revision"
	"mirrornet/pkg/protocol/clientsig"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/route/dns"
	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/transport/stuckclient"
)

// A reloader applies changed settings and files to a running node.
type reloader struct {
	config settings.Config // as at the start
	logger *slog.Logger

	access       accessLog
	transport    *fetch.Pool
	stuckClients *stuckclient.Watcher
	memory       *memoryBudget
	cache        *tiers
	regions      *region.Watcher
	revisions    *revision.Store
	geo          *geoDatabases
	keys         *keyring
	originKeys   *clientsig.File // nil without origin_key_file
	cert         *certificates   // nil without HTTPS
	nameServer   *atomic.Pointer[dns.Server]
	edge         *edge.Edge
	hub          *eventstream.Hub

	running  sync.Mutex                      // held during a reload
	count    atomic.Uint64                   // of started reloads
	latest   atomic.Pointer[settings.Config] // the last valid settings; nil before the first reload
	restart  atomic.Pointer[[]string]        // the changed settings that need a restart
	rejected atomic.Pointer[error]           // nil unless the last reload rejected the settings
}

// current returns the last valid settings. Only the reloadable ones are in effect; r.config has the others.
func (r *reloader) current() *settings.Config { return cmp.Or(r.latest.Load(), &r.config) }

// reload re-reads edge.yaml and the other files, and logs the result. An error in edge.yaml does not hold back a
// renewed certificate or a new key.
func (r *reloader) reload() (adminapi.Reload, error) {
	r.count.Add(1)
	r.running.Lock()
	defer r.running.Unlock()
	result, err := r.reloadSettings()
	if err = errors.Join(err, r.reloadFiles()); err != nil {
		r.logger.Error("reload failed; keeping the previous version of the invalid files", "error", err)
	}
	result.Warnings = r.revisions.KeyWarnings()
	result.AppliedRevision = string(r.revisions.Applied())
	if result.AppliedRevision != "" {
		r.logger.Info("a revision overrides the region files; to change a region, use edge regions apply",
			"revision", result.AppliedRevision, "folder", r.config.Regions)
	}
	r.hub.Notice()
	return result, err
}

// reloadSettings applies all reloadable settings of edge.yaml or, after an error, keeps all previous ones.
func (r *reloader) reloadSettings() (adminapi.Reload, error) {
	next, err := r.config.Reread()
	_, restart := r.config.Changes(next)
	if slices.Contains(restart, "cache.memory") {
		next = next.KeepMemory(*r.current())
	}
	if err == nil {
		err = applySettings(next, r.reloadSteps())
	}
	if err != nil {
		r.rejected.Store(&err)
		return adminapi.Reload{}, err
	}
	applied, _ := r.current().Changes(next)
	r.restart.Store(&restart)
	r.latest.Store(&next)
	r.rejected.Store(nil)
	r.logger.Info("reloaded the settings", "applied", strings.Join(applied, ", "))
	for _, path := range restart {
		r.logger.Warn("a changed setting needs a restart", "setting", path)
	}
	return adminapi.Reload{OK: true, Applied: append([]string{}, applied...), NeedsRestart: restart}, nil
}

// warnings returns the differences between edge.yaml, as last reloaded, and the settings in effect.
func (r *reloader) warnings() (list []string) {
	if err := r.rejected.Load(); err != nil {
		list = append(list, "the last reload failed, so the previous settings stay in use: "+
			strings.ReplaceAll((*err).Error(), "\n", "; "))
	}
	if restart := r.restart.Load(); restart != nil {
		for _, path := range *restart {
			list = append(list, path+": the setting has changed; restart the node to apply it")
		}
	}
	return list
}

// reloadFiles reopens the access log and re-reads region files, keys and the certificate.
func (r *reloader) reloadFiles() error {
	err := errors.Join(r.access.reopen(*r.current()), r.regions.Reload(), r.reloadOperatorKeys())
	if r.cert != nil {
		err = errors.Join(err, r.cert.Reload(time.Now()))
	}
	err = errors.Join(err, r.keys.reload())
	if r.originKeys != nil {
		err = errors.Join(err, r.originKeys.Reload())
	}
	r.edge.Refresh()
	return err
}

// hangups holds a SIGHUP until the node can reload.
var hangups = make(chan os.Signal, 1)

// CatchHangups keeps SIGHUP from ending the process. Call it before the settings are read. A signal that arrives during
// start-up causes a reload once the node runs.
func CatchHangups() { signal.Notify(hangups, syscall.SIGHUP) }

func (r *reloader) reloadOnHangup(ctx context.Context) error {
	for {
		select {
		case <-hangups:
			r.reload() // logs its result
		case <-ctx.Done():
			return nil
		}
	}
}
