package upstream

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"mirrornet/pkg/protocol/header"
)

const (
	// quickVotes is the number of equal answers in a row that confirms a newer release.
	quickVotes = 6
	// A rollback, and the end of a disagreement, need slowVotes equal answers in a row over settleTime.
	slowVotes  = 12
	settleTime = 15 * time.Second
	// probationTime is how long after a switch one of the server's machines may still have the previous release.
	probationTime = 2 * time.Minute
	// probationFreshness replaces the Cache-Control of responses that are fetched in that time.
	probationFreshness = "public, max-age=30, stale-if-error=604800"
)

// Release says which data a server has.
type Release struct {
	Name   string   `json:"name"`             // such as "115"; empty if it is unknown
	Data   string   `json:"data,omitempty"`   // the Ensembl-Data header, which marks sample data
	Others []string `json:"others,omitempty"` // the releases of single species
	// Generation is part of each cache key. It grows when the stored responses may be of another release.
	Generation int `json:"generation,omitempty"`
}

func (r Release) sameData(other Release) bool { return r.Name == other.Name && r.Data == other.Data }

func (r Release) has(name string) bool { return name == r.Name || slices.Contains(r.Others, name) }

// list returns the response to releasePath. A release without a number is 0.
func (r Release) list() string {
	var numbers []int
	for _, name := range append([]string{r.Name}, r.Others...) {
		number, err := strconv.Atoi(name)
		if err == nil || name == r.Name {
			numbers = append(numbers, number)
		}
	}
	slices.Sort(numbers)

	text, _ := json.Marshal(map[string][]int{"releases": numbers}) // numbers cannot fail
	return string(text)
}

// label names the release in a response's header, unless the server has done so.
func (r Release) label(h http.Header) {
	if r.Name == "" {
		return
	}
	if h.Get(header.Release) == "" {
		h.Set(header.Release, r.Name)
	}

	tags := strings.Join(h.Values("Cache-Tag"), ", ")
	if strings.Contains(tags, "release:") {
		return
	}
	h.Set("Cache-Tag", strings.TrimPrefix(tags+", release:"+h.Get(header.Release), ", "))
}

// knownRelease is what a mirror has concluded from the server's answers about its release.
type knownRelease struct {
	Release
	known bool // the server has named its release, or has shown that it has none
	// inherited means that it has named it only to an earlier process. See [MirrorConfig.Inherited].
	inherited bool
	// inDoubt means that an answer has differed, and the later ones have not settled the question.
	inDoubt        bool
	disputed       bool // the answers have differed from each other
	probationUntil time.Time

	pinned bool   // the name of the release never changes
	other  string // the release that the server of a pinned mirror has named; the doubt lasts until it names the right one

	// The latest run of equal answers.
	candidate Release
	votes     int
	since     time.Time
}

// after returns the belief that follows from one more answer.
func (k knownRelease) after(answer Release, now time.Time) knownRelease {
	answer.Generation = k.Generation

	switch {
	case !k.known:
		return knownRelease{Release: answer, known: true}
	case k.inherited && !answer.sameData(k.Release):
		answer.Generation++
		return knownRelease{Release: answer, known: true}
	case k.inherited:
		return knownRelease{Release: answer, known: true}
	case k.pinned && answer.Name != k.Name:
		k.inDoubt = true
		k.disputed = true
		k.other = answer.Name
		k.candidate = answer
		return k
	case !k.inDoubt && answer.sameData(k.Release):
		k.Release = answer
		return k
	case !k.inDoubt:
		k.inDoubt = true
		k.candidate = answer
		k.votes = 0
		k.since = now

		if now.Before(k.probationUntil) { // a machine that lags may have answered since the switch
			k.disputed = true
			k.Generation++
		}
	case !answer.sameData(k.candidate):
		k.disputed = true
		k.candidate = answer
		k.votes = 0
		k.since = now
	}
	k.votes++

	confirmed := !k.disputed && k.votes >= quickVotes && !precedes(answer.Name, k.Name)
	settled := k.votes >= slowVotes && now.Sub(k.since) >= settleTime
	if !confirmed && !settled {
		return k
	}

	next := knownRelease{Release: answer, known: true, pinned: k.pinned, probationUntil: k.probationUntil}
	next.Generation = k.Generation
	if !answer.sameData(k.Release) {
		next.Generation++ // the old entries stay unused after a rollback, because the last of them may be of this release
		next.probationUntil = now.Add(probationTime)
	}
	return next
}

// away says why the server of a pinned mirror is of no use, or returns "".
func (k knownRelease) away() string {
	if k.other == "" {
		return ""
	}

	return fmt.Sprintf("it has release %.20s, and the mirror is pinned to %s", k.other, k.Name)
}

// precedes compares release numbers.
func precedes(a, b string) bool { return len(a) < len(b) || (len(a) == len(b) && a < b) }
