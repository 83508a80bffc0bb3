package ctl

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/textfile"
)

// batchSize is the number of addresses per request. It keeps the URL below the node's 64 KiB header limit.
const batchSize = 500

// routeFile routes each address in file and prints one line for each, as JSON or tab-separated columns.
func (cl *client) routeFile(c *cobra.Command, file string, q routeQuery) error {
	in := c.InOrStdin()
	if file != "-" {
		f, err := os.Open(file)
		if err != nil {
			return cli.Usagef("%w", err)
		}
		defer f.Close()
		in = textfile.NewReader(f)
	}

	route, err := cl.router(c, q)
	if err != nil {
		return err
	}

	out := bufio.NewWriterSize(c.OutOrStdout(), 64<<10)
	write := cl.routedLines(out)
	printBatch := func(addrs []netip.Addr) error {
		list, err := route(addrs)
		for i := 0; err == nil && i < len(list); i++ {
			err = write(list[i])
		}
		return err
	}

	var addrs []netip.Addr
	lines := bufio.NewScanner(in)
	for n := 1; lines.Scan(); n++ {
		text := strings.TrimSpace(lines.Text())
		if text == "" || text[0] == '#' {
			continue
		}

		addr, err := netip.ParseAddr(text)
		if err != nil {
			return errors.Join(fmt.Errorf("%s:%d: %q is not an IP address; write one per line, like 203.0.113.9",
				file, n, text), out.Flush())
		}

		addrs = append(addrs, addr.Unmap())
		if len(addrs) == batchSize {
			if err := printBatch(addrs); err != nil {
				return err
			}
			addrs = addrs[:0]
		}
	}

	if err := errors.Join(lines.Err(), printBatch(addrs)); err != nil {
		return err
	}
	return out.Flush()
}

// routedLines returns a function that prints one result per line.
func (cl *client) routedLines(w io.Writer) func(status.Routed) error {
	if cl.output == "json" {
		e := json.NewEncoder(w)
		return func(r status.Routed) error { return e.Encode(r) }
	}
	fmt.Fprintln(w, "CLIENT\tCOUNTRY\tACTION\tREGION\tNEAREST\tREASON")
	return func(r status.Routed) error {
		_, err := fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\t%s\n", r.Client, r.Country, r.Action, r.Region, r.Nearest, r.Reason)
		return err
	}
}

// router returns a function that routes a batch of addresses. It uses the running node if there is one, and otherwise
// the files.
func (cl *client) router(c *cobra.Command, q routeQuery) (func([]netip.Addr) ([]status.Routed, error), error) {
	where, err := cl.address()
	var node status.Report
	if err == nil {
		err = cl.get(c, where, "/status.json", &node)
	}

	switch {
	case errors.Is(err, errNotRunning) && cl.admin == "":
		return cl.routerFromFiles(c.ErrOrStderr(), q)
	case err != nil:
		return nil, err
	}

	return func(addrs []netip.Addr) (list []status.Routed, err error) {
		asked := addrs
		switch len(addrs) {
		case 0:
			return nil, nil
		case 1:
			asked = []netip.Addr{addrs[0], addrs[0]} // a single address would get the long response format
		}

		err = cl.get(c, where, q.path(asked...), &list)
		return list[:min(len(list), len(addrs))], err
	}, nil
}

func (cl *client) routerFromFiles(notes io.Writer, q routeQuery) (func([]netip.Addr) ([]status.Routed, error), error) {
	x, places, err := cl.explainerFromFiles(notes, q)
	if err != nil {
		return nil, err
	}

	var list []status.Routed
	return func(addrs []netip.Addr) ([]status.Routed, error) {
		list = list[:0]
		for _, addr := range addrs {
			list = append(list, x.Route(addr, places.Locate(addr), q.host, q.navigate))
		}
		return list, nil
	}, nil
}
