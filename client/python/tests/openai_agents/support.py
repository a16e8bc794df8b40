from dataclasses import dataclass, field
from decimal import Decimal

import pytest
from pydantic import BaseModel

from caxton.openai_agents import Runner

long = pytest.mark.long

paid = []


class Receipt(BaseModel):
    amount: Decimal


@dataclass
class Cart:
    count: int = 0
    items: list = field(default_factory=list)
    notes: dict = field(default_factory=dict)
    client: object = field(default_factory=object, repr=False)


def pay(amount: int = 1):
    paid.append(amount)
    return Receipt(amount=amount)


async def ask(agent, prompt, runner=Runner, stream=False, **options):
    if not stream:
        return (await runner.run(agent, prompt, **options)).final_output
    result = runner.run_streamed(agent, prompt, **options)
    async for _ in result.stream_events():
        pass
    return result.final_output


def answer(handle, text, note=""):
    question = handle.question_sync(timeout=20)
    handle.answer_sync(question.key, text, note=note)
    return question.text


def output_of(handle):
    text = ""
    for output in handle.follow_sync():
        text = output.text if output.replaces else text + output.text
    return text
