package autoload

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/origin/display"
	"mirrornet/pkg/origin/memlimit"
	"mirrornet/pkg/transport/sitefetch"
	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/wake"
)

// An order is what a run asks of a loader. It travels by pipe, because From may hold a password.
type order struct {
	From, Dir string
	InCache   bool
	Release   int
	Kind      string
	Owners    []string
	Groups    []string // see [load.Config]
	Limit     int64
	Waited    time.Duration // the run's wait for this site so far
	SentHost  string        // the site's host, if it has sent data in this run
	Mirrors   []byte

	FirstLoadGroups []string // are added to Groups if the folder lacks the species, and if they can be loaded
	IsOptional      bool     // a site that refuses is not waited for
}

// A state is what a loader tells its run.
type state struct {
	Stage    stage
	Disk     load.Disk
	Received int64         // bytes of tables
	Done     float64       // the share of the work
	FileWait time.Duration `json:"Stalled"` // the time in which the work has waited for files
	Retrying string        // the error of an attempt, until data arrives again
	Waited   time.Duration // the order's wait, and that of this load
	Notes    string        // the warnings, one in each line
	Error    string
}

type stage int

const (
	planning stage = iota
	queued
	loading
	finished
	overLimit
	diskFailed
	siteFailed // the error may pass
	failed
	unfitDisk // its file system lacks flock or hard links
)

// pollInterval is the time between two states, and between two attempts at a lock.
const pollInterval = 200 * time.Millisecond

var (
	errOverLimit = errors.New("the download is over the limit")
	errLongPause = errors.New("the site asks for a pause")
	errNoSpace   = errors.New("the disk is full")
)

// loader is the process that carries out one order.
type loader struct {
	order
	transport http.RoundTripper
	cancel    context.CancelCauseFunc
	patience  sitefetch.Patience
	withheld  fs.FileMode // the group's rights that a new folder has against the umask

	mu    sync.Mutex
	state state
	sent  time.Time
	out   *json.Encoder
}

// Connect returns a loader's way to the site. It gets [Config.Mirrors].
type Connect func(mirrors []byte) http.RoundTripper

// Load reads an order from a run, and writes its states. It stops at the end of in, so it never outlives the run.
func Load(ctx context.Context, in io.Reader, out io.Writer, connect Connect) error {
	l := &loader{out: json.NewEncoder(out)}
	if err := json.NewDecoder(in).Decode(&l.order); err != nil {
		return fmt.Errorf("this command serves only the flag --download: %w", err)
	}

	signal.Ignore(syscall.SIGPIPE) // it saves its work even if the run is killed
	stopGoverning := memlimit.GovernTableLoad()
	defer stopGoverning()

	l.patience.Raise(l.Waited)
	l.patience.NoteSent(l.SentHost)
	l.transport = connect(l.Mirrors)

	ctx, l.cancel = context.WithCancelCause(ctx)
	go func() {
		io.Copy(io.Discard, in)
		l.cancel(nil)
	}()

	err := l.loadInTurn(ctx)
	switch {
	case err == nil:
		l.update(func(s *state) { s.Stage = finished })
	case errors.Is(err, errOverLimit) || context.Cause(ctx) == errOverLimit:
		l.update(func(s *state) { s.Stage = overLimit })
	case context.Cause(ctx) == errLongPause:
		l.update(func(s *state) { s.Stage, s.Error = siteFailed, errLongPause.Error() })
	case ctx.Err() != nil:
		return cli.WithExitCode(1, nil)
	default:
		first, _, _ := strings.Cut(strings.TrimPrefix(err.Error(), "load: "), "\n")
		l.update(func(s *state) { s.Stage, s.Error = stageAfter(err), first })
	}
	return nil
}

