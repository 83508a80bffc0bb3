package budget

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net/netip"
	"slices"
	"sync"
	"testing"
	"testing/iotest"
	"testing/synctest"
	"time"

	"mirrornet/pkg/util/limit/fairqueue"
	"mirrornet/pkg/util/limit/spill"
)

const mib = 1 << 20

func client(n int) fairqueue.Client {
	return fairqueue.ClientOf(netip.AddrFrom4([4]byte{10, 0, byte(n), 1}))
}

// takeAll claims pieces until the client has no room, and returns their sum.
func takeAll(b *Budget, c fairqueue.Client, kind Kind, piece int64) (sum int64) {
	for b.Try(c, kind, piece) != nil {
		sum += piece
	}
	return sum
}

func TestClientsLeaveRoomForOthers(t *testing.T) {
	b := &Budget{Limit: 64 * mib}

	if got := takeAll(b, client(1), Content, 2*mib); got != 32*mib {
		t.Errorf("one client's long claims take %d MiB, want half", got/mib)
	}
	if b.Try(client(2), Content, 8*mib) == nil {
		t.Error("another client has no room")
	}
	if b.Try(client(1), Content, 100<<10) == nil {
		t.Error("a short claim from the same address has no room")
	}

	for n := range 200 {
		takeAll(b, client(n), Content, 2*mib)
		takeAll(b, client(n), Content, 64<<10)
	}
	if b.Used() > b.Limit || !b.Reserve(mib, mib) {
		t.Errorf("200 clients take %d of %d bytes", b.Used(), b.Limit)
	}
}

func TestNewClientPassesACrowd(t *testing.T) {
	b := &Budget{Limit: 16 * mib}
	for n := range 10 {
		takeAll(b, client(n), Miss, RequestBytes)
	}
	b.Add(b.Limit - b.Used())

	if got := takeAll(b, client(10), Miss, RequestBytes); got != RequestBytes {
		t.Errorf("a new client gets %d bytes of a full budget, want one request", got)
	}
}

func TestOneClaimBeyondTheLimitPasses(t *testing.T) {
	b := &Budget{Limit: 8 * mib}

	body, response := b.Try(client(1), Content, 16*mib), b.Try(client(1), Response, 20*mib)
	if body == nil || response == nil {
		t.Fatal("a lone request does not pass")
	}
	if b.Try(client(2), Content, 2*mib) != nil {
		t.Error("a second long body passes")
	}

	b.Try(client(2), Miss, RequestBytes)
	if b.Try(client(3), Miss, RequestBytes) == nil {
		t.Error("short claims have no room")
	}
}

// A large claim gets its turn although another client keeps the budget busy with smaller ones.
func TestWaitingClientsTakeTurns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := &Budget{Limit: 16 * mib}

		var mu sync.Mutex
		var order []int
		var requests sync.WaitGroup
		send := func(n int, size int64) {
			requests.Go(func() {
				claim, _ := b.Acquire(t.Context(), client(n), Content, size)
				defer claim.Release()

				mu.Lock()
				order = append(order, n)
				mu.Unlock()
				time.Sleep(time.Second)
			})
			time.Sleep(time.Millisecond)
		}

		for range 40 {
			send(1, 2*mib)
		}
		send(2, 20*mib)
		requests.Wait()

		if at := slices.Index(order, 2); at > 8 {
			t.Errorf("the other client is served after %d requests", at)
		}
		if b.Used() != 0 || len(b.accounts) != 0 || len(b.networks) != 0 {
			t.Errorf("%d bytes and %d accounts are left", b.Used(), len(b.accounts))
		}
	})
}

func TestWaitEndsWithRoomOrContext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := &Budget{Limit: 16 * mib}
		b.Try(client(1), Content, 2*mib)
		b.Reserve(10*mib, 10*mib)

		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if _, err := b.Acquire(ctx, client(2), Content, 4*mib); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("without room: %v", err)
		}

		time.AfterFunc(time.Second, func() { b.Release(10 * mib) })
		if _, err := b.Acquire(t.Context(), client(2), Content, 4*mib); err != nil || b.Used() != 6*mib {
			t.Errorf("after a release: %v, %d bytes in use", err, b.Used())
		}
	})
}

