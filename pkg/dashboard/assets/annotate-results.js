// Holds the results of an input, and selects rows from them.
//
// There can be millions of rows, so a row is only an index. Its cells stay one string until it is shown or saved. The
// filters read objects that many rows share: the row's result, its effect and its feature.
import {plainly} from './causes.js';
import {orderOf, ordinary, preferenceOf, rankOf, terms} from './consequence-terms.js';
import {unescapeCell} from './spreadsheet.js';

/** errorCode stands for the lines that were not annotated, beside the codes of warnings. */
export const errorCode = 'error';

const mostExamples = 3;

/** rolesIn returns the cells that mark a MANE or canonical transcript, with the field names of /vep's JSON. */
export const rolesIn = (cells) => ({
  canonical: cells.CANONICAL,
  mane: cells.MANE?.split(','),
  mane_select: cells.MANE_SELECT,
  mane_plus_clinical: cells.MANE_PLUS_CLINICAL,
});

export class Results {
  done = 0; // variants of the input that were answered
  annotated = 0; // those of them with consequences
  skipped = 0; // those in which the server saw no variant
  list = []; // results in input order: {variant, site, codes, warnings, error, firstRow, endRow, worstRow}
  problems = new Map(); // by code: {count, examples}

  // These lists have an element for each row.
  rows = [];
  resultOf = [];
  effectOf = []; // {terms, rank, impact}
  featureOf = []; // {id, gene, names, preference, isMain}

  #effects = new Map();
  #features = new Map();

  constructor(input, species) {
    this.input = input;
    this.species = species;
  }

  get isComplete() {
    return this.done === this.input.variants.length;
  }

  /** add takes the response to the next variants of the input. */
  add({fields, release, sample, source, answers}) {
    this.source ??= source;
    this.fields ??= fields;
    this.release ??= release;
    this.sample ||= sample;

    const sameRelease = release === undefined || release === this.release;
    if (!sameRelease || fields.join() !== this.fields.join()) {
      throw new Error("The server's data has changed since the first variants. Press Annotate to start again.");
    }

    for (const results of answers) {
      const variant = this.input.variants[this.done++];
      for (const result of results) this.#addResult(variant, result);

      if (results.length === 0) this.skipped++;
      if (results.some(({error}) => !error)) this.annotated++;
    }
  }

  #addResult(variant, {site, rows, codes, warnings, error}) {
    const firstRow = this.rows.length;
    const endRow = firstRow + rows.length;
    const result = {variant, site: variant.site ?? site, codes, warnings, error, firstRow, endRow, worstRow: firstRow};
    this.list.push(result);

    for (const text of rows) {
      const row = this.rows.push(text) - 1;
      const [, consequence, impact, , , , feature] = text.split('\t', 7);

      this.resultOf.push(result);
      this.effectOf.push(this.#effect(consequence, impact));
      this.featureOf.push(this.#features.get(feature) ?? this.#newFeature(feature, row));
      if (this.severityOf(row) < this.severityOf(result.worstRow)) result.worstRow = row;
    }

    const sentences = warnings.split(' | ');
    for (const [i, code] of problemsOf(result).entries())
      this.#addProblem(code, variant, error ? plainly(error) : sentences[i]);
  }

  #effect(consequence, impact) {
    const key = consequence + impact;
    if (!this.#effects.has(key)) {
      const found = consequence ? consequence.split(',') : [];
      this.#effects.set(key, {terms: found, rank: Math.min(terms.length, ...found.map(rankOf)), impact});
    }
    return this.#effects.get(key);
  }

  #newFeature(key, row) {
    const cells = this.cells(row);
    const preference = preferenceOf(rolesIn(cells));
    const feature = {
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
    return Object.fromEntries(this.fields.map((name, i) => [name, unescapeCell(values[i])]));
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

  // search returns the features and the results that any word of a text names. A feature needs its whole name, so TP53
  // does not find TP53BP1.
  #search(text) {
    const words = new Set(text.toLowerCase().match(/[^\s,;]+/g));
    const all = [...this.#features.values()];
    const names = new Set(all.flatMap((feature) => feature.names));

    const parts = [...words].filter((word) => !names.has(word)).map((word) => word.replace(/\W/g, '\\$&'));
    const pattern = parts.length > 0 ? RegExp(parts.join('|'), 'i') : null;
    const isNamed = (name) => words.has(name);

    const knownAs = this.column('Existing_variation');
    const describe = ({site, variant, firstRow, endRow}) =>
      `${site.replace('\t', ':')} ${variant.sent} ${knownAs(firstRow)} ${knownAs(endRow - 1)}`;

    return {
      features: new Set(all.filter((feature) => feature.names.some(isNamed))),
      results: new Set(pattern ? this.list.filter((result) => pattern.test(describe(result))) : []),
    };
  }

  /**
   * select returns the rows that pass a filter, in input order, and the number of their variants. byTerm counts the
   * variants of each term, whichever terms are chosen. transcripts is all, main or worst.
   */
  select({chosenTerms = new Set(), impacts = [], text = '', transcripts = 'all', problem = ''}) {
    const named = text.trim() ? this.#search(text) : null;
    const isChosen = ({terms}) => chosenTerms.size === 0 || terms.some((term) => chosenTerms.has(term));
    const chosenEffects = new Set([...this.#effects.values()].filter(isChosen));

    const passes = (row, result) => {
      if (transcripts === 'worst' && row !== result.worstRow) return false;
      if (transcripts === 'main' && !this.featureOf[row].isMain) return false;
      if (impacts.length > 0 && !impacts.includes(this.effectOf[row].impact)) return false;
      return !named || named.features.has(this.featureOf[row]) || named.results.has(result);
    };

    const rows = [];
    const variants = new Tally();
    const byTerm = new Map([...this.#effects.values()].flatMap(({terms}) => terms.map((term) => [term, new Tally()])));

    for (const result of this.list) {
      if (problem && !problemsOf(result).includes(problem)) continue;

      for (let row = result.firstRow; row < result.endRow; row++) {
        if (!passes(row, result)) continue;

        const effect = this.effectOf[row];
        for (const term of effect.terms) byTerm.get(term).add(result.variant);
        if (!chosenEffects.has(effect)) continue;

        rows.push(row);
        variants.add(result.variant);
      }
    }
    return {rows, variants: variants.count, byTerm};
  }
}

function problemsOf({error, codes}) {
  if (error) return [errorCode];
  return codes ? codes.split(',') : [];
}

// Tally counts variants that arrive in order, each perhaps several times.
class Tally {
  count = 0;
  last = null;

  add(variant) {
    if (variant !== this.last) this.count++;
    this.last = variant;
  }
}
