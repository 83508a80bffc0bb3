// Finds the entries of a batch that have no result in a JSON response. This module does not use the DOM.
import {tidy} from '../shared/list.js';

/** absent returns {asked, missing}: the number of distinct IDs, and those that the response omits or maps to null. */
export function absent(ids, text) {
  const distinct = [...new Set(ids)];
  const response = text.toLowerCase();

  const missing = distinct.filter((id) => {
    const quoted = JSON.stringify(id.toLowerCase());
    if (response.includes(quoted)) return response.includes(`${quoted}:null`);

    const unversioned = quoted.replace(/\.\d+"$/, '"');
    return !response.includes(unversioned);
  });
  return {asked: distinct.length, missing};
}

/** absentVariants is like absent, for a response whose results repeat their line in the field "input". */
export function absentVariants(lines, text) {
  const inputs = [...text.matchAll(/"input" *: *("(?:[^"\\]|\\.)*")/g)].map((match) => JSON.parse(match[1]));
  const answered = new Set(inputs.map((input) => cellsOf(input).join('')));

  const variants = [...new Set(lines)].filter((line) => !isTitleRow(line));
  return {asked: variants.length, missing: variants.filter((line) => !isAnswered(line, answered))};
}

// cellsOf splits a line so that it compares equal to "input", in which the API changes separators, quotes and case.
function cellsOf(line) {
  return tidy(line)
    .toLowerCase()
    .split(/[\s,;"']+/)
    .filter((cell) => cell !== '' && cell !== '.');
}

const mostCellsOfVariant = 12;

// isAnswered also tries the first cells alone, because the API ignores the columns after an ID or a notation.
function isAnswered(line, answered) {
  const cells = cellsOf(line);
  if (answered.has(cells.join(''))) return true;

  return cells.slice(0, mostCellsOfVariant).some((_, last) => answered.has(cells.slice(0, last + 1).join('')));
}

const title = /^(chr|chrom|chromosome|contig|seqnames?|input|spdi|hgvs.*|(rs|snp|variant)?_?(id|name)?s?)$/;

function isTitleRow(line) {
  const cells = cellsOf(line);
  return title.test(cells[0] ?? '') && !cells.some((cell) => /^[0-9]+$/.test(cell));
}
