// Writes the types and the wire schema of the services that the SDK calls.
import { writeFileSync } from "node:fs";
import { fileURLToPath, URL } from "node:url";
import protobuf from "protobufjs";

const FILES =
  "agents budgets cluster commits documents multiplexer questions runs schedules sessions tasks";
const SCALARS = { string: "string", bool: "boolean", bytes: "Buffer" };

const local = (path) => fileURLToPath(new URL(path, import.meta.url));
const nameOf = (type) => type.fullName.replace(".caxton.v1.", "").replaceAll(".", "_");

function declareField(field) {
  const type = field.resolvedType ? nameOf(field.resolvedType) : (SCALARS[field.type] ?? "number");
  return `${field.name}: ${field.map ? `Record<string, ${type}>` : type}${field.repeated ? "[]" : ""};`;
}

function declare(type) {
  if (type instanceof protobuf.Enum) {
    const prefix = type.name.replace(/\B[A-Z]/g, "_$&").toUpperCase() + "_";
    const values = Object.entries(type.values).map(
      ([name, number]) => `${name.replace(prefix, "")} = ${number}`,
    );
    return [`export enum ${nameOf(type)} { ${values.join(", ")} }`];
  }
  if (type instanceof protobuf.Service) {
    return type.methodsArray.map(
      (rpc) => `export interface Rpcs { ${rpc.name}: [${rpc.requestType}, ${rpc.responseType}] }`,
    );
  }
  if (!(type instanceof protobuf.Type)) return [];
  const fields = type.fieldsArray.map(declareField).join(" ");
  return [`export interface ${nameOf(type)} { ${fields} }`, ...type.nestedArray.flatMap(declare)];
}

const root = new protobuf.Root();
root.resolvePath = (_, file) => {
  if (file.startsWith("google/")) return local(`../node_modules/protobufjs/${file}`);
  return local(file.startsWith("caxton/") ? `../../../proto/src/main/proto/${file}` : file);
};
root
  .loadSync([
    ...FILES.split(" ").map((name) => `caxton/v1/${name}.proto`),
    "../../python/src/caxton/_protocol/status.proto",
  ])
  .resolveAll();

const api = root.lookup("caxton.v1");
const rules = api.lookupEnum("ErrorReason").valuesOptions;
const reasonsWith = (field, value) =>
  Object.keys(rules).filter((name) => rules[name]?.[`(rule).${field}`] === value);
const reasons = {
  CONCLUSIVE: reasonsWith("conclusive", true),
  NO_LEADER: reasonsWith("retry", "FIND_LEADER"),
  AFTER_PAUSE: reasonsWith("retry", "AFTER_PAUSE"),
};
// The SDK reads no other custom options.
const schema = JSON.stringify(api, (key, value) =>
  key.startsWith("(") || value?.extend ? undefined : value,
);
const lines = [
  ...api.nestedArray.flatMap(declare),
  `export const reasons = ${JSON.stringify(reasons)};`,
  `export const schema: string = ${JSON.stringify(schema)};`,
];
writeFileSync(local("../src/protocol/generated.ts"), lines.join("\n") + "\n");
