// The measured workflow. StepChain.java computes the same results.

import {crc32} from 'node:zlib';

function noise() {
  const bytes = Buffer.allocUnsafe(3 << 18);
  for (let i = 0, state = 0; i < bytes.length; i++) {
    state = (Math.imul(state, 1664525) + 1013904223) | 0;
    bytes[i] = state >>> 24;
  }
  return bytes.toString('base64url');
}

const NOISE = noise();

/**
 * @param {string} previous
 * @param {number} length
 */
function derive(previous, length) {
  const start = crc32(previous) % (NOISE.length - length);
  return NOISE.slice(start, start + length);
}

/**
 * @param {string} input
 * @param {(key: string, step: () => Promise<string>) => Promise<string>} record
 */
export async function runSteps(input, record) {
  const [steps, bytes] = input.split(':', 2).map(Number);
  let result = input;
  for (let step = 0; step < steps; step++) {
    result = await record(`step-${step}`, async () => derive(result, bytes));
  }
  return result;
}

/**
 * Listens on the port in the first argument until the benchmark exits.
 * @param {import('node:net').Server} server
 */
export function serve(server) {
  process.stdin.on('end', () => process.exit()).resume();
  server.listen(Number(process.argv[2]), '127.0.0.1', () => console.log('worker ready'));
}
