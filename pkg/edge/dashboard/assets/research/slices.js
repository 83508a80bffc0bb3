// Works through long lists in slices. Between two slices, the browser handles input and paints.

const sliceLength = 5000;

/** pause ends the current task. */
export const pause = () => new Promise((resume) => setTimeout(resume));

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

const textLength = 1_000_000; // characters parsed at a time

/**
 * parseInSlices resolves to the JSON object in a response. It slices a long list in the last field, if its objects
 * begin with an ID and have no spaces between them. Any other response is parsed at once.
 */
export async function parseInSlices(response, field) {
  const source = (await response.text()).trimEnd();
  const opening = `"${field}":[`;
  const start = source.indexOf(opening) + opening.length;

  const mayFit = source.length > textLength && start >= opening.length && source.endsWith(']}');
  if (!mayFit) return JSON.parse(source);

  try {
    const value = JSON.parse(`${source.slice(0, start)}]}`);

    for (let from = start; from < source.length - 2;) {
      const border = source.indexOf('},{"id":', from + textLength);
      const to = border < 0 ? source.length - 2 : border + 1;

      await pause();
      for (const item of JSON.parse(`[${source.slice(from, to)}]`)) value[field].push(item);
      from = to + 1;
    }
    return value;
  } catch {
    return JSON.parse(source); // a slice that begins or ends in the wrong place is not valid JSON
  }
}
