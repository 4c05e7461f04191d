"""Measures the time to DDP's final validation loss on links of several rates, and draws it.

Each link gets a new Spark application, in which Quorum runs first, on cold JVMs. The peers then take its number of
steps, its minibatch and its period. Results are added to WORK/results.jsonl, and WORK/time-to-loss.png shows the
newest of each kind, so take another directory for other settings.
It needs iproute2, matplotlib, and for resnet the full jar in QUORUM_JAR.
"""

import argparse
import json
import platform
import subprocess
import sys
from pathlib import Path
from threading import Timer
from typing import Any

import hosts

SUBJECTS = {"quorum": "Quorum", "ddp": "DDP", "post-local": "post-local SGD"}


def measure(options: argparse.Namespace) -> None:
    """Runs on the driver's host. The executors fetch the jar before the links are limited."""
    import subjects
    import tasks
    from pyspark.sql import SparkSession

    import quorumsgd  # noqa: F401, it adds its jar to the session

    def record(subject: str, curve: subjects.Curve, **more: Any) -> None:
        line = json.dumps({"task": options.task, "link": options.driver, "subject": subject, "curve": curve, **more})
        print(line, flush=True)
        with (options.work / "results.jsonl").open("a") as results:
            print(line, file=results)

    hosts.limit(0)
    spark = SparkSession.builder.master(hosts.MASTER).config("spark.ui.showConsoleProgress", "false").getOrCreate()
    while len(set(spark.sparkContext.range(8, numSlices=8).map(lambda _: platform.node()).collect())) < hosts.EXECUTORS:
        pass
    hosts.limit(options.driver)
    subjects.send_code_by_value()
    task = tasks.TASKS[options.task]
    rows = task.rows(options.data, options.rows)
    keys = {"agents": hosts.EXECUTORS, "epochs": options.epochs, **options.set}
    killer = Timer(options.kill_after, hosts.kill_an_executor)
    if options.kill_after:
        killer.start()
    curve, fitted = subjects.quorum(spark, task, rows, options.work, keys)
    if killer.is_alive():
        killer.cancel()
        sys.exit(f"Invalid --kill-after: {options.kill_after} (expected less than the seconds of the fit)")
    period = fitted.configuration["coupling"]["period"]
    settings = fitted.configuration | {"steps": int(fitted.history.step.max())}
    summary = {name: fitted.summary[name] for name in ("seconds", "overhead_fraction", "quorum_sha256")}
    record("killed" if options.kill_after else "quorum", curve, period=period, steps=settings["steps"], **summary)
    for name in options.peers:
        record(name, subjects.peer(task, rows, options.work, settings, 1 if name == "ddp" else period))
    spark.stop()


def draw(work: Path) -> None:
    """A hollow point is the end of a run that has not reached DDP's loss."""
    from matplotlib.figure import Figure

    lines = map(json.loads, (work / "results.jsonl").read_text().splitlines())
    curves = {(each["task"], each["link"], each["subject"]): each["curve"] for each in lines}
    targets = {task: curve[-1][1] for (task, _, subject), curve in curves.items() if subject == "ddp"}
    links = sorted({link for _, link, _ in curves}, key=lambda link: link or sys.maxsize)
    figure = Figure(figsize=(9, 3.6), layout="constrained")
    for number, (task, target) in enumerate(targets.items(), 1):
        panel = figure.add_subplot(1, len(targets), number)
        for (subject, title), colour in zip(SUBJECTS.items(), ("#0072B2", "#D55E00", "#009E73"), strict=True):
            times = {}
            for place, link in enumerate(links):
                if curve := curves.get((task, link, subject)):
                    times[place], loss = next((point for point in curve if point[1] <= target), curve[-1])
                    panel.plot(place, times[place], "o", color=colour, mfc=colour if loss <= target else "w", zorder=3)
                    print(f"{task}, {link or 'unlimited'} Mbit/s, {title}: {times[place]:.0f} s to {loss:.4f}")
            panel.plot(list(times), list(times.values()), color=colour, label=title)
        panel.set_xticks(range(len(links)), [f"{link:,} Mbit/s" if link else "unlimited" for link in links])
        panel.set(title=f"{task}: validation loss {target:.3f}", ylabel="seconds from the call", ylim=(0, None))
        panel.legend(frameon=False, title="hollow: ended above that loss")
    figure.savefig(work / "time-to-loss.png", dpi=110)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("task", choices=["transformer", "resnet"])
    parser.add_argument("data", type=Path, help="a text file of about 1 MB, or the directory of Fashion-MNIST")
    parser.add_argument("work", type=lambda path: Path(path).absolute())
    parser.add_argument("--links", type=int, nargs="+", default=[0, 1000, 100], help="in Mbit/s; 0 is unlimited")
    parser.add_argument("--peers", nargs="*", choices=list(SUBJECTS)[1:], default=list(SUBJECTS)[1:])
    parser.add_argument("--rows", type=int, default=16384, help="the number of training rows")
    parser.add_argument("--epochs", type=float, default=1)
    parser.add_argument("--set", type=json.loads, default={}, help="further keywords of Quorum's estimator, as JSON")
    parser.add_argument("--kill-after", type=float, help="kill an executor so many seconds into the fit")
    parser.add_argument("--driver", type=int, help=argparse.SUPPRESS)
    options = parser.parse_args()
    hosts.isolate()
    if options.driver is not None:
        measure(options)
        return
    options.work.mkdir(parents=True, exist_ok=True)
    with hosts.cluster(options.work):
        for link in options.links:
            subprocess.run(hosts.on(hosts.DRIVER, sys.executable, *sys.argv, f"--driver={link}"), check=True)
    draw(options.work)


if __name__ == "__main__":
    main()
