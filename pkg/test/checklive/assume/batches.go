package assume

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"mirrornet/pkg/origin/upstream/batches"
)

// sampleBatch is a small POST. Its first element exists, and any other does not.
type sampleBatch struct {
	path     string // of its rule
	elements []string
}

// sampleBatches has a batch for each rule. The slowest come last.
var sampleBatches = []sampleBatch{
	{"/lookup/id", []string{"ENSG00000157764", unknown}},
	{"/lookup/symbol/{species}", []string{"BRAF", unknown}},
	{"/archive/id", []string{"ENSG00000157764"}},
	{"/sequence/id", []string{"ENSP00000288602", unknown}},
	{"/sequence/region/{species}", []string{"X:1000000..1000100:1", unknown + ":1..10"}},
	{"/variation/{species}", []string{"rs56116432", unknown}},
	{"/vep/{species}/id", []string{"rs56116432"}},
	{"/vep/{species}/hgvs", []string{"7:g.43810del"}},
}

func (b sampleBatch) target() string { return strings.Replace(b.path, "{species}", human, 1) }

func (b sampleBatch) body() []byte {
	group := batches.Element{Rule: batches.RuleOf(b.path)}
	return group.Body(b.elements)
}

// checkBatch tests that a mirror can store a batch by element, and answer a GET with a result.
func (s Server) checkBatch(ctx context.Context, b sampleBatch) {
	result, err := s.firstResult(ctx, b)
	s.Report("POST "+b.target()+" can be split by element", "", err)

	if err == nil && batches.RuleOf(b.path).SharesWithGet(nil) {
		s.Report("POST "+b.target()+" gives an element the result of its GET", "", s.compareWithGet(ctx, b, result))
	}
}

func (s Server) firstResult(ctx context.Context, b sampleBatch) ([]byte, error) {
	r, err := s.answer(ctx, b.target(), b.body())
	if err != nil {
		return nil, err
	}

	portions, exact := batches.RuleOf(b.path).Split(b.elements, r.status, r.body)
	hasResult := func(p batches.Portion) bool { return len(p.Body) > 0 }

	if !exact || !portions[0].AnswersGet() || slices.ContainsFunc(portions[1:], hasResult) {
		return nil, r.unexpected("one result that names " + b.elements[0])
	}
	return portions[0].Body, nil
}

func (s Server) compareWithGet(ctx context.Context, b sampleBatch, result []byte) error {
	r, err := s.answer(ctx, b.target()+"/"+b.elements[0], nil)
	if err != nil {
		return err
	}

	var alone, inBatch any
	if json.Unmarshal(r.body, &alone) != nil || json.Unmarshal(result, &inBatch) != nil {
		return r.unexpected("JSON")
	}

	got, batched := difference(unordered(alone), unordered(inBatch))
	if got != batched {
		return fmt.Errorf("%s has %.120s, and the batch has %.120s", r.request, got, batched)
	}
	return nil
}

func (s Server) noSequences(ctx context.Context) (string, error) {
	b := sampleBatch{"/sequence/id", []string{unknown}}
	rule := batches.RuleOf(b.path)

	r, err := s.ask(ctx, b.target(), b.body())
	if err != nil {
		return "", err
	}

	if r.status != http.StatusNotFound || strings.TrimSpace(string(r.body)) != rule.NoResults {
		return "", r.unexpected("status 404 and " + rule.NoResults)
	}
	return "", nil
}

// unordered sorts the lists in a JSON value. Perl fills many lists from hashes, whose order differs between processes.
func unordered(value any) any {
	switch value := value.(type) {
	case map[string]any:
		for name, member := range value {
			value[name] = unordered(member)
		}

	case []any:
		for i, item := range value {
			value[i] = unordered(item)
		}
		slices.SortFunc(value, func(a, b any) int { return strings.Compare(encode(a), encode(b)) })
	}
	return value
}

// difference returns the first field in which two objects differ, as each has it. It returns other values whole.
func difference(a, b any) (inA, inB string) {
	objectA, isObjectA := a.(map[string]any)
	objectB, isObjectB := b.(map[string]any)
	if !isObjectA || !isObjectB {
		return encode(a), encode(b)
	}

	names := slices.AppendSeq(slices.Collect(maps.Keys(objectA)), maps.Keys(objectB))
	slices.Sort(names)

	for _, name := range names {
		inA, inB = field(objectA, name), field(objectB, name)
		if inA != inB {
			return inA, inB
		}
	}
	return "", ""
}

func field(object map[string]any, name string) string {
	value, exists := object[name]
	if !exists {
		return "no " + name
	}
	return name + " " + encode(value)
}

func encode(value any) string {
	text, _ := json.Marshal(value) // it came from JSON
	return string(text)
}
