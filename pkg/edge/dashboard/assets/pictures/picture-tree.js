// Draws a gene tree, or a CAFE tree of gene gains and losses.
import {button} from '../shared/base.js';
import {choice, field} from './picture-controls.js';
import {
  count,
  facts,
  grouped,
  isObject,
  largest,
  named,
  number,
  objects,
  roundStep,
  text,
  words,
} from '../shared/values.js';
import {margin, measure, shorten} from './picture-sheet.js';

const rowHeight = 17;
const mostRows = 2000; // a larger tree starts with its small clades collapsed
const mostNodes = 40_000;
const symbols = new Map([
  ['speciation', ['blue', 'dot']],
  ['duplication', ['red', 'square']],
  ['dubious', ['yellow', 'diamond']],
  ['gene split', ['purple', 'up']],
  ['expansion', ['green', 'up']],
  ['contraction', ['red', 'down']],
]);

export function subjects(value, parameters) {
  if (!isObject(value?.tree)) return [];
  const cafe = 'n_members' in value.tree;
  const query = parameters.symbol || parameters.id || '';
  const title = `${cafe ? 'Gene gain and loss tree' : 'Gene tree'} ${text(value.id) || query}`.trim();
  return [{title, open: (redraw) => open(flatten(value.tree, cafe ? cafeNode : geneNode), cafe, query, redraw)}];
}

function geneNode(v) {
  const species = text(v.taxonomy?.scientific_name);
  const name = [text(v.sequence?.name), text(v.id?.accession)].filter(Boolean).join(' ');
  const event = words(v.events?.type);
  const about = facts(
    species,
    text(v.taxonomy?.common_name),
    event,
    name,
    text(v.sequence?.id?.[0]?.accession),
    text(v.sequence?.location),
    named('branch length', v.branch_length),
    named('bootstrap', v.confidence?.bootstrap),
    named('duplication confidence', v.confidence?.duplication_confidence_score),
  );
  return {species, name, event, about, length: Math.max(0, number(v.branch_length) || 0)};
}

function cafeNode(v) {
  const species = text(v.tax?.scientific_name) || text(v.name);
  const members = number(v.n_members) || 0;
  const event = number(v.is_expansion) ? 'expansion' : number(v.is_contraction) ? 'contraction' : '';
  const significant = number(v.is_node_significant) > 0;
  const about = facts(
    species,
    text(v.tax?.common_name),
    count(members, 'gene'),
    event,
    named('p =', v.pvalue),
    significant && 'significant',
  );
  return {species, name: '', size: `${members}${significant ? '*' : ''}`, event, about, length: 0};
}

// flatten lists the nodes, parents first. It does not recurse, because a tree can be thousands of levels deep.
function flatten(root, read) {
  const nodes = [];
  for (const stack = [[root]]; stack.length > 0;) {
    if (nodes.length === mostNodes) throw new RangeError(`the tree has more than ${grouped(mostNodes)} nodes`);
    const [v, parent] = stack.pop();
    const node = {...read(v), parent, children: [], leaves: 0};
    node.depth = parent ? parent.depth + node.length : 0;
    parent?.children.push(node);
    nodes.push(node);
    for (const child of objects(v.children).reverse()) stack.push([child, node]);
  }
  for (const node of nodes.toReversed()) {
    node.leaves ||= 1;
    if (node.parent) node.parent.leaves += node.leaves;
  }
  return nodes;
}

const isTip = (node) => node.collapsed || node.children.length === 0;

function visible(nodes) {
  for (const node of nodes) node.hidden = node.parent?.hidden || node.parent?.collapsed;
  return nodes.filter((node) => !node.hidden);
}

// search highlights the leaves that contain a text, expands their ancestors and returns their number.
function search(nodes, wanted) {
  for (const n of nodes)
    n.found = wanted !== '' && n.children.length === 0 && n.about.toLowerCase().includes(wanted.toLowerCase());
  const found = nodes.filter((n) => n.found);
  const path = new Set(found);
  for (const n of path) {
    n.collapsed = false;
    if (n.parent) path.add(n.parent);
  }
  return found.length;
}

