// Shows an API call as code in each language.
import {base, canonical, explorerLink, languages, resolve} from './api.js';
import {el} from './base.js';
import {program} from './request.js';
import {setUpTabs} from './tabs.js';

let made = 0; // makes element IDs unique

/** codeExamples returns an element with the language tabs of a call, and its link to the explorer. */
export function codeExamples(call) {
  const id = `call-${++made}`;
  const {target, body, ...sent} = resolve(call);
  const request = {...sent, url: base + target, again: canonical && canonical + target, body: body ?? ''};

  const tab = (language) =>
    el('button', {type: 'button', id: `${id}-tab-${language.id}`, 'data-tab': language.id}, language.name);

  const source = (language) =>
    el(
      'div',
      {class: 'program', id: `${id}-${language.id}`, 'data-language': language.id},
      el('pre', {tabindex: 0}, program(language, request)),
      el('button', {type: 'button', 'data-copy': true}, 'Copy'),
    );

  const examples = el(
    'div',
    {class: 'code-examples'},
    el('div', {class: 'tabs', 'aria-label': 'Languages'}, ...languages.map(tab)),
    ...languages.map(source),
    el('p', {role: 'status', class: 'visually-hidden'}),
    el('p', {}, el('a', {href: explorerLink(call)}, 'Open in the API explorer')),
  );

  setUpTabs(examples);
  return examples;
}
