package replica

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"hash"
	"io"
	"os"
	"syscall"
)

// partSuffix ends the name of a download until it is verified.
const partSuffix = ".part"

// diskError is a failure of the replica's own disk. Another source would not help.
type diskError struct{ error }

func (e diskError) Unwrap() error { return e.error }

func explainFullDisk(err error) error {
	if errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT) {
		return fmt.Errorf("%w; free some space and run the same command to resume", err)
	}
	return err
}

// part is a download in progress. It holds whole blocks of the plain file.
type part struct {
	file
	out      *os.File
	length   int64
	sum      hash.Hash // of length bytes
	progress *tracker
}

// openPart continues or starts a download. The caller closes its out.
func openPart(ctx context.Context, path string, f file, progress *tracker) (*part, error) {
	length := resumable(path, f)

	out, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o644)
	if err != nil {
		return nil, err
	}

	p := &part{file: f, out: out, length: length, sum: sha256.New(), progress: progress}
	if err := errors.Join(out.Truncate(length), p.hashExisting(ctx)); err != nil {
		return nil, errors.Join(err, out.Close())
	}
	return p, nil
}

// resumable returns how many bytes of an interrupted download can be kept.
func resumable(path string, f file) int64 {
	length := sizeOf(path)
	if length >= f.Size {
		return f.Size
	}
	return length - length%blockSize
}

func (p *part) hashExisting(ctx context.Context) error {
	existing := io.NewSectionReader(p.out, 0, p.length)
	return copying(existing, p.length, func(block []byte) error {
		p.sum.Write(block)
		return nil
	}).run(ctx, 0, blockCount(p.length))
}

// write appends a block.
func (p *part) write(block []byte) error {
	if _, err := p.out.WriteAt(block, p.length); err != nil {
		return diskError{err}
	}
	startWriteback(p.out, p.length, int64(len(block)))

	p.sum.Write(block)
	p.length += int64(len(block))
	p.progress.add(p.name, int64(len(block)))
	return nil
}

func (p *part) complete() bool { return p.length == p.Size }

func (p *part) intact() bool { return hex.EncodeToString(p.sum.Sum(nil)) == p.SHA256 }

// discard empties the part.
func (p *part) discard() error {
	p.progress.add(p.name, -p.length)
	p.length = 0
	p.sum.Reset()

	if err := p.out.Truncate(0); err != nil {
		return diskError{err}
	}
	return nil
}

// finish gives a verified part its name without partSuffix.
func (p *part) finish(path string) error {
	if err := errors.Join(p.out.Chmod(0o644), p.out.Sync()); err != nil {
		return err
	}
	return os.Rename(p.out.Name(), path)
}
