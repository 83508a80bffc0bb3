package ctl

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"mirrornet/pkg/cli"
	"mirrornet/pkg/geo"
	"mirrornet/pkg/region"
	"mirrornet/pkg/words"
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
		Example: `  edge regions add africa --url https://africa.example.org --country ZA
  edge regions add africa --regions network`,
		Args: cli.Args(cobra.ExactArgs(1))}
	var a regionDraft
	f := c.Flags()
	read := configFlag(c)
	dir := f.String("regions", "", "`folder` of the region files (default: regions in edge.yaml)")
	f.StringVar(&a.url, "url", "", "public `URL` of the region, like https://africa.example.org (required)")
	f.StringVar(&a.httpURL, "http-url", "",
		"`URL` for plain HTTP clients if --url is https, like http://africa.example.org")
	f.StringVar(&a.title, "title", "", "display `name`, like Africa (Cape Town)")
	f.StringVar(&a.lat, "lat", "",
		"latitude of the servers in `degrees`, north positive (default: the country's centre)")
	f.StringVar(&a.lon, "lon", "",
		"longitude of the servers in `degrees`, east positive (default: the country's centre)")
	f.StringVar(&a.country, "country", "", "country `code` of the servers, like ZA (required without --lat and --lon)")
	f.StringVar(&a.parent, "parent", "", "`region` to try before the origin on a cache miss")
	f.StringSliceVar(&a.continents, "continents", nil, "`continents` to serve, like AF")
	f.StringSliceVar(&a.countries, "countries", nil, "`countries` to serve, like ZA,NA")
	f.StringSliceVar(&a.networks, "networks", nil, "client `networks` to serve, like 192.0.2.0/24")
	f.StringSliceVar(&a.asns, "asns", nil, "`numbers` of autonomous systems to serve, like 64500")
	f.StringVar(&a.soft, "soft-rps", "", "`requests` per second above which excess clients go to their next region")
	f.StringVar(&a.hard, "hard-rps", "", "`requests` per second above which the region takes no new clients")
	f.StringVar(&a.state, "state", "", "`state` of the region: serving, canary, draining or retired (default: serving)")
	f.StringVar(&a.share, "share", "", "`percentage` of its clients that a canary region serves")
	c.RunE = func(c *cobra.Command, args []string) error {
		folder := *dir
		if folder == "" {
			cfg, _ := read() // only the regions folder matters here
			folder = cfg.Regions
		}
		if folder == "" {
			return cli.Usagef("the regions folder is required; give --regions, or --config with an edge.yaml that names it")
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
	}{
		{&a.url, "Public URL, like https://" + name + ".example.org"},
		{&a.title, "Display name, like Africa (Cape Town)"},
		{&a.lat, "Latitude in degrees, north positive (empty for the country's centre)"},
		{&a.lon, "Longitude in degrees, east positive (empty for the country's centre)"},
		{&a.country, "Country, like ZA"},
	} {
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
		parts = slices.DeleteFunc(parts, func(s string) bool { return s == "" })
		if len(parts) == 0 {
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

// locate places the region at the centre of its country, unless it has coordinates.
func (a *regionDraft) locate() error {
	a.country = strings.ToUpper(a.country)
	if a.country == "" || a.lat != "" || a.lon != "" {
		return nil
	}

	centre, known := geo.CountryPoint(a.country)
	if !known {
		return cli.Usagef("--country %q has no known centre; write a code like ZA, or give --lat and --lon", a.country)
	}

	a.lat, a.lon = fmt.Sprintf("%.2f", centre.Lat()), fmt.Sprintf("%.2f", centre.Lon())
	return nil
}

// add writes the region's file into dir and prints the next steps.
func (a *regionDraft) add(w io.Writer, dir string, name region.Name) error {
	if err := a.locate(); err != nil {
		return err
	}

	text := a.text()
	if text == "" {
		return cli.Usagef("give --url and --country, or run the command on a terminal to be prompted")
	}

	m, err := region.Add(dir, name, []byte(text))
	_, isInvalid := errors.AsType[region.Problems](err)
	switch {
	case errors.Is(err, fs.ErrExist):
		there := strings.TrimSuffix(err.Error(), ": "+fs.ErrExist.Error()) // the file may end in .yml
		return fmt.Errorf("%s already exists; edit it, or remove it first", there)
	case isInvalid:
		return cli.Problems{err.Error(), "Nothing was written. The file would have been:\n" + strings.TrimSuffix(text, "\n")}
	case err != nil:
		return err
	}

	path := filepath.Join(dir, string(name)+".yaml")
	fmt.Fprintf(w, "wrote %s: %s, revision %s\n%s\n", path, words.Count(len(m.Regions()), "region"), m.Revision(), text)
	fmt.Fprintf(w, addSteps, scalar(dir), name)

	r, _ := m.Region(name)
	if m.Network().Announced.AllowsURL(r.URL) {
		_, err = fmt.Fprintln(w, "If you manage the files by hand, give the file to the region's nodes.\n"+
			"Other nodes need no file, because the URL matches announced.urls in network.yaml.")
		return err
	}

	_, err = fmt.Fprintf(w, "If you manage the files by hand, the region's nodes need the file.\n"+
		"Copy %s to the other nodes too, because the URL does not match announced.urls in network.yaml.\n", path)
	return err
}

const addSteps = `Next:
  1. Send the folder to all nodes: edge regions apply %s
  2. Invite the region's first node: edge invite --region %s
  3. Run the printed command on the new machine, and start its node.

`
