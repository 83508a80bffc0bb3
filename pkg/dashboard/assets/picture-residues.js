// The colours of bases and amino acids.

const bases = [
  ['A', 'green'],
  ['C', 'blue'],
  ['G', 'yellow'],
  ['TU', 'red', 'T'],
];
const aminoAcids = [
  ['AVILMFWC', 'blue', 'hydrophobic'],
  ['KRH', 'red', 'basic'],
  ['DE', 'purple', 'acidic'],
  ['STNQY', 'green', 'polar'],
  ['GP', 'yellow', 'Gly, Pro'],
];

/** isProtein guesses the type of a sequence: over a tenth of its first letters are not bases. */
export function isProtein(sequence) {
  const letters = sequence.slice(0, 100_000).replace(/[^a-z]/gi, '');
  return letters.replace(/[acgtun]/gi, '').length > letters.length / 10;
}

/**
 * residuePainter draws the legend, and returns a function that draws a row of letters, 16 pixels high. That function
 * does not colour the letters that equal those of except. With onPaint(name, colour), the caller keeps the legend.
 */
export function residuePainter(sheet, protein, step, {onPaint} = {}) {
  const groups = (protein ? aminoAcids : bases).map(([letters, hue, name]) => [letters, sheet.tint(hue, 0.38), name]);
  const entries = groups.map(([letters, colour, name]) => [name ?? letters, colour]);
  const entryOf = new Map(groups.flatMap(([letters], i) => Array.from(letters, (letter) => [letter, entries[i]])));
  if (!onPaint) sheet.legend(entries);

  return (letters, x, y, except = '') => {
    for (let i = 0; i < letters.length; i++) {
      const letter = letters[i].toUpperCase();
      if (!entryOf.has(letter) || letter === except[i]?.toUpperCase()) continue;

      const [name, colour] = entryOf.get(letter);
      sheet.box(colour, x + i * step, y, step, 15);
      onPaint?.(name, colour);
    }
    sheet.letters(letters, x, y + 8, step);
  };
}
