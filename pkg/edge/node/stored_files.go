package node

import (
	"fmt"
	"net/http"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/edge/admin/adminapi"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/util/bytesize"
	"mirrornet/pkg/util/words"
)

// maxFilesRequest leaves room for the longest target of a client's request.
const maxFilesRequest = 128 << 10

// listFiles handles POST /files/list. It changes nothing, but shows what clients have downloaded and reads the whole
// store, and a POST needs the admin token.
func (n *node) listFiles(r *http.Request) (adminapi.Files, error) {
	request, err := readJSON[adminapi.FilesRequest](r, maxFilesRequest)
	if err != nil {
		return adminapi.Files{}, err
	}

	list, err := n.edge.StoredFiles(r.Context(), request.Dataset, request.Prefix)
	if err != nil {
		return adminapi.Files{}, err
	}

	stats := n.cache.files.stats()
	return adminapi.Files{Node: n.config.Node, FileList: list,
		Store: adminapi.FileStore{Used: stats.Bytes, Size: stats.Limit, Room: stats.Room}}, nil
}

// fileWarnings tells what keeps the files of mirrored sites out of their store.
func (r *reporter) fileWarnings(report status.Report) (list []string) {
	n := r.node

	// The files of a removed site only wait to be evicted.
	if n.cache.files == nil || len(report.Sites) == 0 {
		return nil
	}

	if stats := n.cache.files.stats(); stats.Full {
		list = append(list, fmt.Sprintf("cache.disk: the disk is full, so files are evicted or not kept: it has room for "+
			"%s of the %s of cache.files_size, beside a reserve of %s; %s", bytesize.Binary(stats.Room),
			bytesize.Binary(stats.Limit), bytesize.Binary(n.cache.files.config.Headroom), fullDiskAdvice))
	}

	if files := n.edge.OversizedFiles(); len(files) > 0 {
		list = append(list, oversizedWarning(files))
	}
	return list
}

// oversizedWarning names the first file, which needs the largest store.
func oversizedWarning(files []edge.OversizedFile) string {
	first := files[0]

	others := ""
	if len(files) > 1 {
		others = fmt.Sprintf(", and so %s %s (see edge files)", words.Noun(len(files)-1, "was", "were"),
			words.Count(len(files)-1, "other file"))
	}
	return fmt.Sprintf("cache.files_size: %s (%s) was too large to keep%s; set cache.files_size to %s or more, "+
		"and restart the node", first.Path, bytesize.Binary(first.Size), others, bytesize.Setting(first.Needs))
}
