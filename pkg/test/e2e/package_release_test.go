package e2e

import "testing"

// taggedClone makes a tiny repository with the release scripts, and builds the candidate v1.2.3-rc1 in it.
//
// Its build.sh packs scripts in place of the programs. Its gh logs each call in ../calls, reads the release's state
// from ../state, and fails if its arguments contain $FAIL_AT.
const taggedClone = `
	mkdir -p path clone/{deploy/package,pkg/util/cli}
	PATH=$PWD/path:$PATH
	cd clone
	cp "$root"/deploy/package/{release,install}.sh deploy/package

	cat >deploy/package/build.sh <<-'END'
		#!/bin/bash -e
		mkdir -p "$DIST"/mirrornet/{bin,share/doc/mirrornet}
		cp deploy/package/install.sh "$DIST/mirrornet"
		cd "$DIST"
		for program in edge origin; do
			printf '#!/bin/sh\necho %s\n' "$program ${REPORTED:-$PACKAGE_VERSION}" >mirrornet/bin/$program
		done
		chmod +x mirrornet/bin/*
		echo $GOOS/$GOARCH >mirrornet/share/doc/mirrornet/platform
		tar -czf built.tar.gz mirrornet
		[ $GOOS != linux ] || echo $GOARCH >built.deb
	END
	cat >../path/gh <<-'END'
		#!/bin/bash
		echo "$*" >>../calls
		case $* in
			*"${FAIL_AT:-nothing}"*) echo 'HTTP 502' >&2; exit 1 ;;
			'release view'*) cat ../state || { echo 'release not found' >&2; exit 1; } ;;
			'release create'*) echo unfinished >../state ;;
			'release edit'*) echo finished >../state ;;
		esac
	END
	chmod +x deploy/package/build.sh ../path/gh

	release() { deploy/package/release.sh "$@"; }
	refuses() { not release "$1" 2>../error; grep -F -- "$2" ../error; }
	tag() { echo "$1" >>pkg/util/cli/releases.txt; git add .; git commit -qm change; git tag "$2"; export TAG=$2; }

	export GIT_CONFIG_GLOBAL=/dev/null DIST=
	git init -q
	git config user.name test; git config user.email test@example.org
	echo /dist/ >.gitignore
	echo 'module example.org/mirrornet' >go.mod
	tag 1.2.3~rc1 v1.2.3-rc1
	release build
`

var releaseCases = []struct{ name, script string }{
	{"the checksums cover six packages, under names that GitHub keeps", `
		cd dist
		test "$(shasum -c SHA256SUMS | grep -c OK)" = 6
		ls | not grep '[^A-Za-z0-9._-]'
		tar -xOf mirrornet_1.2.3-rc1_macos-arm64.tar.gz mirrornet/share/doc/mirrornet/platform | grep -x darwin/arm64
		grep -x amd64 mirrornet_1.2.3-rc1_linux-amd64.deb`},
	{"only the tagged copy is built", `
		TAG=v1.2.3 refuses build 'write v1.2.3-rc1'
		touch stray.go
		refuses build stray.go
		git add .; git commit -qm later
		refuses build 'does not name this commit'
		tag 1.3.0~dev v1.3.0-dev
		refuses build 'write 1.3.0 or'
		echo 'module mirrornet' >go.mod
		tag 1.3.0 v1.3.0
		refuses build 'make module-copy'`},
	{"the programs must report the version", `
		release check
		REPORTED=1.0.0 release build
		refuses check 'want 1.2.3~rc1'`},
	{"an archive for another machine installs with a warning", `
		tar -xf dist/*_macos-arm64.tar.gz
		PREFIX=$PWD/prefix mirrornet/install.sh 2>warning
		test ! -s warning
		echo '#!/absent' >mirrornet/bin/edge
		PREFIX=$PWD/prefix mirrornet/install.sh 2>warning
		grep -F "$(uname -sm)" warning`},
	{"damaged or missing files are not published", `
		echo damage >>dist/mirrornet_1.2.3-rc1_linux-arm64.deb
		refuses publish linux-arm64.deb
		rm dist/*arm64.deb
		(cd dist && shasum -a 256 mirrornet_* >SHA256SUMS)
		refuses publish linux-arm64.deb
		test ! -e ../calls`},
	{"only a candidate is a pre-release", `
		release publish
		tail -n 1 ../calls | grep -e --prerelease=true
		rm ../state
		tag 1.2.3 v1.2.3
		release build
		not ls dist/*rc1*
		release publish
		tail -n 1 ../calls | grep -e --prerelease=false`},
	{"a rerun finishes a draft, and leaves a finished release alone", `
		FAIL_AT='release view' refuses publish 'HTTP 502'
		test ! -e ../state
		FAIL_AT=macos-arm64 refuses publish 'HTTP 502'
		not grep -E 'SHA256SUMS --clobber|^release edit' ../calls

		rm ../calls
		release publish
		not grep '^release create' ../calls
		test "$(grep -c '^release upload' ../calls)" = 7

		rm ../calls
		release publish
		not grep -v '^release view' ../calls`},
}

// TestReleaseSteps checks deploy/package/release.sh without compiling. TestPackage checks a real archive.
func TestReleaseSteps(t *testing.T) {
	for _, c := range releaseCases {
		t.Run(c.name, func(t *testing.T) { packageScript(t, t.TempDir(), "git shasum", taggedClone+c.script) })
	}
}
