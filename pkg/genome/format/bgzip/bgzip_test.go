package bgzip

import (
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/biogo/hts/bgzf"
)

// pack writes a bgzip file of consecutive numbers, 8 bytes each.
func pack(t testing.TB, numbers int) (name string, plain []byte) {
	var packed bytes.Buffer
	w := bgzf.NewWriter(&packed, 1)
	for i := range numbers {
		plain = fmt.Appendf(plain, "%07d\n", i)
	}
	if _, err := w.Write(plain); err != nil {
		t.Fatal(err)
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	name = filepath.Join(t.TempDir(), "numbers.gz")
	if err := os.WriteFile(name, packed.Bytes(), 0o600); err != nil {
		t.Fatal(err)
	}
	return name, plain
}

func TestRead(t *testing.T) {
	name, plain := pack(t, 50_000) // 400 KB, so 7 blocks
	f, err := Open(name)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	var all []byte
	made, err := f.MakeIndex(func(data []byte) error { all = append(all, data...); return nil })
	if err != nil || !bytes.Equal(all, plain) {
		t.Fatalf("%d bytes, %v; want %d", len(all), err, len(plain))
	}
	index, err := ReadIndex(made.Bytes())
	if err != nil || len(index.blocks) != 7 {
		t.Fatalf("%d blocks, %v; want 7", len(index.blocks), err)
	}
	var wait sync.WaitGroup
	for _, at := range []int{0, 1, 65279, 65280, 65281, 130_000, 399_990} {
		wait.Go(func() {
			from, err := index.Offset(int64(at))
			if err != nil {
				t.Error(err)
				return
			}
			end := min(at+70_000, len(plain)-1)
			to, _ := index.Offset(int64(end))
			var got []byte
			err = f.Read(from, &to, func(_ Offset, data []byte) (bool, error) { got = append(got, data...); return true, nil })
			if err != nil || !bytes.Equal(got, plain[at:end]) {
				t.Errorf("from %d to %d: %d bytes, %v", at, end, len(got), err)
			}
		})
	}
	wait.Wait()
}

// A file stays readable after it is replaced by a rename, but not after it is modified in place.
func TestChanged(t *testing.T) {
	name, plain := pack(t, 50_000)
	f, err := Open(name)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	read := func() (n int, err error) {
		err = f.Read(Offset{}, nil, func(_ Offset, data []byte) (bool, error) { n += len(data); return true, nil })
		return n, err
	}
	old := name + ".old"
	other, _ := pack(t, 10)
	if err := errors.Join(os.Link(name, old), os.Rename(other, name)); err != nil {
		t.Fatal(err)
	}
	if n, err := read(); n != len(plain) || err != nil {
		t.Errorf("after a rename: read %d bytes, %v; want %d", n, err, len(plain))
	}
	if err := os.WriteFile(old, []byte("new"), 0o600); err != nil {
		t.Fatal(err)
	}
	if n, err := read(); n != 0 || err == nil || !strings.Contains(err.Error(), "was changed while it was in use") {
		t.Errorf("after a write: read %d bytes, %v", n, err)
	}
}

// Peek decompresses only the start of a block.
func TestPeek(t *testing.T) {
	name, plain := pack(t, 50_000)
	f, err := Open(name)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	second, err := f.Next(0)
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []int{8, 3000, 65280} {
		most := 0
		err := f.Peek(second, func(data []byte) bool {
			if most = len(data); !bytes.HasPrefix(plain[65280:], data) {
				t.Fatal("the second block starts with the wrong data")
			}
			return len(data) >= want
		})
		if err != nil || most < want || (want == 8 && most > 4<<10) {
			t.Errorf("%d bytes decompressed to %d, %v", want, most, err)
		}
	}
	if err := f.Peek(second+1, func([]byte) bool { return true }); err == nil {
		t.Error("Peek accepted an offset inside a block")
	}
}

func TestErrors(t *testing.T) {
	name, _ := pack(t, 50_000)
	whole, _ := os.ReadFile(name)
	var plain bytes.Buffer
	w := gzip.NewWriter(&plain)
	w.Write([]byte("text"))
	w.Close()
	for what, c := range map[string]struct {
		data []byte
		want string
	}{
		"empty":     {nil, "is truncated"},
		"truncated": {whole[:len(whole)/2], "is truncated"},
		"text":      {[]byte("7\t1\tA\tC and more text than a header"), "not a bgzip file"},
		"gzip":      {plain.Bytes(), "compress it with bgzip"},
	} {
		file := filepath.Join(t.TempDir(), "file.gz")
		os.WriteFile(file, c.data, 0o600)
		f, err := Open(file)
		if err == nil {
			_, err = f.MakeIndex(func([]byte) error { return nil })
		}
		if err == nil || !strings.Contains(err.Error(), c.want) || !strings.Contains(err.Error(), file) {
			t.Errorf("%s: %v, want the file's name and %q", what, err, c.want)
		}
	}
}

// Whichever bit of a file is wrong, a read gives an error or the right data.
func TestDamage(t *testing.T) {
	name, plain := pack(t, 20)
	one, _ := os.ReadFile(name)
	whole, plain := bytes.Repeat(one, 3), bytes.Repeat(plain, 3)

	check := func(what string, damaged []byte) {
		var got []byte
		f, err := newFile("f", bytes.NewReader(damaged), int64(len(damaged)))
		if err == nil {
			_, err = f.MakeIndex(func(data []byte) error { got = append(got, data...); return nil })
		}
		if err == nil && !bytes.Equal(got, plain) {
			t.Errorf("%s: read %q", what, got)
		}
	}

	for bit := range 8 * len(whole) {
		damaged := bytes.Clone(whole)
		damaged[bit/8] ^= 1 << (bit % 8)
		check(fmt.Sprint("bit ", bit), damaged)
	}

	damaged := bytes.Clone(whole)
	binary.LittleEndian.PutUint16(damaged[16:], uint16(2*len(one)-1))
	check("the first block's length includes the next ones", damaged)
}

func FuzzReadIndex(f *testing.F) {
	f.Add([]byte("\x01\x00\x00\x00\x00\x00\x00\x00VN\x00\x00\x00\x00\x00\x00\x00\x00\x01\x00\x00\x00\x00\x00"),
		int64(70000))
	f.Add(make([]byte, 8), int64(3))
	f.Fuzz(func(t *testing.T, data []byte, at int64) {
		x, err := ReadIndex(data)
		if err != nil {
			return
		}
		if !bytes.Equal(x.Bytes(), data) {
			t.Errorf("%x is written as %x", data, x.Bytes())
		}
		if o, err := x.Offset(at); err == nil && o.File < 0 {
			t.Errorf("byte %d is in a block at %d", at, o.File)
		}
	})
}

// Reading any file terminates with data or an error.
func FuzzFile(f *testing.F) {
	name, _ := pack(f, 100)
	whole, _ := os.ReadFile(name)
	f.Add(whole, int64(0), uint16(5))
	f.Add(append(bytes.Clone(whole), whole...), int64(len(whole)), uint16(0))
	f.Fuzz(func(t *testing.T, data []byte, at int64, block uint16) {
		b, err := newFile("f", bytes.NewReader(data), int64(len(data)))
		if err != nil {
			return
		}
		count := func(Offset, []byte) (bool, error) { return true, nil }
		b.Read(Offset{File: at, Block: block}, nil, count)
		b.Peek(at, func(data []byte) bool { return len(data) > int(block) })
		if next, err := b.Next(at); err == nil && next <= at {
			t.Errorf("the block after the one at %d is at %d", at, next)
		}
		b.Read(Offset{}, &Offset{File: at, Block: block}, count)
	})
}
