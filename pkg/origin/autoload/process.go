package autoload

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"syscall"
	"time"

	"mirrornet/pkg/origin/display"
	"mirrornet/pkg/transport/sitefetch"
	"mirrornet/pkg/util/words"
)

// LoaderCommand is the hidden command of origin that calls [Load].
const LoaderCommand = "load-for-run"

const (
	siteRemedy    = "Run the command again when the site works, or name another with --from"
	lastingRemedy = "Ask for another release, or name another copy of the site with --from"
	cacheRemedy   = "Make the cache writable, free some space, or set " + CacheVariable +
		" to another folder, and run the command again"
	folderRemedy = "Free some space, or leave out --db to use the cache, and run the command again"
	resumeRemedy = "Run the command again, and the load resumes"

	unfitCacheRemedy = "The cache needs a file system with hard links and flock. Set " + CacheVariable +
		" to a folder on one, and run the command again"
	unfitFolderRemedy = "A data folder needs a file system with hard links and flock. Move it to one, " +
		"or leave out --db to use the cache, and run the command again"
)

// loadAdvice matches the end of a load's message, which is about flags and files that the user of a run does not have.
var loadAdvice = regexp.MustCompile(
	`( \(\d+ attempts?;|[:;,] (so )?(--|(fetch|give|leave|load|remove|rename|run|select|use) )).*`)

func withoutAdvice(message string) string { return loadAdvice.ReplaceAllString(message, "") }

// interruptedWait words an interruption before the site has answered. detail is the site's last error, or its URL.
func interruptedWait(detail string) string {
	return "the wait for the site was interrupted (" + detail + ")"
}

// load carries out an order. Its error says what to do.
func (r *Run) load(f *Folder, e Edition, o order) error {
	subject := fmt.Sprintf("%s (%s)", o.subject(), e)

	patience := r.patienceWith(e)
	o.Waited = patience.Waited()
	o.Mirrors = r.Mirrors
	o.InCache = f.InCache

	// The loader's first request may meet the limit that the run's earlier ones have reached.
	host := e.address(r.From).Host
	if patience.HasSent(host) {
		o.SentHost = host
	}

	last, err := r.runLoader(o, &progress{run: r, subject: subject, patience: patience})
	r.downloaded.Add(last.Received)
	if last.Received > 0 {
		patience.NoteSent(host)
	}

	for note := range strings.Lines(last.Notes) {
		r.note("warning: " + withoutAdvice(strings.TrimSpace(note)))
	}

	reason, remedy := withoutAdvice(last.Error), lastingRemedy
	isUncompared := strings.Contains(last.Error, "the kind homologies")

	switch {
	case last.Stage == finished:
		return nil
	case r.ctx.Err() != nil && last.Retrying != "":
		reason, remedy = interruptedWait(last.Retrying), siteRemedy
	case r.ctx.Err() != nil:
		reason, remedy = "it was interrupted", resumeRemedy
	case last.Stage == overLimit:
		size := max(last.Disk.Download, last.Received)
		r.overLimit.Add(size)
		return fmt.Errorf("the download of %s has %s, and --download-limit leaves %s", subject, display.Bytes(size),
			display.Bytes(max(o.Limit, 0)))
	case last.Stage == unfitDisk && f.InCache:
		remedy = unfitCacheRemedy
	case last.Stage == unfitDisk:
		remedy = unfitFolderRemedy
	case last.Stage == diskFailed && f.InCache:
		remedy = cacheRemedy
	case last.Stage == diskFailed:
		remedy = folderRemedy
	case last.Stage == siteFailed:
		remedy = siteRemedy
	case isUncompared:
		remedy = "The site has no homologies of that species, so ask for another release"
	case last.Stage != failed:
		reason, remedy = fmt.Sprintf("its process ended early (%v)", err), resumeRemedy
	}
	return fmt.Errorf("the load of %s into %s failed: %s. %s", subject, f.Dir, reason, remedy)
}

func (o order) subject() string {
	switch o.Kind {
	case otherFeatures:
		return "the RefSeq transcripts of " + o.Owners[0]
	case ontology:
		return "the ontology"
	case homologies:
		return "the homologies of " + strings.Join(o.Owners, " and ")
	}

	if len(o.Groups) > 1 {
		return "the " + strings.Join(o.Groups[1:], ", ") + " of " + o.Owners[0]
	}
	return o.Owners[0]
}

// runLoader returns the last state of a loader. That has its own process, because it tunes its memory, and its own
// process group, because Ctrl-C in an interactive command must not end it.
func (r *Run) runLoader(o order, p *progress) (last state, err error) {
	program, err := os.Executable()
	if err != nil {
		return last, err
	}

	loader := exec.CommandContext(r.ctx, program, LoaderCommand)
	loader.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	loader.Stderr = r.Stderr

	in, inErr := loader.StdinPipe()
	out, outErr := loader.StdoutPipe()
	if err := cmp.Or(inErr, outErr); err != nil {
		return last, err
	}

	loader.Cancel = in.Close
	if err := loader.Start(); err != nil {
		return last, err
	}
	_ = json.NewEncoder(in).Encode(o) // Wait tells why the loader does not read

	for states := json.NewDecoder(out); states.Decode(&last) == nil; {
		p.patience.Raise(last.Waited)
		p.show(last, time.Now())
	}
	return last, loader.Wait()
}

// leastPause is the time until the first line of progress. The pauses grow, so that a long load takes few lines.
const leastPause = 5 * time.Second

// progress prints the states of one load.
type progress struct {
	run      *Run
	subject  string
	patience *sitefetch.Patience

	last, told   state
	began, shown time.Time
}

func (p *progress) show(s state, now time.Time) {
	before := p.last
	p.last = s

	took := now.Sub(p.began)
	isDue := now.Sub(p.shown) >= max(leastPause, took/4)

	lead := "the command waits for "
	if p.run.hasEnded.Load() {
		lead = "loading "
	}

	switch {
	case s.Stage == queued && before.Stage != queued:
		p.run.say("%s: another load is writing the folder", lead+p.subject)
	case s.Stage == loading && before.Stage != loading:
		p.began = now
		p.run.say("%s: %s to download, %s of disk", lead+p.subject, display.Bytes(s.Disk.Download),
			display.Bytes(max(s.Disk.Needed, s.Disk.Stored)))
	case s.Retrying != "" && isDue && p.patience.Waited() > 0:
		p.run.say("%s; waiting for the site, up to %s in this run", s.Retrying, words.Duration(sitefetch.MaxWait))
	case s.Retrying != "" && isDue:
		p.run.say("%s; trying again", s.Retrying)
	case s.Stage == loading && isDue && (s.Received != p.told.Received || s.Done != p.told.Done):
		p.run.say("%s of %s%s", display.Bytes(s.Received), display.Bytes(max(s.Disk.Download, s.Received)), s.timeLeft(took))
	default:
		return
	}
	p.told, p.shown = s, now
}

// timeLeft adds the rest of the work and the wait for the remaining files.
func (s state) timeLeft(took time.Duration) string {
	switch {
	case s.Done < 0.01:
		return ""
	case s.Done >= 1:
		return ", finishing"
	}

	working := float64(max(took-s.FileWait, 0)) * (1 - s.Done) / s.Done
	waiting := float64(s.FileWait) * float64(max(s.Disk.Download-s.Received, 0)) / float64(max(s.Received, 1))
	left := time.Duration(working + waiting)
	return ", about " + words.Duration(left.Truncate(time.Second)+time.Second) + " left"
}
