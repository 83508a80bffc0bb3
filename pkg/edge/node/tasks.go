package node

import (
	"context"
	"fmt"

	"golang.org/x/sync/errgroup"
)

// tasks runs the background loops of a node. A failure does not cancel the other tasks, so that shutdown stays orderly.
type tasks struct {
	group     *errgroup.Group
	failed    <-chan struct{} // closed when a task returns an error
	all       []task
	exclusive []task
}

// A task is one background loop.
type task struct {
	cancel context.CancelFunc
	done   chan struct{}
}

func newTasks() *tasks {
	group, ctx := errgroup.WithContext(context.Background())
	return &tasks{group: group, failed: ctx.Done()}
}

// start calls run in a new goroutine. name becomes the prefix of its error.
func (t *tasks) start(name string, run func(context.Context) error) task {
	ctx, cancel := context.WithCancel(context.Background())
	started := task{cancel, make(chan struct{})}
	t.all = append(t.all, started)
	t.group.Go(func() error {
		defer close(started.done)
		if err := run(ctx); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		return nil
	})
	return started
}

// startExclusive starts a task that acts for the whole node, so that it must end when a new process takes over.
func (t *tasks) startExclusive(name string, run func(context.Context) error) task {
	started := t.start(name, run)
	t.exclusive = append(t.exclusive, started)
	return started
}

func (t *tasks) cancelExclusive() {
	for _, task := range t.exclusive {
		task.cancel()
	}
}

// stop cancels all tasks, waits for them, and returns the first error.
func (t *tasks) stop() error {
	for _, task := range t.all {
		task.cancel()
	}
	return t.group.Wait()
}
