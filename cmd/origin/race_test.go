//go:build race

package main

func init() { hasRaceDetector = true }
