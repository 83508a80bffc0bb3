package ctl

import (
	"bytes"
	"context"
	"flag"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/rogpeppe/go-internal/txtar"
	"github.com/spf13/cobra"
)

var update = flag.Bool("update", false, "rewrite the expected outputs in testdata")

func compareWithFile(t *testing.T, path, got string) {
	t.Helper()

	if *update {
		if err := os.WriteFile(path, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
	}

	want, err := os.ReadFile(path)
	if diff := cmp.Diff(string(want), got); err != nil || diff != "" {
		t.Errorf("%s (-want +got): %v\n%s", path, err, diff)
	}
}

// execute returns all that a command prints.
func execute(stdin string, args ...string) string {
	var out strings.Builder
	root := &cobra.Command{Use: "edge", SilenceErrors: true, SilenceUsage: true}
	AddCommands(root, &cobra.Command{Use: "serve"})
	root.SetArgs(args)
	root.SetIn(strings.NewReader(stdin))
	root.SetOut(&out)
	root.SetErr(&out)

	if err := executePatiently(root); err != nil {
		fmt.Fprintln(&out, "error:", err)
	}
	return out.String()
}

// executePatiently runs a command with a deadline, which replaces requestTimeout.
func executePatiently(c *cobra.Command) error {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	return c.ExecuteContext(ctx)
}

// transcript runs a command against an admin listener, and returns the command with all that it prints.
func transcript(admin, command, stdin string, flags ...string) string {
	out := execute(stdin, slices.Concat(strings.Fields(command), flags, []string{"--admin", admin, "--config="})...)
	return "$ edge " + command + "\n" + strings.ReplaceAll(out, admin, "ADMIN")
}

// Each archive lists commands, and holds a node's responses by method and target. The file of the same name with .txt
// holds what the commands print, and the bodies that they send.
func TestOutput(t *testing.T) {
	files, err := filepath.Glob("testdata/output/*.txtar")
	if err != nil || len(files) == 0 {
		t.Fatalf("%d files, %v", len(files), err)
	}

	for _, file := range files {
		archive, err := txtar.ParseFile(file)
		if err != nil {
			t.Fatal(err)
		}
		parts := map[string][]byte{}
		for _, f := range archive.Files {
			parts[f.Name] = f.Data
		}

		bodies := make(chan []byte, 10)
		node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if body, _ := io.ReadAll(r.Body); len(body) > 0 && !bytes.Equal(body, []byte("null")) {
				bodies <- body
			}
			response, known := parts[r.Method+" "+strings.TrimSuffix(r.RequestURI, "?fresh")]
			if !known {
				http.Error(w, "no such path", http.StatusNotFound)
			}
			w.Write(response)
		}))
		defer node.Close()

		var got []string
		for command := range strings.Lines(string(archive.Comment)) {
			text := transcript(node.URL, strings.TrimSpace(command), string(parts["stdin"]))
			for len(bodies) > 0 {
				text += fmt.Sprintf("sent: %s\n", <-bodies)
			}
			got = append(got, text)
		}
		compareWithFile(t, strings.TrimSuffix(file, "ar"), strings.Join(got, "\n"))
	}
}

func TestRouteFileKeepsEveryAddressOfALongList(t *testing.T) {
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/status.json" {
			io.WriteString(w, "{}")
			return
		}
		fmt.Fprintf(w, `[{"client": "%s"}]`, strings.Join(r.URL.Query()["addr"], `"}, {"client": "`))
	}))
	defer node.Close()

	for _, count := range []int{batchSize, batchSize + 1} {
		var list string
		for i := range count {
			list += fmt.Sprintf("10.0.%d.%d\n", i/256, i%256)
		}

		_, rows, _ := strings.Cut(transcript(node.URL, "route --file -", list), "REASON\n")
		if diff := cmp.Diff(list, strings.ReplaceAll(rows, "\t", "")); diff != "" {
			t.Errorf("%d addresses:\n%s", count, diff)
		}
	}
}
