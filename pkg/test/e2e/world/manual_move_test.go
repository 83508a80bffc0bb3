//go:build linux

package world

import (
	"fmt"
	"regexp"
	"strings"
	"time"
)

// recordChange matches a line in which edge check --live tells a record to delete or to add.
var recordChange = regexp.MustCompile(`(?m)^(delete|add) +(.+\n)`)

// asiaMoves gives asia's machine another address, as the page says. The check must fail until the provider has made the
// change that it prints, and then pass.
func asiaMoves(x *example) {
	x.setUp()
	x.drain()

	asia := x.machines["asia-1"]
	x.stopEdge(asia)
	if err := asia.ns.do(func() error { return up("world", asia.spare) }); err != nil {
		x.Fatal(err)
	}

	x.output(asia, fmt.Sprintf("sed -i 's/%s/%s/g' edge.yaml /etc/nginx/conf.d/mirrornet.conf", x.fronts[1].addr, asia.spare))

	var changed time.Time
	for _, block := range shellBlock.FindAllStringSubmatch(x.section(moveHeading), -1) {
		mark, commands, want := block[1], block[2], block[3]
		if !recordChange.MatchString(want) {
			x.runBlock(mark, commands, want)
			continue
		}

		x.runBlock(mark, "! "+commands, want) // its exit status must tell of the failure too
		x.changeRecords(want)
		changed = time.Now()
	}

	if changed.IsZero() {
		x.Fatal("the page shows no record to change")
	}
	x.f.add("the check passed after the change", 0, time.Since(changed))

	x.fronts[1].addr = asia.spare.String()
	x.wantNoFailure(x.startVisits().end())
}

// stopEdge ends the process that has a machine's admin port, and waits until it is gone.
func (x *example) stopEdge(m *machine) {
	x.output(m, `pid=$(ss -Hltnp 'sport = :9080' | grep -oPm1 'pid=\K\d+')
		kill "$pid"
		tail --pid "$pid" -f /dev/null`)
}

// changeRecords lets the provider follow the output of edge check --live.
func (x *example) changeRecords(output string) {
	for _, change := range recordChange.FindAllStringSubmatch(output, -1) {
		if change[1] == "delete" {
			x.delegated = strings.Replace(x.delegated, change[2], "", 1)
		} else {
			x.delegated += change[2]
		}
	}
	x.provider.publish(x.T, x.delegated)
}
