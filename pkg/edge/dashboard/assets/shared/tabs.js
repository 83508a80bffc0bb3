// Tabs, and the controls of the code examples.
import {copy, flash, recall, remember} from './base.js';

/** LANGUAGE is the name under which the chosen language is remembered. */
export const LANGUAGE = 'mirror_language';

/**
 * connectTabs gives buttons and their panels the roles and the keys of tabs. It returns a function that selects a tab
 * and shows its panel. The caller handles clicks, which the keys also cause.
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
      panelOf(tab).hidden = tab !== chosen;
    }
  };
}

/** setUpLanguages makes a select choose among the programs in root. It shares its memory with the tabs. */
export function setUpLanguages(menu, root) {
  function choose() {
    for (const p of root.querySelectorAll('.program')) p.classList.toggle('shown', p.dataset.language === menu.value);
    remember(LANGUAGE, menu.value);
  }

  menu.addEventListener('change', choose);
  menu.value = recall(LANGUAGE);
  menu.value ||= menu.options[0].value;
  choose();
}

/** copyOnClick makes a button copy what textOf resolves to, and announce that in status. */
export function copyOnClick(button, textOf, status) {
  button.addEventListener('click', async () => {
    const done = await copy(await textOf());

    // A screen reader repeats a message only if the text has changed.
    status.textContent = '';
    requestAnimationFrame(() => {
      status.textContent = done ? 'Copied' : 'The browser does not allow copying';
    });
    flash(button, done);
  });
}
