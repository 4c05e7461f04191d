"""The Spark ML estimator that trains a PyTorch model."""

from __future__ import annotations

import json
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from typing import TYPE_CHECKING, Any

from py4j.protocol import Py4JError
from pyspark.ml import Estimator
from pyspark.ml.param import Param, Params
from pyspark.ml.param.shared import HasInputCols, HasLabelCol, HasValidationIndicatorCol
from pyspark.sql import DataFrame

from quorumsgd import tracking
from quorumsgd._keys import KEYS
from quorumsgd.errors import ParameterError, TrainingError
from quorumsgd.fit_warnings import FitWarnings
from quorumsgd.params import declare, with_aliases
from quorumsgd.progress import follow
from quorumsgd.torch.model import QuorumTorchModel
from quorumsgd.torch.stage import TorchStage, calling, decoded, encoded, pickled

if TYPE_CHECKING:
    from typing_extensions import Unpack

    from quorumsgd._keys import Keywords

_FUNCTIONS = ("model", "loss", "predict", "optimizer", "scheduler", "metrics", "prepare")
_OPTIONS = ("scheduler_interval", "micro_batch_size")
# The other keys describe Quorum's own networks and their ensembles.
_OF_PRESETS = (
    "model.",
    "groups",
    "selection.models",
    "data.class-weights",
    "data.positive-class",
    "data.column-kinds",
    "data.monotone-constraints",
    "data.background-rows",
)
_KEYS = [key for key in KEYS if not key.name.startswith(_OF_PRESETS)]
_PARAM_OF_KEY = {key.name: key.name for key in _KEYS} | {
    "data.label-column": "labelCol",
    "data.vocabularies": "vocabularies",
    "data.vocabulary-min-count": "vocabulary_min_count",
    "data.group-column": "group_column",
    "data.order-column": "order_column",
    "python.threads": "threads",
    "python.device": "device",
    "python.reproducible": "reproducible",
    "python.maximize": "maximize",
    "python.minimize": "minimize",
}


def _with_keys(cls: type[QuorumTorch]) -> type[QuorumTorch]:
    for key in _KEYS:
        setattr(cls, key.name, declare(key.name, key.help, key.type))
    return with_aliases(cls)


