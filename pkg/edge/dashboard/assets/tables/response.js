// Reads the response of /table, and sums up what it found. This module does not use the DOM.

/** linesOf yields the lines of a stream while they arrive, some at a time. */
export async function* linesOf(stream) {
  const reader = stream.pipeThrough(new TextDecoderStream()).getReader();
  let rest = '';

  for (let read = await reader.read(); !read.done; read = await reader.read()) {
    const lines = (rest + read.value).split('\n');
    rest = lines.pop();
    yield lines;
  }

  if (rest !== '') throw new Error('The response ends within a row.');
}

/** rowsOf yields the rows of a response in NDJSON. */
export async function* rowsOf(response) {
  for await (const lines of linesOf(response.body)) {
    for (const line of lines) yield JSON.parse(line);
  }
}

/**
 * sumUp reads rows with the columns input, match, gene_id and gene_name. It returns the number of rows and of distinct
 * inputs, the inputs for each value of match, those of several genes, and those that are a symbol in another case.
 */
export async function sumUp(rows) {
  const firstGene = new Map();
  const byMatch = new Map();
  const ambiguous = new Set();
  const inOtherCase = [];
  let rowCount = 0;

  for await (const {input, match, gene_id: gene, gene_name: symbol} of rows) {
    rowCount++;
    if (firstGene.has(input)) {
      if (firstGene.get(input) !== gene) ambiguous.add(input);
      continue;
    }

    firstGene.set(input, gene);
    if (!byMatch.has(match)) byMatch.set(match, []);
    byMatch.get(match).push(input);

    const isSymbol = match === 'symbol' && input.toLowerCase() === symbol?.toLowerCase();
    if (isSymbol && input !== symbol) inOtherCase.push({input, symbol});
  }
  return {rowCount, inputCount: firstGene.size, byMatch, ambiguous: [...ambiguous], inOtherCase};
}
