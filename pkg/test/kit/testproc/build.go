package testproc

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"sync"
	"syscall"
)

// Root finds the repository's root above the working directory.
func Root() (string, error) {
	dir, err := os.Getwd()
	if err != nil {
		return "", err
	}

	for ; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return dir, nil
		}
	}
	return "", errors.New("no go.mod above the test's folder")
}

// built holds each root whose programs this process has brought up to date. Even that check takes Go seconds.
var built sync.Map

// Build builds edge, origin and demo into the folder bin. Linking them takes seconds, and Go does not cache it. Build
// therefore copies them from bin/test below root, where Go links them again only if they are out of date.
func Build(root, bin string) error {
	linked := filepath.Join(root, "bin", "test")
	if err := errors.Join(os.MkdirAll(linked, 0o755), os.MkdirAll(bin, 0o755)); err != nil {
		return err
	}

	lock, err := os.Open(linked)
	if err != nil {
		return err
	}
	defer lock.Close()

	if err := syscall.Flock(int(lock.Fd()), syscall.LOCK_EX); err != nil {
		return err
	}

	ctx := context.Background()
	if _, isBuilt := built.Load(root); !isBuilt {
		_, _, err = Run(ctx, Command{Dir: root, Env: append(os.Environ(), "CGO_ENABLED=0"),
			Args: []string{"go", "build", "-o", linked, "./cmd/edge", "./cmd/origin", "./pkg/edge/demo"}})
		if err != nil {
			return err
		}
		built.Store(root, true)
	}

	// If this process wrote the copies, a child that it starts meanwhile could keep them busy (go.dev/issue/22315).
	return Do(ctx, "cp", linked+"/edge", linked+"/origin", linked+"/demo", bin)
}