@_with_keys
class QuorumTorch(TorchStage, Estimator[QuorumTorchModel], HasInputCols, HasLabelCol, HasValidationIndicatorCol):
    """Trains any PyTorch model with coupled agents, each of which has a Python process beside its executor.

    >>> trained = QuorumTorch(model=Net, loss=loss, predict=predict, agents=8, algorithm="diloco").fit(df)
    >>> trained.transform(new_rows), trained.module()

    Parameters
    ----------
    model : () -> torch.nn.Module
        Builds the model. It is called in every worker, after the random generators have been seeded.
        If it has an argument, that is a dict with the size of each of the `vocabularies`.
    loss : (model, rows) -> tensor
        Returns the mean loss of a minibatch. `rows` maps column names to values; see `quorumsgd.torch.Rows`.
        It may return a dict with that as "loss" and further numbers, which the run reports.
    prepare : (rows) -> dict, optional
        Decodes, tokenizes or augments a minibatch ahead of its step, in other processes. Its values join `rows`.
    predict : (model, rows) -> tensor, list or dict of those, optional
        Returns one entry for each row. `transform` needs it.
    optimizer : (model) -> torch.optim.Optimizer, or a list of them for different parameters, optional
        By default `torch.optim.AdamW(model.parameters())`.
    scheduler : (optimizer) or (optimizer, steps) -> learning-rate scheduler, optional
        `steps` is the number of its steps in the run. It may treat several optimisers as one, or return one for each.
    scheduler_interval : "step" or "epoch", default "step"
        How often the scheduler steps.
    metrics : (model, minibatches) -> dict of numbers, optional
        Computes metrics from all held-out rows, at each evaluation and for the delivered model.
    adapter : optional
        Comes with the functions of `from_transformers` and `from_lightning`.
    maximize, minimize : str, optional
        The metric or part of the loss by which the run selects its model and stops early.
    micro_batch_size : int, optional
        Accumulates the gradient of each minibatch over parts of so many rows.
    input_cols : list[str], optional
        The columns that the functions need; by default all. * matches any letters and ! excludes.
    vocabularies : list[str] or dict[str, str], optional
        The columns of ids, or of lists of ids, that the functions get as indices; 0 is that of all unknown ids.
        A dict gives each column the name of its vocabulary, which several may share.
    vocabulary_min_count : int, default 1
        Ids that are rarer in the training rows count as unknown.
    group_column : str, optional
        Rows with an equal value in it are in the same minibatch, and `rows.group_sizes` tells the groups apart.
    order_column : str, optional
        Sorts the rows of each group.
    initial_model : QuorumTorchModel, optional
        Warm start: a fitted model to continue from. start_from takes the path of a saved one.
    label_col : str, default "label"
        If it holds class numbers and `predict` returns a score for each class, the error rate is reported.
    prediction_col : str, default "prediction"
        The name of the column that `transform` adds. The keys of a dict name their own columns.
    validation_indicator_col : str, optional
        Boolean column that is true for the validation rows. Without it, a tenth of the rows is held out.
    threads : int, default 1
        PyTorch's threads in each worker.
    device : str, default "auto"
        The workers' device. "auto" is the GPU that Spark assigns, and otherwise the CPU.
    reproducible : bool, default True
        Whether a model with hidden state is rejected. A stated True also rejects nondeterministic operators on a GPU.
    resume : str, optional
        The name of a run in `output_dir`. It is continued from its newest checkpoint, or started if it does not exist.
        A finished one gives its model. Other rows, settings or functions are refused.
    progress : bool, optional
        Whether fit shows a progress bar. By default it does in a terminal and in a notebook.
    **keys
        Configuration keys in snake_case, such as agents, algorithm, epochs, batch_size, coupling_period,
        learning_rate_schedule and selection_patience. `explainParams()` lists them.
    """

    model = declare("model", "Function that builds the torch.nn.Module.")
    loss = declare("loss", "Function of the model and a minibatch that returns the mean loss.")
    predict = declare("predict", "Function of the model and a minibatch that returns one prediction for each row.")
    optimizer = declare("optimizer", "Function of the model that returns a torch.optim.Optimizer.")
    scheduler = declare(
        "scheduler", "Function of the optimiser, and optionally of its steps, that returns a scheduler."
    )
    scheduler_interval = declare("scheduler_interval", "How often the scheduler steps: step or epoch.", str)
    metrics = declare("metrics", "Function of the model and all held-out minibatches that returns a dict of numbers.")
    prepare = declare("prepare", "Function of a minibatch that returns further values, computed ahead of the step.")
    adapter = declare("adapter", "Comes with the functions of from_transformers and from_lightning.")
    maximize = declare("maximize", "The own metric whose highest value selects the model.", str)
    minimize = declare("minimize", "The own metric whose lowest value selects the model.", str)
    micro_batch_size = declare("micro_batch_size", "The rows in each part of a minibatch whose gradients add up.", int)
    vocabularies = declare("vocabularies", "The columns of ids that the functions get as indices.", list[str])
    vocabulary_min_count = declare("vocabulary_min_count", "Rarer ids count as unknown.", int)
    group_column = declare("group_column", "Rows with an equal value in it are in the same minibatch.", str)
    order_column = declare("order_column", "Sorts the rows of each group.", str)
    initial_model = declare("initial_model", "Warm start: a fitted model to continue from.")
    threads = declare("threads", "PyTorch's threads in each worker.", int)
    device = declare("device", "The workers' device; auto is the GPU that Spark assigns, and otherwise the CPU.", str)
    reproducible = declare("reproducible", "Whether a model with hidden state is rejected.", bool)
    resume = declare("resume", "The name of a run in output_dir that is continued, or started if it is not there.", str)

    def __init__(
        self,
        *,
        model: Callable[..., Any] | None = None,
        loss: Callable[[Any, Any], Any] | None = None,
        predict: Callable[[Any, Any], Any] | None = None,
        optimizer: Callable[[Any], Any] | None = None,
        scheduler: Callable[..., Any] | None = None,
        scheduler_interval: str | None = None,
        metrics: Callable[[Any, Any], Any] | None = None,
        prepare: Callable[[Any], Any] | None = None,
        adapter: Any = None,
        maximize: str | None = None,
        minimize: str | None = None,
        micro_batch_size: int | None = None,
        input_cols: list[str] | None = None,
        vocabularies: list[str] | dict[str, str] | None = None,
        vocabulary_min_count: int | None = None,
        group_column: str | None = None,
        order_column: str | None = None,
        initial_model: QuorumTorchModel | None = None,
        label_col: str | None = None,
        prediction_col: str | None = None,
        validation_indicator_col: str | None = None,
        threads: int | None = None,
        device: str | None = None,
        reproducible: bool | None = None,
        resume: str | None = None,
        progress: bool | None = None,
        **keys: Unpack[Keywords],
    ) -> None:
        named = {
            name: value for name, value in locals().items() if name not in ("self", "keys", "progress", "__class__")
        }
        super().__init__()
        self.progress = progress
        self.setParams(**named, **keys)

    def copy(self, extra: Any = None) -> QuorumTorch:
        """Returns a copy with the same uid, and with the parameters of `extra` set."""
        copied = Params.copy(self)
        for param, value in (extra or {}).items():
            if param.parent == self.uid:
                copied.set(copied._resolveParam(param), value)
        return copied

    def _given(self, name: str) -> Any:
        param: Param[Any] = self.getParam(name)
        return self._paramMap.get(param)

    def _fit(self, dataset: DataFrame) -> QuorumTorchModel:
        keys = {key: self._given(name) for key, name in _PARAM_OF_KEY.items() if self._given(name) is not None}
        keys["data.features"] = self._given("inputCols") or ["*"]
        if options := keys.pop("rule", None):
            keys["rule"] = {name.strip(): value.strip() for name, _, value in (each.partition("=") for each in options)}
        logs = tracking.is_wanted() and keys.get("output.mlflow", True)
        if logs:
            keys["output.mlflow"] = False  # Python logs the run, so the JVM must not.
        settings = "\n".join(f"{key} = {json.dumps(value)}" for key, value in keys.items())
        code = self._pickled_functions()
        warnings = FitWarnings()
        with calling(dataset) as package:
            _require_room(code, dataset)
            arguments = self.uid, self._given("resume"), self._given("validationIndicatorCol"), self._initial_run()
            fit = package.PythonFit(dataset._jdf, code, settings, *arguments)
        with _telling_how_to_continue(fit, "output.dir" in keys, warnings), calling(dataset):
            fitted = QuorumTorchModel(follow(fit.start, warnings.issue, self.progress))
        warnings.complete(fitted)
        manifest = json.loads(fitted._required_file("manifest.json"))
        resumptions = [each for each in manifest.get("resumptions", []) if "restart" not in each]
        if resumptions and not fit.wasFinished():
            print(f"The run {manifest['run_id']} was resumed after round {resumptions[-1]['after_round']}.")
        if logs:
            tracking.log_fit(fitted, is_repeated=fit.wasFinished())
        fitted._resetUid(self.uid)
        return fitted.setParams(predictionCol=self._given("predictionCol"))

    def _initial_run(self) -> Any:
        initial = self._given("initial_model")
        if initial is None:
            return None
        if not isinstance(initial, QuorumTorchModel):
            raise ParameterError(
                f"Invalid initial_model: {initial!r} (expected a fitted model; start_from takes a path)"
            )
        if path := self._given("start.from"):
            raise ParameterError(f"Invalid start_from: {path} (expected none, because initial_model is set)")
        return initial._run

    def _pickled_functions(self) -> bytes:
        functions = {name: self._given(name) for name in _FUNCTIONS}
        for name, function in functions.items():
            if not callable(function) and (function is not None or name in ("model", "loss")):
                raise ParameterError(f"Invalid {name}: {type(function).__name__} (expected a function)")
        if self._given("adapter") is not None:
            functions["adapter"] = self._given("adapter")
        options = {name: self._given(name) for name in _OPTIONS}
        return pickled(functions | options, "model, loss, predict or optimizer")

    def _saved_params(self) -> dict[str, Any]:
        saved = super()._saved_params()
        if "initial_model" in saved:
            raise ParameterError(
                "Invalid initial_model of an estimator that is saved: a model in memory"
                " (expected none; save the model and set start_from to its path)"
            )
        if "adapter" in saved:  # The functions are its methods, so they share one pickle.
            saved["adapter"] = {name: saved.pop(name) for name in (*_FUNCTIONS, "adapter") if name in saved}
        return encoded(saved, {*_FUNCTIONS, "adapter"})

    @classmethod
    def _restored(cls, path: str, params: dict[str, Any]) -> QuorumTorch:
        params = decoded(params, {*_FUNCTIONS, "adapter"})
        return cls().setParams(**params | params.get("adapter", {}))


