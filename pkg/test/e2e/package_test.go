package e2e

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// packageScript runs a script in dir, with $root set to the repository. It skips the test if a program is missing.
func packageScript(t *testing.T, dir, programs, script string) {
	t.Helper()
	for program := range strings.FieldsSeq(programs) {
		if _, err := exec.LookPath(program); err != nil {
			t.Skipf("%s is not installed; run .ci/tools all", program)
		}
	}
	const functions = `not() { ! "$@"; }; silent() { out=$("$@" 2>&1) && test -z "$out"; }; `
	cmd := exec.Command("bash", "-exc", functions+script)
	cmd.Dir = dir
	cmd.Env = append(cmd.Environ(), "root="+Root(t), "MAKEFLAGS=", "LC_ALL=C.UTF-8", "XDG_STATE_HOME="+t.TempDir())
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out[max(0, len(out)-4000):])
	}
}

// packageChecks run in order, beside the unpacked archive in mirrornet/ and its installation in prefix/.
var packageChecks = []struct{ name, programs, script string }{
	{"content", "", `
		test "$(prefix/bin/edge version; prefix/bin/origin version)" = $'edge 1.2.3\norigin 1.2.3'
		tar -tvf dist/*.tar.gz | not grep -vE '^(.rwxr-xr-x|-rw-r--r--) root/root '
		cd prefix/share
		ls doc/mirrornet/{copyright,docs/deploy.md} mirrornet/monitoring/*.json
		ls zsh/site-functions/_{edge,origin} fish/vendor_completions.d/{edge,origin}.fish
		for program in edge origin; do . bash-completion/completions/$program; complete -p $program; done`},
	{"licences", "", `
		copyright=prefix/share/doc/mirrornet/copyright
		go version -m prefix/bin/{edge,origin} | awk '$1 == "dep" {print "Module:", $2, $3}' | sort -u >linked
		grep hashicorp/memberlist linked
		grep '^Module: ' $copyright | sort | diff linked -
		grep -F "Toolchain: $(go env GOVERSION)," $copyright
		for text in 'Mozilla Public License' 'The Go Authors' 'Permission is hereby granted' internal/snapref/LICENSE; do
			grep -qF "$text" $copyright
		done
		for notice in $(cd "$root" && find cmd pkg -name node_modules -prune -o -name NOTICE -print); do
			grep -xF -- "---------- $notice" $copyright
		done`},
	{"installation without Go", "", `
		mkdir built path
		cp prefix/bin/* built
		for program in sh cat chmod cp dirname find gzip mkdir rm sed; do ln -s "$(command -v $program)" path; done
		PATH=$PWD/path "$root/deploy/package/stage.sh" built refused 2>&1 | grep 'run make build'
		cp prefix/share/doc/mirrornet/copyright built
		PATH=$PWD/path "$root/deploy/package/stage.sh" built staged
		diff -r staged/share/doc prefix/share/doc`},
	{"manual", "", `
		"$root/deploy/package/docs.sh" manual # TestInstalledLinksResolve in tree checks its links
		diff -r --exclude=copyright manual prefix/share/doc/mirrornet`},
	{"settings", "", `
		cp -R prefix/etc/mirrornet settings
		prefix/bin/edge check --config settings/edge.yaml --state state >checked
		grep -F "$(sed -n s/^ListenStream=//p prefix/lib/systemd/system/edge.socket)" checked
		sed -i -E 's/^#([a-z])/\1/; s|/var/log/mirrornet|.|' settings/edge.yaml
		cp -R prefix/share/mirrornet/examples/regions settings
		head -c 32 /dev/urandom | base64 >settings/gossip.key
		prefix/bin/edge check --config settings/edge.yaml --state state`},
	{"man pages have every word of the help", "groff", `
		words() { grep -oE '[[:alnum:]_]+' | sort -u; }
		for command in edge 'edge serve' 'edge keys' 'edge regions add' 'origin serve' 'origin load'; do
			zcat prefix/share/man/man1/${command// /-}.1.gz >page
			silent groff -man -Kutf8 -Tutf8 -wmac -z page
			groff -man -Kutf8 -Tutf8 -rHY=0 -rLL=2000n -P-cbou page | words >rendered
			prefix/bin/$command --help >help
			{ sed '/^Usage:/,$d; /^Examples:$/d' help; grep -oE -- '--[a-z0-9-]+' help; } | words | not grep -vxFf rendered
		done`},
	{"units", "systemd-analyze", `
		systemd-analyze verify --man=no prefix/lib/systemd/system/* 2>warnings || { cat warnings; false; }
		not grep -E '(edge|origin)\.s' warnings
		for unit in prefix/lib/systemd/system/*.service; do
			systemd-analyze security --offline=true --threshold=20 $unit
		done`},
	{"upgrade and removal", "", `
		export DESTDIR="$PWD/a root" PREFIX=/usr
		touch mirrornet/share/obsolete
		mirrornet/install.sh
		echo '# edited' >>'a root/etc/mirrornet/edge.yaml'
		touch 'a root/usr/bin/other'
		make -C "$root" --assume-old=build install PROGRAMS="$PWD/prefix/bin"
		test ! -e 'a root/usr/share/obsolete'
		cmp 'a root/usr/lib/systemd/system/edge.service' "$root/deploy/package/systemd/edge.service"
		make -C "$root" uninstall
		test "$(find 'a root/usr' -type f)" = 'a root/usr/bin/other'
		grep edited 'a root/etc/mirrornet/edge.yaml'`},
	{"invalid variables", "", `
		PREFIX=relative mirrornet/install.sh 2>&1 | grep 'PREFIX=relative: write an absolute path'
		PREFIX=$PWD/absent mirrornet/install.sh uninstall 2>&1 | grep 'is not installed'
		for variable in GOOS=windows GOARCH=mips PACKAGE_VERSION=v1 FORMATS=zip; do
			make -C "$root" package PACKAGE_VERSION=1 $variable 2>&1 | grep "$variable: write"
		done
		for variable in GOARCH=s390x FORMATS=deb; do
			make -C "$root" package GOOS=darwin $variable 2>&1 | grep "$variable: write"
		done`},
	{"versions rise", "git", `
		git init -q clone; cd clone
		git config user.name test; git config user.email test@example.org
		mkdir -p pkg/util/cli
		commit() { echo >>file; git add .; git commit -qm change; }
		next() { echo "$1" >>pkg/util/cli/releases.txt; commit; }
		previous=0
		for change in 'next 1.0.0~dev' commit 'next 1.0.0~rc1' 'next 1.0.0' 'rm file' 'next 1.1.0~dev' commit; do
			$change
			version=$("$root/deploy/package/version.sh")
			dpkg --validate-version $version
			dpkg --compare-versions $previous lt $version
			previous=$version
		done
		next 1.1.0
		test "$("$root/deploy/package/version.sh")" = 1.1.0
		rm -rf .git
		test "$("$root/deploy/package/version.sh")" = 1.1.0`},
	{"the version follows the releases", "", `
		cd "$root"
		previous=0.0.0+git99999999999999 # 0.1.0 to 0.3.0 gave their packages such a version
		for version in $(awk '/^[0-9]/ && NF == 2 { print $1 }' pkg/util/cli/releases.txt) $(deploy/package/version.sh); do
			dpkg --compare-versions $previous lt $version
			previous=$version
		done`},
}

