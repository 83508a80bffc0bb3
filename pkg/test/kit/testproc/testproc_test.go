//go:build linux

package testproc

import (
	"bufio"
	"context"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"
)

func shell(script string) Command { return Command{Args: []string{"sh", "-c", script}} }

func TestErrorsHaveTheLog(t *testing.T) {
	for _, log := range []string{"", filepath.Join(t.TempDir(), "log")} {
		c := shell("echo $((6*7)); echo $((7*8)) >&2; exit 3")
		c.Log = log

		var g Group
		p, early := g.Start(t.Context(), c, func() bool { return false })
		_, failed := p.Wait()
		for _, err := range []error{early, failed} {
			if err == nil || !strings.Contains(err.Error(), "42\n56\n") {
				t.Errorf("log %q: %v", log, err)
			}
		}
	}
}

func TestWorkersEndWithTheirProcess(t *testing.T) {
	ends := map[string]func(*Process, context.CancelFunc){
		"Kill":            func(p *Process, _ context.CancelFunc) { p.Kill() },
		"SIGTERM ignored": func(p *Process, _ context.CancelFunc) { p.StopWithin(time.Millisecond) },
		"context":         func(_ *Process, cancel context.CancelFunc) { cancel() },
	}
	for name, end := range ends {
		t.Run(name, func(t *testing.T) {
			out, in, err := os.Pipe()
			if err != nil {
				t.Fatal(err)
			}
			defer out.Close()

			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()

			c := shell("trap '' TERM; sleep 600 & echo; wait")
			c.Stdout = in
			p, err := Start(ctx, c)
			in.Close()
			if err != nil {
				t.Fatal(err)
			}

			lines := bufio.NewScanner(out)
			lines.Scan()
			if all := Tree(p.Pid); len(all) != 2 {
				t.Errorf("the tree is %v, want the shell and its child", all)
			}

			end(p, cancel)
			out.SetDeadline(time.Now().Add(time.Minute))
			if lines.Scan() || lines.Err() != nil {
				t.Errorf("the worker still holds the pipe: %v", lines.Err())
			}
		})
	}
}

func TestReadings(t *testing.T) {
	self := os.Getpid()
	if cpu, err := CPU(self); err != nil || cpu <= 0 {
		t.Errorf("CPU: %v, %v", cpu, err)
	}
	if peak, err := PeakMemory(self); err != nil || peak < 1<<20 {
		t.Errorf("PeakMemory: %d, %v", peak, err)
	}
	if n, err := Bytes(self, "status", "State"); err == nil {
		t.Errorf("a word was read as %d", n)
	}
	if AnyThread([]int{self}, Zombie) || !AnyThread([]int{self}, Running) {
		t.Error("this process does not count as running")
	}

	file := filepath.Join(t.TempDir(), "stat")
	os.WriteFile(file, []byte("42 (a) (b c) S 7 42 42 0"), 0o644)
	if state, parent := readStat(file); state != "S" || parent != 7 {
		t.Errorf("a name with brackets: state %q, parent %d", state, parent)
	}
}

func TestReservedAndBusyPortsAreRefused(t *testing.T) {
	var reserved string
	if err := FreeAddrs(&reserved); err != nil {
		t.Fatal(err)
	}

	busy, err := net.ListenPacket("udp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer busy.Close()

	for _, addr := range []string{reserved, busy.LocalAddr().String()} {
		port, _ := strconv.Atoi(strings.TrimPrefix(addr, "127.0.0.1:"))
		if _, err := Reserve(port); err == nil {
			t.Errorf("%s was reserved", addr)
		}
	}
}