@contextmanager
def _telling_how_to_continue(fit: Any, is_kept: bool, warnings: FitWarnings) -> Iterator[None]:
    """Names the checkpoints of a fit that ends early: in its error if that is Quorum's own, or else in a warning."""
    try:
        yield
    except BaseException as error:
        with suppress(Py4JError):  # The JVM may be gone.
            if directory := fit.leftToResume():
                advice = f"To continue, fit again with output_dir={directory!r} and resume={fit.id()!r}"
                advice += "." if is_kept else "; that directory is deleted when the Spark application ends."
                if isinstance(error, TrainingError):
                    cause, *details = str(error).splitlines()
                    error.args = ("\n".join([cause, advice, *details]),)
                else:
                    warnings.issue(advice)
        raise


def _require_room(code: bytes, dataset: DataFrame) -> None:
    """Refuses pickled weights that would fill the driver's heap on their way through Py4J."""
    jvm: Any = dataset.sparkSession._jvm
    most = jvm.java.lang.Runtime.getRuntime().maxMemory() // 10
    if len(code) > most:
        raise ParameterError(
            f"Invalid model: its pickled functions take {len(code) >> 20} MiB (expected at most {most >> 20} MiB,"
            " a tenth of spark.driver.memory; let model() load the weights, and refer to no module that holds them)"
        )