// TestPackage checks the archive. make prove-package checks the .deb, because compiling nfpm is slow.
func TestPackage(t *testing.T) {
	if testing.Short() {
		t.Skip("release: links both programs again, and packs them")
	}
	dir := t.TempDir()
	packageScript(t, dir, "make dpkg", `
		umask 077
		make -C "$root" package FORMATS=tar PACKAGE_VERSION=1.2.3 DIST="$PWD/dist"
		(cd dist && sha256sum -c SHA256SUMS)
		tar -xpf dist/mirrornet_1.2.3_*.tar.gz
		PREFIX=$PWD/prefix mirrornet/install.sh`)
	for _, c := range packageChecks {
		t.Run(c.name, func(t *testing.T) { packageScript(t, dir, c.programs, c.script) })
	}
}

// TestLicensesOfAModule runs licenses.sh on a program that links one package of one library.
func TestLicensesOfAModule(t *testing.T) {
	packageScript(t, t.TempDir(), "", `
		mkdir -p 'a folder'/library/{linked/deep,unused}; cd 'a folder'
		echo 'module example.org/library' >library/go.mod
		echo 'package deep' >library/linked/deep/license.go
		printf 'module program\nrequire example.org/library v1.2.3\nreplace example.org/library => ./library\n' >go.mod
		echo 'package main; import _ "example.org/library/linked/deep"' >main.go
		for file in LICENSE library/{NOTICE.txt,linked/COPYING,unused/LICENSE}; do echo "text of $file" >$file; done

		not "$root/deploy/package/licenses.sh" . >/dev/null 2>error
		grep 'example.org/library has no licence file' error

		echo 'text of library/Licence.md' >library/Licence.md
		"$root/deploy/package/licenses.sh" . >copyright
		grep -x 'Source: https://pkg.go.dev/example.org/library@v1.2.3' copyright
		not grep 'package deep' copyright
		test "$(sed -n 's/^text of //p' copyright | xargs)" = \
			'LICENSE library/Licence.md library/NOTICE.txt library/linked/COPYING'`)
}

// TestPackageProofHasDocumentedCommands checks that make prove-package runs the commands that need root and systemd.
func TestPackageProofHasDocumentedCommands(t *testing.T) {
	proof, err := os.ReadFile(filepath.Join(Root(t), "deploy/package/prove.checks.sh"))
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(pages(t, Root(t))["docs/deploy.md"], "\n## Install\n")
	section, _, _ = strings.Cut(section, "\n## ")
	pattern := regexp.MustCompile("`(apt-get|cd|journalctl|mirrornet/install.sh|runuser|systemctl|tar -xf) [^`]+`")
	commands := pattern.FindAllString(section, -1)
	if len(commands) < 10 {
		t.Fatalf("the section Install has %d commands, want at least 10", len(commands))
	}
	for _, command := range commands {
		if !strings.Contains(string(proof), strings.Trim(command, "`")) {
			t.Errorf("prove.checks.sh does not run %s", command)
		}
	}
}
