package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// plainFiles overrides the user's settings that would convert, omit or watch the files of a checkout.
var plainFiles = []string{"-c", "core.autocrlf=false", "-c", "core.sparseCheckout=false", "-c", "core.fsmonitor=false"}

// A checkout is a folder in which git runs.
type checkout struct {
	dir string
	env []string // in addition to this program's
}

// checkOutHead writes the files of HEAD below scratch. That checkout has its own index, and shares the objects of the
// repository at dir.
func checkOutHead(dir, scratch string) (checkout, error) {
	repository := checkout{dir: dir}

	gitDir, err := repository.git("rev-parse", "--absolute-git-dir")
	if err != nil {
		return checkout{}, fmt.Errorf("the copy is a commit, so it needs a git clone: %w", err)
	}

	changes, err := repository.git("--no-optional-locks", "status", "--short", "--untracked-files=no")
	if err != nil {
		return checkout{}, err
	}
	if changes != "" {
		return checkout{}, fmt.Errorf("the copy would lack these changes; commit or undo them:\n%s", changes)
	}

	files := filepath.Join(scratch, "files")
	if err := os.Mkdir(files, 0o700); err != nil {
		return checkout{}, err
	}

	head := checkout{dir: files, env: []string{
		"GIT_DIR=" + gitDir,
		"GIT_WORK_TREE=" + files,
		"GIT_INDEX_FILE=" + filepath.Join(scratch, "index"),
	}}
	_, err = head.git("read-tree", "--reset", "-u", "HEAD")
	return head, err
}

// commit stores the files as a child of HEAD. It takes HEAD's committer and time, so that the hash is reproducible.
func (c checkout) commit(message string) (hash string, err error) {
	if _, err := c.git("add", "--update"); err != nil {
		return "", err
	}
	tree, err := c.git("write-tree")
	if err != nil {
		return "", err
	}

	for _, role := range []string{"AUTHOR", "COMMITTER"} {
		format := strings.ReplaceAll("GIT_ROLE_NAME=%cn%nGIT_ROLE_EMAIL=%ce%nGIT_ROLE_DATE=%cI", "ROLE", role)

		variables, err := c.git("log", "-1", "--no-show-signature", "--format="+format)
		if err != nil {
			return "", err
		}
		c.env = append(c.env, strings.Split(variables, "\n")...)
	}

	return c.git("commit-tree", "-p", "HEAD", "-m", message, tree)
}

// git returns the output of a git command, without the last line break.
func (c checkout) git(args ...string) (string, error) {
	var stderr strings.Builder

	cmd := exec.Command("git", plainFiles...)
	cmd.Args = append(cmd.Args, args...)
	cmd.Dir = c.dir
	cmd.Env = append(cmd.Environ(), c.env...)
	cmd.Stderr = &stderr

	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("git %s: %w: %s", strings.Join(args, " "), err, strings.TrimSpace(stderr.String()))
	}
	return strings.TrimSuffix(string(out), "\n"), nil
}
