// Draws the blocks of a genomic alignment, or the pairs of a homology response, as coloured rows.
import {choice, pager} from './picture-controls.js';
import {
  capital,
  clamp,
  count,
  facts,
  groupBy,
  grouped,
  largest,
  number,
  objects,
  range,
  strandName,
  text,
  words,
} from '../shared/values.js';
import {isProtein, margin, measure, residuePainter, shorten} from './picture-sheet.js';

const step = 10; // width of a column
const mostRows = 250;
const mostLetters = 15_000; // on one page

const residues = (letters) => letters.replace(/[^a-z*]+/gi, '').length;

function rowOf(v, letters) {
  const [start, end, strand] = [v.start, v.end, v.strand].map(number);
  const place = start <= end ? `${text(v.seq_region)}:${range(start, end)}` : text(v.protein_id) || text(v.id);
  return {name: capital(words(v.species)), letters, start, end, strand, place};
}

export function subjects(value, parameters) {
  const rowsOf = (list, field) =>
    objects(list)
      .filter((v) => typeof v[field] === 'string' && v[field])
      .map((v) => rowOf(v, v[field]));
  const blocks = objects(value).map((block) => rowsOf(block.alignments, 'seq'));
  const pairs = objects(value?.data)
    .flatMap((gene) => objects(gene.homologies))
    .map((h) => rowsOf([h.source, h.target], 'align_seq'));
  const titleOf = (rows) => `Alignment of ${rows.map((r) => `${r.name} ${r.place}`).join(' and ')}`;
  return [...blocks, ...pairs]
    .filter((rows) => rows.length > 0)
    .map((rows) => ({
      title: titleOf(rows.length === 2 ? rows : [rows[0]]),
      open: (redraw) => open(rows, parameters.aligned !== '0', redraw),
    }));
}

function open(all, withGaps, redraw) {
  const rows = all.slice(0, mostRows);
  const length = largest(rows, (r) => r.letters.length);
  const aligned = withGaps && rows.every((r) => r.letters.length === length);
  const protein = isProtein(rows[0].letters);
  // A row that is joined from several segments has no continuous coordinates.
  for (const r of rows) r.located = residues(r.letters) === r.end - r.start + 1;
  const page = pager(length, 60 * clamp(Math.floor(mostLetters / rows.length / 60), 1, 20), redraw, {first: 1});
  const colour = choice('Colour', ['all letters', 'differences from row 1'], redraw);
  return {
    controls: [aligned ? colour : '', ...page.controls],
    draw(sheet) {
      const differences = colour.control.selectedIndex === 1;
      drawRows(sheet, rows, page, {protein, aligned, differences});
      return (
        `${count(all.length, 'sequence')}, ${count(length, 'column')}. ` +
        (aligned ? 'Bars show the share of rows with the most common letter.' : 'The sequences are not aligned.') +
        (differences ? ' Only differences from the first row are coloured.' : '') +
        page.note('columns') +
        (all.length > mostRows ? ` Showing the first ${mostRows} sequences.` : '')
      );
    },
  };
}

// positionOf returns the coordinate of a row's nth residue, counted from 1.
const positionOf = (row, n) => (!row.located ? n : row.strand < 0 ? row.end - n + 1 : row.start + n - 1);

function describe(row, column) {
  const letter = row.letters[column];
  const position = grouped(positionOf(row, residues(row.letters.slice(0, column + 1))));
  const content = residues(letter) ? `${letter} at ${row.located ? '' : 'residue '}${position}` : 'gap';
  return `Column ${grouped(column + 1)}: ${facts(content, row.name, row.place, strandName(row.strand))}`;
}

function drawRows(sheet, rows, page, {protein, aligned, differences}) {
  const paint = residuePainter(sheet, protein, step);
  const wide = sheet.width > 600;
  const labels = rows.map((r) => shorten(r.name, wide ? 190 : 110));
  const left = margin + Math.ceil(largest(labels, measure)) + 8;
  const room = (sheet.width - left - margin - (wide ? 70 : 0)) / step;
  const columns = [60, 30, 20].find((n) => n <= room) ?? 10;
  const passed = rows.map((r) => residues(r.letters.slice(0, page.from)));
  for (let from = page.from; from < page.to; from += columns) {
    const to = Math.min(page.to, from + columns);
    const parts = rows.map((r) => r.letters.slice(from, to));
    for (let n = from + 10; n <= to; n += 10) {
      const x = left + (n - from) * step;
      sheet.text(grouped(n), x, sheet.y + 4, {anchor: 'end', size: 10, colour: 'soft'});
      sheet.line('soft', 'M', x - 4.5, sheet.y + 10, 'v3');
    }
    sheet.y += 14;
    rows.forEach((row, r) => {
      sheet.text(labels[r], margin, sheet.y + 8, {italic: true});
      paint(parts[r], left, sheet.y, differences ? parts[0] : '');
      for (let i = 0; i < parts[r].length; i++)
        sheet.mark(left + i * step, sheet.y, step, 16, () => describe(row, from + i));
      passed[r] += residues(parts[r]);
      if (wide && residues(parts[r]))
        sheet.text(grouped(positionOf(row, passed[r])), left + (to - from) * step + 6, sheet.y + 8, {
          size: 10,
          colour: 'soft',
        });
      sheet.y += 16;
    });
    if (aligned) drawConservation(sheet, parts, left);
    sheet.y += 26;
  }
  sheet.y -= 12;
}

function drawConservation(sheet, parts, left) {
  const colour = sheet.tint('soft', 0.55);
  for (let i = 0; i < parts[0].length; i++) {
    const letters = groupBy(parts.map((part) => part[i]).filter(residues), (letter) => letter.toUpperCase());
    const height = (12 * largest([...letters.values()], (same) => same.length)) / parts.length;
    if (height > 0) sheet.box(colour, left + i * step + 1, sheet.y + 14 - height, step - 2, height);
  }
}
