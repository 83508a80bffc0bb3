//go:build linux

package world

import (
	"bytes"
	"compress/gzip"
	"context"
	"crypto/md5"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"strings"
	"sync"
	"time"
)

var cachesWithLoss = []way{direct, viaNginx, viaNginxBBR, viaEdge}

// jobsWithLoss are those of the second table. Their files come from nginx, which stands for a foreign site.
var jobsWithLoss = []*job{
	{name: "loss-cdna", turns: (*rig).cdnaExport, repeats: 3, ways: cachesWithLoss, fromOwnPort: true},
	{name: "loss-export", turns: (*rig).flankedExport, repeats: 3, ways: cachesWithLoss, fromOwnPort: true,
		goals: map[way][]goal{viaEdge: {{peers: []way{viaNginx}, factor: 0.4}, {peers: []way{viaNginxBBR}, factor: 1.2}}}},
	{name: "loss-download", turns: (*rig).oneDownload, repeats: 3, readsFile: true, tools: []tool{aria2Tool},
		ways: []way{direct, viaNginx, viaNginxBBR, viaEdge, withAria2, viaMirror, viaTwoRegions},
		goals: map[way][]goal{
			viaMirror:     {{peers: []way{viaNginx}, factor: 0.2}},
			viaTwoRegions: {{peers: []way{viaNginx}, factor: 0.1}},
		}},
	{name: "loss-eight", turns: (*rig).eightDownloads, repeats: 3, ways: cachesWithLoss, readsFile: true,
		goals: map[way][]goal{viaEdge: {{peers: []way{direct}, factor: 1.7}}}},
	{name: "loss-misses", turns: (*rig).missesBesideDownload, repeats: 3, ways: cachesWithLoss, readsFile: true,
		goals: map[way][]goal{viaEdge: {{peers: []way{viaNginx}, factor: 1.5}}}},
	{name: "loss-load", turns: (*rig).genomeLoad, repeats: 3, readsFile: true,
		ways: []way{oneConnection, direct, viaMirror, viaTwoRegions},
		goals: map[way][]goal{
			direct:        {{peers: []way{oneConnection}, factor: 0.33}},
			viaMirror:     {{peers: []way{direct}, factor: 1.5}},
			viaTwoRegions: {{peers: []way{direct}, factor: 1.5}},
		}},
}

const longFileBytes = 20_000_000

// publishFile puts a file on the origin's host. A download site sends no Cache-Control, so the file's age keeps it
// fresh.
func (r *rig) publishFile(target, content string) {
	r.put(r.origin, target, content)

	released := time.Now().AddDate(0, -1, 0)
	if err := os.Chtimes(r.at(r.origin, target), released, released); err != nil {
		r.t.Fatal(err)
	}
}

// publishRandom publishes files that no cache can compress.
func (r *rig) publishRandom(count, size int) (calls []call) {
	random, content := rand.NewChaCha8([32]byte{}), make([]byte, size)

	for i := range count {
		random.Read(content)
		calls = append(calls, call{target: fmt.Sprintf("/files/%d-%d", size, i)})
		r.publishFile(calls[i].target, string(content))
	}
	return calls
}

func (r *rig) oneDownload() []*turn {
	calls := r.publishRandom(1, longFileBytes)
	if r.way == withAria2 {
		return []*turn{{task: r.aria2(calls[0].target)}}
	}
	return []*turn{{task: r.requests(calls, false)}}
}

// aria2 downloads a file over eight connections, in the shortest ranges that it allows.
func (r *rig) aria2(target string) task {
	return func(server string) (time.Duration, []byte, error) {
		ctx, cancel := context.WithTimeout(r.t.Context(), taskLimit)
		defer cancel()

		cmd := r.clientCommand(ctx, "aria2c", "--no-conf", "--max-connection-per-server=8", "--split=8",
			"--min-split-size=1M", "--ca-certificate="+r.certificate, "--out=file", server+target)
		took, err := r.timeCommand(cmd)
		if err != nil {
			return 0, nil, err
		}

		content, err := os.ReadFile(filepath.Join(cmd.Dir, "file"))
		return took, content, err
	}
}

