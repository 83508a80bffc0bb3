// Shows the first rows of the visitor's own table, on the pages Annotate and Tables.
import {el} from '../shared/base.js';
import {cellOf} from './rows.js';

export const shownRows = 4;
const longestCell = 200;

/** titleOf names a column, also one without a title. */
export const titleOf = (titles, column) =>
  titles[column] || (column === 0 && titles.some(Boolean) ? '(row names)' : `(column ${column + 1})`);

/** columnCells returns the elements of a column's title and first cells. */
export function columnCells(titles, rows, column) {
  const texts = [titleOf(titles, column), ...rows.slice(0, shownRows).map((row) => cellOf(row, column))];
  return texts.map((text) => text.slice(0, longestCell)).map((title, i) => el(i ? 'span' : 'b', {title}, title));
}

/** revealChosen scrolls to the first chosen column, unless all are in sight. covered is a width at the right. */
export function revealChosen(view, covered = 0) {
  const chosen = [...view.querySelectorAll('.read')];
  const isCut = chosen.some((column) => column.offsetLeft + column.offsetWidth > view.clientWidth - covered);
  view.scrollLeft = isCut ? chosen[0].offsetLeft : 0;
}
