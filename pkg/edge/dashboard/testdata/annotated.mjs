// Takes a table through the page Annotate, from the file to the saved table. The server only echoes what it gets.
import {Choice} from '../assets/annotate/choice.js';
import {readInput} from '../assets/annotate/input.js';
import {previewOf} from '../assets/annotate/preview.js';
import {Results} from '../assets/annotate/results.js';
import {appendedFile, tableFile} from '../assets/annotate/save.js';
import {Selection} from '../assets/annotate/selection.js';
import {StrayQuotes} from '../assets/files/rows.js';
import {Guard} from '../assets/files/spreadsheet.js';

const fields = ['Allele', 'Consequence', 'IMPACT', 'SYMBOL', 'Gene', 'Feature_type', 'Feature'];

function sheetOf(records) {
  const width = Math.max(...records.map(({length}) => length));
  return {sheet: {rows: records.map((cells) => ({cells})), width, merges: [], plainText: (cell) => cell}};
}

/** echoed returns results whose SYMBOL is the text that was sent. The visitor sends no row of a further table. */
export function echoed(input) {
  const answerTo = ({sent, site = '\t\t\t\t', isWithheld, laterTitles}) => {
    const error = isWithheld || laterTitles ? 'not sent' : '';
    const row = ['A', 'intron_variant', 'MODIFIER', error ? '' : sent.replaceAll('\t', ' '), '', '', ''].join('\t');
    return [{site, rows: [row], codes: '', warnings: '', error}];
  };

  const results = new Results(input);
  results.add({fields, answers: input.variants.map(answerTo)});
  return results;
}

/** selected returns the Selection of a filter's text. */
export const selected = (results, text) =>
  new Selection(results, {chosenTerms: new Set(), chosenImpacts: new Set(), text, transcripts: 'one'});

/** savedTables resolves to the texts of the own table and of the results. */
export async function savedTables(results) {
  const options = {format: 'tsv', guard: new Guard(true), sheet: results.input.source.sheet};
  const selection = selected(results, '');
  const files = [await appendedFile(results, options), await tableFile(selection, selection.entries, options)];
  return Promise.all(files.map((file) => file.text()));
}

/** annotated chooses the columns by Roles, which has a role for some titles. It stops at a question about quotes. */
export async function annotated({Text, Sheet, Roles}) {
  const opened = Sheet ? sheetOf(Sheet) : new Blob([Text]);
  const preview = await previewOf(opened);
  if (!preview.table) return {Problem: 'the page has found no table'};

  const roles = preview.table.titles.map((title) => Roles[title] ?? '');
  const choice = new Choice(preview.table, roles);
  if (choice.lacking()) return {Problem: `the page has the titles ${preview.table.titles}`};

  try {
    const input = await readInput(opened, preview, choice);
    const sent = input.variants.filter(({isWithheld, laterTitles}) => !isWithheld && !laterTitles);
    const [Saved] = await savedTables(echoed(input));
    return {Sent: sent.map(({sent}) => sent.replaceAll('\t', ' ')), Saved};
  } catch (error) {
    return error instanceof StrayQuotes ? {AsksAboutQuotes: true} : {Problem: error.message};
  }
}
