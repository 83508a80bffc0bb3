package prefetchcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/command/datasource"
	"mirrornet/pkg/origin/upstream"
	"mirrornet/pkg/origin/upstream/mirror"
	"mirrornet/pkg/origin/upstream/prefetch"
	"mirrornet/pkg/protocol/advice"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/util/observe"
)

// releaseAttempts is the number of further requests for the release, if the first fails.
const releaseAttempts = 3

// fillMirror fetches the list through a mirror that is pinned to one release and evicts nothing. So the folder goes on
// serving all that it holds, unless --release names another release.
func fillMirror(
	ctx context.Context, flags datasource.UpstreamFlags, logger *slog.Logger, list *prefetch.List, report *reporter,
) error {
	folder := mirror.Config{URL: flags.URL, Dir: flags.CacheDir, Upstream: upstream.Config{Logger: logger}}
	stored, err := mirror.Inspect(ctx, folder)
	if err != nil {
		return err
	}

	// The folder keeps its size for the next mirror, which leaves some of it free.
	needed := min(stored.Limit, stored.Bytes+stored.Bytes/20)
	if flags.CacheSize != 0 && int64(flags.CacheSize) < needed {
		return fmt.Errorf("the folder holds %d MiB, and a mirror would drop responses to fit --cache-size; "+
			"omit the flag, or write --cache-size %dMiB or more", stored.Bytes>>20, (stored.Bytes*3/2)>>20+1)
	}

	release, err := askRelease(ctx, flags, logger)
	if err != nil {
		return err
	}
	if err := checkRelease(flags.Pinned(), stored.Release, release); err != nil {
		return err
	}

	flags.Filling = &release
	m, err := flags.Open(ctx, origin.Config{Logger: logger, Metrics: observe.NewMetrics("origin", "")}, nil)
	if err != nil {
		return err
	}
	defer m.Close()

	report.begin(cmp.Or(release.Name, apispec.NoRelease), m.DiskStats)
	result, stopped := fetchList(ctx, m, list, report)
	outcome := report.end(result, stopped)
	if ctx.Err() != nil {
		return outcome
	}

	// Running the command again does not help after a switch.
	other := m.Transport().OtherRelease()
	if other != "" {
		return fmt.Errorf("the upstream server went from release %s to %s during the run. %s", release.Name, other,
			releaseAdvice(release.Name, other))
	}

	filled, err := mirror.Inspect(ctx, folder)
	if err == nil && filled.Release.Name != "" && filled.Release.Name != release.Name {
		report.progress.PrintLine("the folder still serves release %s; %s", filled.Release.Name,
			advice.ServeStored(folder.Dir, release.Name))
	}
	return outcome
}

// askRelease returns the release that the server has now.
func askRelease(ctx context.Context, flags datasource.UpstreamFlags, logger *slog.Logger) (upstream.Release, error) {
	common := origin.Config{Logger: logger, Metrics: observe.NewMetrics("origin", "")}
	m, err := flags.ServerOnly().Open(ctx, common, nil)
	if err != nil {
		return upstream.Release{}, err
	}
	defer m.Close()

	// Check does not wait long. A late answer is no failure, so the time limit is that of any other request.
	ctx, cancel := context.WithTimeout(ctx, m.Transport().Timeout())
	defer cancel()

	for failures := 0; m.ReleasePending() && failures < releaseAttempts && ctx.Err() == nil; {
		m.Check(ctx)
		if m.Transport().Down() {
			failures++
		}
	}
	if m.ReleasePending() {
		return upstream.Release{}, errors.New("the upstream server does not answer at /info/data; " +
			"check --upstream, or try later")
	}
	return m.Release(), nil
}

// checkRelease returns an error unless the server has the wanted release, or without one, the stored release.
func checkRelease(wanted string, stored, server upstream.Release) error {
	switch {
	case wanted != "" && server.Name == "":
		return errors.New("the upstream server names no release at /info/data; remove --release")
	case wanted != "" && wanted != server.Name:
		return fmt.Errorf("the upstream server has release %s, not %s; write --release %[1]s, or name the archive of "+
			"release %[2]s in --upstream and give it a new --cache-dir", server.Name, wanted)
	case stored.Name == "":
		return nil
	case stored.Name == server.Name && stored.Data != server.Data:
		return fmt.Errorf("the upstream server has other data of release %s than the folder, such as a sample; "+
			"give a new --cache-dir", server.Name)
	case wanted == "" && stored.Name != server.Name:
		return fmt.Errorf("the folder holds release %s, but the upstream server has %s; nothing was changed. %s",
			stored.Name, cmp.Or(server.Name, apispec.NoRelease), releaseAdvice(stored.Name, server.Name))
	default:
		return nil
	}
}

func releaseAdvice(stored, server string) string {
	if server == "" || server == apispec.NoRelease {
		return "Check --upstream, or give a new --cache-dir"
	}

	return fmt.Sprintf(`Choose one:
  to add release %[2]s to this folder, run the command with --release %[2]s
    (the stored responses of release %[1]s can still be served)
  to leave this folder at release %[1]s, run the command with a new --cache-dir
    (for more of release %[1]s, also name its archive in --upstream)`, stored, server)
}

// fetchList stops early if the folder is full, or if the server changes its release or its data.
func fetchList(
	ctx context.Context, m *mirror.Mirror, list *prefetch.List, report *reporter,
) (prefetch.Result, error) {
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)

	release := m.Release()
	err := m.OnRelease(func(r upstream.Release) error {
		if r.Generation != release.Generation {
			stop(errors.New("the upstream server has changed its data"))
		}
		return nil
	})
	if err != nil {
		return prefetch.Result{}, err
	}

	var watching sync.WaitGroup
	watching.Go(func() { stop(m.Follow(ctx)) })
	watching.Go(func() { stop(awaitOtherRelease(ctx, m)) })

	m.StoreSpecies(ctx)

	result, err := prefetch.Fetch(ctx, m, list, func(counts prefetch.Counts) {
		report.show(counts)

		stats := m.DiskStats()
		if stats.NoRoom > 0 {
			stop(fmt.Errorf("the cache of %d MiB is full; %s", stats.Limit>>20, report.sizeAdvice(stats)))
		}
	})

	stop(nil)
	watching.Wait()
	return result, err
}

// awaitOtherRelease returns an error when the server names another release than the pinned one, or nil when ctx ends.
func awaitOtherRelease(ctx context.Context, m *mirror.Mirror) error {
	tick := time.NewTicker(time.Second / 10)
	defer tick.Stop()

	for m.Transport().OtherRelease() == "" {
		select {
		case <-tick.C:
		case <-ctx.Done():
			return nil
		}
	}
	return errors.New("the upstream server has changed its release")
}
