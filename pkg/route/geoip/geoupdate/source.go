package geoupdate

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"net/url"
	"regexp"
	"strings"
	"time"
)

// The names of DB-IP's free databases in the setting geo.update.
const (
	DBIPCity    = "dbip"
	DBIPCountry = "dbip-country"
)

// namedSources maps a name to its URL. DB-IP publishes a file for each month, sometimes a few days late.
var namedSources = map[string]string{
	DBIPCity:    "https://download.db-ip.com/free/dbip-city-lite-{year}-{month}.mmdb.gz",
	DBIPCountry: "https://download.db-ip.com/free/dbip-country-lite-{year}-{month}.mmdb.gz",
}

const sourceAdvice = "write dbip, dbip-country or a URL like https://example.org/city.mmdb.gz"

// plainWord matches values that are too simple to hold a URL's credentials, so that an error may repeat them.
var plainWord = regexp.MustCompile(`^[\w -]{1,20}$`)

// A Source is where databases are downloaded from. The zero Source turns updates off.
type Source struct {
	name     string // safe to show
	template string // the URL; it may hold credentials, {year} and {month}
}

// ErrNeedsAccount refuses a source that only its own tool can download from.
var ErrNeedsAccount = errors.New("MaxMind needs an account")

// ParseSource parses the setting geo.update. Its errors never repeat a URL.
func ParseSource(text string) (Source, error) {
	word := strings.Replace(strings.ToLower(text), "db-ip", "dbip", 1)
	switch word {
	case "", "off", "none", "no", "false":
		return Source{}, nil
	case DBIPCity, DBIPCountry:
		return Source{name: word, template: namedSources[word]}, nil
	case "maxmind", "geolite", "geolite2":
		return Source{}, ErrNeedsAccount
	}

	if plainWord.MatchString(text) {
		return Source{}, fmt.Errorf("%q is not a source; %s", text, sourceAdvice)
	}

	source := Source{template: text}
	address := source.url(time.Time{})
	if strings.ContainsAny(address, "{}") {
		return Source{}, errors.New("the URL has an unknown placeholder; write {year} or {month}")
	}

	u, err := url.Parse(address)
	if err != nil || (u.Scheme != "http" && u.Scheme != "https") || u.Hostname() == "" {
		return Source{}, errors.New("the value is not an http or https URL; " + sourceAdvice)
	}

	// An unescaped / ? or # in a password ends the host early. The password would then be shown as the host.
	_, afterScheme, _ := strings.Cut(address, "://")
	hostEnd := strings.IndexAny(afterScheme, "/?#")
	mayHavePassword := u.User != nil || strings.Contains(u.Host, ":")
	if mayHavePassword && hostEnd >= 0 && strings.Contains(afterScheme[hostEnd:], "@") {
		return Source{}, errors.New("the URL is ambiguous; write / ? # @ in a password or path as %2F %3F %23 %40")
	}

	source.name = u.Scheme + "://" + u.Host
	return source, nil
}

// Enabled reports whether there is anything to download.
func (s Source) Enabled() bool { return s.template != "" }

// String returns the source's name, or the scheme and host of its URL. Publishers put keys in all other parts.
func (s Source) String() string { return s.name }

// monthly reports whether the source has one file for each month.
func (s Source) monthly() bool { return strings.Contains(s.template, "{month}") }

// url returns the URL of the file for the given month.
func (s Source) url(month time.Time) string {
	return strings.NewReplacer("{year}", month.Format("2006"), "{month}", month.Format("01")).Replace(s.template)
}

// hashURL identifies a URL in stored data without revealing its credentials.
func hashURL(address string) string {
	sum := sha256.Sum256([]byte(address))
	return hex.EncodeToString(sum[:8])
}
