package e2e

import (
	"os"
	"path/filepath"
	"testing"
)

// TestWorkflows checks the GitHub workflows with actionlint, which .ci/tools installs in the user's cache.
func TestWorkflows(t *testing.T) {
	if cache, err := os.UserCacheDir(); err == nil {
		t.Setenv("PATH", filepath.Join(cache, "mirrornet/bin")+string(os.PathListSeparator)+os.Getenv("PATH"))
	}

	packageScript(t, Root(t), "", `
		test "$(grep -l 'make check-live' .github/workflows/*.yml)" = .github/workflows/live.yml
		grep -F .ci/run .github/workflows/ci.yml
		grep -F 'make test-all' .github/workflows/ci.yml
		test "$(grep -l ': write' .github/workflows/*.yml)" = .github/workflows/release.yml`)

	t.Run("CI, releases and images use the Go of go.mod, which has the fast path", func(t *testing.T) {
		packageScript(t, Root(t), "", `
			minor=$(go list -m -f '{{.GoVersion}}' | cut -d. -f2)
			test -z "$(grep ^toolchain go.mod)"
			grep "image: golang:1.$minor-" .github/workflows/ci.yml
			for file in .github/workflows/{ci,release,vulncheck}.yml; do grep "go-version: '1.$minor'" $file; done
			for file in deploy/compose/{*.Dockerfile,compose.yaml,prove.sh}; do grep "golang:1.$minor-" $file; done
			grep "^//go:build !go1.$((minor + 1)) " pkg/transport/fastpath/series_tested.go`)
	})

	t.Run("Dependabot knows each module", func(t *testing.T) {
		packageScript(t, Root(t), "", `
			for file in $(find cmd deploy pkg -name node_modules -prune -o \
				\( -name go.mod -o -name package-lock.json \) -print); do
				grep -x " *- /${file%/*}" .github/dependabot.yml
			done`)
	})

	t.Run("actionlint", func(t *testing.T) {
		packageScript(t, Root(t), "actionlint", "actionlint .github/workflows/*.yml")
	})
}
