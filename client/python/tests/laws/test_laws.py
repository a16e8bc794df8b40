"""Checks the laws on real servers. A failure prints its seed and the directory of its dumps."""

import pytest

from laws.check import check
from laws.generator import NATIVE

# The laws that the SDKs of this release are known to break.
RELEASE = "--release 7c72a15c --seed 1 --shrink 0"
BROKEN = {"1", "3", "4", "7"}
REPAIRS = (
    "pause pause+replay resume resume+replay version+evict move+evict continue continue+replay "
    "restore safe_restore"
)


def assert_lawful(arguments, folder):
    reports = check(*arguments.split(), "--out", folder)
    assert not [f"{sdk}: {report}" for sdk, report in reports.items() if report.broken]


@pytest.mark.timeout(600)
def test_a_sample_of_programs_keeps_the_laws(tmp_path):
    sample = "--seed 1 --programs 40 --concurrency 40 --shrink 0"
    assert_lawful(f"--sdk mixed {sample} --faults replay evict+budget+quota", tmp_path)


@pytest.mark.timeout(600)
def test_a_sample_of_repairs_keeps_the_laws(caxton_server, tmp_path):
    sample = f"--seed 1 --programs 12 --shrink 0 --addresses {caxton_server.address}"
    assert_lawful(f"--sdk python {sample} --faults resume continue+pause+move", tmp_path)


@pytest.mark.long
@pytest.mark.timeout(3600)
@pytest.mark.parametrize("sdk", NATIVE)
def test_repaired_programs_keep_the_laws(sdk, tmp_path):
    assert_lawful(f"--sdk {sdk} --programs 1000 --concurrency 50 --faults {REPAIRS}", tmp_path)


@pytest.mark.long
@pytest.mark.timeout(3600)
@pytest.mark.parametrize("sdk", NATIVE)
def test_ten_thousand_programs_keep_the_laws(sdk, tmp_path):
    # CPython starts the threads of all pools under one lock. With 200 blocking handlers on a busy
    # machine, the queue for that lock can outlast the checker's patience.
    concurrency = 80 if sdk == "blocking" else 200
    assert_lawful(f"--sdk {sdk} --programs 10000 --concurrency {concurrency}", tmp_path)


@pytest.mark.long
@pytest.mark.timeout(600)
@pytest.mark.parametrize("sdk", NATIVE)
def test_the_checker_finds_the_faults_of_a_release(sdk, tmp_path):
    arguments = f"{RELEASE} --sdk {sdk} --programs 300 --faults none"
    assert check(*arguments.split(), "--out", tmp_path)[sdk].laws.keys() >= BROKEN


@pytest.mark.long
@pytest.mark.timeout(900)
@pytest.mark.parametrize("sdk", NATIVE)
def test_plain_programs_raise_no_false_alarm(sdk, tmp_path):
    plain = f"{RELEASE} --sdk {sdk} --plain --programs 600 --concurrency 50"
    assert_lawful(f"{plain} --faults none budget+quota response failover", tmp_path)
    # In this release, a failure ends the doubt that the loss of a worker has caused,
    # and a frozen worker can begin a call after its lease has ended.
    assert_lawful(f"{plain} --faults kill sigterm --without fail", tmp_path)
