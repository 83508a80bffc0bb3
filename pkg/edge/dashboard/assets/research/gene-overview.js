// The tabs Overview and Variants of a gene's page. They share one list of variants.
import {has, isMirror, localSpecies, offline} from '../shared/api.js';
import {button, el} from '../shared/base.js';
import {lookupCall} from './gene-transcripts.js';
import {ShortIntrons} from './gene-variants-picture.js';
import {fetchListing, hasListing, listingCall, showVariants, variantLink} from './gene-variants.js';
import {isSample} from './links.js';
import {panel} from '../shared/panel.js';
import {count, grouped, words} from '../shared/values.js';
import {fromLookup} from '../pictures/picture-features.js';
import {Figure, styled} from '../pictures/picture.js';
import {pause} from './slices.js';
import {lacks} from '../shared/species.js';

const hasOwnVariants = ({name}) => localSpecies.some((own) => own.name === name && !lacks(own, 'variation'));

// A mirror pays for another server's list with its quota, so it waits until the reader asks.
const listsAtOnce = (species) => !isMirror || offline || hasOwnVariants(species);

/** firstCalls returns the calls that the picture needs besides the gene's lookup. */
export function firstCalls(species, geneID, transcriptID) {
  const isWanted = has('variation_gene') && listsAtOnce(species) && species.groups?.includes('variation');
  return isWanted ? [listingCall(species, geneID, transcriptID)] : [];
}

/**
 * genePanels returns the panels overview and variants, and follow, which makes them show another transcript. variants
 * is null if the species has none. onPick gets the ID of a transcript that the reader clicks in the picture.
 */
export function genePanels(gene, chosen, onPick) {
  const overview = panel({id: 'overview', title: 'Overview', lazy: true, load: (p) => shown.draw(p)});
  const listing = {id: 'variants', title: 'Variants', lazy: true, load: (p) => shown.showVariants(p)};
  const variants = lacks(gene.species, 'variation') ? null : panel(listing);
  let shown = new Overview(gene, chosen, {overview, variants, onPick});

  function follow(transcript) {
    shown.isReplaced = true;
    shown = new Overview(gene, transcript, {overview, variants, onPick});
    shown.takesFocus = overview.body.contains(document.activeElement);
    overview.outdate();
    variants?.outdate();
  }
  return {overview, variants, follow};
}

// An Overview fills the two panels for one choice of a transcript.
class Overview {
  isReplaced = false;
  takesFocus = false; // the picture that it replaces had the focus

  #pending; // the promise of the variants, once they are asked for
  #listing;
  #awaitsVariants = false; // the picture does
  #figure;
  #short; // the subject with short introns, if the gene can be drawn so
  #tracks; // the subject at true scale
  #features; // the listed variants, for the tracks
  #scales = ['Short introns', 'True scale'].map((name, i) => button(name, () => this.#press(i), {'data-scale': i}));
  #switch = el('span', {class: 'segments', role: 'group', 'aria-label': 'Scale'}, ...this.#scales);
  #more = button('', () => this.#toggleMore(), {class: 'link', hidden: true, 'data-more': true});
  #remark = el('span', {role: 'status'});

  constructor(gene, chosen, {overview, variants, onPick}) {
    Object.assign(this, {gene, chosen, overview, variants, onPick});
    this.call = listingCall(gene.species, gene.id, chosen?.id);
    this.drawn = gene.crossesOrigin ? [] : fromLookup(gene.response).filter((f) => f.type === 'transcript');

    // Of a gene that crosses the origin of a circular sequence, the page first shows the part after the origin.
    this.interval = {start: gene.crossesOrigin ? 1 : gene.start, end: gene.end};
  }

  showVariants(p) {
    return showVariants(p, this.gene, this.interval, () => this.#list());
  }

  // list resolves to the variants, and passes them to the picture. After a failure, it asks again.
  #list() {
    this.variants.showCalls(this.call);

    this.#pending ??= fetchListing(this.gene, this.call).then(
      (listing) => {
        this.#listing = listing;
        if (!this.isReplaced) this.variants.setCount(listing.variants.length);
        if (this.#short?.lanes.length === 0) this.#drawVariants();
        return listing;
      },
      (error) => {
        this.#pending = null;
        throw error;
      },
    );
    return this.#pending;
  }

