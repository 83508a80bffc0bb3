package runcmd

import (
	"fmt"
	"io"
	"strings"

	"mirrornet/pkg/origin/intercept/proxy"
	"mirrornet/pkg/util/words"
)

// warnOfRejections names the clients that have not accepted the run's certificate, each with its way round.
func warnOfRejections(w io.Writer, rejections []proxy.Rejection) {
	for _, r := range rejections {
		client := "a client"
		if r.Client != "" {
			client = fmt.Sprintf("the client %.60q", r.Client)
		}

		warn(w, "%s did not accept the run's certificate on %s to %q; %s",
			client, words.Count(r.Connections, "connection"), r.Host, wayRound(r.Client))
	}
}

// wayRound says how a client comes to trust the run's certificate. client is a program's name or a User-Agent.
func wayRound(client string) string {
	const general = "make it trust the file that $SSL_CERT_FILE names inside the run"
	const forR = "R under Snakemake or --vanilla needs the package curl 5.2 or later"

	product, _, _ := strings.Cut(client, "/")
	switch product {
	case "aria2c", "aria2":
		return `inside the run, give it --ca-certificate="$SSL_CERT_FILE"`
	case "lftp":
		return `inside the run, begin its commands with "set ssl:ca-file $SSL_CERT_FILE;"`

	// A client without a name may be R too.
	case "R", "":
		return general + "; " + forR
	}
	return general + " (docs/run-rules.md#clients-that-need-care)"
}
