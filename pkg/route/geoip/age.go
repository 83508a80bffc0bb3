package geoip

import (
	"fmt"
	"time"
)

// OldAfter is the default age at which a database counts as old.
const OldAfter = 90 * 24 * time.Hour

// Warning describes a missing, rejected or old database and how to fix it. It returns "" if there is no problem.
func (i Info) Warning(now time.Time) string {
	switch age := now.Sub(i.Built); {
	case i.Path == "":
		return "no GeoIP database is set, so clients cannot be placed and go to the home region, unless a region rule " +
			"matches; set a City or Country database"
	case i.Err != "":
		return fmt.Sprintf("the GeoIP database built on %s stays in use, because the new file was rejected (%s); "+
			"replace the file", i.Built.UTC().Format(time.DateOnly), i.Err)
	case age > OldAfter:
		return fmt.Sprintf("the GeoIP database %s is %d days old, so locations may be wrong; update the file", i.Path,
			int(age/(24*time.Hour)))
	}
	return ""
}
