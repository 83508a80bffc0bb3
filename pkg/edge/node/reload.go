package node

import (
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
	"mirrornet/pkg/protocol/problem"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/route/dns"
	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/transport/stuckclient"
)

// A reloader applies changed settings and files to a running node.
type reloader struct {
	*settingsInUse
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

	running  sync.Mutex            // held during a reload
	count    atomic.Uint64         // of started reloads
	rejected atomic.Pointer[error] // nil unless the last reload rejected the settings

	// applying is held while the settings change. A reload reaches followNetwork with running held, so that cannot
	// serve. Its holder must not wait for the region files or the revisions.
	applying sync.Mutex
}

// reload re-reads edge.yaml and the other files, and logs the result. An error in edge.yaml does not hold back a
// renewed certificate or a new key.
func (r *reloader) reload() (adminapi.Reload, error) {
	r.count.Add(1)
	r.running.Lock()
	defer r.running.Unlock()

	// The operator may have moved a setting from edge.yaml to the folder's defaults. reloadFiles reports an error.
	_ = r.regions.Reload()

	result, err := r.reloadSettings()
	if err == nil {
		r.revisions.Refresh() // the node may now accept a revision that it has refused
	}
	if err = errors.Join(err, r.reloadFiles()); err != nil {
		r.logger.Error("reload failed; keeping the previous version of the invalid files", "error", err)
	}

	result.Warnings = r.revisions.KeyWarnings()
	result.AppliedRevision = string(r.revisions.Applied())
	if result.AppliedRevision != "" {
		r.logger.Info("a revision overrides the region files; to change a region, use edge regions apply",
			"revision", result.AppliedRevision, "folder", r.started.Regions)
	}
	r.hub.Notice()
	return result, err
}

// reloadSettings applies all reloadable settings of edge.yaml or, after an error, keeps all previous ones.
func (r *reloader) reloadSettings() (adminapi.Reload, error) {
	r.applying.Lock()
	defer r.applying.Unlock()

	var applied []string
	next, err := r.current().Reread()
	if err == nil {
		applied, err = r.apply(next, r.reloadSteps())
	}
	if err != nil {
		r.rejected.Store(&err)
		return adminapi.Reload{}, err
	}

	r.rejected.Store(nil)
	r.logger.Info("reloaded the settings", "applied", strings.Join(applied, ", "))
	r.logRestart()
	return adminapi.Reload{OK: true, Applied: append([]string{}, applied...), NeedsRestart: r.needRestart()}, nil
}

// followNetwork applies the defaults of the region files in force. That is no reload: the node's own settings stay as
// they were last read.
func (r *reloader) followNetwork() {
	r.applying.Lock()
	defer r.applying.Unlock()

	defaults := r.revisions.Map().Network().Defaults
	if r.current().HasDefaults(defaults) {
		return
	}

	var applied []string
	next, err := r.current().WithDefaults(defaults)
	if err == nil {
		applied, err = r.apply(next, []reloadStep{r.reloadEdge})
	}

	// A reload has come between the acceptance of these defaults and now. It has them judged again.
	if err != nil {
		r.logger.Warn("cannot apply the defaults of network.yaml", "error", err)
		return
	}

	r.logger.Info("applied the defaults of network.yaml", "applied", strings.Join(applied, ", "))
	r.logRestart()
}

// apply makes next the current settings, and returns the paths of those that have taken effect. After an error, nothing
// has changed. The caller holds r.applying.
func (r *reloader) apply(next settings.Config, steps []reloadStep) (applied []string, _ error) {
	_, restart := r.started.Changes(next)
	if slices.Contains(restart, "cache.memory") {
		next = next.KeepMemory(*r.current())
	}

	if err := applySettings(next, steps); err != nil {
		return nil, err
	}

	applied, _ = r.current().Changes(next)
	r.restart.Store(&restart)
	r.latest.Store(&next)
	return applied, nil
}

func (r *reloader) logRestart() {
	for _, path := range r.needRestart() {
		r.logger.Warn("a changed setting needs a restart", "setting", path)
	}
}

// problems returns the differences between the settings, as last read, and those in effect.
func (r *reloader) problems() (list []problem.Problem) {
	if err := r.rejected.Load(); err != nil {
		list = append(list, problem.New(problem.ReloadFailed, "",
			"the last reload failed, so the previous settings stay in use: %s",
			strings.ReplaceAll((*err).Error(), "\n", "; ")))
	}
	for _, path := range r.needRestart() {
		list = append(list, problem.New(problem.RestartNeeded, "", "the setting has changed").Of(path).
			Advise("restart the node to apply it"))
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
