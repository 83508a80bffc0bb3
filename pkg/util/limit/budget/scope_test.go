package budget

import (
	"bytes"
	"crypto/rand"
	"io"
	"testing"

	"mirrornet/pkg/util/limit/spill"
)

func TestStartOfALongBodyWaitsInAFile(t *testing.T) {
	content := make([]byte, 3*mib)
	rand.Read(content)

	for name, tc := range map[string]struct{ limit, filed int64 }{
		"room":        {4 * mib, 2 * mib},
		"little room": {mib, mib},
		"no files":    {-1, 0},
	} {
		t.Run(name, func(t *testing.T) {
			disk := &spill.Disk{Folder: t.TempDir(), Limit: tc.limit}
			putBack := func() io.ReadCloser {
				rest := io.NopCloser(bytes.NewReader(content[2*mib:]))
				return PutBack(&Scope{Context: t.Context(), Disk: disk}, content[:2*mib], rest)
			}

			body := putBack()
			if disk.Used() != tc.filed {
				t.Errorf("%d bytes are in a file, want %d", disk.Used(), tc.filed)
			}
			if got, err := io.ReadAll(body); err != nil || !bytes.Equal(got, content) || disk.Used() != 0 {
				t.Errorf("%d bytes were read, and %d are left in a file: %v", len(got), disk.Used(), err)
			}

			putBack().Close()
			if disk.Used() != 0 {
				t.Error("an unread body leaves its file")
			}
		})
	}
}
