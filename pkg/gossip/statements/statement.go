package statements

import (
	"bytes"
	"cmp"
	"fmt"
	"math"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"mirrornet/pkg/util/words"
)

// A Statement is a value that one node published to all nodes. For each topic and subject, the statement with the
// highest Version wins. The higher Writer breaks a tie.
type Statement struct {
	Topic, Subject, Writer string
	Version                uint64 // one more than the highest that its writer had seen
	Value                  []byte // at most 1,000 bytes; read-only
	// Left is the remaining lifetime by this node's clock. If it is 0, the statement lasts while its writer is alive or
	// suspect.
	Left time.Duration
}

// Limits on statements. Received statements that exceed them are dropped. Tombstones count until they are deleted.
const (
	MaxNode    = 64
	MaxTopic   = 32
	MaxSubject = 128
	MaxValue   = 1000
	MaxTTL     = 30 * 24 * time.Hour
	maxVersion = math.MaxUint64 >> 2 // unreachable by counting

	maxPerWriter      = 256
	maxBytesPerWriter = 64 << 10
	maxStatements     = 16 << 10
	maxBytes          = 8 << 20 // below memberlist's limit for one push/pull
)

const (
	// tombstoneTime is the minimum lifetime of a tombstone. One that replaces a statement with a lifetime lasts until
	// that would have ended; see entry.outlast.
	tombstoneTime = 24 * time.Hour
	// keepEnded is how long an entry is kept after its end, so that a copy still in transit is not taken as new.
	keepEnded = 10 * time.Minute
	// keepOrphaned is how long an entry without an end is kept while its writer is not a member.
	keepOrphaned = 10 * time.Minute
	// alwaysForward is the number of new records in a push/pull up to which they are always forwarded.
	alwaysForward = 64
)

// CoordinateTopic carries the nodes' network coordinates.
const CoordinateTopic = "coordinate"

// ownTopic reports whether a topic describes its writer. The subject must then be the writer's name, optionally with a
// number: asia-1, asia-1/7.
func ownTopic(topic string) bool {
	switch topic {
	case "health", "load", "node", "region", "rtt", CoordinateTopic:
		return true
	}
	return false
}

func ownSubject(subject, writer string) bool {
	rest, ok := strings.CutPrefix(subject, writer)
	if !ok || rest == "" {
		return ok
	}
	digits, ok := strings.CutPrefix(rest, "/")
	return ok && digits != "" && len(digits) <= 3 && strings.Trim(digits, "0123456789") == ""
}

type key struct{ topic, subject string }

// record is a statement or a tombstone as sent between nodes.
type record struct {
	key
	writer      string
	version     uint64
	isTombstone bool // left is then the tombstone's lifetime
	left        time.Duration
	value       []byte
}

// check validates a local or received record.
func (rec *record) check() error {
	switch {
	case !ValidTopic(rec.topic):
		return fmt.Errorf("topic %q: 1 to %d lower-case letters, digits and hyphens", rec.topic, MaxTopic)
	case rec.subject == "" || len(rec.subject) > MaxSubject || !utf8.ValidString(rec.subject) ||
		strings.ContainsFunc(rec.subject, unicode.IsControl):
		return fmt.Errorf("subject %q: 1 to %d bytes of text", rec.subject, MaxSubject)
	case !ValidNode(rec.writer):
		return fmt.Errorf("writer %q is not a node name", rec.writer)
	case len(rec.value) > MaxValue || (rec.isTombstone && len(rec.value) > 0):
		return fmt.Errorf("value of %d bytes: at most %d", len(rec.value), MaxValue)
	case rec.version == 0 || rec.version > maxVersion:
		return fmt.Errorf("version %d", rec.version)
	case rec.left < 0 || rec.left > MaxTTL || (rec.isTombstone && rec.left == 0):
		return fmt.Errorf("time left %v: at most %v", words.Duration(rec.left), words.Duration(MaxTTL))
	case ownTopic(rec.topic) && !ownSubject(rec.subject, rec.writer):
		return fmt.Errorf("%s of %q cannot be shared by node %s", rec.topic, rec.subject, rec.writer)
	}
	return nil
}

// ValidTopic reports whether s is 1 to MaxTopic lower-case letters, digits and hyphens.
func ValidTopic(s string) bool {
	return len(s) >= 1 && len(s) <= MaxTopic && strings.Trim(s, "abcdefghijklmnopqrstuvwxyz0123456789-") == ""
}

// after reports whether rec wins over other. The order is total, so all nodes agree even if a writer used one version
// twice.
func (rec *record) after(other *record) bool {
	c := cmp.Or(cmp.Compare(rec.version, other.version), cmp.Compare(rec.writer, other.writer))
	if c == 0 && rec.isTombstone != other.isTombstone {
		return rec.isTombstone
	}
	return cmp.Or(c, bytes.Compare(rec.value, other.value)) > 0
}

// ValidNode reports whether s is a node name: 1 to 64 letters, digits, dots, hyphens and underscores, starting with a
// letter or digit. memberlist accepts any name, but HTTP headers and join addresses do not.
func ValidNode(s string) bool {
	for i, c := range []byte(s) {
		alnum := (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9')
		if !alnum && (i == 0 || (c != '.' && c != '-' && c != '_')) {
			return false
		}
	}
	return len(s) >= 1 && len(s) <= MaxNode
}
