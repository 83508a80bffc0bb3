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
export function setUpTabs(root) {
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
    copyOnClick(button, () => button.previousSibling.textContent, root.querySelector('[role=status]'));
  }
}

/** setUpLanguages makes a select choose among the programs in root. It shares its memory with the tabs. */
export function setUpLanguages(menu, root) {
  function choose() {
    for (const p of root.querySelectorAll('.program')) p.classList.toggle('shown', p.dataset.language === menu.value);
    remember(REMEMBERED, menu.value);
  }

  menu.addEventListener('change', choose);
  menu.value = recall(REMEMBERED);
  menu.value ||= menu.options[0].value;
  choose();
}

/** copyOnClick makes a button copy what textOf resolves to, and announce that in status. */
export function copyOnClick(button, textOf, status) {
  button.addEventListener('click', async () => tellCopied(await copy(await textOf()), button, status));
}

function tellCopied(done, button, status) {
  // A screen reader repeats a message only if the text has changed.
  status.textContent = '';
  requestAnimationFrame(() => {
    status.textContent = done ? 'Copied' : 'The browser does not allow copying';
  });
  flash(button, done);
}
