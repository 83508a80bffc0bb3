// Selects the variants that pass the filters, and the rows that the table and its file have of each.
import {impacts} from './consequence-terms.js';
import {groupBy} from './picture-data.js';

const increase = (counts, key) => counts.set(key, (counts.get(key) ?? 0) + 1);

export class Selection {
  entries = [];

  // Each of these counts the variants that pass all filters but its own.
  byTerm = new Map();
  byWorst = new Map(); // by their most severe effect

  /** transcripts is one, all, main or worst. It chooses among the rows of a variant, and never removes a variant. */
  constructor(results, {chosenTerms, chosenImpacts, text, problem, transcripts}) {
    const isNamed = text ? results.search(text) : null;
    const isChosen = (term) => chosenTerms.has(term);
    const hasTerm = (terms) => chosenTerms.size === 0 || terms.some(isChosen);

    this.results = results;
    this.transcripts = transcripts;
    this.competes = (row) => (!isNamed || isNamed(row)) && hasTerm(results.effectOf[row].terms);
    this.isMain = (row) => results.featureOf[row].isMain && this.competes(row);

    for (const entry of results.entries) {
      if (problem && !entry.problems.includes(problem)) continue;

      const terms = isNamed ? results.termsOf(entry, isNamed) : entry.terms;
      if (!terms) continue;

      if (hasTerm(terms)) increase(this.byWorst, entry.worst);
      if (chosenImpacts.size > 0 && !chosenImpacts.has(impacts[entry.worst.level])) continue;

      for (const term of terms) increase(this.byTerm, term);
      if (hasTerm(terms)) this.entries.push(entry);
    }
  }

  /** leadOf returns the first row of a variant. */
  leadOf(entry) {
    const main = this.transcripts === 'worst' ? undefined : this.results.worstOf(entry, this.isMain);
    return main ?? this.results.worstOf(entry, this.competes);
  }

  /**
   * rowsOf returns the rows of a variant as {shown, others}. Its worst impact is shown whatever the filters are. So is
   * the worst among the rows that pass them, and a high or moderate impact of each allele on each gene.
   */
  rowsOf(entry) {
    const {results, transcripts} = this;
    const {effectOf, featureOf, resultOf} = results;
    const alleleOf = results.column('Allele');
    const subjectOf = (row) => `${resultOf[row].site} ${alleleOf(row)} ${featureOf[row].gene}`;

    const rows = Array.from({length: entry.endRow - entry.firstRow}, (_, i) => entry.firstRow + i);
    rows.sort((a, b) => results.severityOf(a) - results.severityOf(b));

    const lead = this.leadOf(entry);
    const competing = rows.filter(this.competes);
    const shown = new Set([lead]);
    if (entry.worst.level < effectOf[competing[0]].level) shown.add(entry.worstRow);
    if (effectOf[competing[0]].level < effectOf[lead].level) shown.add(competing[0]);

    const serious = competing.filter((row) => effectOf[row].isSerious);
    for (const own of groupBy(serious, subjectOf).values()) {
      if (!own.includes(lead) || effectOf[own[0]].level < effectOf[lead].level) shown.add(own[0]);
    }

    for (const row of competing) {
      if (transcripts === 'all' || (transcripts === 'main' && this.isMain(row)) || resultOf[row].error) shown.add(row);
    }
    return {shown: [...shown], others: rows.filter((row) => !shown.has(row))};
  }
}
