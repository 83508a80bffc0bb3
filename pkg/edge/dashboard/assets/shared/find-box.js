// The search box: a combobox that suggests while the visitor types. Enter without a chosen suggestion submits the form,
// and the results page opens the exact match. Enter therefore never depends on which suggestions have arrived.
import {has, pageLink, request} from './api.js';
import {$, count, el} from './base.js';
import {
  certain,
  cleaned,
  detailsOf,
  endpointMatches,
  ordered,
  searchGenome,
  searchUnlogged,
  taskMatches,
} from './matches.js';
import {mayBeLogged, mayBeVariant, unloggedLink} from './own-text.js';
import {chooseSpecies, shownSpecies, showSpecies} from './species.js';

const MAX_SUGGESTIONS = 8;
const MAX_ENDPOINTS = 3;
const TYPING_PAUSE_MS = 100;

const form = $('find-form');
const input = $('find');
const list = $('find-list');
const status = $('find-status');

let matches = []; // the suggestions in the list
let active = -1; // index of the highlighted suggestion
let answered; // the text that the suggestions belong to, if the search for it succeeded
let searching; // AbortController of the latest search
let timer;

// A server that finds only whole names asks its upstream each time, so it is not asked at every key.
const exactOnlySpecies = new Set();

function highlight(index) {
  active = index;
  [...list.children].forEach((option, i) => option.setAttribute('aria-selected', String(i === index)));

  const option = list.children[index];
  if (option) {
    input.setAttribute('aria-activedescendant', option.id);
    option.scrollIntoView({block: 'nearest'});
  } else {
    input.removeAttribute('aria-activedescendant');
  }
}

function optionFor(match, index) {
  const name = el('strong', {}, match.name);

  const title = match.isGuess ? el('span', {}, 'Did you mean ', name, '?') : name;
  return el('li', {id: `find-option-${index}`, role: 'option'}, title, ...detailsOf(match));
}

// show replaces the suggestions. If there are none, the message is visible in their place.
function show(found, message) {
  matches = found;
  list.replaceChildren(...found.map(optionFor));
  list.hidden = found.length === 0;
  input.setAttribute('aria-expanded', String(found.length > 0));
  highlight(-1);

  status.textContent = found.length > 0 ? count(found.length, 'suggestion') : message;
  status.classList.toggle('shown', found.length === 0 && message !== '');
}

function cancel() {
  clearTimeout(timer);
  searching?.abort();
  answered = undefined;
}

function close() {
  cancel();
  show([], '');
}

async function suggest() {
  cancel();
  searching = new AbortController();
  const {signal} = searching;

  const text = cleaned(input.value);
  if (text === '') {
    close();
    return;
  }

  const species = await shownSpecies();
  let message = 'Press Enter to look up the exact name.';
  let features;
  let guesses = [];

  try {
    if (has('search') && !exactOnlySpecies.has(species.name)) {
      const search = mayBeLogged(text) ? searchGenome : searchUnlogged;
      const found = await search(text, species, MAX_SUGGESTIONS, (call) => request(call, {signal}));
      features = found.matches;
      guesses = found.suggestions;
      if (found.exactOnly) exactOnlySpecies.add(species.name);
      message = found.notes.join(' ') || `No suggestion in ${species.display_name}. Press Enter to search further.`;
    }
  } catch (error) {
    if (!error.notStored) message = error.message;
  }

  const tasks = taskMatches(text, species);
  const found = ordered([...(features ?? []), ...tasks, ...guesses]).slice(0, MAX_SUGGESTIONS);
  if (found.every((match) => match.isGuess)) found.push(...(await endpointMatches(text)).slice(0, MAX_ENDPOINTS));
  if (signal.aborted) return;

  show(found, message);
  if (features) answered = text;
}

function open(match) {
  close();
  location.assign(match.href);
}

input.addEventListener('input', () => {
  cancel();
  highlight(-1);
  timer = setTimeout(suggest, TYPING_PAUSE_MS);
});

input.addEventListener('keydown', (event) => {
  if (event.isComposing) return;

  if (event.key === 'ArrowDown' || event.key === 'ArrowUp') {
    event.preventDefault();
    if (list.hidden) {
      suggest();
      return;
    }

    // The positions are the text itself (-1) and each suggestion, in a ring.
    const positions = matches.length + 1;
    const step = event.key === 'ArrowDown' ? 1 : -1;
    highlight(((active + 1 + step + positions) % positions) - 1);

    // Suggestions that are still on their way must not replace the chosen one.
    clearTimeout(timer);
    searching?.abort();
  } else if (event.key === 'Escape') {
    if (status.textContent === '') input.value = '';
    close();
  }
});

input.addEventListener('blur', close);

form.addEventListener('submit', (event) => {
  const text = cleaned(input.value);
  const chosen = matches[active] ?? (answered === text ? certain(matches) : undefined);

  const species = form.elements.species.value;
  const href = mayBeVariant(text) ? unloggedLink('find', text, species) : pageLink({find: text, species});

  event.preventDefault();
  if (text !== '') open(chosen ?? {href});
});

list.addEventListener('mousedown', (event) => event.preventDefault()); // the input keeps the focus
list.addEventListener('click', (event) => {
  const index = [...list.children].indexOf(event.target.closest('li'));
  if (index >= 0) open(matches[index]);
});

const chooser = form.querySelector('select');
if (chooser) {
  const narrow = matchMedia('(max-width: 37.5rem)');
  narrow.onchange = () => (input.placeholder = narrow.matches ? 'Gene or variant' : 'Gene, variant or position');
  narrow.onchange();

  // The results page searches again in another species.
  chooseSpecies(chooser, (species) => form.dispatchEvent(new CustomEvent('specieschange', {detail: species})));
} else {
  shownSpecies().then(showSpecies);
}

// Without this script the form sends nothing, as its method is dialog. Enter only makes the field :user-valid.
const typedEarly = input.value !== input.defaultValue && document.activeElement === input;
if (typedEarly && input.matches(':is(:user-valid)')) form.requestSubmit();
else if (typedEarly) suggest();
