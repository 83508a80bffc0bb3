package geoip

import (
	"time"

	"mirrornet/pkg/protocol/problem"
)

// OldAfter is the default age at which a database counts as old.
const OldAfter = 90 * 24 * time.Hour

// Problem describes a missing, rejected or old database and how to fix it. It returns false if all is well.
func (i Info) Problem(now time.Time) (problem.Problem, bool) {
	switch age := now.Sub(i.Built); {
	case i.Path == "":
		return problem.New(problem.GeoIPMissing, "", "no GeoIP database is set, so clients cannot be placed and go to "+
			"the home region, unless a region rule matches").Advise("set a City or Country database"), true
	case i.Err != "":
		return problem.New(problem.GeoIPOutdated, "", "the GeoIP database built on %s stays in use, because the new "+
			"file was rejected (%s)", i.Built.UTC().Format(time.DateOnly), i.Err).Advise("replace the file"), true
	case age > OldAfter:
		return problem.New(problem.GeoIPOutdated, "", "the GeoIP database %s is %d days old, so locations may be wrong",
			i.Path, int(age/(24*time.Hour))).Advise("update the file"), true
	}
	return problem.Problem{}, false
}
