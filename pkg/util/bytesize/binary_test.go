package bytesize

import "testing"

func TestBinaryAndSetting(t *testing.T) {
	for _, c := range []struct {
		bytes           int64
		binary, setting string
	}{
		{1, "1 B", "1MiB"},
		{1536, "1.5 KiB", "1MiB"},
		{20 << 20, "20 MiB", "20MiB"},
		{20<<20 + 1, "20 MiB", "21MiB"},
		{27_600_000_000, "25.7 GiB", "26GiB"},
		{2 << 50, "2048 TiB", "2097152GiB"},
	} {
		if binary, setting := Binary(c.bytes), Setting(c.bytes); binary != c.binary || setting != c.setting {
			t.Errorf("%+v: got %q and %q", c, binary, setting)
		}
	}
}
