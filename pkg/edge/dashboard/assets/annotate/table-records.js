// Makes records of VCF from rows whose titles begin with CHROM, POS, ID, REF and ALT. table_vcf.go and table_repeat.go
// of pkg/origin/ensembl/vep/input do the same.
import {isMarked} from '../files/table.js';
import {valueOf} from './choice.js';
import {fixedColumns} from './line.js';
import {allele, isNumber, wholeNumber} from './outgoing.js';
import {readsVCFSite} from './records.js';

/**
 * @import {Row} from '../files/rows.js'
 * @typedef {{titles: string[], recordOf: (row: Row) => string[] | null}} RecordForm
 */

/**
 * siteOfRow returns the columns CHROM to ALT as VCF has them, whatever R or a spreadsheet has made of them. A row
 * without a position or an ALT gives null.
 * @type {(row: Row) => string[] | null}
 */
export function siteOfRow(row) {
  const [chr, place, id, ref, alt] = [0, 1, 2, 3, 4].map((column) => valueOf(row, column));
  const pos = wholeNumber(place);
  if (!isNumber(pos) || !alt) return null;

  return [chr, pos, id.replaceAll(' ', '_'), allele(ref), allele(alt)].map((cell) => cell || '.');
}

/**
 * recordFormOf returns how a table that was a VCF file is written as one again, or null for another table. Its titles
 * tell which column is QUAL, FILTER or FORMAT.
 * @type {(choice: import('./choice.js').Choice) => RecordForm | null}
 */
export function recordFormOf(choice) {
  const {titles, header} = choice.table;
  const [qual, filter, format] = ['QUAL', 'FILTER', 'FORMAT'].map((name) =>
    titles.findIndex((title) => title.toUpperCase() === name),
  );
  if (!readsVCFSite(choice) || (format < 0 && !isMarked(header))) return null;

  const further = format < 0 ? [] : [...titles.keys()].slice(format);

  /** @param {Row} row */
  function recordOf(row) {
    const site = siteOfRow(row);
    if (!site) return null;

    // A symbol such as <DEL> has its end in INFO.
    const end = site.at(-1).startsWith('<') ? wholeNumber(valueOf(row, choice.at.end)) : '';
    const info = [isNumber(end) && `END=${end}`, valueOf(row, choice.at.info)].filter(Boolean).join(';');

    const call = [valueOf(row, qual).replace(',', '.'), valueOf(row, filter).replaceAll(' ', '_'), info];
    return [...site, ...call, ...further.map((column) => valueOf(row, column))].map((cell) => cell || '.');
  }
  return {titles: [...fixedColumns, ...further.map((column) => titles[column])], recordOf};
}
