import pytest
from pyspark import SparkContext
from pyspark.sql import SparkSession


@pytest.mark.spark4
@pytest.mark.connect
def test_a_session_that_starts_after_the_import_has_the_estimators(spark: SparkSession) -> None:
    assert spark.range(3).count() == 3
    assert SparkContext._jvm.org.quorumsgd.ml.QuorumClassifier().uid()
