// Takes a file through the page Annotate in three steps, between which a test asks a real origin.
import {resultsAlone} from '../assets/annotate/alone.js';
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

const linesOf = ({variants}) => variants.map(({sent}) => `${sent}\n`).join('');

/** sentLines resolves to the text that the server gets. */
export const sentLines = async (visit) => linesOf(await open(visit));

async function resultsOf(visit) {
  const input = await open(visit);
  input.header.isEitherOrder = visit.EitherOrder;

  const results = new Results(input);
  results.add(readTable(visit.Response, 1, input.variants.length));
  results.alone = resultsAlone(results);
  return results;
}

/** sentAlleles resolves to the text that the server gets after its Response. */
export const sentAlleles = async (visit) => linesOf((await resultsOf(visit)).alone.input);

/** savedTable resolves to the text of "Save my table with results", given Response and ResponseToAlleles. */
export async function savedTable(visit) {
  const results = await resultsOf(visit);
  const {alone, input} = results;
  if (!alone.isComplete) alone.add(readTable(visit.ResponseToAlleles, 1, alone.input.variants.length));

  const file = await appendedFile(results, {format: 'tsv', guard: new Guard(true), sheet: input.source.sheet});
  return file.text();
}
