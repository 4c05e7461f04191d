"""What a fit needs of its cluster is named before it trains."""

import json
import re
import sys
from pathlib import Path

import pytest
import torch
import troubled
from test_torch_cluster import play

from quorumsgd import InvalidInputError

MIB = 1 << 20


def overhead_on_yarn(spark, directory):
    """The check takes this cluster for YARN's. A worker has 400 MiB that its preparing processes inherit."""

    def model():
        sys.modules["ballast"] = torch.ones(100 * MIB)
        return torch.nn.Linear(1000, 1000)

    def needed(cores):
        conf.set("spark.task.cpus", str(cores))
        estimator = troubled.estimator(directory, in_prepare=lambda rows: None).setParams(model=model)
        with pytest.raises(InvalidInputError, match=r"Invalid spark\.executor\.memoryOverhead") as refusal:
            estimator.fit(troubled.table(spark))
        return float(re.findall(r"at least ([\d.]+) MiB", str(refusal.value))[0])

    conf = spark.sparkContext._jsc.sc().conf()
    conf.set("spark.master", "yarn").set("spark.executor.memoryOverhead", "700m")

    assert needed(4.5) - needed(3) > 2 * 400
    assert spark._jvm.org.quorumsgd.platform.resources.ClusterSize.mostOnAHost() == 2


def one_way_route(spark, directory):
    """The executors reach the driver, but it can open no connection to them."""
    service = spark.sparkContext._jsc.sc().env().blockManager().blockTransferService()
    spark._jvm.org.apache.commons.lang3.reflect.FieldUtils.readField(service, "clientFactory", True).close()

    with pytest.raises(InvalidInputError, match=r"Invalid route from the driver .* spark\.blockManager\.port"):
        troubled.estimator(directory).fit(troubled.table(spark))


@pytest.mark.parametrize("scenario", [overhead_on_yarn, one_way_route])
def test_a_fit_is_refused(scenario, tmp_path):
    play(scenario, {"spark.shuffle.io.maxRetries": 0}, tmp_path)


if __name__ == "__main__":
    with troubled.cluster(Path(sys.argv[2]), **json.loads(sys.argv[3])) as session:
        globals()[sys.argv[1]](session, Path(sys.argv[2]))
