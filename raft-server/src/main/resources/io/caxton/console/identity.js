// Signs the user in and out. The server enforces access; roles only guide what the console shows.
import {call, TOKEN_KEY} from './api.js';
import {h} from './dom.js';

/** @typedef {{name: string, operator: boolean, roles: {fleet: string, role: string}[]}} Identity */

const panel = /** @type {HTMLElement} */ (document.querySelector('#identity'));

/** Absent while access control is off. @type {Identity | undefined} */
export let identity;

export async function loadIdentity() {
  // A cluster below feature level 11 does not support this call.
  const caller = await call('access/get-caller', {}).catch(() => undefined);
  if (caller) identity = caller.access_enabled ? caller.identity : undefined;
}

/** @param {string | undefined} fleet */
const rolesIn = fleet => (identity?.roles ?? [])
  .filter(binding => binding.fleet === '*' || binding.fleet === (fleet || 'default'))
  .map(({role}) => role.replace('FLEET_ROLE_', '').toLowerCase());

/** @param {string | undefined} fleet @param {string} role */
const hasRole = (fleet, role) => !identity || rolesIn(fleet).some(held => held === role || held === 'admin');

/** @param {string | undefined} fleet */
export const mayAnswer = fleet => hasRole(fleet, 'approver');

/** Returns the fleet to open for a user who cannot read the default fleet. */
export const homeFleet = () => rolesIn('default').length === 0 ? identity?.roles[0]?.fleet : undefined;

/** @param {string | undefined} fleet */
export function showIdentity(fleet) {
  document.querySelector('nav a[href^="#/audit"]')?.toggleAttribute('hidden', !identity?.operator && !hasRole(fleet, 'admin'));
  panel.hidden = !identity;
  if (!identity) return;
  const roles = new Set([...identity.operator ? ['operator'] : [], ...rolesIn(fleet)]);
  const fleets = new Set(identity.roles.map(binding => binding.fleet).filter(name => name !== '*'));
  panel.replaceChildren(
    h('b', {}, identity.name),
    h('span.soft', {}, [...roles].join(', ') || 'no role in this fleet'),
    h('datalist', {id: 'fleets'}, [...fleets].map(value => h('option', {value}))));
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
