package loopback

import (
	"fmt"
	"path/filepath"

	"mirrornet/pkg/util/shellquote"
)

// printTour prints a link or a command for each thing that the network does.
func (d *demo) printTour() {
	say := func(format string, args ...any) { fmt.Fprintf(d.Out, format+"\n", args...) }
	europe := d.builtinRegions()[0]

	say("An origin and three regions are running. Ctrl-C stops them. Their files and logs are in %s/.",
		shellquote.Word(filepath.Clean(d.Dir)))

	links := "Open the links in a browser."
	if d.Make {
		links = "Open the links in a browser, or use curl as in README.md."
	}
	say("%s Run commands in a second terminal here.\n", links)

	say("1. Open the dashboard as a visitor from elsewhere, and be redirected to the nearest region:")
	for _, v := range visitors {
		say("     %-33s %s goes to %s", "http://"+d.visitorHost(v)+"/", v.city, v.nearest)
	}

	say("2. See the same answer come from the origin, from memory, and from a region's memcached:")
	say("     %s", d.tiersURL())
	if !hasMemcached() {
		say("   %s", installMemcached)
	}

	say("3. List the members that gossip has found:")
	say("     %s", shellLine(typed(d.Edge), "members", "--admin", europe.admin()))

	say("4. Open the map at http://%s/network and stop asia. Tokyo then goes to useast:", d.visitorHost(berlin))
	say("     kill -9 $(cat %s)", shellquote.Word(d.pidFile("edge-asia")))
	say("   Start asia again, and Tokyo's link leads back to it:")
	say("     %s &", d.edgeCommand("asia"))

	brazil := place{"brazil", 8085 + d.Offset}
	say("5. Add a region with one file of three lines. It then serves São Paulo and nearby countries:")
	say(`     printf '%%s\n' 'title: Brazil' 'url: %s' \`, brazil.url())
	say("       'location: {lat: -23.55, lon: -46.63, country: BR}' >%s",
		shellquote.Word(filepath.Join(d.Dir, "regions", "brazil.yaml")))
	say("     %s &\n", d.edgeCommand(brazil.region))

	say("Straight to europe: %s/  For operators: http://%s/", europe.url(), europe.admin())
}
