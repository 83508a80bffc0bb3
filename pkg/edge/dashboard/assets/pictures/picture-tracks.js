// Shows features along the genome, with one track for each feature type. The reader can move the view and zoom.
import {button} from '../shared/base.js';
import {readPlace} from '../shared/place.js';
import {enable, steps} from './picture-controls.js';
import {capital, clamp, count, facts, groupBy, isObject, objects, range} from '../shared/values.js';
import {extent, fromLookup, fromOverlap} from './picture-features.js';
import {margin} from './picture-sheet.js';
import {drawTracks} from './picture-track-drawing.js';

const mostTracks = 30;
const leastSpan = 20; // bases in view
const zoomStep = 3;

export function subjects(value, parameters) {
  const subject = (title, features, whole) => ({title, open: (redraw) => browse(sourceOf(features, whole), redraw)});
  if (isObject(value))
    return objects('object_type' in value ? value : Object.values(value))
      .map(fromLookup)
      .filter((list) => list.length > 0)
      .map((list) =>
        subject(`${capital(list[0].type)} ${facts(...new Set([list[0].name, list[0].id]))}`, list, extent(list)),
      );

  // With one position, the API lists all features from there on.
  const {sequence: name, start, end} = readPlace(parameters.region ?? '') ?? {};
  const byRegion = groupBy(fromOverlap(value), (f) => f.region);
  return Array.from(byRegion, ([region, list]) => {
    const fits = [region, `chr${region}`].includes(name) && start < end;
    const whole = fits ? {start, end} : extent(list);
    return subject(`Features in ${region}:${range(whole.start, whole.end)}`, list, whole);
  });
}

// sourceOf returns the source for the features of one response.
function sourceOf(features, whole) {
  const rank = (type) => ['transcript', 'gene'].indexOf(type);
  const tracks = [...groupBy(features, (f) => f.type)]
    .sort(([a], [b]) => rank(b) - rank(a))
    .map(([type, list]) => ({type, features: list}));

  const notes = [
    tracks.length > mostTracks && `Showing the first ${mostTracks} of ${count(tracks.length, 'track')}.`,
    features.some((f) => f.inferred) && 'Transcripts span only their parts in the response.',
    features.some((f) => f.type === 'transcript' && !f.exons) && 'To see exons, add feature=exon.',
  ];

  return {
    sequence: features[0].region,
    bounds: whole,
    home: {...whole, label: 'All'},
    notes: notes.filter(Boolean),
    tracks: () => tracks.slice(0, mostTracks),
  };
}

/** Viewport is the interval in view. It stays within its bounds. */
class Viewport {
  constructor(bounds, interval) {
    this.bounds = bounds;
    this.longest = bounds.end - bounds.start + 1;
    this.fit(interval);
  }

  get end() {
    return this.start + this.span - 1;
  }

  /** place puts a position at a fraction of the view's width. */
  place(position, fraction, span) {
    this.span = Math.min(this.longest, Math.max(leastSpan, Math.round(span)));
    this.start = clamp(Math.round(position - fraction * this.span), this.bounds.start, this.bounds.end - this.span + 1);
  }

  fit({start, end}, scale = 1) {
    this.place((start + end + 1) / 2, 0.5, (end - start + 1) * scale);
  }

  /** pan moves the view by a fraction of its width. */
  pan(fraction) {
    this.place(this.start + fraction * this.span, 0, this.span);
  }

  /** zoom multiplies the span, and keeps the position at a fraction of the width in its place. */
  zoom(factor, fraction = 0.5) {
    this.place(this.start + fraction * this.span, fraction, this.span * factor);
  }
}

/**
 * navigation returns a viewport with the buttons and gestures that move it. moved(hasZoomed) runs after each change.
 * The picture calls fit when it draws, with the pixels that the viewport fills.
 */
