import { Bytes } from "../bytes.js";
import { Latch } from "../latch.js";
import { EMPTY, type Init, type pb } from "../protocol/index.js";

const PART_BYTES_MAX = 256 << 10;
const SPANS_MAX = 4000;

interface Speaker {
  readonly prefix: string;
  said: number;
}

/** Knows who said each range of a run's text. Code that runs again is compared with its own text. */
export class OutputWriter {
  /** Set when everything that was said so far has been sent, or never will be. */
  written?: Latch;
  readonly #text = new Bytes();
  readonly #spans: { start: number; speaker: string }[] = [];
  readonly #said = new Map<string, Bytes>();
  /** The texts of each step or effect and of those inside it. */
  readonly #within = new Map<string, Bytes[]>();
  #sent = 0;
  #seq = 0;
  #changed = false;
  #sending = false;

  constructor(private readonly send: (part: Init<pb.Part>) => Promise<unknown>) {}

  load(parts: pb.Part[]): void {
    for (const { offsetBytes, body, spans } of parts) {
      this.#truncate(offsetBytes);
      let at = 0;
      for (const { speaker, bytes } of spans)
        this.#append(speaker, body.subarray(at, (at += bytes)));
      this.#append("", body.subarray(at));
    }
    this.#sent = this.#text.length;
    // The cluster keeps the text of an earlier release only after a part with spans.
    if (parts.at(-1)?.spans.length === 0) this.#flush();
  }

  hasText(prefix: string): boolean {
    return this.#within.get(prefix)?.some((text) => text.length) ?? false;
  }

  hasOwnText(prefix: string): boolean {
    return Boolean(this.#said.get(prefix)?.length);
  }

  say(speaker: Speaker, text: string): void {
    const data = Buffer.from(text);
    let known =
      this.#said.get(speaker.prefix)?.copy(speaker.said, speaker.said + data.length) ?? EMPTY;
    if (!known.equals(data.subarray(0, known.length))) {
      this.finish(speaker);
      known = EMPTY;
    }
    speaker.said += data.length;
    if (data.length === known.length) return;
    this.#append(speaker.prefix, data.subarray(known.length));
    this.#flush();
  }

  /** The speaker has returned, so a surrogate that it ended with has no second half. */
  end(speaker: Speaker & { halfSaid: string }): void {
    if (speaker.halfSaid) this.say(speaker, speaker.halfSaid);
    this.finish(speaker);
  }

  /** Takes back what an earlier try said beyond this one. */
  finish({ prefix, said }: Speaker): void {
    const own = this.#said.get(prefix);
    if (!own || own.length <= said) return;
    const others: [string, Buffer][] = [];
    while (own.length > said) {
      const { start, speaker } = this.#spans.at(-1)!;
      if (speaker !== prefix) others.push([speaker, this.#text.copy(start)]);
      this.#truncate(
        Math.max(start, speaker === prefix ? this.#text.length - own.length + said : 0),
      );
    }
    for (const other of others.reverse()) this.#append(...other);
    this.#flush();
  }

  #append(speaker: string, data: Buffer): void {
    if (!data.length) return;
    if (this.#spans.at(-1)?.speaker !== speaker)
      this.#spans.push({ start: this.#text.length, speaker });
    if (!this.#said.has(speaker)) this.#addSpeaker(speaker);
    for (const text of [this.#text, this.#said.get(speaker)!]) text.replaceFrom(text.length, data);
  }

  #addSpeaker(speaker: string): void {
    const text = new Bytes();
    this.#said.set(speaker, text);
    for (const { index } of speaker.matchAll(/\//g)) {
      const prefix = speaker.slice(0, index + 1);
      if (!this.#within.has(prefix)) this.#within.set(prefix, []);
      this.#within.get(prefix)!.push(text);
    }
  }

  #truncate(size: number): void {
    this.#sent = Math.min(this.#sent, size);
    while (this.#text.length > size) {
      const { start, speaker } = this.#spans.at(-1)!;
      const removed = this.#text.length - Math.max(start, size);
      this.#text.length -= removed;
      this.#said.get(speaker)!.length -= removed;
      if (start >= size) this.#spans.pop();
    }
  }

  #flush(): void {
    if (!this.#changed) this.written = new Latch();
    this.#changed = true;
    if (!this.#sending) void this.#drain();
  }

  /** Sends one part at a time, with all the text that has accumulated meanwhile. */
  async #drain(): Promise<void> {
    while ((this.#sending = this.#changed)) {
      const part = this.#next();
      const written = this.#changed ? undefined : this.written;
      await this.send(part);
      written?.set();
    }
  }

  #next(): Init<pb.Part> {
    const offsetBytes = this.#sent;
    const end = Math.min(this.#text.length, offsetBytes + PART_BYTES_MAX);
    const spans = [];
    let index = this.#spans.findLastIndex(({ start }) => start <= offsetBytes);
    do {
      const stop = Math.min(end, this.#spans[index + 1]?.start ?? end);
      spans.push({ speaker: this.#spans[index++]?.speaker, bytes: stop - this.#sent });
      this.#sent = stop;
    } while (this.#sent < end && spans.length < SPANS_MAX);
    this.#changed = this.#sent < this.#text.length;
    return { seq: ++this.#seq, offsetBytes, spans, body: this.#text.copy(offsetBytes, this.#sent) };
  }
}
