package sourcetree_test

import (
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

var (
	codeSpan     = regexp.MustCompile("`[^`]+`")
	markdownLink = regexp.MustCompile(`\]\(([^)\s]+)[^)]*\)`)
	heading      = regexp.MustCompile(`^#{1,6} +(.+)`)
	punctuation  = regexp.MustCompile(`[^\pL\pN _-]`)

	// pageReference matches a page of docs/ that a program, a script or a settings file names.
	pageReference = regexp.MustCompile(`docs/(upgrade/)?[\w.-]+\.md(#[\w-]+)?`)

	// diaryWords tell how the product came to be, which belongs in commits.
	diaryWords = regexp.MustCompile(`(?i)\b(formerly|previously|originally|until recently|for now|todo|` +
		`goals? (is|are|was|were|met|missed)|(met|missed) the goal|we (tried|found|decided)|second run|in that run|` +
		`issue #?\d+|20\d\d-\d\d-\d\d)\b`)

	// versionRemark belongs on the pages about upgrades, which name the versions.
	versionRemark = regexp.MustCompile(`(?i)\b(an (older|earlier) version|earlier versions)\b`)

	// versionNumber matches a version such as 0.5.0, but no part of an IP address.
	versionNumber = regexp.MustCompile(`(?:^|[^\d.])(\d+\.\d+\.\d+)\.?(?:[^\d.]|$)`)
)

// guidePages matches the paths of the guide, without their extension.
const guidePages = `docs/(tutorial.*|data|run|recipes|regions|operate)`

// upgradeIndex lists the pages in upgradeFolder. The latest releases have a page each, and all older ones share one.
const (
	upgradeIndex  = "docs/upgrade.md"
	upgradeFolder = "docs/upgrade"

	releasesWithOwnPage = 2
)

// howToShorten follows the rule under "Write the manual" in CONTRIBUTING.md.
const howToShorten = "keep only what the reader must do, decide or beware of: " +
	"a mechanism moves to the code, and a rare case becomes a row of troubleshooting.md"

// repository is the path of the top folder.
const repository = "../../.."

// notSource lists the folders that git and make write.
var notSource = []string{".git", "bin", "dist", "run"}

// sourceTypes are the extensions of the files, beside Markdown, that may name a page.
var sourceTypes = []string{"", ".go", ".js", ".html", ".json", ".yml", ".yaml", ".sh", ".env", ".service", ".socket",
	".Dockerfile"}

func TestDocs(t *testing.T) {
	files := readTree(t, os.DirFS(repository))

	t.Run("links resolve", func(t *testing.T) {
		for _, fault := range files.brokenLinks() {
			t.Error(fault)
		}
	})
	t.Run("the index lists every page", func(t *testing.T) { checkIndex(t, files) })
	t.Run("each release has its upgrade steps", func(t *testing.T) { checkUpgradePages(t, files) })
	t.Run("pages describe the present", func(t *testing.T) { checkWording(t, files) })
	t.Run("the README and the manual are short", func(t *testing.T) { checkWords(t, files) })
	t.Run("the guide names no version", func(t *testing.T) { checkVersions(t, files) })
	t.Run("lines are short", func(t *testing.T) { checkLines(t, files) })
}

func TestDocsLinkCheckFindsFaults(t *testing.T) {
	const page = "# The `a_b` flag, [too](b.md)\n## Twice\n## Twice\n" +
		"[good](#the-a_b-flag-too) [good](#twice-1) [good](../main.go) " +
		"[good](https://example.org/#x) `[code](no.md)`\n" +
		"```sh\n# Comment\n[code](no.md)\n```\n" +
		"[bad](#comment) ![bad](no.png) [bad](b.md#twice)\n"

	got := readTree(t, fstest.MapFS{
		"guide/a.md":     {Data: []byte(page)},
		"guide/b.md":     {},
		"docs/README.md": {},
		"main.go": {Data: []byte("// docs/README.md\n// docs/deploy.md#install\n" +
			"// docs/upgrade/from-0.12.0.md")},
	}).brokenLinks()

	want := []string{
		"guide/a.md:9: #comment: no such heading",
		"guide/a.md:9: no.png: no such file",
		"guide/a.md:9: b.md#twice: no such heading",
		"main.go:2: docs/deploy.md#install: no such file",
		"main.go:3: docs/upgrade/from-0.12.0.md: no such file",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func checkIndex(t *testing.T, files tree) {
	for _, page := range files.pages() {
		index := "docs/README.md"
		if path.Dir(page) == upgradeFolder {
			index = upgradeIndex
		}
		if !strings.HasPrefix(page, "docs/") || page == index {
			continue
		}

		if !slices.ContainsFunc(files.links(index), func(l link) bool { return l.file == page }) {
			t.Errorf("%s does not list %s", index, page)
		}
	}
}

func checkUpgradePages(t *testing.T, files tree) {
	// A version is released once its line has a commit.
	released := regexp.MustCompile(`(?m)^(\d\S*) [0-9a-f]{40}$`)

	releases := released.FindAllStringSubmatch(readPage(t, "pkg/util/cli/releases.txt"), -1)
	if len(releases) < releasesWithOwnPage {
		t.Fatalf("pkg/util/cli/releases.txt lists %d releases", len(releases))
	}
	latest := releases[len(releases)-releasesWithOwnPage:]

	want := []string{upgradeFolder + "/before-" + latest[0][1] + ".md"}
	for _, release := range latest {
		want = append(want, upgradeFolder+"/from-"+release[1]+".md")
	}
	slices.Sort(want)

	got := slices.DeleteFunc(files.pages(), func(page string) bool { return path.Dir(page) != upgradeFolder })
	if !slices.Equal(got, want) {
		t.Errorf("the pages on upgrades are %q, want %q; RELEASING.md tells how to begin and merge them", got, want)
	}
}

func checkWording(t *testing.T, files tree) {
	for _, page := range files.pages() {
		isAboutUpgrades := page == upgradeIndex || path.Dir(page) == upgradeFolder

		for i, line := range proseLines(files.texts[page]) {
			line = codeSpan.ReplaceAllString(line, "")

			if words := diaryWords.FindString(line); words != "" {
				t.Errorf("%s:%d: %q: describe the product as it is, and leave its history to commits", page, i+1, words)
			}
			if words := versionRemark.FindString(line); words != "" && !isAboutUpgrades {
				t.Errorf("%s:%d: %q: move the remark to a page in %s", page, i+1, words, upgradeFolder)
			}
		}
	}
}

func checkVersions(t *testing.T, files tree) {
	guide := regexp.MustCompile(`^` + guidePages + `\.md$`)

	for _, page := range files.pages() {
		if !guide.MatchString(page) {
			continue
		}

		for i, line := range proseLines(files.texts[page]) {
			if match := versionNumber.FindStringSubmatch(line); match != nil {
				t.Errorf("%s:%d: move the remark on version %s to a page in %s", page, i+1, match[1], upgradeFolder)
			}
		}
	}
}

func checkWords(t *testing.T, files tree) {
	for pages, most := range map[string]int{
		`README`:   1_300,
		guidePages: 12_000,
		`docs/.*`:  59_900,
	} {
		counted := regexp.MustCompile(`^` + pages + `\.md$`)

		words := 0
		for _, page := range files.pages() {
			if counted.MatchString(page) {
				words += len(strings.Fields(files.texts[page]))
			}
		}
		if words > most {
			t.Errorf("%s: %d words, want at most %d; %s", pages, words, most, howToShorten)
		}
	}
}

func checkLines(t *testing.T, files tree) {
	const most = 120

	for _, page := range files.pages() {
		isManual := page == "README.md" || strings.HasPrefix(page, "docs/")

		for i, line := range proseLines(files.texts[page]) {
			if length := len([]rune(line)); isManual && length > most && !strings.HasPrefix(line, "|") {
				t.Errorf("%s:%d: %d characters, want at most %d", page, i+1, length, most)
			}
		}
	}
}

// A tree holds the text files of a repository.
type tree struct {
	fs    fs.FS
	texts map[string]string // by path
}

func readTree(t *testing.T, files fs.FS) tree {
	t.Helper()
	texts := map[string]string{}

	err := fs.WalkDir(files, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.IsDir() && (slices.Contains(notSource, name) || d.Name() == "node_modules") {
			return fs.SkipDir
		}

		isText := isMarkdown(name) || slices.Contains(sourceTypes, path.Ext(name))
		if !d.Type().IsRegular() || !isText {
			return nil
		}

		text, err := fs.ReadFile(files, name)
		texts[name] = string(text)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}

	return tree{files, texts}
}

func isMarkdown(name string) bool { return path.Ext(name) == ".md" }

// pages returns the paths of the Markdown files that people read.
func (tr tree) pages() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(tr.texts)), func(name string) bool {
		return !isMarkdown(name) || strings.Contains(name, "testdata/")
	})
}

