"""The Hugging Face fit of bin/archive-runs: `python lora.py whole|interrupted [EVERY-ROUNDS]`.

Its matrix products depend on the processor, so it repeats only up to rounding.
"""

import sys

import pandas as pd
import peft
import torch
import transformers
from pyspark.sql import SparkSession

from quorumsgd.torch import QuorumTorch, from_transformers

WORDS = ["[PAD]", "[UNK]", "[CLS]", "[SEP]", "[MASK]", *(f"w{number}" for number in range(30))]
NAMES = ["refund", "delivery", "account"]


def rows(spark):
    texts = [
        " ".join(f"w{(8 * (row % 3) + row * (word + 7) % 13) % 30}" for word in range(2 + row % 7))
        for row in range(240)
    ]
    return spark.createDataFrame(pd.DataFrame({"id": range(240), "text": texts, "label": NAMES * 80}))


def fit(spark, output_dir, **keys):
    sizes = {"hidden_size": 16, "num_hidden_layers": 1, "num_attention_heads": 2, "intermediate_size": 32}
    dropout = {"hidden_dropout_prob": 0, "attention_probs_dropout_prob": 0}
    options = {"vocab_size": len(WORDS), "max_position_embeddings": 16, "id2label": dict(enumerate(NAMES))}

    def model():
        """Uniform draws give the frozen base the same bits on every processor."""
        base = transformers.BertForSequenceClassification(transformers.BertConfig(**sizes, **dropout, **options))
        generator = torch.Generator().manual_seed(0)
        for name, parameter in sorted(base.named_parameters()):
            if "LayerNorm" not in name:
                parameter.data = torch.rand(parameter.shape, generator=generator) - 0.5
        return peft.get_peft_model(base, peft.LoraConfig(r=4, task_type="SEQ_CLS"))

    tokenizer = transformers.BertTokenizer({word: index for index, word in enumerate(WORDS)})
    parts = from_transformers(model, tokenizer, learning_rate=0.01, adam_epsilon=1e-5, num_train_epochs=6)
    return QuorumTorch(**parts, **keys, agents=2, output_dir=str(output_dir), resume="lora").fit(rows(spark))


if __name__ == "__main__":
    spark = SparkSession.builder.master("local[2]").getOrCreate()
    keys = {"checkpoint_every_rounds": int(sys.argv[2])} if sys.argv[2:] else {}
    trained = fit(spark, sys.argv[1], **keys)
    if sys.argv[1] == "whole":
        trained.transform(rows(spark)).toPandas().to_json("predictions/lora.json", orient="records", lines=True)
