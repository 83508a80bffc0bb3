// Shows the results of a file: a tile for each impact, the notes, the filters, the table and the downloads.
import {describeChoice, idNote} from './choice.js';
import {stemOf} from '../files/file.js';
import {errorCode} from './results.js';
import {Selection} from './selection.js';
import {resultTable} from './table.js';
import {button, count, el, save} from '../shared/base.js';
import {impactOf, impacts, rankOf, termInWords} from '../shared/consequence-terms.js';
import {skippedNote} from '../shared/heading.js';
import {offerText} from '../files/sheets.js';
import {Guard} from '../files/spreadsheet.js';

const problemTitles = {
  [errorCode]: 'Not annotated',
  ref_mismatch: 'The reference allele differs from the genome',
  ref_unchecked: 'The genome has no known base at the position',
  other_assembly: 'The list may be of another assembly, or miswritten',
  outside_sequence: 'Beyond the end of the sequence',
  other_transcript: 'Read on another transcript',
  other_version: 'Read on another version',
  ambiguous_input: 'Ambiguous input',
  option_ignored: 'A field stays empty',
  transcript_omitted: 'A nearby transcript is left out',
  inner_stop: "A transcript's protein has an inner stop",
  cds_missing: 'A coding transcript has no CDS',
  refseq_mismatch: 'A RefSeq record differs from the genome',
  two_donors: 'Two splice donors, so the impact is uncertain',
  cache_incomplete: "The server's data has a gap",
  data_missing: 'From local data alone',
};

const typingPause = 200; // milliseconds

export const genomeOf = ({display_name: name, assembly}) => [name, assembly].filter(Boolean).join(' ');

/** describeSource names the data behind some results. */
export function describeSource({species, release, liftedFrom}, upstream) {
  const genome = genomeOf(species);
  const sentences = [release && release !== 'none' ? `${genome}, release ${release}.` : `${genome}.`];

  if (liftedFrom) sentences.push(`Lifted from ${liftedFrom}.`);
  if (upstream) sentences.push(`Annotated by ${upstream}.`);
  return sentences.join(' ');
}

// remarksOn says how an input was read, if that is not evident, and what the server's data lacks.
function remarksOn({species, fields, filled, isComplete, skipped, input, remarks}) {
  const {choice, variants, headings} = input;
  const sentences = choice ? [describeChoice(choice), idNote(variants)] : [];
  const without = skipped + input.referenceRecords;

  sentences.push(...remarks);
  if (without) sentences.push(`Skipped ${count(without, 'line')} without an alternative allele.`);
  if (headings.length > 0) sentences.push(skippedNote(headings));

  if (!/MAX_AF|CLIN_SIG/.test(fields)) sentences.push('This server has no rsIDs or frequencies.');
  else if (isComplete && !filled.has('MAX_AF')) sentences.push('No population frequencies are loaded for your input.');

  const lacksMANE = species.name === 'homo_sapiens' && !fields.includes('MANE');
  if (lacksMANE) sentences.push('The marks of MANE transcripts are not loaded.');
  return sentences.filter(Boolean);
}

// hasOwnColumns reports whether an input may have cells that only the user's saved table keeps.
const hasOwnColumns = ({choice, isSheet, header}) => Boolean(choice || isSheet || header.columns);

// hasVCF reports whether results can be saved as VCF. After a lift, that needs the input's own records.
function hasVCF({liftedFrom, input}) {
  if (!liftedFrom) return true;
  return Boolean(input.header.columns) && input.variants.every(({site}) => site);
}

/** ResultsView fills a copy of the template results-template. The buttons keep their focus while results arrive. */
export class ResultsView {
  element = document.getElementById('results-template').content.firstElementChild.cloneNode(true);
  problem = '';
  termItems = new Map();
  problemItems = new Map();

  isSaved = false;

  // This loads before it is needed, because the results must be saved even if the connection is lost.
  writers = import('./save.js');

