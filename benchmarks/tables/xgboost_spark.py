"""`xgboost.spark` at its defaults on two cores, for `bin/quorum bench`.

xgboost_spark.py fit TABLE            prints "fitted" once it has a model, and then the test log loss
xgboost_spark.py transform TABLE OUT  fits a model, and then times Parquet to scored Parquet on request
"""

import os
import sys
import time

import pyspark
import xgboost
from contender import serve
from pyspark.ml import Pipeline, PipelineModel
from pyspark.ml.evaluation import MulticlassClassificationEvaluator
from pyspark.ml.feature import StringIndexer, VectorAssembler
from pyspark.sql import DataFrame, SparkSession
from xgboost.spark import SparkXGBClassifier


def fit(rows: DataFrame) -> PipelineModel:
    numbers = [name for name, kind in rows.dtypes if kind == "float"]
    texts = [name for name, kind in rows.dtypes if kind == "string"]
    indices = [f"{name}_index" for name in texts]
    indexer = StringIndexer(inputCols=texts, outputCols=indices)
    assembler = VectorAssembler(inputCols=numbers + indices, outputCol="features")
    return Pipeline(stages=[indexer, assembler, SparkXGBClassifier(num_workers=2)]).fit(rows)


def main(task: str, table: str, out: str = "") -> None:
    os.environ.update(SPARK_LOCAL_IP="127.0.0.1", PYSPARK_PYTHON=sys.executable)
    spark = (
        SparkSession.builder.master("local[2]")
        .config("spark.driver.memory", "4g")
        .config("spark.ui.enabled", "false")
        .getOrCreate()
    )
    training, test = spark.read.parquet(table).randomSplit([0.8, 0.2], seed=1)
    model = fit(training)

    def transform(_: int) -> float:
        begin = time.perf_counter()
        scored = model.transform(spark.read.parquet(table))
        scored.select("label", "prediction").write.mode("overwrite").parquet(out)
        return time.perf_counter() - begin

    if task == "fit":
        print("fitted", flush=True)
        print(MulticlassClassificationEvaluator(metricName="logLoss").evaluate(model.transform(test)))  # type: ignore[arg-type]
    else:
        serve(f"XGBoost {xgboost.__version__} on pyspark {pyspark.__version__}", transform)


if __name__ == "__main__":
    main(*sys.argv[1:])
