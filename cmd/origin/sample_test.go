package main

import (
	"context"
	"os"
	"path/filepath"
	"sync"
	"testing"

	"mirrornet/pkg/genome/sample"
)

// sampleBytes generates the sample genome once, because that takes longer than most tests.
var sampleBytes = sync.OnceValues(func() ([]byte, error) {
	dir, err := os.MkdirTemp("", "sample-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)

	file := filepath.Join(dir, "sample.sqlite")
	if err := sample.Write(context.Background(), file); err != nil {
		return nil, err
	}
	return os.ReadFile(file)
})

// sampleFile returns the test's own copy of the sample genome.
func sampleFile(t *testing.T) string {
	data, err := sampleBytes()
	must(t, err)

	file := filepath.Join(t.TempDir(), "sample.sqlite")
	must(t, os.WriteFile(file, data, 0o644))
	return file
}
