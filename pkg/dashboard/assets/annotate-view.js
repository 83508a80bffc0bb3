// Shows the results of a file: its warnings, a chart of consequences, the filters, the table and the downloads.
import {errorCode} from './annotate-results.js';
import {stemOf, tableFile, vcfFile} from './annotate-save.js';
import {resultTable} from './annotate-table.js';
import {count, el, save} from './base.js';
import {impactOf, rankOf} from './consequence-terms.js';

const problemTitles = {
  [errorCode]: 'Not annotated',
  ref_mismatch: 'The reference allele differs from the genome',
  other_assembly: 'Probably of another assembly',
  outside_sequence: 'Beyond the end of the sequence',
  other_transcript: 'Read on another transcript',
  other_version: 'Read on another version',
  ambiguous_input: 'Ambiguous input',
  transcript_omitted: 'A nearby transcript is left out',
  inner_stop: "A transcript's protein has an inner stop",
  cds_missing: 'A coding transcript has no CDS',
  refseq_mismatch: 'A RefSeq record differs from the genome',
  two_donors: 'Two splice donors, so the impact is uncertain',
  cache_incomplete: "The server's data has a gap",
  data_missing: 'From local data alone',
};

// Coding variants are few beside the others, so each group of the chart has its own scale.
const chartGroupOf = (term) => (rankOf(term) <= rankOf('coding_sequence_variant') ? 'chart-coding' : 'chart-other');

const typingPause = 200; // milliseconds

function describeSource({species, release, fields}, upstream) {
  const hasRelease = release && release !== 'none';
  const data = [species.display_name, species.assembly, hasRelease && `release ${release}`].filter(Boolean);
  const sentences = [`${data.join(', ')}.`];

  if (upstream) sentences.push(`Annotated by ${upstream}.`);
  if (!fields.includes('MAX_AF')) {
    sentences.push('Known variants of this species are not loaded, so there are no rsIDs or frequencies.');
  }
  if (!fields.includes('MANE')) sentences.push('The marks of MANE transcripts are not loaded.');
  return sentences.join(' ');
}

/** ResultsView fills a copy of the template results-template. The buttons keep their focus while results arrive. */
export class ResultsView {
  element = document.getElementById('results-template').content.firstElementChild.cloneNode(true);
  chosenTerms = new Set();
  problem = '';
  bars = new Map();
  problemItems = new Map();

  constructor(results, {fileName, upstream}) {
    this.results = results;
    this.stem = stemOf(fileName);
    this.part('source').textContent = describeSource(results, upstream);

    this.select();
    this.table = resultTable(results, () => this.selection);
    this.part('table').append(this.table.element);

    let typing;
    this.part('filter-text').addEventListener('input', () => {
      clearTimeout(typing);
      typing = setTimeout(() => this.update(), typingPause);
    });
    for (const id of ['filter-impact', 'filter-transcripts']) {
      this.part(id).addEventListener('change', () => this.update());
    }

    this.part('clear-filters').addEventListener('click', () => this.clearFilters());
    this.onSave('save-tsv', () => this.saveTable());
    this.onSave('save-vcf', async () => save(await vcfFile(results), `${this.stem}.annotated.vcf`));
  }

  part(id) {
    return this.element.querySelector(`#${id}`);
  }

  select() {
    const {rows, variants, byTerm} = this.results.select({
      chosenTerms: this.chosenTerms,
      problem: this.problem,
      text: this.part('filter-text').value,
      impacts: this.part('filter-impact').value.match(/\w+/g) ?? [],
      transcripts: this.part('filter-transcripts').value,
    });

    const soFar = this.results.isComplete ? '' : ' so far';
    const about = `${count(rows.length, 'row')} of ${count(variants, 'variant')}${soFar}`;
    this.selection = {rows, byTerm, about: rows.length > 0 ? about : `No row passes the filters${soFar}`};
  }

  /** update shows the results as they stand. */
  update() {
    this.select();
    this.showProblems();
    this.showChart();
    this.table.refresh();

    const {isComplete} = this.results;
    this.part('save-tsv').textContent = isComplete ? 'Save table as TSV' : 'Save incomplete table as TSV';
    this.part('save-vcf').disabled = !isComplete;
  }

  clearFilters() {
    this.chosenTerms.clear();
    this.problem = '';
    this.part('filter-text').value = '';
    this.part('filter-impact').value = '';
    this.part('filter-transcripts').value = 'all';
    this.update();
  }

  showProblems() {
    for (const [code, {count: variants, examples}] of this.results.problems) {
      const item = this.problemItems.get(code) ?? this.addProblem(code);

      item.querySelector('strong').textContent = `${problemTitles[code] ?? code}: ${count(variants, 'variant')}`;
      item.querySelector('button').setAttribute('aria-pressed', this.problem === code);
      item.querySelector('ul').replaceChildren(...examples.map((e) => el('li', {}, `Line ${e.line}: ${e.sentence}`)));
    }
  }

  addProblem(code) {
    const button = el('button', {type: 'button', 'aria-describedby': `problem-${code}`}, 'Show only these');
    button.addEventListener('click', () => {
      this.problem = this.problem === code ? '' : code;
      this.chosenTerms.clear();
      this.update();
    });

    const isGrave = code === errorCode || code === 'other_assembly';
    const title = el('strong', {id: `problem-${code}`});
    const item = el('div', {class: isGrave ? 'problem' : 'warning', 'data-code': code}, title, button, el('ul'));

    this.part('warnings').append(item);
    this.problemItems.set(code, item);
    return item;
  }

  showChart() {
    const {byTerm} = this.selection;
    const longest = new Map();
    for (const [term, tally] of byTerm) {
      const group = chartGroupOf(term);
      longest.set(group, Math.max(longest.get(group) ?? 1, tally.count));
    }

    for (const [term, tally] of byTerm) {
      const button = this.bars.get(term) ?? this.addBar(term);
      const most = longest.get(chartGroupOf(term));

      button.setAttribute('aria-pressed', this.chosenTerms.has(term));
      button.querySelector('.num').textContent = tally.count.toLocaleString('en');
      button.querySelector('.bar').style.width = tally.count > 0 ? `max(2px, ${(100 * tally.count) / most}%)` : '0';
    }
    this.part('chart-section').hidden = byTerm.size === 0;
  }

  addBar(term) {
    const button = el(
      'button',
      {type: 'button', 'data-term': term},
      el('span', {}, term.replaceAll('_', ' ')),
      el('span', {class: 'num'}),
      el('span', {}, el('span', {class: `bar ${impactOf(term)}`})),
    );
    button.addEventListener('click', () => {
      if (!this.chosenTerms.delete(term)) this.chosenTerms.add(term);
      this.update();
    });

    const group = this.part(chartGroupOf(term));
    const milder = [...group.querySelectorAll('button')].find((other) => rankOf(other.dataset.term) > rankOf(term));
    group.insertBefore(button, milder ?? null);
    group.hidden = false;

    this.bars.set(term, button);
    return button;
  }

  onSave(id, write) {
    const status = this.part('save-status');

    this.part(id).addEventListener('click', async () => {
      if (this.isSaving) return;

      this.isSaving = true;
      status.textContent = 'Writing the file…';
      try {
        await write();
        status.textContent = '';
      } catch (error) {
        status.textContent = `The file could not be written: ${error.message}`;
      }
      this.isSaving = false;
    });
  }

  async saveTable() {
    this.update(); // results or typed text may be newer than the table

    const name = `${this.stem}.${this.results.isComplete ? 'consequences' : 'incomplete'}.tsv`;
    save(await tableFile(this.results, this.table.rows()), name);
  }
}
