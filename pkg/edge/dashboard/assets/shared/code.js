// Shows an API call as code in each language.
import {base, canonical, explorerLink, languages, resolve} from './api.js';
import {button, el, recall, remember} from './base.js';
import {program} from './request.js';
import {connectTabs, copyOnClick, LANGUAGE} from './tabs.js';

let made = 0; // makes element IDs unique

/** codeExamples returns an element with the language tabs of a call, and its link to the explorer. */
export function codeExamples(call) {
  const id = `call-${++made}`;
  const {target, body, ...sent} = resolve(call);
  const request = {...sent, url: base + target, again: canonical && canonical + target, body: body ?? ''};

  const status = el('p', {role: 'status', class: 'visually-hidden'});
  const sources = new Map(); // by tab

  for (const language of languages) {
    const code = program(language, request);
    const copy = el('button', {type: 'button'}, 'Copy');
    copyOnClick(copy, () => code, status);

    const attributes = {class: 'program', id: `${id}-${language.id}`, 'data-language': language.id};
    const tab = button(language.name, () => choose(tab), {id: `${id}-tab-${language.id}`, 'data-tab': language.id});
    tab.addEventListener('click', () => remember(LANGUAGE, language.id));
    sources.set(tab, el('div', attributes, el('pre', {tabindex: 0}, code), copy));
  }

  const tabs = [...sources.keys()];
  const bar = el('div', {class: 'tabs', 'aria-label': 'Languages'}, ...tabs);
  const select = connectTabs(tabs, (tab) => sources.get(tab));

  function choose(chosen) {
    select(chosen);
    for (const [tab, source] of sources) source.classList.toggle('shown', tab === chosen);
  }
  choose(tabs.find((tab) => tab.dataset.tab === recall(LANGUAGE)) ?? tabs[0]);

  const link = el('a', {href: explorerLink(call)}, 'Open in the API explorer');
  return el('div', {class: 'code-examples'}, bar, ...sources.values(), status, el('p', {}, link));
}
