// A section of a page that loads its content from the API. It shows progress and failures, and offers its calls as
// code.
import {has, offline, prefix, releaseIn, releaseOf, request} from './api.js';
import {$, button, el, shellWord} from './base.js';
import {codeExamples} from './code.js';

const MAX_CALLS = 8; // most calls that one panel shows as code

/** NotLoaded tells that the server lacks a panel's data. It is shown as a notice, not as a failure. */
export class NotLoaded extends Error {
  notLoaded = true;
}

/** sampleAdvice returns the nodes that tell what works on the sample genome. There are none for real data. */
export const sampleAdvice = () => [...($('sample-advice')?.content.cloneNode(true).children ?? [])];

/** sourceOf names the assembly and the release of a species, as in "GRCh38, release 115". */
export function sourceOf(species, release = releaseOf(species.name)) {
  return [species.assembly, release && `release ${release}`].filter(Boolean).join(', ');
}

let wanted; // see adviseStoring

/** adviseStoring makes all panels of an offline mirror recommend the flags that store the whole page. */
export function adviseStoring(what, flags) {
  wanted = {what, flags};
}

// notStoredNotice returns the content of a panel whose response a mirror lacks.
function notStoredNotice(error) {
  const {what, flags} = wanted ?? {what: error.target, flags: []};

  let advice = [];
  if (!offline) {
    advice = [' The ', el('a', {href: `${prefix}/network`}, 'network page'), ' shows when that server is back.'];
  } else if (what) {
    const prefetch = ['origin prefetch --upstream UPSTREAM --cache-dir mirror/', ...flags].join(' ');
    const how = 'Add it, where UPSTREAM is the upstream server’s URL and mirror/ is the cache folder: ';
    const command = el('code', {}, `echo ${shellWord(what)} | ${prefetch}`);
    advice = [el('details', {}, el('summary', {}, 'For its operator'), how, command)];
  }
  return el('div', {class: 'notice'}, error.message, ...advice);
}

/**
 * panel returns a Panel, whose element the caller adds to the page. load(panel) resolves to the content: a node or a
 * list of nodes. A lazy panel is a fold or a tab, and loads when it is first shown. A bare panel hides its title.
 * A button or link that saves or copies the content has the attribute data-export.
 */
export const panel = (options) => new Panel(options);

class Panel {
  #firstLoad; // a run may replace #load by one for its own subject
  #load;
  #running; // AbortController of the latest run
  #calls = [];
  #release; // as the latest response named it

  #heading;
  #fold; // the details element of a lazy panel
  #count = el('span', {class: 'badge', hidden: true});
  #note = el('p', {class: 'remark'});
  #progress = el('p', {class: 'soft loading', hidden: true}, 'Loading…');
  #source = el('p', {class: 'source'});
  #code = el('div');
  #codeFold = el('details', {class: 'api-call', hidden: true}, el('summary', {}, 'API call'), this.#code);

  body = el('div', {class: 'panel-body'});

  /** species, an entry of species.js, makes the panel name its assembly and release. Result pages do that once. */
  species;

  /** onState runs when the state has changed. */
  onState = () => {};