// A link points to a file of the repository, and perhaps to one of its headings.
type link struct {
	line         int
	written      string
	file, anchor string
}

// links returns the relative links of a Markdown file, or the pages that another file names.
func (tr tree) links(name string) []link {
	if !isMarkdown(name) {
		return pageReferences(tr.texts[name])
	}

	var links []link
	for i, line := range proseLines(tr.texts[name]) {
		for _, match := range markdownLink.FindAllStringSubmatch(codeSpan.ReplaceAllString(line, ""), -1) {
			written := match[1]
			if strings.Contains(written, ":") {
				continue // a URL
			}

			target, anchor, _ := strings.Cut(written, "#")
			file := name
			if target != "" {
				file = path.Join(path.Dir(name), target)
			}
			links = append(links, link{i + 1, written, file, anchor})
		}
	}
	return links
}

func pageReferences(text string) []link {
	var links []link
	for _, at := range pageReference.FindAllStringIndex(text, -1) {
		written := text[at[0]:at[1]]
		file, anchor, _ := strings.Cut(written, "#")
		links = append(links, link{strings.Count(text[:at[0]], "\n") + 1, written, file, anchor})
	}
	return links
}

// brokenLinks describes each link whose file or heading is missing.
func (tr tree) brokenLinks() []string {
	var faults []string
	for _, name := range slices.Sorted(maps.Keys(tr.texts)) {
		for _, l := range tr.links(name) {
			_, err := fs.Stat(tr.fs, l.file)

			switch {
			case err != nil:
				faults = append(faults, fmt.Sprintf("%s:%d: %s: no such file", name, l.line, l.written))
			case l.anchor != "" && !slices.Contains(anchors(tr.texts[l.file]), l.anchor):
				faults = append(faults, fmt.Sprintf("%s:%d: %s: no such heading", name, l.line, l.written))
			}
		}
	}
	return faults
}

// anchors returns the names that GitHub gives to the headings of a page.
func anchors(text string) []string {
	var names []string
	seen := map[string]int{}

	for _, line := range proseLines(text) {
		match := heading.FindStringSubmatch(line)
		if match == nil {
			continue
		}

		title := markdownLink.ReplaceAllString(strings.TrimSpace(match[1]), "")
		name := strings.ReplaceAll(punctuation.ReplaceAllString(strings.ToLower(title), ""), " ", "-")

		if seen[name] == 0 {
			names = append(names, name)
		} else {
			names = append(names, fmt.Sprint(name, "-", seen[name]))
		}
		seen[name]++
	}
	return names
}

// proseLines returns the lines of a page. Those of fenced blocks are empty.
func proseLines(text string) []string {
	lines := strings.Split(text, "\n")
	inBlock := false

	for i, line := range lines {
		isFence := strings.HasPrefix(strings.TrimSpace(line), "```")
		if isFence {
			inBlock = !inBlock
		}
		if isFence || inBlock {
			lines[i] = ""
		}
	}
	return lines
}
