package settings

import (
	"errors"
	"io/fs"
	"syscall"

	"mirrornet/pkg/cache/store/disk"
)

// cacheDisk parses cache.disk and cache.disk_size into c.
func (doc *document) cacheDisk(c *Config, hasOwnSize bool, report reportFunc) {
	c.Disk = doc.Cache.Disk
	if c.Disk == "" && !hasOwnSize {
		return
	}

	text := doc.Cache.DiskSize
	size, err := parseSize(text)
	switch {
	case err != nil:
		report("cache.disk_size", "%q is not a size; write %s",
			text, ungroupedOr(text, "one like 500MiB, 10GiB or 2TiB"))
	case size < disk.MinBytes:
		report("cache.disk_size", "%q is too small; write at least %dMiB, or remove %s to turn the tier off",
			text, disk.MinBytes>>20, named("cache.disk"))
	case c.Disk == "":
		report("cache.disk_size", "requires %s; name a folder like /var/cache/mirrornet/edge", named("cache.disk"))
	default:
		c.DiskSize = size
	}
}

// checkDisk accepts a folder on a failing disk, because the node runs without it.
func checkDisk(dir string) error {
	err := checkFolder(dir)

	_, failed := errors.AsType[*fs.PathError](err)
	if failed && !errors.Is(err, syscall.ENOTDIR) {
		return nil
	}
	return err
}
