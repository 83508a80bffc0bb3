//go:build linux

package kubernetes

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// programFolder is the folder of PATH in which the images have their programs.
const programFolder = "/usr/local/bin"

// A pod runs the containers of a Pod object.
type pod struct {
	*cluster
	podObject
	address   string
	services  []string    // the Services that select it
	processes []*exec.Cmd // in the order of their start
}

// main returns the container that serves.
func (p *pod) main() container { return p.Spec.Containers[0] }

// container returns the named container, or the main one if the name is empty.
func (p *pod) container(name string) container {
	if name == "" {
		return p.main()
	}

	i := slices.IndexFunc(p.Spec.Containers, func(c container) bool { return c.Name == name })
	if i < 0 {
		p.t.Fatalf("the pod %s has no container %s", p.Metadata.Name, name)
	}
	return p.Spec.Containers[i]
}

func (p *pod) path() string { return corePath(p.Metadata.Namespace, "pods", p.Metadata.Name) }

func (p *pod) root(c container) string { return home("pods", p.Metadata.UID, c.Name) }

// start runs the sidecars, and then the containers.
func (p *pod) start() {
	volumes := map[string]string{}
	for _, v := range p.Spec.Volumes {
		volumes[v.Name] = p.prepareVolume(v)
	}

	for _, c := range p.Spec.InitContainers {
		if c.RestartPolicy != "Always" {
			p.t.Fatalf("%s is no sidecar, so the other containers would wait for its end", c.Name)
		}
	}

	for _, c := range slices.Concat(p.Spec.InitContainers, p.Spec.Containers) {
		p.prepareRoot(c, volumes)
		p.processes = append(p.processes, p.launch(c))
	}
}

func (p *pod) launch(c container) *exec.Cmd {
	cmd := p.command(c, p.commandLine(c))
	logTo(p.t, cmd, p.Metadata.Namespace+"-"+p.Metadata.Name+"-"+c.Name)
	check(p.t, startIn(p.address, cmd))
	return cmd
}

// awaitCrash waits until the main container has failed. It returns the kubelet's next step, which starts it again.
func (p *pod) awaitCrash() (restart func()) {
	i := len(p.Spec.InitContainers)
	cmd := p.processes[i]

	kill := time.AfterFunc(patience, func() { cmd.Process.Kill() })
	err := cmd.Wait()
	kill.Stop()

	if cmd.ProcessState.ExitCode() <= 0 {
		p.t.Fatalf("%s has ended with %v, want a failure of its own", p.Metadata.Name, err)
	}
	return func() { p.processes[i] = p.launch(p.main()) }
}

// prepareRoot assembles a container's file system. Its user can write only to the volumes.
func (p *pod) prepareRoot(c container, volumes map[string]string) {
	t, root := p.t, p.root(c)
	run(t, exec.Command("cp", "-al", p.images[imageName(c.Image)].dir, root))

	resolver := fmt.Sprintf("nameserver %s\nsearch %s.svc.cluster.local svc.cluster.local\noptions ndots:5\n",
		p.nameServer(), p.Metadata.Namespace)
	writeFile(t, filepath.Join(root, "etc/resolv.conf"), []byte(resolver), 0o644)

	check(t, os.Mkdir(filepath.Join(root, "proc"), 0o755))
	check(t, unix.Mount("proc", filepath.Join(root, "proc"), "proc", unix.MS_RDONLY, ""))

	for _, mount := range c.VolumeMounts {
		bind(t, volumes[mount.Name], filepath.Join(root, mount.MountPath), mount.ReadOnly)
	}
}

// environment returns a container's variables. A value can refer only to the variables before it.
func (p *pod) environment(c container) map[string]string {
	env := map[string]string{}
	for _, source := range c.EnvFrom {
		maps.Copy(env, p.configMap(source.ConfigMapRef.Name))
	}

	fields := map[string]string{"metadata.name": p.Metadata.Name, "status.podIP": p.address}
	for _, variable := range c.Env {
		if variable.ValueFrom == nil {
			env[variable.Name] = expand(variable.Value, env)
			continue
		}

		value, known := fields[variable.ValueFrom.FieldRef.FieldPath]
		if !known {
			p.t.Fatalf("the test cannot provide the variable %s", variable.Name)
		}
		env[variable.Name] = value
	}

	return env
}

var reference = regexp.MustCompile(`\$\(\w+\)`)

