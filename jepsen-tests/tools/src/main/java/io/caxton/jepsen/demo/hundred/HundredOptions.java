package io.caxton.jepsen.demo.hundred;

import java.util.List;

/** What the counting demo is told. */
record HundredOptions(List<HundredStep> steps, boolean killLeader, long seed, boolean keep) {}
