//go:build !linux

package replica

import "os"

func startWriteback(*os.File, int64, int64) {}
