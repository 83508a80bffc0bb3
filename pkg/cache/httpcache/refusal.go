package httpcache

import (
	"cmp"
	"errors"
	"strings"
	"syscall"
)

// This file tells clients and operators why the disk tier has refused a long body.

// These are details in Cache-Status, beside tooLong.
const (
	diskIsFull  = "the disk is full"
	diskRefuses = "the disk tier cannot take it" // it fails, or other downloads hold its room
)

// noteRefusal records that a download has got no file. length is the expected one, or -1.
func (c *Cache) noteRefusal(req *Request, d *download, length int64, err error) {
	isTooLong := c.Disk.NoteOversized(req.fetchKey(), length)

	switch {
	case isTooLong:
		d.refusal = tooLong
	case errors.Is(err, syscall.ENOSPC), errors.Is(err, syscall.EDQUOT):
		d.refusal = diskIsFull
	default:
		d.refusal = diskRefuses
	}
}

// whyNoFile returns the detail in Cache-Status for a long body without a file.
func (d *download) whyNoFile() string { return cmp.Or(d.refusal, tooLong) }

// noteRefusal records that a part is not stored, because its file is too long to be stored whole.
func (s storedParts) noteRefusal() {
	key, _, _ := strings.Cut(strings.TrimPrefix(s.name, partPrefix), "\n")
	s.cache.Disk.NoteOversized(key, s.length)
}
