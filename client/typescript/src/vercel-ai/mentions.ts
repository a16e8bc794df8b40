// Finds the outer variables in a function's source. It has no parser, so it omits doubtful names.
const TEXT = /\/\/.*|\/\*[^]*?\*\/|(["'`])(?:\\[^]|(?!\1)[^\\])*\1/g;
const PLACEHOLDER = /(?<=\$)\{[^}]*\}/g;
const KEY = /(?<=[{,]\s*)[\w$]+:/g;
const PARAMETERS = /^[\w\s*$]*\([^()]*\)|(\([^()]*\)|[\w$]+)\s*=>/g;
const LOCALS = /\b(const|let|var)\b\s*(\{[^}]*\}|\[[^\]]*\]|[\w$]+)/g;
const MENTION =
  /(\+\+|--)?(?<![\w$]|[^.]\.)([a-z_$][\w$]*(?:\.[\w$]+)*)(\+\+|--|\s*[-+|&?]*=(?![=>]))?/gi;
const APPEND = /\.(push|add|set)$/;

/** Yields paths such as `state.cart.length`, and whether the code assigns to them there. */
export function* mentions(source: string): Generator<[path: string, assigns: boolean]> {
  const code = source
    .replace(TEXT, (text) => (text.startsWith("`") && text.match(PLACEHOLDER)?.join()) || " ")
    .replace(KEY, "")
    .replaceAll("?.", ".");
  const own = new Set([code.match(PARAMETERS), code.match(LOCALS)].join().match(/[\w$]+/g));
  for (const [, prefix, path = "", suffix] of code.matchAll(MENTION))
    if (!own.has(path.split(".")[0]!) && !APPEND.test(path))
      yield [path, Boolean(prefix ?? suffix)];
}
