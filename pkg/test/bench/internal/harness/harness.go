// Package harness holds what the benchmark commands share: their main function, files and formats.
package harness

import (
	"bufio"
	"cmp"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"regexp"
	"runtime"
	"slices"
	"syscall"
)

// Main calls run with a context that a signal ends. If run fails, Main prints the error and exits.
func Main(name string, run func(context.Context) error) {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := run(ctx)
	stop()

	if err != nil {
		fmt.Fprintf(os.Stderr, "%s: %v\n", name, err)
		os.Exit(1)
	}
}

// Need fails unless a program is installed. The error names its Debian package.
func Need(program, debian string) error {
	if _, err := exec.LookPath(program); err != nil {
		return fmt.Errorf("%s is not installed (Debian, Ubuntu: apt-get install %s)", program, debian)
	}
	return nil
}

// Processor returns the processor's model, or else its architecture.
func Processor() string {
	text, _ := os.ReadFile("/proc/cpuinfo")
	match := regexp.MustCompile(`model name\s*: (.+)`).FindSubmatch(text)
	if match == nil {
		return runtime.GOARCH
	}
	return string(match[1])
}

// MemoryDir makes a temporary folder, in memory if the system has a place for that.
func MemoryDir(name string) (string, error) {
	base := "/dev/shm"
	if _, err := os.Stat(base); err != nil {
		base = ""
	}
	return os.MkdirTemp(base, name)
}

// Create writes a file through a buffer. The file gets its name only when it is complete, so a later run can reuse it.
func Create(path string, write func(*bufio.Writer) error) error {
	f, err := os.Create(path + ".part")
	if err != nil {
		return err
	}
	defer os.Remove(f.Name())

	w := bufio.NewWriterSize(f, 1<<20)
	if err := errors.Join(write(w), w.Flush(), f.Close()); err != nil {
		return err
	}
	return os.Rename(f.Name(), path)
}

// Gunzip unpacks a file into another.
func Gunzip(from, to string) error {
	f, err := os.Open(from)
	if err != nil {
		return err
	}
	defer f.Close()

	text, err := gzip.NewReader(f)
	if err != nil {
		return fmt.Errorf("%s: %w", from, err)
	}
	return Create(to, func(w *bufio.Writer) error {
		_, err := io.Copy(w, text)
		return err
	})
}

// Median returns the middle value, or the higher of the two in the middle. It returns zero without values.
func Median[T cmp.Ordered](values []T) (zero T) {
	if len(values) == 0 {
		return zero
	}
	return slices.Sorted(slices.Values(values))[len(values)/2]
}

// Thousands writes a whole number with commas.
func Thousands[T int | float64](v T) string {
	s := fmt.Sprintf("%.0f", float64(v))
	for i := len(s) - 3; i > 0 && s[i-1] != '-'; i -= 3 {
		s = s[:i] + "," + s[i:]
	}
	return s
}
