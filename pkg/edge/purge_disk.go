package edge

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"strings"
	"time"

	"mirrornet/pkg/cache/batch/gather"
	"mirrornet/pkg/cache/cachekey"
	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/util/wake"
)

const (
	// eraseEvery is the interval at which the node looks for new hard purges.
	eraseEvery = time.Second
	// eraseRest is the pause after a pass, in multiples of its duration. A pass reads the start of every record, so a
	// site that purges prefixes all the time would else keep the disk busy.
	eraseRest = 9
	// eraseRetry is the shortest pause after a pass that has failed.
	eraseRetry = time.Minute
)

// keepErasing removes hard-purged responses from one of the node's stores until ctx ends. Each store has its own
// loop, so that a long pass over the API's responses does not keep a purged file in its room.
func (e *Edge) keepErasing(ctx context.Context, erase func(context.Context) error) {
	pause := eraseEvery
	for wake.After(ctx, pause) {
		// A stamp counts as purged until the log has the purges that it stands for.
		e.deps.Purges.Wait(ctx)

		began := time.Now()
		err := erase(ctx)
		pause = max(eraseEvery, min(eraseRest*time.Since(began), httpcache.EraseWithin))

		if err != nil && ctx.Err() == nil && !errors.Is(err, disk.ErrSuspended) {
			e.deps.Logger.Warn("purged responses remain on the disk, but are not served; trying again later", "error", err)
			pause = max(pause, eraseRetry)
		}
	}
}

func (e *Edge) eraseResponses(ctx context.Context) error {
	if e.cache.Disk == nil {
		return nil
	}
	return e.cache.ErasePurged(ctx)
}

func (e *Edge) eraseFiles(ctx context.Context) error {
	isOpen := e.deps.Files.IsOpen != nil && e.deps.Files.IsOpen()
	if !isOpen || e.files.cache().Disk == nil {
		return nil
	}

	// The other disk's copy of the log has not been read yet, and the files need it too.
	if e.cache.Disk != nil && e.cache.Disk.IsSuspended() {
		return disk.ErrSuspended
	}

	// One file may be a large share of the store. If it stayed, the next download would evict a wanted one.
	var urgent []string
	for _, ds := range e.datasets.all() {
		if ds.holdsFiles {
			urgent = append(urgent, ds.namespace)
		}
	}
	return e.files.cache().ErasePurged(ctx, urgent...)
}

// requestOf is [httpcache.Config.RequestOf] for the keys of the planner.
func requestOf(key string) httpcache.Request {
	method, target, accept, isCanonical := cachekey.Split(key)

	// The keys of other URLs and of files end with their target.
	if !isCanonical {
		_, target, _ = strings.Cut(key, "/")
		return httpcache.Request{Method: http.MethodGet, Target: "/" + target}
	}

	req := httpcache.Request{Method: method, Target: target}
	if accept != gather.SecondType {
		return req
	}

	// Only batches find this element, so their purges apply. Its ID ends its path.
	path, query, hasQuery := strings.Cut(target, "?")
	slash := max(0, strings.LastIndexByte(path, '/'))
	id, _ := url.PathUnescape(strings.TrimPrefix(path[slash:], "/")) // a canonical target is valid

	req.InBatch = httpcache.InBatch{Target: path[:slash], ID: id, AnySpecies: true}
	if hasQuery {
		req.InBatch.Target += "?" + query
	}
	return req
}
