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
