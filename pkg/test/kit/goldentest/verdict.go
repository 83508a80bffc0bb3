package goldentest

import "fmt"

// verdict is the outcome of comparing a response with its record.
type verdict string

const (
	// verdictEqual means that the status and the whole body were compared. A list in random order may be in any order.
	verdictEqual verdict = "equal"
	// verdictOnPurpose means that the response differs as docs/ensembl-differences.md says.
	verdictOnPurpose verdict = "differs on purpose"
	// verdictStatusOnly means that the statuses agree, and the bodies cannot be compared in full.
	verdictStatusOnly verdict = "status only"
	// verdictDiffers means that no rule explains the difference.
	verdictDiffers verdict = "differs"
)

// result is a verdict and its reasons.
type result struct {
	verdict verdict
	rules   []string // the rules that the verdict needed
	loose   bool     // a number and its decimal string had to count as equal
	why     string   // set for verdictDiffers
}

var equal = result{verdict: verdictEqual}

func onPurpose(rules ...string) result { return result{verdict: verdictOnPurpose, rules: rules} }

func statusOnly(rule string) result { return result{verdict: verdictStatusOnly, rules: []string{rule}} }

func differs(format string, args ...any) result {
	return result{verdict: verdictDiffers, why: fmt.Sprintf(format, args...)}
}

func (r result) held() bool { return r.verdict != verdictDiffers }

func (r result) strict() bool { return r.held() && !r.loose }
