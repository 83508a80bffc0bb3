package genomedb

import "testing"

func TestAbsenceCountsForTheWholeRequest(t *testing.T) {
	first := &Database{absent: &AbsentError{Database: "first"}}
	second := &Database{absent: &AbsentError{Database: "second"}}

	request, trace := WithTrace(t.Context())
	trace.EndLookups()
	line, ofLine := WithTrace(request)

	TraceOf(request).Miss("dropped")
	TraceOf(line).Miss("kept")
	_, ofRequest, _ := trace.Recorded()
	_, missed, _ := ofLine.Recorded()
	if len(ofRequest) != 0 || len(missed) != 1 {
		t.Errorf("the request has missed %q and its line %q, want only the line to record", ofRequest, missed)
	}

	want := first.CheckHeld(line)
	_ = second.CheckHeld(request)
	if AbsenceIn(request) != want || AbsenceIn(line) != want {
		t.Errorf("the request has %v and its line %v, want %v", AbsenceIn(request), AbsenceIn(line), want)
	}
}
