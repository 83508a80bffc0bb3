package httpcache

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"strings"
	"time"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/disk"
)

// This file lists the files of a mirrored site that the disk tier holds. It judges each record as a lookup would, but
// reads no body and changes nothing.

// StoredFile is a file that requests would find, whole or in part.
type StoredFile struct {
	Key       string // of its requests
	Length    int64
	Stored    int64     // bytes of it that are stored
	Validated time.Time // when a source last sent or confirmed it
}

// fileRecord is a record that a lookup of its file would find.
type fileRecord struct {
	StoredFile
	parts    string // the name of its parts, if the record is a head
	isNewer  bool   // it has the key of newerFormats
	isAnswer bool   // its status is 200
}

// inventory collects the records of one survey.
type inventory struct {
	*Cache
	requestFor func(key string) *Request
	records    []fileRecord
	partBytes  map[string]int64 // by the name of the parts
}

// StoredFiles returns the stored files, sorted by key. requestFor returns a GET that has the given key, or nil to leave
// that file out. The cache must have a disk tier, which holds all its responses.
func (c *Cache) StoredFiles(ctx context.Context, requestFor func(key string) *Request) ([]StoredFile, error) {
	inv := &inventory{Cache: c, requestFor: requestFor, partBytes: map[string]int64{}}
	if err := c.Disk.Survey(ctx, inv.add); err != nil {
		return nil, err
	}

	// A lookup reads the key of newerFormats only if the other one has nothing.
	slices.SortFunc(inv.records, func(a, b fileRecord) int {
		return cmp.Or(strings.Compare(a.Key, b.Key), a.readOrder()-b.readOrder())
	})
	found := slices.CompactFunc(inv.records, func(a, b fileRecord) bool { return a.Key == b.Key })

	files := make([]StoredFile, 0, len(found))
	for _, r := range found {
		if r.parts != "" {
			r.Stored = min(inv.partBytes[r.parts], r.Length)
		}

		// A redirect or a 404 is no file.
		if r.isAnswer {
			files = append(files, r.StoredFile)
		}
	}
	return files, nil
}

func (r fileRecord) readOrder() int {
	if r.isNewer {
		return 1
	}
	return 0
}

// add notes one record. It clones the strings that it keeps, because the survey reuses their memory.
func (inv *inventory) add(head disk.RecordHead) {
	if strings.HasPrefix(head.Key, partPrefix) {
		name := head.Key[:strings.LastIndexByte(head.Key, '\n')+1]
		inv.partBytes[strings.Clone(name)] += head.Length
		return
	}

	key, isNewer := strings.CutSuffix(head.Key, newerFormats)
	req := inv.requestFor(strings.Clone(key))
	if req == nil || !req.mayUse(head.Response) || !req.Origins.owns(head.Response, store.TierDisk) {
		return
	}

	// A purged record may not have been erased yet. Only what may replace an error is of use in an outage.
	lookup := req.evaluateStored(head.Response, store.TierDisk, inv.Now)
	if !lookup.StaleIfError() {
		return
	}

	r := fileRecord{isNewer: isNewer, isAnswer: head.Status == http.StatusOK}
	r.StoredFile = StoredFile{Key: req.Key, Length: head.Length, Stored: head.Length, Validated: head.ResponseTime}

	if isNewer && !isInBodyFile(head.Body) {
		// No request reads the parts of a file whose versions conflict.
		if inv.passesRanges(req) {
			return
		}

		file := inv.newFile(req, head.Response)
		r.parts, r.Length = file.ID, file.Length
	}
	inv.records = append(inv.records, r)
}
