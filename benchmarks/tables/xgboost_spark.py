"""`xgboost.spark` at its defaults on two cores, for `bin/quorum bench`.

xgboost_spark.py TABLE LABEL MASTER  prints "fitted" once it has a model, and then the test log loss
"""

import os
import sys

import pyspark
from pyspark.ml import Pipeline, PipelineModel
from pyspark.ml.evaluation import MulticlassClassificationEvaluator
from pyspark.ml.feature import StringIndexer, VectorAssembler
from pyspark.sql import DataFrame, SparkSession, functions
from xgboost.spark import SparkXGBClassifier


def fit(rows: DataFrame) -> PipelineModel:
    numbers = [name for name, kind in rows.dtypes if kind != "string" and name != "label"]
    texts = [name for name, kind in rows.dtypes if kind == "string"]
    indices = [f"{name}_index" for name in texts]
    indexer = StringIndexer(inputCols=texts, outputCols=indices, handleInvalid="keep")
    assembler = VectorAssembler(inputCols=numbers + indices, outputCol="features", handleInvalid="keep")
    return Pipeline(stages=[indexer, assembler, SparkXGBClassifier(num_workers=2)]).fit(rows)


def read(spark: SparkSession, table: str, label: str) -> DataFrame:
    """Reads Parquet files whose label is a boolean or a class number. Dates become days."""
    rows = spark.read.parquet(table).withColumnRenamed(label, "label")
    days = {name: functions.unix_date(name) for name, kind in rows.dtypes if kind == "date"}
    return rows.withColumns({**days, "label": rows["label"].cast("int")})


def main(table: str, label: str, master: str) -> None:
    scala = "2.13" if pyspark.__version__ >= "4" else "2.12"  # for the workers of local-cluster
    os.environ.update(SPARK_LOCAL_IP="127.0.0.1", PYSPARK_PYTHON=sys.executable, SPARK_SCALA_VERSION=scala)
    spark = (
        SparkSession.builder.master(master)
        .config("spark.executor.memory", "3000m")
        .config("spark.driver.memory", "4g")
        .config("spark.ui.enabled", "false")
        .getOrCreate()
    )
    training, test = read(spark, table, label).randomSplit([0.8, 0.2], seed=1)
    model = fit(training)
    print("fitted", flush=True)
    print(MulticlassClassificationEvaluator(metricName="logLoss").evaluate(model.transform(test)))  # type: ignore[arg-type]


if __name__ == "__main__":
    main(*sys.argv[1:])
