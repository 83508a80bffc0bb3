//go:build linux

package kubernetes

import "slices"

// These types hold the fields of the API's objects that the test reads.

type podObject struct {
	Metadata struct{ Name, Namespace, UID string }
	Spec     struct {
		Hostname, Subdomain           string
		InitContainers, Containers    []container
		Volumes                       []volume
		TerminationGracePeriodSeconds int
		SecurityContext               struct{ RunAsUser, RunAsGroup, FSGroup uint32 }
	}
	Status struct{ Phase, PodIP string }
}

type container struct {
	Name, Image   string
	Command, Args []string
	RestartPolicy string
	EnvFrom       []struct{ ConfigMapRef struct{ Name string } }
	Env           []struct {
		Name, Value string
		ValueFrom   *struct{ FieldRef struct{ FieldPath string } }
	}
	Ports        []containerPort
	VolumeMounts []struct {
		Name, MountPath string
		ReadOnly        bool
	}
	StartupProbe, LivenessProbe, ReadinessProbe probe
	Lifecycle                                   struct {
		PreStop struct{ Sleep struct{ Seconds int } }
	}
	Resources struct{ Limits map[string]string }
}

type containerPort struct {
	Name, Protocol string
	ContainerPort  int
}

// port returns the port of the given name, or the zero value.
func (c container) port(name string) containerPort {
	i := slices.IndexFunc(c.Ports, func(p containerPort) bool { return p.Name == name })
	if i < 0 {
		return containerPort{}
	}
	return c.Ports[i]
}

type probe struct {
	HTTPGet struct{ Path, Port string }
}

type volume struct {
	Name                  string
	Secret, ConfigMap     *fileSource
	EmptyDir              *struct{}
	PersistentVolumeClaim *struct{ ClaimName string }
}

// A fileSource is a Secret or ConfigMap as a volume.
type fileSource struct {
	Name, SecretName string
	DefaultMode      uint32
	Items            []struct{ Key, Path string }
}

type service struct {
	Metadata struct{ Name string }
	Spec     struct {
		Type, ClusterIP, LoadBalancerIP, ExternalTrafficPolicy string
		PublishNotReadyAddresses                               bool
		Selector                                               map[string]string
		Ports                                                  []struct {
			Port                 int
			Protocol, TargetPort string
		}
	}
}
