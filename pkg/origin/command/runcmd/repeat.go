package runcmd

import (
	"regexp"
	"slices"
	"strings"

	"mirrornet/pkg/origin/autoload"
	"mirrornet/pkg/protocol/advice"
	"mirrornet/pkg/util/redact"
)

// namesSecret matches an argument that may hold a credential, or announce one.
var namesSecret = regexp.MustCompile(`(?i)` +
	`(^|\s)--?[\w-]*(pass|token|secret|key|auth|bearer|cookie|user)|` +
	`(pass|passw\w*|pwd|token|secret|key|authorization|cookie|signature|sig)["']?\s*[=:]|` +
	`(^|\s)-u\s*\S+:`)

// withRecordedSite adds --from to a command line, if the user's data came from a copy of Ensembl's site.
func (s *session) withRecordedSite(line []string) []string {
	if s.data == nil {
		return line
	}

	var dirs []string
	for _, own := range s.data.Sources {
		if own.DB != "" {
			dirs = append(dirs, own.DB)
		}
	}

	root := autoload.RecordedCopy(dirs...).Root
	if root == "" {
		return line
	}
	return slices.Insert(slices.Clone(line), slices.Index(line, "run")+1, "--from", root)
}

// withDownload returns the user's command line with --download, and without credentials. Its last commandLength words
// are the command that runs.
func withDownload(line []string, commandLength int) string {
	start, end := slices.Index(line, "run")+1, len(line)-commandLength
	if start == 0 || end < start { // another program has given the arguments
		return advice.WithDownload("origin", []string{"..."})
	}

	var args []string
	for _, word := range line[start:end] {
		if strings.Contains(word, "://") {
			word = redact.URL(word)
		}
		if !strings.HasPrefix(word, "--download=") {
			args = append(args, redact.Text(word))
		}
	}

	// Only the command knows which of its arguments is the secret.
	command := line[end:]
	if namesSecret.MatchString(strings.Join(command[1:], " ")) {
		command = []string{command[0], "..."}
	}

	for _, word := range command {
		args = append(args, redact.Text(word))
	}
	return advice.WithDownload(line[0], args)
}
