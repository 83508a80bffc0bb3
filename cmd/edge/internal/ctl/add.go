package ctl

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"mirrornet/cmd/edge/internal/settings"
	"mirrornet/pkg/cli"
	"mirrornet/pkg/region"
)

// regionDraft holds the fields of a new region file as the user typed them.
type regionDraft struct {
	title, url, lat, lon, country, parent, state, soft, hard string
	continents, countries, networks, asns                    []string
	share, httpURL                                           string
}

func addCommand() *cobra.Command {
	c := &cobra.Command{Use: "add NAME", Short: "Create a region file",
		Long: `Create the file for a new region. On a terminal, the command prompts for values
that are not given as flags. It validates the whole folder with the new file
before writing, and never replaces an existing file.`,
		Args: cli.Args(cobra.ExactArgs(1))}
	var a regionDraft
	f := c.Flags()
	file := f.StringP("config", "c", os.Getenv("EDGE_CONFIG"),
		"path of edge.yaml, used to find the regions folder (EDGE_CONFIG)")
	dir := f.String("regions", "", "folder of the region files (default: regions in edge.yaml)")
	f.StringVar(&a.url, "url", "", "public URL of the region, like https://africa.example.org (required)")
	f.StringVar(&a.httpURL, "http-url", "", "URL for plain HTTP clients if --url is https, like http://africa.example.org")
	f.StringVar(&a.title, "title", "", "display name, like Africa (Cape Town)")
	f.StringVar(&a.lat, "lat", "", "latitude of the servers in degrees, north positive (required)")
	f.StringVar(&a.lon, "lon", "", "longitude of the servers in degrees, east positive (required)")
	f.StringVar(&a.country, "country", "", "country code of the servers, like ZA")
	f.StringVar(&a.parent, "parent", "", "region to try before the origin on a cache miss")
	f.StringSliceVar(&a.continents, "continents", nil, "continents to serve, like AF")
	f.StringSliceVar(&a.countries, "countries", nil, "countries to serve, like ZA,NA")
	f.StringSliceVar(&a.networks, "networks", nil, "client networks to serve, like 192.0.2.0/24")
	f.StringSliceVar(&a.asns, "asns", nil, "autonomous systems to serve, like 64500")
	f.StringVar(&a.soft, "soft-rps", "", "requests per second above which excess clients go to their next region")
	f.StringVar(&a.hard, "hard-rps", "", "requests per second above which the region takes no new clients")
	f.StringVar(&a.state, "state", "", "serving, canary, draining or retired (default: serving)")
	f.StringVar(&a.share, "share", "", "percentage of its clients that a canary region serves")
	c.RunE = func(c *cobra.Command, args []string) error {
		folder := *dir
		if folder == "" {
			cfg, _ := settings.Read(*file, os.LookupEnv, nil) // only the regions folder matters here
			if folder = cfg.Regions; folder == "" {
				return cli.Usagef("the regions folder is required; give --regions, or --config with an edge.yaml that names it")
			}
		}
		if in := c.InOrStdin(); cli.IsTerminal(in) {
			if err := a.prompt(in, c.ErrOrStderr(), args[0]); err != nil {
				return err
			}
		}
		return a.add(c.OutOrStdout(), folder, region.Name(args[0]))
	}
	return c
}

// prompt asks the user for each missing field. An empty reply leaves the field unset.
func (a *regionDraft) prompt(in io.Reader, out io.Writer, name string) error {
	lines := bufio.NewScanner(in)
	for _, q := range []struct {
		value *string
		text  string
	}{{&a.url, "Public URL, like https://" + name + ".example.org"}, {&a.title, "Display name, like Africa (Cape Town)"},
		{&a.lat, "Latitude in degrees, north positive"}, {&a.lon, "Longitude in degrees, east positive"},
		{&a.country, "Country, like ZA"}} {
		if *q.value != "" {
			continue
		}
		fmt.Fprintf(out, "%s: ", q.text)
		if !lines.Scan() {
			return errors.Join(errors.New("the input ended early; nothing was written"), lines.Err())
		}
		*q.value = strings.TrimSpace(lines.Text())
	}
	if len(a.continents)+len(a.countries)+len(a.networks)+len(a.asns) == 0 {
		fmt.Fprint(out, "Continents to serve, like AF (leave empty to serve the nearest clients): ")
		if lines.Scan() {
			a.continents = strings.FieldsFunc(lines.Text(), func(r rune) bool { return r == ',' || r == ' ' })
		}
	}
	return lines.Err()
}

