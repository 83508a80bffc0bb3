package origin

import (
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/protocol/header"
)

func TestPagesLinkInsideTheDataset(t *testing.T) {
	h := newHandler(t, nil)
	links := regexp.MustCompile(`(?:href=|"servers":\[\{"url":)"(/[^"]*)`)

	for name, root := range map[string]string{"e110": "/datasets/e110", "": "", `x"><b>`: "", "../x": ""} {
		for _, target := range []string{"/documentation", "/documentation/info/thing", "/documentation/info/lookup",
			"/documentation/info/missing", "/thing/a", "/thing/none", "/openapi.json"} {
			plain := request(h, "GET", target, "", "Accept", "text/html")
			w := request(h, "GET", target, "", "Accept", "text/html", header.Dataset, name)

			want := links.FindAllStringSubmatch(plain.Body.String(), -1)
			got := links.FindAllStringSubmatch(w.Body.String(), -1)
			rooted := func(got, want []string) bool { return path.Clean(got[1]) == path.Clean(root+want[1]) }
			if len(got) == 0 || !slices.EqualFunc(got, want, rooted) {
				t.Errorf("%s in dataset %q has the links %q", target, name, got)
			}

			varies := strings.Contains(strings.Join(w.Header()["Vary"], ","), header.Dataset)
			if varies != (root != "") {
				t.Errorf("%s in dataset %q has Vary %q", target, name, w.Header()["Vary"])
			}
		}
	}
}
