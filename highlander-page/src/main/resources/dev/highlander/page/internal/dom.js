// Builds and updates elements. Texts become text nodes only, so nothing from a server is ever parsed as markup.

/* eslint-disable no-control-regex -- these patterns exist to find control characters */
const ESCAPE_SEQUENCES = /\x1b\][^\x07\x1b\n]*(\x07|\x1b\\)|(\x1b\[|\x9b)[0-?]*[ -/]*[@-~]|\x1b[ -/]*[0-~]/g;
// Control characters, and the marks that would reverse the text after them.
const HIDDEN = /[\x00-\x08\x0b-\x1f\x7f-\x9f\u061c\u200e\u200f\u202a-\u202e\u2066-\u2069]/g;
/* eslint-enable no-control-regex */

function visible(text) {
  return String(text).replace(HIDDEN, mark => '\\u' + mark.charCodeAt(0).toString(16).padStart(4, '0'));
}

// Drops colors and cursor movements.
function terminalText(text) {
  return text.replace(ESCAPE_SEQUENCES, '').split('\n').map(withoutRedrawing).join('\n');
}

// Of a line that was redrawn, such as a progress bar, the last version stays. A version with other words stays too, because it may be an error.
function withoutRedrawing(line) {
  const versions = line.split('\r').filter(version => version.trim());
  const wordsOf = version => version?.replace(/\P{L}/gu, '');
  return versions.filter((version, at) => wordsOf(version) !== wordsOf(versions[at + 1])).join('\n');
}

// The policy forbids the attribute "style", but not the property.
function setAttribute(element, name, value) {
  if (name === 'style') element.style.cssText = value;
  else element.setAttribute(name, value);
}

// h('p.note', {title: 'x'}, 'text', child). An attribute or a child that is false, null or undefined is left out.
// The attribute "do" is the handler of a click.
function h(selector, ...children) {
  const [tag, ...classes] = selector.split('.');
  const element = document.createElement(tag);
  if (classes.length) element.className = classes.join(' ');
  const { do: handler, ...attributes } = children[0]?.constructor === Object ? children.shift() : {};
  element.onclick = handler ?? null;
  for (const [name, value] of Object.entries(attributes)) {
    if (value != null && value !== false) setAttribute(element, name, value === true ? '' : visible(value));
  }
  for (const child of children.flat(Infinity)) {
    if (child != null && child !== false) element.append(child instanceof Node ? child : visible(child));
  }
  return element;
}

// Changes the children of "parent" in place, so that the focus, a selection and a screen reader keep their places.
// An element with "data-id" is reused only for the same id.
function show(parent, ...children) {
  const place = placeOfFocus();
  keepOutputInSight(() => morphChildren(parent, h('div', children)));
  if (place[0] !== document.activeElement) focusNear(place); // an element loses the focus when it moves, or is replaced
}

// The element that has the focus, and then those around it.
function placeOfFocus() {
  const place = [];
  for (let element = document.activeElement; element; element = element.parentElement) place.push(element);
  return place;
}

function focusNear([focused, ...around]) {
  const controlIn = element => element.querySelector('button:not(.link)') ?? element.querySelector('a[href]');
  const nearest = () => around.filter(element => element.isConnected).map(controlIn).find(Boolean);
  (focused?.isConnected ? focused : nearest())?.focus({ preventScroll: true });
}

function morphChildren(parent, model) {
  const idOf = node => node.nodeName + ' ' + (node.dataset?.id ?? '');
  const unused = new Map();
  for (const node of parent.childNodes) unused.set(idOf(node), [...(unused.get(idOf(node)) ?? []), node]);
  const wanted = [...model.childNodes].map(node => morph(unused.get(idOf(node))?.shift(), node));
  for (const nodes of unused.values()) nodes.forEach(node => node.remove());
  wanted.forEach((node, at) => parent.childNodes[at] === node || parent.insertBefore(node, parent.childNodes[at] ?? null));
}

function morph(node, model) {
  if (!node) return model;
  if (node.nodeType === Node.TEXT_NODE) {
    if (node.data !== model.data) node.data = model.data;
    return node;
  }
  for (const name of node.getAttributeNames()) if (!model.hasAttribute(name)) node.removeAttribute(name);
  for (const { name, value } of model.attributes) if (node.getAttribute(name) !== value) setAttribute(node, name, value);
  node.onclick = model.onclick;
  morphChildren(node, model);
  return node;
}

const byId = id => document.getElementById(id);

// The roles keep a table readable for screen readers when a phone shows its rows as cards.
// "headerOf" returns the further attributes and the content of a column's header.
function table(kind, label, columns, rows, headerOf = name => [{}, name]) {
  return h('table.' + kind, { role: 'table', 'aria-label': label },
    h('thead', h('tr', { role: 'row' }, columns.map(headerOf).map(([attributes, content]) =>
      h('th', { role: 'columnheader', scope: 'col', ...attributes }, content)))),
    h('tbody', rows.map(({ id, level, cells }) => h('tr', { role: 'row', 'data-id': id, 'data-level': level },
      cells.map((cell, at) => h('td', { role: 'cell', 'data-label': columns[at] }, cell))))));
}
