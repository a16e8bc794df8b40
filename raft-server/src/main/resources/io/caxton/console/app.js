import {Refused} from './api.js';
import {address, h} from './dom.js';
import {count, duration} from './format.js';
import {homeFleet, identity, loadIdentity, showIdentity, showSignIn} from './identity.js';
import {loadLevel} from './level.js';
import {refusal} from './parts.js';

/**
 * What a file in pages/ gives.
 *
 * @typedef {object} Page
 * @property {(query: Record<string, string>) => Promise<any>} load all that it shows, with `info` of where it was read
 * @property {(data: any, query: Record<string, string>) => Array<Node | null>} view
 * @property {number} [pausePerLoad] replaces PAUSE_PER_LOAD on a page where users watch progress
 */

/** The page in whose place in the menu a page stands. */
const BELONGS = {queue: 'queues', task: 'tasks', run: 'tasks', agent: 'agents', conversation: 'conversations', schedule: 'schedules', saga: 'sagas'};

/** A page that takes long to load is loaded less often, so that an open console costs a node little. */
const PAUSE_MILLIS_MIN = 2000;
const PAUSE_PER_LOAD = 100;
const PAUSE_MILLIS_MAX = 30000;

const main = /** @type {HTMLElement} */ (document.querySelector('main'));
const status = /** @type {HTMLElement} */ (document.querySelector('footer'));
const fleet = /** @type {HTMLFormElement} */ (document.querySelector('#fleet'));
const menu = /** @type {Array<HTMLAnchorElement>} */ ([...document.querySelectorAll('nav a')]);

let visit = 0;
let timer = 0;
let again = () => {};

/** What the page takes to load when nothing else holds up the node: the shortest time so far. */
let loadMillis = Infinity;

function place() {
  const [path, query] = location.hash.slice(2).split(/\?(.*)/);
  return {name: /^[a-z]+$/.test(path) ? path : 'overview', query: Object.fromEntries(new URLSearchParams(query))};
}

function mark(name, query) {
  menu.forEach((entry, i) => {
    const page = /** @type {string} */ (entry.getAttribute('href')).slice(2).split('?')[0];
    entry.href = address(page, {fleet: query.fleet});
    if (i < 9) entry.title = 'Keyboard shortcut: ' + (i + 1);
    if (page === (BELONGS[name] ?? name)) entry.setAttribute('aria-current', 'page');
    else entry.removeAttribute('aria-current');
  });
  fleet.elements['fleet'].value = query.fleet ?? '';
  showIdentity(query.fleet);
}

async function open() {
  const mine = ++visit;
  loadMillis = Infinity;
  await Promise.all([loadIdentity(), loadLevel()]);
  if (mine !== visit) return;
  const {name, query} = place();
  if (!query.fleet && homeFleet(name)) return location.replace(address(name, {...query, fleet: homeFleet(name)}));
  if (!location.hash && identity?.operator && identity.roles.length === 0) return location.replace('#/audit');
  mark(name, query);
  main.ariaBusy = 'true';
  document.title = [query.id, name, 'Caxton'].filter(Boolean).join(' – ');
  try {
    const page = /** @type {Page} */ ((await import('./pages/' + name + '.js')).default);
    if (mine === visit) await follow(mine, page, query, true);
  } catch (e) {
    if (mine === visit) main.replaceChildren(refusal(e));
  }
  if (mine === visit) main.ariaBusy = 'false';
}

