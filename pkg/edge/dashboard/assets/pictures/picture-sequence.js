// Draws a sequence with positions, and DNA with its codons and their translation.
import {choice, pager} from './picture-controls.js';
import {count, facts, grouped, largest, objects, strandName, text} from '../shared/values.js';
import {isProtein, margin, measure, residuePainter} from './picture-sheet.js';

const pageSize = 1800;

// NCBI translation tables 1 to 5, with the codons in TCAG order.
const codes = {
  standard: 'FFLLSSSSYY**CC*WLLLLPPPPHHQQRRRRIIIMTTTTNNKKSSRRVVVVAAAADDEEGGGG',
  'vertebrate mitochondrial': 'FFLLSSSSYY**CCWWLLLLPPPPHHQQRRRRIIMMTTTTNNKKSS**VVVVAAAADDEEGGGG',
  'yeast mitochondrial': 'FFLLSSSSYY**CCWWTTTTPPPPHHQQRRRRIIMMTTTTNNKKSSRRVVVVAAAADDEEGGGG',
  'mould and Mycoplasma': 'FFLLSSSSYY**CCWWLLLLPPPPHHQQRRRRIIIMTTTTNNKKSSRRVVVVAAAADDEEGGGG',
  'invertebrate mitochondrial': 'FFLLSSSSYY**CCWWLLLLPPPPHHQQRRRRIIMMTTTTNNKKSSSSVVVVAAAADDEEGGGG',
};

function translate(codon, code) {
  const [a, b, c] = Array.from(codon.toUpperCase(), (base) => 'TCAG'.indexOf(base));
  return Math.min(a, b, c) >= 0 ? code[16 * a + 4 * b + c] : 'X';
}

/** parsers convert other formats to the form of the JSON response. */
export const parsers = {
  'text/plain': (body) => body.split('\n').map((seq) => ({seq})),
  'text/x-fasta': (body) =>
    body.split(/^>/m).map((record) => {
      const [header] = record.split('\n', 1);
      const [id, desc] = header.split(' ', 2);
      return {id, desc, seq: record.slice(header.length).replace(/\s+/g, '')};
    }),
};

/**
 * subjects returns the sequences of a response. For a CDS, parameters.protein may give its residues. No response tells
 * the genetic code or an edit such as selenocysteine, so other DNA is translated only when the reader asks.
 */
export const subjects = (value, parameters) =>
  objects(value)
    .filter((v) => typeof v.seq === 'string' && v.seq)
    .map((v) => ({
      title: `Sequence ${text(v.id) || parameters.id || parameters.region || ''}`.trim(),
      open: (redraw) => open(v, parameters, redraw),
    }));

// locate reads a name such as chromosome:GRCh38:7:100:200:-1. If no name fits the length, positions count from 1.
function locate(v) {
  for (const name of [v.desc, v.id]) {
    const [, region, start, end, strand] = /([^:]+):(-?\d{1,12}):(\d{1,12}):(-?1)$/.exec(text(name)) ?? [];
    if (end - start + 1 === v.seq.length)
      return {region, first: Number(strand < 0 ? end : start), direction: Number(strand)};
  }
  return {first: 1, direction: 1};
}

function open(v, parameters, redraw) {
  const protein = v.molecule ? v.molecule === 'protein' : parameters.type === 'protein' || isProtein(v.seq);
  const place = locate(v);
  const page = pager(v.seq.length, pageSize, redraw, place);
  const frames = choice('Codons', ['off', 'frame 1', 'frame 2', 'frame 3'], redraw, parameters.protein ? 1 : 0);
  const code = choice('Code', Object.keys(codes), redraw);
  const unit = protein ? 'amino acid' : 'base';
  return {
    controls: [...(protein ? [] : [frames, code]), ...page.controls],
    draw(sheet) {
      const frame = frames.control.selectedIndex;
      const residues = frame === 1 && parameters.protein;
      code.hidden = frame === 0 || Boolean(residues);
      drawRows(sheet, {letters: v.seq, protein, frame, residues, code: codes[code.control.value], ...place}, page);

      const translation = residues
        ? 'The amino acids are those of the transcript’s protein'
        : `Frame ${frame} is translated with the ${code.control.value} code`;
      return (
        `${count(v.seq.length, unit)}. Positions ` +
        (place.region
          ? `are on sequence region ${place.region}, ${strandName(place.direction)}.`
          : 'count from the first letter.') +
        (frame ? ` ${translation}; * is a stop codon.` : '') +
        page.note(`${unit}s`)
      );
    },
  };
}

// codonAt returns the complete codon that contains letter i, or null.
function codonAt({letters, frame, residues, code}, i) {
  const index = Math.floor((i - frame + 1) / 3);
  const start = 3 * index + frame - 1;
  if (frame === 0 || index < 0 || start + 3 > letters.length) return null;
  const bases = letters.slice(start, start + 3);
  const aminoAcid = residues ? (residues[index] ?? '*') : translate(bases, code);
  return {index, start, bases, aminoAcid};
}

function drawRows(sheet, sequence, page) {
  const {letters, frame} = sequence;
  const position = (i) => grouped(sequence.first + i * sequence.direction);
  const left = margin + Math.ceil((largest([page.from, page.to].map(position), measure) * 10) / 12) + 8;
  const room = sheet.width - left - margin;
  const columns = [60, 30].find((n) => n * 8 <= room) ?? 15;
  const step = Math.min(13, Math.floor(room / columns));
  const paint = residuePainter(sheet, sequence.protein, step);
  const small = {anchor: 'end', size: 10, colour: 'soft'};
  const special = {M: sheet.tint('green', 0.5), '*': sheet.tint('red', 0.55)};
  for (let from = page.from; from < page.to; from += columns) {
    const to = Math.min(page.to, from + columns);
    const y = sheet.y + 14;
    let translation = '';
    let firstMiddle;
    sheet.text(position(from), left - 6, y + 8, small);
    paint(letters.slice(from, to), left, y);
    for (let i = from; i < to; i++) {
      const x = left + (i - from) * step;
      const codon = codonAt(sequence, i);
      if (i - from >= 3 && (sequence.first + i * sequence.direction) % 10 === 0) {
        sheet.text(position(i), x + step, y - 9, small);
        sheet.line('soft', 'M', x + step / 2, y - 4, 'v3');
      }
      const about = () => codon && `codon ${grouped(codon.index + 1)}: ${codon.bases} → ${codon.aminoAcid}`;
      sheet.mark(x, y, step, 16, () => facts(`${letters[i]} at ${position(i)}`, about()));
      if (!codon) continue;
      sheet.box(special[codon.aminoAcid] ?? 'grid', x, y + 17, step - (i === codon.start + 2 ? 2 : 0), 15);
      if (i !== codon.start + 1) continue;
      firstMiddle ??= x;
      translation += codon.aminoAcid;
    }
    sheet.letters(translation, firstMiddle - step, y + 25, 3 * step);
    sheet.y += frame ? 54 : 36;
  }
}
