// Command checklive tests what the loader and the mirror assume about Ensembl's sites. "make check-live" runs it.
//
// It knows no address: it checks the sites that its flags name, and skips the others. It prints a line for each
// assumption, and exits with 1 if one fails or cannot be checked.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"os/signal"
	"runtime"
	"strings"
	"syscall"
	"time"

	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/redact"
	"mirrornet/pkg/util/words"
)

const (
	// lastDumps is the last release that Ensembl has published as dumps.
	lastDumps = 116
	// timeLimit ends a check whose sites send data too slowly.
	timeLimit = 10 * time.Minute
)

var version = "dev" // set by the linker

func main() {
	ctx, cancel := context.WithCancelCause(context.Background())
	signalled, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM)
	context.AfterFunc(signalled, func() {
		stop() // a second signal kills the process
		cancel(notSent("the check was interrupted"))
	})

	os.Exit(run(ctx, os.Args[1:], newCourtesy(http.DefaultTransport), os.Stdout, os.Stderr))
}

func run(ctx context.Context, args []string, sender *courtesy, stdout, stderr io.Writer) int {
	chosen, err := parseFlags(args, stderr)
	if errors.Is(err, flag.ErrHelp) {
		return 0
	}
	if err != nil {
		fmt.Fprintln(stderr, "checklive:", err)
		return 2
	}

	ctx, cancel := context.WithTimeoutCause(ctx, timeLimit,
		notSent("the check has ended after "+words.Duration(timeLimit)))
	defer cancel()

	start := time.Now()
	fmt.Fprintf(stdout, "mirrornet %s, %s on %s/%s, %s\n", cli.Version(version), runtime.Version(), runtime.GOOS,
		runtime.GOARCH, start.UTC().Format(time.RFC3339))

	results := tally{out: stdout, takeFailure: sender.takeFailure}
	for _, s := range sites {
		at := chosen.addresses[s.name]
		if at == nil {
			fmt.Fprintf(stdout, "\n%s: left out, because it has no address\n", s.name)
			continue
		}

		fmt.Fprintf(stdout, "\n%s: %s\n", s.name, at.Redacted())
		s.visit(ctx, at, chosen.release, sender, results.reporter(s.name))
		sender.takeFailure() // one that has spoilt no assumption must not excuse the next site
	}

	fmt.Fprintf(stdout, "\n%d ok, %d failed, %d not checked; %s in %s\n", results.held, results.failed, results.skipped,
		words.Count(sender.sent.Load(), "request"), words.Duration(time.Since(start).Round(time.Second)))
	if results.failed+results.skipped > 0 {
		return 1
	}
	return 0
}

// options are the values of the flags.
type options struct {
	addresses map[string]*url.URL // by the site's name
	release   int
}

func parseFlags(args []string, help io.Writer) (options, error) {
	flags := flag.NewFlagSet("checklive", flag.ContinueOnError)
	flags.SetOutput(io.Discard)

	release := flags.Int("release", lastDumps, "Ensembl's number of the release whose dumps are checked")
	texts := map[string]*string{}
	var names []string
	for _, s := range sites {
		texts[s.name] = flags.String(s.name, "", "`URL` of "+s.holds)
		names = append(names, "-"+s.name)
	}
	choices := strings.Join(names, ", ")

	err := flags.Parse(args)
	switch {
	case errors.Is(err, flag.ErrHelp):
		flags.SetOutput(help)
		flags.PrintDefaults()
		return options{}, err
	case err != nil:
		return options{}, fmt.Errorf("%w; the flags are -release, %s", redact.Error(err), choices)
	case flags.NArg() > 0:
		return options{}, fmt.Errorf("%s needs one of %s before it", redact.URL(flags.Arg(0)), choices)
	case *release <= 0:
		return options{}, fmt.Errorf("-release is %d: write a number such as %d", *release, lastDumps)
	}

	chosen := options{addresses: map[string]*url.URL{}, release: *release}
	for _, s := range sites {
		if *texts[s.name] == "" {
			continue
		}

		chosen.addresses[s.name], err = parseAddress(*texts[s.name])
		if err != nil {
			return options{}, fmt.Errorf("-%s %w of %s", s.name, err, s.holds)
		}
	}

	if len(chosen.addresses) == 0 {
		return options{}, fmt.Errorf("no site has an address: give a URL to at least one of %s", choices)
	}
	return chosen, nil
}

// parseAddress returns the URL of a folder, which ends with a slash.
func parseAddress(text string) (*url.URL, error) {
	at, err := url.Parse(strings.TrimRight(text, "/") + "/")

	isWeb := err == nil && (at.Scheme == "http" || at.Scheme == "https") && at.Hostname() != ""
	if !isWeb || at.RawQuery != "" || at.Fragment != "" {
		return nil, fmt.Errorf("is %q: write, without a query, the http or https URL", redact.URL(text))
	}
	return at, nil
}
