//go:build !linux

package tcptune

func useBBR(uintptr) {}

func sendACK(uintptr) {}
