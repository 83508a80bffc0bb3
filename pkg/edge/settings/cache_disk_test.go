package settings

import "testing"

func TestCacheDisk(t *testing.T) {
	for _, c := range []struct {
		dir, size string
		want      int64 // 0: an error
	}{
		{"/cache", "", 10 << 30}, {"/cache", "2TiB", 2 << 40}, {"/cache", "4MiB", 4 << 20},
		{"/cache", "0", 0}, {"/cache", "10", 0}, {"/cache", "large", 0}, {"", "1GiB", 0},
	} {
		var s document
		s.Cache.Disk, s.Cache.DiskSize = c.dir, c.size

		var config Config
		refused := false
		s.fillEmpty()
		s.cacheDisk(&config, c.size != "", func(string, string, ...any) { refused = true })

		if refused != (c.want == 0) || (!refused && config.DiskSize != c.want) {
			t.Errorf("%+v: %d bytes, refused: %v", c, config.DiskSize, refused)
		}
	}
}
