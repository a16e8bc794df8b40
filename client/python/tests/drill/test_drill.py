"""Runs the drill, and checks that it can fail. Pass -s to see its progress."""

import pytest

from drill.__main__ import main
from drill.terminal import assert_in_guide


@pytest.mark.long
@pytest.mark.timeout(3600)
def test_12000_orders_are_paid_exactly_once(tmp_path):
    main([f"--out={tmp_path}"])


@pytest.mark.long
@pytest.mark.timeout(900)
def test_a_restore_without_unknown_effects_pays_twice(tmp_path):
    with pytest.raises(AssertionError, match="orders were paid twice"):
        main([f"--out={tmp_path}", "--orders=200", "--nodes=1", "--omit=--unknown-effects"])


def test_the_operator_is_held_to_the_guide():
    assert_in_guide("caxton cluster resume")
    with pytest.raises(AssertionError, match="is not in"):
        assert_in_guide("caxton run resume --queue order --retry card --yes")
