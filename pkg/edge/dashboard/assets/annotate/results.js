// Holds the results of an input.
//
// There can be millions of rows, so a row is only an index. Its cells stay one string until it is shown or saved. The
// filters read objects that many rows share: the row's result, its effect and its feature.
import {plainly} from '../shared/causes.js';
import {impactRank, orderOf, ordinary, preferenceOf, rankOf, terms} from '../shared/consequence-terms.js';
import {hasFailed} from './line.js';

/** errorCode stands for the lines that were not annotated, beside the codes of warnings. */
export const errorCode = 'error';

const mostExamples = 3;

// A server lists these fields beside any known variants, also if its data cannot fill them.
const sparseFields = ['SIFT', 'PolyPhen', 'MAX_AF', 'CLIN_SIG'];

/** rolesIn returns the cells that mark a MANE or canonical transcript, with the field names of /vep's JSON. */
export const rolesIn = (cells) => ({
  canonical: cells.CANONICAL,
  mane: cells.MANE?.split(','),
  mane_select: cells.MANE_SELECT,
  mane_plus_clinical: cells.MANE_PLUS_CLINICAL,
});

/** altOf returns the ALT that a row's allele stands for. That allele lacks a first base that all alleles share. */
export function altOf(ref, alts, allele) {
  const isTrimmed = alts.every((other) => other === '*' || other[0] === ref[0]);
  const whole = isTrimmed && alts.find((other) => (other.slice(1).toUpperCase() || '-') === allele && other !== '*');
  return alts.length === 1 ? alts[0] : whole || allele;
}

/** inputOf returns the text that a result belongs to. */
export const inputOf = ({variant}) => (variant.site ?? variant.sent).replaceAll('\t', ' ');

export class Results {
  /** @type {string[]} the names of a row's cells */
  fields;

  release; // of the first batch
  done = 0; // variants of the input that were answered
  annotated = 0; // those of them with consequences
  skipped = 0; // those in which the server saw no variant
  failed = 0; // those with nothing but errors
  remarks = []; // on how the positions and alleles were read
  failedCalls = 0; // those whose FILTER names a fault
  list = []; // results in input order: {variant, site, sequence, start, codes, warnings, error, firstRow, endRow}
  entries = []; // one for all results of a variant: {firstRow, endRow, mainRow, worstRow, outcome, problems}
  serious = 0; // entries with a high or moderate impact
  problems = new Map(); // by code: {count, examples}
  filled = new Set(); // those of sparseFields that have a value in some row

  /** @type {Results | undefined} those of each allele by itself, once these are complete; see alone.js */
  alone;

  // These lists have an element for each row.
  rows = [];
  resultOf = [];
  effectOf = []; // {terms, level, rank, isSerious}, where level is the place of the impact
  featureOf = []; // {index, id, gene, names, preference, isMain}

  #effects = new Map();
  #features = new Map();
  #outcomes = new Map();

  constructor(input, species, liftedFrom) {
    this.input = input;
    this.species = species;
    this.liftedFrom = liftedFrom;
  }

  get isComplete() {
    return this.done === this.input.variants.length;
  }

  /** isFinished tells that nothing is left to send, so the user's own table can be saved. */
  get isFinished() {
    return this.isComplete && (this.alone?.isComplete ?? true);
  }

  /** @param {import('./service.js').Batch} batch the response to the next variants of the input */
  add({fields, release, sample, source, answers}) {
    this.source ??= source;
    this.fields ??= fields;
    this.release ??= release;
    this.sample ||= sample;

    const sameRelease = release === undefined || release === this.release;
    if (!sameRelease || fields.join() !== this.fields.join()) {
      throw new Error("The server's data has changed since the first variants. Start again with New input.");
    }

    const firstRow = this.rows.length;
    for (const answer of answers) {
      const results = answer.filter(saysSomething);
      const variant = this.input.variants[this.done++];

      if (results.length > 0 && hasFailed(variant)) this.failedCalls++;
      if (results.length === 0) this.skipped++;
      else this.#addEntry(variant, results);

      if (results.some(({error}) => !error)) this.annotated++;
      else if (results.length > 0) this.failed++;
    }

    for (const name of sparseFields) {
      const cellOf = this.column(name);
      for (let row = firstRow; row < this.rows.length && !this.filled.has(name); row++) {
        if (cellOf(row)) this.filled.add(name);
      }
    }
  }

  #addEntry(variant, results) {
    const firstRow = this.rows.length;
    for (const result of results) this.#addResult(variant, result);

    const endRow = this.rows.length;
    const worstRow = this.worstOf({firstRow, endRow});
    const mainRow = this.worstOf({firstRow, endRow}, (row) => this.featureOf[row].isMain) ?? worstRow;
    const outcome = this.outcomeOf({firstRow, endRow});

