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

	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/geo"
	"mirrornet/pkg/util/shellquote"
	"mirrornet/pkg/util/words"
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
	var d regionDraft
	f := c.Flags()
	read := configFlag(c)
	dir := f.String("regions", "", "`folder` of the region files (default: regions in edge.yaml)")
	f.StringVar(&d.url, "url", "", "public `URL` of the region, like https://africa.example.org (required)")
	f.StringVar(&d.httpURL, "http-url", "",
		"`URL` for plain HTTP clients if --url is https, like http://africa.example.org")
	f.StringVar(&d.title, "title", "", "display `name`, like Africa (Cape Town)")
	f.StringVar(&d.lat, "lat", "",
		"latitude of the servers in `degrees`, north positive (default: the country's centre)")
	f.StringVar(&d.lon, "lon", "",
		"longitude of the servers in `degrees`, east positive (default: the country's centre)")
	f.StringVar(&d.country, "country", "", "country `code` of the servers, like ZA (required without --lat and --lon)")
	f.StringVar(&d.parent, "parent", "", "`region` to try before the origin on a cache miss")
	f.StringSliceVar(&d.continents, "continents", nil, "`continents` to serve, like AF")
	f.StringSliceVar(&d.countries, "countries", nil, "`countries` to serve, like ZA,NA")
	f.StringSliceVar(&d.networks, "networks", nil, "client `networks` to serve, like 192.0.2.0/24")
	f.StringSliceVar(&d.asns, "asns", nil, "`numbers` of autonomous systems to serve, like 64500")
	f.StringVar(&d.soft, "soft-rps", "", "`requests` per second above which excess clients go to their next region")
	f.StringVar(&d.hard, "hard-rps", "", "`requests` per second above which the region takes no new clients")
	f.StringVar(&d.state, "state", "", "`state` of the region: serving, canary, draining or retired (default: serving)")
	f.StringVar(&d.share, "share", "", "`percentage` of its clients that a canary region serves")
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
			if err := d.prompt(in, c.ErrOrStderr(), args[0]); err != nil {
				return err
			}
		}
		return d.add(c.OutOrStdout(), folder, region.Name(args[0]), sameNodeFlags(c))
	}
	return c
}

// prompt asks the user for each missing field. An empty reply leaves the field unset.
func (d *regionDraft) prompt(in io.Reader, out io.Writer, name string) error {
	lines := bufio.NewScanner(in)
	for _, q := range []struct {
		value *string
		text  string
	}{
		{&d.url, "Public URL, like https://" + name + ".example.org"},
		{&d.title, "Display name, like Africa (Cape Town)"},
		{&d.lat, "Latitude in degrees, north positive (empty for the country's centre)"},
		{&d.lon, "Longitude in degrees, east positive (empty for the country's centre)"},
		{&d.country, "Country, like ZA"},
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

	if len(d.continents)+len(d.countries)+len(d.networks)+len(d.asns) == 0 {
		fmt.Fprint(out, "Continents to serve, like AF (leave empty to serve the nearest clients): ")
		if lines.Scan() {
			d.continents = strings.FieldsFunc(lines.Text(), func(r rune) bool { return r == ',' || r == ' ' })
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
func (d *regionDraft) text() string {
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

	if d.title != "" {
		line("title", strconv.Quote(d.title))
	}
	if d.url != "" {
		line("url", scalar(d.url))
	}
	if d.httpURL != "" {
		line("http_url", scalar(d.httpURL))
	}

	line("location", flow(given("lat", d.lat), given("lon", d.lon), given("country", d.country)))
	line("serves", flow(list("continents", d.continents), list("countries", d.countries), list("networks", d.networks),
		list("asns", d.asns)))
	line("capacity", flow(given("soft_rps", d.soft), given("hard_rps", d.hard)))
	for _, f := range [][2]string{{"parent", d.parent}, {"state", d.state}, {"share", d.share}} {
		if f[1] != "" {
			line(f[0], scalar(f[1]))
		}
	}

	return b.String()
}

// locate places the region at the centre of its country, unless it has coordinates.
func (d *regionDraft) locate() error {
	d.country = strings.ToUpper(d.country)
	if d.country == "" || d.lat != "" || d.lon != "" {
		return nil
	}

	centre, known := geo.CountryPoint(d.country)
	if !known {
		return cli.Usagef("--country %q has no known centre; write a code like ZA, or give --lat and --lon", d.country)
	}

	d.lat, d.lon = fmt.Sprintf("%.2f", centre.Lat()), fmt.Sprintf("%.2f", centre.Lon())
	return nil
}

// printLocation tells where a new region lies. If that is its country's centre, it also tells how to move it.
func printLocation(w io.Writer, r region.Region, howToMove string) {
	const roundingKm = 1

	centre, _ := geo.CountryPoint(r.Country)
	if r.Location.DistanceKm(centre) > roundingKm {
		fmt.Fprintf(w, "Region %s lies at %s.\n", r.Name, r.Location)
		return
	}

	fmt.Fprintf(w, "Region %s lies at %s, the centre of its country (%s). Clients are routed by that point.\n",
		r.Name, r.Location, r.Country)
	fmt.Fprintf(w, "--lat and --lon give a new region its servers' own point. To move this one, %s.\n", howToMove)
}

// add writes the region's file into dir and prints the next steps, whose commands end with the flags in sameNode.
func (d *regionDraft) add(w io.Writer, dir string, name region.Name, sameNode string) error {
	if err := d.locate(); err != nil {
		return err
	}

	text := d.text()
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

	r, _ := m.Region(name)
	printLocation(w, r, "edit location in "+path)
	for _, text := range settings.RegionWarnings(m) {
		fmt.Fprintln(w, "warning:", text)
	}

	fmt.Fprintf(w, addSteps, shellquote.Word(dir), name, sameNode)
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
  1. Send the folder to all nodes: edge regions apply %[1]s%[3]s
  2. Invite the region's first node: edge invite --region %[2]s%[3]s
  3. Run the printed command on the new machine, and start its node.

`
