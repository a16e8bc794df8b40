"""Generates random programs. Every operation, construct and option is a feature with a name."""

from itertools import count
from random import Random

# The numbers are relative frequencies.
STARTABLE = {"step": 10, "effect": 10, "sleep": 4, "signal": 3, "question": 1, "child": 1}
VALUES = {"now": 0.5, "random": 0.5, "uuid": 0.5, "version": 1}
OPERATIONS = {**STARTABLE, **VALUES, "say": 2, "on_cancel": 0.5}
COMMON = {"seq": 3, "loop": 1, "try": 2, "any": 2, "all": 1}
ASYNC = {"gather": 3, "settled": 1, "race": 3, "semaphore": 1, "pool": 1, "reply": 0.5}
NATIVE = {
    "python": {**ASYNC, "task_group": 2, "as_completed": 1},
    "blocking": {"threads": 4, "lock": 1, "reply": 0.5},
    "typescript": {**ASYNC, "first_success": 1, "as_completed": 1},
    "java": {"threads": 4, "lock": 1, "reply": 0.5},
}
# The numbers are probabilities.
OPTIONS = {
    "fail": 0.2,
    "final": 0.4,
    "lost": 0.2,
    "conflict": 0.4,
    "look_up": 0.3,
    "hold": 0.25,
    "charge": 0.3,
    "write": 0.1,
    "body_say": 0.15,
    "nested": 0.12,
    "nested_wait": 0.5,
    "nested_parallel": 0.2,
    "cause": 0.5,
    "cancel": 0.5,
    "deadline": 0.25,
    "timeout": 0.25,
    "audit": 0.7,
    "foreign_child": 0.1,
    "shared": 0.02,
    "barrier": 0.5,
    "pause": 0.06,
    "wait_for": 0.01,
    "pause_on_failure": 0.3,
    "rethrow": 0.3,
    "raises": 0.7,
}
FEATURES = {*OPERATIONS, *COMMON, *OPTIONS, "letters"}.union(*NATIVE.values()) - {"seq", "step"}
# Sequential programs with these features keep the laws in every release.
PLAIN = {
    "letters",
    *OPERATIONS,
    "loop",
    "try",
    "fail",
    "lost",
    "look_up",
    "hold",
    "charge",
    "timeout",
    "audit",
}
DATA = [None, True, 0, -900, 2**53 - 1, 0.1, "", "1", 'é"\n😀', [], {}, [1, None], {"b": {"a": []}}]


def generate(seed, sdks, without=(), kinds=()):
    """Returns a program. The run and each of its children use one of `sdks`."""
    generator = Generator(Random(seed), sdks, set(without), kinds)
    return generator.run(generator.random.randint(2, 8), root=True)


