/**
 * Creates an element. Strings become text nodes and are never parsed as HTML.
 *
 * @param {string} name the tag with its classes, as in 'td.number'
 * @param {object} attributes undefined and false values are omitted
 * @param {...(Node|string|number)} children
 */
export function element(name, attributes = {}, ...children) {
  const [tag, ...classes] = name.split('.');
  const made = document.createElement(tag);
  made.className = classes.join(' ');
  for (const [key, value] of Object.entries(attributes)) {
    if (value !== false && value !== undefined) made.setAttribute(key, value === true ? '' : value);
  }
  made.append(...children);
  return made;
}

/** Replaces the children of `parent`, and restores the focus by element id. */
export function show(parent, ...children) {
  const focused = parent.contains(document.activeElement) ? document.activeElement.id : '';
  parent.replaceChildren(...children);
  if (focused) document.getElementById(focused)?.focus({ preventScroll: true });
}

/** Wraps `draw` so that it is skipped when its arguments equal the previous ones. */
export function whenChanged(draw) {
  let last;
  return (...values) => {
    const now = JSON.stringify(values);
    if (now !== last) draw(...values);
    last = now;
  };
}
