// The frequency and the clinical significance of an allele, as its summary states them.
import {promptly, request} from '../shared/api.js';
import {el} from '../shared/base.js';
import {groupBy, number, objects, sentence, strings, text, words} from '../shared/values.js';
import {hasVariants} from './result.js';
import {requestAbout} from './variant-subject.js';

const significant = new Intl.NumberFormat('en', {maximumSignificantDigits: 4}).format;

/** frequencyOf writes a frequency for people. */
export const frequencyOf = (v) => (Number.isNaN(number(v)) ? '' : significant(number(v)));

// The whole projects of /vep. A source that the operator has named is whole too, and has its name as its key.
const projects = new Map([
  ['gnomade', 'gnomAD exomes'],
  ['gnomadg', 'gnomAD genomes'],
  ['af', '1000 Genomes'],
  ['cohort', 'the loaded cohort'],
]);

/**
 * describePopulations adds name and isWhole to the frequencies that /vep gives an allele. A key such as gnomade_afr or
 * cases_eas is a part of the project or source that it begins with.
 */
export function describePopulations(frequencies) {
  const wholes = [...projects.keys(), ...frequencies.map(({population}) => population)];
  const nameOf = (key) => projects.get(key) ?? text(key);

  function describe(key) {
    if (/^(afr|amr|asn|eas|eur|sas)$/.test(key)) return {name: `${nameOf('af')} ${key.toUpperCase()}`, isWhole: false};

    const whole = wholes.find((other) => key.startsWith(`${other}_`));
    if (!whole) return {name: nameOf(key), isWhole: true};

    const group = key.slice(whole.length + 1).toUpperCase();
    return {name: `${nameOf(whole)} (${group.replace(/(^|_)MIN$/, ' lowest').trim()})`, isWhole: false};
  }
  return frequencies.map((f) => ({...f, ...describe(f.population)}));
}

export const soft = (...content) => el('span', {class: 'soft'}, ...content);
const highest = (list) => list.reduce((most, f) => (f.frequency > most.frequency ? f : most));

// fromPrediction returns the frequencies that /vep has sent.
function fromPrediction({known}) {
  const stated = known.flatMap(({frequencies}) => frequencies);
  const distinct = Array.from(groupBy(stated, (f) => f.population).values(), ([first]) => first);

  // Named sources follow the projects.
  const placeOf = ({population}) => [...projects.keys(), population].indexOf(population);
  return describePopulations(distinct).sort((a, b) => placeOf(a) - placeOf(b));
}

// fromVariation returns the frequencies of /variation, which knows more studies than /vep, and those of genotype files.
function fromVariation(variant, {id, theirs, record}) {
  // A frequency names only its allele, so it is unclear if the ID has that allele at two places.
  const hasAllele = (mapping) => sentence(mapping.allele_string).split('/').includes(theirs);
  const places = objects(variant.mappings).filter((mapping) => hasAllele(mapping) && !isPatch(mapping));
  if (new Set(places.map((mapping) => text(mapping.location))).size > 1) return [];

  const stated = objects(variant.populations)
    .filter((row) => row.allele === theirs && number(row.frequency) >= 0)
    .map((row) => ({name: text(row.population), frequency: number(row.frequency)}))
    .map((row) => ({...row, isWhole: /:(ALL|Total)$|^[^:]+$/i.test(row.name)}));

  const minor = number(record.minor_allele_freq);
  const isMinor = record.minor_allele === theirs && minor >= 0;
  if (stated.length > 0 || !isMinor) return stated;
  return [{name: `the record of ${id}, as its minor allele`, frequency: minor, isWhole: true}];
}

// A patch or an alternative haplotype repeats a place of the chromosome.
const isPatch = (mapping) => /^(CHR_)?(HSCHR|HG\d)/.test(text(mapping.seq_region_name));

// /variation may list dozens of studies.
const mostStudies = 3;