/** Shows the page, and anew again and again. */
async function follow(mine, page, query, first) {
  clearTimeout(timer);
  const begun = performance.now();
  try {
    const data = await page.load(query);
    if (mine !== visit) return;
    loadMillis = Math.min(loadMillis, performance.now() - begun);
    if (first || !isBusy()) show(page.view(data, query));
    if (first) window.scrollTo(0, 0);
    tell(data.info, Boolean(query.token));
    first = false;
  } catch (e) {
    if (mine !== visit) return;
    if (first || e.reason === 'NOT_FOUND' || e.reason === 'PERMISSION_DENIED') main.replaceChildren(refusal(e));
    status.className = 'bad';
    status.replaceChildren(e instanceof Refused ? e.message : 'The node is not responding. This page may be out of date.');
    if (e.reason === 'PAGE_EXPIRED') location.hash = address(place().name, {...query, token: ''});
  }
  again = () => mine === visit && follow(mine, page, query, first);
  // A later page of a list stands still: it is of the moment when the list was made.
  if (query.token) return;
  const pause = Number.isFinite(loadMillis) ? loadMillis * (page.pausePerLoad ?? PAUSE_PER_LOAD) : 0;
  clearTimeout(timer);
  timer = setTimeout(whenVisible, Math.min(Math.max(PAUSE_MILLIS_MIN, pause), PAUSE_MILLIS_MAX));
}

/** Says of which moment the page is. */
function tell(info, still) {
  const old = Number(info.lag_millis) > 1000;
  status.className = old ? 'wait' : 'good';
  status.dataset.position = info.position;
  status.replaceChildren(h('b', {}, 'Position ' + count(info.position)), ' on ' + info.node_id
    + (old ? ', ' + duration(info.lag_millis) + ' old' : still ? ', not refreshing' : ', live'));
}

function whenVisible() {
  if (!document.hidden) again();
  else document.addEventListener('visibilitychange', whenVisible, {once: true});
}

/** Somebody types or chooses, marks a text, or is about to click. */
function isBusy() {
  const active = document.activeElement;
  const marked = getSelection();
  return main.matches(':active') || (marked !== null && !marked.isCollapsed && main.contains(marked.anchorNode))
    || (main.contains(active) && (active instanceof HTMLSelectElement || (active instanceof HTMLInputElement && active.value !== active.defaultValue)));
}

/** The focus stays where it was. @param {Array<Node | null>} content */
function show(content) {
  const focusable = () => /** @type {Array<HTMLElement>} */ ([...main.querySelectorAll('a, button, input, select')]);
  const name = element => element.id || element.getAttribute('href') || element.textContent;
  const active = /** @type {HTMLElement} */ (document.activeElement);
  const before = main.contains(active) && active !== main ? focusable().filter(element => name(element) === name(active)).indexOf(active) : -1;
  main.replaceChildren(...content.filter(part => part !== null));
  main.dataset.page = location.hash;
  if (before >= 0) focusable().filter(element => name(element) === name(active))[before]?.focus({preventScroll: true});
}

fleet.addEventListener('submit', event => {
  event.preventDefault();
  location.hash = address(place().name, {fleet: fleet.elements['fleet'].value});
});

/** 1 to 9: pages; j and k: down and up the rows; /: filter. */
document.addEventListener('keydown', event => {
  if (event.ctrlKey || event.metaKey || event.altKey || /** @type {HTMLElement} */ (event.target).matches('input, select, dialog *')) return;
  menu[Number(event.key) - 1]?.click();
  if (event.key === '/') {
    event.preventDefault();
    /** @type {HTMLElement | null} */ (main.querySelector('.filter input, .filter select'))?.focus();
  }
  if (event.key === 'j' || event.key === 'k') {
    const rows = /** @type {Array<HTMLElement>} */ ([...main.querySelectorAll('td:first-child :is(a, .link)')]);
    const at = rows.indexOf(/** @type {HTMLElement} */ (document.activeElement));
    rows[Math.min(rows.length - 1, Math.max(0, at + (event.key === 'j' ? 1 : -1)))]?.focus();
  }
});

window.addEventListener('unauthenticated', event => {
  visit++;
  window.removeEventListener('hashchange', open);
  showSignIn(/** @type {CustomEvent} */ (event).detail);
}, {once: true});
window.addEventListener('answered', () => again());
window.addEventListener('hashchange', open);
open();
