package apispec

import (
	"reflect"
	"strings"
	"testing"
	"time"
	"unicode"
)

var downStatus = UpstreamStatus{State: UpstreamDown, Since: time.Unix(1800000000, 5).UTC(),
	Reason: "its database fails",
	Quota:  &UpstreamQuota{Left: 3, Limit: 55000}, Waiting: 2, StoredAnswers: 1 << 40, LocalData: true,
	Outage: &UpstreamOutage{Began: time.Unix(1800000000, 0).UTC(), Answered: 7, Failed: 1}}

func TestParseUpstreamStatus(t *testing.T) {
	for field, want := range map[string]UpstreamStatus{
		downStatus.Field():                      downStatus,
		`{"state":"up","of_a_later_version":1}`: {State: UpstreamUp},
		`{"state":"slow","waiting":-1,"quota":{"left":5}}`: {State: UpstreamSlow,
			Quota: &UpstreamQuota{Left: 5, Limit: 5}},
		``:                   {},
		`null`:               {},
		`{"state":"asleep"}`: {},
		`{"state":"up","since":"9999-12-31T23:59:59-10:00"}`: {},
	} {
		got, ok := ParseUpstreamStatus(field)
		if !reflect.DeepEqual(got, want) || ok != (want.State != "") {
			t.Errorf("%s gives %+v, %v", field, got, ok)
		}
	}
}

func TestPublicReasonNamesNoAddress(t *testing.T) {
	for reason, want := range map[string]string{
		"it answers in about 2.5 seconds":                     "it answers in about 2.5 seconds",
		"it has release 116, and the mirror is pinned to 115": "it has release 116, and the mirror is pinned to 115",
		"it redirects to https://10.0.0.5/api":                "it redirects to another address",
		"dial 10.0.0.5:80 or [fd00::1]:80: refused":           "dial … or … refused",
		"host=db.internal or db:3306 is away":                 "… or … is away",
		"error at /srv/Parser.pm\r\nline\x1b1":                "error at … line 1",
		strings.Repeat("é", 1000):                             strings.Repeat("é", maxReason),
	} {
		got, _ := UpstreamStatus{State: UpstreamDown, Reason: reason}.Public()
		if got.Reason != want {
			t.Errorf("%q gives %q, want %q", reason, got.Reason, want)
		}
	}
}

func FuzzParseUpstreamStatus(f *testing.F) {
	f.Add(downStatus.Field())
	f.Add(`{"state":"slow","reason":"see http://a/\n\u007f","since":"2030-01-01T00:00:00+02:00"}`)

	f.Fuzz(func(t *testing.T, field string) {
		got, ok := ParseUpstreamStatus(field)
		if !ok {
			return
		}

		again, ok := ParseUpstreamStatus(got.Field())
		if !ok || again.Field() != got.Field() {
			t.Errorf("%s is read back as %s", got.Field(), again.Field())
		}
		if strings.ContainsFunc(got.Field(), unicode.IsControl) || len(got.Field()) > 2000 {
			t.Errorf("%q is not fit for a header", got.Field())
		}
	})
}
