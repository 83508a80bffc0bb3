// Lists the known variants of a gene or an interval.
import {pageLink} from './api.js';
import {button, el} from './base.js';
import {rankOf} from './consequence-terms.js';
import {enable} from './picture-controls.js';
import {grouped, number, objects, strings, text, words} from './values.js';
import {table} from './result-table.js';
import {hasVariants, notice, notLoaded, placeName, requestLoaded} from './result.js';
import {lengthOf, locationOf} from './tiles.js';

const partLength = 100_000; // bases in one request; human has some 35,000 known variants in them

/** listVariants loads one part of an interval's variants into a panel. */
export async function listVariants(p, species, name, interval, index = 0) {
  if (!(await hasVariants(species))) throw notLoaded('Known variants', species);

  // Neighbouring parts share a base, so that an insertion between them is found.
  const parts = Math.max(1, Math.ceil((lengthOf(interval) - 1) / partLength));
  const start = interval.start + index * partLength;
  const part = {start, end: Math.min(interval.end, start + partLength)};

  const params = {species: species.name, region: locationOf(name, part), feature: 'variation'};
  const call = {endpoint: 'overlap_region', params};
  p.showCalls(call);

  const response = await requestLoaded('variation', call, p.signal);
  const variants = objects(response).sort((a, b) => number(a.start) - number(b.start));

  const empty = notice(`No known variant lies in ${placeName(name, part)}.`);
  const list = variants.length > 0 ? table('variant', variants, columnsOf(species)) : empty;
  if (parts === 1) return list;

  async function turnTo(other, label) {
    await p.run((next) => listVariants(next, species, name, interval, other));
    p.body.querySelector(`[data-turn="${label}"]`)?.focus();
  }
  function turnButton(label, other) {
    const control = button(label, () => turnTo(other, label), {'data-turn': label});
    enable(control, other >= 0 && other < parts);
    return control;
  }

  const position = el('span', {}, `Part ${grouped(index + 1)} of ${grouped(parts)}: ${placeName(name, part)}`);
  return [el('p', {class: 'tools'}, turnButton('Previous', index - 1), turnButton('Next', index + 1), position), list];
}

const columnsOf = (species) => [
  {name: 'Variant', text: (v) => text(v.id), href: (v) => pageLink({variant: text(v.id), species: species.name})},
  {name: 'Position', numeric: true, text: (v) => grouped(number(v.start))},
  {name: 'Alleles', text: (v) => text(strings(v.alleles).join('/'))},
  {
    name: 'Most severe consequence in any gene',
    text: (v) => words(v.consequence_type),
    rank: (v) => rankOf(v.consequence_type),
  },
  {name: 'Clinical significance', text: (v) => strings(v.clinical_significance).join(', ')},
  {name: 'Source', text: (v) => text(v.source)},
];
