package replica

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/user"
	"path/filepath"
	"strconv"
	"syscall"

	"mirrornet/pkg/protocol/manifest"
)

// owner is the user and group of a file.
type owner struct{ uid, gid int }

func ownerOf(info fs.FileInfo) owner {
	stat := info.Sys().(*syscall.Stat_t)
	return owner{int(stat.Uid), int(stat.Gid)}
}

// ownerOfPulledFiles returns who gets the files that root pulls into a folder: its owner, or that of its parent
// if it is new. That user can then pull the updates. It returns false if the files stay with this process's user.
func ownerOfPulledFiles(dir string) (owner, bool) {
	info, err := os.Stat(dir)
	if errors.Is(err, fs.ErrNotExist) {
		info, err = os.Stat(filepath.Dir(filepath.Clean(dir)))
	}
	if err != nil || os.Geteuid() != 0 {
		return owner{}, false
	}

	heir := ownerOf(info)
	return heir, heir.uid != 0
}

// handOver gives root's directories in a replica to the owner, and the manifest, to which a commit makes a hard link.
// Archives link to the data files, and a later pull continues the downloads.
func (o owner) handOver(dir string) error {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer root.Close()

	paths := []string{".", ".lock", ".node-lock", ".retired", ".partial", stagingDir, "databases", "linked",
		"published", manifest.Name, manifest.ArchivesDir, manifest.ArchivePath(knownDir)}
	for _, pattern := range []string{stagingDir + "/*", "databases/*", "linked/*", "ids.*"} {
		files, _ := fs.Glob(root.FS(), pattern) // the patterns are valid
		paths = append(paths, files...)
	}

	for _, path := range paths {
		info, statErr := root.Lstat(path)
		if statErr == nil && ownerOf(info).uid == 0 {
			err = errors.Join(err, root.Lchown(path, o.uid, o.gid))
		}
	}
	return err
}

// explainPermission adds advice if the folder has refused a change.
func explainPermission(err error, dir string) error {
	if !errors.Is(err, fs.ErrPermission) {
		return err
	}

	name := strconv.Itoa(os.Geteuid())
	if current, lookupErr := user.LookupId(name); lookupErr == nil {
		name = current.Username
	}
	return fmt.Errorf("%w; the user %s must own all of %s, also after a pull as root; run as root: chown -R %[2]s %[3]q",
		err, name, dir)
}
