"""Fine-tunes a Hugging Face model to classify texts: python fine_tuning.py MODEL TRAIN.csv TEST.csv EPOCHS RATE"""

import sys

from pyspark.sql import SparkSession
from transformers import AutoModelForSequenceClassification, AutoTokenizer

from quorumsgd.torch import QuorumTorch, from_transformers

spark, name, epochs, rate = SparkSession.builder.getOrCreate(), sys.argv[1], float(sys.argv[4]), float(sys.argv[5])
train, test = (spark.read.csv(path, header=True, multiLine=True, escape='"') for path in sys.argv[2:4])
classes = sorted(row.category for row in train.select("category").distinct().collect())

def model():
    return AutoModelForSequenceClassification.from_pretrained(name, id2label=dict(enumerate(classes)))

trained = QuorumTorch(
    **from_transformers(model, AutoTokenizer.from_pretrained(name), label="category", learning_rate=rate),
    agents=2, batch_size=16, epochs=epochs, validation_fraction=0.01,
).fit(train)
trained.transform(test.repartition(2)).selectExpr("avg(int(prediction_label = category)) AS accuracy").show()
