package result

import (
	"encoding/json"
	"math/rand/v2"
	"reflect"
	"testing"
)

// AppendJSON agrees with encoding/json for any combination of fields.
func TestAppendJSON(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	for range 200 {
		a := &Result{}
		fill(random, reflect.ValueOf(a).Elem())
		a.Transcripts = nil // see TestTranscriptFieldsMatchSchema
		want, err := json.Marshal(a)
		if err != nil {
			t.Fatal(err)
		}
		got := a.AppendJSON(nil)
		var one, other any
		if err := json.Unmarshal(got, &one); err != nil {
			t.Fatalf("%v in %s", err, got)
		}
		if err := json.Unmarshal(want, &other); err != nil {
			t.Fatal(err)
		}
		if !reflect.DeepEqual(one, other) {
			t.Fatalf("AppendJSON writes\n%s\nand encoding/json\n%s", got, want)
		}
	}
}

// fill sets half of the fields.
func fill(random *rand.Rand, v reflect.Value) {
	if v.Kind() == reflect.Struct {
		for i := range v.NumField() {
			if v.Type().Field(i).Tag.Get("json") != "-" {
				fill(random, v.Field(i))
			}
		}
		return
	}
	if !v.CanSet() {
		return
	}
	if random.IntN(2) == 0 {
		if v.Type() == reflect.TypeFor[[]string]() { // consequence_terms is never null
			v.Set(reflect.ValueOf([]string{}))
		}
		return
	}
	switch v.Kind() {
	case reflect.Interface: // VCF, or a frequency
		v.Set(reflect.ValueOf([]string{"1-2-A-<DEL>"}))
	case reflect.String:
		v.SetString([]string{"ENST00000000001", `a "<b>" ü`, "12", "HGNC:5"}[random.IntN(4)])
	case reflect.Int:
		v.SetInt(int64(random.IntN(5) - 2))
	case reflect.Float64:
		v.SetFloat(float64(random.IntN(1000)) / 1000)
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fill(random, v.Elem())
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), random.IntN(3), 3))
		for i := range v.Len() {
			if v.Index(i).Kind() == reflect.Pointer {
				v.Index(i).Set(reflect.New(v.Type().Elem().Elem()))
				fill(random, v.Index(i).Elem())
				continue
			}
			fill(random, v.Index(i))
		}
	case reflect.Map:
		v.Set(reflect.MakeMap(v.Type()))
	}
}
