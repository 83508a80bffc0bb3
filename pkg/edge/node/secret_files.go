package node

import (
	"context"
	"log/slog"

	"mirrornet/pkg/edge/admin/admintoken"
	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/protocol/clientsig"
)

// openOriginKeys returns nil without a file.
func openOriginKeys(file string) (*clientsig.File, error) {
	if file == "" {
		return nil, nil
	}

	keys, err := clientsig.OpenFile(file)
	return keys, settingError("origin_key_file", err)
}

func followOriginKeys(t *tasks, keys *clientsig.File, logger *slog.Logger) {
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
