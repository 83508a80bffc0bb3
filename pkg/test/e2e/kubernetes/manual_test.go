//go:build linux

package kubernetes

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"mirrornet/pkg/test/e2e"
)

// A block holds commands of docs/deploy.md, and lines that their output must have.
type block struct{ commands, output string }

var (
	blockPattern   = regexp.MustCompile("(?s)```sh kubernetes\n(.*?)```\n(?:```text\n(.*?)```)?")
	entriesPattern = regexp.MustCompile("(?s)```yaml kubernetes\n(.*?)```")
	execPattern    = regexp.MustCompile(`^kubectl -n mirrornet exec (\S+)(?: -c (\S+))? -- (.*)$`)
	forwardPattern = regexp.MustCompile(`^kubectl -n mirrornet port-forward (\S+) \d+ &$`)
	waitPattern    = regexp.MustCompile(`^kubectl -n mirrornet wait --for delete .*pod/(\S+)$`)
)

// A manual holds the page's blocks.
type manual struct {
	install, members, applyRegions, scaleDown block
	publishKeys, publish, rollback, records   block
	withPublisher, withFollow, withDNS        string // entries for an overlay
}

func readManual(t *testing.T) (m manual) {
	page := readFile(t, filepath.Join(e2e.Root(t), "docs/deploy.md"))
	matches := blockPattern.FindAllStringSubmatch(string(page), -1)

	blocks := []*block{&m.install, &m.members, &m.applyRegions, &m.publishKeys, &m.publish, &m.rollback, &m.records,
		&m.scaleDown}
	if len(matches) != len(blocks) {
		t.Fatalf("docs/deploy.md has %d blocks of commands, and the test runs %d", len(matches), len(blocks))
	}

	for i, match := range matches {
		*blocks[i] = block{strings.ReplaceAll(match[1], "\\\n", ""), match[2]}
	}

	entries := entriesPattern.FindAllStringSubmatch(string(page), -1)
	if len(entries) != 3 {
		t.Fatalf("docs/deploy.md has %d blocks for an overlay, and the test uses 3", len(entries))
	}
	m.withPublisher = entries[0][1]
	m.withFollow = entries[1][1]
	m.withDNS = entries[2][1]

	return m
}

// follow runs a block. The cluster does those steps of kubectl that need a kubelet.
func (c *cluster) follow(b block) {
	c.t.Helper()

	var output string
	var forwarded *pod // the pod whose ports are on loopback

	for line := range strings.SplitSeq(strings.TrimSpace(b.commands), "\n") {
		inPod := execPattern.FindStringSubmatch(line)
		forward := forwardPattern.FindStringSubmatch(line)
		deleted := waitPattern.FindStringSubmatch(line)

		var text string
		switch {
		case inPod != nil:
			p := c.pods[inPod[1]]
			text = p.succeedIn(p.container(inPod[2]), strings.Fields(inPod[3])...)
		case forward != nil:
			forwarded = c.pods[forward[1]]
		case deleted != nil:
			text = shell(c.t, line)
			c.stop(deleted[1])
		case forwarded != nil:
			eventually(c.t, line, func() (err error) {
				text, err = forwarded.output(shellCommand(line))
				return err
			})
		default:
			text = shell(c.t, line)
		}

		output += text
	}

	refuseWarnings(c.t, output)
	for want := range strings.SplitSeq(b.output, "\n") {
		if !strings.Contains(output, want) {
			c.t.Fatalf("the output of\n%shas no %q:\n%s", b.commands, want, output)
		}
	}
}

// refuseWarnings fails on a warning of kustomize or the API server, such as one about Pod Security.
func refuseWarnings(t *testing.T, output string) {
	t.Helper()
	if strings.Contains(output, "Warning:") {
		t.Errorf("a command has warned:\n%s", output)
	}
}
