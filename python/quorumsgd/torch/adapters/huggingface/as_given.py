"""The task of a model or a tokenizer that is not recognised."""

from typing import Any

from torch import Tensor, nn

from quorumsgd.torch.adapters.base import NoPredictionError
from quorumsgd.torch.adapters.huggingface import reading
from quorumsgd.torch.adapters.huggingface.task import Source, Task
from quorumsgd.torch.rows import Rows


class AsGiven(Task):
    """The model gets the label column as it is, or the collator's labels, or else the tokens themselves."""

    def __init__(self, source: Source, config: Any) -> None:
        super().__init__(source, None)
        self.config = config

    def batch(self, rows: Rows) -> dict[str, Any]:
        texts = [[each or "" for each in rows[name]] for name in self.source.inputs]
        if self.source.collator:
            examples = [self.tokenizer(*row, **self.options) for row in zip(*texts, strict=True)]
            return {"tokens": dict(self.source.collator(examples))}
        tokens = dict(self.tokenizer(*texts, **{"padding": True} | self.options, return_tensors="pt"))
        if not self.source.labels:
            tokens["labels"] = tokens["input_ids"].masked_fill(tokens["attention_mask"] == 0, reading.IGNORED)
        return {"tokens": tokens}

    def predict(self, module: nn.Module, rows: Rows, *, briefly: bool) -> Any:
        if not self.source.labels:
            raise NoPredictionError("Without a label, it is not known what the model predicts")
        return super().predict(module, rows, briefly=briefly)

    def labels(self, rows: Rows) -> Tensor | None:
        if not self.source.labels:
            return None
        name = self.source.labels[0]
        labels: Tensor = rows[name]
        if isinstance(labels, list) or labels.ndim > 1 or getattr(self.config, "num_labels", 1) < 2:
            return labels
        for each in reading.values(rows, name):
            reading.Classes(self.config).number(each, name)
        return labels.long()  # StringIndexer gives class numbers as doubles.