    this.entries.push({firstRow, endRow, mainRow, worstRow, outcome, problems: results.flatMap(problemsOf)});
    if (outcome.worst.isSerious) this.serious++;
  }

  /** worstOf returns the most severe row of an entry that passes a test, or undefined. */
  worstOf({firstRow, endRow}, passes) {
    let worst;
    for (let row = firstRow; row < endRow; row++) {
      if (passes && !passes(row)) continue;
      if (worst === undefined || this.severityOf(row) < this.severityOf(worst)) worst = row;
    }
    return worst;
  }

  /** outcomeOf returns {index, worst, terms} for an entry's rows that pass a test, if any do. Many entries share it. */
  outcomeOf(entry, passes) {
    const worstRow = this.worstOf(entry, passes);
    if (worstRow === undefined) return undefined;

    const worst = this.effectOf[worstRow];
    const found = new Set(worst.terms);
    for (let row = entry.firstRow; row < entry.endRow; row++) {
      if (!passes || passes(row)) for (const term of this.effectOf[row].terms) found.add(term);
    }

    const key = `${worst.rank} ${[...found]}`;
    if (!this.#outcomes.has(key)) this.#outcomes.set(key, {index: this.#outcomes.size, worst, terms: [...found]});
    return this.#outcomes.get(key);
  }

  #addResult(variant, {site, rows, codes, warnings, error}) {
    const firstRow = this.rows.length;
    const endRow = firstRow + rows.length;

    // A record keeps its own spelling, unless it was lifted or reordered. Its ID was not sent.
    // A lift to the other strand can look like a swap, so the server tells of that with a warning.
    const looksSwapped = () =>
      this.liftedFrom ? codes.includes('ref_mismatch') : hasAllelesSwapped(variant.site, site);
    const isReordered = this.input.header.isEitherOrder && !error && looksSwapped();
    const cells = (this.liftedFrom || isReordered ? site : (variant.site ?? site)).split('\t');
    cells[2] = variant.id ?? variant.site?.split('\t')[2] ?? cells[2];

    // Saved VCF keeps the record as it is, because its genotypes count the alleles.
    if (isReordered && !this.liftedFrom) {
      codes = [codes, 'ref_mismatch'].filter(Boolean).join(',');
      warnings = [warnings, 'The genome has the record’s ALT, so that was taken as REF'].filter(Boolean).join(' | ');
    }

    const [sequence, start] = cells;
    const result = {variant, site: cells.join('\t'), sequence, start, codes, warnings, error, firstRow, endRow};
    if (isReordered) result.isReordered = true;
    if (this.liftedFrom) result.oldName = site.split('\t')[2]; // the server names it after its place in the input
    this.list.push(result);

    for (const text of rows) {
      const row = this.rows.push(text) - 1;
      const [, consequence, impact, , , , feature] = text.split('\t', 7);

      this.resultOf.push(result);
      this.effectOf.push(this.#effect(consequence, impact));
      this.featureOf.push(this.#features.get(feature) ?? this.#newFeature(feature, row));
    }

    const sentences = error ? [plainly(error)] : warnings.split(' | ');
    for (const [i, code] of problemsOf(result).entries()) this.#addProblem(code, variant, sentences[i]);
  }

  #effect(consequence, impact) {
    const key = consequence + impact;
    if (!this.#effects.has(key)) {
      const found = consequence ? consequence.split(',') : [];
      const level = impactRank(impact);
      const rank = level * terms.length + Math.min(terms.length, ...found.map(rankOf));
      this.#effects.set(key, {terms: found, level, rank, isSerious: level <= impactRank('MODERATE')});
    }
    return this.#effects.get(key);
  }

  #newFeature(key, row) {
    const cells = this.cells(row);
    const preference = preferenceOf(rolesIn(cells));
    const feature = {
      index: this.#features.size,
      id: cells.Feature,
      gene: cells.SYMBOL || cells.Gene,
      names: [cells.SYMBOL, cells.Gene, cells.Feature].filter(Boolean).map((name) => name.toLowerCase()),
      preference,
      isMain: cells.Feature_type !== 'Transcript' || preference < ordinary,
    };

    this.#features.set(key, feature);
    return feature;
  }

  /** severityOf returns the sort key of a row. Of equally severe rows, that of a MANE transcript comes first. */
  severityOf(row) {
    return orderOf(this.effectOf[row].rank, this.featureOf[row].preference);
  }

  #addProblem(code, {line}, sentence) {
    if (!this.problems.has(code)) this.problems.set(code, {count: 0, examples: []});

    const problem = this.problems.get(code);
    if (problem.lastLine === line) return;

    problem.lastLine = line;
    problem.count++;
    const isNew = problem.examples.every((example) => example.sentence !== sentence);
    if (isNew && problem.examples.length < mostExamples) problem.examples.push({line, sentence});
  }

  /** cells returns the cells of a row by name. */
  cells(row) {
    const values = this.rows[row].split('\t');
    return Object.fromEntries(this.fields.map((name, i) => [name, values[i]]));
  }

  /** column returns a function that gives one cell of a row. */
  column(name) {
    const index = this.fields.indexOf(name);
    if (index < 0) return () => '';

    return (row) => {
      const text = this.rows[row];
      let from = 0;
      for (let i = 0; i < index; i++) from = text.indexOf('\t', from) + 1;

      const to = text.indexOf('\t', from);
      return text.slice(from, to < 0 ? text.length : to);
    };
  }

  /** features lists each transcript or other feature that some row has. */
  get features() {
    return [...this.#features.values()];
  }
}

const hasAllelesSwapped = (record, site) => record?.split('\t')[3].toUpperCase() === site.split('\t')[4];

// The server only echoes a line whose ALT is its REF.
const saysSomething = ({rows, codes, error}) => error || codes || rows.some((row) => row.trim());

// The codes of a failed line name its cause, which the error has too.
function problemsOf({error, codes}) {
  if (error) return [errorCode];
  return codes ? codes.split(',') : [];
}