export function navigation(bounds, home, moved) {
  const viewport = new Viewport(bounds, home);
  let pixels = {left: 0, width: 1};

  function move(change) {
    const {start, span} = viewport;
    change();
    if (viewport.start !== start || viewport.span !== span) moved(viewport.span !== span);
  }
  const pan = (fraction) => move(() => viewport.pan(fraction));
  const zoom = (factor, fraction) => move(() => viewport.zoom(factor, fraction));

  const named = (sign, name, act) => button(sign, act, {'aria-label': name, title: name});
  const toLeft = named('←', 'Move left', () => pan(-0.5));
  const toRight = named('→', 'Move right', () => pan(0.5));
  const zoomOut = named('−', 'Zoom out', () => zoom(zoomStep));
  const zoomIn = named('+', 'Zoom in', () => zoom(1 / zoomStep));

  function fit(left, width) {
    pixels = {left, width};
    enable(toLeft, viewport.start > bounds.start);
    enable(toRight, viewport.end < bounds.end);
    enable(zoomIn, viewport.span > leastSpan);
    enable(zoomOut, viewport.span < viewport.longest);
    return viewport;
  }

  // press handles a key and reports whether it did. Left and Right belong to the selection, if there is one.
  function press(event, selected) {
    const direction = {ArrowLeft: -1, ArrowRight: 1}[event.key];
    const arrowsPan = event.shiftKey || (!selected && viewport.span < viewport.longest); // Shift with ← or → pans

    if (direction && arrowsPan) pan(direction / 4);
    else if (event.key === '+' || event.key === '=') zoom(1 / zoomStep);
    else if (event.key === '-') zoom(zoomStep);
    else return false;
    return true;
  }

  // grab returns a function that moves the view by a number of pixels from where it is now.
  function grab() {
    const {start, span} = viewport;
    return (distance) => move(() => viewport.place(start - (distance * span) / pixels.width, 0, span));
  }

  return {
    viewport,
    fit,
    zoomTo: (interval, scale = 1.2) => move(() => viewport.fit(interval, scale)),
    zoomOn: (position) => move(() => viewport.place(position, 0.5, viewport.span / zoomStep ** 2)),
    panButtons: steps(toLeft, toRight),
    zoomButtons: steps(zoomOut, zoomIn),
    gestures: {
      help: 'Drag or press ← → to move, + − to zoom. For details, click an item or press ↓.',
      action: 'zooms to it',
      press,
      grab,
      zoomAt: (x, factor) => zoom(factor, clamp((x - pixels.left) / pixels.width, 0, 1)),
    },
  };
}

/**
 * browse returns the view of a picture of tracks. Its source has:
 *
 *   sequence, bounds   the name of the sequence, and the interval that the reader cannot leave
 *   home               the first interval, with the label of the button that returns to it
 *   notes              sentences for the caption
 *   tracks(interval)   a list of {type, features}. A track may also have: id, if several have one type; title; total,
 *                      the number of its features in and out of view; remark, which says why it is incomplete;
 *                      isLoading; note, for the caption; and namedRows: a taller track omits the names
 *
 * It may also have controls, highlight (an interval with a label), hidesLegend, link(feature) and
 * moved(interval, isHome).
 */
export function browse(source, redraw) {
  const homeView = new Viewport(source.bounds, source.home);
  const rows = new Map(); // the row of each feature, which stays the same while the view pans
  const heights = new Map(); // of each track, as it was last drawn
  const unfolded = new Set(); // the tracks that show all their rows
  let width = 1; // of the tracks, in pixels

  const {viewport, fit, zoomTo, panButtons, zoomButtons, gestures} = navigation(source.bounds, source.home, moved);
  const home = button(source.home.label, () => zoomTo(source.home, 1));
  const isHome = () => viewport.start === homeView.start && viewport.span === homeView.span;

  function moved(hasZoomed) {
    if (hasZoomed) rows.clear();
    source.moved?.({start: viewport.start, end: viewport.end}, isHome());
    redraw();
  }

  function unfold(id) {
    unfolded.add(id);
    redraw();
  }

  function draw(sheet, {isHeld = false} = {}) {
    const {start, end, span} = fit(margin, sheet.width - 2 * margin);
    enable(home, !isHome());

    const before = width;
    width = sheet.width - 2 * margin;
    if (width !== before) rows.clear();

    const x = (position) => margin + width * clamp((position - start) / span, 0, 1);
    const has = (feature) => feature.end >= start && feature.start <= end;
    const {link, highlight, hidesLegend} = source;
    const layout = {rows, heights, unfolded, unfold, isHeld};
    const view = {start, end, span, width, x, has, zoomTo, link, highlight, hidesLegend, ...layout};

    const notes = drawTracks(sheet, view, source.tracks({start, end}));

    const place = `${source.sequence}:${range(start, end)}, ${count(span, 'base')}.`;
    return [place, 'Arrows show the strand.', ...notes, ...source.notes].join(' ');
  }

  return {...gestures, controls: [...(source.controls ?? []), home, panButtons, zoomButtons], draw};
}
