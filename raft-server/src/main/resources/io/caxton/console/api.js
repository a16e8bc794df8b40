// @ts-nocheck
/** A call was refused; the names are those of the table of errors in docs/reference/errors.md. */
export class Refused extends Error {
  /** @param {{reason: string, message: string, advice: string, definite: boolean}} error */
  constructor(error) {
    super(error.message);
    this.reason = error.reason;
    this.advice = error.advice;
    this.definite = error.definite;
  }
}

/** The token is kept for this tab only. Unlike a cookie, it is never sent with another site's request. */
export const TOKEN_KEY = 'caxton-token';

/** What this node has: cheap, and there while a leader is elected. Each page says how old it is. */
export const HERE = {consistency: 'STALE'};

/** A question that costs the node much is asked so many times its own length later again. */
const REST_PER_QUESTION = 100;
const REST_MILLIS_MIN = 2000;
/** A slow first answer must not hide a stuck task or a lost node for minutes. */
const REST_MILLIS_MAX = 30_000;

/** @type {Map<string, {answer?: any, until: number, tookMillis: number}>} */
const seldom = new Map();

/**
 * @param {string} address such as 'tasks/list'
 * @param {object} request
 * @param {string} [key] makes a change that is sent twice count once
 * @returns {Promise<any>}
 */
export async function call(address, request, key) {
  const response = await send(address, request, key);
  // The console has no keys.
  return JSON.parse((await response.text()).replace(/caxton-encrypted-text:[^;"]*;/g, '(encrypted)'));
}

/**
 * All answers of a call that streams them and ends.
 * @param {string} address
 * @param {object} request
 * @returns {Promise<Array<any>>}
 */
export async function all(address, request) {
  const text = await (await send(address, request)).text();
  const answers = [];
  for (const event of text.split('\n\n')) {
    const data = event.split('\n').find(line => line.startsWith('data: '));
    if (event.startsWith('event: refused')) throw new Refused(JSON.parse(data.slice(6)));
    if (data && !event.startsWith('event: end')) answers.push(JSON.parse(data.slice(6)));
  }
  return answers;
}

/**
 * The last answer to a question that a page must not wait for; undefined at first. The page is
 * loaded again when a new one has come.
 *
 * @template T
 * @param {string} name tells the question from all others
 * @param {() => Promise<T>} ask
 * @returns {T | undefined}
 */
export function lately(name, ask) {
  const known = seldom.get(name) ?? {until: 0, tookMillis: Infinity};
  const begun = performance.now();
  if (begun >= known.until) {
    known.until = Infinity;
    seldom.set(name, known);
    ask().then(answer => {
      const changed = JSON.stringify(answer) !== JSON.stringify(known.answer);
      known.answer = answer;
      if (changed) window.dispatchEvent(new Event('answered'));
    }, () => {}).finally(() => {
      const now = performance.now();
      known.tookMillis = Math.min(known.tookMillis, now - begun);
      known.until = now + Math.min(REST_MILLIS_MAX, Math.max(REST_MILLIS_MIN, known.tookMillis * REST_PER_QUESTION));
    });
  }
  return known.answer;
}

/** After a change: what was asked before may be wrong. */
export function askAnew() {
  for (const known of seldom.values()) known.until = Math.min(known.until, 0);
}

async function send(address, request, key) {
  const headers = {'Content-Type': 'application/json'};
  const token = sessionStorage.getItem(TOKEN_KEY);
  if (token) headers.Authorization = 'Bearer ' + token;
  if (key) headers['Idempotency-Key'] = key;
  const post = () => fetch('v1/' + address, {method: 'POST', headers, body: JSON.stringify(request)});
  // A browser drops its connections whenever the machine's network changes. A refusal of the second
  // try says nothing about the first.
  const again = lost => post().then(second => second.ok ? second : Promise.reject(lost));
  const response = await (key ? post().catch(again) : post());
  if (response.ok) return response;
  // A reverse proxy reports its own errors as HTML.
  const error = await response.json().catch(() => Promise.reject(new Error('HTTP status ' + response.status)));
  if (error.reason === 'UNAUTHENTICATED') window.dispatchEvent(new CustomEvent('unauthenticated', {detail: error.message}));
  throw new Refused(error);
}
