package settings

import (
	"errors"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/util/cli"
)

// mention matches a quoted value, advice in the form of YAML, or any other word. The words that introduce advice show
// that a plain word like "state" means the setting.
var mention = regexp.MustCompile(`"(?:\\.|[^"\\])*"|(write|requires) ([a-z_.]+): (\w+)|as state\b|[^\s,;:()"]+`)

// listExample matches an example of a YAML list. A flag takes the items without brackets.
var listExample = regexp.MustCompile(`like \[([^\]]+)\]$`)

// nameFlags rewrites a message for a user who has no settings file, so that it names flags in place of the file's keys.
// If c comes from a file, or from a command without those flags, the message stays as it is.
func (c Config) nameFlags(message string) string {
	if !c.flagsOnly {
		return message
	}

	message = listExample.ReplaceAllString(message, "like $1")

	flags := flagsByPath()
	field, text, _ := strings.Cut(message, ": ")
	path, _, _ := strings.Cut(field, "[")
	if dataset, ok := strings.CutPrefix(path, "datasets."); ok { // one flag holds the whole section
		path, text = "datasets", dataset+": "+text
	}

	if flag, ok := flags[path]; ok {
		return flag + ": " + c.replaceMentions(text, flags)
	}
	return c.replaceMentions(message, flags)
}

// NameFlagsIn makes an error name flags if the user has no settings file. The error keeps its exit code.
func (c Config) NameFlagsIn(err error) error {
	if err == nil || !c.flagsOnly {
		return err
	}
	if problems, ok := errors.AsType[cli.Problems](err); ok {
		return cli.Problems(c.nameFlagsInAll(problems))
	}
	return rewordedError{err, c.nameFlags(err.Error())}
}

// nameFlagsInAll applies nameFlags to each message.
func (c Config) nameFlagsInAll(messages []string) []string {
	messages = slices.Clone(messages)
	for i, message := range messages {
		messages[i] = c.nameFlags(message)
	}
	return messages
}

type rewordedError struct {
	cause error
	text  string
}

func (e rewordedError) Error() string { return e.text }

func (e rewordedError) Unwrap() error { return e.cause }

// flagsByPath maps the path of each setting to its flag, and that of each section to a pattern like --geo-*.
func flagsByPath() map[string]string {
	flags := map[string]string{}

	var doc document
	for _, s := range doc.all() {
		flags[s.path] = "--" + s.flag()
		for i, r := range s.path {
			if r == '.' {
				flags[s.path[:i]] = "--" + s.flag()[:i] + "-*"
			}
		}
	}
	return flags
}

func (c Config) replaceMentions(text string, flags map[string]string) string {
	return mention.ReplaceAllStringFunc(text, func(word string) string {
		parts := mention.FindStringSubmatch(word)
		if flag, isAdvice := flags[parts[2]]; isAdvice {
			return parts[1] + " " + strings.TrimSuffix(flag+" "+parts[3], " true") // a switch takes no value
		}
		if word == "as state" {
			return "as " + flags["state"]
		}

		flag, isPath := flags[word]
		isPlainWord := !strings.ContainsAny(word, "._")
		if !isPath || isPlainWord || c.hasValue(word) {
			return word
		}
		return flag
	})
}

// hasValue reports whether the user wrote text as a value, such as a log file named access_log.
func (c Config) hasValue(text string) bool {
	for _, value := range c.values {
		if value == strconv.Quote(text) {
			return true
		}
	}
	return false
}