  async draw(p) {
    await Promise.all([styled, pause()]); // the page's heading and tabs have a task of their own
    this.#short = this.#shortIntrons();
    this.#figure = new Figure([this.#short ?? (await this.#trueScale())], p.body, isSample());

    const {element} = this.#figure;
    const heading = el('h3', {}, this.variants ? 'Variants and transcripts' : 'Transcripts and their exons');
    element.id = 'tracks';
    element.prepend(heading);
    if (!this.#short) return element;

    this.#placeSwitch();
    element.append(this.#more);
    p.note(this.#remark);
    this.#showChoice(0);
    this.#figure.setBusy(false);

    const isAsked = this.#pending || listsAtOnce(this.gene.species);
    if (this.variants && hasListing(this.gene)) {
      if (isAsked) this.#drawVariants();
      else this.#offerVariants('', 'Show known variants');
    }

    const followAddress = () => location.hash === '#tracks' && this.#choose(1);
    addEventListener('hashchange', followAddress, {signal: p.signal});
    await followAddress();

    if (this.takesFocus) setTimeout(() => this.#figure.frame.focus()); // the panel has yet to insert it
    return element;
  }

  #shortIntrons() {
    const {gene} = this;
    const shapes = new Map(this.drawn.filter((f) => f.exons.length > 0).map((f) => [f.id, f]));

    const ordered = new Set([this.chosen, ...gene.transcripts].filter((t) => t && shapes.has(t.id)));
    const transcripts = Array.from(ordered, (t) => ({...t, ...shapes.get(t.id)}));
    if (transcripts.length === 0) return null;

    const onDraw = (hidden) => {
      this.#more.hidden = hidden === 0;
      this.#more.textContent = this.#short.showsAll ? 'Show fewer' : `Show ${count(hidden, 'more transcript')}`;
    };
    return new ShortIntrons(gene, transcripts, {linkOf: (v) => variantLink(gene, v), onDraw, onPick: this.onPick});
  }

  async #trueScale() {
    const {TileSource, flanked, openSequence} = await import('./tracks.js');

    const {gene} = this;
    const options = {species: gene.species, interval: flanked(this.interval), gene, ownTranscripts: this.drawn};
    const listedVariants = () => (this.#features ??= this.#listing?.variants.map((v) => featureOf(gene, v)));

    const sequence = this.#tracks ? null : await openSequence(gene.species, gene.sequence);
    this.#tracks ??= new TileSource(sequence, {...options, listedVariants}, this.overview);
    return this.#tracks;
  }

  // press also puts the scale into the address, for a reload and Copy link.
  #press(scale) {
    history.replaceState(history.state, '', scale === 1 ? '#tracks' : '#overview');
    this.#choose(scale);
  }

  async #choose(scale) {
    this.#figure.setBusy(scale === 1 || this.#awaitsVariants);
    this.#showChoice(scale);

    try {
      const subject = scale === 0 ? this.#short : await this.#trueScale();
      if (this.#scales[scale].ariaPressed !== 'true') return; // the reader has chosen again

      const focused = document.activeElement;
      this.#more.hidden = true;
      this.#figure.open(subject);
      this.#placeSwitch();
      focused.focus({preventScroll: true});
    } catch (error) {
      await this.#choose(0);
      this.#remark.replaceChildren(`True scale cannot be drawn. ${error.message}`);
    }
  }

  // The switch stands before the buttons that zoom, so it has the same place at both scales.
  #placeSwitch() {
    this.#figure.controls.lastChild.before(this.#switch);
  }

  #showChoice(scale) {
    this.#scales.forEach((control, i) => control.setAttribute('aria-pressed', String(i === scale)));

    const lookup = lookupCall(this.gene.id, this.gene.species.name);
    this.overview.showCalls(lookup, ...(this.variants ? [this.call] : []));
  }

  #toggleMore() {
    this.#short.showsAll = !this.#short.showsAll;
    this.#figure.draw();
    this.#more.scrollIntoView({block: 'nearest'});
  }

  #offerVariants(reason, label) {
    const ask = () => {
      this.#figure.frame.focus();
      this.#drawVariants();
    };
    this.#remark.replaceChildren(reason, label && button(label, ask, {class: 'link', 'data-show-variants': true}));
  }

  async #drawVariants() {
    const figure = this.#figure;
    this.#awaitsVariants = true;
    figure.setBusy(true);
    this.#remark.replaceChildren();
    this.#short.expectVariants();
    figure.draw();

    try {
      const listing = await this.#list();
      await this.#short.setVariants(listing.variants);
      this.#remark.replaceChildren(remarkOn(listing));
    } catch (error) {
      const isFinal = error.notLoaded || error.status === 400 || (error.notStored && offline);
      this.#short.lanes = [];
      this.#offerVariants(`No variants are drawn. ${error.message} `, isFinal ? '' : 'Try again');
    }

    this.#awaitsVariants = false;
    figure.draw();
    if (this.#scales[0].ariaPressed === 'true') figure.setBusy(false); // the tracks wait for their own tiles
  }
}

function remarkOn({variants, intronic, inAnyGene}) {
  const share = `Showing ${grouped(variants.length)} of ${count(variants.length + intronic, 'variant')}`;
  const deep = variants.length > 0 ? `${share}; ${grouped(intronic)}` : count(intronic, 'variant');
  const sentences = [
    variants.length === 0 && 'No known variant lies in or beside the exons.',
    variants.length > 0 && inAnyGene && 'Each consequence is the most severe in any gene.',
    intronic > 0 && `${deep} ${intronic === 1 ? 'lies' : 'lie'} deep in introns.`,
    variants.some((v) => v.otherTranscript) && 'A lane shows the worst effect in any transcript.',
  ];
  return sentences.filter(Boolean).join(' ');
}

// featureOf returns a listed variant as the tracks draw it.
function featureOf(gene, {id, start, end, alt, consequence}) {
  const place = {region: gene.sequence, start: Math.min(start, end), end: Math.max(start, end)};
  return {key: `${id} ${alt}`, type: 'variation', id, name: id, kind: words(consequence), canonical: false, ...place};
}
