package geoip

import (
	"context"
	"log/slog"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/maxmind/mmdbwriter/mmdbtype"

	"mirrornet/pkg/test/kit/logtest"
)

// A running Locator follows valid replacements of its file and survives invalid ones.
func TestHotSwap(t *testing.T) {
	path := filepath.Join(t.TempDir(), "db.mmdb")
	databases := map[string][]byte{}
	for _, iso := range []string{"JP", "FR", "BR", "ZA"} {
		databases[iso] = makeDB(t, "GeoLite2-Country", records{"133.0.0.0/8": {"country": code("iso_code", iso)}})
	}
	write(t, path, databases["JP"])
	client := netip.MustParseAddr("133.39.1.1")
	synctest.Test(t, func(t *testing.T) {
		log := &logtest.Buffer{}
		var changes atomic.Int32
		l, err := Open(Config{Database: path, CheckEvery: 5 * time.Second, Logger: slog.New(slog.NewTextHandler(log, nil)),
			OnChange: func() { changes.Add(1) }})
		if err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithCancel(t.Context())
		done := make(chan error)
		go func() { done <- l.Run(ctx) }()
		// Lookups must succeed throughout.
		var lookups sync.WaitGroup
		lookups.Go(func() {
			tick := time.NewTicker(100 * time.Millisecond)
			defer tick.Stop()
			for {
				select {
				case <-ctx.Done():
					return
				case <-tick.C:
					if !l.Locate(client).Known() {
						t.Error("a lookup failed")
					}
				}
			}
		})
		expect := func(when, iso, failed string, logged int) {
			t.Helper()
			synctest.Sleep(11 * time.Second) // simulated: two checks
			if got := l.Locate(client).Country; got != iso {
				t.Errorf("%s: in %s, want %s", when, got, iso)
			}
			if got := l.Info().Err; failed == "" && got != "" || !strings.Contains(got, failed) {
				t.Errorf("%s: Err %q, want %q", when, got, failed)
			}
			if got := strings.Count(log.String(), "\n"); got != logged {
				t.Errorf("%s: %d lines logged, want %d\n%s", when, got, logged, log)
			}
		}
		expect("nothing happened", "JP", "", 0)
		loaded := l.Info().Loaded
		write(t, path, databases["FR"])
		expect("renamed over", "FR", "", 1)
		if !l.Info().Loaded.After(loaded) {
			t.Error("Loaded did not move")
		}
		// Overwritten with the same size: only the modification time changes.
		if err := os.WriteFile(path, databases["BR"], 0o644); err != nil {
			t.Fatal(err)
		}
		if err := os.Chtimes(path, time.Time{}, time.Unix(1_800_000_000, 0)); err != nil {
			t.Fatal(err)
		}
		expect("written in place", "BR", "", 2)
		write(t, path, databases["ZA"][:500])
		expect("half a file", "BR", "not a MaxMind database", 3)
		if err := os.Remove(path); err != nil {
			t.Fatal(err)
		}
		expect("removed", "BR", "no such file", 4)
		write(t, path, databases["ZA"])
		expect("put back", "ZA", "", 5)
		// A different file with the same time and size.
		same := path + ".same"
		if err := os.WriteFile(same, databases["JP"], 0o644); err != nil {
			t.Fatal(err)
		}
		info, err := os.Stat(path)
		if err != nil {
			t.Fatal(err)
		}
		if err := os.Chtimes(same, time.Time{}, info.ModTime()); err != nil {
			t.Fatal(err)
		}
		if err := os.Rename(same, path); err != nil {
			t.Fatal(err)
		}
		expect("renamed with the old time", "JP", "", 6)
		cancel()
		if err := <-done; err != nil {
			t.Errorf("Run: %v", err)
		}
		if n := changes.Load(); n != 4 {
			t.Errorf("%d changes were reported, want 4", n)
		}
		lookups.Wait()
	})
}

// The directory is swapped through a symbolic link. Valid databases with the wrong content are rejected.
func TestSwapByLink(t *testing.T) {
	dir := t.TempDir()
	whole := records{}
	for _, network := range []string{"1.0.0.0/8", "2.0.0.0/8", "133.0.0.0/8", "200.0.0.0/8"} {
		whole[network] = mmdbtype.Map{"country": code("iso_code", "JP")}
	}
	moved := records{}
	for network := range whole {
		moved[network] = mmdbtype.Map{"country": code("iso_code", "FR")}
	}
	for name, data := range map[string][]byte{
		"1": makeDB(t, "GeoLite2-Country", whole), "2": makeDB(t, "GeoLite2-Country", moved),
		"small": makeDB(t, "GeoLite2-Country", records{"133.0.0.0/16": {"country": code("iso_code", "BR")}}),
		"asn":   makeDB(t, "GeoLite2-ASN", records{"133.0.0.0/8": asn(2500)}),
	} {
		if err := os.Mkdir(filepath.Join(dir, name), 0o755); err != nil {
			t.Fatal(err)
		}
		write(t, filepath.Join(dir, name, "db.mmdb"), data)
	}
	link := func(name string) {
		t.Helper()
		if err := os.Symlink(name, filepath.Join(dir, "new")); err != nil {
			t.Fatal(err)
		}
		if err := os.Rename(filepath.Join(dir, "new"), filepath.Join(dir, "now")); err != nil {
			t.Fatal(err)
		}
	}
	link("1")
	synctest.Test(t, func(t *testing.T) {
		l, err := Open(Config{Database: filepath.Join(dir, "now", "db.mmdb"), Logger: slog.New(slog.DiscardHandler)})
		if err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithCancel(t.Context())
		done := make(chan error)
		go func() { done <- l.Run(ctx) }()
		for _, step := range []struct{ to, country, err string }{
			{"2", "FR", ""}, {"small", "FR", "sample addresses, but the current database covers"}, {"1", "JP", ""},
			{"asn", "JP", "City or Country database"}, {"missing", "JP", "no such file"}, {"2", "FR", ""},
		} {
			link(step.to)
			synctest.Sleep(11 * time.Second)
			got := l.Locate(netip.MustParseAddr("133.0.1.1")).Country
			if info := l.Info(); got != step.country || step.err == "" && info.Err != "" ||
				!strings.Contains(info.Err, step.err) {
				t.Errorf("%s: in %s, want %s; Err %q, want %q", step.to, got, step.country, info.Err, step.err)
			}
		}
		cancel()
		<-done
	})
}

func TestOldDatabase(t *testing.T) {
	path := put(t, makeDB(t, "GeoLite2-Country", records{"133.0.0.0/8": {"country": code("iso_code", "JP")}}))
	synctest.Test(t, func(t *testing.T) {
		log := &logtest.Buffer{}
		l, err := Open(Config{Database: path, CheckEvery: time.Hour, Logger: slog.New(slog.NewTextHandler(log, nil))})
		if err != nil {
			t.Fatal(err)
		}
		<-time.After(time.Until(l.Info().Built.Add(88*24*time.Hour + time.Minute))) // simulated: 88 days old
		ctx, cancel := context.WithCancel(t.Context())
		done := make(chan error)
		go func() { done <- l.Run(ctx) }()
		for day, want := range []int{0, 0, 1, 2, 3} { // it is 88, 89, 90 … days old
			synctest.Wait()
			if got := strings.Count(log.String(), "GeoIP database is old"); got != want {
				t.Errorf("day %d: warned %d times, want %d\n%s", 88+day, got, want, log)
			}
			<-time.After(24 * time.Hour)
		}
		cancel()
		<-done
	})
}
