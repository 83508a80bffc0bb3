// Keeps a user's variant out of URLs, which servers log.
//
// Every notation has a number or a sign after its first word, or is an ID. So typed text enters a URL only if it is one
// name and plain words. All other text stays after "#" and in the bodies of POSTs.
import {pageLink} from './api.js';
import {button} from './base.js';

const nameAndWords = /^[a-z][a-z\d]*(-[a-z]{2,}\d[a-z]?|(?<=\d)\.\d{0,2}|[\p{L} ,'_-]*)$/iu;
const accession = /^([NX][MRP]_|LRG_|HGNC:|MGI:)\d*(\.\d{0,2})?$/i;

export const variantID = /^(rs ?|ss\d\d|[en]s+v|COS[MNV]|[RSV]CV|ENSV[A-Z]*|C[AIMRSX]\d\d|CD\d{3})\d+\b/i;

/** mayBeLogged reports whether a typed text is neither a variant nor the start of one. */
export const mayBeLogged = (text) => accession.test(text) || (nameAndWords.test(text) && !variantID.test(text));

/** unloggedLink returns the link to a page that reads its subject with fragmentSubject. */
export const unloggedLink = (page, text, species) =>
  `${pageLink({page, species})}#${new URLSearchParams({[page]: text})}`;

/** loggedButton opens a page whose URL has the user's text. It is no link, because browsers may prefetch those. */
export const loggedButton = (label, params) => button(label, () => location.assign(pageLink(params)), {id: 'logged'});

/** fragmentSubject returns the subject after "#", and reloads the page when that changes. */
export function fragmentSubject(page) {
  const read = () => (new URLSearchParams(location.hash.slice(1)).get(page) ?? '').trim();
  const [fragment, subject] = [location.hash, read()];

  // A link within the page, such as "Skip to content", must not take the subject from the address.
  addEventListener('hashchange', () => {
    if (read() === '') history.replaceState(null, '', fragment);
    else if (read() !== subject) location.reload();
  });
  return subject;
}
