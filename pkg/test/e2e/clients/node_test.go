package clients

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"mirrornet/pkg/test/e2e"
)

// npm installs the packages of package-lock.json once. It returns their folder, or "" if the installation fails.
func npm(t *testing.T) (modules string) {
	t.Helper()
	for _, program := range []string{"node", "npm"} {
		if _, err := exec.LookPath(program); err != nil {
			t.Logf("packages are not installed: %v", err)
			return ""
		}
	}
	modules, err := filepath.Abs("node_modules")
	if err != nil {
		t.Fatal(err)
	}
	if installed(modules) {
		return modules
	}
	if out, err := exec.Command("npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund").CombinedOutput(); err != nil {
		os.RemoveAll(modules)
		t.Logf("npm ci: %v: %s", err, out)
		return ""
	}
	return modules
}

// installed reports whether the installed packages are newer than the lock file.
func installed(modules string) bool {
	lock, err := os.Stat("package-lock.json")
	if err != nil {
		return false
	}
	done, err := os.Stat(filepath.Join(modules, ".package-lock.json"))
	return err == nil && !done.ModTime().Before(lock.ModTime())
}

// project creates a folder with the scripts and a link to the packages.
func project(t *testing.T, modules string, scripts ...string) string {
	t.Helper()
	if modules == "" {
		t.Skip("the npm packages are not installed; see the log above")
	}
	dir := t.TempDir()
	if err := os.Symlink(modules, filepath.Join(dir, "node_modules")); err != nil {
		t.Fatal(err)
	}
	write(t, filepath.Join(dir, "package.json"), []byte(`{"type": "module"}`))
	for _, s := range scripts {
		b, err := os.ReadFile(filepath.Join("testdata", s))
		if err != nil {
			t.Fatal(err)
		}
		write(t, filepath.Join(dir, s), b)
	}
	return dir
}

func write(t *testing.T, file string, b []byte) {
	t.Helper()
	if err := os.WriteFile(file, b, 0o644); err != nil {
		t.Fatal(err)
	}
}

// testPackage runs biojs-rest-ensembl. Only the host of its URLs is changed.
func testPackage(t *testing.T, hosts []host, modules string) {
	dir := project(t, modules, "biojs.cjs")
	for _, h := range hosts {
		t.Run(h.name, func(t *testing.T) {
			cmd := h.command("node", "biojs.cjs", h.address)
			cmd.Dir = dir
			const want = "gene BRAF 7\n" +
				"region ENSG00000157764\n" +
				"xref gene ENSG00000157764\n" +
				"chr chromosome true\n" +
				"error ID 'ENSG00000000000' not found\n" +
				"connections 0\n"
			if got := run(t, cmd); got != want {
				t.Errorf("printed:\n%s\nwant:\n%s", got, want)
			}
		})
	}
}

// testGenerated validates the OpenAPI 3.1 document, generates a client from it, type-checks the client and runs it.
func testGenerated(t *testing.T, n *e2e.Network, hosts []host, modules string) {
	dir := project(t, modules, "validate.mjs", "write-calls.mjs", "client.ts")
	document := n.Get(origin, "/openapi.json").Text
	if through := n.Get(asia, "/openapi.json").Text; through != document {
		t.Errorf("an edge has another document: %.300s", through)
	}
	write(t, filepath.Join(dir, "openapi.json"), []byte(document))

	step := func(name string, args ...string) string {
		cmd := exec.Command(name, args...)
		cmd.Dir = dir
		return run(t, cmd)
	}
	if faults := step("node", "validate.mjs", "openapi.json"); faults != "" {
		t.Fatalf("the document is not valid: %s", faults)
	}

	write(t, filepath.Join(dir, "calls.ts"), []byte(step("node", "write-calls.mjs", "openapi.json")))
	bin := func(name string) string { return filepath.Join("node_modules", ".bin", name) }
	step(bin("openapi-typescript"), "openapi.json", "--output", "api.d.ts")
	step(bin("tsc"), "--strict", "--target", "es2022", "--module", "nodenext", "client.ts", "calls.ts")

	for _, h := range hosts {
		t.Run(h.name+" every operation", func(t *testing.T) {
			cmd := h.command("node", "calls.js", "http://"+h.address)
			cmd.Dir = dir
			checkCalls(t, run(t, cmd), strings.Count(document, `"operationId":`))
		})

		t.Run(h.name, func(t *testing.T) {
			cmd := h.command("node", "client.js", "http://"+h.address)
			cmd.Dir = dir
			const want = "gene BRAF 41980 ENST00000288602\n" +
				"protein >ENSP00000288602.1\n" +
				"batch protein_coding null\n" +
				"features gene transcript transcript transcript transcript\n" +
				"variant C/A missense_variant\n" +
				"pages 2 true\n" +
				"term gene 1\n" +
				"history ENSG00000157764.14\n" +
				"species 200\n" +
				"error 400 ID 'ENSG00000000000' not found\n"
			if got := run(t, cmd); got != want {
				t.Errorf("printed:\n%s\nwant:\n%s", got, want)
			}
		})
	}
}

// checkCalls checks the output of the program that write-calls.mjs prints.
func checkCalls(t *testing.T, output string, operations int) {
	t.Helper()

	succeeded := 0
	for line := range strings.Lines(output) {
		if strings.HasSuffix(line, " ok\n") {
			succeeded++
		} else {
			t.Errorf("%.300s", line)
		}
	}

	if succeeded != operations {
		t.Errorf("%d of %d operations succeeded", succeeded, operations)
	}
	t.Logf("called %d operations", succeeded)
}
