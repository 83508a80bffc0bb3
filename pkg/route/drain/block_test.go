package drain

import (
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"testing"
	"time"
)

var blockNames = []struct {
	kind       Kind
	text, want string // want is empty if the text is refused
}{
	{Network, " 203.0.113.7/24", "203.0.113.0/24"},
	{Network, "203.0.113.7", "203.0.113.7/32"},
	{Network, "::ffff:203.0.113.7", "203.0.113.7/32"},
	{Network, "64:ff9b::203.0.113.0/120", "203.0.113.0/24"},
	{Network, "2001:DB8::1/32", "2001:db8::/32"},
	{Network, "203.0.0.0/16", "203.0.0.0/16"},
	{Network, "203.0.0.0/15", ""},
	{Network, "2001:db8::/31", ""},
	{Network, "64:ff9b::/96", ""},
	{Network, "64:ff9b:1::/32", ""},
	{Network, "harvest", ""},
	{Agent, "Harvest/1.0 (X11)", "harvest/1.0 (x11)"},
	{Agent, "a", ""},
	{Agent, "two\nlines", ""},
	{Agent, "Health", ""},
	{Region, "asia", ""},
}

func TestBlockName(t *testing.T) {
	for _, c := range blockNames {
		if got, err := BlockName(c.kind, c.text); got != c.want || (err == nil) != (c.want != "") {
			t.Errorf("%s %q: %q, %v; want %q", c.kind, c.text, got, err, c.want)
		}
	}
}

func FuzzBlockName(f *testing.F) {
	for _, c := range blockNames {
		f.Add(string(c.kind), c.text)
	}
	f.Fuzz(func(t *testing.T, kind, text string) {
		name, err := BlockName(Kind(kind), text)
		if again, _ := BlockName(Kind(kind), name); err == nil && again != name {
			t.Errorf("%q becomes %q, and then %q", text, name, again)
		}
	})
}

func openBlocks(t *testing.T, c Config) *Blocks {
	blocks, err := NewBlocks(c)
	if err != nil {
		t.Fatal(err)
	}
	return blocks
}

func TestBlockOutlastsItsProcessAndEnds(t *testing.T) {
	now := time.Now()
	c := Config{State: t.TempDir(), Now: func() time.Time { return now }}
	first := openBlocks(t, c)
	made, err := first.Block(Block{Kind: Network, Name: "192.0.2.0/24", Why: "why", PerSecond: 5}, time.Hour)
	if err != nil {
		t.Fatal(err)
	}

	restarted, successor := openBlocks(t, c), openBlocks(t, Config{Now: c.Now})
	successor.Adopt(first.List())

	client := netip.MustParseAddr("192.0.2.1")
	for _, blocks := range []*Blocks{restarted, successor} {
		if got := blocks.Matching(client, ""); len(got) != 1 || got[0] != made {
			t.Errorf("got %v, want %v", got, made)
		}
	}

	now = now.Add(time.Hour)
	if got := restarted.Matching(client, ""); got != nil {
		t.Errorf("%v outlasts its time", got)
	}

	os.WriteFile(filepath.Join(c.State, "blocks.json"), []byte(`{"format": 2}`), 0o600)
	if _, err := NewBlocks(c); err == nil {
		t.Error("a file of a later format is accepted")
	}
}

func TestBlocksLeaveRoomForDrains(t *testing.T) {
	for unblocks, want := range map[bool]int{false: maxBlocks, true: maxBlockRecords} {
		blocks, accepted := openBlocks(t, Config{}), 0
		for i := range 150 {
			b, err := blocks.Block(Block{Kind: Agent, Name: fmt.Sprint("bot", i)}, time.Hour)
			if err == nil {
				accepted++
			}
			if unblocks {
				blocks.Unblock(b.Kind, b.Name)
			}
		}

		if accepted != want {
			t.Errorf("unblocks %v: %d blocks are accepted, want %d", unblocks, accepted, want)
		}
	}
}
