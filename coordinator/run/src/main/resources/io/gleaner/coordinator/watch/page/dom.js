'use strict';
// Builds elements, and updates the page in place. Strings only ever become text nodes, so a user's text cannot become markup.

const $ = id => document.getElementById(id);

/** Makes an element. `data` holds its data attributes, and a child that is false or empty is left out. */
function element(tag, {data, ...properties}, ...children) {
  const made = Object.assign(document.createElement(tag), properties);
  Object.assign(made.dataset, data);
  made.append(...children.filter(Boolean));
  return made;
}

/** Makes an SVG element. Its sizes are attributes, because the page's security policy forbids inline styles. */
function shape(tag, attributes, ...children) {
  const made = document.createElementNS('http://www.w3.org/2000/svg', tag);
  Object.entries(attributes).forEach(([name, value]) => made.setAttribute(name, value));
  made.append(...children);
  return made;
}

/**
 * Gives an element these children, and changes only what differs. That keeps the selection, the focus and the scroll positions.
 * A child that may move among its siblings needs an id.
 */
function patch(id, ...children) {
  // Idiomorph would parse a string as HTML, so it gets only nodes.
  Idiomorph.morph($(id), [...element('div', {}, ...children).childNodes], {morphStyle: 'innerHTML'});
}

/** The handlers of clicks, by name. An element that is updated in place would keep a listener of its earlier content. */
const clicks = {};

/** Makes a button that calls the handler of this name with `data`. */
const button = (click, data, properties, ...children) => element('button', {type: 'button', ...properties, data: {click, ...data}}, ...children);

document.addEventListener('click', event => {
  const target = event.target.closest('[data-click]');
  if (target) clicks[target.dataset.click](target.dataset, event);
});
