"""Spark ML estimators that train neural networks on DataFrames."""

from __future__ import annotations

import inspect
from collections.abc import Iterable
from typing import TYPE_CHECKING, Any, TypeVar

from pyspark.ml.param import Param, Params
from pyspark.ml.param.shared import HasValidationIndicatorCol, HasWeightCol
from pyspark.ml.wrapper import JavaEstimator
from pyspark.sql import DataFrame

from quorumsgd import jars, tracking
from quorumsgd.errors import InvalidInputError, ParameterError, one_line
from quorumsgd.fit_warnings import FitWarnings
from quorumsgd.models import QuorumClassificationModel, QuorumRegressionModel, _Model
from quorumsgd.params import KeyParams, declare, keyword, with_keywords
from quorumsgd.progress import follow
from quorumsgd.stages import JAVA_PACKAGE, ClassifierStage, Stage, active_session, is_connect

if TYPE_CHECKING:
    from typing_extensions import Unpack

    from quorumsgd._keys import Keywords

M = TypeVar("M", bound=_Model)
E = TypeVar("E", bound="_Estimator[Any]")

_COLUMNS = """
    Parameters
    ----------
    features_col : str or list[str], default "features"
        One vector or array column, or a list of columns of numbers, text, dates and arrays, which may have nulls.
        In a list, * matches any letters and ! excludes, as in ["*", "!id"].
    label_col : str, default "label"
        The column to predict. Rows without a label are left out.
    prediction_col : str, default "prediction"
        The name of the column of predictions.
    weight_col : str, optional
        Column of example weights for training, validation and the metrics.
    validation_indicator_col : str, optional
        Boolean column that is true for the validation rows. Without it, validation_fraction of the rows is held out.
    initial_model : model, optional
        Warm start: a fitted model to continue from. start_from takes the path of a saved one.
    pred_contrib_col : str, optional
        Makes transform add a vector of each column's contribution (its SHAP value), followed by the base value.
    pred_contrib_top : int, optional
        Limits that column to the strongest so many contributions of each row, with their names.
    progress : bool, optional
        Whether fit shows a progress bar. By default it does in a terminal and in a notebook.
"""


class _Estimator(KeyParams, Stage, JavaEstimator[M], HasWeightCol, HasValidationIndicatorCol):
    """The parameters live in Python alone, so an estimator needs no session before it is fitted or saved."""

    featuresCols = declare("featuresCols", "Feature columns of any type, instead of featuresCol.", list[str])
    initialModel = declare("initialModel", "Warm start: a fitted model to continue from.")

    progress: bool | None = None
    _java_class: str
    _java_stage: Any

    def _configure(self, arguments: dict[str, Any]) -> None:
        """Sets the arguments of a constructor, given as its locals(). One that has its default stays unset."""
        defaults = {name: each.default for name, each in inspect.signature(type(self)).parameters.items()}
        for name, value in arguments.items():
            if name in defaults and not (isinstance(value, str | None) and value == defaults[name]):
                self.option(name, value)
        self.setParams(**arguments["keys"])

    def setParams(self: E, **params: Any) -> E:
        """Sets parameters by the keywords of the constructor."""
        self.progress = params.pop("progress", self.progress)
        return super().setParams(**params)

    def set(self: E, param: Param[Any], value: Any) -> E:  # type: ignore[override]
        """Sets a parameter, and returns this estimator. A list for featuresCol or labelCol sets their plural."""
        if param.name == "initialModel" and not isinstance(value, _Model | None):
            raise ParameterError(f"Invalid initial_model: {value!r} (expected a fitted model; start_from takes a path)")
        name = param.name.removesuffix("s")
        if name in ("featuresCol", "labelCol") and self.hasParam(name + "s") and value is not None:
            one, several = self.getParam(name), self.getParam(name + "s")
            if not isinstance(value, str) and (isinstance(value, Iterable) or name == "featuresCol"):
                param, value = several, value.tolist() if hasattr(value, "tolist") else value
            super().set(several if param.name == name else one, None)
        return super().set(param, value)

    def setLabelCol(self: E, value: str) -> E:
        """Sets the column to predict."""
        return self.setParams(labelCol=value)

    def setWeightCol(self: E, value: str) -> E:
        """Sets the column of example weights."""
        return self.setParams(weightCol=value)

    def setValidationIndicatorCol(self: E, value: str) -> E:
        """Sets the boolean column that is true for the validation rows."""
        return self.setParams(validationIndicatorCol=value)

    def clear(self, param: Param[Any]) -> None:
        """Clears a parameter."""
        self.set(param, None)

    def copy(self: E, extra: Any = None) -> E:
        """Returns a copy with the same uid, and with the parameters of `extra` set."""
        copied = Params.copy(self)
        for param, value in (extra or {}).items():
            if isinstance(param, str) or param.parent == self.uid:
                copied.set(copied._resolveParam(param), value)
        return copied

    @property
    def _java_obj(self) -> Any:
        """The Java estimator, created on demand; on Spark Connect, the name of its class."""
        if self._java_stage is None:
            active_session()
            self._java_stage = self._new_java_obj(f"{JAVA_PACKAGE}.{self._java_class}", self.uid)
        return self._java_stage

    @_java_obj.setter
    def _java_obj(self, stage: Any) -> None:
        self._java_stage = stage

    def __del__(self) -> None:
        """pyspark's would create the Java object only to release it, which py4j does anyway."""

    def __getstate__(self) -> dict[str, Any]:
        return vars(self) | {"_java_stage": None}

    def _to_java(self) -> Any:
        self._java_obj = None  # The last one may have parameters that have been cleared since.
        return super()._to_java()

    def _make_java_param_pair(self, param: Param[Any], value: Any) -> Any:
        return super()._make_java_param_pair(param, value._to_java() if isinstance(value, _Model) else value)

    def _fit(self, dataset: DataFrame) -> M:
        if not hasattr(dataset, "sparkSession"):
            raise ParameterError(
                f"Invalid dataset: {type(dataset).__module__}.{type(dataset).__name__} "
                "(expected a Spark DataFrame; spark.createDataFrame converts one of pandas)"
            )
        jars.require(dataset.sparkSession)
        fitted = self.copy()  # A CrossValidator calls fit from several threads.
        logs = tracking.is_wanted() and self.getOrDefault("output.mlflow")
        if logs:
            if self.hasParam("thresholds") and self.isSet("thresholds"):
                raise ParameterError(
                    f"Invalid thresholds: {self.getOrDefault('thresholds')} (expected none, because the model in "
                    "MLflow would not apply them; set output_mlflow=False, or selection_threshold for two classes)"
                )
            fitted.option("output.mlflow", False)  # Python logs the run, so the JVM must not.
        warnings, remote = FitWarnings(), is_connect(dataset.sparkSession)
        with one_line():
            model = fitted._fit_remotely(dataset) if remote else fitted._fit_locally(dataset, warnings)
        warnings.complete(model)
        if logs:
            tracking.log_fit(model)
        return model

    def _fit_locally(self, dataset: DataFrame, warnings: FitWarnings) -> M:
        jvm: Any = dataset.sparkSession._jvm
        fitted = follow(
            lambda: jvm.org.quorumsgd.ml.BackgroundFit(self._to_java(), dataset._jdf), warnings.issue, self.progress
        )
        model = self._create_model(fitted)
        model._transfer_params_from_java()
        return model

    def _fit_remotely(self, dataset: DataFrame) -> M:
        self._check_for_connect()
        return super()._fit(dataset)

    def write(self) -> Any:
        """Returns a writer of this estimator."""
        if is_connect(active_session()):
            self._check_for_connect()
        return super().write()

    def _check_for_connect(self) -> None:
        """Rejects the values that pyspark cannot send to a Spark Connect server."""
        if self.isSet(self.initialModel):
            raise InvalidInputError(
                "Invalid initial_model: a model in memory (expected none on Spark Connect; "
                "save the model and set start_from to its path)"
            )
        for param, value in self._paramMap.items():
            if value == []:
                raise InvalidInputError(
                    f"Invalid {keyword(param.name)}: [] (expected a list with values or None on Spark Connect)"
                )


