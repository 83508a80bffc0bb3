//go:build linux

// Package kubernetes tests deploy/kubernetes and the commands of docs/deploy.md.
//
// The control plane is real: etcd, kube-apiserver and kube-controller-manager admit the objects and create the pods.
// The test does the work of the kubelet and of the cluster's network. It runs each container as a process with the
// pod's own command, variables, user and files, in a network namespace of the pod.
//
// Everything runs inside private namespaces, so the kernel removes all processes, mounts and devices at the end.
package kubernetes

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"syscall"
	"testing"
	"time"

	"mirrornet/pkg/test/e2e"
)

// sandboxVariable names the test's folder. It is set only inside the namespaces.
const sandboxVariable = "MIRRORNET_KUBERNETES_SANDBOX"

// patience limits each wait. It is long because CI's machine is loaded.
const patience = 3 * time.Minute

var programs = []string{"etcd", "kube-apiserver", "kube-controller-manager", "kubectl", "kustomize", "memcached",
	"minisign", "ip", "ldd"}

// findPrograms adds the folder of .ci/tools to PATH, and skips the test if a program is missing.
func findPrograms(t *testing.T) {
	cache, err := os.UserCacheDir()
	if err == nil {
		t.Setenv("PATH", filepath.Join(cache, "mirrornet/kubernetes/bin")+":"+os.Getenv("PATH"))
	}

	for _, name := range programs {
		if _, err := exec.LookPath(name); err != nil {
			t.Skipf(`%s is not installed; ".ci/tools all" installs it, as root and with micromamba`, name)
		}
	}
}

// sandboxed returns a command that runs in new network, process and mount namespaces, and ends with this thread.
func sandboxed(ctx context.Context, program string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags:   syscall.CLONE_NEWNET | syscall.CLONE_NEWPID,
		Unshareflags: syscall.CLONE_NEWNS,
		Pdeathsig:    syscall.SIGKILL,
	}
	return cmd
}

// rerunInSandbox builds the programs, and runs the test again inside the namespaces.
func rerunInSandbox(t *testing.T) {
	findPrograms(t)

	runtime.LockOSThread()
	defer runtime.UnlockOSThread()

	const trial = "ip link add pods type bridge && ip link add pod type veth && mount -t proc proc /proc"
	out, err := sandboxed(t.Context(), "sh", "-c", trial).CombinedOutput()
	if err != nil {
		t.Skipf("needs root, Linux namespaces, and bridge and veth devices: %v %s", err, out)
	}

	dir := t.TempDir()
	e2e.Build(t, e2e.Root(t), filepath.Join(dir, "bin"))

	cmd := sandboxed(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$", "-test.v", "-test.timeout=15m",
		"-test.parallel=2")
	cmd.Env = []string{
		sandboxVariable + "=" + dir,
		"HOME=" + dir,
		"PATH=" + filepath.Join(dir, "bin") + ":" + os.Getenv("PATH"),
	}

	out, err = cmd.CombinedOutput()
	t.Logf("%s", out)
	check(t, err)
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// run returns the output of a command that must succeed.
func run(t *testing.T, cmd *exec.Cmd) string {
	t.Helper()

	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", cmd, err, out)
	}
	return string(out)
}

// shell runs a script in the home folder.
func shell(t *testing.T, script string) string {
	t.Helper()
	return run(t, shellCommand(script))
}

func shellCommand(script string) *exec.Cmd {
	cmd := exec.Command("bash", "-eo", "pipefail", "-c", script)
	cmd.Dir = home()
	return cmd
}

// home returns a path in the test's folder.
func home(elements ...string) string {
	return filepath.Join(os.Getenv(sandboxVariable), filepath.Join(elements...))
}

func writeFile(t *testing.T, path string, data []byte, mode os.FileMode) {
	t.Helper()
	check(t, os.MkdirAll(filepath.Dir(path), 0o755))
	check(t, os.WriteFile(path, data, mode))
}

func readFile(t *testing.T, path string) []byte {
	t.Helper()

	data, err := os.ReadFile(path)
	check(t, err)
	return data
}

// logTo sends a command's output to a file, whose end is shown if the test fails.
func logTo(t *testing.T, cmd *exec.Cmd, name string) {
	file, err := os.CreateTemp(home(), name+"-*.log")
	check(t, err)
	cmd.Stdout, cmd.Stderr = file, file

	t.Cleanup(func() {
		file.Close()
		if t.Failed() {
			text := readFile(t, file.Name())
			t.Logf("the end of the log of %s:\n%s", name, text[max(0, len(text)-2000):])
		}
	})
}

func eventually(t *testing.T, what string, try func() error) {
	t.Helper()
	e2e.Within(t, patience, what, try)
}
