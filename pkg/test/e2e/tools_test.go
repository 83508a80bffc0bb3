package e2e

import "testing"

// As root, .ci/tools finds no memcached, and an apt-get that fails.
func TestToolsThatCannotBeInstalled(t *testing.T) {
	packageScript(t, t.TempDir(), "", `
		ln -s "$(command -v bash)" "$(command -v dirname)" .
		printf '#!/bin/sh\necho 0\n' >id
		printf '#!/bin/sh\nexit 100\n' >apt-get
		chmod +x id apt-get

		CI= PATH=$PWD "$root/.ci/tools" >out
		grep 'skipped: .*memcached' out

		CI=true PATH=$PWD not "$root/.ci/tools"`)
}
