/**
 * Creates an element. Strings become text nodes and are never parsed as HTML.
 *
 * @param {string} name the tag with its classes, as in 'td.number'
 * @param {object} attributes undefined and false values are omitted; a function is an event handler
 * @param {...*} children nodes, texts, or arrays of them; false, null and undefined are omitted
 */
export function element(name, attributes = {}, ...children) {
  const [tag, ...classes] = name.split('.');
  const made = document.createElement(tag);
  made.className = classes.join(' ');
  for (const [key, value] of Object.entries(attributes)) {
    if (typeof value === 'function') made[key] = value;
    else if (value !== false && value !== undefined) made.setAttribute(key, value === true ? '' : value);
  }
  made.append(...children.flat(Infinity).filter((child) => (child ?? false) !== false));
  return made;
}

/** Creates an SVG element. */
export function graphic(tag, attributes, ...children) {
  const made = document.createElementNS('http://www.w3.org/2000/svg', tag);
  for (const [key, value] of Object.entries(attributes)) made.setAttribute(key, value);
  made.append(...children);
  return made;
}

/** Creates a table. Each column is its title and optionally its classes, as in ['Size', '.number']. */
export function table(columns, rows) {
  return element('table', {},
    element('thead', {}, element('tr', {}, ...columns.map(([title, classes = '']) => element(`th${classes}`, { scope: 'col' }, title)))),
    element('tbody', {}, ...rows));
}

/**
 * Replaces the children of `parent`, and restores the focus by element id. If they are all equal to
 * the old ones, those stay, so that selected text remains selected.
 */
export function show(parent, ...contents) {
  const children = contents.map((content) => (content instanceof Node ? content : new Text(content)));
  const old = parent.childNodes;
  if (old.length === children.length && children.every((child, i) => child.isEqualNode(old[i]))) return;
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
