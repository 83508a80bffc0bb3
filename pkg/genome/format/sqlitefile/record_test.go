package sqlitefile

import (
	"math"
	"testing"

	"mirrornet/pkg/genome/format/mysqldump"
)

// SQLite's serial types 1 to 6 hold signed integers of these widths.
func TestIntegersTakeTheLeastBytes(t *testing.T) {
	for i, bits := range []int{8, 16, 24, 32, 48} {
		limit := int64(1) << (bits - 1)

		for n, want := range map[int64]int{limit - 1: i + 1, limit: i + 2, -limit: i + 1, -limit - 1: i + 2} {
			if got := serialType(&mysqldump.Value{Kind: mysqldump.IsInt, Int: n}); got != uint64(want) {
				t.Errorf("%d has the type %d, want %d", n, got, want)
			}
		}
	}
}

func TestHeaderOfARecordCountsItself(t *testing.T) {
	for columns, want := range map[int]string{126: "\x7f\x00", 127: "\x81\x01"} {
		if got := AppendRecord(nil, make([]mysqldump.Value, columns)); string(got[:2]) != want {
			t.Errorf("%d columns: the header begins with %x, want %x", columns, got[:2], want)
		}
	}
}

func TestNullIsFoundAfterAnyValue(t *testing.T) {
	for _, first := range []mysqldump.Value{
		{Kind: mysqldump.IsInt, Int: -300}, {Kind: mysqldump.IsInt, Int: math.MaxInt64},
		{Kind: mysqldump.IsFloat, Float: 0.5},
		{Kind: mysqldump.IsText, Data: []byte("a\x00b")}, {Kind: mysqldump.IsBlob, Data: []byte{0, 0, 1}},
	} {
		key := AppendKey(nil, &first, false)
		if hasNull(key) || !hasNull(AppendKey(key, &mysqldump.Value{}, false)) {
			t.Errorf("wrong after %+v", first)
		}
	}
}
