package cli

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"strings"
)

// Confirm asks a question, and reports whether the user answers y or yes. The end of the input or of ctx means no.
func Confirm(ctx context.Context, in io.Reader, prompts io.Writer, question string) bool {
	fmt.Fprint(prompts, question+" [y/N] ")

	// The command catches Ctrl-C, so that alone would not end the read.
	replies := make(chan string, 1)
	go func() {
		reply, _ := bufio.NewReader(in).ReadString('\n')
		replies <- strings.ToLower(strings.TrimSpace(reply))
	}()

	select {
	case reply := <-replies:
		return reply == "y" || reply == "yes"
	case <-ctx.Done():
		return false
	}
}
