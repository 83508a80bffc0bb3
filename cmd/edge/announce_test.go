package main

import (
	"fmt"
	"strings"
	"testing"
)

// All nodes learn an announced region and its changes. A forbidden announcement is rejected and reported.
func TestAnnouncedRegions(t *testing.T) {
	parallelWithoutDetector(t)
	f := newFleet(t)
	europe, asia := f.start(t, "europe", twoRegionFiles), f.start(t, "asia", twoRegionFiles)
	africa := f.start(t, "africa", threeRegionFiles)
	for _, n := range []*testNode{europe, asia} {
		n.expectOutput("africa  serving  1      http://africa.example.test  announced", "regions")
	}
	for _, r := range europe.status().Regions {
		if r.Announced != (r.Name == "africa") {
			t.Errorf("%s is announced: %v", r.Name, r.Announced)
		}
	}
	// Files and announcements make the same map, so all nodes run one revision.
	europe.expectOutput("All 3 nodes run revision "+europe.status().Revision, "regions")

	// A change to the announced file reaches all nodes.
	for i := range 3 {
		title := fmt.Sprint("Africa ", i)
		africa.write("africa.yaml", africaFile+"title: "+title+"\n")
		for _, n := range []*testNode{europe, asia} {
			n.expectPage(n.config.HTTP, "/.well-known/mirrors.json", title)
		}
	}

	for what, text := range map[string][2]string{
		"the whole Internet": {africaFile + "title: claims\nserves: {networks: [0.0.0.0/0]}\n",
			"serves claims the whole Internet, 0.0.0.0/0"},
		"a foreign URL": {strings.Replace(africaFile, "africa.example.test", "africa.evil.test", 1),
			"url http://africa.evil.test matches none of announced.urls"},
		"another's hostname": {strings.Replace(africaFile, "africa.example.test", "asia.example.test", 1),
			"hostname asia.example.test is already used by region asia"},
		"a canonical hostname": {strings.Replace(africaFile, "africa.example.test", "rest.example.test", 1),
			"hostname rest.example.test is a canonical hostname"},
	} {
		text[0] = strings.Replace(text[0], "serves: {continents: [AF]}\ntitle: claims\n", "title: claims\n", 1)
		africa.write("africa.yaml", text[0])
		if what == "another's hostname" || what == "a canonical hostname" {
			// Rename the conflicting hostnames locally, or the node would reject its own files.
			africa.write("asia.yaml", strings.Replace(asiaFile, "asia.example.test", "asia2.example.test", 1))
			africa.write("network.yaml", strings.Replace(networkFile, "rest.example.test", "rest2.example.test", 1))
		}
		for _, n := range []*testNode{europe, asia} {
			n.eventually(what, func() error {
				regions := n.command("regions")
				if got := n.status().Regions; len(got) != 2 {
					return fmt.Errorf("it is still there: %v", got)
				}
				if err := contains(regions, text[1]); err != nil {
					return err
				}
				if err := contains(n.get(n.config.Admin, "/metrics"), `use="refused"} 1`); err != nil {
					return err
				}
				return contains(n.log.String(), text[1])
			})
			n.await("europe", func() string { return n.routes("196.216.2.1") }) // the home of unlocated clients
		}
		africa.write("asia.yaml", asiaFile)
		africa.write("network.yaml", networkFile)
		africa.write("africa.yaml", africaFile)
		for _, n := range []*testNode{europe, asia} {
			n.expectOutput("http://africa.example.test  announced", "regions")
		}
	}

	// The region drains itself through its own file.
	africa.write("africa.yaml", africaFile+"state: draining\n")
	asia.expectOutput("africa  draining", "regions")
}
