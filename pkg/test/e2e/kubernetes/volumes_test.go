//go:build linux

package kubernetes

import (
	"os"
	"path/filepath"
	"testing"

	"golang.org/x/sys/unix"
)

// prepareVolume returns the folder of a volume. Only that of a claim outlives the pod.
func (p *pod) prepareVolume(v volume) string {
	t, namespace := p.t, p.Metadata.Namespace

	dir := home("pods", p.Metadata.UID, "volumes", v.Name)
	if v.PersistentVolumeClaim != nil {
		dir = home("claims", namespace, v.PersistentVolumeClaim.ClaimName)
	}

	check(t, os.MkdirAll(dir, 0o755))
	check(t, os.Chown(dir, 0, int(p.Spec.SecurityContext.FSGroup)))
	check(t, os.Chmod(dir, os.ModeSetgid|0o775))

	switch {
	case v.PersistentVolumeClaim != nil:
		check(t, p.api.get(corePath(namespace, "persistentvolumeclaims", v.PersistentVolumeClaim.ClaimName), nil))
	case v.Secret != nil:
		var secret struct{ Data map[string][]byte }
		check(t, p.api.get(corePath(namespace, "secrets", v.Secret.SecretName), &secret))
		project(t, dir, secret.Data, v.Secret)
	case v.ConfigMap != nil:
		files := map[string][]byte{}
		for name, text := range p.configMap(v.ConfigMap.Name) {
			files[name] = []byte(text)
		}
		project(t, dir, files, v.ConfigMap)
	case v.EmptyDir == nil:
		t.Fatalf("the test cannot provide the volume %s", v.Name)
	}

	return dir
}

func (p *pod) configMap(name string) map[string]string {
	var object struct{ Data map[string]string }
	check(p.t, p.api.get(corePath(p.Metadata.Namespace, "configmaps", name), &object))
	return object.Data
}

// project lays files out as the kubelet does: each is a link through the link "..data" into a hidden folder.
func project(t *testing.T, dir string, data map[string][]byte, source *fileSource) {
	files := data
	if len(source.Items) > 0 {
		files = map[string][]byte{}
	}

	for _, item := range source.Items {
		if data[item.Key] == nil {
			t.Fatalf("%s%s has no key %s", source.Name, source.SecretName, item.Key)
		}
		files[item.Path] = data[item.Key]
	}

	const version = "..first"
	check(t, os.Symlink(version, filepath.Join(dir, "..data")))

	for name, content := range files {
		writeFile(t, filepath.Join(dir, version, name), content, os.FileMode(source.DefaultMode))
		check(t, os.Symlink(filepath.Join("..data", name), filepath.Join(dir, name)))
	}
}

func bind(t *testing.T, source, target string, readOnly bool) {
	check(t, os.MkdirAll(target, 0o755))
	check(t, unix.Mount(source, target, "", unix.MS_BIND, ""))

	if readOnly {
		check(t, unix.Mount("", target, "", unix.MS_BIND|unix.MS_REMOUNT|unix.MS_RDONLY, ""))
	}
}