// timeCommand runs a program on the client's host.
func (r *rig) timeCommand(cmd *exec.Cmd) (time.Duration, error) {
	var messages bytes.Buffer
	cmd.Stdout, cmd.Stderr = &messages, &messages

	begin := time.Now()
	if err := r.client.ns.start(cmd); err != nil {
		return 0, err
	}
	if err := cmd.Wait(); err != nil {
		return 0, fmt.Errorf("%s: %w: %s", cmd, err, &messages)
	}
	return time.Since(begin), nil
}

// eightDownloads takes until the last of eight users has a file.
func (r *rig) eightDownloads() []*turn {
	const users = 8
	calls := r.publishRandom(users, longFileBytes/users)

	return []*turn{{task: func(server string) (time.Duration, []byte, error) {
		contents, errs := make([][]byte, users), make([]error, users)
		begin := time.Now()

		var running sync.WaitGroup
		for i := range users {
			running.Go(func() { _, contents[i], errs[i] = r.requests(calls[i:i+1], false)(server) })
		}
		running.Wait()

		return time.Since(begin), bytes.Join(contents, nil), errors.Join(errs...)
	}}}
}

// missesBesideDownload times one user's requests for short files. Another user's download is past its slow start.
func (r *rig) missesBesideDownload() []*turn {
	long := r.publishRandom(1, longFileBytes)[0]
	misses := r.requests(r.publishRandom(singleLookups, 500), false)

	return []*turn{{task: func(server string) (time.Duration, []byte, error) {
		download, err := r.newClient(r.client).Get(server + long.target)
		if err != nil {
			return 0, nil, err
		}
		defer download.Body.Close()

		if _, err := io.CopyN(io.Discard, download.Body, 1<<20); err != nil {
			return 0, nil, err
		}
		go io.Copy(io.Discard, download.Body)

		return misses(server)
	}}}
}

const yeastAccession = "GCA_000146045.2"

// genomeLoad times the whole command. It verifies the files itself.
func (r *rig) genomeLoad() []*turn {
	r.publishYeast()

	return []*turn{{task: func(server string) (time.Duration, []byte, error) {
		ctx, cancel := context.WithTimeout(r.t.Context(), taskLimit)
		defer cancel()

		cmd := r.clientCommand(ctx, filepath.Join(r.bin, "origin"), "load", "--genome", yeastAccession,
			"--site", server+"/files/", "--db", "data/")
		cmd.Env = append(cmd.Env, "SSL_CERT_FILE="+r.certificate, "XDG_CACHE_HOME="+cmd.Dir)

		took, err := r.timeCommand(cmd)
		return took, nil, err
	}}}
}

// publishYeast lays yeast out as Ensembl's site of genomes does. Its FASTA file is stored without compression, and has
// a further sequence, which makes it a long file.
func (r *rig) publishYeast() {
	const folder = "GCA/000/146/045/2/ensembl/2026_04"
	const genes = folder + "/geneset/genes.gtf.gz"

	publish := func(name, text string, level int) {
		var packed bytes.Buffer
		w, _ := gzip.NewWriterLevel(&packed, level) // the levels are valid
		io.WriteString(w, text)
		w.Close()

		r.publishFile("/files/"+name, packed.String())
		r.publishFile("/files/"+path.Dir(name)+"/md5sum.txt",
			fmt.Sprintf("%x  %s\n", md5.Sum(packed.Bytes()), path.Base(name)))
	}

	fasta := r.unpackedGenomeFile("yeast/genome.fa.gz")
	line := strings.Repeat("ACGT", 15) + "\n"
	fasta += ">filler\n" + strings.Repeat(line, (longFileBytes-len(fasta))/len(line))

	publish(folder+"/genome/unmasked.fa.bgz", fasta, gzip.NoCompression)
	publish(genes, r.unpackedGenomeFile(yeastAnnotation), gzip.DefaultCompression)

	r.publishFile("/files/species.json", fmt.Sprintf(`{"species": {"Saccharomyces_cerevisiae": {"assemblies": {%q: {
		"name": "R64-1-1", "genebuild_providers": {"ensembl": {"2026_04": {
			"paths": {"genebuild": {"files": {"annotations": {"genes.gtf.gz": %q}}}}}}}}}}}}`, yeastAccession, genes))
}
