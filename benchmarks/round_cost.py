#!/usr/bin/python3
"""round_cost.py BENCH.csv PICTURE: draws the parts that `quorum bench --only exchange` has measured out to 1,024 agents and 1e9 parameters.

The formula is that of suite.RoundCost with an executor of one core an agent, and a link each, which is at work while the core copies.
"""
import csv
import sys

import matplotlib.pyplot as plt
import numpy as np

SLICE = 2**19

with open(sys.argv[1], encoding="utf-8") as table:
    measured = {row["what"]: float(row["median"]) for row in csv.DictReader(table)}
calls, agent = (1e-3 * measured[what] for what in ("the calls of a round", "an agent's part of them"))
move, fetch, summed, centre = (
    1e-9 * measured["a coordinate " + what]
    for what in ("read and written where it lies", "fetched from its slice", "gathered and summed", "of the centre measured and written")
)
read = move / 2
# Measured on two executors, where half of all slices are at hand; among many none is.
fetch, summed = 2 * fetch - read, summed + fetch - read

p = 2 ** np.arange(2, 11)
figure, panels = plt.subplots(1, 3, figsize=(11, 4), sharey=True, constrained_layout=True)
for panel, power in zip(panels, (7, 8, 9)):
    n = 10.0**power
    holders = np.minimum(p, np.ceil(n / SLICE))
    # The measured round has three orders. Each is counted as if it took the driver a third of that time and ran beside no other.
    tasks = (p + holders) * calls / 3 + p * agent
    copies = n * (fetch + move + (p * summed + centre) / holders)
    for gigabits, line in ((10, "--"), (100, ":")):
        vector = 32 * n / (gigabits * 1e9)
        panel.plot(p, p * vector, line, color="#D55E00", label=f"spread: the driver's link, {gigabits} Gbit/s")
        panel.plot(p, 2 * vector * p / holders, line, color="#0072B2", label=f"sharded: the links, {gigabits} Gbit/s")
    panel.plot(p, tasks, color="#009E73", label="sharded: the driver's orders, at most")
    panel.plot(p, tasks + copies, color="#222222", linewidth=2.5, label="sharded: orders, copies and sums")
    panel.set(xscale="log", yscale="log", xlabel="agents p", title=f"n = $10^{power}$")
    panel.set_xticks(p[::2], [f"{agents:,}" for agents in p[::2]])
    panel.minorticks_off()
    panel.grid(color="#E2E2E2")
    print(f"n = 1e{power}:", ", ".join(f"p = {agents}: {seconds:.2g} s" for agents, seconds in zip(p[::2], (tasks + copies)[::2])))
panels[0].set_ylabel("seconds of an exchange")
panels[0].legend(fontsize=8, frameon=False, loc="upper left")
figure.savefig(sys.argv[2], dpi=110)
