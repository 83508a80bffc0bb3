package region

import (
	"reflect"
	"strings"
	"testing"
)

const replicaLine = "replicas: [http://10.1.0.7:8000]\n"

func TestHasReplicasKey(t *testing.T) {
	for line, want := range map[string]bool{
		replicaLine: true, "replicas: []": true, "replicas:": true, `"replicas": ~`: true,
		"": false, "# " + replicaLine: false, "title: 'replicas: none'": false,
	} {
		mustParse(t, "africa", africa+line)
		if got := HasReplicasKey([]byte(africa + line)); got != want {
			t.Errorf("%q: %t, want %t", line, got, want)
		}
	}
}

func TestReplicasAfter(t *testing.T) {
	m := shipped(t)
	r := mustParse(t, "africa", africa+"replicas: [http://a.test, http://b.test:8000]")
	m, err := NewMap(m.Network(), append([]Region{r}, m.Regions()...)...)
	if err != nil {
		t.Fatal(err)
	}

	const both, second = `["http://a.test", "http://b.test:8000"]`, `["http://b.test:8000"]`
	for own, want := range map[string]string{
		"http://leader.test":        both,
		"http://a.test":             second,
		"HTTP://A.test:80/":         second,
		"http://a.test#timeout=5s":  second,
		"http://a.test#host=a.test": second,
		"http://a.test#host=c.test": both,
		"http://a.test/rest":        both,
		"https://a.test":            both,
	} {
		origin, err := ParseOrigin(own)
		if err != nil {
			t.Fatal(err)
		}
		if got := flow(m.ReplicasAfter([]Origin{origin}, "africa"), quoteOrigin); got != want {
			t.Errorf("after %s: %s, want %s", own, got, want)
		}
	}

	if got := m.ReplicasAfter(nil, "asia"); len(got) > 0 {
		t.Errorf("another region has %v", got)
	}
}

func TestOverlayIgnoresReplicas(t *testing.T) {
	m, plain := shipped(t), mustParse(t, "africa", africa)
	named := mustParse(t, "africa", africa+replicaLine)

	over, outcomes := Overlay(m, []Announcement{announce("africa-1", named)})
	if got, _ := over.Region("africa"); !reflect.DeepEqual(got, plain) {
		t.Errorf("the announced region is %+v", got)
	}
	if notes := outcomes[0].Notes; len(notes) != 1 || strings.Contains(notes[0], "10.1.0.7") {
		t.Errorf("notes %q, want one without the address", notes)
	}

	// A file keeps its replicas, and does not differ from the announcement that lacks them.
	m, err := NewMap(m.Network(), append([]Region{named}, m.Regions()...)...)
	if err != nil {
		t.Fatal(err)
	}
	over, outcomes = Overlay(m, []Announcement{announce("africa-1", plain)})
	if over != m || len(outcomes[0].Notes) > 0 {
		t.Errorf("the announcement has an effect: %+v", outcomes)
	}
}