var plain = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9+./:_-]*$|^-?[0-9.]+$`)

// scalar formats s as a YAML scalar. It adds quotes if a parser could read s as something else.
func scalar(s string) string {
	if plain.MatchString(s) && !slices.Contains([]string{"no", "yes", "on", "off", "true", "false", "null", "y", "n"},
		strings.ToLower(s)) {
		return s
	}
	return strconv.Quote(s)
}

// text returns the content of the region file.
func (a *regionDraft) text() string {
	var b strings.Builder
	line := func(key, value string) {
		if value != "" {
			fmt.Fprintf(&b, "%s: %s\n", key, value)
		}
	}
	given := func(key, value string) string {
		if value == "" {
			return ""
		}
		return key + ": " + scalar(value)
	}
	list := func(key string, values []string) string {
		var texts []string
		for _, v := range values {
			texts = append(texts, scalar(strings.TrimSpace(v)))
		}
		if len(texts) == 0 {
			return ""
		}
		return key + ": [" + strings.Join(texts, ", ") + "]"
	}
	flow := func(parts ...string) string {
		if parts = slices.DeleteFunc(parts, func(s string) bool { return s == "" }); len(parts) == 0 {
			return ""
		}
		return "{" + strings.Join(parts, ", ") + "}"
	}
	if a.title != "" {
		line("title", strconv.Quote(a.title))
	}
	if a.url != "" {
		line("url", scalar(a.url))
	}
	if a.httpURL != "" {
		line("http_url", scalar(a.httpURL))
	}
	line("location", flow(given("lat", a.lat), given("lon", a.lon), given("country", a.country)))
	line("serves", flow(list("continents", a.continents), list("countries", a.countries), list("networks", a.networks),
		list("asns", a.asns)))
	line("capacity", flow(given("soft_rps", a.soft), given("hard_rps", a.hard)))
	for _, f := range [][2]string{{"parent", a.parent}, {"state", a.state}, {"share", a.share}} {
		if f[1] != "" {
			line(f[0], scalar(f[1]))
		}
	}
	return b.String()
}

func (a *regionDraft) add(w io.Writer, dir string, name region.Name) error {
	text := a.text()
	if text == "" {
		return cli.Usagef("give --url, --lat and --lon, or run the command on a terminal to be prompted")
	}
	m, err := region.Add(dir, name, []byte(text))
	path := filepath.Join(dir, string(name)+".yaml")
	var bad region.Problems
	switch {
	case errors.Is(err, fs.ErrExist):
		there := strings.TrimSuffix(err.Error(), ": "+fs.ErrExist.Error()) // the file may end in .yml
		return fmt.Errorf("%s already exists; edit it, or remove it first", there)
	case errors.As(err, &bad):
		return cli.Problems{err.Error(), "Nothing was written. The file would have been:\n" + strings.TrimSuffix(text, "\n")}
	case err != nil:
		return err
	}
	fmt.Fprintf(w, "wrote %s: %d regions, revision %s\n%s\n", path, len(m.Regions()), m.Revision(), text)
	fmt.Fprintf(w, "Nodes that watch this folder load it within seconds.\nNext:\n")
	fmt.Fprintf(w, "  1. Start the region's node. In its edge.yaml, set node: %[1]s-1 and region: %[1]s,\n"+
		"     point regions to this folder, and list another node in gossip.join.\n", name)
	r, _ := m.Region(name)
	if m.Network().Announced.AllowsURL(r.URL) {
		fmt.Fprintf(w, "  2. Other nodes need no file, because the URL matches announced.urls in network.yaml.\n"+
			"     Copy the file if they should keep the region while its nodes are down.\n")
	} else {
		fmt.Fprintf(w,
			"  2. Copy %s to the other nodes, because the URL does not match announced.urls in network.yaml.\n", path)
	}
	_, err = fmt.Fprintf(w, "  3. Run edge regions to confirm that all nodes run revision %s,\n"+
		"     and edge route ADDRESS to see where a client is sent.\n", m.Revision())
	return err
}
