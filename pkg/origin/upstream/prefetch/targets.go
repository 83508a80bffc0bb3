package prefetch

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/util/textfile"
)

var (
	stableID  = regexp.MustCompile(`(?i)^(ENS[A-Z]*\d{6,}|LRG_\d+\w*|FB(gn|tr|pp)\d+|WBGene\d+|AT[1-5CM]G\d{5})(\.\d+)?$`)
	variantID = regexp.MustCompile(`^(rs\d+|R[Ss]\d\d+|(COS[MV]|[en]sv)\d+)$`) // RS1 is a gene
	// Only Ensembl's own IDs have versions. AT1G01010.2 is a transcript.
	withVersion = regexp.MustCompile(`(?i)^(ENS[A-Z]*\d{6,})\.\d+$`)
	// Spreadsheets turn symbols such as MARCH1 and SEPT2 into dates.
	date = regexp.MustCompile(`^(\d\d?[-. ]+(Mar|Sep|Dec|Oct)|(Mar|Sep|Dec|Oct)-\d\d|\d+[-/.]\d+[-/.]\d+)$`)
)

const (
	byID      = "/lookup/id/{id}"
	bySymbol  = "/lookup/symbol/{species}/{id}"
	byVariant = "/variation/{species}/{id}"
)

// lookups returns the requests that may find a name, the likeliest first. No pattern tells a stable ID from a symbol
// in every species: YFL039C is one, and CDC28 the other.
func (l *List) lookups(name string) []string {
	versioned := withVersion.FindStringSubmatch(name)

	switch {
	case variantID.MatchString(name):
		return []string{l.expand(byVariant, name)}
	case versioned != nil:
		return []string{l.expand(byID, name), l.expand(byID, versioned[1])}
	case stableID.MatchString(name):
		return []string{l.expand(byID, name), l.expand(bySymbol, name)}
	default:
		return []string{l.expand(bySymbol, name), l.expand(byID, name)}
	}
}

// template returns an endpoint with a place for the ID. By default the ID ends the path.
func (l *List) template(endpoint string) (string, error) {
	template := "/" + strings.TrimPrefix(endpoint, "/")
	template = strings.NewReplacer("/:species", "/{species}", "/:id", "/{id}", "/:symbol", "/{id}", "{symbol}", "{id}").
		Replace(template)

	if !strings.Contains(template, "{id}") {
		path, _, _ := strings.Cut(template, "?")
		template = strings.TrimSuffix(path, "/") + "/{id}" + template[len(path):]
	}

	target := l.expand(template, "X")
	if _, err := l.resolve(target); err != nil || strings.Contains(target, "{") {
		return "", fmt.Errorf("--endpoint %q is not a GET endpoint; write one like '/lookup/id/{id}?expand=1', "+
			"and see origin endpoints", endpoint)
	}

	return template, nil
}

func (l *List) expand(template, id string) string {
	template = strings.ReplaceAll(template, "{species}", url.PathEscape(l.options.Species))
	path, _, _ := strings.Cut(template, "?")

	return strings.ReplaceAll(path, "{id}", url.PathEscape(id)) +
		strings.ReplaceAll(template[len(path):], "{id}", url.QueryEscape(id))
}

func (l *List) addID(at Position, id string) error {
	switch {
	case !utf8.ValidString(id):
		return errors.New("the line is not UTF-8; " + textfile.Advice)
	case date.MatchString(id):
		return fmt.Errorf("%q is a date; a spreadsheet may have made it from a gene symbol", id)
	case textfile.ErrorValue(id) != "":
		return fmt.Errorf("%s is a spreadsheet's error value; correct that cell, or remove the row", textfile.ErrorValue(id))
	case strings.ContainsFunc(id, unicode.IsSpace):
		return fmt.Errorf("%.60q is not an ID or a URL; write one on each line, or begin a comment with #", id)
	}

	for _, template := range l.templates {
		if err := l.add(at, l.expand(template, id), ""); err != nil {
			return err
		}
	}

	if len(l.templates) > 0 && !l.options.Pages {
		return nil
	}

	return l.add(at, l.lookups(id)[0], id)
}

func isURL(text string) bool {
	lower := strings.ToLower(text)

	return strings.HasPrefix(lower, "/") || strings.HasPrefix(lower, "http://") || strings.HasPrefix(lower, "https://")
}

// addURL ignores the URL's host, which may be a mirror's, unless it is another of Ensembl's servers.
func (l *List) addURL(at Position, text string) error {
	u, err := url.Parse(text)
	if err != nil {
		return fmt.Errorf("%.100q is not a URL: %w", text, errors.Unwrap(err))
	}

	upstream := l.options.Upstream
	if isEnsembl(u) && isEnsembl(upstream) && !strings.EqualFold(u.Hostname(), upstream.Hostname()) {
		return fmt.Errorf("%s may have other data than %s; prefetch it with its own --upstream and --cache-dir",
			u.Hostname(), upstream.Hostname())
	}

	target := strings.ReplaceAll(u.RequestURI(), " ", "%20")
	prefix := strings.TrimRight(upstream.Path, "/")
	if strings.HasPrefix(target, prefix+"/") {
		target = target[len(prefix):]
	}

	return l.add(at, target, "")
}

func isEnsembl(u *url.URL) bool {
	return strings.HasSuffix("."+strings.ToLower(u.Hostname()), ".rest.ensembl.org")
}

// acceptJSON returns headers that select JSON, unless the target names another format.
func acceptJSON() http.Header { return http.Header{"Accept": {apispec.JSON}} }

func (l *List) resolve(target string) (apispec.Request, error) {
	path, query, _ := strings.Cut(target, "?")

	request, _, ok := l.options.Index.Resolve(http.MethodGet, path, query, acceptJSON())
	if !ok {
		return request, fmt.Errorf("%.100q is not a GET request of the API; see origin endpoints", target)
	}

	return request, nil
}