// stageAfter tells a failure of the disk from one of the site.
func stageAfter(err error) stage {
	_, isOfFile := errors.AsType[*fs.PathError](err)
	_, isOfLink := errors.AsType[*os.LinkError](err)
	says := func(text string) bool { return strings.Contains(err.Error(), text) } // SQLite's errors wrap none

	if errors.Is(err, folder.ErrNoLinks) || lacksLocksOrLinks(err) {
		return unfitDisk
	}
	if isOfFile || isOfLink || says("disk is full") || says("disk I/O error") || says(syscall.ENOSPC.Error()) {
		return diskFailed
	}
	if errors.Is(err, sitefetch.ErrMayPass) {
		return siteFailed
	}
	return failed
}

// lacksLocksOrLinks reports whether an error comes from a file system without flock, or without hard links.
func lacksLocksOrLinks(err error) bool {
	isUnsupported := errors.Is(err, errors.ErrUnsupported)

	// NFS answers ENOLCK if its server has no lock service.
	if e, ok := errors.AsType[*fs.PathError](err); ok && e.Op == "lock" {
		return isUnsupported || errors.Is(e, syscall.ENOLCK)
	}

	// Linux answers EPERM if a file system has no hard links, and some answer EXDEV for one between two folders.
	if e, ok := errors.AsType[*os.LinkError](err); ok && e.Op == "link" {
		return isUnsupported || errors.Is(e, syscall.EPERM) || errors.Is(e, syscall.EXDEV)
	}
	return false
}

// update changes the state, and sends it if that is due.
func (l *loader) update(change func(*state)) {
	l.mu.Lock()
	defer l.mu.Unlock()

	before := l.state
	change(&l.state)
	l.state.Waited = l.patience.Waited()

	if l.state.Stage != before.Stage || l.state.Retrying != before.Retrying || time.Since(l.sent) >= pollInterval {
		l.sent = time.Now()
		_ = l.out.Encode(l.state) // the end of the input tells that the run is gone
	}
}

func (l *loader) loadInTurn(ctx context.Context) error {
	if err := l.makeFolder(); err != nil {
		return err
	}

	// A load takes the folder's own lock only after it has searched the site. This one spares the site those requests.
	// It need not reach a cluster's other nodes, because the folder's lock and checkOnlyAdds prevent a second download.
	path := filepath.Join(l.Dir, ".download-lock")
	turn, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o666)
	if errors.Is(err, fs.ErrPermission) { // it belongs to another user
		turn, err = os.OpenFile(path, os.O_RDONLY|os.O_CREATE, 0o666)
	}
	if err != nil {
		return err
	}
	defer turn.Close()

	for {
		err := l.tryLoad(ctx, turn)
		if !errors.Is(err, folder.ErrLocked) {
			return err
		}
		l.update(func(s *state) { s.Stage = queued })

		if !wake.After(ctx, pollInterval) {
			return ctx.Err()
		}
	}
}

