// The measured workflow. StepChain.java computes the same results.

/**
 * @param {string} previous
 * @param {number} length
 */
function derive(previous, length) {
  let state = 0;
  for (let i = 0; i < previous.length; i++) {
    state = (Math.imul(state, 31) + previous.charCodeAt(i)) | 0;
  }
  const bytes = Buffer.allocUnsafe(Math.ceil(length * 3 / 4));
  for (let i = 0; i < bytes.length; i++) {
    state = (Math.imul(state, 1664525) + 1013904223) | 0;
    bytes[i] = state >>> 24;
  }
  return bytes.toString('base64url').slice(0, length);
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
