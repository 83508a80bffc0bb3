package ctl

import (
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"unicode"

	"github.com/spf13/pflag"

	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/util/textfile"
)

// maxListFile leaves room for the largest valid purge in UTF-16, with comments.
const maxListFile = 8 * purge.MaxBytes

// purgeFlags select the responses to purge.
type purgeFlags struct {
	urls, tags, prefixes purgeList
	all, soft            bool
	dataset              string
}

// A purgeList collects one kind of item from flags, arguments and files.
type purgeList struct {
	flag, field  string
	items, files []string
	places       []string // the flag or line of each item
}

func (f *purgeFlags) lists() []*purgeList { return []*purgeList{&f.urls, &f.tags, &f.prefixes} }

func (f *purgeFlags) add(set *pflag.FlagSet) {
	f.urls.add(set, "url", "urls", "`URL` or path to purge, in all formats")
	f.tags.add(set, "tag", "tags", "`tag` of Cache-Tag or Surrogate-Key to purge")
	f.prefixes.add(set, "prefix", "prefixes", "purge all URLs that start with this `path`")
	set.BoolVar(&f.all, "all", false, "purge everything, in all datasets unless --dataset names one")
	set.StringVar(&f.dataset, "dataset", "", "`name` of the dataset to purge in")
	set.BoolVar(&f.soft, "soft", false, "mark the responses stale, and still serve them if no origin responds")
}

func (l *purgeList) add(set *pflag.FlagSet, flag, field, usage string) {
	l.flag, l.field = flag, field
	set.StringArrayVar(&l.items, flag, nil, usage+"; repeatable")
	set.StringArrayVar(&l.files, field+"-from", nil, "`file` with one --"+flag+" value per line; - is standard input")
}

// request reads the files and returns a valid request. args continue the only list that flags have started.
func (f *purgeFlags) request(args []string, stdin io.Reader) (r purge.Request, err error) {
	var started []*purgeList
	for _, l := range f.lists() {
		if len(l.items) > 0 {
			started = append(started, l)
		}
	}
	if len(started) == 1 {
		started[0].items = append(started[0].items, args...)
	} else if len(args) > 0 {
		return r, fmt.Errorf("%.80q needs a flag; write --url, --tag or --prefix before it", args[0])
	}
	for _, l := range f.lists() {
		for range l.items {
			l.places = append(l.places, "--"+l.flag)
		}
		for _, name := range l.files {
			if err := l.read(name, stdin); err != nil {
				return r, fmt.Errorf("--%s-from %s: %w", l.field, name, err)
			}
		}
	}
	r = purge.Request{URLs: f.urls.items, Tags: f.tags.items, Prefixes: f.prefixes.items, All: f.all, Soft: f.soft,
		Dataset: f.dataset}
	if !r.All && len(r.URLs)+len(r.Tags)+len(r.Prefixes) == 0 {
		return r, errors.New("nothing to purge; give --url, --tag, --prefix or --all")
	}
	return r, f.locate(r.Validate())
}

// read adds the items of a file. It skips empty lines and comments.
func (l *purgeList) read(name string, in io.Reader) error {
	if name == "-" {
		name = "standard input"
	} else {
		file, err := os.Open(name)
		if err != nil {
			return err
		}
		defer file.Close()
		in = file
	}

	text, err := io.ReadAll(io.LimitReader(in, maxListFile+1))
	if err != nil {
		return err
	}

	tooLong := fmt.Errorf("the list exceeds the limit of %d items or %d bytes; split the purge, or use --all",
		purge.MaxItems, purge.MaxBytes)
	if len(text) > maxListFile {
		return tooLong
	}
	if text, err = textfile.Decode(text); err != nil {
		return err
	}

	number, before := 0, len(l.items)
	for line := range strings.Lines(textfile.WithUnixLines(string(text))) {
		number++
		switch item := listItem(line); {
		case item == "" || item[0] == '#':
		case strings.ContainsFunc(item, unicode.IsSpace):
			return fmt.Errorf("line %d contains a space or tab; write one item per line, and %%20 for a space in a URL", number)
		case len(l.items) >= purge.MaxItems:
			return tooLong
		default:
			l.items, l.places = append(l.items, item), append(l.places, fmt.Sprintf("%s:%d", name, number))
		}
	}

	if len(l.items) == before {
		return errors.New("the list is empty; write one item per line")
	}
	return nil
}

// listItem removes the invisible characters and the quotes that editors and spreadsheets put around a value.
func listItem(line string) string {
	item := textfile.Value(strings.TrimFunc(line, func(c rune) bool {
		return unicode.IsSpace(c) || unicode.Is(unicode.Cf, c)
	}))
	last := len(item) - 1
	inQuotes := last > 0 && item[0] == item[last] && (item[0] == '"' || item[0] == '\'')
	if inQuotes {
		return strings.TrimSpace(item[1:last])
	}
	return item
}

// place returns the flag or line that the user wrote for a JSON field, such as tags[2].
func (f *purgeFlags) place(field string) string {
	if field == "dataset" && f.dataset != "" {
		return "--dataset"
	}

	for _, l := range f.lists() {
		for i, place := range l.places {
			if field == fmt.Sprintf("%s[%d]", l.field, i) {
				return place
			}
		}
	}
	return field
}

// locate makes the refusal of a field name its place. err may be nil.
func (f *purgeFlags) locate(err error) error {
	if invalid, ok := errors.AsType[*purge.RequestError](err); ok {
		return &purge.RequestError{Field: f.place(invalid.Field), Problem: invalid.Problem}
	}
	if refusal, ok := errors.AsType[responseError](err); ok && refusal.field != "" {
		refusal.message = f.place(refusal.field) + ": " + refusal.problem
		return refusal
	}
	return err
}