  constructor(results, fileName, service, sheet) {
    this.results = results;
    this.sheet = sheet;
    this.stem = stemOf(fileName);

    let typing;
    this.part('filter-text').addEventListener('input', () => {
      clearTimeout(typing);
      typing = setTimeout(() => this.update(), typingPause);
    });
    for (const id of ['tiles', 'terms', 'filter-transcripts']) {
      this.part(id).addEventListener('change', () => this.update());
    }

    const fold = this.part('show-filters');
    fold.addEventListener('click', () => (fold.ariaExpanded = fold.ariaExpanded !== 'true'));

    this.part('clear-filters').addEventListener('click', () => {
      this.part('terms-title').focus();
      this.clearFilters();
    });
    if (sheet) this.part('format').value = 'xlsx';
    this.part('format').addEventListener('change', () => this.showFormats());

    this.onSave('save-tsv', (writers, options) => this.saveTable(writers, options));
    this.onSave('save-own', async ({appendedFile}, options) => {
      save(await appendedFile(results, options), `${this.stem}.annotated.${options.format}`);
    });
    this.onSave('save-vcf', async ({vcfFile}) => save(await vcfFile(results, service), `${this.stem}.annotated.vcf`));
    this.part('save-vcf').hidden = !hasVCF(results);
    this.part('save-own').hidden = !hasOwnColumns(results.input);
  }

  part(id) {
    return this.element.querySelector(`#${id}`);
  }

  /** update shows the results as they stand. It can keep the table's length, or the whole table for its reader. */
  update({keepsLength, keepsTable} = {}) {
    const ticked = (id) => new Set([...this.part(id).querySelectorAll(':checked')].map((box) => box.value));
    const [chosenTerms, chosenImpacts] = ['terms', 'tiles'].map(ticked);
    const text = this.part('filter-text').value.trim();
    const transcripts = this.part('filter-transcripts').value;
    const {results, problem} = this;

    this.selection = new Selection(results, {chosenTerms, chosenImpacts, text, problem, transcripts});
    this.showProblems();
    this.showNotes();
    this.showTiles();
    this.showTerms(chosenTerms);

    const focused = document.activeElement;
    if (!keepsTable) this.table?.refresh(keepsLength);
    if (!focused.isConnected) document.getElementById(focused.id)?.focus({preventScroll: true});

    const lacksColumn = !keepsTable && this.fieldsShown !== results.filled.size;
    if (!this.table || lacksColumn) {
      this.table?.element.remove();
      this.fieldsShown = results.filled.size;
      this.table = resultTable(results, () => this.selection);
      this.part('table').append(this.table.element);
    }

    this.part('clear-filters').hidden = !text && !problem && chosenTerms.size + chosenImpacts.size === 0;
    this.showFormats();
  }

  // showFormats puts the likeliest format on the button, and the others in its menu.
  showFormats() {
    const {isComplete, isFinished, input} = this.results;
    const [table, own, vcf] = ['save-tsv', 'save-own', 'save-vcf'].map((id) => this.part(id));

    const format = this.part('format').value === 'xlsx' ? 'Excel' : 'TSV';
    table.textContent = `Save ${isComplete ? 'results only' : 'incomplete results'} (${format})`;
    own.textContent = `Save my table with results (${format})`;
    own.disabled = !isFinished;
    vcf.disabled = !isComplete;

    const isTable = input.choice || input.isSheet;
    const [first, second] = isTable && isFinished ? [own, table] : [table, own];
    if (first.parentElement !== this.part('saving')) {
      this.part('saving').prepend(first);
      vcf.before(second);
    }

    second.className = '';
    for (const control of [first, this.part('formats')]) control.classList.toggle('main', isComplete);
  }

  // showNotes sums up the folded notes. If no variant has a result, they are all there is to see.
  showNotes() {
    const {entries, annotated, failedCalls} = this.results;
    const remarks = remarksOn(this.results);
    const failed = entries.filter(({problems}) => problems.includes(errorCode)).length;
    const warned = entries.filter(({problems}) => problems.length > 0).length - failed;

    const parts = [
      failed && el('span', {class: 'failed'}, `${count(failed, 'variant')} not annotated`),
      warned && el('span', {class: 'warned'}, `${count(warned, 'variant')} with a warning`),
      failedCalls && el('span', {class: 'warned'}, `${count(failedCalls, 'call')} did not pass FILTER`),
      remarks.length && el('span', {class: 'soft'}, count(remarks.length, 'remark')),
    ].filter(Boolean);

    this.part('notes-title').replaceChildren('Notes', ...parts.flatMap((part) => [' ', part]));
    this.part('remarks').replaceChildren(...remarks.map((sentence) => el('li', {}, sentence)));
    this.part('notes').hidden = parts.length === 0;
    if (annotated === 0) this.part('notes').open = true;
  }

