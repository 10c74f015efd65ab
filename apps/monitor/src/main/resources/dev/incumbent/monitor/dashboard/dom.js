// Builds and updates elements. A string always becomes a text node, never markup.

const SVG_TAGS = new Set(['svg', 'rect', 'circle', 'title']);
const isPresent = value => value !== null && value !== undefined && value !== false;
const present = children => children.flat(Infinity).filter(isPresent);

/** Creates an element from 'tag.class.class', optional attributes, and children. */
export function h(selector, ...children) {
  const [tag, ...classes] = selector.split('.');
  const element = SVG_TAGS.has(tag)
    ? document.createElementNS('http://www.w3.org/2000/svg', tag)
    : document.createElement(tag);
  element.classList.add(...classes);
  if (children[0]?.constructor === Object) {
    for (const [name, value] of Object.entries(children.shift())) {
      if (isPresent(value)) element.setAttribute(name, value);
    }
  }
  element.append(...present(children));
  return element;
}

/** A node's children by identity: their `data-key`, or else their tag and first class, and a count of the repeats. */
export function identify(nodes) {
  const repeats = new Map();
  return new Map([...nodes].map(node => {
    const key = `${node.nodeName} ${node.dataset?.key ?? node.classList?.[0] ?? ''}`;
    repeats.set(key, (repeats.get(key) ?? 0) + 1);
    return [`${repeats.get(key)} ${key}`, node];
  }));
}

/** Gives an element these children, changing only what differs. A node is never reused for another key. */
export function patch(parent, ...children) {
  const wanted = identify(present(children));
  const existing = identify(parent.childNodes);
  existing.forEach((old, identity) => wanted.has(identity) || old.remove());
  [...wanted].forEach(([identity, next], index) => {
    const node = existing.get(identity) ?? next;
    if (node !== parent.childNodes[index]) parent.insertBefore(node, parent.childNodes[index] ?? null);
    if (node.isEqualNode(next)) return;
    if (node.nodeType === Node.TEXT_NODE) {
      node.textContent = next.textContent;
      return;
    }
    for (const name of node.getAttributeNames()) {
      if (!next.hasAttribute(name)) node.removeAttribute(name);
    }
    for (const {name, value} of next.attributes) {
      if (node.getAttribute(name) !== value) node.setAttribute(name, value);
    }
    patch(node, [...next.childNodes]);
  });
}
