// Moves and zooms a picture by mouse, finger and touchpad.

const leastDrag = 5; // pixels; a shorter movement is a click

/**
 * followGestures connects a picture's frame to the view that currentView returns, if that view can move. See browse
 * in picture-tracks.js for grab and zoomAt. hold(true) runs when a drag begins, and hold(false) when it ends.
 */
export function followGestures(frame, currentView, hold) {
  let drag = null;
  let dragged = false;

  frame.addEventListener('pointerdown', (event) => {
    dragged = false;
    const onScrollBar = event.target === frame;
    if (!currentView().grab || !event.isPrimary || event.button !== 0 || onScrollBar) return;

    drag = {pointer: event.pointerId, from: event.clientX, moveBy: currentView().grab()};
    frame.setPointerCapture(event.pointerId);
  });

  // Browsers send at most one pointermove for each frame.
  frame.addEventListener('pointermove', (event) => {
    if (drag?.pointer !== event.pointerId) return;

    const distance = event.clientX - drag.from;
    const begins = !dragged && Math.abs(distance) >= leastDrag;
    if (begins) hold(true);

    dragged ||= begins;
    if (dragged) drag.moveBy(distance);
  });

  frame.addEventListener('lostpointercapture', (event) => {
    if (event.target !== frame) return;

    drag = null;
    if (dragged) hold(false);
  });

  // The click at the end of a drag selects nothing.
  frame.addEventListener('click', (event) => dragged && event.stopImmediatePropagation());

  // A touchpad reports a pinch as the wheel with Ctrl. The wheel alone scrolls as usual.
  const zoom = (event) => {
    if (!event.ctrlKey || !currentView().zoomAt) return;

    event.preventDefault();
    const factor = event.deltaY > 0 ? 1.15 : 1 / 1.15;
    currentView().zoomAt(event.clientX - frame.getBoundingClientRect().x, factor);
  };
  frame.addEventListener('wheel', zoom, {passive: false});
}
