"""Times the page of a batch of 9 runs and of 500 in Spark's UI, the History Server and the report: page.py WORK

It needs playwright, Debian's Chromium and the JDK's jcmd. The runs are real, and the last of each batch trains
while its live page is timed. A time is the median from the navigation until the ranking and the charts are drawn.
"""

import json
import re
import signal
import socket
import statistics
import subprocess
import sys
import time
import urllib.request
from pathlib import Path

from playwright.sync_api import Page, sync_playwright

QUORUM = str(Path(__file__).resolve().parents[2] / "bin/quorum")
SIZES = (9, 500)
REPETITIONS = 9
SEEDS = 3
COUNTS = 5
LARGEST_RATIO = 3
WHEN_DRAWN = """new Promise(drawn => {
  const look = () => document.querySelector('#quorum-ranking tbody tr')
    && document.querySelectorAll('.uplot').length > 2
    ? requestAnimationFrame(() => drawn(performance.now())) : requestAnimationFrame(look);
  look();
})"""


def free_port() -> int:
    with socket.socket() as listener:
        listener.bind(("127.0.0.1", 0))
        return int(listener.getsockname()[1])


def read(url: str) -> str:
    try:
        with urllib.request.urlopen(url) as answer:
            return str(answer.read().decode())
    except OSError:
        return ""


def opening_millis(page: Page, urls: list[str]) -> list[float]:
    """Opens the pages in turn. The first two rounds warm the server and the browser."""
    millis: list[list[float]] = [[] for _ in urls]
    for _ in range(2 + REPETITIONS):
        for url, its in zip(urls, millis, strict=True):
            page.goto("about:blank")
            page.goto(url, wait_until="commit")
            its.append(page.evaluate(WHEN_DRAWN))
    return [statistics.median(its[2:]) for its in millis]


def heap_megabytes(pid: int) -> float:
    """The least of several counts, because Java skips the collection before one while native code holds an array."""
    command = ["jcmd", str(pid), "GC.class_histogram"]
    return min(int(subprocess.check_output(command, text=True).split()[-1]) for _ in range(COUNTS)) / 1e6


def start(work: Path, runs: int, port: int) -> subprocess.Popen[bytes]:
    gains = [round(0.01 * (1 + at), 2) for at in range((runs - 1) // SEEDS + 1)]
    entries = [{"coupling.gain": gain, "seed": seed} for gain in gains for seed in range(1, SEEDS + 1)][: runs - 1]
    entries.append({"coupling.gain": 0, "seed": 1, "epochs": 100_000})
    file = work / f"{runs}.conf"
    file.write_text(
        f"agents = 4, epochs = 12, batch-size = 16, model.hidden = [32], batch.runs = {json.dumps(entries)}"
    )
    command = [QUORUM, "batch", str(file), "--out", str(work), "--run-id", f"of-{runs}"]
    with (work / f"{runs}.log").open("w") as log:
        return subprocess.Popen([*command, "--", "--conf", f"spark.ui.port={port}"], stdout=log, stderr=log)


def follow(page: Page, work: Path, runs: int) -> float:
    """Trains a batch, prints its driver's memory on the way, and returns the time of its live page."""
    port = free_port()
    batch = start(work, runs, port)
    data = f"http://127.0.0.1:{port}/quorum-data/batch.json"
    try:
        for awaited in [*range(100, runs - 1, 100), runs - 1]:
            while int((re.findall(r'"ended":"(\d+) done', text := read(data)) or [0])[0]) < awaited:
                if batch.poll() is not None:
                    sys.exit(f"The batch has ended; see {work}/{runs}.log")
                time.sleep(1)
            heap = heap_megabytes(batch.pid)
            print(f"{awaited} of {runs} runs: page data {len(text) / 1e3:.0f} KB, live heap {heap:.1f} MB", flush=True)
        return opening_millis(page, [f"http://127.0.0.1:{port}/quorum/"])[0]
    finally:
        batch.send_signal(signal.SIGTERM)
        batch.wait()


def in_history(page: Page, work: Path) -> list[float]:
    port = free_port()
    urls = []
    for runs in SIZES:
        manifest = json.loads(next((work / f"of-{runs}").glob("*/manifest.json")).read_text())
        urls.append(f"http://127.0.0.1:{port}/history/{manifest['cluster']['application_id']}/quorum/")
    command = [QUORUM, "history", "--out", str(work), "--port", str(port)]
    with subprocess.Popen(command, stdout=subprocess.DEVNULL) as server:
        try:
            for runs, url in zip(SIZES, urls, strict=True):
                begin = time.perf_counter()
                while "batch.js" not in read(url) and server.poll() is None:
                    time.sleep(0.2)
                print(f"{runs} runs: the History Server has read the log after {time.perf_counter() - begin:.0f} s")
            return opening_millis(page, urls)
        finally:
            server.terminate()


def main(work: Path) -> None:
    work.mkdir(parents=True)
    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path="/usr/bin/chromium")
        page = browser.new_page(viewport={"width": 1400, "height": 900})
        times = {"live": [follow(page, work, runs) for runs in SIZES]}
        times["History Server"] = in_history(page, work)
        times["report"] = opening_millis(page, [(work / f"of-{runs}/report.html").as_uri() for runs in SIZES])
    for view, (few, many) in times.items():
        print(f"{view}: {few:.0f} ms with {SIZES[0]} runs, {many:.0f} ms with {SIZES[1]}, ratio {many / few:.2f}")
    sys.exit(any(many > LARGEST_RATIO * few for few, many in times.values()))


if __name__ == "__main__":
    main(Path(sys.argv[1]).resolve())