function open(nodes, cafe, query, redraw) {
  const collapse = (size) => nodes.forEach((n) => (n.collapsed = n.children.length > 0 && n.leaves <= size));
  for (let size = 2; visible(nodes).filter(isTip).length > mostRows; size *= 2) collapse(size);
  let found = search(nodes, query);
  let wanted = found ? query : '';
  const find = (typed) => {
    [wanted, found] = [typed, search(nodes, typed)];
    redraw({top: true});
  };
  const hasLengths = nodes.some((n) => n.depth > 1e-9);
  const branches = choice('Branches', ['to scale', 'aligned'], redraw);
  const expand = button('Expand all', () => {
    collapse(0);
    redraw();
  });
  return {
    controls: [
      field('Find', find, {value: wanted, placeholder: 'species or gene'}),
      hasLengths ? branches : '',
      expand,
    ],
    action: 'collapses or expands a clade',
    draw(sheet) {
      const shown = visible(nodes);
      const scaled = hasLengths && branches.control.selectedIndex === 0;
      sheet.legend([...symbols].filter(([event]) => shown.some((n) => n.event === event)).map((entry) => entry.flat()));
      layOut(sheet, shown, scaled);
      for (const node of shown) drawNode(sheet, node, redraw);
      const collapsed = shown.filter((n) => n.collapsed).length;
      const duplications = nodes.filter((n) => n.event === 'duplication').length;
      return [
        cafe
          ? `${grouped(nodes[0].leaves)} species. Numbers are gene counts; * marks a significant change.`
          : `${count(nodes[0].leaves, 'gene')}, ${count(duplications, 'duplication')}.`,
        !scaled && 'Branches are not to scale.',
        collapsed && `${count(collapsed, 'clade')} collapsed.`,
        wanted && `${grouped(found)} highlighted for “${wanted}”.`,
      ]
        .filter(Boolean)
        .join(' ');
    },
  };
}

// layOut sets the position and labels of each node, and draws the scale bar.
function layOut(sheet, nodes, scaled) {
  const tips = nodes.filter(isTip);
  const top = sheet.y + (scaled ? 22 : 0);
  tips.forEach((tip, i) => {
    const note = tip.collapsed ? `(${grouped(tip.leaves)} collapsed)` : (tip.size ?? tip.name);
    tip.y = top + i * rowHeight + 8.5;
    tip.labels = [shorten(tip.species, 260), shorten(note, 300)];
    tip.indent = tip.collapsed ? 26 : 8;
    tip.noteAt = tip.indent + measure(tip.labels[0]) + 6;
    tip.room = tip.noteAt + measure(tip.labels[1]) + 2;
  });
  for (const node of nodes.toReversed()) {
    node.level = isTip(node) ? 0 : largest(node.children, (c) => c.level) + 1;
    if (!isTip(node)) node.y = (node.children[0].y + node.children.at(-1).y) / 2;
  }
  const left = margin + 16;
  const labels = largest(tips, (tip) => tip.room);
  const levels = nodes[0].level || 1;
  const least = scaled ? 140 : Math.min(1200, levels * 8);
  const span = Math.max(least, sheet.width - left - labels - margin);
  const deepest = Math.max(
    1e-9,
    largest(nodes, (n) => n.depth),
  );
  for (const node of nodes)
    node.x = left + Math.floor(span * (scaled ? node.depth / deepest : (nodes[0].level - node.level) / levels)) - 0.5;
  if (scaled && nodes.length > 1) {
    const step = roundStep(deepest / 10);
    const length = (span * step) / deepest;
    sheet.line('soft', 'M', margin + 0.5, sheet.y, 'v7m0-3.5h', length, 'm0-3.5v7');
    sheet.text(`${step} substitutions per site`, margin + length + 8, sheet.y + 4, {colour: 'soft'});
  }
  sheet.width = Math.max(sheet.width, largest(tips, (tip) => tip.x + tip.room) + margin);
  sheet.y = top + tips.length * rowHeight;
}

function drawNode(sheet, node, redraw) {
  const {x, y} = node;
  sheet.line('soft', 'M', node.parent?.x ?? margin, y, 'H', x);
  if (symbols.has(node.event)) sheet.symbol(...symbols.get(node.event), x, y);
  if (node.collapsed) sheet.shape('soft', 'M', x + 4, y, 'l18-6v12');
  if (node.found) sheet.box(sheet.tint('yellow', 0.25), x + 6, y - 8, node.room - 6, 16);
  if (isTip(node)) {
    sheet.text(node.labels[0], x + node.indent, y, {italic: !node.collapsed});
    sheet.text(node.labels[1], x + node.noteAt, y, {colour: 'soft'});
  } else {
    sheet.line('soft', 'M', x, node.children[0].y, 'V', node.children.at(-1).y);
    const fits = node.size && (!node.parent || x - node.parent.x > measure(node.size) + 3);
    if (fits) sheet.text(node.size, x - 4, y - 6, {anchor: 'end', size: 10, colour: 'soft'});
  }
  const inner = node.children.length > 0;
  const describe = () => facts(node.about, inner && `clade of ${grouped(node.leaves)}`, node.collapsed && 'collapsed');
  const act = () => {
    node.collapsed = inner && !node.collapsed;
    redraw();
  };
  sheet.mark(x - 8, y - 8, 8 + (isTip(node) ? node.room : 8), 16, describe, {
    key: node,
    sides: [node.parent, node.children[0]],
    act,
    reveal: node.found,
  });
}
