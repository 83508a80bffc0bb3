package purge

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"

	"mirrornet/pkg/util/writefile"
)

// Folder is a [Storage] in a directory.
type Folder string

func (f Folder) path(part string) string { return filepath.Join(string(f), part+".json.gz") }

// Load implements [Storage].
func (f Folder) Load(_ context.Context, part string) ([]byte, error) {
	data, err := os.ReadFile(f.path(part))
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR) {
		return nil, nil
	}
	return data, err
}

// Save implements [Storage]. An empty part needs no free block.
func (f Folder) Save(_ context.Context, part string, data []byte) error {
	if data == nil {
		return os.RemoveAll(f.path(part))
	}
	if len(data) == 0 {
		if err := os.MkdirAll(string(f), 0o755); err != nil {
			return err
		}
		return os.WriteFile(f.path(part), nil, 0o600)
	}
	return writefile.Replace(f.path(part), data, 0o600)
}
