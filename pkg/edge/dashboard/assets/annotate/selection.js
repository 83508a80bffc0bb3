// Selects the variants that pass the filters, and the rows that the table and its file have of each.
import {impacts} from '../shared/consequence-terms.js';
import {groupBy} from '../shared/values.js';
import {search} from './search.js';

const increase = (counts, key, amount) => counts.set(key, (counts.get(key) ?? 0) + amount);

export class Selection {
  entries = [];

  // Each of these counts the variants that pass all filters but its own.
  byTerm = new Map();
  byWorst = new Map(); // by their most severe effect in the rows that the text names

  /** transcripts is one, all, main or worst. It chooses among the rows of a variant, and never removes a variant. */
  constructor(results, {chosenTerms, chosenImpacts, text, problem, transcripts}) {
    const isNamed = text ? search(results, text) : null;
    const isChosen = (term) => chosenTerms.has(term);
    const hasTerm = (terms) => chosenTerms.size === 0 || terms.some(isChosen);
    const hasImpact = ({level}) => chosenImpacts.size === 0 || chosenImpacts.has(impacts[level]);

    this.results = results;
    this.transcripts = transcripts;
    this.isNamed = isNamed ?? (() => true);
    this.keepsAllRows = !isNamed && chosenTerms.size === 0;
    this.worstOf = (entry) => (isNamed ? results.effectOf[results.worstOf(entry, isNamed)] : entry.outcome.worst);
    this.competes = (row) => (!isNamed || isNamed(row)) && hasTerm(results.effectOf[row].terms);
    this.isMain = (row) => results.featureOf[row].isMain && this.competes(row);

    const tallies = []; // by outcome, so that a variant costs no lookup in a Map
    for (const entry of results.entries) {
      if (problem && !entry.problems.includes(problem)) continue;

      const outcome = isNamed ? results.outcomeOf(entry, isNamed) : entry.outcome;
      if (!outcome) continue;

      tallies[outcome.index] ??= {outcome, variants: 0, passes: hasTerm(outcome.terms) && hasImpact(outcome.worst)};
      tallies[outcome.index].variants++;
      if (tallies[outcome.index].passes) this.entries.push(entry);
    }

    for (const {outcome, variants} of Object.values(tallies)) {
      if (hasTerm(outcome.terms)) increase(this.byWorst, outcome.worst, variants);
      if (hasImpact(outcome.worst)) for (const term of outcome.terms) increase(this.byTerm, term, variants);
    }
  }

  /** leadOf returns the first row of a variant. */
  leadOf(entry) {
    if (this.keepsAllRows) return this.transcripts === 'worst' ? entry.worstRow : entry.mainRow;
    const main = this.transcripts === 'worst' ? undefined : this.results.worstOf(entry, this.isMain);
    return main ?? this.results.worstOf(entry, this.competes);
  }

  /**
   * rowsOf returns the rows of a variant as {shown, others}. The worst impact of the named alleles is always shown. So is
   * the main row of each allele, and of each gene with a high or moderate impact, and a more severe row beside it.
   */
  rowsOf(entry) {
    const {results, transcripts} = this;
    const {effectOf, featureOf, resultOf} = results;
    const basesOf = results.column('Allele');
    const alleleOf = (row) => `${resultOf[row].site} ${basesOf(row)}`;
    const geneOf = (row) => `${alleleOf(row)} ${featureOf[row].gene}`;

    const rows = Array.from({length: entry.endRow - entry.firstRow}, (_, i) => entry.firstRow + i);
    rows.sort((a, b) => results.severityOf(a) - results.severityOf(b));

    const competing = rows.filter(this.competes);
    const shown = new Set([this.leadOf(entry)]);
    const named = new Set(rows.filter(this.isNamed).map(alleleOf));
    const worst = rows.find((row) => named.has(alleleOf(row)));
    if (effectOf[worst].level < effectOf[competing[0]].level) shown.add(worst);

    const serious = competing.filter((row) => effectOf[row].isSerious);
    for (const own of [...groupBy(competing, alleleOf).values(), ...groupBy(serious, geneOf).values()]) {
      const main = transcripts === 'worst' ? own[0] : (own.find(this.isMain) ?? own[0]);
      shown.add(main);
      if (effectOf[own[0]].level < effectOf[main].level) shown.add(own[0]);
    }

    for (const row of competing) {
      if (transcripts === 'all' || (transcripts === 'main' && this.isMain(row)) || resultOf[row].error) shown.add(row);
    }
    return {shown: [...shown], others: rows.filter((row) => !shown.has(row))};
  }
}
