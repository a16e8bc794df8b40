"""Runs programs with the blocking Python API and threads."""

import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import nullcontext, suppress
from uuid import uuid4

from caxton import OperationFailed
from laws.recording import Context, serve


def body(context, node, digest):
    def call(effect=None):
        with context.calling(node, digest, effect) as (inner, result):
            time.sleep(node["ms"] / 1000)
            if "write" in node:
                inner.run.client.documents.put_sync(uuid4().hex, 1)
            sequence(inner, node)
        return result

    return call


def group(context, node):
    members, winner = {}, None
    for child in node["of"]:
        digest = context.ask(child)
        members[context.invoke(child, digest, body, start=True)] = child, digest
    context.ask(node)
    if node["op"] == "any":
        winner = context.run.any(node["id"], *members)
    else:
        with suppress(OperationFailed):
            context.run.all(node["id"], *members)
    for member, (child, digest) in members.items():
        if winner and member is not winner:
            if "cancel" not in node or child["op"] == "effect":
                continue
            member.cancel()
        with context.seeing_failure(child, digest, catch=True):
            context.see_result(child, digest, member.result())
    context.see(node, value=winner and winner.key)


def threads(context, node):
    lock, barrier = threading.Lock(), threading.Barrier(len(node["of"]) if "barrier" in node else 1)

    def branch(child):
        own = context.thread(child)
        first, *locked = child["of"] if "lock" in node and child["of"] else [child]
        with nullcontext() if "raises" in node else suppress(OperationFailed):
            evaluate(own, first)
        if "lock" in node:
            barrier.wait(60)
        for each in locked:
            with lock, suppress(OperationFailed):
                evaluate(own, each)

    with ThreadPoolExecutor(len(node["of"])) as executor:
        branches = [executor.submit(branch, child) for child in node["of"]]
    for each in branches:
        each.result()
    context.see(node, value=None)


def sequence(context, node):
    for child in node["of"]:
        evaluate(context, child)


def evaluate(context, node):
    match node["op"]:
        case "seq":
            sequence(context, node)
        case "loop":
            for i in range(node["times"]):
                sequence(context.iteration(i), node)
        case "try":
            with context.seeing_failure(node, catch=True):
                sequence(context, node)
        case "any" | "all":
            group(context, node)
        case "threads":
            threads(context, node)
        case "rethrow":
            try:
                evaluate(context, node["of"][0])
            except OperationFailed:
                sequence(context, {"of": node["of"][1:]})
                raise
        case "say":
            context.say(node)
        case "on_cancel":
            cleanup = context.invoke(node, context.ask(node), body)
            if "cancel" in node:
                cleanup.cancel()
        case _:
            digest = context.ask(node)
            with context.seeing_failure(node, digest):
                context.see_result(node, digest, context.invoke(node, digest, body))


def handler(run, program):
    context = Context(run, program)
    with context.handling():
        sequence(context, program)
    return context.finish()


serve("blocking", handler)
