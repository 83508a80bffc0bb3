// The legend of the tracks. Each shape gets its colour from here, so the legend names what is drawn and nothing else.
import {groupBy} from './picture-data.js';
import {margin, measure} from './picture-sheet.js';

const byName = new Intl.Collator('en').compare;

export class Legend {
  #entries = new Map();

  /** use lists a symbol below the name of its group, and returns its colour. See Sheet.symbol for the forms. */
  use({group = '', colour}, label, form = 'swatch') {
    this.#entries.set(`${group}\n${label}`, {group, colour, label, form});
    return colour;
  }

  /** draw writes the legend in the unused space. Its order does not depend on the order of the drawing. */
  draw(sheet) {
    if (this.#entries.size === 0) return;

    const entries = [...this.#entries.values()].sort((a, b) => byName(b.group, a.group) || byName(a.label, b.label));
    const widthOf = (entry) => measure(entry.label) + 28;
    let x = margin;

    function makeRoom(width) {
      if (x === margin || x + width <= sheet.width) return;
      x = margin;
      sheet.y += 18;
    }

    sheet.y += 8;
    sheet.line('grid', 'M', margin, sheet.y - 0.5, 'H', sheet.width - margin);
    sheet.y += 6;

    for (const [group, members] of groupBy(entries, (entry) => entry.group)) {
      const heading = group ? measure(`${group}:`) + 8 : 0;
      makeRoom(members.reduce((sum, entry) => sum + widthOf(entry), heading));
      if (group) sheet.text(`${group}:`, x, sheet.y + 8);
      x += heading;

      for (const entry of members) {
        makeRoom(widthOf(entry));
        sheet.symbol(entry.colour, entry.form, x + 6, sheet.y + 8);
        sheet.text(entry.label, x + 16, sheet.y + 8, {colour: 'soft'});
        x += widthOf(entry);
      }
      x += 16;
    }
    sheet.y += 14;
  }
}
