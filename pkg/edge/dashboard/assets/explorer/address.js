// Keeps the explorer's request in the address bar and the history.
//
// The body of a POST never enters the query, which servers log. A permalink has it in its fragment. Variants may come
// with genotypes, so they stay out of the address bar too: only the state of the history entry holds them.

const longestFragment = 8000;

const fragmentOf = (link) => (link.includes('#') ? link.slice(link.indexOf('#')) : '');

/** keepInHistory stores a permalink. how is 'pushState' or 'replaceState'. */
export function keepInHistory(how, prefix, link, endpoint) {
  const showsBody = !endpoint.variants && fragmentOf(link).length <= longestFragment;
  const address = prefix + (showsBody ? link : link.split('#')[0]);

  try {
    history[how]({page: link}, '', address);
  } catch {
    history[how](null, '', address); // browsers limit the size of a state
  }
}

/** keptValues returns the form's values from the fragment or from the history entry, or null if neither has any. */
export function keptValues() {
  const link = location.hash.includes('=') ? location.search + location.hash : history.state?.page;
  if (!link) return null;

  return new URLSearchParams(link.slice(link.indexOf('?')).replace('#', '&'));
}

/** updateMenus makes the links to other regions and datasets carry the body of a permalink. */
export function updateMenus(link) {
  const fragment = fragmentOf(link);
  for (const choice of document.querySelectorAll('.picker a')) choice.hash = fragment;
}
