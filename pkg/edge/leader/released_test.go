package leader

import (
	"encoding/json"
	"reflect"
	"testing"
	"time"
)

// releasedPast has the fields that every released version reads from a record or a report.
type releasedPast struct {
	Version  int       `json:"version"`
	Replaced []edition `json:"replaced"`
	Awaited  *edition  `json:"awaited"`
	Switches int       `json:"switches"`
}

func TestRecordOfAReleasedVersion(t *testing.T) {
	var saved record
	err := saved.read([]byte(`{"version":1,"leader":"b","replaced":[{"release":"100","fingerprint":"0"}],` +
		`"awaited":{"release":"101","fingerprint":"2"},"promotion":"p","switches":2}`))
	if err != nil {
		t.Fatal(err)
	}

	books := library{}
	inUse, awaited := books.get(publication{2, 1, 0}).version, books.get(publication{3, 2, 0}).version
	s := restored(saved, inUse)

	text, _ := json.Marshal(s.record)
	var old releasedPast
	err = json.Unmarshal(text, &old)
	want := releasedPast{Version: 1, Replaced: []edition{{"100", "0"}}, Awaited: &awaited.data.edition, Switches: 2}
	if err != nil || !reflect.DeepEqual(old, want) {
		t.Errorf("a released version reads %s as %+v, %v", text, old, err)
	}

	e := event{now: time.Now(),
		origins: []observation{{name: "a", pollFailed: true}, {name: "b", version: inUse, reachable: true}}}
	s, _ = step(s, e)
	if s.Leader != "b" || s.Data != inUse.data {
		t.Errorf("after the start: %+v", s.record)
	}

	e.origins[0] = observation{name: "a", version: awaited, reachable: true}
	s, _ = step(s, e)
	if s.Leader != "a" || s.Data != awaited.data {
		t.Errorf("after the awaited data has returned: %+v", s.record)
	}
}

// A node of 0.10.0 has dropped its sample, and has saved a record without a catalogue.
func TestStoredReportOfRealDataBarsTheSample(t *testing.T) {
	for sightings, want := range map[string]*Version{
		`[{"origin":"0a1b2c3d"},{"origin":"4e5f6a7b","witness":"asia-1","presumed":true}]`: nil,
		`[]`: sample110,
	} {
		var saved record
		err := saved.read([]byte(`{"version":1,"leader":"a","switches":0,"sightings":` + sightings + `}`))
		if err != nil {
			t.Fatal(err)
		}

		s, _ := step(restored(saved, nil), seeing(up(sample110)))
		if s.current != want {
			t.Errorf("%s: the node serves %s, want %s", sightings, choice("a", s.current), choice("a", want))
		}
	}
}

// The sibling reports from a record that 0.3.0 has stored, which names no serials. The node has served the contents 0,
// 1 and 0 again.
func TestSiblingWithARecordWithoutSerials(t *testing.T) {
	books := library{}
	first, second := books.get(publication{1, 0, 0}).version, books.get(publication{2, 1, 0}).version
	undone, next := books.get(publication{3, 0, 0}).version, books.get(publication{4, 1, 0}).version

	r, ok := parseLeadReport(`{"version":1,"leader":1,"switches":9,"replaced":[{"release":"100","fingerprint":"0"}]}`)
	if !ok {
		t.Fatal("the report is refused")
	}

	var s state
	for _, version := range []*Version{first, second, undone} {
		s, _ = step(s, event{now: time.Now(), origins: []observation{{name: "a", version: version, reachable: true}}})
	}
	if len(s.Left) != 1 || s.Left[0].edition != second.data.edition {
		t.Errorf("the sibling would learn that the node has left %+v", s.Left)
	}

	for theirs, want := range map[*Version]*Version{second: undone, next: next} {
		got, _ := step(s, event{now: time.Now(), origins: []observation{{name: "a", version: undone, pollFailed: true}},
			peer: &peer{leadReport: r, version: theirs, kind: siblingPeer}})
		if got.Data != want.data {
			t.Errorf("beside %+v, the node serves %+v", theirs.data, got.Data)
		}
	}
}
