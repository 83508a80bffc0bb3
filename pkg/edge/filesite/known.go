package filesite

import (
	"context"
	"net/http"
	"path"
	"slices"
	"sync"
	"time"

	"mirrornet/pkg/cache/httpcache"
)

const (
	// maxKnown is the most files that a site is asked for before it counts as failing.
	maxKnown = 8
	// recallTimeout limits the search of a large store that has few files of the dataset.
	recallTimeout = 2 * time.Second
)

// KnownFiles holds some files of one dataset that its site has delivered, to this node or to another. It is safe for
// concurrent use.
type KnownFiles struct {
	// Stored returns up to n of the dataset's stored files. It may be nil.
	Stored func(ctx context.Context, n int) (targets []string)

	recalled sync.Once
	faults   sync.Map // *atomic.Pointer[fault] by the URL of an origin

	mu       sync.Mutex // guards the fields below
	targets  []string   // the latest comes first
	failedAt time.Time  // of the last search in which the site delivered none of them; zero after a delivery
}

// Note remembers a target if the response for it is a file.
func (k *KnownFiles) Note(target string, status int, h http.Header) {
	if httpcache.IsFile(target, status, h) {
		k.add(target)
	}
}

func (k *KnownFiles) add(target string) {
	k.mu.Lock()
	defer k.mu.Unlock()

	k.remove(target)
	k.targets = slices.Insert(k.targets, 0, target)
	if len(k.targets) > maxKnown {
		k.remove(leastUseful(k.targets))
	}
}

// leastUseful returns the oldest file that shares its folder with a later one, or else the oldest. Sites withdraw whole
// folders, so files from many folders are the better evidence.
func leastUseful(targets []string) string {
	for i, target := range slices.Backward(targets) {
		isNeighbour := func(later string) bool { return path.Dir(later) == path.Dir(target) }
		if slices.ContainsFunc(targets[:i], isNeighbour) {
			return target
		}
	}
	return targets[len(targets)-1]
}

// forget removes a file that the site has withdrawn.
func (k *KnownFiles) forget(target string) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.remove(target)
}

// Clear removes all files, because the dataset has got another site.
func (k *KnownFiles) Clear() {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.targets, k.failedAt = nil, time.Time{}
}

// remove is forget for a caller that holds k.mu.
func (k *KnownFiles) remove(target string) {
	k.targets = slices.DeleteFunc(k.targets, func(other string) bool { return other == target })
}

// except returns the files without those in a list.
func (k *KnownFiles) except(unwanted []string) []string {
	k.mu.Lock()
	defer k.mu.Unlock()

	return slices.DeleteFunc(slices.Clone(k.targets), func(target string) bool {
		return slices.Contains(unwanted, target)
	})
}

// recall adds the files that an earlier process has stored. Only its first call reads the store.
func (k *KnownFiles) recall() {
	if k.Stored == nil {
		return
	}

	k.recalled.Do(func() {
		ctx, cancel := context.WithTimeout(context.Background(), recallTimeout)
		defer cancel()
		stored := k.Stored(ctx, maxKnown)

		k.mu.Lock()
		defer k.mu.Unlock()

		for _, target := range stored {
			if len(k.targets) < maxKnown && !slices.Contains(k.targets, target) {
				k.targets = append(k.targets, target)
			}
		}
	})
}

func (k *KnownFiles) setFailedAt(t time.Time) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.failedAt = t
}

func (k *KnownFiles) hasFailedWithin(d time.Duration) bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	return time.Since(k.failedAt) < d
}
