//go:build linux

package world

import (
	"bytes"
	"debug/elf"
	"encoding/binary"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"time"
)

// skews makes clocks differ between regions, between siblings and from the origins.
var skews = map[string]time.Duration{
	"asia-1": 5 * time.Minute, "asia-2": 5 * time.Minute, "useast-2": 5 * time.Minute,
	"samerica-1": -5 * time.Minute, "samerica-2": -5 * time.Minute, "europe-1": -5 * time.Minute,
}

// edgeProgram returns the path of an edge whose wall clock is ahead by skew.
func (w *World) edgeProgram(skew time.Duration) string {
	original := filepath.Join(w.bin, "edge")
	if skew == 0 {
		return original
	}
	path := original + skew.String()
	if _, err := os.Stat(path); err == nil {
		return path
	}
	program, err := os.ReadFile(original)
	if err == nil {
		err = shiftClock(program, skew)
	}
	if err == nil {
		err = os.WriteFile(path, program, 0o755)
	}
	if err != nil {
		w.t.Fatal(err)
	}
	return path
}

// shiftClock changes the constant with which time.Now converts Unix time to seconds since 1885, in amd64 code.
// Time namespaces do not shift the wall clock, and Go bypasses libfaketime.
func shiftClock(program []byte, skew time.Duration) error {
	file, err := elf.NewFile(bytes.NewReader(program))
	if err != nil {
		return err
	}
	symbols, err := file.Symbols()
	i := slices.IndexFunc(symbols, func(s elf.Symbol) bool { return s.Name == "time.Now" })
	if i < 0 {
		return errors.Join(errors.New("the edge has no symbol time.Now; build it without -ldflags=-s"), err)
	}
	section := file.Sections[symbols[i].Section]
	code := program[section.Offset+symbols[i].Value-section.Addr:][:symbols[i].Size]
	epoch := -time.Date(1885, 1, 1, 0, 0, 0, 0, time.UTC).Unix()
	constant := binary.LittleEndian.AppendUint32(nil, uint32(epoch))
	if n := bytes.Count(code, constant); n != 1 {
		return fmt.Errorf("time.Now has its epoch %d times, want once; adapt shiftClock to %s", n, runtime.Version())
	}
	binary.LittleEndian.PutUint32(code[bytes.Index(code, constant):], uint32(epoch+int64(skew.Seconds())))
	return nil
}

// checkClocks compares each node's Date header with its intended clock.
func (r *round) checkClocks() {
	for _, h := range r.nodes {
		_, header, err := localRequest(r.patient, h, adminURL+"/status.json", http.Header{}, nil)
		date, _ := http.ParseTime(header.Get("Date"))
		if want := time.Now().Add(r.setup.skews[h.name]); date.Sub(want).Abs() > 5*time.Second {
			r.failf("%s has the date %s, want %s (%v)", h.name, date, want, err)
		}
	}
}
