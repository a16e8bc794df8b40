import {h, styled, svg} from './dom.js';
import {count, duration} from './format.js';

const WIDTH = 600;
const HEIGHT = 96;

/**
 * Numbers over time as an area.
 *
 * @param {string} name
 * @param {Array<{at: number, value: number}>} points the oldest first
 */
export function area(name, points) {
  if (points.length < 2) return h('p.none', {}, 'The chart appears after the next refresh.');
  const from = points[0].at;
  const span = points.at(-1).at - from;
  const most = Math.max(1, ...points.map(point => point.value));
  const x = point => ((point.at - from) / span * WIDTH).toFixed(1);
  const y = point => (HEIGHT - point.value / most * (HEIGHT - 4)).toFixed(1);
  const line = points.map(point => x(point) + ',' + y(point)).join(' L');
  return h('figure.area', {},
    h('figcaption', {}, h('span', {}, name), h('b', {}, count(points.at(-1).value)), h('span.soft', {}, 'scale 0 to ' + count(most))),
    svg('svg', {viewBox: `0 0 ${WIDTH} ${HEIGHT}`, preserveAspectRatio: 'none', role: 'img', 'aria-label': name + ', now ' + points.at(-1).value},
      svg('path.fill', {d: `M0,${HEIGHT} L${line} L${WIDTH},${HEIGHT} Z`}),
      svg('path.line', {d: 'M' + line})),
    h('div.axis', {}, h('span', {}, duration(span) + ' ago'), h('span', {}, 'now')));
}

/**
 * Parts of a time, each as wide as it took.
 *
 * @param {Array<{name: string, millis: number, kind?: string}>} parts
 */
export function strip(parts) {
  const shown = parts.filter(part => part.millis > 0);
  if (shown.length === 0) return null;
  return h('div.strip', {role: 'img', 'aria-label': shown.map(part => part.name + ' ' + duration(part.millis)).join(', ')},
    shown.map(part => styled(h('div' + (part.kind ? '.' + part.kind : ''), {title: part.name + ': ' + duration(part.millis)},
      h('b', {}, duration(part.millis)), part.name), {'flex-grow': String(part.millis)})));
}

/**
 * Who said what to whom, as arrows between columns.
 *
 * @param {Array<string>} who
 * @param {(name: string) => Node} head
 * @param {Array<{from: string, to: string, title: string, body: Array<any>, kind?: string}>} messages
 */
export function sequence(who, head, messages) {
  const column = name => Math.max(0, who.indexOf(name));
  const row = ({from, to, title, body, kind}) => {
    const [a, b] = [column(from), column(to)];
    const way = a === b ? 'self' : a < b ? 'right' : 'left';
    return styled(h('div.said.' + way + (kind ? '.' + kind : ''), {title}, body),
      {'--from': String(Math.min(a, b)), '--steps': String(Math.max(1, Math.abs(a - b)))});
  };
  return h('div.wide.sequence', {}, styled(h('div.lanes', {},
    h('div.heads', {}, who.map(name => h('div', {}, head(name)))),
    messages.map(row),
    who.map((_, i) => styled(h('i', {}), {'--from': String(i)}))), {'--who': String(who.length)}));
}
