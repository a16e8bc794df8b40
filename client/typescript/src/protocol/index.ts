import protobuf from "protobufjs";
import * as pb from "./generated.js";

export { pb };

/** A message to be sent, in which every field is optional. */
export type Init<T> = T extends Uint8Array
  ? Uint8Array
  : T extends (infer Item)[]
    ? readonly Init<Item>[]
    : T extends object
      ? { [K in keyof T]?: Init<T[K]> }
      : T;
export type RpcName = keyof pb.Rpcs;
export type Request<N extends RpcName> = Init<pb.Rpcs[N][0]>;
export type Response<N extends RpcName> = pb.Rpcs[N][1];

export const EMPTY: Buffer = Buffer.alloc(0);

const root = new protobuf.Root().define(
  "caxton.v1",
  (JSON.parse(pb.schema) as protobuf.INamespace).nested,
);
const prepared = new Set<protobuf.Type>();

/** A value beyond 2^53 is an opaque token, which stays a Long so that it is sent back exactly. */
function narrow(long: protobuf.Long): protobuf.Long {
  const number = (long.unsigned ? long.high >>> 0 : long.high) * 2 ** 32 + (long.low >>> 0);
  return Number.isSafeInteger(number) ? (number as unknown as protobuf.Long) : long;
}

/** Reads 64-bit integers as numbers. The library's own setting would affect the whole program. */
class NumberReader extends protobuf.BufferReader {
  override uint64() {
    return narrow(super.uint64());
  }
  override int64() {
    return narrow(super.int64());
  }
}

/** The library would write another type as empty text, and a lone surrogate as invalid UTF-8. */
class CheckedWriter extends protobuf.BufferWriter {
  override string(value: unknown) {
    if (typeof value === "string") return super.string(value.toWellFormed());
    throw new TypeError(`expected a string, but found a value of the type ${typeof value}`);
  }
}

/** Makes unset fields read as zero, empty bytes or an empty message. */
function prepare(type: protobuf.Type): protobuf.Type {
  if (prepared.has(type)) return type;
  prepared.add(type);
  const defaults = type.ctor.prototype as Record<string, unknown>;
  for (const field of type.fieldsArray) {
    if (field.resolvedType instanceof protobuf.Type)
      defaultToEmpty(defaults, field.name, prepare(field.resolvedType));
    else if (field.long) defaults[field.name] = 0;
    else if (field.bytes) defaults[field.name] = EMPTY;
  }
  return type;
}

/** The decoder merges into a field's current message, so a shared default would collect data. */
function defaultToEmpty(prototype: object, name: string, type: protobuf.Type): void {
  Object.defineProperty(prototype, name, {
    get: () => type.create(),
    set(this: object, value: unknown) {
      const field = { value, writable: true, enumerable: true, configurable: true };
      Object.defineProperty(this, name, field);
    },
  });
}

export class MessageType<T> {
  readonly #type: protobuf.Type;

  constructor(name: string) {
    this.#type = prepare(root.lookupType(name));
  }

  get schema(): protobuf.Type {
    return this.#type;
  }

  has(field: string): boolean {
    return field in this.#type.fields;
  }

  encode(message: Init<T>): Uint8Array {
    return this.#type.encode(message as object, new CheckedWriter()).finish();
  }

  decode(data: Buffer): T {
    return this.#type.decode(new NumberReader(data)) as T;
  }

  /** Returns a copy that reads like a received message. */
  complete(message: Init<T>): T {
    return this.decode(Buffer.from(this.encode(message)));
  }

  /** Reads protobuf's JSON mapping, and ignores unknown fields. */
  fromJson(json: unknown): T {
    return this.complete(this.#type.fromObject(inCamelCase(json) as object) as Init<T>);
  }
}

function inCamelCase(json: unknown): unknown {
  if (typeof json !== "object" || !json) return json;
  if (Array.isArray(json)) return json.map(inCamelCase);
  return Object.fromEntries(
    Object.entries(json).map(([name, value]) => [
      protobuf.util.camelCase(name),
      inCamelCase(value),
    ]),
  );
}

export interface Method<N extends RpcName> {
  path: string;
  request: MessageType<pb.Rpcs[N][0]>;
  response: MessageType<Response<N>>;
}

const methods = new Map<RpcName, unknown>();

export function method<N extends RpcName>(name: N): Method<N> {
  if (!methods.has(name)) {
    for (const service of root.nestedArray) {
      const rpc = service instanceof protobuf.Service && service.methods[name];
      if (!rpc) continue;
      methods.set(name, {
        path: `caxton.v1.${service.name}/${name}`,
        request: new MessageType(rpc.requestType),
        response: new MessageType(rpc.responseType),
      });
    }
  }
  return methods.get(name) as Method<N>;
}

/** A newer server may send a value that has no name here. */
export function enumName(names: Record<number, string>, value: number): string {
  return names[value] ?? String(value);
}
