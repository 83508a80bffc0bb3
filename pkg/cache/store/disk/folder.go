package disk

import (
	"encoding/hex"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/util/nocopy"
)

// The disk tier's files are below Config.Dir:
//
//	responses-v1/usage         the ledger; its lock serializes the writers of all processes
//	responses-v1/packs         the journal, which names the packs that have changed lately
//	responses-v1/NAME.blob     a blob
//	responses-v1/ab/ab01…ef    a record, in the format of the memcached tier
//	responses-v1/ab/incoming   a record that is being written
//	responses-v1/b0/b0d1e501…  the long body of a record
//	responses-v1/b0/b0d1e500…  a long body that is being written
//	responses-v1/9a/9ac4ed5e7a01…  a pack, with the short records of a batch
//	responses-v1/9a/9ac4ed5e7a00…  a pack that is being written
//
// The modification time of a record or a pack is the time of its last use.
const (
	diskRoot     = "responses-v1"
	ledgerFile   = "usage"
	journalFile  = "packs"
	blobSuffix   = ".blob"
	incomingFile = "incoming"
	// unfinishedBlob begins the temporary names of package writefile.
	unfinishedBlob = ".new-"

	diskShards = 256
	diskBlock  = 4 << 10
	// maxDiskRecord leaves room for a long key and header.
	maxDiskRecord = store.MaxBody + 8<<20
)

// fileName is the first half of a Key. Its first byte is the shard.
type fileName [16]byte

func fileNameOf(key string) fileName {
	digest := store.KeyOf(key)
	return fileName(digest[:len(fileName{})])
}

func (n fileName) shard() int { return int(n[0]) }

// parseFileName reports false for a file that the tier would not have written to the shard.
func parseFileName(text string, shard int) (name fileName, ok bool) {
	if len(text) != 2*len(name) || text != strings.ToLower(text) {
		return name, false
	}

	_, err := hex.Decode(name[:], nocopy.Bytes(text))
	return name, err == nil && name.shard() == shard
}

// diskFolder performs the file operations of the disk tier.
type diskFolder struct {
	root   string
	access readAccess
	mode   fs.FileMode // of the root's parent, which gets it again after a deletion
	// owner is set if root writes to the folder of another user, who must be able to replace the files.
	owner *unix.Stat_t
}

func openDiskFolder(dir string, readOnly bool) (diskFolder, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return diskFolder{}, err
	}
	f := diskFolder{root: filepath.Join(dir, diskRoot), mode: 0o750}

	if readOnly {
		f.access = cacheAccess(dir)
		return f, checkReadable(dir, f.root)
	}

	if err := os.MkdirAll(dir, f.mode); err != nil && !isFull(err) {
		return f, err
	}
	f.access = cacheAccess(dir)

	var info unix.Stat_t
	if unix.Stat(dir, &info) == nil {
		f.mode = fs.FileMode(info.Mode).Perm()
	}
	if os.Geteuid() == 0 && info.Uid != 0 {
		f.owner = &info
	}

	file, err := f.create(f.path(ledgerFile), os.O_RDWR)
	if isFull(err) {
		return f, nil
	}
	if err != nil {
		return f, err
	}
	return f, file.Close()
}

// checkReadable accepts a dir without a root, which is an empty tier.
func checkReadable(dir, root string) error {
	if _, err := os.Stat(dir); err != nil {
		return err
	}

	_, err := os.ReadDir(root)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

func isFull(err error) bool { return errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT) }

func isAbsent(err error) bool {
	return errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR)
}

func (f diskFolder) path(file string) string { return f.root + "/" + file }

func (f diskFolder) shardPath(shard int) string {
	return f.path(hex.EncodeToString([]byte{byte(shard)}))
}

func (f diskFolder) recordPath(name fileName) string {
	path := make([]byte, 0, len(f.root)+4+2*len(name))
	path = append(append(path, f.root...), '/')
	path = append(hex.AppendEncode(path, name[:1]), '/')
	return nocopy.String(hex.AppendEncode(path, name[:]))
}

func (f diskFolder) hasShards() bool {
	for shard := range diskShards {
		if _, err := os.Lstat(f.shardPath(shard)); !isAbsent(err) {
			return true
		}
	}
	return false
}

// openFile is os.OpenFile without the try to poll the file. It does not follow a link or wait for a named pipe.
func openFile(path string, flags int) (*os.File, error) {
	for {
		fd, err := unix.Open(path, flags|unix.O_CLOEXEC|unix.O_NOFOLLOW|unix.O_NONBLOCK, 0o644)
		if err == unix.EINTR {
			continue
		}
		if err != nil {
			return nil, &fs.PathError{Op: "open", Path: path, Err: err}
		}

		_, _ = unix.FcntlInt(uintptr(fd), unix.F_SETFL, 0) // os.NewFile polls non-blocking files
		return os.NewFile(uintptr(fd), path), nil
	}
}

