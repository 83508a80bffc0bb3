// Entry point of the network page. The server renders the HTML; updates fetch the same page again.
import './graphs.js';
import {$} from '../shared/base.js';
import {follow} from './live.js';
import {refresh, reveal, show} from './page.js';
import {offerRouting} from './route.js';

if ($('ask')) offerRouting();
if ($('drain')) import('./operate.js');
if ($('purge')) import('./purge.js');

// The header's search box runs its script only when it is used, because that may ask the API for the species.
$('find')?.addEventListener('focus', () => import('../shared/find-box.js'));

follow(refresh);

// Select a region or a range without a reload.
document.addEventListener('click', (event) => {
  const link = event.target.closest('a[data-select], a[data-show]');
  if (!link || event.button || event.metaKey || event.ctrlKey || event.shiftKey || event.altKey) return;
  event.preventDefault();
  const href = link.getAttribute('href');
  show(href, {push: true, focus: link.dataset.select && 'detail-title'});
});

// A fragment opens its fold.
const target = reveal(location.hash.slice(1));
if (target?.closest('details')) target.scrollIntoView();
addEventListener('hashchange', () => reveal(location.hash.slice(1)));
addEventListener('popstate', () => show(location.href));
