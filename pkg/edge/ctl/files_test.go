package ctl

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/edge/admin/adminapi"
)

func TestFilesCommandPrintsTheList(t *testing.T) {
	files := adminapi.Files{Node: "asia-1", Store: adminapi.FileStore{Used: 3 << 20, Size: 10 << 30, Room: 1 << 30}}
	files.Files = []edge.StoredFile{
		{Path: "/a%20b", Size: 1024, Stored: 1024, Whole: true},
		{Path: "/b\x1b[2J\n\u202e", Size: 5 << 20, Stored: 128 << 10},
	}
	files.TooLarge = []edge.OversizedFile{{Path: "/vep", Size: 26 << 30, Needs: 55<<30 + 1}}

	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/files/list" {
			w.Write([]byte(strings.Repeat(" ", maxResponse))) // a long list exceeds the limit of other commands
		}
		json.NewEncoder(w).Encode(files)
	}))
	defer node.Close()

	const want = `$ edge files
warning: /vep (26 GiB) was too large to keep; it needs a cache.files_size of 56GiB
STATE    SIZE     STORED  PATH
whole    1024     1024    /a%20b
partial  5242880  131072  "/b\x1b[2J\n\u202e"
asia-1 lists 2 files: 1 whole and 1 partial, with 129 KiB stored.
Its store uses 3 MiB of 10 GiB, but the disk has room for only 1 GiB.
`
	if got := transcript(node.URL, "files", ""); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}
