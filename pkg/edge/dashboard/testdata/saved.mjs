// Takes a file through the page Annotate in two steps, between which a test asks a real origin.
import {Results} from '../assets/annotate/results.js';
import {appendedFile} from '../assets/annotate/save.js';
import {readTable} from '../assets/annotate/service.js';
import {Guard} from '../assets/files/spreadsheet.js';
import {inputOf} from './sent.mjs';

function sheetOf(text) {
  const rows = text
    .trim()
    .split('\n')
    .map((line) => ({cells: line.split('\t')}));
  return {sheet: {rows, width: rows[0].cells.length, merges: [], plainText: (cell) => cell}};
}

const open = ({Text, IsSheet}) => inputOf(IsSheet ? sheetOf(Text) : new Blob([Text]));

/** sentLines resolves to the text that the server gets. */
export const sentLines = async (visit) => (await open(visit)).variants.map(({sent}) => `${sent}\n`).join('');

/** savedTable resolves to the text of "Save my table with results", given the server's Response. */
export async function savedTable(visit) {
  const input = await open(visit);
  input.header.isEitherOrder = visit.EitherOrder;

  const results = new Results(input);
  results.add(readTable(visit.Response, 1, input.variants.length));

  const file = await appendedFile(results, {format: 'tsv', guard: new Guard(true), sheet: input.source.sheet});
  return file.text();
}