func TestReceiveKeepsEveryByte(t *testing.T) {
	const most = 200_000
	content := make([]byte, 2*most)
	for i := range content {
		content[i] = byte(i % 251)
	}

	disks := map[string]int64{"room": 0, "no files": -1, "full after a block": 64 << 10}
	lengths := []int{0, 1, Light + 1, spill.ShortBody, spill.ShortBody + 1, 2*spill.ShortBody + 2,
		most, most + 1, 2 * most}

	for name, diskLimit := range disks {
		for _, length := range lengths {
			for _, announced := range []int64{int64(length), -1} {
				in := Intake{Budget: new(Budget), Disk: &spill.Disk{Folder: t.TempDir(), Limit: diskLimit}, Max: most, Copies: 2}
				source := iotest.HalfReader(bytes.NewReader(content[:length]))

				body, err := in.Receive(t.Context(), client(1), source, announced)
				if err != nil {
					t.Fatalf("%s, %d bytes, announced %d: %v", name, length, announced, err)
				}
				got, _ := io.ReadAll(io.MultiReader(body, source))
				if !bytes.Equal(got, content[:length]) || len(body.Bytes) != min(length, most+1) {
					t.Errorf("%s, %d bytes, announced %d: got %d, kept %d", name, length, announced, len(got), len(body.Bytes))
				}

				body.Close()
				if in.Budget.Used() != 0 || in.Disk.Used() != 0 {
					t.Errorf("%s, %d bytes: memory or disk is still in use", name, length)
				}
			}
		}
	}
}

func TestOnlyCompleteBodiesTakeRoom(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		in := Intake{Budget: &Budget{Limit: 4 * mib}, Disk: &spill.Disk{Folder: t.TempDir()}, Max: mib, Copies: 4}
		content := make([]byte, mib)

		stalled, sender := io.Pipe()
		go func() {
			if _, err := in.Receive(t.Context(), client(1), stalled, mib); !errors.Is(err, io.ErrUnexpectedEOF) {
				t.Errorf("an unfinished body: %v", err)
			}
		}()
		sender.Write(content[1:])
		synctest.Wait()

		first, err := in.Receive(t.Context(), client(1), bytes.NewReader(content), mib)
		if err != nil {
			t.Fatalf("beside an unfinished body: %v", err)
		}
		defer first.Close()

		began := time.Now()
		_, err = in.Receive(t.Context(), client(1), bytes.NewReader(content), mib)
		if !errors.Is(err, ErrFull) || time.Since(began) != MaxWait {
			t.Errorf("beside a complete body: %v after %s", err, time.Since(began))
		}

		sender.CloseWithError(io.ErrUnexpectedEOF)
		synctest.Wait()
		if in.Disk.Used() != 0 {
			t.Error("a file is left")
		}
	})
}

func TestFetchedBodiesWaitForMemory(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b, disk, content := &Budget{Limit: 4 * mib}, &spill.Disk{Folder: t.TempDir()}, make([]byte, mib)
		first := &Scope{Context: t.Context(), Budget: b, Disk: disk}
		second := &Scope{Context: t.Context(), Budget: b, Disk: disk}

		read := func(scope *Scope, length int) time.Duration {
			began := time.Now()
			if got, err := ReadFetched(scope, bytes.NewReader(content[:length]), 2*mib); len(got) != length || err != nil {
				t.Errorf("%d of %d bytes: %v", len(got), length, err)
			}
			return time.Since(began).Round(time.Second)
		}

		read(first, mib)
		if waited := read(second, freeFetch-1); waited != 0 {
			t.Errorf("a short body waits %s", waited)
		}

		time.AfterFunc(time.Second, first.End)
		if waited := read(second, mib); waited != time.Second {
			t.Errorf("a long body waits %s for a request that ends after a second", waited)
		}
		if waited := read(second, mib); waited != fetchedHold {
			t.Errorf("a request waits %s for itself", waited)
		}

		second.End()
		if b.Used() != 0 {
			t.Errorf("%d bytes are still in use", b.Used())
		}
	})
}

func TestWithoutFilesBodiesCountTheirOwnLength(t *testing.T) {
	const length = 40 << 10

	for _, announced := range []int64{length, -1} {
		synctest.Test(t, func(t *testing.T) {
			in := Intake{Budget: new(Budget), Disk: &spill.Disk{Limit: -1}, Max: 4 * mib, Copies: 4}

			body, err := in.Receive(t.Context(), client(1), bytes.NewReader(make([]byte, length)), announced)
			if err != nil {
				t.Fatal(err)
			}
			if used := in.Budget.Used(); used != 4*length || cap(body.Bytes) > 2*length {
				t.Errorf("announced as %d, a body counts %d bytes and takes %d", announced, used, cap(body.Bytes))
			}

			body.Close()
			if used := in.Budget.Used(); used != 0 {
				t.Errorf("announced as %d, a closed body counts %d bytes", announced, used)
			}
		})
	}
}

func TestOneNetworkLeavesRoom(t *testing.T) {
	var b Budget
	for i := range 5000 {
		address := netip.AddrFrom16([16]byte{0x20, 1, 0xd, 0xb8, 0, 0, byte(i >> 8), byte(i)})
		b.Try(fairqueue.ClientOf(address), Miss, RequestBytes)
	}

	if got := takeAll(&b, client(1), Miss, RequestBytes) / RequestBytes; got < 100 {
		t.Errorf("beside 5,000 clients of one /48, another has room for %d requests, want 100 or more", got)
	}
}
