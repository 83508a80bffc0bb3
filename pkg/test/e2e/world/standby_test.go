//go:build linux

package world

import (
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"syscall"
	"time"

	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/test/kit/editedsample"
)

const (
	// followLimit is the limit for all nodes to follow a promotion, or an origin that is back.
	followLimit = 10 * time.Second

	humanGene, mouseGene = "ENSG00000139618", "ENSMUSG00000002413"
	otherMouseGene       = "ENSMUSG00000041147" // never requested while an origin has it
)

// standbyHasOtherData stops the leading origin twice: while the standby lacks a species, and while it has an older
// release. No client may get the standby's "not found", or the older release before an operator asks for it.
func standbyHasOtherData(r *round) {
	report, err := r.report(r.nodes[0])
	if err != nil {
		r.World.t.Fatal(err)
	}
	release := report.Catalogue.Release
	number, _ := strconv.Atoi(release)
	older := strconv.Itoa(number - 1)

	r.replaceStandby(`DELETE FROM "mirrornet.databases" WHERE name LIKE 'mus_musculus%'`, status.OtherData)
	r.wantHits(release)
	r.withoutLeader(func() {
		r.wantHits(release)
		r.wantEverywhere("/lookup/id/"+otherMouseGene, "", http.StatusServiceUnavailable, "")
		r.wantEverywhere("/lookup/id", batchOf(humanGene, otherMouseGene), http.StatusServiceUnavailable, "")
	})
	r.noFailures("clients failed beside a standby that has their species", r.collect(), anybody)

	r.t.hits.Store(true) // an older release serves no miss
	defer r.t.hits.Store(false)
	r.replaceStandby(editedsample.SetRelease(number-1), status.Excluded)
	r.withoutLeader(func() {
		r.wantHits(release)
		r.wantEverywhere("/lookup/id/"+otherMouseGene, "", http.StatusServiceUnavailable, "")

		if _, err := r.command(r.in("asia")[0], "promote"); err != nil {
			r.failf("%v", err)
		}
		r.f.add("promoted", followLimit, r.awaitRelease(older))
		r.wantEverywhere("/lookup/id/"+humanGene, "", http.StatusOK, older)
	})
	r.f.add("back", followLimit, r.awaitRelease(release))
	r.wantHits(release)

	r.replaceStandby("", status.SameData)
}

// replaceStandby restarts the second origin with the sample after an SQL statement, or with the plain sample. It waits
// until every node knows the standby's role.
func (r *round) replaceStandby(statement string, role status.Role) {
	flags := []string{"--sample"}
	if statement != "" {
		flags = []string{"--db", editedsample.File(r.World.t, statement)}
	}

	r.origins[1].process().kill(syscall.SIGKILL)
	r.serveAPI(r.origins[1], flags...)

	r.awaitReports(fmt.Sprintf("the standby's role is %q", role), func(s status.Report) bool {
		return s.Origins[1].Role == role && (role == status.Excluded || s.Origins[1].State == "serving")
	})
	for _, h := range r.nodes {
		if got := r.metric(h, "mirrornet_origins_differing"); (got == 1) != role.Differs() {
			r.failf("%s counts %d differing origins, and its standby's role is %q", h.name, got, role)
		}
	}
}

// withoutLeader kills the first origin, runs check once the outage has lasted a while, and starts the origin again.
func (r *round) withoutLeader(check func()) {
	r.origins[0].process().kill(syscall.SIGKILL)
	r.wait(hold)
	check()

	r.startOrigin(0)
	r.awaitReports("the first origin serves", func(s status.Report) bool { return s.Origins[0].State == "serving" })
}

func (r *round) awaitRelease(release string) time.Duration {
	return r.awaitReports("release "+release, func(s status.Report) bool { return s.Catalogue.Release == release })
}

// awaitReports waits until the report of each node has matched, and returns how long that took.
func (r *round) awaitReports(what string, matches func(status.Report) bool) (took time.Duration) {
	for _, h := range r.nodes {
		took += r.within(time.Minute, what+" on "+h.name, func() error {
			report, err := r.report(h)
			if err == nil && !matches(report) {
				err = fmt.Errorf("it has release %s and the origins %+v", report.Catalogue.Release, report.Origins)
			}
			return err
		})
	}
	return took
}

func batchOf(ids ...string) string { return `{"ids":["` + strings.Join(ids, `","`) + `"]}` }

// wantHits requests genes of both species, alone and in a batch. The first call stores them.
func (r *round) wantHits(release string) {
	r.wantEverywhere("/lookup/id/"+humanGene, "", http.StatusOK, release)
	r.wantEverywhere("/lookup/id/"+mouseGene, "", http.StatusOK, release)
	r.wantEverywhere("/lookup/id", batchOf(humanGene, mouseGene), http.StatusOK, release)
}

// wantEverywhere checks the status and the release of every node's response. With a body, the method is POST. A null
// is a batch's "not found", which is never expected.
func (r *round) wantEverywhere(target, body string, code int, release string) {
	onAll(r.nodes, func(_ int, h *host) {
		got := send(r.patient, h, call{target, body})
		if got.err != nil || got.status != code || got.release() != release || got.has(mouseGene+`":null`) {
			r.failf("%v; want %d of release %q", got, code, release)
		}
	})
}
