package browser

import (
	"fmt"
	"path"
	"path/filepath"
	"testing"

	"mirrornet/pkg/mirrortest"
)

// TestPagesLoad opens each page once, and runs every script. It is the only browser test of a short run, and "make test"
// adds it when the pages' assets have changed.
func TestPagesLoad(t *testing.T) {
	c := launch(t, mirrortest.Start(t))
	p := c.open(t, desk, hinxton)
	loaded := map[string]bool{}

	for _, target := range []string{
		"/",
		"/?page=api",
		"/?page=annotate",
		"/?page=tables",
		"/?find=BRA" + ofHuman,
		"/?gene=ENSG00000157764" + ofHuman,
		"/?variant=rs699" + ofHuman,
		"/?interval=7:1-150000" + ofHuman,
	} {
		p.loadWithScripts(c.url(europe, target), loaded)
	}

	p.loadWithScripts(c.admin(europe, "/network"), loaded)
	p.importRemaining("network-*.js", loaded)

	p.loadWithScripts(c.url(europe, "/?endpoint=lookup_id"), loaded)
	p.importRemaining("*.js", loaded)
}

// loadWithScripts visits a page, waits for its scripts and panels, and adds the scripts' names to loaded.
func (p *page) loadWithScripts(address string, loaded map[string]bool) {
	p.Helper()
	p.visit(address)

	// Importing a script again runs nothing. It waits for the first run, and fails if that failed.
	eval[bool](p, `Promise.all([...document.querySelectorAll('script[src]')].map((s) => import(s.src))).then(() => true)`)

	p.until("the panels have loaded", `!document.querySelector('.panel[data-state=loading], .picture[aria-busy=true]')`)
	if text := p.text(".panel[data-state=failed]"); text != "" {
		p.Errorf("%s has a panel that failed: %s", address, text)
	}

	const scripts = `[...document.querySelectorAll('script[src], link[rel=modulepreload]')].map((e) => e.src ?? e.href)`
	for _, script := range eval[[]string](p, scripts) {
		loaded[path.Base(script)] = true
	}
}

// importRemaining runs the scripts that match a pattern and that pages load only on demand.
func (p *page) importRemaining(pattern string, loaded map[string]bool) {
	p.Helper()

	files, err := filepath.Glob(filepath.Join("..", "..", "dashboard", "assets", pattern))
	if err != nil || len(files) == 0 {
		p.Fatalf("no asset matches %s: %v", pattern, err)
	}

	for _, file := range files {
		name := filepath.Base(file)
		if loaded[name] {
			continue
		}

		const importScript = `import(new URL(%s, document.querySelector('script[src]').src)).then(() => true)`
		eval[bool](p, fmt.Sprintf(importScript, quote(name)))
		loaded[name] = true
	}
}
