"""The three incidents, their repair and the final audit."""

from drill.shop import CRASHED

CULPRIT = "this run probably crashes its worker"


def split(orders, parts):
    return [orders[len(orders) * n // parts : len(orders) * (n + 1) // parts] for n in range(parts)]


def outage(stage, orders):
    provider, operate = stage.provider, stage.terminal.operate
    v1 = stage.deploy("v1")
    *waves, late = split(orders, 4)
    # The services fail from last to first, so runs fail after, in and before their fallback.
    for service, wave in zip(("receipt", "bank", "card"), waves, strict=True):
        stage.say(f"The provider's {service} service is down.")
        provider.down.add(service)
        pausing, failing = split(wave, 2)
        stage.submit(pausing, pause_on_failure=True)
        stage.submit(failing)
        stage.confirm(wave)
        ids = {each.id for each in wave}
        stage.until("calls", lambda ids=ids: ids <= provider.seen)
        stage.until("failures", lambda service=service: provider.counts[f"{service} down"])
    stage.until("dead and paused runs", lambda: stage.count("dead") and stage.count("paused"))
    # Calls now hang, so the operator pauses runs that are in a call or queued behind one.
    provider.responsive.clear()
    stage.submit(late)
    stage.confirm(late)
    stage.until("calls in progress", lambda: any(each.id in provider.seen for each in late))
    assert not operate("caxton run pause --queue pay --yes").startswith("0 ")
    provider.responsive.set()
    assert "order-" in operate("caxton task list --paused")

    provider.down.clear()
    operate("caxton run resume order-17 --preview")
    operate("caxton run resume --queue pay --yes")
    operate("caxton run resume --queue order --yes")
    # Customers who saw an error order again.
    stage.submit(failing)
    catch_up(stage)
    v1.stop()
    assert not v1.exits


def bad_deployment(stage, orders, fatal):
    operate = stage.terminal.operate
    # The backlog gives the crash bystanders, and the late webhooks keep them on v2.
    stage.webhooks.delayed.add("settled")
    stage.submit(orders)
    stage.confirm(orders)
    v2 = stage.deploy("v2", fatal.id)
    stage.until(f"{fatal.id} to fail", lambda: stage.count("dead", "paused"))
    assert set(v2.exits) == {CRASHED}, v2.exits
    listed = operate("caxton dead list")
    assert fatal.id in listed and CULPRIT in listed, listed
    lost = sum(bool(run["failures"]) for run in stage.runs(version="v2"))
    stage.say(f"Workers crashed {len(v2.exits)} times, which interrupted {lost} runs.")
    assert lost > 1, "the crashes had no bystanders"

    v3 = stage.deploy("v3")
    stage.until("v3", lambda: all("'v3'" in str(each["versions"]) for each in stage.queues()))
    v2.stop()
    failed = {run["id"]: run["failures"][-1:] for run in stage.failed_runs()}
    assert list(failed) == [fatal.id], f"only {fatal.id} may fail: {failed}"
    assert "v2" in operate("caxton run versions")
    operate("caxton run move --on-version v2 --to v3 --yes")
    operate("caxton run resume --queue order --yes")
    stage.webhooks.delayed.clear()
    catch_up(stage)
    return v3


def restore(stage, orders):
    provider, webhooks, operate = stage.provider, stage.webhooks, stage.terminal.operate
    # The backup has calls in progress, queued children, and orders that have no child yet.
    before, after, last = split(orders, 3)
    provider.responsive.clear()
    stage.submit(orders)
    stage.confirm(before)
    stage.until("calls in progress", lambda: any(each.id in provider.seen for each in before))
    backed_up = len(webhooks.log)
    stage.terminal.run("caxton backup create backups")  # A scheduled job, not the operator.
    provider.responsive.set()
    stage.confirm(after)
    stage.until("payments", lambda: all(each.id in provider.ledger for each in before + after))
    stage.confirm(last)
    stage.destroy_cluster()
    paid = sum(each.id in provider.ledger for each in orders)
    stage.say(f"The cluster is lost. The backup lacks {paid} payments.")

    operate("caxton backup restore backups --paused --unknown-effects", data_dir="seed")
    stage.start_cluster_from("seed")
    counts = provider.counts.copy()
    webhooks.due.extend(webhooks.log[backed_up:])
    stage.until("the resent webhooks", lambda: not webhooks.due)
    assert provider.counts == counts, "the paused cluster made calls"
    operate("caxton cluster resume")
    catch_up(stage)
    operate("caxton cluster resume --end-unknown-effects")
    assert {"deduplicated", "found by look-up"} <= set(provider.counts - counts)


def catch_up(stage):
    stage.until(
        "all runs", lambda: stage.count("dead", "paused") or not stage.count("pending", "running")
    )
    failed = [(run["id"], run["failures"][-1:]) for run in stage.failed_runs()]
    assert not failed, f"{len(failed)} runs were left behind, such as {failed[:3]}"
    twice = [each for each in stage.provider.ledger.items() if len(each[1]) > 1]
    assert not twice, f"{len(twice)} orders were paid twice, such as {twice[:3]}"


def audit(stage, orders):
    ledger, runs = stage.provider.ledger, {run["id"]: run for run in stage.runs()}
    assert len(ledger) == len(orders), f"only {len(ledger)} orders were paid"
    assert len(runs) == 2 * len(orders), f"there are {len(runs)} orders and children"
    assert {run["state"] for run in runs.values()} == {"TASK_STATE_COMPLETED"}
    for each in orders:
        ((_, number),) = ledger[each.id]
        # The child and the webhook have both reported that one payment.
        assert (result := stage.result(each)) == [number, number], (each, result)
    stage.say(f"All {len(orders)} orders were paid exactly once: {dict(stage.provider.counts)}")
