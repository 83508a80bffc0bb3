package ctl

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/url"

	"github.com/spf13/cobra"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/edge/admin/adminapi"
	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/util/cli"
)

func healthcheckCommand() *cobra.Command {
	c := &cobra.Command{Use: "healthcheck", Short: "Check a running node; exit 0 if it is healthy, otherwise 1",
		Example: `  edge healthcheck
  edge healthcheck --url http://127.0.0.1:9080/readyz`,
		Args: cli.NoArgs}
	read := configFlag(c)
	target := c.Flags().String("url", "",
		"`URL` to request (default: "+edge.HealthPath+" at listen.http of the configuration, else at 127.0.0.1:8080)")

	c.RunE = func(c *cobra.Command, _ []string) error {
		if !c.Flags().Changed("url") {
			cfg, _ := read() // a running node may be healthy although its file has an error
			*target = "http://" + adminapi.LocalAddress(cmp.Or(cfg.HTTP, settings.DefaultHTTP)) + edge.HealthPath
		}

		ctx, cancel := context.WithTimeout(c.Context(), requestTimeout)
		defer cancel()
		if u, err := url.Parse(*target); err != nil || u.Host == "" || (u.Scheme != "http" && u.Scheme != "https") {
			return cli.Usagef("--url %q; write an absolute URL, like http://127.0.0.1:8080%s", *target, edge.HealthPath)
		}
		req, err := http.NewRequestWithContext(ctx, http.MethodGet, *target, nil)
		if err != nil {
			return cli.Usagef("%w", err)
		}
		client := http.Client{Transport: adminClient.Transport}
		resp, err := client.Do(req)
		if err != nil {
			return err
		}
		defer resp.Body.Close()
		if resp.StatusCode != http.StatusOK {
			return fmt.Errorf("%s returned %s", *target, resp.Status)
		}
		return nil
	}
	return c
}
