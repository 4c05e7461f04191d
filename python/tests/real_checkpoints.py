"""Tunes a pretrained checkpoint for a few steps, and loads the result with its own library.

Usage: real_checkpoints.py FUNCTION DIRECTORY. Two agents run on separate executors, with Spark's default settings.
"""

import io
import re
import sys
from pydoc_data.topics import topics

import numpy as np
import peft
import pytest
import torch
import transformers as hf
from PIL import Image
from pyspark.sql import SparkSession
from sklearn.datasets import load_digits

from quorumsgd.torch import QuorumTorch, from_transformers

LINES = sorted({" ".join(line.split()[:10]) for line in topics["debugger"].splitlines() if len(line.split()) > 7})[:192]


def tuned(parts, columns, schema):
    """Holds out a sixth of the rows, and requires that their loss falls by a fifth."""
    held = [row % 6 == 0 for row in range(len(columns[0]))]
    rows = spark.createDataFrame(zip(*columns, held, strict=True), f"{schema}, held boolean")
    fitted = QuorumTorch(**parts, agents=2, validation_indicator_col="held", progress=False).fit(rows)
    losses = fitted.history.validation_loss.dropna()
    print(f"train loss {fitted.history.train_loss.iloc[0]:.3f} at first; validation losses {losses.round(3).tolist()}")
    assert losses.iloc[-1] < losses.iloc[0]
    assert losses.iloc[-1] < 0.8 * fitted.history.train_loss.iloc[0]
    fitted.save_pretrained(directory)
    return fitted, fitted.transform(rows.where("held").limit(6)).collect()


def tokens():
    name, tags = "distilbert/distilbert-base-uncased", ["SHORT", "LONG"]
    words = [re.findall("[a-z]+", line.lower()) for line in LINES]
    labels = [[tags[len(word) > 3] for word in line] for line in words]

    def model():
        return hf.AutoModelForTokenClassification.from_pretrained(name, id2label=dict(enumerate(tags)))

    parts = from_transformers(model, hf.AutoTokenizer.from_pretrained(name))
    _, scored = tuned(parts, [words, labels], "text array<string>, label array<string>")
    tag = hf.pipeline("token-classification", directory)
    for row in scored:
        assert [each["entity"] for each in tag(" ".join(row.text)) if each["word"][0] != "#"] == row.prediction_label


def lora():
    name = "distilbert/distilgpt2"

    def model():
        config = peft.LoraConfig(task_type="CAUSAL_LM", fan_in_fan_out=True)
        return peft.get_peft_model(hf.AutoModelForCausalLM.from_pretrained(name), config)

    parts = from_transformers(model, hf.AutoTokenizer.from_pretrained(name), learning_rate=3e-3, max_new_tokens=8)
    prompts = [f"{line}\nTopic:" for line in LINES]
    fitted, scored = tuned(parts, [prompts, [" the debugger"] * len(LINES)], "text string, label string")
    generate = hf.pipeline("text-generation", directory)
    for row in scored:
        assert generate(row.text, return_full_text=False)[0]["generated_text"] == row.prediction == " the debugger"
    fitted.save_pretrained(f"{directory}/adapters", merge=False)
    loaded = peft.AutoPeftModelForCausalLM.from_pretrained(f"{directory}/adapters")
    torch.testing.assert_close(loaded.state_dict(), fitted.module().state_dict(), atol=0, rtol=0)


def summaries():
    name = "google-t5/t5-small"
    tokenizer = hf.AutoTokenizer.from_pretrained(name)
    parts = from_transformers(lambda: hf.AutoModelForSeq2SeqLM.from_pretrained(name), tokenizer, learning_rate=1e-3)
    _, scored = tuned(parts, [LINES, [" ".join(line.split()[:2]) for line in LINES]], "text string, label string")
    model, tokenizer = hf.AutoModelForSeq2SeqLM.from_pretrained(directory), hf.AutoTokenizer.from_pretrained(directory)
    for row in scored:
        generated = model.generate(**tokenizer(row.text, return_tensors="pt"))[0]
        assert tokenizer.decode(generated, skip_special_tokens=True) == row.prediction


def images():
    name, names, digits, files = "microsoft/resnet-50", ["zero", "one"], load_digits(n_class=2), []
    for pixels in digits.images[:144]:
        Image.fromarray((15 * pixels).astype(np.uint8)).save(file := io.BytesIO(), "png")
        files.append(file.getvalue())

    def model():
        classes = {"id2label": dict(enumerate(names)), "ignore_mismatched_sizes": True}
        return hf.AutoModelForImageClassification.from_pretrained(name, **classes)

    parts = from_transformers(model, hf.AutoImageProcessor.from_pretrained(name), learning_rate=1e-3)
    _, scored = tuned(parts, [files, [names[each] for each in digits.target[:144]]], "image binary, label string")
    classify = hf.pipeline("image-classification", directory)
    for row in scored:
        best = classify(Image.open(io.BytesIO(row.image)))[0]
        assert best == {
            "label": row.prediction_label,
            "score": pytest.approx(max(row.prediction_probability), abs=1e-4),
        }


if __name__ == "__main__":
    directory, quiet = sys.argv[2], {"spark.ui.enabled": False, "spark.ui.showConsoleProgress": False}
    with SparkSession.builder.master("local-cluster[2,1,1024]").config(map=quiet).getOrCreate() as spark:
        globals()[sys.argv[1]]()
