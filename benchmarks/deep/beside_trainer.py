"""Fine-tunes a pretrained model with python/examples/fine_tuning.py on two executors, and with Hugging Face's Trainer.

The Trainer has the minibatch of both agents, two threads, and the same random head, on which a short run's accuracy
depends by several points. It needs the package accelerate. TRAIN and TEST are CSV files with the columns text and
category, such as those of BANKING77 (PolyAI, CC BY 4.0).
"""

import argparse
import json
import runpy
import sys
import tempfile
import time
from pathlib import Path

import pandas as pd
import torch
import transformers
from pyspark.sql import SparkSession

from quorumsgd.torch.generators import seed_all  # The import also adds the jar to the session.

EXAMPLE = Path(__file__).parents[2] / "python" / "examples" / "fine_tuning.py"


def with_trainer(options: argparse.Namespace, start: int) -> float:
    torch.set_num_threads(2)
    tokenizer = transformers.AutoTokenizer.from_pretrained(options.model)
    tables = [pd.read_csv(path) for path in (options.train, options.test)]
    classes = sorted(set(tables[0].category))
    train, test = (
        [{**tokenizer(row.text, truncation=True), "label": classes.index(row.category)} for row in rows.itertuples()]
        for rows in (tables[0].sample(frac=0.99, random_state=1), tables[1])
    )
    seed_all(start, torch.device("cpu"))
    model = transformers.AutoModelForSequenceClassification.from_pretrained(options.model, num_labels=len(classes))
    with tempfile.TemporaryDirectory() as directory:
        arguments = transformers.TrainingArguments(
            directory,
            per_device_train_batch_size=32,
            per_device_eval_batch_size=32,
            num_train_epochs=options.epochs,
            learning_rate=options.rate,
            save_strategy="no",
            report_to="none",
            disable_tqdm=True,
            use_cpu=True,
        )
        trainer = transformers.Trainer(model, arguments, train_dataset=train, processing_class=tokenizer)
        trainer.train()
        found = trainer.predict(test)
    return float((found.predictions.argmax(1) == found.label_ids).mean())


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    for name in ("model", "train", "test"):
        parser.add_argument(name)
    parser.add_argument("--epochs", type=float, default=1)
    parser.add_argument("--rate", type=float, default=3e-4)
    options = parser.parse_args()

    began = time.perf_counter()
    memory = {"spark.executor.memory": "4g", "spark.driver.memory": "4g", "spark.ui.showConsoleProgress": "false"}
    with SparkSession.builder.master("local-cluster[2,1,4096]").config(map=dict(memory)).getOrCreate():
        sys.argv[1:] = [options.model, options.train, options.test, str(options.epochs), str(options.rate)]
        trained = runpy.run_path(str(EXAMPLE), run_name="__main__")["trained"]
        start = json.loads(trained.run_file("python.json"))["layout"]["seed"]
        print({part: round(seconds) for part, seconds in trained.summary["time"].items()})
    print(f"Quorum: {time.perf_counter() - began:.0f} s", flush=True)
    began = time.perf_counter()
    print(f"Trainer: accuracy {with_trainer(options, start):.4f}, {time.perf_counter() - began:.0f} s")


if __name__ == "__main__":
    main()
