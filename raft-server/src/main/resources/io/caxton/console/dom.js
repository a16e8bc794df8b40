// @ts-nocheck
const SHORT_MAX = 32;

/**
 * Makes an element. Texts become text nodes, so that nothing a user wrote is ever read as HTML.
 *
 * @param {string} name such as 'td.number'
 * @param {Record<string, any>} attributes functions are listeners; undefined and false are left out
 * @param {...(Node | string | number | null | undefined | Array<any>)} children
 * @returns {HTMLElement}
 */
export function h(name, attributes, ...children) {
  const [tag, ...classes] = name.split('.');
  return fill(document.createElement(tag), classes, attributes, children);
}

/** The same for a picture. @returns {any} */
export function svg(name, attributes, ...children) {
  const [tag, ...classes] = name.split('.');
  return fill(document.createElementNS('http://www.w3.org/2000/svg', tag), classes, attributes, children);
}

function fill(element, classes, attributes, children) {
  if (classes.length > 0) element.classList.add(...classes);
  for (const [key, value] of Object.entries(attributes)) {
    if (typeof value === 'function') element.addEventListener(key, value);
    else if (value !== undefined && value !== false) element.setAttribute(key, value === true ? '' : String(value));
  }
  element.append(...children.flat(3).filter(child => child !== null && child !== undefined).map(child => child instanceof Node ? child : String(child)));
  return element;
}

/** Sets styles, which the content policy allows from here only. */
export function styled(element, styles) {
  for (const [name, value] of Object.entries(styles)) element.style.setProperty(name, value);
  return element;
}

/**
 * @param {Array<string>} names of the columns; one that begins with # is for numbers
 * @param {Array<Array<any>>} rows
 * @param {string} none what to say if there are no rows
 */
export function table(names, rows, none) {
  if (rows.length === 0) return h('p.none', {}, none);
  const kind = i => names[i].startsWith('#') ? '.number' : '';
  const plain = names.map(name => name.replace('#', ''));
  return h('div.wide', {}, h('table', {},
    h('thead', {}, h('tr', {}, plain.map((name, i) => h('th' + kind(i), {scope: 'col'}, name)))),
    h('tbody', {}, rows.map(row => h('tr', {}, row.map((cell, i) => short(h('td' + kind(i), {'data-name': plain[i]}, cell))))))));
}

/** What is short stays on one line; ids may be long. */
function short(cell) {
  cell.classList.toggle('short', cell.textContent.length <= SHORT_MAX);
  return cell;
}

/** @param {Array<[string, any]>} entries those without a value are left out */
export function facts(entries) {
  return h('dl', {}, entries.filter(([, value]) => value !== '' && value !== undefined && value !== null && value !== false)
    .map(([name, value]) => h('div', {}, h('dt', {}, name), h('dd', {}, value))));
}

/** @param {string} page @param {Record<string, string>} query */
export function link(page, query, ...children) {
  return h('a', {href: address(page, query)}, ...children);
}

/** @param {string} page @param {Record<string, string | undefined>} query */
export function address(page, query) {
  const given = Object.entries(query).filter(([, value]) => value);
  return '#/' + page + (given.length > 0 ? '?' + new URLSearchParams(/** @type {any} */ (given)) : '');
}