  clearFilters(problem = '') {
    for (const box of this.element.querySelectorAll('input:checked')) box.checked = false;
    this.problem = problem;
    this.part('filter-text').value = '';
    this.update();
  }

  showProblems() {
    const {unit} = this.results.input;

    for (const [code, {count: variants, examples}] of this.results.problems) {
      const item = this.problemItems.get(code) ?? this.addProblem(code);

      item.firstChild.textContent = `${problemTitles[code] ?? code}: ${count(variants, 'variant')}`;
      item.querySelector('button').setAttribute('aria-pressed', this.problem === code);
      item
        .querySelector('ul')
        .replaceChildren(...examples.map((e) => el('li', {}, `${unit} ${e.line}: ${e.sentence}`)));
    }
  }

  addProblem(code) {
    const toggle = () => this.clearFilters(this.problem === code ? '' : code);
    const only = button('Show only these', toggle, {'aria-describedby': `problem-${code}`});

    const isGrave = code === errorCode || code === 'other_assembly';
    const item = el('div', {class: isGrave ? 'problem' : 'warning', 'data-code': code});
    item.append(el('strong', {id: `problem-${code}`}), el('ul'), only);

    this.part('warnings').insertAdjacentElement(isGrave ? 'afterbegin' : 'beforeend', item);
    this.problemItems.set(code, item);
    return item;
  }

  showTiles() {
    const commonFirst = [...this.selection.byWorst].sort(([, a], [, b]) => b - a);

    for (const tile of this.part('tiles').children) {
      const own = commonFirst.filter(([{level}]) => impacts[level] === tile.querySelector('input').value);
      const names = [...new Set(own.map(([{terms}]) => termInWords(terms[0])))];

      tile.querySelector('b').textContent = own.reduce((sum, [, variants]) => sum + variants, 0).toLocaleString('en');
      tile.querySelector('small').textContent = this.results.isComplete ? names.join(', ') : 'so far';
    }
    this.part('tiles').hidden = this.results.annotated === 0;
  }

  showTerms(chosen) {
    const {byTerm} = this.selection;
    for (const term of byTerm.keys()) if (!this.termItems.has(term)) this.addTerm(term);
    for (const [term, item] of this.termItems) item.lastChild.textContent = byTerm.get(term)?.toLocaleString('en') ?? 0;

    this.part('terms-title').textContent = chosen.size > 0 ? count(chosen.size, 'consequence') : 'All consequences';
  }

  addTerm(term) {
    const box = el('input', {type: 'checkbox', value: term});
    const name = el('span', {class: `impact ${impactOf(term)}`}, termInWords(term));
    const item = el('label', {}, box, name, el('span', {class: 'num soft'}));

    const milder = [...this.part('terms').children].find((other) => rankOf(other.control.value) > rankOf(term));
    this.part('terms').insertBefore(item, milder ?? null);
    this.termItems.set(term, item);
  }

  onSave(id, write) {
    const status = this.part('save-status');

    this.part(id).addEventListener('click', async () => {
      if (this.isSaving) return;

      // The menu closes, and would take the focus with it.
      const menu = this.part(id).closest('.menu');
      menu?.firstElementChild.focus();
      menu?.removeAttribute('open');

      this.isSaving = true;
      status.textContent = 'Writing the file…';
      try {
        const [format, raw] = this.part('format').value.split('-');
        const guard = new Guard(raw);
        await write(await this.writers, {format, guard, sheet: this.sheet});
        status.textContent = guard.note();
        this.isSaved = true;
      } catch (error) {
        const offer = offerText(error, () => this.part(id));
        status.replaceChildren(`The file could not be written: ${error.message} `, offer);
      }
      this.isSaving = false;
    });
  }

  async saveTable({tableFile}, options) {
    this.update({keepsLength: true}); // results or typed text may be newer than the table

    const name = `${this.stem}.${this.results.isComplete ? 'consequences' : 'incomplete'}.${options.format}`;
    save(await tableFile(this.selection, this.table.entries(), options), name);
  }
}
