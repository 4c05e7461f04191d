"""Fine-tunes a Hugging Face model to classify texts: python fine_tuning.py MODEL TRAIN.csv TEST.csv EPOCHS RATE"""

import sys

from pyspark.ml.feature import StringIndexer
from pyspark.sql import SparkSession
from transformers import AutoModelForSequenceClassification, AutoTokenizer

from quorumsgd.torch import QuorumTorch, from_transformers

spark, name, epochs, rate = SparkSession.builder.getOrCreate(), sys.argv[1], float(sys.argv[4]), float(sys.argv[5])
train, test = (spark.read.csv(path, header=True, multiLine=True, escape='"') for path in sys.argv[2:4])
indexer = StringIndexer(inputCol="category", outputCol="label").fit(train)
classes = len(indexer.labels)

def model():
    return AutoModelForSequenceClassification.from_pretrained(name, num_labels=classes)

trained = QuorumTorch(
    **from_transformers(model, AutoTokenizer.from_pretrained(name), learning_rate=rate),
    agents=2, batch_size=16, epochs=epochs, gradient_clip_norm=1, validation_fraction=0.01,
).fit(indexer.transform(train))
scored = trained.transform(indexer.transform(test))
scored.selectExpr("avg(int(prediction[int(label)] = array_max(prediction))) AS accuracy").show()
