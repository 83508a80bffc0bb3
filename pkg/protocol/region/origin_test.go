package region

import "testing"

func TestFormsOfAnOrigin(t *testing.T) {
	for text, valid := range map[string]bool{"http://a/rest": true, "https://a?": true, "http://a?x=1": false,
		"http://user@a": false, "ftp://a": false, "http:///rest": false,
		"http://a#health_path=/ok?x=1": true, "http://a#health_path=/o k": false} {
		if _, err := ParseOrigin(text); (err == nil) != valid {
			t.Errorf("%s: %v", text, err)
		}
	}
}

func TestDefaultPortNamesTheSameServer(t *testing.T) {
	for pair, want := range map[[2]string]bool{
		{"http://a", "http://A:80"}: true, {"https://a", "https://a:443"}: true, {"https://a", "https://a:80"}: false,
		{"https://a", "https://a#host=a:443"}: true, {"http://a:443", "https://a"}: false,
	} {
		a, _ := ParseOrigin(pair[0])
		b, _ := ParseOrigin(pair[1])
		if a.SameServer(b) != want {
			t.Errorf("%v: want %v", pair, want)
		}
	}
}
