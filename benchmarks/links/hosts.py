"""A standalone Spark cluster whose driver and executors each have a network namespace, on links of a limited rate.

It lies below a user namespace, so it needs no root, and has no route to any other network.
"""

import os
import signal
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pyspark

EXECUTORS = 2
DRIVER = 1
HOSTS = range(DRIVER, DRIVER + EXECUTORS + 1)
MASTER = f"spark://10.7.0.{DRIVER}:7077"
_INSIDE = "QUORUM_OWN_NETWORK"


def isolate() -> None:
    """Starts this program again in namespaces of its own. All its processes end with it."""
    if _INSIDE not in os.environ:
        os.environ.update({_INSIDE: "1", "PATH": f"{Path(sys.executable).parent}:{os.environ['PATH']}:/usr/sbin"})
        os.execvp("unshare", ["unshare", "-rnmp", "--kill-child", "--mount-proc", sys.executable, *sys.argv])


def _run(command: str) -> None:
    subprocess.run(command.split(), check=True)


def on(host: int, *command: str) -> list[str]:
    """Returns the command line that runs a command on a host."""
    named = ["unshare", "-u", "sh", "-c", f'hostname host{host} && exec "$@"', "sh"]
    return ["ip", "netns", "exec", f"host{host}", *named, "env", f"SPARK_LOCAL_IP=10.7.0.{host}", *command]


def limit(megabits: int) -> None:
    """Limits both directions of every host's link, or lifts the limits for 0. It may be called on any host."""
    queue = f"tbf rate {megabits}mbit burst {max(64, megabits)}kb latency 100ms" if megabits else "pfifo"
    for host in HOSTS:
        _run(f"tc -n host{host} qdisc replace dev eth0 root {queue}")
        _run(f"tc -n switch qdisc replace dev port{host} root {queue}")


def kill_an_executor() -> None:
    for pid in subprocess.check_output(["ip", "netns", "pids", f"host{HOSTS[-1]}"], text=True).split():
        if b"CoarseGrainedExecutorBackend" in Path(f"/proc/{pid}/cmdline").read_bytes():
            os.kill(int(pid), signal.SIGKILL)
            return


def _connect() -> None:
    _run("mount -t tmpfs tmpfs /run")
    names = [f"{prefix}10.7.0.{host} host{host}\n" for prefix in ("", "::ffff:") for host in HOSTS]
    Path("/run/hosts").write_text("127.0.0.1 localhost\n" + "".join(names))
    _run("mount --bind /run/hosts /etc/hosts")
    _run("ip netns add switch")
    _run("ip -n switch link add name hub up type bridge")
    for host in HOSTS:
        _run(f"ip netns add host{host}")
        _run(f"ip -n switch link add port{host} type veth peer name eth0 netns host{host}")
        _run(f"ip -n switch link set port{host} master hub up")
        _run(f"ip -n host{host} addr add 10.7.0.{host}/24 dev eth0")
        _run(f"ip -n host{host} link set eth0 up")
        _run(f"ip -n host{host} link set lo up")


@contextmanager
def cluster(directory: Path) -> Iterator[None]:
    """Runs a master, and a worker with one core for each executor. `isolate` must have been called."""
    _connect()
    home = Path(pyspark.__file__).parent
    os.environ.update(SPARK_HOME=str(home), PYSPARK_PYTHON=sys.executable, OMP_NUM_THREADS="1")
    os.environ.update(GLOO_SOCKET_IFNAME="eth0", SPARK_DAEMON_JAVA_OPTS="-XX:TieredStopAtLevel=1 -XX:+UseSerialGC")
    start, deploy = str(home / "bin/spark-class"), "org.apache.spark.deploy"
    commands = [on(DRIVER, start, f"{deploy}.master.Master")] + [
        on(host, start, f"{deploy}.worker.Worker", "-c", "1", "-d", str(directory / f"host{host}"), MASTER)
        for host in HOSTS[1:]
    ]
    with (directory / "cluster.log").open("w") as log:
        daemons = [subprocess.Popen(command, stdout=log, stderr=log) for command in commands]
    try:
        yield
    finally:
        for daemon in daemons:
            daemon.terminate()
            daemon.wait()
