package serve

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/cli/duration"
)

func HealthcheckCommand() *cobra.Command {
	var target string
	var timeout time.Duration

	c := &cobra.Command{
		Use:   "healthcheck",
		Short: "Check a running origin; exit 0 if it is ready, otherwise 1",
		Args:  cli.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			u, err := url.Parse(target)
			if err != nil || u.Host == "" || (u.Scheme != "http" && u.Scheme != "https") {
				return cli.Usagef("--url %q; write an absolute URL, like http://127.0.0.1:8000/-/healthz", target)
			}
			return healthcheck(c.Context(), target, timeout)
		},
	}

	c.Flags().StringVar(&target, "url", "http://127.0.0.1:8000/-/healthz", "URL to request")
	duration.Var(c.Flags(), &timeout, "timeout", 3*time.Second, "how long to wait for the response")
	return c
}

func healthcheck(ctx context.Context, target string, timeout time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()

	req, err := http.NewRequestWithContext(ctx, http.MethodGet, target, nil)
	if err != nil {
		return err
	}

	client := http.Client{Transport: &http.Transport{}} // ignores proxy settings, because the origin is local
	res, err := client.Do(req)
	if err != nil {
		return fmt.Errorf("not ready: %w", err)
	}
	defer res.Body.Close()

	body, _ := io.ReadAll(io.LimitReader(res.Body, 1<<10))
	if res.StatusCode != http.StatusOK {
		return fmt.Errorf("not ready: %s: %s", res.Status, strings.TrimSpace(string(body)))
	}
	return nil
}
