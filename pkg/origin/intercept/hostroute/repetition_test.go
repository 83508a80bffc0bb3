package hostroute

import (
	"net/http"
	"net/http/httptest"
	"testing"
)

func TestOnlyARepetitionAnswersARequest(t *testing.T) {
	type request struct{ url, boundary, query string }
	const mart = "http://www.ensembl.org/biomart/martservice"

	for name, c := range map[string]struct {
		next   request
		status int
		want   bool
	}{
		"the same":         {request{mart, "first", "genes"}, 200, true},
		"an unknown ID":    {request{mart, "first", "genes"}, 400, true},
		"another boundary": {request{mart, "second", "genes"}, 200, true},
		"another mirror":   {request{"http://asia.ensembl.org/biomart/martservice", "first", "genes"}, 200, true},
		"a failure":        {request{mart, "first", "genes"}, 503, false},
		"another body":     {request{mart, "first", "exons"}, 200, false},
		"another URL":      {request{mart + "?type=registry", "first", "genes"}, 200, false},
	} {
		s := &server{}
		exchangeOf := func(r request) *exchange {
			ex := &exchange{server: s, request: httptest.NewRequest(http.MethodPost, r.url, nil),
				upload: &upload{start: []byte("--" + r.boundary + "\r\n\r\n" + r.query + "\r\n--" + r.boundary + "--")}}

			ex.request.Header.Set("Content-Type", "multipart/form-data; boundary="+r.boundary)
			return ex
		}

		isAnswered := exchangeOf(request{mart, "first", "genes"}).awaitAnswer()
		exchangeOf(c.next).noteAnswered(&answer{Response: &http.Response{StatusCode: c.status}})

		if got := isAnswered(); got != c.want {
			t.Errorf("%s: the request counts as answered: %t, want %t", name, got, c.want)
		}
	}
}
