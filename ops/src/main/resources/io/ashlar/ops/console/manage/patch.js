import { element } from '../dom.js';

/**
 * Gives `parent` these children. Nodes are changed in place, so the focus and typed text stay. A
 * control with another `data-key` is replaced, so that the focus never moves to another object.
 */
export function patch(parent, ...children) {
  patchChildren(parent, element('div', {}, children));
}

function patchChildren(parent, wanted) {
  const nodes = [...wanted.childNodes];
  while (parent.childNodes.length > nodes.length) parent.lastChild.remove();
  nodes.forEach((node, i) => {
    const old = parent.childNodes[i];
    if (!old) parent.append(node);
    else if (old.nodeName !== node.nodeName || old.dataset?.key !== node.dataset?.key) old.replaceWith(node);
    else if (old instanceof Element) patchElement(old, node);
    else if (old.data !== node.data) old.data = node.data;
  });
}

function patchElement(old, wanted) {
  for (const name of old.getAttributeNames()) {
    if (!wanted.hasAttribute(name)) old.removeAttribute(name);
  }
  for (const { name, value } of wanted.attributes) {
    // The content security policy forbids setting a style as an attribute.
    if (name === 'style') old.style.cssText = value;
    else if (old.getAttribute(name) !== value) old.setAttribute(name, value);
  }
  for (const key of ['onclick', 'oninput', 'checked']) {
    if (key in wanted) old[key] = wanted[key];
  }
  patchChildren(old, wanted);
}
