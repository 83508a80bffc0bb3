package geoip

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"net/netip"
	"time"

	"mirrornet/pkg/util/geo"
	"mirrornet/pkg/util/ip4in6"
)

// Config configures a Locator.
type Config struct {
	// Database is the path of a City or Country .mmdb file. If it is empty, all locations are unknown.
	Database string
	// Optional lets Open succeed although Database is missing or invalid, because a download will supply it.
	Optional bool
	// Initial is the path of a file that is used until the next download, if an Optional Database is missing or older.
	// It is never written.
	Initial string
	// ASN is the path of an ASN .mmdb file. If it is empty, all ASNs are unknown.
	ASN string
	// CheckEvery is the interval between checks for changed files. The default is 5 s.
	CheckEvery time.Duration
	// OldAfter is the database age from which a warning is logged daily. The default is [OldAfter].
	OldAfter time.Duration
	// Logger gets one record per replacement and per distinct load error. The default is slog.Default.
	Logger *slog.Logger
	// OnChange, if set, is called after a database is replaced. It must not block.
	OnChange func()
}

// Info describes a database in use.
type Info struct {
	Path   string // "" without a database
	Type   string // from the metadata, such as "GeoLite2-City"
	Built  time.Time
	Loaded time.Time
	Size   int64  // bytes, in the file and in memory
	Credit Credit // zero if the publisher is unknown
	// Err is the reason why the file on disk was rejected. It is "" if that file is in use.
	Err string
}

// A Locator locates addresses. It is safe for concurrent use.
type Locator struct {
	cfg    Config
	places file
	asns   file
}

// Open opens the databases. The error names the file and what is wrong with it.
func Open(cfg Config) (*Locator, error) {
	if cfg.CheckEvery <= 0 {
		cfg.CheckEvery = 5 * time.Second
	}
	if cfg.OldAfter <= 0 {
		cfg.OldAfter = OldAfter
	}
	cfg.Logger = cmp.Or(cfg.Logger, slog.Default())
	l := &Locator{
		cfg:    cfg,
		places: file{path: cfg.Database, optional: cfg.Optional, initial: cfg.Initial},
		asns:   file{path: cfg.ASN, kind: numbers},
	}
	for _, f := range l.files() {
		if err := f.open(); err != nil {
			return nil, fmt.Errorf("geoip: %w", err)
		}
	}
	return l, nil
}

// files returns the configured files.
func (l *Locator) files() (list []*file) {
	for _, f := range []*file{&l.places, &l.asns} {
		if f.path != "" {
			list = append(list, f)
		}
	}
	return list
}

// Locate returns the location of an address. It returns the zero Place if the address is not public or is in no
// database.
func (l *Locator) Locate(client netip.Addr) (place geo.Place) {
	client, _ = ip4in6.Unwrap(client.Unmap().WithZone(""))
	if !public(client) {
		return geo.Place{}
	}
	if db := l.places.current.Load(); db != nil {
		place = db.locate(client)
	}
	if db := l.asns.current.Load(); db != nil {
		place.ASN = db.locate(client).ASN
	}
	return place
}

// Info describes the location database.
func (l *Locator) Info() Info { return l.places.info() }

// ASNInfo describes the database of autonomous systems.
func (l *Locator) ASNInfo() Info { return l.asns.info() }

// Run reloads changed files and warns about old or missing databases. It returns nil when ctx ends.
func (l *Locator) Run(ctx context.Context) error {
	files := l.files()
	if l.places.path == "" {
		missing, _ := l.Info().Problem(time.Now())
		l.cfg.Logger.Warn("clients cannot be placed", "why", missing.String())
	}
	if len(files) == 0 {
		<-ctx.Done()
		return nil
	}
	tick := time.NewTicker(l.cfg.CheckEvery)
	defer tick.Stop()
	day := time.NewTicker(24 * time.Hour)
	defer day.Stop()
	l.warn(files)
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
			l.Reload()
		case <-day.C:
			l.warn(files)
		}
	}
}

// Reload loads the files that have changed. [Locator.Run] calls it regularly.
func (l *Locator) Reload() {
	for _, f := range l.files() {
		if f.check(l.cfg.Logger) {
			l.changed()
		}
	}
}

func (l *Locator) changed() {
	if l.cfg.OnChange != nil {
		l.cfg.OnChange()
	}
}

// warn logs each old database, so that a forgotten update is noticed.
func (l *Locator) warn(files []*file) {
	for _, f := range files {
		info := f.info()
		age := time.Since(info.Built)
		if info.Path != "" && age > l.cfg.OldAfter {
			l.cfg.Logger.Warn("GeoIP database is old, so locations may be wrong; update the file", "path", info.Path,
				"type", info.Type,
				"built", info.Built, "days", int(age/(24*time.Hour)))
		}
	}
}
