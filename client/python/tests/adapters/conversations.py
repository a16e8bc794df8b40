"""Generates what the model says. A name such as `m.0.1` is the path of a turn or a tool call."""

from dataclasses import dataclass, field
from random import Random

WORDS = ["order ", "refund ", "é😀 ", '"quoted" ', "\n", "<b>", "done. "]


@dataclass
class Turn:
    chunks: list[str]
    # Each is a tool and its job.
    calls: list[tuple[str, str]] = field(default_factory=list)
    # 503 fails the first request, and 400 every request.
    status: int = 200


@dataclass
class Conversation:
    seed: int
    stream: bool
    agents: dict[str, list[Turn]] = field(default_factory=dict)


def generate(seed):
    random = Random(seed)
    conversation = Conversation(seed, stream=random.random() < 0.6)

    def text(name):
        return [*random.choices(WORDS, k=random.randint(1, 4)), f"[{name}]"]

    def call(name, nested):
        tool = random.choices(["work", "pay", "delegate"], [4, 3, 0 if nested else 2])[0]
        if tool == "delegate":
            agent(name, nested=True)
            return tool, name
        return tool, name + random.choice(["", "", "-fail", "-no" if tool == "pay" else "-slow"])

    def agent(name, nested):
        turns = conversation.agents[name] = []
        for step in range(random.choice([0, 1, 1] if nested else [1, 1, 2])):
            count = random.randint(1, 2 if nested else 3)
            calls = [call(f"{name}.{step}.{index}", nested) for index in range(count)]
            turns.append(Turn(text(f"{name}.{step}") if random.random() < 0.6 else [], calls))
        turns.append(Turn(text(name)))
        if random.random() < 0.15:
            random.choice(turns).status = 503
        elif not nested and random.random() < 0.1:
            turns[-1].status = 400

    agent("m", nested=False)
    return conversation
