package node

import (
	"context"
	"log/slog"
	"os"
	"sync"

	"mirrornet/cmd/edge/internal/settings"
	"mirrornet/pkg/vouch"
)

// openOriginKeys returns nil without a file.
func openOriginKeys(file string) (*vouch.File, error) {
	if file == "" {
		return nil, nil
	}

	keys, err := vouch.OpenFile(file)
	return keys, settingError("origin_key_file", err)
}

func followOriginKeys(t *tasks, keys *vouch.File, logger *slog.Logger) {
	if keys == nil {
		return
	}

	t.start("origin_key_file", func(ctx context.Context) error {
		keys.Follow(ctx, logger)
		return nil
	})
}

// An adminToken follows admin.token_file.
type adminToken struct {
	file   string // empty if the node has no token
	logger *slog.Logger

	mu      sync.Mutex
	token   string // the last valid content
	problem string // the last logged error
}

// current reads the file for each request, so a command that has read a new token is never ahead of the node.
func (a *adminToken) current() string {
	a.mu.Lock()
	defer a.mu.Unlock()

	info, err := os.Stat(a.file)
	isPipe := err == nil && !info.Mode().IsRegular() // it can be read only once
	if a.file == "" || isPipe {
		return a.token
	}

	token, err := settings.ReadToken(a.file)
	if err != nil {
		if err.Error() != a.problem {
			a.logger.Warn("admin.token_file: the previous token stays in use", "error", err)
		}
		a.problem = err.Error()
		return a.token
	}

	if token != a.token {
		a.logger.Info("the admin token has changed", "file", a.file)
	}
	a.token, a.problem = token, ""
	return token
}
