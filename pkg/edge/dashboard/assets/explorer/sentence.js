// Explains where a response came from, using its Cache-Status (RFC 9211), Age, Server-Timing and Mirror-Region headers.
// This module does not use the DOM.
import {age, ms} from '../shared/base.js';

/** members parses Cache-Status into [{cache, hit, fwd, …}]. The cache nearest to the origin comes first. */
export function members(field) {
  const list = [];
  for (const part of (field ?? '').match(/(?:[^,"]|"(?:[^"\\]|\\.)*")+/g) ?? []) {
    const [cache, ...parameters] = part.match(/(?:[^;"]|"(?:[^"\\]|\\.)*")+/g) ?? [];
    const member = {__proto__: null, cache: unquote(cache)};
    for (const p of parameters) {
      const at = p.indexOf('=');
      if (at < 0) member[p.trim()] = true;
      else member[p.slice(0, at).trim()] = unquote(p.slice(at + 1));
    }
    if (/^[\w*]/.test(member.cache)) list.push(member);
  }
  return list;
}

const unquote = (s) => {
  s = (s ?? '').trim();
  return s.startsWith('"') ? s.slice(1, -1).replace(/\\(.)/g, '$1') : s;
};

/** took returns the duration of a Server-Timing metric in milliseconds, or undefined. */
function took(field, metric) {
  for (const part of (field ?? '').split(',')) {
    const [name, ...parameters] = part.split(';').map((p) => p.trim());
    const dur = parameters.find((p) => p.startsWith('dur='));
    if (name === metric && dur) return Number(dur.slice(4));
  }
  return undefined;
}

// tier returns the cache tier that Server-Timing names.
const tier = (field) => {
  const names = (field ?? '').split(',').map((p) => p.trim().split(';')[0]);
  if (names.includes('lane') || names.includes('memory')) return 'memory';
  if (names.includes('disk')) return 'disk';
  return names.includes('memcached') ? 'memcached' : 'cache';
};

// staleReason explains why a stale response was served.
function staleReason(detail, doubted) {
  if (doubted) return `; the origin returned ${doubted}, which is not confirmed yet`;
  if (detail === 'stale-while-revalidate') return ' and is being refreshed';
  if (detail === 'no origin answers') return '; no origin is reachable';
  return detail === 'overloaded' ? '; the region is overloaded' : '';
}

const why = {
  __proto__: null,
  'vary-miss': 'had no cached copy of this variant',
  stale: 'had a stale copy',
  request: 'was told to refresh its copy',
  bypass: 'does not cache this request',
  method: 'does not cache this request',
  partial: 'had a partial copy',
};

/** sentence explains where a response came from. asked is the region that got the request, if it needs a name. */
export function sentence(headers, asked) {
  const list = members(headers.get('Cache-Status'));
  const near = list.at(-1);
  const here = asked || 'This server';
  const region = asked ? headers.get('Mirror-Region') || asked : 'this server';
  if (!near) return `From ${region}. The cache status is unknown.`;
  const dur = took(headers.get('Server-Timing'), 'cache');
  const time = dur === undefined ? '' : dur < 0.1 ? 'in less than 0.1 ms' : `in ${ms(dur)}`;
  const seconds = headers.get('Age') === null ? NaN : Number(headers.get('Age'));
  const old = Number.isNaN(seconds) ? '' : seconds < 2 ? 'cached just now' : `${age(seconds)} old`;
  const other = asked && region !== asked ? ` ${here} forwarded the request to ${region}.` : '';
  const stale = Number(near.ttl) < 0;
  const put = (...parts) => parts.filter(Boolean).join(', ');
  const doubted = (/^(\d+) not confirmed$/.exec(near.detail ?? '') ?? [])[1];
  if (near.hit) {
    const lead = `From ${region}’s ${tier(headers.get('Server-Timing'))}`;
    return `${put(lead, old, time)}.${stale ? ` The copy is stale${staleReason(near.detail, doubted)}.` : ''}${other}`;
  }
  if (near.detail === 'failed')
    return `${here} could not get a usable response${time ? ` (gave up after ${ms(dur)})` : ''}.${other}`;
  const source = list.length > 1 ? list.at(-2) : null; // the request also passed through another node's cache
  const upstream = source
    ? `${source.cache}, which ${source.hit ? 'had it cached' : 'contacted the origin'}`
    : 'the origin';
  if (near.collapsed)
    return (
      `${here} ${why[near.fwd] ?? 'had no cached copy'} and shared ` +
      `the response of an identical request${time ? `, ${time}` : ''}.${other}`
    );
  if (near.fwd && stale)
    return (
      `${here} contacted ${upstream}, ` +
      `${doubted ? `which returned ${doubted}. Until that is confirmed, it serves` : 'which failed. It served'} ` +
      `its stale copy${old ? `, ${old}` : ''}.${other}`
    );
  if (near.fwd) {
    const kept = near.stored ? ' It is now cached.' : '';
    if (near.fwd === 'uri-miss') return `${put(`From ${upstream}`, time)}.${kept}${other}`;

    const again = near.fwd === 'stale' && near['fwd-status'] === '304' ? ' The copy was still valid.' : '';

    // A drained region passes the page on too, so the page may not know which region it asks. The header does.
    const sender = source && asked ? near.cache : here;
    return (
      `${sender} ${why[near.fwd] ?? 'had no cached copy'} and contacted ${upstream}` +
      `${time ? `${source ? '; that took' : ', which took'} ${ms(dur)}` : ''}.${again}${kept}${other}`
    );
  }
  return `Generated by ${region} itself${time ? `, ${time}` : ''}.${other}`;
}

/** short returns the cache status in a few words for a table. */
export function short(headers) {
  const near = members(headers.get('Cache-Status')).at(-1);
  if (!near) return 'unknown';
  const seconds = Number(headers.get('Age'));
  if (near.hit) return `hit, ${seconds < 2 ? 'just cached' : `${age(seconds)} old`}`;
  if (near.collapsed) return 'collapsed';
  return near.fwd ? `fwd=${near.fwd}` : 'generated';
}

const entities = {__proto__: null, amp: '&', lt: '<', gt: '>', quot: '"', apos: "'"};
const plain = (s) =>
  s.replace(/&(?:#(\d+)|#x([0-9a-f]+)|(\w+));/gi, (all, n, hex, name) => {
    const code = n ? Number(n) : parseInt(hex, 16);
    return name ? (entities[name] ?? all) : code <= 0x10ffff ? String.fromCodePoint(code) : all;
  });

/** message extracts an error's text for its reader from a response in any format. It returns '' if there is none. */
export function message(type, body) {
  if (type === 'application/json') {
    try {
      const {error, message: first} = JSON.parse(body);
      return [first, error].find((text) => typeof text === 'string') ?? '';
    } catch {
      // truncated, or not an object
      return '';
    }
  }
  const found = {
    __proto__: null,
    'text/xml': /\berror="([^"]*)"/,
    'text/x-yaml': /^error:\s*(.+)$/m,
    'text/html': /<\/h1>\s*<p>([^<]*)</,
  }[type]?.exec(body);
  if (found) return type === 'text/x-yaml' ? found[1].replace(/^(["'])(.*)\1$/, '$2') : plain(found[1]);
  return type === 'text/plain' && body.length < 500 ? body.trim() : '';
}
