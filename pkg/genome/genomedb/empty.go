package genomedb

import (
	"context"
	"log/slog"
)

// Empty returns a Registry without databases, whose refusals tell how to load those of a release. assembly is that of
// human, such as GRCh37, or "" for the release's usual one.
func Empty(release int, assembly string) *Registry {
	return &Registry{storage: noStorage{}, main: &Database{SchemaVersion: release, assembly: assembly}}
}

type noStorage struct{}

func (noStorage) list(context.Context, *slog.Logger) ([]*Database, error) { return nil, nil }
func (noStorage) ping(context.Context, *Registry) error                   { return nil }
func (noStorage) edition(r *Registry) string                              { return r.contentEdition() }
func (noStorage) close() error                                            { return nil }
