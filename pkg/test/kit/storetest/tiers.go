package storetest

import (
	"context"
	"fmt"
	"syscall"
	"testing"
	"time"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/cache/store/memcached"
)

// OpenMemcached returns a memcached tier with the test's own prefix. If running is set, it queues its writes.
func OpenMemcached(t testing.TB, c memcached.Config, running bool) *memcached.Store {
	t.Helper()
	if c.Prefix == "" { // subtests share a daemon
		c.Prefix = fmt.Sprintf("%x:", store.KeyOf(t.Name()))[:9]
	}
	if c.Timeout == 0 { // tolerate a busy machine
		c.Timeout = time.Minute
	}
	m, err := memcached.New(c)
	if err != nil {
		t.Fatal(err)
	}
	if running {
		RunInBackground(t, m)
	}
	return m
}

// PatientMemcached returns a tier that no busy machine makes time out.
func PatientMemcached(t *testing.T, daemons ...*Daemon) *memcached.Store {
	c := memcached.Config{Timeout: time.Minute}
	for _, d := range daemons {
		c.Servers = append(c.Servers, d.Socket)
	}
	return OpenMemcached(t, c, false)
}

// OpenDisk opens a disk tier until the test ends.
func OpenDisk(t testing.TB, c disk.Config) *disk.Store {
	t.Helper()
	if c.Dir == "" {
		c.Dir = t.TempDir()
	}
	if c.Timeout == 0 { // tolerate a busy machine
		c.Timeout = time.Minute
	}

	d, err := disk.Open(c)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { d.Close() })
	return d
}

// RunInBackground runs a tier until the test ends.
func RunInBackground(t testing.TB, m interface{ Run(context.Context) error }) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error)
	go func() { done <- m.Run(ctx); close(done) }()
	stop = func() { cancel(); <-done }
	t.Cleanup(stop)
	return stop
}

// Eventually polls until the condition holds.
func Eventually(t *testing.T, what string, yes func() bool) {
	t.Helper()
	tick := time.NewTicker(5 * time.Millisecond)
	defer tick.Stop()
	for end := time.Now().Add(time.Minute); time.Now().Before(end); <-tick.C {
		if yes() {
			return
		}
	}
	t.Fatalf("not within a minute: %s", what)
}

// OwnTime is the processor time of this process.
func OwnTime() time.Duration {
	var u syscall.Rusage
	if syscall.Getrusage(syscall.RUSAGE_SELF, &u) != nil {
		return 0
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}
