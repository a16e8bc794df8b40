// Compares two packages' declarations member by member. The compiler's own check cannot, because
// classes with private fields are never assignable to their copies.

import ts from "typescript";

const ENTRY_POINTS = ["index.d.ts", "testing/index.d.ts"];

/** Lists what a program that compiles against the first `dist` folder would miss in the second. */
export function breakingChanges(oldDist: string, newDist: string): string[] {
  const files = [oldDist, newDist].flatMap((dist) => ENTRY_POINTS.map((file) => `${dist}/${file}`));
  const program = ts.createProgram(files, {
    strict: true,
    module: ts.ModuleKind.NodeNext,
    lib: ["lib.es2023.d.ts"],
    types: ["node"],
  });
  const checker = program.getTypeChecker();
  const comparison = new Comparison(checker, oldDist);
  const exported = (file: string) => {
    const module = checker.getSymbolAtLocation(program.getSourceFile(file)!)!;
    const types = new Map<string, ts.Type>();
    for (const value of checker.getTypeOfSymbol(module).getProperties())
      types.set(`typeof ${value.name}`, checker.getTypeOfSymbol(value));
    for (const symbol of checker.getExportsOfModule(module))
      types.set(symbol.name, checker.getDeclaredTypeOfSymbol(symbol));
    return types;
  };
  return ENTRY_POINTS.flatMap((file) => {
    const current = exported(`${newDist}/${file}`);
    return [...exported(`${oldDist}/${file}`)].flatMap(([name, old]) => {
      const now = current.get(name);
      return now
        ? comparison.types(name, old, now, name.startsWith("typeof ") ? "output" : "named")
        : [`${name} is gone`];
    });
  });
}

/** An input may become wider and an output narrower. A named type is checked where it is used. */
type Use = "input" | "output" | "named";
const OPPOSITE = { input: "output", output: "input", named: "named" } as const;

class Comparison {
  readonly #visited = new Set<string>();
  readonly #ids = new Map<object, number>();

  constructor(
    private readonly checker: ts.TypeChecker,
    private readonly oldDist: string,
  ) {}

  types(path: string, old: ts.Type, now: ts.Type, use: Use): string[] {
    if (old === now || old.flags & ts.TypeFlags.InstantiableNonPrimitive) return [];
    const changed = () => [
      `${path} changed from ${this.checker.typeToString(old)} to ${this.checker.typeToString(now)}`,
    ];
    if (old.isUnion() || now.isUnion()) {
      const [before, after] = [
        old.isUnion() ? old.types : [old],
        now.isUnion() ? now.types : [now],
      ];
      return use === "output"
        ? after.flatMap((type) => this.types(path, this.#closest(type, before), type, use))
        : before.flatMap((type) => this.types(path, type, this.#closest(type, after), use));
    }
    if (!(old.flags & ts.TypeFlags.StructuredType && now.flags & ts.TypeFlags.StructuredType)) {
      const [from, to] = use === "output" ? [now, old] : [old, now];
      return this.checker.isTypeAssignableTo(from, to) ? [] : changed();
    }
    const others = this.#typeArguments(now);
    const changes = this.#typeArguments(old).flatMap((type, i) =>
      others[i] ? this.types(path, type, others[i], use) : changed(),
    );
    const declared = old.getSymbol()?.declarations?.[0]?.getSourceFile().fileName;
    const mapped = (old as ts.ObjectType).objectFlags & ts.ObjectFlags.Mapped;
    if (old.isIntersection() || mapped || declared?.startsWith(this.oldDist))
      return [...changes, ...this.#members(path, old, now, use)];
    return old.getSymbol() === now.getSymbol() ? changes : changed();
  }

  #members(path: string, old: ts.Type, now: ts.Type, use: Use): string[] {
    // Generic methods instantiate their classes endlessly, so each declaration is visited once.
    const [before, after] = [declaration(old), declaration(now)];
    const isClass = (old.getSymbol()?.flags ?? 0) & ts.SymbolFlags.Class;
    // Programs do not implement classes, but pass on the instances that they were given.
    if (isClass) use = "output";
    const visit = `${this.#id(before)} ${this.#id(after)} ${use}`;
    if (this.#visited.has(visit)) return [];
    this.#visited.add(visit);

    const changes = before
      .getProperties()
      .filter(isPublic)
      .flatMap((property) => {
        const name = `${path}.${property.name}`;
        const other = after.getProperties().find((each) => each.name === property.name);
        return other ? this.#symbols(name, property, other, use) : [`${name} is gone`];
      });
    for (const added of after.getProperties())
      if (
        use === "input" &&
        !(added.flags & ts.SymbolFlags.Optional) &&
        !before.getProperties().some((each) => each.name === added.name)
      )
        changes.push(`${path}.${added.name} is now required`);
    for (const kind of [ts.SignatureKind.Call, ts.SignatureKind.Construct]) {
      const overloads = this.checker.getSignaturesOfType(after, kind);
      this.checker.getSignaturesOfType(before, kind).forEach((signature, i) => {
        // The order of overloads decides which one a call gets, so new ones belong at the end.
        changes.push(
          ...(overloads[i]
            ? this.#signatures(path, signature, overloads[i], use)
            : [`${path} lost an overload`]),
        );
      });
    }
    return changes;
  }

  #signatures(path: string, old: ts.Signature, now: ts.Signature, use: Use): string[] {
    const changes = old.parameters.flatMap((parameter, i) => {
      const [name, other] = [`${path}(${parameter.name})`, now.parameters[i]];
      return other ? this.#symbols(name, parameter, other, OPPOSITE[use]) : [`${name} is gone`];
    });
    if (use === "output" && required(now) > required(old))
      changes.push(`${path} requires more arguments`);
    return [...changes, ...this.types(`${path}()`, old.getReturnType(), now.getReturnType(), use)];
  }

  #symbols(path: string, old: ts.Symbol, now: ts.Symbol, use: Use): string[] {
    return this.types(
      path,
      this.checker.getTypeOfSymbol(old),
      this.checker.getTypeOfSymbol(now),
      use,
    );
  }

  #closest(type: ts.Type, candidates: ts.Type[]): ts.Type {
    const text = this.checker.typeToString(type);
    return (
      candidates.find((each) => this.checker.typeToString(each) === text) ??
      candidates.find((each) => this.checker.isTypeAssignableTo(type, each)) ??
      candidates.find((each) => each.flags === type.flags) ??
      candidates[0]!
    );
  }

  #typeArguments(type: ts.Type): readonly ts.Type[] {
    return isReference(type)
      ? this.checker.getTypeArguments(type).slice(0, type.target.typeParameters?.length ?? 0)
      : [];
  }

  #id(type: ts.Type): number {
    if (!this.#ids.has(type)) this.#ids.set(type, this.#ids.size);
    return this.#ids.get(type)!;
  }
}

function isReference(type: ts.Type): type is ts.TypeReference {
  return Boolean((type as ts.ObjectType).objectFlags & ts.ObjectFlags.Reference);
}

function declaration(type: ts.Type): ts.Type {
  return isReference(type) ? type.target : type;
}

function isPublic({ name, valueDeclaration }: ts.Symbol): boolean {
  const modifiers = valueDeclaration ? ts.getCombinedModifierFlags(valueDeclaration) : 0;
  return !name.startsWith("#") && !(modifiers & ts.ModifierFlags.NonPublicAccessibilityModifier);
}

function required(signature: ts.Signature): number {
  const parameters = (signature.declaration?.parameters ??
    []) as readonly ts.ParameterDeclaration[];
  return parameters.filter((each) => !each.questionToken && !each.dotDotDotToken).length;
}
