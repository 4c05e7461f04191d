"""The kinds of model that users fit and apply, each with the plain code that Quorum replaces."""

import io
import runpy
import tempfile
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import numpy as np
import pandas as pd
import pyarrow as pa
import torch
from plain import WORKERS
from pyspark.ml import PipelineModel
from pyspark.ml.functions import predict_batch_udf
from pyspark.ml.torch.distributor import TorchDistributor
from pyspark.sql import DataFrame
from pyspark.sql.types import ArrayType, FloatType
from torch import Tensor, nn

TABLES = Path(__file__).parents[1] / "tables"
FILES = 8
SCORES = ArrayType(FloatType())
Columns = dict[str, Any]


class Subject:
    """`rows` is the usual size. Plain models are saved to a path, and opened as a function of a DataFrame."""

    rows: int
    served_rows = 1000

    def part(self, rows: int, seed: int) -> pd.DataFrame:
        raise NotImplementedError

    def fit(self, rows: DataFrame) -> Any:
        raise NotImplementedError

    def plain_fit(self, rows: DataFrame, path: str) -> None:
        raise NotImplementedError

    def plain_load(self, path: str) -> Callable[[DataFrame], DataFrame]:
        raise NotImplementedError

    def plain_served(self, path: str) -> Callable[[pd.DataFrame], Any]:
        raise NotImplementedError


class Table(Subject):
    """The table preset with its defaults, beside xgboost.spark with its own."""

    rows = 50_000

    def part(self, rows: int, seed: int) -> pd.DataFrame:
        return runpy.run_path(str(TABLES / "make_table.py"))["part"](rows, seed)

    def fit(self, rows: DataFrame) -> Any:
        from quorumsgd import QuorumClassifier

        return QuorumClassifier(features_col=["*"], label_col="label").fit(rows)

    def plain_fit(self, rows: DataFrame, path: str) -> None:
        runpy.run_path(str(TABLES / "xgboost_spark.py"))["fit"](rows).write().overwrite().save(path)

    def plain_load(self, path: str) -> Callable[[DataFrame], DataFrame]:
        return PipelineModel.load(path).transform

    def plain_served(self, path: str) -> Callable[[pd.DataFrame], Any]:
        stages: Any = PipelineModel.load(path).stages
        booster, known = (
            stages[2].get_booster(),
            dict(zip(stages[0].getInputCols(), stages[0].labelsArray, strict=True)),
        )

        def predict(rows: pd.DataFrame) -> Any:
            codes = {name: pd.Categorical(rows[name], values).codes for name, values in known.items()}
            return booster.inplace_predict(rows.assign(**codes).to_numpy())

        return predict


class Module(Subject):
    """A PyTorch classifier: QuorumTorch beside TorchDistributor and mapInArrow."""

    column, batch_size = "x", 256
    # The rows that the plain code predicts at once.
    plain_batch_size = 10_000

    def model(self) -> nn.Module:
        raise NotImplementedError

    def inputs(self, column: pa.Array) -> Columns:
        return {"input": torch.tensor(column.flatten().to_numpy()).view(len(column), -1)}

    def scores(self, module: nn.Module, inputs: Columns) -> Tensor:
        scores: Tensor = module(**inputs)
        return scores

    def functions(self) -> Columns:
        return {"predict": lambda module, rows: module(rows[self.column])}

    def fit(self, rows: DataFrame) -> Any:
        from quorumsgd.torch import QuorumTorch

        parts = self.functions()

        def loss(module: nn.Module, batch: Any) -> Tensor:
            return nn.functional.cross_entropy(parts["predict"](module, batch), batch["label"])

        settings: Columns = {"agents": WORKERS, "batch_size": self.batch_size, "epochs": 1}
        return QuorumTorch(model=self.model, loss=loss, **parts, **settings).fit(rows)

    def plain_fit(self, rows: DataFrame, path: str) -> None:
        def train(folder: str) -> None:
            import pyarrow.parquet

            torch.set_num_threads(1)
            torch.distributed.init_process_group("gloo")
            rank, module = torch.distributed.get_rank(), self.model()
            parallel, optimizer = nn.parallel.DistributedDataParallel(module), torch.optim.AdamW(module.parameters())
            table = pyarrow.parquet.read_table(folder).combine_chunks().to_batches()[0]
            own = len(table) // WORKERS
            for places in (rank * own + torch.randperm(own)).split(self.batch_size):
                batch = table.take(places.numpy())
                scores = self.scores(parallel, self.inputs(batch[self.column]))
                nn.functional.cross_entropy(scores, torch.tensor(batch["label"].to_numpy())).backward()
                optimizer.step()
                optimizer.zero_grad()
            if rank == 0:
                torch.save(module.state_dict(), path)
            torch.distributed.destroy_process_group()

        with tempfile.TemporaryDirectory() as folder:
            rows.write.mode("overwrite").parquet(folder)
            TorchDistributor(WORKERS, local_mode=True, use_gpu=False).run(train, folder)

    def _opened(self, path: str) -> Callable[[pa.Array], Any]:
        torch.set_num_threads(1)
        module = self.model().eval().requires_grad_(False)
        module.load_state_dict(torch.load(path))
        size = self.plain_batch_size

        def predict(column: pa.Array) -> Any:
            parts = (self.inputs(column.slice(begin, size)) for begin in range(0, len(column), size))
            return torch.cat([self.scores(module, part) for part in parts]).numpy()

        return predict

    def plain_load(self, path: str) -> Callable[[DataFrame], DataFrame]:
        def scored(batches: Any) -> Iterator[pa.RecordBatch]:
            predict = self._opened(path)
            for batch in batches:
                scores = predict(batch[self.column])
                offsets = np.arange(len(scores) + 1, dtype=np.int32) * scores.shape[1]
                yield batch.append_column("prediction", pa.ListArray.from_arrays(offsets, scores.ravel()))

        return lambda rows: rows.mapInArrow(scored, rows.select("*").schema.add("prediction", SCORES))

    def udf(self, path: str) -> Callable[[DataFrame], DataFrame]:
        """Does the same with predict_batch_udf, which keeps the model between calls."""

        def load() -> Callable[[Any], Any]:
            predict = self._opened(path)

            def of_array(values: Any) -> Any:
                is_flat = values.ndim == 1
                return predict(
                    pa.array(values) if is_flat else pa.FixedSizeListArray.from_arrays(values.ravel(), WIDTH)
                )

            return of_array

        shapes: Any = [[WIDTH]] if self.column == "x" else None
        udf = predict_batch_udf(load, return_type=SCORES, batch_size=self.plain_batch_size, input_tensor_shapes=shapes)
        return lambda rows: rows.withColumn("prediction", udf(self.column))

    def plain_served(self, path: str) -> Callable[[pd.DataFrame], Any]:
        predict = self._opened(path)
        return lambda rows: predict(pa.array(rows[self.column]))


