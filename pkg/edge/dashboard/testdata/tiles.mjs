// Tests assets/pictures/tiles.js. TestTiles runs this file.
import assert from 'node:assert/strict';
import {test} from 'node:test';
import {Tiles, cover, lengthOf, overlaps} from '../assets/pictures/tiles.js';

const layer = {sizes: [64, 256], mostTiles: 8, convert: (items) => items};
const sequenceLength = 5000;

// tilesOf returns Tiles that select from features by the rule of /overlap, and the list of their requests.
function tilesOf(features, check = () => {}) {
  const requests = [];
  async function fetchTile(place) {
    requests.push(place);
    check(place);
    return features.filter((f) => overlaps(f, place)).map((f) => ({...f}));
  }
  return {tiles: new Tiles(layer, sequenceLength, fetchTile), requests};
}

test('tiles are fixed, and end with the sequence', () => {
  assert.deepEqual(cover({start: 1, end: 64}, 64, 100), [{start: 1, end: 65}]);
  assert.deepEqual(cover({start: 65, end: 900}, 64, 100), [{start: 65, end: 100}]);
  assert.deepEqual(cover({start: 64, end: 65}, 64, 65), [
    {start: 1, end: 65},
    {start: 65, end: 65},
  ]);
});

test('each feature of a random view appears once', async () => {
  let seed = 1;
  function below(n) {
    seed = (seed * 48271) % 2147483647;
    return seed % n;
  }

  const features = Array.from({length: 200}, (_, id) => {
    const start = 1 + below(sequenceLength);
    return {id, start, end: Math.min(sequenceLength, start + below(700))};
  });
  const {tiles, requests} = tilesOf(features);

  for (let i = 0; i < 200; i++) {
    const start = 1 + below(sequenceLength);
    const view = {start, end: Math.min(sequenceLength, start + below(tiles.widest))};
    await tiles.load(view);

    const found = tiles.read(view);
    const inView = (list) => list.filter((f) => overlaps(f, view)).sort((a, b) => a.id - b.id);
    assert.equal(found.state, 'ready');
    assert.deepEqual(inView(found.features), inView(features));
  }
  assert.ok(requests.every((place) => place.start % 64 === 1));
});

test('an insertion between two tiles is found, and an exon once for each transcript', async () => {
  const features = [
    {id: 'insertion', start: 65, end: 64},
    {id: 'exon', Parent: 'a', start: 60, end: 70},
    {id: 'exon', Parent: 'b', start: 60, end: 70},
  ];
  const {tiles, requests} = tilesOf(features);
  const view = {start: 50, end: 80};

  await Promise.all([tiles.load(view), tiles.load({start: 51, end: 81})]);
  assert.deepEqual(tiles.read(view).features, features);
  assert.equal(requests.length, 2);
});

test('a feature across the origin has two parts', async () => {
  const tiles = new Tiles(layer, 100, async () => [{id: 'a', start: 90, end: 10}]);
  await tiles.load({start: 1, end: 100});

  assert.deepEqual(tiles.read({start: 1, end: 100}).features, [
    {id: 'a', start: 90, end: 100},
    {id: 'a', start: 1, end: 10},
  ]);
});

test('a long view sends no request', async () => {
  const {tiles, requests} = tilesOf([]);
  const view = {start: 1, end: tiles.widest + 1};

  await tiles.load(view);
  assert.equal(tiles.read(view).state, 'too long');
  assert.equal(requests.length, 0);
});

test('tiles shrink to the limit of the server', async () => {
  const {tiles} = tilesOf([{id: 'a', start: 5, end: 500}], (place) => {
    if (lengthOf(place) > 128) throw new Error('257 is greater than the maximum allowed length of 128.');
  });
  const view = {start: 1, end: 500};

  await tiles.load(view);
  assert.equal(tiles.read(view).state, 'ready');
  assert.equal(tiles.read(view).features.length, 1);
  assert.equal(tiles.widest, 64 * layer.mostTiles);
});

test('a failed tile is reported, and fetched again only on request', async () => {
  let down = true;
  const {tiles, requests} = tilesOf([], (place) => {
    if (down && place.start === 65) throw new Error('down');
  });
  const view = {start: 1, end: 100};
  assert.equal(tiles.read(view).state, 'loading');

  await tiles.load(view);
  await tiles.load(view);
  assert.equal(tiles.read(view).error.message, 'down');
  assert.equal(requests.length, 2);

  down = false;
  tiles.forgetFailures();
  await tiles.load(view);
  assert.equal(tiles.read(view).state, 'ready');
  assert.equal(requests.length, 3);
});
