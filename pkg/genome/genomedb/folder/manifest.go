package folder

import (
	"errors"
	"fmt"
	"io"
	"os"

	"mirrornet/pkg/protocol/manifest"
)

// readManifest reads an open manifest.
func readManifest(f *os.File) (*manifest.Manifest, error) {
	info, err := f.Stat()
	if err != nil {
		return nil, err
	}
	if info.Size() > manifest.MaxBytes {
		return nil, fmt.Errorf("%s: a manifest has %d MiB at most: restore it from a backup", f.Name(), manifest.MaxBytes>>20)
	}

	text := make([]byte, info.Size())
	if _, err := io.ReadFull(f, text); err != nil {
		return nil, fmt.Errorf("%s: %w", f.Name(), err)
	}

	m, err := manifest.Decode(text)
	switch {
	case errors.Is(err, manifest.ErrNewer):
		return nil, fmt.Errorf("%s: %w", f.Name(), err)
	case err != nil:
		return nil, fmt.Errorf("%s: %w: restore it from a backup, or load into another folder", f.Name(), err)
	}
	return m, nil
}
