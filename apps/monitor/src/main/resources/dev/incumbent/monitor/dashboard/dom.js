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

/** Gives an element these children, changing only what differs, so that focus and selection survive. */
export function patch(parent, ...children) {
  const wanted = present(children);
  wanted.forEach((next, index) => {
    const old = parent.childNodes[index];
    if (!old) {
      parent.append(next);
    } else if (old.nodeName !== next.nodeName) {
      old.replaceWith(next);
    } else if (old.nodeType === Node.TEXT_NODE) {
      if (old.textContent !== next.textContent) old.textContent = next.textContent;
    } else if (!old.isEqualNode(next)) {
      for (const name of old.getAttributeNames()) {
        if (!next.hasAttribute(name)) old.removeAttribute(name);
      }
      for (const {name, value} of next.attributes) {
        if (old.getAttribute(name) !== value) old.setAttribute(name, value);
      }
      patch(old, [...next.childNodes]);
    }
  });
  while (parent.childNodes.length > wanted.length) parent.lastChild.remove();
}