class Generator:
    def __init__(self, random, sdks, without, kinds):
        self.kinds = kinds
        self.random, self.sdks, self.without = random, sdks, without
        self.sdk = random.choice(sdks)
        self.ids = count(1)

    def node(self, op, of=(), **options):
        options = {name: value for name, value in options.items() if value is not False}
        id = f"n{next(self.ids)}"
        if "resume" in self.kinds and "letters" not in self.without:
            # A resume takes keys that differ only in a number for the items of one batch.
            id = id.translate(str.maketrans("0123456789", "ABCDEFGHIJ"))
        return {"op": op, "id": id, **options, "of": list(of)}

    def has(self, option):
        return self.random.random() < OPTIONS[option] and option not in self.without

    def pick(self, weights, excluded=()):
        names = [name for name in weights if name not in self.without and name not in excluded]
        return self.random.choices(names, [weights[name] for name in names])[0]

    @property
    def is_async(self):
        return "gather" in NATIVE[self.sdk]

    def run(self, size, root):
        program = self.generation(size, root)
        if "resume" in self.kinds:
            program.pop("fails", None)
            program["unhandled"] = True
            program["of"].insert(1, self.outage())
            if self.has("pause_on_failure"):
                program["pause_on_failure"] = True
        if "continue" in self.kinds and (root or self.random.random() < 0.3):
            self.add_continuation(program)
        return program

    def add_continuation(self, program):
        successor = program["next"] = self.run(self.random.randint(1, 3), root=False)
        for each in (program, successor):
            each.pop("fails", None)
        # The same key in both generations must be two operations.
        twin = self.node(self.pick({"effect": 9, "step": 1}), script=["ok"], tries=1, ms=0)
        program["of"].insert(0, twin)
        successor["of"].insert(0, twin)
        if "signal" not in self.without:
            # The signal arrives at about the time at which the run continues.
            members = [self.operation("signal", started=True), self.body("step", 2)]
            ending = self.pick({"seq": 1, "any": 1, "race": 2 * self.is_async})
            program["of"].append(self.node(ending, members))

    def outage(self):
        """Returns a tree in which an operation fails until the run is resumed."""
        node = self.operation(self.pick({"step": 1, "effect": 2, "child": 2}))
        if "script" in node:
            failures = self.random.choice([["final"], ["fail"] * node["tries"]])
            node["script"] = [*failures, *node["script"]]
        if self.has("rethrow"):
            node = self.node("rethrow", [node, self.body(self.pick({"step": 3, "effect": 1}), 1)])
        native = NATIVE[self.sdk].keys() & {"gather", "task_group", "as_completed", "threads"}
        op = self.pick(dict.fromkeys(["seq", *sorted(native)], 1))
        excluded = NATIVE[self.sdk] if op == "threads" else ()
        branches = [node, self.tree(self.random.randint(1, 3), excluded)]
        self.random.shuffle(branches)
        return self.node(op, branches, raises=op == "threads" and self.has("raises"))

    def generation(self, size, root):
        nodes = [self.tree(size)]
        if root:
            if len(self.sdks) > 1 and self.has("foreign_child"):
                nodes.append(self.operation("child"))
            # A wait and then an effect make a replay act on what it has seen.
            ending = [op for op in ("sleep", "effect") if op not in self.without]
            nodes = [self.node("try", nodes), *map(self.operation, ending)]
        return self.node(
            "child",
            nodes,
            sdk=self.sdk,
            data=self.random.choice(DATA),
            cause=self.has("cause"),
            fails=not root and self.has("fail"),
        )

    def tree(self, size, excluded=()):
        if size == 1:
            return self.delayed(self.operation(self.pick(OPERATIONS)))
        op = self.pick({**COMMON, **NATIVE[self.sdk]}, excluded)
        sizes = [1] * self.random.randint(2, min(size, 4))
        for _ in range(size - len(sizes)):
            sizes[self.random.randrange(len(sizes))] += 1
        options = {}
        if op in ("any", "race"):
            can_cancel = op == "any" or self.sdk == "python"
            options = {
                "cancel": can_cancel and self.has("cancel"),
                "deadline": self.has("deadline"),
            }
        match op:
            case "loop":
                return self.node(op, [self.tree(size // 2, excluded)], times=2)
            case "any" | "all":
                members = [self.operation(self.pick(STARTABLE), started=True) for _ in sizes]
                return self.node(op, members, **options)
            case "reply":
                request = self.delayed(self.operation(self.pick({"step": 1, "effect": 3})))
                reply = self.node("signal", ms=0, after=request["id"])
                return self.node("gather" if self.is_async else "threads", [reply, request])
            case "semaphore" | "pool":
                options = {"width": self.random.randint(1, 2)}
            case "lock":
                # A thread's second call is under the lock. Only Python orders a barrier's exits.
                calls = [
                    self.body(kind, 2)
                    for _ in sizes
                    for kind in ("step", self.pick({"step": 1, "effect": 3}))
                ]
                branches = [self.node("seq", calls[i : i + 2]) for i in range(0, len(calls), 2)]
                barrier = self.sdk == "blocking" and self.has("barrier")
                return self.node("threads", branches, lock=True, barrier=barrier)
            case "threads":
                # The scheduler alone decides when a thread continues after joining others.
                excluded = NATIVE[self.sdk]
        return self.node(op, [self.tree(each, excluded) for each in sizes], **options)

    def delayed(self, node):
        """Sometimes makes an operation wait first for something that Caxton does not record."""
        if self.is_async and node["op"] not in ("say", "on_cancel"):
            for option in ("pause", "wait_for"):
                if self.has(option):
                    return {**node, option: self.random.randint(1, 20)}
            waits = node["of"] or "hold" in node or "charge" in node
            if "script" in node and not waits and self.has("shared"):
                return {**node, "shared": True}
        return node

    def operation(self, op, depth=0, started=False):
        ms = self.random.choice([1, 5, 20, 60, 150])
        match op:
            case "step" | "effect":
                return self.body(op, depth)
            case "sleep":
                return self.node(op, ms=ms)
            case "signal":
                return self.node(
                    op,
                    ms=ms,
                    data=self.random.choice(DATA),
                    early=self.random.random() < 0.3,
                    timeout=not started and self.has("timeout") and self.random.randint(1, 150),
                    audit=not depth and self.has("audit"),
                )
            case "child":
                sdks = [sdk for sdk in self.sdks if sdk != self.sdk] or self.sdks
                without = self.without | {"child", "on_cancel"}
                child = Generator(self.random, sdks, without, self.kinds)
                child.ids = self.ids
                return child.run(self.random.randint(1, 3), root=False)
            case "on_cancel":
                return self.node(op, sdk=self.sdk, cancel=self.has("cancel"))
        return self.node(op)

    def body(self, op, depth):
        choice, script, options = self.random.choice, ["ok"], {}
        if self.has("fail"):
            script = ["fail"] * choice([1, 2]) + script
            if self.has("final"):
                script = [*script[1:-1], "final"]
        if op == "effect":
            if self.has("lost"):
                if self.has("conflict"):
                    script = ["lost", "conflict", *script]
                else:
                    script = [*script[:-1], "lost", script[-1]]
            if self.has("look_up"):
                options["look_up"] = choice(["found", "absent"])
            elif self.has("hold"):
                options["hold"] = choice(["repeat", "repeat", "done", "failed"])
            options["charge"] = self.has("charge")
        return self.node(
            op,
            self.nested(depth + 1) if depth < 2 and self.has("nested") else [],
            script=[*script, "ok"] if "resume" in self.kinds else script,
            tries=self.random.randint(1, 3),
            ms=choice([0, 0, 2, 10, 40]),
            data=choice(DATA),
            says=self.has("body_say"),
            write=self.has("write"),
            **options,
        )

    def nested(self, depth):
        kinds = {**VALUES, "step": 2, "effect": 2}
        if self.has("nested_wait"):
            kinds = {**STARTABLE, **kinds}
        nodes = [self.operation(self.pick(kinds), depth) for _ in range(self.random.randint(1, 2))]
        parallel = self.is_async and self.has("nested_parallel")
        return [self.node("settled", nodes)] if parallel else nodes