function frequencyLines(list, mostWhole) {
  const line = ({frequency, name}, before = '') =>
    el('div', {}, before && soft(before), el(before ? 'span' : 'b', {}, frequencyOf(frequency)), soft(` in ${name}`));

  const whole = list.filter((f) => f.isWhole).slice(0, mostWhole);
  const top = highest([...whole, ...list]);
  if (list.length === 1) return [line(top)];
  return [...whole.map((f) => line(f)), !whole.includes(top) && line(top, 'highest ')];
}

// minorAlleleLines returns the frequency of another allele of the same variant, often that of the reference.
function minorAlleleLines({known}) {
  const stated = known.filter(({record}) => text(record.minor_allele) && number(record.minor_allele_freq) >= 0);

  return stated.map(({id, record}) => {
    const intro = `Not stated for this allele. The minor allele of ${id}, ${text(record.minor_allele)}, has `;
    return el('div', {}, soft(intro), frequencyOf(record.minor_allele_freq));
  });
}

function significanceLines({known}) {
  const named = (terms) => [...new Set(terms.map((term) => words(term).toLowerCase()))].join(', ');
  const own = named(known.flatMap((k) => k.own));
  if (own) return [el('b', {}, own)];

  return known
    .filter(({unassigned}) => unassigned.length > 0)
    .map(({id, unassigned}) => el('div', {}, soft(`Not stated by allele. ${id} as a whole: `), named(unassigned)));
}

/**
 * evidenceReader returns a function that resolves to the rows Frequency and Clinical significance of an allele. The
 * attribute data-evidence of each is value, absent, not-loaded or unknown.
 */
export function evidenceReader(p, species, {omitsKnown}) {
  const cell = (state, ...content) => el('div', {'data-evidence': state}, ...content.filter(Boolean));
  const unknown = () => cell('unknown', soft('Unknown: the server did not tell'));

  const variants = new Map();
  function variantOf(id) {
    const params = {species: species.name, id, pops: 1};
    if (!variants.has(id)) variants.set(id, promptly(requestAbout(p, 'variation_id', params)));
    return variants.get(id);
  }

  let loaded;
  async function without(kind, {known}) {
    loaded ??= omitsKnown ? Promise.resolve([]) : promptly(loadedKinds(species));

    const kinds = await loaded;
    if (kinds && !kinds.includes(kind)) return cell('not-loaded', soft('Not loaded on this server'));
    if (known.length === 0) return cell('absent', 'Not among the known variants');
    if (!kinds) return cell('unknown', soft('Not given. The server does not tell whether it has such data.'));
    return cell('absent', 'None recorded for this allele');
  }

  async function frequency(allele) {
    const predicted = fromPrediction(allele);
    if (predicted.length > 0) return cell('value', ...frequencyLines(predicted, Infinity));

    for (const known of allele.known.filter((k) => k.theirs && !k.record.somatic)) {
      const list = fromVariation(await variantOf(known.id), known);
      if (list.length > 0) return cell('value', ...frequencyLines(list, mostStudies));
    }

    const lines = minorAlleleLines(allele);
    return lines.length > 0 ? cell('value', ...lines) : without('frequency', allele);
  }

  async function significance(allele) {
    const lines = significanceLines(allele);
    return lines.length > 0 ? cell('value', ...lines) : without('clinical_significance', allele);
  }

  return async (allele) => [
    ['Frequency', await frequency(allele).catch(unknown)],
    ['Clinical significance', await significance(allele).catch(unknown)],
  ];
}

/** loadedKinds resolves to the kinds of evidence that the server has for a species, or to null if it does not tell. */
export async function loadedKinds(species) {
  if (!(await hasVariants(species))) return [];

  // The Perl server ignores the parameter.
  const [source] = objects(await request({endpoint: 'info_variation', params: {species: species.name, loaded: 1}}));
  return Array.isArray(source?.loaded) ? strings(source.loaded) : null;
}
