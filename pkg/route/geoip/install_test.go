package geoip

import (
	"bytes"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/maxmind/mmdbwriter/mmdbtype"
	"github.com/oschwald/maxminddb-golang/v2"
)

// Install finds damage that lies beyond the records that Open samples.
func TestInstallReadsEveryRecord(t *testing.T) {
	france := mmdbtype.Map{"country": code("iso_code", "FR")}
	many := records{"133.0.0.0/8": france, "200.1.1.0/24": france}
	for i := range 2 * sample {
		many[fmt.Sprintf("8.%d.%d.0/24", i/100, 2*(i%100))] = mmdbtype.Map{"country": code("iso_code", "US")}
	}
	good := makeDB(t, "Test", many)

	brokenTree := bytes.Clone(good)
	treeEnd := 6 * int(openDB(t, good).places.current.Load().reader.Metadata.NodeCount)
	copy(brokenTree[treeEnd-6:], "\xff\xff\xff\xff\xff\xff")

	many["200.1.1.0/24"] = mmdbtype.Map{"country": mmdbtype.Uint32(7)}
	brokenRecord := makeDB(t, "Test", many)

	for _, test := range []struct {
		data             []byte
		country, problem string
	}{
		{good, "FR", "<nil>"},
		{brokenTree, "JP", "broken search tree"},
		{brokenRecord, "JP", "broken record of 200.1.1.0/24"},
	} {
		l := openDB(t, makeDB(t, "Test", cities))
		path := filepath.Join(filepath.Dir(l.Info().Path), "new")
		write(t, path, test.data)

		err := l.Install(t.Context(), path)
		l.Reload()
		country := l.Locate(netip.MustParseAddr("133.1.1.1")).Country
		if country != test.country || !strings.Contains(fmt.Sprint(err), test.problem) {
			t.Errorf("%s, %v; want %s, %s", country, err, test.country, test.problem)
		}
	}
}

func TestInitialFileServesUntilTheNextDownload(t *testing.T) {
	dir := t.TempDir()
	config := Config{Database: filepath.Join(dir, "downloaded"), Initial: filepath.Join(dir, "own"), Optional: true}
	own := makeDB(t, "Test", records{"133.0.0.0/8": mmdbtype.Map{"country": code("iso_code", "JP")}})
	write(t, config.Initial, own)

	openWanting := func(country string) *Locator {
		t.Helper()
		l, err := Open(config)
		if err != nil {
			t.Fatal(err)
		}

		l.Reload()
		if got := l.Locate(netip.MustParseAddr("133.1.1.1")).Country; got != country || l.Info().Err != "" {
			t.Errorf("%s from %+v, want %s", got, l.Info(), country)
		}
		return l
	}

	openWanting("JP")

	leftover := records{"133.0.0.0/8": mmdbtype.Map{"country": code("iso_code", "US")}}
	write(t, config.Database, makeDBBuiltAt(t, 1_600_000_000, "Test", leftover))

	path := filepath.Join(dir, "new")
	write(t, path, makeDB(t, "Test", records{"133.0.0.0/8": mmdbtype.Map{"country": code("iso_code", "FR")}}))
	if err := openWanting("JP").Install(t.Context(), path); err != nil {
		t.Fatal(err)
	}

	openWanting("FR")
	if now, _ := os.ReadFile(config.Initial); !bytes.Equal(now, own) {
		t.Error("the initial file has changed")
	}
}

func TestOlderThan(t *testing.T) {
	now := time.Now()
	built := func(kind string, daysAgo int) Info { return Info{Type: kind, Built: now.AddDate(0, 0, -daysAgo)} }

	for _, test := range []struct {
		next, old Info
		want      bool
	}{
		{built("a", 1), built("a", 1), false},
		{built("a", 2), built("a", 1), true},
		{built("b", 40), built("a", 1), false},
		{built("b", 100), built("a", 1), true},
		{built("b", 100), built("a", 200), false},
		{built("a", 1), built("a", -1000), false},
	} {
		if got := test.next.olderThan(test.old, now); got != test.want {
			t.Errorf("%+v after %+v: %v", test.next, test.old, got)
		}
	}
}

