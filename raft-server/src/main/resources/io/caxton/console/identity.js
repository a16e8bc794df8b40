// Signs the user in and out. The server enforces access; roles only guide what the console shows.
import {call, TOKEN_KEY} from './api.js';
import {h} from './dom.js';

/** @typedef {{name: string, operator: boolean, roles: {fleet: string, role: string}[]}} Identity */
/** @typedef {'viewer' | 'submitter' | 'worker' | 'approver' | 'admin'} Role */

const panel = /** @type {HTMLElement} */ (document.querySelector('#identity'));

/** Absent while access control is off. @type {Identity | undefined} */
export let identity;

/** The fleets that hold data and that the user may see. @type {string[]} */
let usedFleets = [];

/** @type {string | undefined} */
let shownFleet;

export async function loadIdentity() {
  // A cluster below feature level 11 does not support this call.
  const caller = await call('access/get-caller', {}).catch(() => undefined);
  if (!caller) return;
  identity = caller.access_enabled ? caller.identity : undefined;
  usedFleets = caller.fleets ?? [];
}

/** @param {string | undefined} fleet */
const rolesIn = fleet => (identity?.roles ?? [])
  .filter(binding => binding.fleet === '*' || binding.fleet === (fleet || 'default'))
  .map(({role}) => role.replace('FLEET_ROLE_', '').toLowerCase());

/** @param {string | undefined} fleet @param {Role} role */
const hasRole = (fleet, role) => !identity || rolesIn(fleet).some(held =>
  held === role || held === 'admin' || role === 'viewer' || (held === 'worker' && role === 'submitter'));

/** True if the user has the role's rights in the fleet on display. @param {Role} role */
export const mayActAs = role => hasRole(shownFleet, role);

/** The fleets that the user can read, beginning with those that hold data. */
export const readableFleets = () => [...new Set([...usedFleets, ...(identity?.roles ?? []).map(binding => binding.fleet)])]
  .filter(fleet => fleet !== '*' && hasRole(fleet, 'viewer'));

/** @param {string | undefined} fleet */
export const mayAnswer = fleet => hasRole(fleet, 'approver');

/**
 * Returns the fleet to open for a user who cannot read the default fleet, or who would land on its empty overview.
 *
 * @param {string} page
 */
export function homeFleet(page) {
  const fleets = readableFleets();
  const landsOnNothing = identity && page === 'overview' && !fleets.includes('default');
  return landsOnNothing || !hasRole('default', 'viewer') ? fleets[0] : undefined;
}

/** @param {string | undefined} fleet */
export function showIdentity(fleet) {
  shownFleet = fleet;
  document.querySelector('#fleets')?.replaceChildren(...readableFleets().map(value => h('option', {value})));
  document.querySelector('nav a[href^="#/audit"]')?.toggleAttribute('hidden', !identity?.operator && !hasRole(fleet, 'admin'));
  panel.hidden = !identity;
  if (!identity) return;
  const roles = new Set([...identity.operator ? ['operator'] : [], ...rolesIn(fleet)]);
  panel.replaceChildren(
    h('b', {}, identity.name),
    h('span.soft', {}, [...roles].join(', ') || 'no role in this fleet'));
  if (sessionStorage.getItem(TOKEN_KEY)) panel.append(h('button.link', {type: 'button', click: signOut}, 'Sign out'));
}

/** Reloading discards everything that was read with the token. */
function signOut() {
  sessionStorage.removeItem(TOKEN_KEY);
  history.replaceState(null, '', location.pathname);
  location.reload();
}

/** Replaces the whole console with the sign-in form. @param {string} problem the server's message */
export function showSignIn(problem) {
  const rejected = sessionStorage.getItem(TOKEN_KEY) !== null;
  sessionStorage.removeItem(TOKEN_KEY);
  const token = /** @type {HTMLInputElement} */ (h('input',
    {id: 'token', type: 'password', required: true, pattern: ' *[!-~]+ *', autocomplete: 'current-password'}));
  /** @param {Event} event */
  const submit = event => {
    event.preventDefault();
    sessionStorage.setItem(TOKEN_KEY, token.value.trim());
    location.reload();
  };
  document.title = 'Sign in – Caxton';
  document.body.replaceChildren(h('form', {id: 'sign-in', submit},
    h('h1', {}, 'Sign in to Caxton'),
    rejected ? h('div.why.refusal', {role: 'alert'}, problem) : null,
    isSecureContext
      ? [h('label', {for: 'token'}, 'API token'), token, h('button.main', {type: 'submit'}, 'Sign in')]
      : h('div.why.refusal', {role: 'alert'}, 'This connection is not encrypted. Open the console over HTTPS or on localhost to sign in.'),
    h('p.soft', {}, 'A cluster operator can create a token for you with ', h('code', {}, 'caxton token create'), '.')));
  token.focus();
}