// expand replaces each $(NAME). An unknown name stays, as in Kubernetes.
func expand(text string, env map[string]string) string {
	return reference.ReplaceAllStringFunc(text, func(match string) string {
		value, known := env[match[2:len(match)-1]]
		if !known {
			return match
		}
		return value
	})
}

// commandLine combines a container's command and arguments with those of its image.
func (p *pod) commandLine(c container) []string {
	img := p.images[imageName(c.Image)]

	words := slices.Concat(c.Command, c.Args)
	env := p.environment(c)
	for i := range words {
		words[i] = expand(words[i], env)
	}

	switch {
	case len(c.Command) > 0:
		return words
	case len(c.Args) > 0:
		return slices.Concat(img.entrypoint, words)
	}
	return slices.Concat(img.entrypoint, img.cmd)
}

// command returns a command with the files, variables and user of a container.
func (p *pod) command(c container, words []string) *exec.Cmd {
	env := map[string]string{"PATH": programFolder}
	maps.Copy(env, p.images[imageName(c.Image)].env)
	maps.Copy(env, p.environment(c))

	cmd := &exec.Cmd{Path: filepath.Join(programFolder, words[0]), Args: words, Dir: "/"}
	for name, value := range env {
		cmd.Env = append(cmd.Env, name+"="+value)
	}

	user := p.Spec.SecurityContext
	cmd.SysProcAttr = &syscall.SysProcAttr{
		Chroot:     p.root(c),
		Credential: &syscall.Credential{Uid: user.RunAsUser, Gid: user.RunAsGroup, Groups: []uint32{user.FSGroup}},
	}
	return cmd
}

// exec runs a program in the main container, like kubectl exec.
func (p *pod) exec(words ...string) (string, error) {
	return p.output(p.command(p.main(), words))
}

// succeed repeats a command until it works. A loaded node may respond late, or not yet know that another has stopped.
func (p *pod) succeed(words ...string) string { return p.succeedIn(p.main(), words...) }

func (p *pod) succeedIn(c container, words ...string) (output string) {
	eventually(p.t, strings.Join(words, " "), func() (err error) {
		output, err = p.output(p.command(c, words))
		return err
	})
	return output
}

// output runs a command in the pod's network namespace.
func (p *pod) output(cmd *exec.Cmd) (string, error) {
	var out bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &out

	err := startIn(p.address, cmd)
	if err == nil {
		err = cmd.Wait()
	}
	if err != nil {
		return "", fmt.Errorf("%s: %w\n%s", cmd, err, &out)
	}
	return out.String(), nil
}

var podClient = &http.Client{Transport: &http.Transport{DisableKeepAlives: true}, Timeout: 30 * time.Second}

// get requests a path from a named port of the main container.
func (p *pod) get(port, path string) (http.Header, []byte, error) {
	url := fmt.Sprintf("http://%s:%d%s", p.address, p.main().port(port).ContainerPort, path)
	request, err := http.NewRequest(http.MethodGet, url, nil)
	if err != nil {
		return nil, nil, err
	}

	request.Header.Set("Accept", "application/json")
	return fetch(podClient, request)
}

// probe runs the three probes of the main container.
func (p *pod) probe() error {
	var errs []error
	for _, pr := range []probe{p.main().StartupProbe, p.main().LivenessProbe, p.main().ReadinessProbe} {
		_, _, err := p.get(pr.HTTPGet.Port, pr.HTTPGet.Path)
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}

func (p *pod) report(status string) {
	check(p.t, p.api.send(http.MethodPatch, p.path()+"/status", `{"status": `+status+`}`, nil))
}

func (p *pod) waitUntilReady() {
	eventually(p.t, p.Metadata.Name+" passes its probes", p.probe)
	p.report(`{"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}`)
}

// stop ends the containers, and then the sidecars. It leaves out the sleep of preStop. Each process must exit with 0
// in the rest of the grace period.
func (p *pod) stop() error {
	seconds := p.Spec.TerminationGracePeriodSeconds - p.main().Lifecycle.PreStop.Sleep.Seconds
	deadline := time.Now().Add(time.Duration(seconds) * time.Second)

	var errs []error
	for _, cmd := range slices.Backward(p.processes) {
		kill := time.AfterFunc(time.Until(deadline), func() { cmd.Process.Kill() })
		err := errors.Join(cmd.Process.Signal(syscall.SIGTERM), cmd.Wait())
		kill.Stop()

		if err != nil {
			errs = append(errs, fmt.Errorf("%s: %s: %w", p.Metadata.Name, cmd.Args[0], err))
		}
	}
	return errors.Join(errs...)
}
