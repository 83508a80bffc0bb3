package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/edge/admin/adminapi"
)

func TestListStoredFiles(t *testing.T) {
	parallel(t)
	site := startOrigin(t, func(w http.ResponseWriter, r *http.Request) {
		size := 1000
		if strings.HasPrefix(r.URL.Path, "/big/") {
			size = 2 << 20
		}
		w.Header().Set("Content-Type", "application/gzip")
		w.Header().Set("ETag", `"a"`)
		w.Header().Set("Access-Control-Allow-Origin", "https://viewer.test")
		http.ServeContent(w, r, "", time.Time{}, strings.NewReader(incompressible(size)))
	})

	token := filepath.Join(t.TempDir(), "token")
	must(t, os.WriteFile(token, []byte("a long random text for the admin listener"), 0o600))

	e := newConfiguredEdge(t, "--regions=", "--listen-http="+freeAddress(t))
	e.serve(fmt.Sprintf("files: [%s]\ncache: {disk: %s, disk_size: 4MiB}\nadmin: {token_file: %s}\n",
		site, t.TempDir(), token))
	files := func(args ...string) string {
		return e.command(append([]string{"files", "--admin-token-file", token}, args...)...)
	}

	e.expect(e.command("files"), "exit 1", "requires a token")
	e.expect(files(), "0 files", "of 4 MiB.\n")

	e.expect(e.send("GET", "/pub/a", "Origin", "https://viewer.test"), "Access-Control-Allow-Origin:[https://viewer.test]")
	e.send("GET", "/big/part", "Range", "bytes=0-9")
	e.send("GET", "/big/whole")

	e.await("partial  2097152  131072  /big/part\nwhole    1000     1000    /pub/a\n", func() string { return files() })
	for _, prefix := range []string{"/pub/", site.String() + "/pub/", e.config.HTTP + "/pub/a"} {
		e.expect(files(prefix), "1 file: 1 whole")
	}
	e.expect(files("--dataset", "ftp"), "exit 2", "--dataset: ", "one of: default")
	e.expect(files("/pub/*"), "exit 2", "wildcard")

	e.expectOutput("set cache.files_size to 9MiB", "check", "--live")

	var listed adminapi.Files
	must(t, json.Unmarshal([]byte(files("/big/", "--output", "json")), &listed))
	if len(listed.Files) != 1 || len(listed.TooLarge) != 1 || listed.Store.Used == 0 || listed.Store.Size != 4<<20 {
		t.Errorf("got %+v, want one stored file, one that is too large, and the store", listed)
	}
}

func incompressible(size int) string {
	var text []byte
	for key := store.KeyOf(""); len(text) < size; key = store.KeyOf(string(key[:])) {
		text = append(text, key[:]...)
	}
	return string(text[:size])
}

func TestListingManyFilesHoldsUpNoClient(t *testing.T) {
	if testing.Short() {
		t.Skip("size: 100,000 stored files")
	}
	const count = 100_000

	disk, content := t.TempDir(), incompressible(6000)
	site := startOrigin(t, func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/gzip")
		fmt.Fprint(w, content)
	})

	e := newConfiguredEdge(t, "--regions=", "--listen-http="+freeAddress(t))
	e.serve(fmt.Sprintf("files: [%s]\ncache: {disk: %s}\n", site, disk))
	e.send("GET", "/first")
	e.await("1 file: 1 whole", func() string { return e.command("files") })

	path := func(i int) string {
		return fmt.Sprintf("/pub/release-115/fasta/species_%d/dna/Species.assembly.dna.chromosome.%d.fa.gz", i/100, i)
	}
	copyStoredFile(t, filepath.Join(disk, "files"), "/first", count, path)

	// beside returns the sorted times of the requests that clients send during some work. Every tenth is a miss.
	var requests atomic.Int64
	beside := func(work func()) (times []time.Duration) {
		var mu sync.Mutex
		var clients sync.WaitGroup
		var done atomic.Bool

		for range 4 {
			clients.Go(func() {
				for ; !done.Load(); time.Sleep(2 * time.Millisecond) {
					i := int(requests.Add(1))
					target := path(i * 7919 % count)
					if i%10 == 0 {
						target = fmt.Sprint("/new/", i)
					}

					began := time.Now()
					e.expect(e.send("GET", target), "200 OK", content)

					mu.Lock()
					times = append(times, time.Since(began))
					mu.Unlock()
				}
			})
		}

		work()
		done.Store(true)
		clients.Wait()
		return slices.Sorted(slices.Values(times))
	}

	var list string
	var took time.Duration
	during := beside(func() {
		began := time.Now()
		list = e.command("files", "/pub/")
		took = time.Since(began)
	})
	after := beside(func() { time.Sleep(took) })

	t.Logf("the listing took %s", took)
	for name, times := range map[string][]time.Duration{"during": during, "after": after} {
		n := len(times)
		t.Logf("%s it: %d requests, median %s, 99th percentile %s, slowest %s", name, n, times[n/2], times[n*99/100],
			times[n-1])
	}

	e.expect(list[max(0, len(list)-500):], fmt.Sprintf("%d files: %d whole", count, count))
	if slowest := during[len(during)-1]; took > 30*time.Second || slowest > max(took/2, time.Second) {
		t.Errorf("the listing took %s, and a client waited for %s", took, slowest)
	}
}

// copyStoredFile stores a file of a running node under further paths. That is much faster than as many downloads.
func copyStoredFile(t *testing.T, folder, original string, count int, path func(int) string) {
	diskTier, err := disk.Open(disk.Config{Dir: folder, Timeout: time.Minute})
	must(t, err)
	defer diskTier.Close()

	var record *store.Response
	waitUntilTrue(t, "the file is on the disk", func() (found bool) {
		record, _, found = diskTier.Get(t.Context(), "file "+original)
		return found
	})

	for i := range count {
		copied := *record
		copied.Key = "file " + path(i)
		diskTier.Put(t.Context(), &copied, time.Hour)

		if i%1000 == 999 { // a full queue drops its writes
			must(t, diskTier.Flush(t.Context()))
		}
	}
	must(t, diskTier.Flush(t.Context()))
}