// tryLoad loads what the folder still lacks. It returns [folder.ErrLocked] if another process is in the way.
func (l *loader) tryLoad(ctx context.Context, turn *os.File) error {
	lockErr := syscall.Flock(int(turn.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
	lacking, err := load.LackingGroups(ctx, l.Dir, l.Kind, l.Owners, l.Groups)

	switch {
	case err != nil || len(lacking) == 0: // the lock's holder may have gone on to other data
		return err
	case errors.Is(lockErr, syscall.EWOULDBLOCK), errors.Is(lockErr, syscall.EACCES): // the latter on SMB
		return folder.ErrLocked
	case lockErr != nil:
		return &fs.PathError{Op: "lock", Path: turn.Name(), Err: lockErr}
	}
	l.Owners = lacking

	writer, err := folder.Lock(l.Dir) // the user's own load holds only this lock, and so may a job on another node
	if err != nil {
		return err
	}
	err = writer.CheckWritable()
	writer.Close()
	if err != nil {
		return err
	}

	isFirst := IsNew(l.Dir)
	err = l.loadOrder(ctx)
	if err == nil && isFirst {
		l.applyUmask()
	}
	return err
}

// loadOrder loads the order's groups of tables, and with a new species its further ones.
func (l *loader) loadOrder(ctx context.Context) error {
	absent, err := load.LackingGroups(ctx, l.Dir, l.Kind, l.Owners, []string{genesGroup})
	if err != nil {
		return err
	}
	if len(absent) == 0 || len(l.FirstLoadGroups) == 0 {
		return l.loadGroups(ctx, l.Groups)
	}

	// A failing site would fail the smaller load too.
	err = l.loadGroups(ctx, slices.Concat(l.Groups, l.FirstLoadGroups))
	if err == nil || errors.Is(err, sitefetch.ErrMayPass) {
		return err
	}

	// A job on another node has come first. The whole order waits for it, or a later request would need a second load.
	if errors.Is(err, folder.ErrLocked) {
		return err
	}

	// No request needs the further groups yet, so their size or a damaged file of theirs must not fail one.
	return l.loadGroups(ctx, l.Groups)
}

// loadGroups carries out the order with some groups of tables.
func (l *loader) loadGroups(ctx context.Context, groups []string) error {
	client := &sitefetch.Client{HTTP: &http.Client{Transport: l.transport}, Meter: l.meter, Retrying: l.retrying,
		Connections: sitefetch.NewConnections(sitefetch.DefaultConnections), Patience: &l.patience, AcceptStale: true}
	if l.patience.Waited() > 0 {
		client.Connections = sitefetch.NewConnections(1)
	}
	if l.IsOptional {
		client.Patience = nil
		client.Tries = briefAttempts
	}

	report, err := load.Run(ctx, load.Config{From: l.From, DB: l.Dir, Release: l.Release, Species: l.Owners,
		Kinds: []string{l.Kind}, SkipTracks: true, Site: client, CheckDisk: l.checkSize, Progress: l.progress,
		Groups: groups, CheckDatabases: func(planned []genomedb.Entry) error { return l.checkOnlyAdds(ctx, planned) }})
	l.update(func(s *state) { s.Notes = strings.Join(report.Notes, "\n") })
	return err
}

// checkOnlyAdds runs while the load holds the folder's lock.
func (l *loader) checkOnlyAdds(ctx context.Context, planned []genomedb.Entry) error {
	for _, e := range planned {
		if !slices.Contains(l.Owners, e.Owner) {
			return fmt.Errorf("the site offers %s in its place", e.Name)
		}
	}

	lacking, err := load.LackingGroups(ctx, l.Dir, l.Kind, l.Owners, l.Groups)
	if err == nil && len(lacking) < len(l.Owners) {
		return folder.ErrLocked
	}
	return err
}

func (l *loader) checkSize(disk load.Disk) error {
	l.update(func(s *state) { s.Disk = disk })

	switch {
	case disk.Download > l.Limit:
		return errOverLimit
	case !disk.Fits():
		return fmt.Errorf("%w: about %s are needed and %s are free", errNoSpace, display.Bytes(disk.Needed),
			display.Bytes(disk.Free))
	}

	l.update(func(s *state) { s.Stage = loading })
	return nil
}

func (l *loader) progress(p load.Progress) {
	done := float64(p.BytesDone-p.BytesResumed) / float64(max(p.BytesTotal-p.BytesResumed, 1))
	if l.Kind != homologies {
		done = p.Work
	}
	l.update(func(s *state) { s.Done, s.FileWait = done, p.FileWait })
}

func (l *loader) retrying(_ string, err error, pause time.Duration) {
	l.update(func(s *state) { s.Retrying = err.Error() })

	if l.IsOptional && pause > optionalWait {
		l.cancel(errLongPause)
	}
}

func (l *loader) meter(_ context.Context, body io.ReadCloser) io.ReadCloser {
	return meteredBody{body, l}
}

// A meteredBody keeps the limit even if the site has stated no size, or a wrong one.
type meteredBody struct {
	io.ReadCloser
	loader *loader
}

func (b meteredBody) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)

	b.loader.update(func(s *state) {
		s.Retrying = ""
		if s.Stage != loading {
			return
		}

		s.Received += int64(n)
		if s.Received > b.loader.Limit {
			b.loader.cancel(errOverLimit)
		}
	})
	return n, err
}
