package mirrortest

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
		grep "image: golang:$(go list -m -f '{{.GoVersion}}' | cut -d. -f1,2)-" .github/workflows/ci.yml`)

	t.Run("actionlint", func(t *testing.T) {
		packageScript(t, Root(t), "actionlint", "actionlint .github/workflows/*.yml")
	})
}
