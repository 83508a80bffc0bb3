package mirrortest

import (
	"os"
	"path/filepath"
	"testing"
)

// TestWorkflows checks the GitHub workflows with actionlint, which .ci/tools installs in the user's cache.
func TestWorkflows(t *testing.T) {
	if testing.Short() {
		t.Skip("long: needs actionlint")
	}

	if cache, err := os.UserCacheDir(); err == nil {
		t.Setenv("PATH", filepath.Join(cache, "mirrornet/bin")+string(os.PathListSeparator)+os.Getenv("PATH"))
	}

	packageScript(t, Root(t), "actionlint", `
		actionlint .github/workflows/*.yml
		test "$(grep -l 'make check-live' .github/workflows/*.yml)" = .github/workflows/live.yml
		steps=$(make --dry-run long-tests | sed -n "s/^.*TIMEFORMAT='\([a-z-]*\) took.*/\1/p" | sort -u)
		test -n "$steps"
		for step in check test $steps; do
			grep -E "^ +- ([a-z-]+ )*$step( |$)" .github/workflows/ci.yml
		done
		grep "image: golang:$(go list -m -f '{{.GoVersion}}' | cut -d. -f1,2)-" .github/workflows/ci.yml`)
}