WIDTH = 8


class Perceptron(Module):
    """It is trained on small minibatches, which must not slow its predictions down."""

    rows, batch_size = 100_000, 32

    def part(self, rows: int, seed: int) -> pd.DataFrame:
        x = np.random.default_rng(seed).normal(size=(rows, WIDTH)).astype("float32")
        return pd.DataFrame({"x": list(x), "label": (x[:, 0] * x[:, 1] > 0).astype("int64")})

    def model(self) -> nn.Module:
        return nn.Sequential(nn.Linear(WIDTH, 32), nn.ReLU(), nn.Linear(32, 2))


class Texts(Module):
    """MiniLM's body with a trained head, on texts whose lengths are log-normal."""

    rows, served_rows, column, batch_size, plain_batch_size = 160, 40, "text", 32, 32
    NAME = "sentence-transformers/all-MiniLM-L6-v2"
    _tokenizer: Any = None

    def __getstate__(self) -> Columns:
        return {}

    def part(self, rows: int, seed: int) -> pd.DataFrame:
        random = np.random.default_rng(seed)
        words = ["the", "card", "was", "not", "sent", "to", "my", "new", "address", "and", "I", "need", "it"]
        lengths = random.lognormal(2.8, 0.7, rows).astype(int) + 1
        return pd.DataFrame({"text": [" ".join(random.choice(words, n)) for n in lengths], "label": lengths % 2})

    def model(self) -> nn.Module:
        from transformers import AutoModelForSequenceClassification

        module: Any = AutoModelForSequenceClassification.from_pretrained(self.NAME)
        module.base_model.requires_grad_(False)
        built: nn.Module = module
        return built

    def inputs(self, column: pa.Array) -> Columns:
        from transformers import AutoTokenizer

        self._tokenizer = self._tokenizer or AutoTokenizer.from_pretrained(self.NAME)
        return dict(self._tokenizer(column.to_pylist(), padding=True, truncation=True, return_tensors="pt"))

    def scores(self, module: nn.Module, inputs: Columns) -> Tensor:
        scores: Tensor = module(**inputs).logits
        return scores

    def functions(self) -> Columns:
        return {"predict": lambda module, rows: self.scores(module, self.inputs(pa.array(rows["text"])))}


class Images(Module):
    """The preset lenet on PNG files of 28 x 28 pixels, beside the same network in PyTorch."""

    rows, column, batch_size, plain_batch_size = 3000, "image", 64, 256

    def part(self, rows: int, seed: int) -> pd.DataFrame:
        from PIL import Image

        random, files = np.random.default_rng(seed), []
        for label in (labels := random.integers(10, size=rows)):
            pixels = random.integers(128, size=(28, 28), dtype=np.uint8)
            pixels[2 * label : 2 * label + 4] += 127
            Image.fromarray(pixels).save(file := io.BytesIO(), "PNG")
            files.append(file.getvalue())
        return pd.DataFrame({"image": files, "label": labels})

    def model(self) -> nn.Module:
        stages = [(nn.Conv2d(a, b, 5), nn.ReLU(), nn.MaxPool2d(2)) for a, b in ((1, 20), (20, 50))]
        return nn.Sequential(*stages[0], *stages[1], nn.Flatten(), nn.Linear(800, 500), nn.ReLU(), nn.Linear(500, 10))

    def inputs(self, column: pa.Array) -> Columns:
        from PIL import Image

        pixels = np.stack([np.asarray(Image.open(io.BytesIO(each))) for each in column.to_pylist()])
        return {"input": torch.tensor(pixels)[:, None] / 255}

    def fit(self, rows: DataFrame) -> Any:
        from quorumsgd import QuorumClassifier

        settings: Columns = {"model_preset": "lenet", "agents": WORKERS, "batch_size": self.batch_size, "epochs": 1}
        return QuorumClassifier(features_col="image", label_col="label", **settings).fit(rows)


SUBJECTS: dict[str, Subject] = {"perceptron": Perceptron(), "minilm": Texts(), "table": Table(), "images": Images()}
