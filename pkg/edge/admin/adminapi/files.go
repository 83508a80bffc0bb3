package adminapi

import (
	"mirrornet/pkg/edge"
	"mirrornet/pkg/protocol/region"
)

// FilesRequest is the body of POST /files/list. Its fields are the arguments of [edge.Edge.StoredFiles].
type FilesRequest struct {
	Dataset region.DatasetName `json:"dataset,omitempty"`
	Prefix  string             `json:"prefix,omitempty"`
}

// Files is the response to POST /files/list.
type Files struct {
	Node string `json:"node"`
	edge.FileList
	Store FileStore `json:"store"`
}

// FileStore describes the store of all mirrored sites, in bytes.
type FileStore struct {
	Used int64 `json:"used"` // also by purged files, and by those of removed sites
	Size int64 `json:"size"` // cache.files_size
	Room int64 `json:"room"` // how much of Size its disk allows
}
