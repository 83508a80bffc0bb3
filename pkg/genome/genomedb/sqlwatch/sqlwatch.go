// Package sqlwatch shows a test the statements that the process sends to genome databases.
package sqlwatch

import (
	"context"
	"database/sql"
	"sync/atomic"
)

// Statement is one query.
type Statement struct {
	Database string // its name
	Query    string // as the code has it, with {table}
	Text     string // as the engine receives it
	Args     []any
	// Run runs another text on the same engine, unwatched.
	Run func(ctx context.Context, text string, args []any) (*sql.Rows, error)
}

var watcher atomic.Pointer[func(Statement)]

// Start passes each statement to watch, before it runs, until stop is called. watch may be called concurrently. A
// process has one watcher at a time.
func Start(watch func(Statement)) (stop func()) {
	watcher.Store(&watch)
	return func() { watcher.Store(nil) }
}

// Watcher returns the current watcher, or nil.
func Watcher() func(Statement) {
	watch := watcher.Load()
	if watch == nil {
		return nil
	}
	return *watch
}
