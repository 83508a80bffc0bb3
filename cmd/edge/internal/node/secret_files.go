package node

import (
	"context"
	"log/slog"

	"mirrornet/cmd/edge/internal/admintoken"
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

// openAdminToken must be called after the admin listener is bound.
func openAdminToken(c settings.Config, logger *slog.Logger) *admintoken.Keeper {
	if c.TokenFile != "" {
		return admintoken.Follow(c.TokenFile, c.Token, logger)
	}
	return admintoken.Own(c.State, c.Admin, logger)
}
