// Finds the outer variables in a function's source. It has no parser, so it omits doubtful names.
const TEXT =
  /\/\/.*|\/\*[^]*?\*\/|(["'`])(?:\\[^]|(?!\1)[^\\])*\1|(?<=(?:[(,=:?!&|>]|return)\s*)\/(?:\\.|\[(?:\\.|[^\]\\\n])*\]|[^/\\[\n])+\/\w*/g;
const PLACEHOLDER = /(?<=\$)\{[^}]*\}/g;
const KEY = /(?<=[{,]\s*)[\w$]+:/g;
const PARAMETERS = /^[\w\s*$]*\([^()]*\)|^(async\s+)?[\w$]+\s*=>/g;
const INNER = /(\([^()]*\)|[\w$]+)\s*=>/g;
const LOCALS = /\b(const|let|var)\b\s*(\{[^}]*\}|\[[^\]]*\]|[\w$]+)/g;
const MENTION =
  /(\+\+|--)?(?<![\w$]|[^.]\.)([a-z_$][\w$]*(?:\.[\w$]+)*)(\+\+|--|\s*(?:[-+*/%^|&?]*|<<|>>>?)=(?![=>]))?/gi;
const PATTERN = /(?<![\w$\])])[[{][\w$,.\s]*[\]}](?=\s*=(?![=>]))/g;
const APPEND = /\.(push|add|set)$/;

/** Finds where the expression that begins here ends. */
function endOf(code: string, at: number): number {
  for (let depth = 0; at < code.length; at++) {
    depth += Number("([{".includes(code[at]!)) - Number(")]}".includes(code[at]!));
    if (depth < 0 || (!depth && ",;".includes(code[at]!))) break;
  }
  return at;
}

/** Yields paths such as `state.cart.length`, and whether the code assigns and reads them there. */
export function* mentions(
  source: string,
): Generator<[path: string, assigns: boolean, reads: boolean]> {
  const code = source
    .replace(TEXT, (text) => (text.startsWith("`") && text.match(PLACEHOLDER)?.join()) || " ")
    .replace(KEY, "")
    .replaceAll("?.", ".");
  const own = new Set([code.match(PARAMETERS), code.match(LOCALS)].join().match(/[\w$]+/g));
  const inner = [...code.matchAll(INNER)].map(({ 0: head, index }) => ({
    names: new Set(head.match(/[\w$]+/g)),
    start: index,
    end: endOf(code, index),
  }));
  const isOwn = (name: string, at: number) =>
    own.has(name) ||
    inner.some(({ names, start, end }) => names.has(name) && start <= at && at < end);
  for (const { 0: pattern, index } of code.matchAll(PATTERN))
    for (const path of pattern.match(/[\w$][\w$.]*/g) ?? [])
      if (!isOwn(path.split(".")[0]!, index)) yield [path, true, false];
  for (const { 1: prefix, 2: path = "", 3: suffix, index } of code.matchAll(MENTION))
    if (!isOwn(path.split(".")[0]!, index))
      yield [path, Boolean(prefix ?? suffix), !APPEND.test(path) && suffix?.trim() !== "="];
}
