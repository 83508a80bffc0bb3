// Lists and saves the known variants of a gene or an interval.
import {pageLink, request} from '../shared/api.js';
import {button, el} from '../shared/base.js';
import {rankOf} from '../shared/consequence-terms.js';
import {enable} from '../pictures/picture-controls.js';
import {count, grouped, number, objects, sentence, strings, text, words} from '../shared/values.js';
import {linesOf, longColumn, saveTSV, table} from './result-table.js';
import {hasVariants, notice, notLoaded, placeName, requestLoaded} from './result.js';
import {lengthOf, locationOf} from '../pictures/tiles.js';

const partLength = 100_000; // bases in one request; human has some 35,000 known variants in them

// Neighbouring parts share a base, so that an insertion between them is found.
function partsOf(interval) {
  const length = Math.max(1, Math.ceil((lengthOf(interval) - 1) / partLength));

  return Array.from({length}, (_, i) => {
    const start = interval.start + i * partLength;
    return {start, end: Math.min(interval.end, start + partLength)};
  });
}

const callOf = (species, name, part) => ({
  endpoint: 'overlap_region',
  params: {species: species.name, region: locationOf(name, part), feature: 'variation'},
});

const byPosition = (response) => objects(response).sort((a, b) => number(a.start) - number(b.start));

/** listVariants loads one part of an interval's variants into a panel. */
export async function listVariants(p, species, name, interval, index = 0) {
  if (!(await hasVariants(species))) throw notLoaded('Known variants', species);

  const parts = partsOf(interval);
  const part = parts[index];
  const call = callOf(species, name, part);
  p.showCalls(call);

  const variants = byPosition(await requestLoaded('variation', call, p.signal));

  const saveLabel = parts.length > 1 ? 'Save this part as TSV' : undefined;
  const options = {saved: savedColumns, subject: locationOf(name, part), saveLabel};
  const empty = notice(`No known variant lies in ${placeName(name, part)}.`);
  const list = variants.length > 0 ? table('variant', variants, columnsOf(species), options) : empty;
  if (parts.length === 1) return list;

  async function turnTo(other, label) {
    await p.run((next) => listVariants(next, species, name, interval, other));
    p.body.querySelector(`[data-turn="${label}"]`)?.focus();
  }
  const turnButton = (label, other) => button(label, () => turnTo(other, label), {'data-turn': label});
  const previous = turnButton('Previous', index - 1);
  const next = turnButton('Next', index + 1);

  // Another part would replace the panel's content, and so cancel the saving.
  function allowTurning(isAllowed) {
    enable(previous, isAllowed && index > 0);
    enable(next, isAllowed && index < parts.length - 1);
  }
  allowTurning(true);

  const position = el('span', {}, `Part ${grouped(index + 1)} of ${grouped(parts.length)}: ${placeName(name, part)}`);
  const pager = el('p', {class: 'tools'}, previous, next, position);
  return [savingTools(p, species, name, interval, allowTurning), pager, list];
}

// savingTools returns the button that saves all parts, with its progress. onIdle hears when it starts and ends.
function savingTools(p, species, name, interval, onIdle) {
  const start = button('Save all variants as TSV', run, {'data-save-table': true, 'data-export': true});
  const cancel = button('Cancel', () => saving.abort(), {hidden: true, 'data-cancel': true});
  const status = el('span', {role: 'status'});
  let saving; // AbortController

  function setIdle(isIdle) {
    if (document.activeElement === cancel) start.focus();
    cancel.hidden = isIdle;
    enable(start, isIdle && !p.signal.aborted);
    onIdle(isIdle);
  }

  async function run() {
    saving = new AbortController();
    const signal = AbortSignal.any([saving.signal, p.signal]);
    setIdle(false);

    try {
      const saved = await saveAll(species, name, interval, signal, status);
      status.textContent = `Saved ${count(saved, 'variant')}.`;
    } catch (error) {
      status.textContent = `${signal.aborted ? 'Cancelled.' : error.message} Nothing was saved.`;
    }
    setIdle(true);
  }
  return el('p', {class: 'tools'}, start, cancel, status);
}

// saveAll saves the variants of an interval, but only if all its parts arrive. It resolves to their number.
async function saveAll(species, name, interval, signal, status) {
  const keyOf = (v) => JSON.stringify([v.id, v.start, v.end, v.alleles]);
  const parts = partsOf(interval);
  const pieces = [];
  let inPrevious = new Set(); // a variant on the border is in both parts
  let total = 0;

  for (const [i, part] of parts.entries()) {
    status.textContent = `Loading part ${grouped(i + 1)} of ${grouped(parts.length)}…`;
    const variants = byPosition(await request(callOf(species, name, part), {signal}));

    const added = variants.filter((v) => !inPrevious.has(keyOf(v)));
    inPrevious = new Set(variants.map(keyOf));
    pieces.push(await linesOf(added, savedColumns));
    total += added.length;
  }

  signal.throwIfAborted();
  saveTSV(locationOf(name, interval), 'variant', savedColumns, pieces);
  return total;
}

const idOf = (v) => sentence(v.id);
const alleles = longColumn('Alleles', (v) => strings(v.alleles).join('/'));

const lastColumns = [
  {
    name: 'Most severe consequence in any gene',
    text: (v) => words(v.consequence_type),
    rank: (v) => rankOf(v.consequence_type),
  },
  {name: 'Clinical significance', text: (v) => strings(v.clinical_significance).join(', ')},
  {name: 'Source', text: (v) => text(v.source)},
];

const columnsOf = (species) => [
  {...longColumn('Variant', idOf), href: (v) => pageLink({variant: idOf(v), species: species.name})},
  {name: 'Position', numeric: true, text: (v) => grouped(number(v.start))},
  alleles,
  ...lastColumns,
];

const savedColumns = [
  {name: 'Variant', text: idOf},
  {name: 'Chromosome', text: (v) => text(v.seq_region_name)},
  {name: 'Start', text: (v) => text(v.start)},
  {name: 'End', text: (v) => text(v.end)},
  {name: 'Strand', text: (v) => text(v.strand)},
  alleles,
  ...lastColumns,
];
