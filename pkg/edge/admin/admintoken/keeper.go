package admintoken

import (
	"cmp"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"mirrornet/pkg/util/writefile"
)

// A Keeper tells a node which token is valid.
type Keeper struct {
	file    string // the token's file, with an absolute path
	copy    string // empty if there is none
	unsaved error  // why the node has no token at all
	logger  *slog.Logger

	mu      sync.Mutex
	token   string // the last valid content
	problem string // the last logged error
}

// Follow returns the Keeper of the operator's file, from which token was read.
func Follow(file, token string, logger *slog.Logger) *Keeper {
	return &Keeper{file: absolute(file), token: token, logger: logger}
}

// Own returns the Keeper of a node's own token, which stays the same from start to start. Call it only after the
// listener is bound, or a node that fails to start would replace the copy of the one that has the address.
func Own(state, listen string, logger *slog.Logger) *Keeper {
	inState, ofUser := InState(state), OfUser(listen)

	var causes []string
	for _, file := range []string{inState, ofUser} {
		if file == "" {
			continue
		}

		token, err := readOrMake(file)
		if err != nil {
			causes = append(causes, fmt.Sprintf("cannot write %s (%v)", absolute(file), innermost(err)))
			continue
		}

		k := Follow(file, token, logger)
		if file == inState {
			k.copy = ofUser
			k.writeCopy()
		}
		return k
	}

	// Clients need no token, so the node serves them all the same.
	cause := cmp.Or(strings.Join(causes, " and "), "has no folder for admin.token")
	unsaved := fmt.Errorf("it %s; set state to a folder that it can write, or set admin.token_file, and start it again",
		cause)
	logger.Warn("the admin listener accepts no token", "error", unsaved)
	return &Keeper{unsaved: unsaved}
}

// readOrMake returns the token in file, and writes a new one if there is none.
func readOrMake(file string) (string, error) {
	token, err := Read(file)
	if err != nil {
		token = rand.Text()
		return token, write(file, token)
	}

	_ = os.Chmod(file, 0o600) // a restore may have widened the mode; on a read-only disk, the token still serves
	return token, nil
}

func write(file, token string) error { return writefile.Replace(file, []byte(token+"\n"), 0o600) }

// writeCopy needs no success: services and containers often have no home that they can write, and their commands have
// the settings.
func (k *Keeper) writeCopy() {
	if k.copy == "" {
		return
	}

	if err := write(k.copy, k.token); err != nil {
		k.logger.Debug("commands need the settings to find the admin token", "error", err)
	}
}

// File returns the token's file. It is empty if the node could write none.
func (k *Keeper) File() string { return k.file }

// Current returns the valid token, or why there is none. It reads the file each time, so a command that has read a new
// token is never ahead of the node.
func (k *Keeper) Current() (string, error) {
	if k.unsaved != nil {
		return "", k.unsaved
	}

	k.mu.Lock()
	defer k.mu.Unlock()

	// A pipe can be read only once.
	info, err := os.Stat(k.file)
	if err == nil && !info.Mode().IsRegular() && !info.IsDir() {
		return k.token, nil
	}

	token, err := Read(k.file)
	if err != nil {
		if err.Error() != k.problem {
			k.logger.Warn("the admin listener accepts no token", "error", err)
		}
		k.problem = err.Error()
		return "", fmt.Errorf("it cannot read one from %s; write a long random text there, for the node's user alone",
			k.file)
	}

	k.problem = ""
	if token != k.token {
		k.logger.Info("the admin token has changed", "file", k.file)
		k.token = token
		k.writeCopy()
	}
	return token, nil
}

// absolute returns a path that a message can name to a user in another working directory.
func absolute(file string) string {
	path, _ := filepath.Abs(file) // fails only if the working directory is gone
	return cmp.Or(path, file)
}

// innermost returns the cause of a failed file operation, without the name of a temporary file.
func innermost(err error) error {
	if failure, ok := errors.AsType[*os.PathError](err); ok {
		return failure.Err
	}
	return err
}