  constructor({id, title, lazy = false, bare = false, load}) {
    this.title = title;
    this.#firstLoad = load;
    this.#load = load;
    this.#heading = el('h2', {id: `${id}-title`, class: bare && 'visually-hidden', tabindex: lazy ? null : -1}, title);
    this.element = el('section', {id, class: 'panel', 'aria-labelledby': this.#heading.id, 'data-state': 'idle'});

    const foot = el('div', {class: 'panel-foot'}, this.#note, this.#codeFold, this.#source);
    const parts = [this.#progress, this.body, foot];
    this.#codeFold.addEventListener('toggle', () => this.#showCode());

    if (lazy) {
      this.#fold = el('details', {}, el('summary', {}, this.#heading), ...parts);
      this.#fold.addEventListener('toggle', () => this.start());
      this.element.append(this.#fold);
    } else {
      this.element.append(this.#heading, ...parts);
    }
    this.start();
  }

  /** signal is aborted when the next run begins. */
  get signal() {
    return this.#running?.signal;
  }

  /** isShown is false for a closed fold, and for a tab that is not selected. */
  get isShown() {
    return this.#fold ? this.#fold.open : !this.element.hidden;
  }

  /** start loads a panel when it is first shown. */
  start() {
    if (this.#load && !this.#running && this.isShown) this.run();
  }

  /** outdate makes a panel load again: at once if it is shown, and otherwise when it is. */
  outdate() {
    this.#running?.abort();
    this.#running = undefined;
    this.#load = this.#firstLoad;
    this.setCount(undefined);
    this.start();
  }

  /** asTab turns a lazy panel into a hidden tab panel, and returns its tab. */
  asTab() {
    const [, ...parts] = this.#fold.children;
    this.#fold = null;
    this.#heading.className = 'visually-hidden';
    this.#heading.tabIndex = -1;

    this.element.replaceChildren(this.#heading, ...parts);
    this.element.hidden = true;
    return el('button', {type: 'button', id: `tab-${this.element.id}`}, this.title, ' ', this.#count);
  }

  /** setCount writes a number on the panel's tab. undefined removes it. */
  setCount(n) {
    this.#count.hidden = n === undefined;
    this.#count.textContent = n?.toLocaleString('en') ?? '';
  }

  /** note replaces the remark beside the panel's calls. */
  note(...content) {
    this.#note.replaceChildren(...content);
  }

  /** request is like request of api.js, and also lists the call. */
  async request(call, signal = this.signal) {
    signal?.throwIfAborted();

    const isListed = this.#calls.some((listed) => JSON.stringify(listed) === JSON.stringify(call));
    if (!isListed) this.showCalls(...this.#calls, call);

    const onResponse = (response) => {
      this.#release = releaseIn(response);
    };
    return request(call, {signal, onResponse});
  }

  /** showCalls replaces the calls that the panel offers as code. */
  showCalls(...calls) {
    this.#calls = calls.filter((call) => has(call.endpoint)).slice(0, MAX_CALLS);
    this.#codeFold.hidden = this.#calls.length === 0;
    this.#codeFold.firstChild.textContent = this.#calls.length > 1 ? 'API calls' : 'API call';
    this.#showCode();
  }

  /** run loads the content, and cancels an earlier run. It never rejects. */
  async run(load = this.#load) {
    this.#load = load;
    this.#running?.abort();
    this.#running = new AbortController();
    const {signal} = this.#running;

    if (this.element.dataset.state !== 'ready') this.body.replaceChildren();
    this.#calls = [];
    this.#setState('loading');

    // The old content stays until the new one arrives. Its buttons would give the old data for the new choice.
    for (const control of this.body.querySelectorAll('[data-export]')) {
      control.setAttribute('aria-disabled', 'true');
      control.removeAttribute('href');
    }

    try {
      await undefined; // the caller gets the panel before load uses it
      const content = await load(this.#during(signal));
      if (signal.aborted) return;

      if (content !== undefined) this.body.replaceChildren(...[content].flat().filter(Boolean));
      this.#setState('ready');
    } catch (error) {
      if (!signal.aborted) this.#fail(error);
    }
  }

  // during returns the panel as one run sees it. Its calls end with that run.
  #during(signal) {
    return {
      signal,
      body: this.body,
      request: (call) => this.request(call, signal),
      showCalls: (...calls) => signal.aborted || this.showCalls(...calls),
      run: (load) => this.run(load),
      setCount: (n) => signal.aborted || this.setCount(n),
      note: (...content) => signal.aborted || this.note(...content),
      release: () => this.#release,
    };
  }

  #setState(state) {
    this.element.dataset.state = state;
    this.body.setAttribute('aria-busy', String(state === 'loading'));
    this.#progress.hidden = state !== 'loading' || this.body.hasChildNodes();

    const namesSource = this.species && state === 'ready';
    this.#source.textContent = namesSource ? sourceOf(this.species, this.#release) : '';
    this.onState();
  }

  #fail(error) {
    if (error.notLoaded) {
      this.body.replaceChildren(el('p', {class: 'notice'}, error.message));
      this.#setState('not-loaded');
      return;
    }

    const isBug = error instanceof TypeError || error instanceof ReferenceError;
    if (isBug) reportError(error);

    const again = button('Try again', () => {
      (this.#fold?.firstChild ?? this.#heading).focus();
      this.run();
    });

    if (error.notStored) {
      this.body.replaceChildren(notStoredNotice(error), ...(offline ? [] : [again]));
      this.#setState('not-stored');
      return;
    }

    const message = isBug ? 'This page could not display the response.' : error.message;
    const isRefused = error.status === 400; // the same request would be refused again
    const lacksSubject = this.element.id === 'summary' && !isBug && (isRefused || error.status === undefined);

    this.body.replaceChildren(el('p', {class: 'problem', role: 'alert'}, message), ...(isRefused ? [] : [again]));
    if (lacksSubject) this.body.prepend(...sampleAdvice());
    this.#setState('failed');
  }

  #showCode() {
    this.#code.replaceChildren(...(this.#codeFold.open ? this.#calls.map(codeExamples) : []));
  }
}
