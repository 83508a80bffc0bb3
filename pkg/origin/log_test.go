package origin

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/apispec"
)

func TestLogOfAFailedRequestHasNoVariant(t *testing.T) {
	const variant = "NM_000059.4:c.5946del"

	for name, fail := range map[string]func() error{
		"error":       func() error { return fmt.Errorf("no row for %q", variant) },
		"no database": func() error { return fmt.Errorf("%w near '%s'", genomedb.ErrUnavailable, variant) },
		"panic":       func() error { panic("cannot handle " + variant) },
	} {
		module := ensembl.Module{Name: "failing", Endpoints: []ensembl.Endpoint{{
			Spec: apispec.Endpoint{ID: "effect", Method: "GET", Path: "/effect/{id}", Formats: []string{apispec.JSON},
				Group: "Things", Summary: "An effect", Freshness: fresh,
				Params: []apispec.Param{{Name: "id", In: apispec.InPath, Type: apispec.String, Required: true}}},
			Handle: func(context.Context, ensembl.Call) (ensembl.Answer, error) { return ensembl.Answer{}, fail() },
		}}}

		var log bytes.Buffer
		h := newHandler(t, func(c *Config) {
			c.Modules = []ensembl.Module{module}
			c.Logger = slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelDebug}))
		})

		w := request(h, "GET", "/effect/"+variant+"?also="+variant, "")
		if w.Code < 500 || log.Len() == 0 || strings.Contains(log.String(), "5946del") {
			t.Errorf("%s: got status %d, want a failure that is logged without the variant:\n%s", name, w.Code, &log)
		}
	}
}
