// Reads a text as the page Tables does.
import {Guard} from '../assets/files/spreadsheet.js';
import {readInSteps, sampleOf} from '../assets/tables/ids.js';
import {appendedFile} from '../assets/tables/save.js';

export const readIDs = (text, column, answers) => [...readInSteps(sampleOf(text), {column, ...answers})].at(-1);

/** savedText returns the visitor's table as TSV. By default, the server finds a gene named after each cell. */
export async function savedText(reading, rows) {
  const {ids} = reading;
  rows ??= ids.map((input, i) => ({input, match: 'symbol', item: i + 1, gene_id: `gene of ${input}`}));

  const file = await appendedFile(reading, {ids, columns: ['gene_id'], rows}, {format: 'tsv', guard: new Guard(true)});
  return file.text();
}
