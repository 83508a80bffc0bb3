package main

import (
	"testing"

	"mirrornet/cmd/internal/commandtest"
)

func TestMessagesNameRealCommands(t *testing.T) {
	parallelWithoutDetector(t)
	commandtest.CheckWords(t, rootCommand(), commandtest.Texts(t))
}
