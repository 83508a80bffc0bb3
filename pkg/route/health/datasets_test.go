package health

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/protocol/region"
)

func TestReadAnswerDatasets(t *testing.T) {
	a := ReadAnswer([]byte(`{"datasets":{"e115":{"no_origin":true,"without":["b","<","a"]},"default":{},"<b>":{}}}`))
	if got := fmt.Sprint(a.Datasets); got != "map[e115:{[a b] true false}]" || a.NoOrigin {
		t.Errorf("datasets %s, no origin %t", got, a.NoOrigin)
	}

	var many []string
	for i := range 100 {
		many = append(many, fmt.Sprintf(`"d%d":{}`, i))
	}
	if a := ReadAnswer([]byte(`{"datasets":{` + strings.Join(many, ",") + `}}`)); len(a.Datasets) != region.MaxDatasets {
		t.Errorf("%d datasets were accepted", len(a.Datasets))
	}
}

func TestDatasetHealth(t *testing.T) {
	type reports = map[region.DatasetName]OriginReport
	var d datasetHealth
	now := time.Now()

	for i, step := range []struct {
		after    time.Duration
		reported reports
		changed  bool
		want     string
	}{
		{0, nil, false, "map[]"},
		{0, reports{"a": {}, "b": {}}, true, "map[a:{[] false false} b:{[] false false}]"},
		{time.Second, reports{"a": {Without: []string{"vep"}}, "b": {}}, true,
			"map[a:{[vep] false false} b:{[] false false}]"},
		{time.Second, reports{"a": {}, "b": {}}, false, "map[a:{[vep] false false} b:{[] false false}]"},
		{10 * time.Minute, reports{"a": {}, "b": {None: true}}, true, "map[a:{[] false false} b:{[] true false}]"},
		{time.Second, nil, true, "map[]"},
	} {
		now = now.Add(step.after)
		changed := d.update(step.reported, now)

		if got := fmt.Sprint(d.current); changed != step.changed || got != step.want {
			t.Errorf("step %d: changed %t, %s; want %t, %s", i, changed, got, step.changed, step.want)
		}
	}
}
