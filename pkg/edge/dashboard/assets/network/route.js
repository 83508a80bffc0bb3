// The "Test an address" form: shows how an address, a country or a point on the map would be routed.
import {$, setText} from '../shared/base.js';
import {reveal, show} from './page.js';
import {place} from './projection.js';

/** offerRouting makes the form and the map work. The page of a single region has neither. */
export function offerRouting() {
  const form = $('ask');
  const map = $('map');

  form.addEventListener('submit', (event) => {
    event.preventDefault();
    const fields = [addr, country].map((field) => [field.name, field.value.trim()]).filter(([, value]) => value);
    if (!fields.length) {
      fail('Enter an IP address or choose a country.');
      return;
    }
    testRoute(fields);
  });

  for (const link of document.querySelectorAll('a[href="#ask"]')) {
    link.addEventListener('click', (event) => {
      event.preventDefault();
      reveal('ask-addr').focus();
    });
  }

  // Address and country are alternatives, so editing one clears the other.
  const {addr, country} = form.elements;
  addr.addEventListener('input', () => {
    country.value = '';
  });
  country.addEventListener('change', () => {
    addr.value = '';
  });

  async function testRoute(fields) {
    const query = new URLSearchParams(location.search);
    fields.push(...[...query].filter(([name]) => ['region', 'range', 'graph'].includes(name)));
    if (!(await show(`${location.pathname}?${new URLSearchParams(fields)}`, {push: true}))) return;
    const error = reveal('ask-error').textContent;
    addr.toggleAttribute('aria-invalid', false);
    if (error) fail(error);
    else $('answer-title')?.focus();
  }

  function fail(text) {
    setText($('ask-error'), text);
    addr.setAttribute('aria-invalid', 'true');
    addr.focus();
  }

  map.addEventListener('click', (event) => {
    if (event.target.closest('a')) return;
    const at = new DOMPoint(event.clientX, event.clientY).matrixTransform(map.getScreenCTM().inverse());
    const [lat, lon] = place(at.x, at.y);
    if (Math.abs(lon) > 180) return;
    const code = event.target.closest('#map-land [data-key]')?.dataset.key ?? '';
    addr.value = '';
    country.value = code;
    const fields = [
      ['lat', lat.toFixed(2)],
      ['lon', lon.toFixed(2)],
    ];
    if (code) fields.push(['country', code]);
    testRoute(fields);
  });

  // Restore the fields after Back and Forward.
  addEventListener('popstate', () => {
    const q = new URLSearchParams(location.search);
    addr.value = q.get('addr') ?? '';
    country.value = q.get('country') ?? '';
  });
}
