// Draws linkage disequilibrium as a heat map: a matrix for a region, and rows for one variant or one pair.
import {pager} from './picture-controls.js';
import {clamp, count, facts, groupBy, largest, number, objects, text} from '../shared/values.js';
import {margin, measure, shorten, textOn} from './picture-sheet.js';

const matrixSize = 60; // variants at a time
const listSize = 200;
const measures = [
  {name: 'r²', field: 'r2', colour: 'red'},
  {name: 'D′', field: 'dPrime', colour: 'blue'},
];

export function subjects(value, parameters) {
  const pairs = objects(value)
    .map((v) => ({
      a: text(v.variation1) || parameters.id,
      b: text(v.variation2) || text(v.variation),
      population: text(v.population_name),
      r2: number(v.r2),
      dPrime: number(v.d_prime),
    }))
    .filter((p) => p.a && p.b && p.r2 >= 0 && p.dPrime >= 0);
  if (pairs.length === 0) return [];
  const title = (...parts) => `Linkage disequilibrium: ${facts(...parts)}`;
  const {id, id1, id2, region} = parameters;
  if (id1)
    return [
      {title: title(`${id1} and ${id2}`), open: (redraw) => rows(pairs, 'population', (p) => p.population, redraw)},
    ];
  const byPopulation = groupBy(pairs, (p) => p.population);
  return Array.from(byPopulation, ([population, list]) => ({
    title: title(id || region, population),
    open: (redraw) => (id ? rows(list, 'variant', (p) => (p.b === id ? p.a : p.b), redraw) : matrix(list, redraw)),
  }));
}

// A value of 0 keeps some colour, to differ from a missing pair.
const shade = (sheet, m, value) => sheet.tint(m.colour, 0.1 + 0.9 * Math.min(1, value).toFixed(2));

function drawScales(sheet) {
  measures.forEach((m, n) => {
    const x = margin + 18 + n * 130;
    sheet.text(m.name, x - 18, sheet.y + 7);
    for (let i = 0; i <= 10; i++) sheet.box(shade(sheet, m, i / 10), x + i * 8, sheet.y + 2, 8, 10);
    for (const v of [0, 0.5, 1])
      sheet.text(String(v), x + 4 + v * 80, sheet.y + 20, {anchor: 'middle', size: 10, colour: 'soft'});
  });
  sheet.y += 36;
}

function drawCell(sheet, pair, m, x, y, width, height) {
  const value = pair[m.field];
  sheet.box(shade(sheet, m, value), x, y, width - 1, height - 1);
  const style = {anchor: 'middle', size: 10, colour: textOn(shade(sheet, m, value))};
  if (width >= 26) sheet.text(value.toFixed(2), x + (width - 1) / 2, y + height / 2, style);
  const describe = () => `${pair.a} and ${pair.b}: ${facts(`r² ${pair.r2}`, `D′ ${pair.dPrime}`, pair.population)}`;
  sheet.mark(x - 0.5, y - 0.5, width, height, describe);
}

function rows(pairs, noun, labelOf, redraw) {
  pairs.sort((p, q) => q.r2 - p.r2);
  const page = pager(pairs.length, listSize, redraw);
  return {
    controls: page.controls,
    draw(sheet) {
      drawScales(sheet);
      const shown = pairs.slice(page.from, page.to);
      const labels = shown.map((p) => shorten(labelOf(p), sheet.width - 126));
      const indent = Math.ceil(largest(labels, measure)) + 6;
      const columns = Math.max(1, Math.floor(sheet.width / (indent + 120)));
      const length = Math.min(shown.length, Math.max(10, Math.ceil(shown.length / columns)));
      shown.forEach((pair, i) => {
        const x = margin + indent + Math.floor(i / length) * (indent + 120);
        const y = sheet.y + 18 + (i % length) * 20;
        sheet.text(labels[i], x - 6, y + 10, {anchor: 'end'});
        measures.forEach((m, n) => {
          if (i % length === 0) sheet.text(m.name, x + n * 48 + 24, y - 10, {anchor: 'middle'});
          drawCell(sheet, pair, m, x + n * 48, y, 48, 20);
        });
      });
      sheet.y += 18 + length * 20;
      return `${count(pairs.length, noun)}, highest r² first.${page.note(`${noun}s`)}`;
    },
  };
}

// order sorts the variants so that the first of each pair precedes the second. The response has no positions.
function order(pairs, byFirst) {
  const waiting = new Map();
  for (const {a, b} of pairs) waiting.set(a, waiting.get(a) ?? 0).set(b, (waiting.get(b) ?? 0) + 1);
  const ready = [...waiting.keys()].filter((name) => waiting.get(name) === 0).reverse();
  const sorted = [];
  while (ready.length > 0) {
    sorted.push(ready.pop());
    for (const {b} of byFirst.get(sorted.at(-1)) ?? []) {
      waiting.set(b, waiting.get(b) - 1);
      if (waiting.get(b) === 0) ready.push(b);
    }
  }
  return [...new Set([...sorted, ...waiting.keys()])]; // variants in a cycle come last
}

function matrix(pairs, redraw) {
  const byFirst = groupBy(pairs, (p) => p.a);
  const variants = order(pairs, byFirst);
  const page = pager(variants.length, matrixSize, redraw, {step: matrixSize / 2});
  return {
    controls: page.controls,
    draw(sheet) {
      drawScales(sheet);
      const names = variants.slice(page.from, page.to);
      const labels = names.map((name) => shorten(name, 170));
      const indent = Math.ceil((largest(labels, measure) * 11) / 12) + 6;
      const [left, top] = [margin + indent, sheet.y + indent];
      const cell = clamp(Math.floor((sheet.width - left - margin) / names.length), 12, 30);
      names.forEach((name, i) => {
        sheet.text(labels[i], left - 6, top + (i + 0.5) * cell, {anchor: 'end', size: 11});
        sheet.text(labels[i], left + (i + 0.5) * cell, top - 6, {upright: true, size: 11});
        sheet.box('grid', left + i * cell, top + i * cell, cell - 1, cell - 1);
        const partners = new Map(byFirst.get(name)?.map((p) => [p.b, p]));
        names.forEach((other, j) => {
          if (i === j || !partners.has(other)) return;
          const [near, far] = [Math.min(i, j) * cell, Math.max(i, j) * cell];
          drawCell(sheet, partners.get(other), measures[0], left + near, top + far, cell, cell);
          drawCell(sheet, partners.get(other), measures[1], left + far, top + near, cell, cell);
        });
      });
      const side = names.length * cell;
      for (let at = -0.5; at < side; at += cell)
        sheet.line('grid', 'M', left, top + at, 'h', side, 'M', left + at, top, 'v', side);
      sheet.width = Math.max(sheet.width, left + side + margin);
      sheet.y = top + side;
      return (
        `${count(pairs.length, 'pair')} of ${count(variants.length, 'variant')}: r² below the diagonal, D′ above. ` +
        'Blank pairs are not in the response. The order of variants is inferred from the pairs.' +
        page.note('only the pairs among variants')
      );
    },
  };
}
