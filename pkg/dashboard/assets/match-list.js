// Lists what a search has found, on the results page and on the page of a gene that is not found.
import {el} from './base.js';

/** listOf returns a list of links to matches. */
export function listOf(matches) {
  const item = (match) =>
    el(
      'li',
      {},
      el('a', {href: match.href}, match.name),
      ' ',
      el('span', {class: 'type'}, match.kind),
      match.detail ? el('small', {}, match.detail) : null,
    );

  return el('ul', {class: 'matches'}, ...matches.map(item));
}

/** section returns a title and a list, or no elements if there are no matches. */
export const section = (title, matches) => (matches.length > 0 ? [el('h3', {}, title), listOf(matches)] : []);