// create opens a file. It creates the file and its directories if necessary.
func (f diskFolder) create(path string, flags int) (*os.File, error) {
	file, err := openFile(path, flags|os.O_CREATE)
	if errors.Is(err, fs.ErrNotExist) {
		if err := f.makeDirectories(filepath.Dir(path)); err != nil {
			return nil, err
		}
		file, err = openFile(path, flags|os.O_CREATE)
	}

	if err == nil && f.owner != nil {
		_ = file.Chown(int(f.owner.Uid), int(f.owner.Gid)) // the file is readable in any case
	}
	return file, err
}

func (f diskFolder) makeDirectories(dir string) error {
	if err := os.MkdirAll(filepath.Dir(f.root), f.mode); err != nil {
		return err
	}

	for _, path := range []string{f.root, dir} {
		if err := os.Mkdir(path, 0o750); err != nil && !errors.Is(err, fs.ErrExist) {
			return err
		}
		f.giveToOwner(path)
	}
	return nil
}

func (f diskFolder) giveToOwner(path string) {
	if f.owner != nil {
		_ = os.Lchown(path, int(f.owner.Uid), int(f.owner.Gid)) // some file systems have no owners
	}
}

// write replaces the file of a record or a pack in one step. The caller holds the ledger's lock.
func (f diskFolder) write(name fileName, content []byte) error {
	if name.isPack() {
		return f.writeAs(f.recordPath(newUnfinishedPackName()), name, content, nil)
	}
	return f.writeAs(f.shardPath(name.shard())+"/"+incomingFile, name, content, nil)
}

// writeAs writes the file incoming, and then gives it the name. An error of beforeRename, which may be nil, stops that.
func (f diskFolder) writeAs(incoming string, name fileName, content []byte, beforeRename func(*os.File) error) error {
	file, err := f.create(incoming, os.O_WRONLY|os.O_TRUNC)
	if err != nil {
		return err
	}

	_, err = file.Write(content)
	if err == nil && beforeRename != nil {
		err = beforeRename(file)
	}
	err = errors.Join(err, file.Close())
	if err == nil {
		err = unix.Rename(incoming, f.recordPath(name))
	}

	if err != nil {
		_ = unix.Unlink(incoming) // the next count of the shard tries again
	}
	return err
}

// fileUsage describes a file or a directory.
type fileUsage struct {
	bytes   int64 // as du counts them
	used    int64 // modification time in Unix nanoseconds
	changed int64 // status change time, which a copy does not preserve
	regular bool
}

func usageFrom(info *unix.Stat_t) fileUsage {
	return fileUsage{
		bytes:   max(wholeBlocks(info.Size), info.Blocks*512),
		used:    info.Mtim.Nano(),
		changed: info.Ctim.Nano(),
		regular: info.Mode&unix.S_IFMT == unix.S_IFREG,
	}
}

func wholeBlocks(bytes int64) int64 { return (bytes + diskBlock - 1) / diskBlock * diskBlock }

// usageAt returns the zero value for a missing file.
func usageAt(path string) fileUsage {
	var info unix.Stat_t
	if unix.Lstat(path, &info) != nil {
		return fileUsage{}
	}
	return usageFrom(&info)
}

// list calls visit for each record of a shard. It removes an unfinished record, so the caller holds the ledger's lock.
func (f diskFolder) list(shard int, visit func(fileName, fileUsage)) error {
	dir, err := os.Open(f.shardPath(shard))
	if isAbsent(err) {
		return nil
	}
	if err != nil {
		return err
	}
	defer dir.Close()
	fd := int(dir.Fd())

	for {
		files, err := dir.Readdirnames(1024)
		if err == io.EOF {
			return nil
		}
		if err != nil {
			return err
		}

		for _, file := range files {
			if file == incomingFile {
				_ = unix.Unlinkat(fd, file, 0) // the next write replaces it
			}

			var info unix.Stat_t
			name, ok := parseFileName(file, shard)
			if !ok || unix.Fstatat(fd, file, &info, unix.AT_SYMLINK_NOFOLLOW) != nil {
				continue
			}
			usage := usageFrom(&info)
			if usage.regular {
				visit(name, usage)
			}
		}
	}
}

// overhead returns the space of everything but the shards. It removes the blobs that a killed process left unfinished.
func (f diskFolder) overhead() int64 {
	bytes := diskBlock + usageAt(f.root).bytes + wholeBlocks(ledgerBytes) + usageAt(f.path(journalFile)).bytes

	files, _ := os.ReadDir(f.root) // a missing folder has no blobs
	for _, file := range files {
		unfinished := strings.HasPrefix(file.Name(), unfinishedBlob)
		if !unfinished && !strings.HasSuffix(file.Name(), blobSuffix) {
			continue
		}

		usage := usageAt(f.path(file.Name()))
		abandoned := unfinished && time.Since(time.Unix(0, usage.used)) > time.Hour
		if !abandoned || unix.Unlink(f.path(file.Name())) != nil {
			bytes += usage.bytes
		}
	}
	return bytes
}