@with_keywords
class QuorumClassifier(_Estimator[QuorumClassificationModel], ClassifierStage):
    __module__ = JAVA_PACKAGE
    _java_class = "QuorumClassifier"
    __doc__ = (
        """Trains a neural network for classification. Labels may be numbers, text, booleans or dates.

    >>> model = QuorumClassifier(features_col=["age", "plan"], label_col="churn").fit(rows)
    >>> model.transform(new_rows).select("prediction", "probability")
"""
        + _COLUMNS
        + """    probability_col, raw_prediction_col : str, default "probability" and "rawPrediction"
        The names of the columns of probabilities and of their logarithms. An empty name leaves a column out.
    thresholds : list[float], optional
        One for each class. The class with the largest probability / threshold is predicted."""
    )

    def __init__(
        self,
        *,
        features_col: str | list[str] = "features",
        label_col: str = "label",
        prediction_col: str = "prediction",
        weight_col: str | None = None,
        validation_indicator_col: str | None = None,
        initial_model: QuorumClassificationModel | None = None,
        progress: bool | None = None,
        pred_contrib_col: str | None = None,
        pred_contrib_top: int | None = None,
        probability_col: str = "probability",
        raw_prediction_col: str = "rawPrediction",
        thresholds: list[float] | None = None,
        **keys: Unpack[Keywords],
    ) -> None:
        super().__init__()
        self._configure(locals())

    def _create_model(self, java_model: Any) -> QuorumClassificationModel:
        return QuorumClassificationModel(java_model)


@with_keywords
class QuorumRegressor(_Estimator[QuorumRegressionModel]):
    __module__ = JAVA_PACKAGE
    _java_class = "QuorumRegressor"
    __doc__ = (
        """Trains a neural network for regression.

    >>> model = QuorumRegressor(features_col=["area", "district"], label_col="price").fit(rows)
    >>> model.transform(new_rows).select("prediction")
"""
        + _COLUMNS
        + """    offset_col : str, optional
        Column that is added to the network's output before the link function, like XGBoost's base margin.
    exposure_col : str, optional
        Column to which the prediction is proportional, with the loss poisson, tweedie or gamma.
    label_cols : list[str], optional
        Several labels for one model; a list for label_col does the same. Each gets a column prediction_LABEL."""
    )

    labelCols = declare("labelCols", "Several label columns, instead of labelCol.", list[str])
    offsetCol = declare("offsetCol", "Column that is added to the network's output before the link function.", str)
    exposureCol = declare("exposureCol", "Column to which the prediction is proportional.", str)

    def __init__(
        self,
        *,
        features_col: str | list[str] = "features",
        label_col: str | list[str] = "label",
        prediction_col: str = "prediction",
        weight_col: str | None = None,
        validation_indicator_col: str | None = None,
        initial_model: QuorumRegressionModel | None = None,
        progress: bool | None = None,
        pred_contrib_col: str | None = None,
        pred_contrib_top: int | None = None,
        offset_col: str | None = None,
        exposure_col: str | None = None,
        label_cols: list[str] | None = None,
        **keys: Unpack[Keywords],
    ) -> None:
        super().__init__()
        self._configure(locals())

    def _create_model(self, java_model: Any) -> QuorumRegressionModel:
        return QuorumRegressionModel(java_model)
