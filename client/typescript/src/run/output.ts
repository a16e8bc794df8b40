import { StringDecoder } from "node:string_decoder";
import { handled } from "../latch.js";
import { EMPTY, type Init, type pb } from "../protocol/index.js";

const PART_BYTES_MAX = 256 << 10;

/** New text. If `replaces` is true, a retry took back some output and this is the whole text. */
export interface Output {
  text: string;
  replaces: boolean;
}

class Bytes {
  length = 0;
  #buffer = EMPTY;

  replaceFrom(offset: number, data: Buffer): void {
    this.length = offset + data.length;
    if (this.length > this.#buffer.length)
      this.#buffer = Buffer.concat([this.#buffer, data], 2 * this.length);
    data.copy(this.#buffer, offset);
  }

  copy(start: number, end: number): Buffer {
    return Buffer.from(this.#buffer.subarray(start, Math.min(end, this.length)));
  }
}

/** Sends one part at a time, with all the text that has accumulated meanwhile. */
export class OutputWriter {
  /** After a failure, this stays rejected so that the attempt fails. */
  sending?: Promise<void>;
  readonly #text = new Bytes();
  #sent = 0;
  #seq = 0;
  #changed = false;

  constructor(private readonly send: (part: Init<pb.Part>) => Promise<unknown>) {}

  get length(): number {
    return this.#text.length;
  }

  /** Appends the data, or replaces everything from `offset` on. */
  write(data: Buffer, offset = this.length): void {
    this.#text.replaceFrom(offset, data);
    this.#sent = Math.min(this.#sent, offset);
    this.#changed = true;
    this.sending ??= handled(this.#drain());
  }

  async #drain(): Promise<void> {
    while (this.#changed) {
      const offsetBytes = this.#sent;
      const body = this.#text.copy(offsetBytes, offsetBytes + PART_BYTES_MAX);
      this.#sent += body.length;
      this.#changed = this.#sent < this.length;
      await this.send({ seq: ++this.#seq, offsetBytes, body });
    }
    this.sending = undefined;
  }
}

/** Turns parts, which every replay rewrites from the start, into new text. */
export class OutputReader {
  readonly #text = new Bytes();
  readonly #decoder = new StringDecoder();
  #end = 0;

  accept({ offsetBytes, body }: pb.Part): Output[] {
    this.#end = offsetBytes + body.length;
    const known = this.#text.copy(offsetBytes, this.#end);
    if (!known.equals(body.subarray(0, known.length))) {
      this.#text.replaceFrom(offsetBytes, body);
      return this.#replace();
    }
    const added = body.subarray(known.length);
    this.#text.replaceFrom(this.#text.length, added);
    const text = this.#decoder.write(added);
    return text ? [{ text, replaces: false }] : [];
  }

  finish(): Output[] {
    return this.#end < this.#text.length ? this.#replace() : [];
  }

  #replace(): Output[] {
    this.#decoder.end();
    return [{ text: this.#decoder.write(this.#text.copy(0, this.#end)), replaces: true }];
  }
}
