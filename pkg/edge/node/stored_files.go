package node

import (
	"fmt"
	"net/http"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/edge/admin/adminapi"
	"mirrornet/pkg/protocol/problem"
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

// fileProblems tells what keeps the files of mirrored sites out of their store.
func (r *reporter) fileProblems(report status.Report) (list []problem.Problem) {
	n := r.node

	// The files of a removed site only wait to be evicted.
	if n.cache.files == nil || len(report.Sites) == 0 {
		return nil
	}

	if stats := n.cache.files.stats(); stats.Full {
		list = append(list, problem.New(problem.DiskFull, "cache.files_size", "cache.disk: the disk is full, so files are "+
			"evicted or not kept: it has room for %s of the %s of cache.files_size, beside a reserve of %s",
			bytesize.Binary(stats.Room), bytesize.Binary(stats.Limit), bytesize.Binary(n.cache.files.config.Headroom)).
			Advise(fullDiskAdvice))
	}

	if files := n.edge.OversizedFiles(); len(files) > 0 {
		list = append(list, oversizedProblem(files))
	}
	return list
}

// oversizedProblem names the first file, which needs the largest store.
func oversizedProblem(files []edge.OversizedFile) problem.Problem {
	first := files[0]

	others := ""
	if len(files) > 1 {
		others = fmt.Sprintf(", and so %s %s (see edge files)", words.Noun(len(files)-1, "was", "were"),
			words.Count(len(files)-1, "other file"))
	}
	return problem.New(problem.FileTooLarge, "", "%s (%s) was too large to keep%s", first.Path,
		bytesize.Binary(first.Size), others).Of("cache.files_size").
		Advise("set cache.files_size to %s or more, and restart the node", bytesize.Setting(first.Needs))
}
