// The measured workflow. StepChain.java computes the same results.

import {createSocket} from 'node:dgram';
import {setTimeout} from 'node:timers/promises';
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
const REQUESTS = createSocket('udp4').bind(0, '127.0.0.1');

/**
 * @param {number} port
 * @param {string} recipient
 * @param {string} text
 */
export function askForSignal(port, recipient, text) {
  REQUESTS.send(`${recipient} ${text}`, port, '127.0.0.1');
}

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
 * @param {(kind: string, key: string, text: string, port: number) => Promise<string>} [wait]
 * @param {(texts: string[]) => Promise<string[]>} [children]
 */
export async function runSteps(input, record, wait, children) {
  const [count, size, shape, port] = input.split(':', 4);
  const [steps, bytes] = [Number(count), Number(size)];
  if (children && shape === 'FANOUT') {
    const texts = await children(Array.from({length: steps}, (_, i) => String(i)));
    return derive(input + texts.join(''), bytes);
  }
  let result = input;
  for (let step = 0; step < steps; step++) {
    result = await record(`step-${step}`, async () => {
      if (shape === 'SLOW') await setTimeout(2000);
      return derive(result, bytes);
    });
    if (wait && shape !== 'STEPS' && shape !== 'SLOW') {
      const kind = shape !== 'RECOVERY' ? shape : step < steps - 1 ? 'CHILD' : 'SIGNAL';
      result += await wait(kind, `wait-${step}`, derive(result, 64), Number(port));
    }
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
