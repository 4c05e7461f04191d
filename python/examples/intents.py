"""A Transformer that classifies texts, such as those of BANKING77: python intents.py TRAIN.csv TEST.csv [EPOCHS]"""
import re
import sys

import torch
from pyspark.ml.feature import StringIndexer
from pyspark.sql import SparkSession
from torch import nn

from quorumsgd import QuorumTorch

spark, epochs = SparkSession.builder.getOrCreate(), float(sys.argv[3]) if len(sys.argv) > 3 else 8
train, test = (spark.read.csv(path, header=True, multiLine=True, escape='"') for path in sys.argv[1:3])
indexer = StringIndexer(inputCol="category", outputCol="label").fit(train)
train, test = (indexer.transform(rows).selectExpr("text", "int(label) AS label") for rows in (train, test))
classes, stems = len(indexer.labels), lambda text: [word[:5] for word in re.findall(r"\w+", text.lower())][:32]
ids = {stem: i for i, stem in enumerate(sorted({stem for row in train.collect() for stem in stems(row.text)}), 2)}

class Classifier(nn.Module):
    def __init__(self, width=128):
        super().__init__()
        self.words, self.places = nn.Embedding(len(ids) + 2, width), nn.Parameter(torch.zeros(33, width))
        self.encoder = nn.TransformerEncoderLayer(width, 4, width, batch_first=True, norm_first=True)
        self.head = nn.Sequential(nn.LayerNorm(width), nn.Dropout(0.2), nn.Linear(width, classes))
    def forward(self, tokens):  # 0 is padding, and 1 is the start or an unknown word
        x = nn.functional.dropout(0.1 * self.words(tokens), 0.3, self.training) + self.places[: tokens.shape[1]]
        x = self.encoder(x, src_key_padding_mask=tokens == 0)
        return self.head(x.masked_fill((tokens == 0)[..., None], 0).sum(1))

def prepare(rows):
    tokens = [torch.tensor([1] + [ids.get(stem, 1) for stem in stems(text)]) for text in rows["text"]]
    return {"tokens": nn.utils.rnn.pad_sequence(tokens, batch_first=True)}

trained = QuorumTorch(
    model=Classifier, prepare=prepare, predict=lambda model, rows: model(rows["tokens"]),
    loss=lambda model, rows: nn.functional.cross_entropy(model(rows["tokens"]), rows["label"], label_smoothing=0.1),
    optimizer=lambda model: torch.optim.AdamW(model.parameters(), 5e-3),
    agents=2, batch_size=32, epochs=epochs, learning_rate_schedule="cosine", learning_rate_over_epochs=epochs,
).fit(train)
trained.transform(test).selectExpr("avg(int(prediction[label] = array_max(prediction))) AS accuracy").show()
