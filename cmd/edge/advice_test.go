package main

import (
	"testing"

	"mirrornet/pkg/test/kit/commandtest"
)

func TestMessagesNameRealCommands(t *testing.T) {
	parallelWithoutDetector(t)
	commandtest.CheckWords(t, rootCommand(), commandtest.Texts(t))
}
