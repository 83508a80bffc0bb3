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
 * does not colour the letters that equal those of except.
 */
export function residuePainter(sheet, protein, step, {legend = true} = {}) {
  const groups = (protein ? aminoAcids : bases).map(([letters, hue, name]) => [letters, sheet.tint(hue, 0.38), name]);
  const colours = new Map(groups.flatMap(([letters, colour]) => Array.from(letters, (letter) => [letter, colour])));
  if (legend) sheet.legend(groups.map(([letters, colour, name]) => [name ?? letters, colour]));
  return (letters, x, y, except = '') => {
    for (let i = 0; i < letters.length; i++) {
      const letter = letters[i].toUpperCase();
      if (colours.has(letter) && letter !== except[i]?.toUpperCase())
        sheet.box(colours.get(letter), x + i * step, y, step, 15);
    }
    sheet.letters(letters, x, y + 8, step);
  };
}
