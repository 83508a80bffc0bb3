package bytesize

import "testing"

func TestParse(t *testing.T) {
	for text, want := range map[string]int64{
		"0": 0, "17B": 17, "500kB": 500e3, "1GB": 1e9, "1 GiB": 1 << 30, "1024TiB": Max,
		"1025TiB": Max + 1, "99999999999999999999999TB": Max + 1,
	} {
		if got, ok := Parse(text); !ok || got != want {
			t.Errorf("%q gives %d, %v; want %d", text, got, ok, want)
		}
	}

	for _, text := range []string{"", "GB", "-1", "1,5GB", "1.5GB", "2.000", "1,024MiB", "100Mb", "512M"} {
		if got, ok := Parse(text); ok {
			t.Errorf("%q is read as %d", text, got)
		}
	}
}
