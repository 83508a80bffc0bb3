// Fades the other regions while the visitor points at one, or focuses it.

let pointed; // the name of the region under the pointer
let focused;

/** pointAt highlights the named region. Without a name, the highlight returns to the focused region, if any. */
export function pointAt(name) {
  if (name === pointed) return;
  pointed = name;
  fade();
}

function fade() {
  const shown = pointed ?? focused;
  for (const part of document.querySelectorAll('.of-region, [data-of]')) {
    part.classList.toggle('faded', !!shown && (part.dataset.of ?? part.dataset.region) !== shown);
  }
}

function focusOn(name) {
  focused = name;
  pointed = undefined;
  fade();
}

const regionOf = (element) => element.closest?.('.of-region')?.dataset.region;

addEventListener('pointerover', (event) => pointAt(regionOf(event.target)));
addEventListener('pointerout', (event) => event.relatedTarget || pointAt(undefined));
addEventListener('focusin', ({target}) => target.matches(':focus-visible') && focusOn(regionOf(target)));
addEventListener('focusout', () => focused && focusOn(undefined));
addEventListener('refreshed', fade);
