// Builds elements. Strings always become text nodes, so names and data cannot inject markup.

export const byId = id => document.getElementById(id);

export function element(tag, attributes, ...children) {
  return fill(document.createElement(tag), attributes, children);
}

export function svgElement(tag, attributes, ...children) {
  return fill(document.createElementNS('http://www.w3.org/2000/svg', tag), attributes, children);
}

function fill(node, attributes, children) {
  Object.entries(attributes).forEach(([name, value]) => node.setAttribute(name, value));
  node.append(...children.flat().filter(child => child != null));
  return node;
}

export const muted = text => element('span', {class: 'muted'}, text);

export const pill = (tone, text) => element('span', {class: `pill ${tone}`}, text);

/** Returns a link to a view of this page. */
export function link(view, parameters, attributes, ...children) {
  return element('a', {href: `#${view}?${new URLSearchParams(parameters)}`, ...attributes}, ...children);
}

/** Replaces only the children that differ, so that an update keeps the focus and selected text. */
export function patch(parent, children) {
  children.forEach((child, index) => {
    const old = parent.children[index];
    if (!old) {
      parent.append(child);
    } else if (child.tagName === 'TR') {
      patch(old, [...child.children]);
    } else if (!old.isEqualNode(child)) {
      old.replaceWith(child);
    }
  });
  [...parent.children].slice(children.length).forEach(extra => extra.remove());
}

export function setText(node, text) {
  if (node.textContent !== text) {
    node.textContent = text;
  }
}

/** Returns whether any of the texts contains the query, ignoring case. */
export function matches(query, ...texts) {
  const wanted = query.trim().toLowerCase();
  return texts.flat().some(text => text?.toLowerCase().includes(wanted));
}