func TestOptionalDatabase(t *testing.T) {
	dir := t.TempDir()
	if _, err := Open(Config{Database: dir, Optional: true}); err == nil {
		t.Error("a folder was accepted")
	}

	path := filepath.Join(dir, "db.mmdb")
	l, err := Open(Config{Database: path, Optional: true})
	if err != nil {
		t.Fatal(err)
	}
	l.Reload()
	if l.Info() != (Info{}) {
		t.Errorf("a missing file: %+v", l.Info())
	}

	write(t, path, []byte("damaged"))
	l, err = Open(Config{Database: path, Optional: true})
	if err != nil || !strings.Contains(l.Info().Err, "not a MaxMind database") {
		t.Fatalf("a damaged file: %v", err)
	}

	data := makeDB(t, "Test", cities)
	if err := os.WriteFile(path, data, 0o644); err != nil {
		t.Fatal(err)
	}
	l.Reload()
	if info := l.Info(); info.Err != "" || info.Size != int64(len(data)) {
		t.Errorf("a repaired file: %+v", info)
	}
}

func TestCredits(t *testing.T) {
	asns := records{"133.0.0.0/8": {"autonomous_system_number": mmdbtype.Uint32(2500)}}
	for _, test := range []struct {
		file, places, asns string
		want               []Credit
	}{
		{"a.mmdb", "DBIP-City-Lite", "DBIP-ASN-Lite (compat=GeoLite2-ASN)", []Credit{dbipCredit}},
		{"a.mmdb", "DBIP-Country-Lite", "GeoLite2-ASN", []Credit{dbipCredit, maxmindCredit}},
		{"dbip.mmdb", "GeoLite2-City", "asn", []Credit{maxmindCredit}},
		{"dbip-city-ipv4.mmdb", "city ipv4", "asn", []Credit{dbipCredit}},
		{"a.mmdb", "GeoIP2-City", "GeoIP2-ISP", nil},
	} {
		dir := t.TempDir()
		cfg := Config{Database: filepath.Join(dir, test.file), ASN: filepath.Join(dir, "asn.mmdb")}
		write(t, cfg.Database, makeDB(t, test.places, cities))
		write(t, cfg.ASN, makeDB(t, test.asns, asns))

		l, err := Open(cfg)
		if err != nil {
			t.Fatal(err)
		}
		if got := l.Credits(); !slices.Equal(got, test.want) {
			t.Errorf("%+v: %v", test, got)
		}
	}
}

func TestRewrittenFileMayKeepItsTime(t *testing.T) {
	l := openDB(t, makeDB(t, "Test", cities))
	path, modified := l.Info().Path, l.places.seen.ModTime()

	if err := os.WriteFile(path, makeDB(t, "A longer type", cities), 0o644); err != nil {
		t.Fatal(err)
	}
	if err := os.Chtimes(path, modified, modified); err != nil {
		t.Fatal(err)
	}

	l.Reload()
	if l.Info().Type != "A longer type" {
		t.Errorf("%+v", l.Info())
	}
}

func TestCreditByDescription(t *testing.T) {
	for text, want := range map[string]Credit{"DB-IP.com - IP to City": dbipCredit, "GeoLite2 City": maxmindCredit} {
		if got := creditFor(maxminddb.Metadata{Description: map[string]string{"en": text}}, "a.mmdb"); got != want {
			t.Errorf("%s: %v", text, got)
		}
	}
}

// A successor with 5/8 of the addresses replaces a damaged file. One with 3/8 does not.
func TestSuccessorMustCoverHalf(t *testing.T) {
	japan := code("country_code", "JP")

	for network, accepted := range map[string]bool{"128.0.0.0/4": true, "128.0.0.0/5": false} {
		l := openDB(t, makeDB(t, "Test", records{"128.0.0.0/3": japan}))
		write(t, l.Info().Path, []byte("damaged"))
		l.Reload()

		path := l.Info().Path + ".new"
		write(t, path, makeDB(t, "Test", records{network: japan, "144.0.0.0/6": japan}))
		if err := l.Install(t.Context(), path); (err == nil) != accepted || (l.Info().Err == "") != accepted {
			t.Errorf("%s: %v, %+v", network, err, l.Info())
		}
	}
}
