// Tabs, and the language tabs of the code examples.
import {copy, flash, recall, remember} from './base.js';

const REMEMBERED = 'mirror_language';

/**
 * connectTabs gives buttons and their panels the roles and the keys of tabs. It returns a function that marks a tab as
 * the selected one. The caller handles clicks, which the keys also cause.
 */
export function connectTabs(tabs, panelOf) {
  function move(event) {
    const shown = tabs.filter((tab) => !tab.hidden);
    const at = shown.indexOf(event.currentTarget);
    const to = {ArrowRight: at + 1, ArrowLeft: at - 1, Home: 0, End: -1}[event.key];
    if (to === undefined || event.altKey || event.metaKey) return;

    event.preventDefault();
    const next = shown.at(to % shown.length);
    next.focus();
    next.click();
  }

  tabs[0].parentElement.setAttribute('role', 'tablist');
  for (const tab of tabs) {
    const panel = panelOf(tab);
    tab.setAttribute('role', 'tab');
    tab.setAttribute('aria-controls', panel.id);
    panel.setAttribute('role', 'tabpanel');
    panel.setAttribute('aria-labelledby', tab.id);
    tab.addEventListener('keydown', move);
  }

  return (chosen) => {
    for (const tab of tabs) {
      tab.setAttribute('aria-selected', String(tab === chosen));
      tab.tabIndex = tab === chosen ? 0 : -1;
    }
  };
}

/** setUpTabs connects the language tabs and Copy buttons in root. The chosen language is remembered. */
export function setUpTabs(root = document.getElementById('code')) {
  const tabs = [...root.querySelectorAll('[data-tab]')];
  const panelOf = (tab) => root.querySelector(`[data-language="${tab.dataset.tab}"]`);
  const mark = connectTabs(tabs, panelOf);

  function choose(chosen) {
    mark(chosen);
    for (const tab of tabs) panelOf(tab).classList.toggle('shown', tab === chosen);
  }

  for (const tab of tabs) {
    tab.addEventListener('click', () => {
      choose(tab);
      remember(REMEMBERED, tab.dataset.tab);
    });
  }

  const last = recall(REMEMBERED);
  choose(tabs.find((tab) => tab.dataset.tab === last) ?? tabs[0]);

  for (const button of root.querySelectorAll('[data-copy]')) {
    button.addEventListener('click', () => copyProgram(button, root.querySelector('[role=status]')));
  }
}

async function copyProgram(button, status) {
  const done = await copy(button.parentElement.querySelector('pre').textContent);

  // A screen reader repeats a message only if the text has changed.
  status.textContent = '';
  requestAnimationFrame(() => {
    status.textContent = done ? 'Copied' : 'The browser does not allow copying';
  });
  flash(button, done);
}
