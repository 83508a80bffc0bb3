// Works through long lists in slices. Between two slices, the browser handles input and paints.

const sliceLength = 5000;

const pause = () => new Promise((resume) => setTimeout(resume));

/** mapInSlices resolves to list.map(convert). convert gets only the item. */
export async function mapInSlices(list, convert) {
  const converted = [];

  for (const item of list) {
    converted.push(convert(item));
    if (converted.length % sliceLength === 0) await pause();
  }
  return converted;
}

/** sortInSlices resolves to a sorted copy of a list. Equal items keep their order. */
export async function sortInSlices(list, compare) {
  if (list.length <= sliceLength) return [...list].sort(compare);

  const middle = list.length >> 1;
  const first = await sortInSlices(list.slice(0, middle), compare);
  const second = await sortInSlices(list.slice(middle), compare);
  await pause();

  // Browsers sort by merging, so two sorted halves take linear time.
  return first.concat(second).sort(compare);
}
